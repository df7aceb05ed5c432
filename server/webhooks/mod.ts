/**
 * The API server's webhooks for objects of metallb.io: AdmissionReview v1 at MetalLB's paths, and ConversionReview v1 of
 * BGPPeer. Reviews have no side effects, so a dry run gets the same answer.
 *
 * ```ts
 * const app = createWebhooks({ admission });
 * const answer = await app.request("/validate-metallb-io-v1beta1-ipaddresspool", { method: "POST", body: review });
 * ```
 */
export { createWebhooks, validatedKinds } from "./webhooks.ts";
