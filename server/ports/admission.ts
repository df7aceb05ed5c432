import type { ConfigIssue, Resource } from "#core/config/mod.ts";

/** A write of a metallb.io object that the API server sends for review. */
export interface AdmissionRequest {
  operation: "CREATE" | "UPDATE" | "DELETE";
  kind: string;
  namespace: string;
  name: string;
  /** The new object; absent on DELETE. BGPPeers are always v1beta2, even if another version was written. */
  object?: Resource;
  /** The stored object; absent on CREATE. */
  oldObject?: Resource;
  /** The user who writes, as the API server names them. */
  username?: string;
  /** The name under which the client writes its fields. */
  fieldManager?: string;
  /** Nothing will be stored, whatever the result. */
  isDryRun?: true;
  /** The object is being deleted and waits for its finalizers to be removed. */
  isBeingDeleted: boolean;
}

/** Without issues the write is allowed. */
export interface AdmissionResult {
  issues: ConfigIssue[];
  /** Texts for the user who writes. */
  warnings: string[];
}

/** The verdict about a change of the Helm value `configuration`. */
export interface ValuesReview {
  refusal: string | undefined;
  warnings: string[];
}

/** Answers at once, from memory; undefined until the configuration has been read. */
export interface AdmissionPort {
  review(request: AdmissionRequest): AdmissionResult | undefined;
  /** `data` is that of the Secret into which the chart renders the value. */
  reviewValues(data: unknown): ValuesReview | undefined;
}
