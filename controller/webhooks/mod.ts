/**
 * The webhooks as a server of the cluster: their certificate, the CA that the API server trusts, and the TLS listener.
 *
 * ```ts
 * const webhooks = new WebhookServer({ hostname: "0.0.0.0", port: 9443, serviceName, secretName }, log, hooks);
 * context.spawn(webhooks.keepCertificate(context));
 * ```
 */
export { WebhookServer, type WebhookServerOptions } from "./webhook_server.ts";
