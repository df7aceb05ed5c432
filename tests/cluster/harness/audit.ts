/** The API server's audit log shows what the product's accounts wrote, and which of their requests it refused. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";

const logFile = "audit.log";
const policyFile = "audit-policy.json";

const writingVerbs: ReadonlySet<string> = new Set([
  "create",
  "update",
  "patch",
  "delete",
  "deletecollection",
]);
/** A missing right, or a request that is wrong. 404, 409, 410 and 429 are ordinary answers. */
const refusalCodes: ReadonlySet<number> = new Set([400, 403, 405, 413, 415, 422]);
/** No client can avoid this 403, because the namespace can be deleted while the request is on its way. */
const terminatingNamespace = "because it is being terminated";

export function writeAuditPolicy(directory: string): void {
  const policy = {
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    omitStages: ["RequestReceived", "ResponseStarted"],
    rules: [{ level: "Metadata", userGroups: ["system:serviceaccounts:metallb-system"] }],
  };
  writeFileSync(join(directory, policyFile), JSON.stringify(policy));
}

/** For kube-apiserver. */
export function auditFlags(directory: string): Record<string, string> {
  return { "audit-policy-file": join(directory, policyFile), "audit-log-path": join(directory, logFile) };
}

export class AuditLog {
  readonly #file: string;
  #readBytes = 0;
  #intended: RegExp | undefined;

  constructor(directory: string) {
    this.#file = join(directory, logFile);
  }

  /** Checks, and then allows the refusals that match until the next check. */
  async intend(refusal: RegExp): Promise<void> {
    await this.check();
    this.#intended = refusal;
  }

  /** Throws if a request was refused since the last check, and that was not intended. */
  async check(): Promise<void> {
    const intended = this.#intended;
    this.#intended = undefined;
    const refusals = (await this.read()).filter((line) => !intended?.test(line));
    if (refusals.length > 0) throw new Error(`The API server refused:\n${refusals.join("\n")}`);
  }

  /** The refusals since the last call, each once: `controller patch configurationstates/controller: 403 …`. */
  async read(): Promise<string[]> {
    const lines = (await this.#takeEvents())
      .filter(({ responseStatus }) => refusalCodes.has(responseStatus?.code))
      .filter(({ responseStatus }) => !responseStatus.message?.endsWith(terminatingNamespace))
      .map(describe);
    return [...new Set(lines)];
  }

  /** The writes since that time, in the form of {@link read}. A review is a question, although its verb is `create`. */
  static async writesSince(directory: string, time: number): Promise<string[]> {
    return (await new AuditLog(directory).#takeEvents())
      .filter(({ verb, objectRef }) => writingVerbs.has(verb) && !objectRef?.resource.endsWith("reviews"))
      .filter(({ requestReceivedTimestamp }) => Date.parse(requestReceivedTimestamp) >= time)
      .map(describe);
  }

  async #takeEvents(): Promise<object[]> {
    const added = await Bun.file(this.#file).slice(this.#readBytes).text();
    const whole = added.slice(0, added.lastIndexOf("\n") + 1);
    this.#readBytes += Buffer.byteLength(whole);
    return whole
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  }
}

function describe({ user, verb, objectRef = {}, requestURI, responseStatus: { code, message } }): string {
  const target = [objectRef.resource, objectRef.name, objectRef.subresource].filter(Boolean).join("/");
  return `${user.username.split(":").at(-1)} ${verb} ${target || requestURI}: ${code} ${message ?? ""}`;
}
