import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
  verify,
} from "node:crypto";
import type { WallMs } from "#core/time/mod.ts";
import { isRecord, record, text } from "../object.ts";
import type { DataFile, Store, Stored } from "../store/mod.ts";
import type { User } from "../users.ts";

/** Issuer and default audience of the tokens: the name of the API in kubeadm's clusters. */
export const apiAudience = "https://kubernetes.default.svc.cluster.local";

/**
 * A real server (go-jose's `DefaultLeeway`) accepts a token this long after its expiry, or after the deletion
 * of its object.
 */
const leewaySeconds = 60;

/** Kinds that a token can be bound to besides its ServiceAccount, by the name of the claim. */
export const boundKinds = {
  pod: { kind: "Pod", collection: "pods" },
  secret: { kind: "Secret", collection: "secrets" },
  node: { kind: "Node", collection: "nodes" },
} as const;

export type BoundKind = keyof typeof boundKinds;

export interface IssuedToken {
  readonly account: Stored;
  readonly audiences: readonly string[];
  readonly expirationSeconds: number;
  readonly bound?: { readonly kind: BoundKind; readonly object: Stored } | undefined;
}

interface Reference {
  readonly name: string;
  readonly uid?: string;
}

/** Makes tokens of ServiceAccounts, and finds the user of a token. */
export class AccountTokens {
  readonly #store: Store;
  readonly #now: () => WallMs;
  readonly #makeKey: () => SigningKey;
  #key: SigningKey | undefined;

  /** `now` in milliseconds since the epoch; `key` is called for the first token. */
  constructor({ store, now, key }: { store: Store; now: () => WallMs; key: () => SigningKey }) {
    this.#store = store;
    this.#now = now;
    this.#makeKey = key;
  }

  issue({ account, audiences, expirationSeconds, bound }: IssuedToken): {
    token: string;
    expiresAtMs: WallMs;
  } {
    const { namespace, name } = account;
    const issuedAt = Math.floor(this.#now() / 1_000);
    const exp = issuedAt + expirationSeconds;
    const token = this.#signingKey().sign({
      aud: audiences,
      exp,
      iat: issuedAt,
      iss: apiAudience,
      jti: crypto.randomUUID(),
      "kubernetes.io": {
        namespace,
        ...(bound?.kind === "pod" && this.#nodeOf(bound.object)),
        ...(bound && { [bound.kind]: reference(bound.object) }),
        serviceaccount: reference(account),
      },
      nbf: issuedAt,
      sub: username(namespace, name),
    });
    return { token, expiresAtMs: exp * 1_000 };
  }

