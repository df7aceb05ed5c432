import type { KubeClient } from "#k8s/mod.ts";
import type { ArpProber } from "../e2e/support/arp_prober.ts";
import { addressOf, createService, deleteService, moveEndpoints } from "../e2e/support/services.ts";
import type { Journal } from "./journal.ts";

export const nodes: readonly string[] = ["node1", "node2", "node3"];
/** Services that stay for the whole run, by their `externalTrafficPolicy`. */
export const localServices: readonly string[] = numbered("local", 0, 5);
const clusterServices = numbered("cluster", 0, 5);
const batchSize = 10;
/** Time for the last probes to reach the speakers before their Services go. */
const lastProbesMs = 300;

/** Every address is announced both at layer 2 and to the sandbox's router. */
export const configuration: string = [
  ["v1beta1", "IPAddressPool", { addresses: ["192.168.1.128-192.168.1.250"] }],
  ["v1beta1", "L2Advertisement", {}],
  ["v1beta1", "BGPAdvertisement", {}],
  ["v1beta2", "BGPPeer", { myASN: 64500, peerASN: 64501, peerAddress: "192.168.1.1" }],
]
  .map(([version, kind, spec]) => {
    const metadata = { name: "soak", namespace: "metallb-system" };
    return JSON.stringify({ apiVersion: `metallb.io/${version}`, kind, metadata, spec });
  })
  .join("\n");

interface Batch {
  readonly names: readonly string[];
  addresses: readonly string[];
}

/** Creates and deletes Services, never under the same name, and keeps the prober on every address in use. */
export class Churn {
  #lasting: readonly string[] = [];
  #batch: Batch = { names: [], addresses: [] };
  #created = 0;

  constructor(
    readonly client: KubeClient,
    readonly prober: ArpProber,
    readonly journal: Journal,
  ) {}

  async start(): Promise<void> {
    for (const name of localServices) await createService(this.client, name, nodes, "Local");
    for (const name of clusterServices) await createService(this.client, name, nodes);
    this.#lasting = await this.#addressesOf([...localServices, ...clusterServices]);
    await this.prober.untilAnswered(this.#lasting);
  }

  /** Replaces the short-lived Services. */
  async step(): Promise<void> {
    const old = this.#batch;
    const names = numbered("short", this.#created, batchSize);
    this.#created += batchSize;
    this.#batch = { names, addresses: [] };
    await this.#forEach("move endpoints", old.names, (name) => moveEndpoints(this.client, name, nodes));
    await this.#forEach("create", names, (name) => createService(this.client, name, ["node1"]));
    await this.journal.attempt("allocate", async () => {
      this.#batch.addresses = await this.#addressesOf(names);
    });
    const silent = await this.#probe(old.addresses);
    this.journal.write({
      type: "services",
      count: old.names.length,
      silent: silent.filter((address) => old.addresses.includes(address)),
    });
    await this.#probe(this.#batch.addresses);
    await Bun.sleep(lastProbesMs);
    await this.#forEach("delete", old.names, (name) => deleteService(this.client, name));
  }

  /** Returns the addresses that have not answered yet. */
  async #probe(shortLived: readonly string[]): Promise<string[]> {
    const { silent, ...probes } = await this.prober.probe([...this.#lasting, ...shortLived]);
    if (probes.sent > 0) this.journal.write({ type: "probes", ...probes });
    return silent;
  }

  async #addressesOf(names: readonly string[]): Promise<string[]> {
    const addresses: string[] = [];
    for (const name of names) addresses.push(await addressOf(this.client, name));
    return addresses;
  }

  async #forEach(
    step: string,
    names: readonly string[],
    work: (name: string) => Promise<void>,
  ): Promise<void> {
    await Promise.all(names.map((name) => this.journal.attempt(`${step} ${name}`, () => work(name))));
  }
}

function numbered(prefix: string, first: number, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}-${first + index}`);
}
