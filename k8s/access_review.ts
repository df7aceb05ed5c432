import type { V1SubjectAccessReviewSpec } from "@kubernetes/client-node";
import * as v from "valibot";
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

/**
 * Identifies the token's user (TokenReview, authentication.k8s.io/v1) and checks the user's right (SubjectAccessReview,
 * authorization.k8s.io/v1). Rejects if the API server is away or this component may not create reviews.
 */
async function reviewAccess(
  client: Pick<KubeClient, "review">,
  token: string,
  attributes: Pick<V1SubjectAccessReviewSpec, "nonResourceAttributes" | "resourceAttributes">,
): Promise<AccessResult> {
  const identified = await client.review(resources.tokenReviews, { spec: { token } });
  const { authenticated, user } = v.parse(tokenReview, identified).status;
  if (!authenticated || !user) return { code: "unauthenticated" };
  const { username, groups, uid, extra } = user;
  const spec: V1SubjectAccessReviewSpec = { user: username, uid, groups, extra, ...attributes };
  const reviewed: KubeObject = await client.review(resources.subjectAccessReviews, { spec });
  const { allowed } = v.parse(accessReview, reviewed).status;
  return allowed ? { code: "allowed", identity: { username, groups } } : { code: "forbidden", username };
}

export interface TokenReviewerOptions {
  /** How long a positive answer is cached; 0 asks each time, which one-time login tokens need. */
  rememberMs: number;
  /** Tokens of this namespace's ServiceAccounts, such as the controller's, are cached until they expire, an hour at most. */
  ownNamespace?: string;
  now?: () => WallMs;
}

const rememberedMax = 1_000;
/** The kubelet replaces a Pod's token within an hour, although it may be valid for a year. */
const ownTokenMaxMs = 3_600_000;
/** Console, API and the speakers' state show Services of all namespaces. */
const whatIsShown = { resourceAttributes: { group: "", resource: "services", verb: "list" } };

/** Checks bearer tokens, and whether their users may list Services in all namespaces. */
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
    const answer = await reviewAccess(this.client, token, whatIsShown);
    if (answer.code === "unauthenticated") return undefined;
    if (answer.code === "forbidden") return { username: answer.username, groups: [], isForbidden: true };
    if (this.options.rememberMs > 0) this.#remember(key, answer.identity, expiryOf(token));
    return answer.identity;
  }

  #remember(key: string, identity: ReviewedIdentity, expiresAt: WallMs): void {
    const { ownNamespace } = this.options;
    const isOwn = ownNamespace && identity.username.startsWith(`system:serviceaccount:${ownNamespace}:`);
    const until = Math.min(expiresAt, this.#now() + (isOwn ? ownTokenMaxMs : this.options.rememberMs));
    setNewest(this.#remembered, key, { identity, until }, rememberedMax);
  }
}

/** The claim `exp` of a JWT (RFC 7519 §4.1.4) in epoch milliseconds; Infinity for other tokens. */
function expiryOf(token: string): number {
  try {
    const { exp } = JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString());
    return typeof exp === "number" ? exp * 1_000 : Infinity;
  } catch {
    return Infinity;
  }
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
      return await reviewAccess(this.client, token, { nonResourceAttributes: { path, verb: "get" } });
    } catch (error) {
      this.log.warn("cannot ask the API server who may read", { path, error });
      throw error;
    }
  }
}