  /**
   * The user of the token, and which of the wanted audiences it is for. Undefined if it is not ours, has
   * another issuer, has expired, or its ServiceAccount or bound object no longer exists.
   */
  authenticate(token: string, wanted: readonly string[]): { user: User; audiences: string[] } | undefined {
    // A JWT has two dots; other texts are refused without the key.
    const claims = token.split(".").length === 3 ? this.#signingKey().claims(token) : undefined;
    if (claims === undefined || claims.iss !== apiAudience) return undefined;
    const nowSeconds = this.#now() / 1_000;
    if (Number(claims.exp) + leewaySeconds < nowSeconds || Number(claims.nbf) - leewaySeconds > nowSeconds)
      return undefined;
    const audiences = wanted.filter((each) => Array.isArray(claims.aud) && claims.aud.includes(each));
    if (audiences.length === 0) return undefined;

    const ours = record(claims, "kubernetes.io");
    const namespace = text(ours, "namespace");
    const account = referenceIn(ours, "serviceaccount");
    if (account === undefined || !this.#isThere("serviceaccounts", namespace, account)) return undefined;
    const [pod, secret, node] = (["pod", "secret", "node"] as const).map((kind) => referenceIn(ours, kind));
    if (pod && !this.#isThere("pods", namespace, pod)) return undefined;
    if (secret && !this.#isThere("secrets", namespace, secret)) return undefined;
    // In a Pod's token the node only says where the Pod ran.
    if (node && !pod && !this.#isThere("nodes", "", node)) return undefined;
    return {
      audiences,
      user: {
        username: username(namespace, account.name),
        uid: account.uid ?? "",
        groups: [...accountGroups(namespace), "system:authenticated"],
        extra: {
          "authentication.kubernetes.io/credential-id": [`JTI=${text(claims, "jti")}`],
          ...(node && extraOf("node", node)),
          ...(pod && extraOf("pod", pod)),
        },
      },
    };
  }

  #isThere(collection: string, namespace: string, { name, uid }: Reference): boolean {
    const { metadata } = this.#store.collection(collection).get(namespace, name)?.object ?? {};
    if (metadata === undefined || metadata.uid !== uid) return false;
    const deletedAt = metadata.deletionTimestamp;
    return deletedAt === undefined || Date.parse(String(deletedAt)) + leewaySeconds * 1_000 >= this.#now();
  }

  /** The Pod's node, once it has one; without a uid if the Node does not exist. */
  #nodeOf(pod: Stored): { node?: Reference } {
    const name = text(record(pod.object, "spec"), "nodeName");
    if (name === "") return {};
    const node = this.#store.collection("nodes").get("", name);
    return { node: node === undefined ? { name } : reference(node) };
  }

  #signingKey(): SigningKey {
    this.#key ??= this.#makeKey();
    return this.#key;
  }
}

const usernamePrefix = "system:serviceaccount:";

function username(namespace: string, name: string): string {
  return `${usernamePrefix}${namespace}:${name}`;
}

/** The namespace and name of the ServiceAccount in a username; undefined for any other user. */
export function accountOfUsername(name: string): { namespace: string; name: string } | undefined {
  if (!name.startsWith(usernamePrefix)) return undefined;
  const parts = name.slice(usernamePrefix.length).split(":");
  const [namespace = "", account = ""] = parts;
  return parts.length === 2 && namespace !== "" && account !== "" ? { namespace, name: account } : undefined;
}

/** Returns the groups to which every ServiceAccount in the namespace belongs. */
export function accountGroups(namespace: string): string[] {
  return ["system:serviceaccounts", `system:serviceaccounts:${namespace}`];
}

function extraOf(kind: "node" | "pod", { name, uid }: Reference): Record<string, string[]> {
  const prefix = `authentication.kubernetes.io/${kind}`;
  return { [`${prefix}-name`]: [name], ...(uid !== undefined && { [`${prefix}-uid`]: [uid] }) };
}

function reference({ name, object }: Stored): Reference {
  return { name, uid: String(object.metadata.uid) };
}

function referenceIn(claims: Record<string, unknown>, key: string): Reference | undefined {
  if (claims[key] === undefined) return undefined;
  const [name, uid] = [text(record(claims, key), "name"), text(record(claims, key), "uid")];
  return { name, ...(uid !== "" && { uid }) };
}

const algorithm = "ES256";
/** RFC 7518 §3.4: the two numbers of the signature, one after the other, without ASN.1. */
const dsaEncoding = "ieee-p1363";
const settingKey = "service-account-key";

/** Signs and verifies JSON Web Tokens (RFC 7519) by ECDSA on P-256, as a real server can. */
export class SigningKey {
  readonly #privateKey: KeyObject;
  readonly #publicKey: KeyObject;
  /** The key ID in a token's header. As on a real server, it is the hash of the public key's DER form. */
  readonly #id: string;

  constructor(pem: string) {
    this.#privateKey = createPrivateKey(pem);
    this.#publicKey = createPublicKey(this.#privateKey);
    const der = this.#publicKey.export({ type: "spki", format: "der" });
    this.#id = createHash("sha256").update(der).digest("base64url");
  }

  /** PEM of a new private key. */
  static generate(): string {
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    return privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  }

  sign(claims: Readonly<Record<string, unknown>>): string {
    const text = `${encoded({ alg: algorithm, kid: this.#id })}.${encoded(claims)}`;
    return `${text}.${sign("sha256", Buffer.from(text), { key: this.#privateKey, dsaEncoding }).toString("base64url")}`;
  }

  /** The claims of a token that this key has signed; undefined for any other text. */
  claims(token: string): Record<string, unknown> | undefined {
    const [header = "", claims = "", signature = "", ...more] = token.split(".");
    if (more.length > 0 || decoded(header)?.alg !== algorithm) return undefined;
    const key = { key: this.#publicKey, dsaEncoding } as const;
    const isOurs = verify(
      "sha256",
      Buffer.from(`${header}.${claims}`),
      key,
      Buffer.from(signature, "base64url"),
    );
    return isOurs ? decoded(claims) : undefined;
  }
}

/** The key of an earlier run on the file, so that its tokens stay valid; a new one if there is none. */
export function keptSigningKey(file: DataFile | undefined): SigningKey {
  const kept = file?.setting(settingKey);
  if (kept !== undefined) return new SigningKey(kept);
  const made = SigningKey.generate();
  file?.keep(settingKey, made);
  return new SigningKey(made);
}

function encoded(value: object): string {
  return Buffer.from(JSON.stringify(value)).toString("base64url");
}

function decoded(part: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, "base64url").toString());
    return isRecord(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
