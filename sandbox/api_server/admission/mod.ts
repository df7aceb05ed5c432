/**
 * Webhooks that validate and change writes, called as by a real API server.
 *
 * ```ts
 * const admission = new Admission(store, (service) => ({ unavailable: `no endpoints for "${service.name}"` }));
 * if (admission.concerns({ kind, subresource: "", operation: "CREATE" })) await admission.validate(write);
 * ```
 */
export { Admission } from "./admission.ts";
export { postToWebhook, type ServiceResolver } from "./call_webhook.ts";
export { type ClientConfig, clientConfigOf, type Operation } from "./webhook.ts";
