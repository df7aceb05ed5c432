import { type AccountTokens, apiAudience } from "./tokens/mod.ts";

/** The user of a bearer token. */
export interface User {
  readonly username: string;
  readonly uid?: string;
  readonly groups: readonly string[];
  /** More about the user, such as the Pod that a token was made for. */
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

interface Entry {
  readonly user: User;
  readonly isOneTime: boolean;
  /** A one-time token after its review: valid for requests, not for another login. */
  isSpent: boolean;
}

/** The valid bearer tokens: registered ones, and those of ServiceAccounts. */
export class Users {
  readonly #tokens = new Map<string, Entry>();
  readonly #accountTokens: AccountTokens;

  constructor(accountTokens: AccountTokens) {
    this.#accountTokens = accountTokens;
  }

  add(token: string, { username, groups, extra }: User, isOneTime: boolean): void {
    const all = [...new Set([...groups, "system:authenticated"])];
    this.#tokens.set(token, {
      user: { username, groups: all, ...(extra && { extra }) },
      isOneTime,
      isSpent: false,
    });
  }

  /** The user of a request; undefined without a valid token. */
  authenticate(request: Request): User | undefined {
    const token = /^Bearer +(\S+)$/i.exec(request.headers.get("authorization") ?? "")?.[1];
    if (token === undefined) return undefined;
    const entry = this.#tokens.get(token);
    if (entry !== undefined) return entry.isOneTime && !entry.isSpent ? undefined : entry.user;
    return this.#accountTokens.authenticate(token, [apiAudience])?.user;
  }

  /**
   * The result of a TokenReview: the user, and which of the requested audiences the token is for. A review
   * without audiences means the API. A one-time token can be reviewed once.
   */
  review(token: string, audiences: readonly string[]): { user: User; audiences: string[] } | undefined {
    const wanted = audiences.length === 0 ? [apiAudience] : audiences;
    const entry = this.#tokens.get(token);
    if (entry === undefined) return this.#accountTokens.authenticate(token, wanted);
    if (!wanted.includes(apiAudience)) return undefined;
    if (entry.isOneTime && entry.isSpent) return undefined;
    entry.isSpent = true;
    return { user: entry.user, audiences: [apiAudience] };
  }
}
