import { resources } from "#k8s/mod.ts";
import type { Settings } from "../../../lasting/site.ts";
import type { Host } from "../os/lan.ts";
import { Process } from "../os/process.ts";
import { listen } from "../os/tcp.ts";
import type { Api } from "../world/api.ts";
import { Pod } from "../world/pod.ts";
import type { ControlPlane } from "./control_plane.ts";

/** Kubernetes sets a node and its Pods NotReady after this time without its kubelet. */
const nodeGraceMs = 50_000;
/** The `preStop` hook of the workload. */
const terminationMs = 5_000;
/** A new speaker passes its readiness probe after about this time. */
const speakerReadyMs = 15_000;

export type PodState = "ready" | "terminating" | "gone";

/** A node, with what its kubelet and the node controller do. It has one Pod each of the workload, the ingress and the cluster's DNS. */
export class Node {
  readonly pods: Pod[];
  isReady = true;
  #podState: PodState = "ready";
  #isRegistered = false;
  #isCordoned = false;
  #hasWorkload = true;
  #heardAtMs = performance.now();

  constructor(
    readonly host: Host,
    private readonly api: Api,
    private readonly controlPlane: ControlPlane,
    private readonly options: {
      readonly settings: Settings;
      readonly labels: Record<string, string>;
      readonly components: readonly Pod["component"][];
      endpointsChanged(): Promise<void>;
    },
  ) {
    host.hasNetAdmin = options.settings === "recommended";
    this.pods = options.components.map((component) => new Pod(component, host, api));
    for (const pod of this.pods) pod.drainsOnCordon = true;
    setInterval(() => this.#followKubelet(), 1_000);
  }

  get speaker(): Pod | undefined {
    return this.pods.find(({ component }) => component === "speaker");
  }

  /** The state of its Pod with this label `app`. */
  stateOf(app: string): PodState {
    return app === "web" && !this.#hasWorkload ? "gone" : this.#podState;
  }

  async register(): Promise<void> {
    const { name, address, ipv6 } = this.host;
    await this.api.server.client.create(resources.nodes, { metadata: { name, labels: this.options.labels } });
    await this.#setStatus({
      addresses: [address, ipv6].map((each) => ({ type: "InternalIP", address: each })),
    });
    this.#isRegistered = true;
    this.#isCordoned = false;
  }

  /** kube-proxy answers on the health check port of each `Local` Service. It programs an endpoint at once, as traffic.ts assumes. */
  answerHealthChecks(ports: readonly number[]): void {
    new Process("kube-proxy", this.host).main.after(0, () => {
      for (const port of ports)
        listen(port, (socket) => {
          socket.onData = () => {
            socket.write(Buffer.from(`HTTP/1.0 ${this.stateOf("web") === "ready" ? 200 : 503}\r\n\r\n`));
            socket.close();
          };
        });
    });
  }

  async boot(): Promise<void> {
    this.host.hasPower = true;
    this.controlPlane.followPower(this.host);
    if (!this.#isRegistered) await this.register();
    await this.#startPods();
  }

  cutPower(): void {
    this.host.hasPower = false;
    this.controlPlane.followPower(this.host);
    for (const { process } of this.pods) process?.kill();
    this.host.tables.clear();
  }

  async shutDown(): Promise<void> {
    await this.speaker.terminate();
    this.cutPower();
  }

  async replaceSpeaker(): Promise<void> {
    await this.speaker.remove();
    await this.speaker.start();
    await Bun.sleep(speakerReadyMs);
  }

  async setCordoned(unschedulable: boolean): Promise<void> {
    this.#isCordoned = unschedulable;
    await this.api.server.client.patch(resources.nodes, { name: this.host.name }, "merge", {
      spec: { unschedulable },
    });
    await this.#startPods();
  }

  async drain(): Promise<void> {
    await this.setCordoned(true);
    await this.#setPodState("terminating");
    const controller = this.pods.find(({ component }) => component === "controller");
    await Promise.all([controller?.remove(), Bun.sleep(terminationMs)]);
    await this.#setPodState("gone");
  }

  setHasWorkload(hasWorkload: boolean): Promise<void> {
    this.#hasWorkload = hasWorkload;
    return this.options.endpointsChanged();
  }

  async delete(): Promise<void> {
    this.#isRegistered = false;
    await this.api.server.client.remove(resources.nodes, this.host.name);
    for (const pod of this.pods) pod.forget();
  }

  async #startPods(): Promise<void> {
    for (const pod of this.#isCordoned ? [this.speaker] : this.pods)
      if (!pod.process?.isAlive) await pod.start();
    if (!this.#isCordoned) await this.#setPodState("ready");
  }

  #setPodState(state: PodState): Promise<void> {
    this.#podState = state;
    return this.options.endpointsChanged();
  }

  #setStatus(status: object): Promise<unknown> {
    const target = { name: this.host.name, subresource: "status" } as const;
    return this.api.server.client.patch(resources.nodes, target, "merge", { status });
  }

  async #followKubelet(): Promise<void> {
    const { host, controlPlane } = this;
    if (controlPlane.serves(host)) this.#heardAtMs = performance.now();
    // A new kube-controller-manager gives each ready node the whole time again.
    const sinceMs = Math.max(this.#heardAtMs, this.isReady ? controlPlane.managedSinceMs : -Infinity);
    const isReady = performance.now() < sinceMs + nodeGraceMs;
    if (isReady === this.isReady || !this.#isRegistered) return;
    this.isReady = isReady;
    await this.#setStatus({ conditions: [{ type: "Ready", status: isReady ? "True" : "Unknown" }] });
    for (const pod of this.pods) await pod.setReady(isReady);
    await this.options.endpointsChanged();
  }
}
