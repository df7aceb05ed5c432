import type { V1ResourceAttributes, V1SubjectAccessReviewSpec } from "@kubernetes/client-node";
import * as v from "valibot";
import { isSpeakerToken, speakerAudience, unverifiedClaims } from "#core/cluster/mod.ts";
import { setNewest } from "#core/rate/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Logger } from "./logger.ts";
import { type KubeClient, type KubeObject, resources } from "./types.ts";

export interface ReviewedIdentity {
  username: string;
  groups: string[];
}

export type AccessResult =
  | { code: "allowed"; identity: ReviewedIdentity }
  | { code: "unauthenticated" }
  | { code: "forbidden"; username: string };

/** The second review gets all data of the user, because an authorizer may use any of it. */
const tokenReview = v.object({
  status: v.object({
    authenticated: v.nullish(v.boolean(), false),
    audiences: v.nullish(v.array(v.string()), []),
    user: v.nullish(
      v.object({
        username: v.nullish(v.string(), ""),
        uid: v.nullish(v.string(), ""),
        groups: v.nullish(v.array(v.string()), []),
        extra: v.nullish(v.record(v.string(), v.array(v.string())), {}),
      }),
    ),
  }),
});

const accessReview = v.object({ status: v.object({ allowed: v.nullish(v.boolean(), false) }) });

/** The user of a valid token. */
export interface Caller {
  readonly username: string;
  /** Asks the API server whether the user has this permission. */
  may(attributes: V1ResourceAttributes): Promise<boolean>;
  /** Asks the API server whether the user may `get` this non-resource path. */
  mayGet(path: string): Promise<boolean>;
}

/**
 * Identifies the token's user (TokenReview, authentication.k8s.io/v1) and checks the user's rights (SubjectAccessReview,
 * authorization.k8s.io/v1). Without `audience`, the token must be one for the API server. Rejects if the API server is away or
 * this component may not create reviews.
 */
async function reviewAccess(
  client: Pick<KubeClient, "review">,
  { token, audience }: { token: string; audience?: string | undefined },
  isAllowed: (caller: Caller) => Promise<boolean>,
): Promise<AccessResult> {
  const asked = { token, ...(audience && { audiences: [audience] }) };
  const identified = await client.review(resources.tokenReviews, { spec: asked });
  const { authenticated, user, audiences } = v.parse(tokenReview, identified).status;
  // An authenticator that knows no audiences ignores the requested one.
  if (!authenticated || !user || (audience && !audiences.includes(audience)))
    return { code: "unauthenticated" };
  const { username, groups, uid, extra } = user;
  const ask = async (attributes: V1SubjectAccessReviewSpec): Promise<boolean> => {
    const spec: V1SubjectAccessReviewSpec = { user: username, uid, groups, extra, ...attributes };
    const reviewed: KubeObject = await client.review(resources.subjectAccessReviews, { spec });
    return v.parse(accessReview, reviewed).status.allowed;
  };
  const allowed = await isAllowed({
    username,
    may: (resourceAttributes) => ask({ resourceAttributes }),
    mayGet: (path) => ask({ nonResourceAttributes: { path, verb: "get" } }),
  });
  return allowed ? { code: "allowed", identity: { username, groups } } : { code: "forbidden", username };
}

/** Console, API and the speakers' state show Services of all namespaces. */
export function mayListServices(caller: Caller): Promise<boolean> {
  return caller.may({ group: "", resource: "services", verb: "list" });
}

/** Whether the user is a ServiceAccount of that namespace. */
export function isAccountOf(namespace: string, username: string): boolean {
  return username.startsWith(`system:serviceaccount:${namespace}:`);
}

export interface TokenReviewerOptions {
  /** How long a positive answer is cached; 0 asks each time, which one-time login tokens need. */
  rememberMs: number;
  /** Tokens of this namespace's ServiceAccounts, such as the controller's, are cached until they expire, an hour at most. */
  ownNamespace?: string;
  /** Whether tokens for the speakers are valid too, besides those for the API server. */
  acceptsSpeakerTokens?: boolean;
  /** The permissions that the user needs. The default is {@link mayListServices}. */
  isAllowed?: (caller: Caller) => Promise<boolean>;
  now?: () => WallMs;
}

const rememberedMax = 1_000;
/** The kubelet replaces a Pod's token within an hour, although it may be valid for a year. */
const ownTokenMaxMs = 3_600_000;

/** Checks bearer tokens, and the permissions of their users. */
export class TokenReviewer {
  readonly #now: () => WallMs;
  /** By the token's hash, so that no token is kept. */
  readonly #remembered = new Map<string, { identity: ReviewedIdentity; until: WallMs }>();

  constructor(
    private readonly client: Pick<KubeClient, "review">,
    private readonly options: TokenReviewerOptions = { rememberMs: 0 },
  ) {
    this.#now = options.now ?? Date.now;
  }

  /**
   * Undefined: the token is invalid. `isForbidden`: it is valid, but its user lacks the right. Rejects if the API
   * server is away.
   */
  async authenticate(token: string): Promise<(ReviewedIdentity & { isForbidden?: true }) | undefined> {
    if (token === "") return undefined;
    const key = new Bun.CryptoHasher("sha256").update(token).digest("base64");
    const known = this.#remembered.get(key);
    if (known && this.#now() < known.until) return known.identity;
    this.#remembered.delete(key);
    const { acceptsSpeakerTokens, isAllowed = mayListServices } = this.options;
    const audience = acceptsSpeakerTokens && isSpeakerToken(token) ? speakerAudience : undefined;
    const answer = await reviewAccess(this.client, { token, audience }, isAllowed);
    if (answer.code === "unauthenticated") return undefined;
    if (answer.code === "forbidden") return { username: answer.username, groups: [], isForbidden: true };
    if (this.options.rememberMs > 0) this.#remember(key, answer.identity, expiryOf(token));
    return answer.identity;
  }

  #remember(key: string, identity: ReviewedIdentity, expiresAt: WallMs): void {
    const { ownNamespace } = this.options;
    const isOwn = ownNamespace && isAccountOf(ownNamespace, identity.username);
    const until = Math.min(expiresAt, this.#now() + (isOwn ? ownTokenMaxMs : this.options.rememberMs));
    setNewest(this.#remembered, key, { identity, until }, rememberedMax);
  }
}

/** The claim `exp` of a JWT (RFC 7519 §4.1.4) in epoch milliseconds; Infinity for other tokens. */
function expiryOf(token: string): number {
  const { exp } = unverifiedClaims(token);
  return typeof exp === "number" ? exp * 1_000 : Infinity;
}

/** Whether a token's user may `get` a non-resource path. The answer is not cached. */
export class PathAccess {
  constructor(
    private readonly client: Pick<KubeClient, "review">,
    private readonly log: Pick<Logger, "warn">,
  ) {}

  /** Logs the cause and rejects if the API server is away or this component may not create reviews. */
  async review(token: string, path: string): Promise<AccessResult> {
    try {
      return await reviewAccess(this.client, { token }, (caller) => caller.mayGet(path));
    } catch (error) {
      this.log.warn("cannot ask the API server who may read", { path, error });
      throw error;
    }
  }
}
