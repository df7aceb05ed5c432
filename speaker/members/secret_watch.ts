import type { SecretFault } from "#core/cluster/mod.ts";
import { onAnyChange } from "#k8s/mod.ts";
import type { Connection } from "../connection.ts";

/**
 * Compares the memberlist Secret with the key that this speaker read at its start. The next speaker that starts reads the
 * Secret, so a difference splits the speakers at some later restart. Only the result of the comparison leaves the process.
 */
export class SecretWatch {
  fault: SecretFault | undefined;
  /** The key's file may come from somewhere else, such as a CSI driver. A Secret that never had the key is therefore ignored. */
  #hasHeldKey = false;

  constructor(
    private readonly key: Uint8Array,
    private readonly connection: Pick<Connection, "options" | "cluster" | "version" | "log">,
  ) {
    onAnyChange(connection.cluster.secrets, () => this.#compare());
    this.#compare();
  }

  #compare(): void {
    const { options, cluster, version, log } = this.connection;
    const { memberlistSecretName: name = "memberlist" } = options;
    const stored = [...cluster.secrets.values()].find((secret) => secret.name === name)?.encodedMemberlistKey;
    const holdsKey = stored !== undefined && Buffer.from(stored, "base64").equals(this.key);
    this.#hasHeldKey ||= holdsKey;
    const difference = stored === undefined ? "missing" : "changed";
    const fault = this.#hasHeldKey && !holdsKey ? ({ name, difference } as const) : undefined;
    if (fault?.difference === this.fault?.difference) return;
    this.fault = fault;
    version.bump();
    if (fault) log.warn("the memberlist Secret no longer has the key that this speaker uses", fault);
  }
}
