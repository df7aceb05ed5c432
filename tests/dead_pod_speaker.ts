/** A cluster of three nodes for the tests of the part "dead-pods". node3 is the one that dies. */
import { expect } from "bun:test";
import { encodeSpeakerFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { annotated, none, pools } from "#core/config/testing/mod.ts";
import { view } from "#core/ipam/testing/mod.ts";
import { difference, elementChanges, elementsOf, noTable, parseClassId } from "#core/kernel/mod.ts";
import { netAdmin, testSpeaker } from "#core/speaker/testing/mod.ts";
import { deadNodeTimeoutMs } from "#core/time/mod.ts";
import { nodeNumber } from "#core/traffic/mod.ts";

export const names = ["node1", "node2", "node3"];
export const ipOf = (name) => `192.168.1.1${name.at(-1)}`;
const { config } = parseConfig({ ...none, pools, l2Advertisements: [annotated("L2Advertisement", {}, {})] });
export const member = (node, state) => ({ type: "member", node, state, lastHeardAt: 0, at: 0 });
export const web = { name: "web", protocol: "TCP", port: 80 };
export const service = (more = {}) => ({
  type: "service",
  service: "default/web",
  view: view("web", { ingress: ["10.0.0.1"], externalTrafficPolicy: "Cluster", ports: [web], ...more }),
});
export const slice = (nodes, port = { ...web, port: 8080 }) => ({
  ports: [port],
  pods: nodes.map((node) => `10.244.${node.at(-1)}.5 ${node}`).join(),
});
export const endpoints = (...pods) => ({
  type: "endpoints",
  service: "default/web",
  endpoints: names.map((nodeName) => ({ addresses: ["x"], nodeName, canServe: true })),
  pods,
});

/** The speaker of node1, whose kernel does at once what it is told. */
export class Node1 {
  nowMs = 1_000;
  /** Which of node3's ports answer. */
  open: number[] = [];
  asked = new Set<number>();
  probes = 0;
  forgotten = [];
  wanted;
  /** The transactions that the kernel got for these tables. */
  transactions = [];
  /** When the kernel's set of dead nodes loses each node. */
  avoidedUntil = new Map<string, number>();
  readonly speaker;

  /** `lacks` is a word of the rules that its kernel refuses. */
  constructor(
    first = [],
    settings = {},
    public lacks = undefined,
  ) {
    this.speaker = testSpeaker({ netAdmin, hasDataPlane: true, ...settings });
    const facts = encodeSpeakerFacts({ interfaces: [], stableSince: 1, flaps: 0, isAnswering: true });
    this.play(
      ...[service(), endpoints(slice(names)), { type: "config", config }],
      { type: "pods", pods: names.map((nodeName) => ({ nodeName, podIP: ipOf(nodeName), ready: true })) },
      ...names.map((name) => ({ type: "node", name, view: { name, labels: {}, internalIPs: [ipOf(name)] } })),
      ...names.slice(1).flatMap((node) => [member(node, "alive"), { type: "facts", node, facts }]),
      ...[...first, { type: "synced" }, { type: "ring-ready" }],
    );
  }

  get now() {
    return { wallMs: 1e9 + this.nowMs, steadyMs: this.nowMs };
  }

  play(...events): this {
    for (const event of events) {
      // The worker thread acts on the ring's verdict before it reports it.
      if (event.type === "member" && event.state !== "left") this.#avoid(event.node, event.state === "dead");
      for (const action of this.speaker.apply(event, this.now)) {
        if (action.do === "avoid-node") this.#avoid(action.node, action.isAvoided);
        if (action.do === "delete-flows") this.forgotten.push(...action.flows);
        if (action.do === "ask-node") this.probes++;
        for (const target of action.do === "ask-node" ? action.targets : []) {
          this.asked.add(target.port);
          if (this.open.includes(target.port))
            events.push({ type: "node-answered", node: action.node, target });
        }
        if (action.do !== "set-kernel") continue;
        this.transactions.push(...difference(this.wanted ?? {}, action.wanted["dead-pods"] ?? {}));
        this.wanted = action.wanted["dead-pods"];
        const found = Object.fromEntries(
          action.reads.filter((area) => area.startsWith("ip")).map((area) => [area, noTable]),
        );
        const rules = [...(this.table?.chains.values() ?? [])].flatMap(({ rules }) => rules).join();
        const parts = this.lacks && rules.includes(this.lacks) ? { "dead-pods": { error: "no module" } } : {};
        events.push({ type: "kernel", revision: action.revision, parts, lacking: [] });
        if (Object.keys(found).length > 0) events.push({ type: "kernel-found", found });
      }
    }
    return this;
  }

  #avoid(node: string, isAvoided: boolean): void {
    this.avoidedUntil.set(node, isAvoided ? this.nowMs + deadNodeTimeoutMs : 0);
  }

  /** Ticks only when the speaker asks for it. */
  wait(ms: number): this {
    const endMs = this.nowMs + ms;
    for (
      let at = this.speaker.nextDeadline(this.now);
      at <= endMs;
      at = this.speaker.nextDeadline(this.now)
    ) {
      this.nowMs = at;
      this.play({ type: "tick" });
    }
    this.nowMs = endMs;
    return this;
  }

  /** As the ring finds a failure. */
  lose(): this {
    return this.wait(500)
      .play({ type: "suspects", nodes: ["node3"] })
      .wait(200)
      .play(member("node3", "dead"), { type: "suspects", nodes: [] })
      .wait(0);
  }

  get table() {
    return this.wanted?.tables.get("ip metallb_dead_pods");
  }

  elements(set: string) {
    return elementsOf(this.table?.sets.get(set) ?? {}) ?? new Map();
  }

  get avoided(): string[] {
    return [...this.avoidedUntil].flatMap(([node, untilMs]) => (untilMs > this.nowMs ? node : []));
  }

  /** The Pods to which the rules send the requests for the Service `web`. There are none if kube-proxy chooses. */
  get living(): string[] {
    return this.livingAt("10.0.0.1");
  }

  livingAt(address: string, clientPort = 80): string[] {
    const slots = [...this.elements("slots")].filter(([key]) => key.startsWith(`${address} . tcp`));
    const avoided = this.avoided.map(nodeNumber);
    const working = slots.filter(([, { value }]) => !avoided.includes(parseClassId(value) % 2 ** 20));
    const pods = working.flatMap(([, { value }]) => {
      const pod = this.elements("pods").get(`${address} . ${value}`);
      const port =
        this.elements("other_ports").get(`${address} . tcp . ${clientPort} . ${value}`) ??
        this.elements("target_ports").get(`${address} . tcp . ${clientPort}`);
      return pod ? `${pod.value} . ${port.value}` : [];
    });
    return working.length < slots.length ? pods.sort() : [];
  }

  /** The Pods whose connections are dropped or reset. */
  get dead(): string[] {
    return [...this.elements("dead_pods").keys()];
  }

  /** Returns how many elements the kernel was given since the last call, and fails if that needed a run of `nft`. */
  takeElementCount(): number {
    const changes = this.transactions.splice(0).flatMap((each) => elementChanges(each, this.nowMs));
    expect(changes).not.toContain(undefined);
    return changes.filter(({ set }) => !["lease", "stuck"].includes(set)).flatMap(({ elements }) => elements)
      .length;
  }

  get isNodeDead() {
    return this.speaker.state().members.find(({ node }) => node === "node3").isNodeDead;
  }
}
