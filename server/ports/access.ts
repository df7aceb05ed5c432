import type { Logouts } from "#core/logouts/mod.ts";
import type { ServicePlace } from "#core/report/mod.ts";

export interface Identity {
  username: string;
  groups: string[];
  /** The token is valid, but its holder may see nothing of the console. */
  isForbidden?: true;
  /** The holder may list Services in these namespaces only; absent: in all. */
  namespaces?: string[];
}

/**
 * Checks a Kubernetes bearer token (TokenReview) and whether its holder may use the console (SubjectAccessReview).
 * Undefined: the token is not valid. Rejects while the API server is away.
 */
export interface AuthPort {
  authenticate(token: string): Promise<Identity | undefined>;
}

/** The logouts of all controllers. */
export interface LogoutPort {
  readonly known: Logouts;
  /** Resolves when the API server has what {@link known} has now. It keeps trying, and never rejects. */
  store(): Promise<void>;
}

/** The API server's answer about a token and a path. */
export type PathAccess =
  | { code: "allowed" }
  /** The token is not valid. */
  | { code: "unauthenticated" }
  /** The token is valid, but its holder has no right to the path. */
  | { code: "forbidden"; username: string };

/**
 * Checks whether the holder of a token may `get` a nonResourceURL (TokenReview, SubjectAccessReview). Rejects while the
 * API server is away.
 */
export interface PathAccessPort {
  review(token: string, path: string): Promise<PathAccess>;
}

/** Prometheus text or OpenMetrics, depending on the Accept header. */
export interface MetricsPort {
  contentType(accept: string): string;
  render(accept: string): Promise<string>;
  /** Where each Service is, if this process is the leading controller and knows it. */
  servicePlaces?(): ServicePlace[] | undefined;
}
