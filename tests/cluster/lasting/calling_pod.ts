/** The part of the rounds' client that runs in a Pod, and calls the cluster IPs. */
import { callersOf } from "../../bench/kubernetes/callers.ts";
import { type HeldConnections, holdConnections } from "../../e2e/support/held_connections.ts";
import { requestEveryMs } from "../../lasting/site.ts";
import { callerOf, type InnerService, innerServicesOf } from "../../lasting/workload.ts";
import { type Pod, podWith } from "../harness/calls.ts";
import type { Cluster } from "../harness/cluster.ts";
import type { NodeName } from "../harness/plan.ts";
import { untilReady } from "./admin.ts";
import { callerApp } from "./platform.ts";

export class CallingPod {
  readonly #node: NodeName;
  readonly #services: readonly InnerService[];
  #callers: Awaited<ReturnType<typeof callersOf>> | undefined;
  /** The calling Pod. The field keeps it for the whole round, because the API server may be down when the test needs it. */
  #pod: Pod | undefined;
  /** The requests that had failed before the last pause, for each Service. */
  #lostEarlier: number[][] = [];

  constructor(private readonly cluster: Cluster) {
    this.#node = callerOf(cluster.shape);
    this.#services = innerServicesOf(cluster.shape);
  }

  /** The Services to which {@link hold} connects. */
  get heldServices(): InnerService[] {
    return this.#services.filter(({ transport }) => transport === "TCP");
  }

  async begin(): Promise<void> {
    const calls = this.#services.map(({ address, transport }) => ({
      addresses: [address],
      from: this.#node,
      app: callerApp,
      isDns: transport === "UDP",
      everyMs: requestEveryMs,
      hasFreshPorts: true,
    }));
    this.#pod = await this.#findPod();
    this.#callers = await callersOf(this.cluster, calls);
    await this.#callers.begin();
  }

  /** When each failed request has begun, by the name of the Service. */
  async lost(): Promise<Record<string, number[]>> {
    const lost = (await this.#callers?.lost()) ?? [];
    return Object.fromEntries(
      this.#services.map(({ name }, at) => [name, [...(this.#lostEarlier[at] ?? []), ...(lost[at] ?? [])]]),
    );
  }

  async end(): Promise<void> {
    await this.#callers?.end();
    this.#callers = undefined;
    this.#pod = undefined;
    this.#lostEarlier = [];
  }

  /** Stops calling if the Pod's node is about to lose power. The returned function continues in the Pod that starts at the next boot. */
  async pauseIfAmong(off: readonly string[]): Promise<(() => Promise<void>) | undefined> {
    if (!this.#callers || !off.includes(this.#node)) return undefined;
    const lost = Object.values(await this.lost());
    await this.end();
    this.#lostEarlier = lost;
    const pausedAt = Date.now();
    return async () => {
      await untilReady(this.cluster, this.#node, `app=${callerApp}`, pausedAt);
      await this.begin();
    };
  }

  /** Keeps `count` busy connections open to each of the {@link heldServices}. */
  async hold(count: number, answerWithinMs: number): Promise<HeldConnections> {
    const pod = this.#pod ?? (await this.#findPod());
    const addresses = this.heldServices.map(({ address }) => address);
    return holdConnections(
      { command: (_, ...argv) => pod.command(...argv) },
      addresses,
      count,
      answerWithinMs,
    );
  }

  #findPod(): Promise<Pod> {
    return podWith(`app=${callerApp}`, this.cluster);
  }
}
