/** Builds the issues that say why an object of the configuration is rejected. */
import { type Reason, reasonText } from "#core/reason/mod.ts";
import type { Report } from "./field_reader.ts";
import type { ConfigIssue, Resource } from "./types.ts";

/** Identifies an object among all kinds, as in "IPAddressPool/first-pool". */
export function keyOf({ kind, metadata }: Pick<Resource, "kind" | "metadata">): string {
  return `${kind}/${metadata.name}`;
}

/** Returns an empty list of issues for the object, and the function that adds to it. */
export function issuesOf(resource: Resource): { issues: ConfigIssue[]; report: Report } {
  const issues: ConfigIssue[] = [];
  return { issues, report: (path, code, why) => issues.push({ ...issueOf(resource, path, why), code }) };
}

/** Builds the issue that says why the object's field at `path` is invalid. */
export function issueOf({ kind, metadata: { name } }: Resource, path: string, why: Reason): ConfigIssue {
  return { kind, name, path, code: why.code, message: `${path}: ${reasonText(why)}`, why };
}
