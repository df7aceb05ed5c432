/**
 * Certificates (RFC 5280) for servers that the cluster calls over TLS: an authority and the certificates that it signs.
 *
 * ```ts
 * const authority = await createAuthority({ commonName: "cert", now: new Date(), days: 3_650 });
 * const serving = await issueCertificate(authority, { commonName: "webhook", names: ["webhook.ns.svc"], now: new Date(), days: 365 });
 * ```
 */
export {
  certificateFault,
  createAuthority,
  issueCertificate,
  type KeyedCertificate,
} from "./authority.ts";
export { type Chain, createChain } from "./chain.ts";
export { selfSignedSource } from "./self_signed.ts";
