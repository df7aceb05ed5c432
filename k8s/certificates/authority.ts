import { createPrivateKey, X509Certificate } from "node:crypto";
import type { JsonGeneralName } from "@peculiar/x509";

/** A certificate with its private key, both as PEM. */
export interface KeyedCertificate {
  readonly certPem: string;
  readonly keyPem: string;
}

/** The subject of a certificate and its validity. */
export interface Validity {
  readonly commonName: string;
  readonly organization?: string;
  readonly now: Date;
  readonly days: number;
}

export const dayMs = 24 * 3_600_000;
/** Valid from a little earlier, so that clients whose clock is slow accept a new certificate. */
const backdateMs = 5 * 60_000;
const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

/** Creates a certificate authority that can sign serving certificates, but no other authorities. */
export async function createAuthority(options: Validity): Promise<KeyedCertificate> {
  const x509 = await loadX509();
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    ...named(options),
    keys,
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { certPem: `${certificate.toString("pem")}\n`, keyPem: await keyPem(keys.privateKey) };
}

/**
 * Creates a serving certificate for these names and addresses, signed by the authority. Throws if the authority's PEM
 * is invalid.
 */
export async function issueCertificate(
  authority: KeyedCertificate,
  options: Validity & { names: readonly string[]; addresses?: readonly string[] },
): Promise<KeyedCertificate> {
  const x509 = await loadX509();
  const issuer = new x509.X509Certificate(authority.certPem);
  // node reads any PEM form (SEC 1, PKCS #8) and exports the one that Web Crypto accepts.
  const signingKey = await crypto.subtle.importKey(
    "pkcs8",
    createPrivateKey(authority.keyPem).export({ type: "pkcs8", format: "der" }),
    algorithm,
    false,
    ["sign"],
  );
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const alternativeNames: JsonGeneralName[] = [
    ...options.names.map((value) => ({ type: "dns" as const, value })),
    ...(options.addresses ?? []).map((value) => ({ type: "ip" as const, value })),
  ];
  const { name: subject, ...validity } = named(options);
  const certificate = await x509.X509CertificateGenerator.create({
    ...validity,
    subject,
    issuer: issuer.subject,
    publicKey: keys.publicKey,
    signingKey,
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(alternativeNames),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return { certPem: `${certificate.toString("pem")}\n`, keyPem: await keyPem(keys.privateKey) };
}

/**
 * Why the certificate cannot serve the name under this authority, as a sentence; undefined if it can. Invalid PEM gives a
 * reason, too. The dates are checked only if a period is given.
 */
export function certificateFault(
  { certPem, keyPem }: KeyedCertificate,
  authority: KeyedCertificate,
  name: string,
  period?: { readonly from: Date; readonly until: Date },
): string | undefined {
  if ([certPem, keyPem, authority.certPem, authority.keyPem].some((pem) => pem.trim() === ""))
    return "there is none yet";
  try {
    const [serving, issuer] = [new X509Certificate(certPem), new X509Certificate(authority.certPem)];
    if (!serving.checkPrivateKey(createPrivateKey(keyPem))) return "its key belongs to another certificate";
    if (!issuer.checkPrivateKey(createPrivateKey(authority.keyPem)))
      return "the key of the authority belongs to another certificate";
    if (!serving.checkIssued(issuer) || !serving.verify(issuer.publicKey))
      return "it is not signed by the authority beside it";
    if (serving.checkHost(name) === undefined) return `it is not for ${name}`;
    if (!period) return undefined;
    for (const each of [serving, issuer]) {
      if (each.validFromDate > period.from)
        return `it is not valid before ${each.validFromDate.toISOString()}`;
      if (each.validToDate < period.until) return `it ends on ${each.validToDate.toISOString()}`;
    }
    return undefined;
  } catch (error) {
    return `it cannot be read: ${error instanceof Error ? error.message : error}`;
  }
}

export function named({ commonName, organization, now, days }: Validity) {
  return {
    name: organization === undefined ? `CN=${commonName}` : `CN=${commonName}, O=${organization}`,
    serialNumber: serialNumber(),
    notBefore: new Date(now.getTime() - backdateMs),
    notAfter: new Date(now.getTime() + days * dayMs),
  };
}

async function keyPem(key: CryptoKey): Promise<string> {
  const x509 = await loadX509();
  return `${x509.PemConverter.encode(await crypto.subtle.exportKey("pkcs8", key), "PRIVATE KEY")}\n`;
}

/** RFC 5280 §4.1.2.2: positive, at most 20 octets, unique per authority. */
function serialNumber(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return `01${Buffer.from(bytes).toString("hex")}`;
}

/**
 * `@peculiar/x509` resolves its algorithms with tsyringe, which does not load without the metadata part of `Reflect`.
 * It only reads metadata that is never set, so returning none is enough. Loaded on first use, because it is large.
 */
async function loadX509(): Promise<typeof import("@peculiar/x509")> {
  const reflect = Reflect as unknown as Record<string, unknown>;
  for (const name of ["getMetadata", "getOwnMetadata", "defineMetadata"]) reflect[name] ??= () => undefined;
  return import("@peculiar/x509");
}
