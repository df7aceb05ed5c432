/*
 * Says which servers of the control plane work, and who reaches them. On a machine of its own, the control plane never fails.
 *
 * On nodes, all servers share one store, because etcd keeps them consistent. A server works while it reaches a majority of the servers.
 * Otherwise it accepts connections, and answers nothing. A server that loses power closes none of its connections.
 */
import { resources } from "#k8s/mod.ts";
import { sliceOf } from "../../objects.ts";
import { livingPods } from "../invariants/requests.ts";
import type { Host, Lan } from "../os/lan.ts";
import { Process } from "../os/process.ts";
import { type Api, apiPort } from "../world/api.ts";

/** The cluster IP and the port of the Service `default/kubernetes`. */
const apiService = { address: "10.96.0.1", port: 443 };
/** An API server's entry expires after 15 s, and the others look for that every 10 s. */
const listedForMs = 20_000;
/** The leading kube-controller-manager exits if it cannot renew its Lease for this long. */
const renewalMs = 10_000;
/** On the real cluster, the next kube-controller-manager needs about this long to take the Lease and to fill its caches. */
const takeoverMs = 30_000;
const stepMs = 250;

/** What a control plane on nodes needs from those who follow it. */
interface Followers {
  /** Returns the API servers that a node's kube-proxy knows. */
  listedAt(node: Host): readonly Host[];
  /** Called several times a second, because any fault or repair can change who reaches a server. */
  stepped(): void;
  /** Called when a kube-controller-manager starts to work, or goes on after a pause. */
  managerResumed(): Promise<void>;
}

export class ControlPlane {
  /** The servers whose addresses the EndpointSlice `default/kubernetes` lists. */
  listed: readonly Host[];
  readonly isOnNodes: boolean;
  readonly #admin: Host;
  readonly #processes = new Map<Host, Process>();
  readonly #workedAtMs = new Map<Host, number>();
  /** The server of the leading kube-controller-manager. The first one is a node that rounds break. */
  #leader: Host | undefined;
  #leadsSinceMs = -Infinity;
  /** Since when the Lease could have been taken, but has not been renewed. */
  #vacantSinceMs = Infinity;

  constructor(
    private readonly lan: Lan,
    private readonly api: Api,
    private readonly servers: readonly Host[],
  ) {
    this.#admin = lan.kernel.process.host;
    this.isOnNodes = !servers.includes(this.#admin);
    this.listed = servers;
    [this.#leader] = servers;
  }

  async start({ listedAt, stepped, managerResumed }: Followers): Promise<void> {
    process.env.KUBERNETES_SERVICE_HOST = this.isOnNodes ? apiService.address : this.#admin.address;
    process.env.KUBERNETES_SERVICE_PORT = String(apiPort);
    if (!this.isOnNodes) return;
    for (const server of this.servers) this.followPower(server);
    const random = this.lan.scheduler.randomFor("API connections");
    this.lan.clusterIps.set(apiService.address, (from) => {
      const choices = from === this.#admin ? this.#serversFor(from) : this.#choicesAt(from, listedAt(from));
      return choices[Math.floor(random() * choices.length)];
    });
    await this.api.server.client.create(resources.endpointSlices, this.#slice());
    await this.#step();
    let wasManaged = true;
    setInterval(async () => {
      await this.#step();
      stepped();
      const isManaged = this.managedSinceMs < Infinity;
      const hasResumed = isManaged && !wasManaged;
      wasManaged = isManaged;
      if (hasResumed) await managerResumed();
    }, stepMs);
  }

  /** Whether the machine reaches a server that works. */
  serves(host: Host): boolean {
    return this.#serversFor(host).length > 0;
  }

  /** Since when the leading kube-controller-manager has worked. It is Infinity while none does. */
  get managedSinceMs(): number {
    return this.#leader && this.#works(this.#leader) ? this.#leadsSinceMs : Infinity;
  }

  /** Call this when a node has lost power, or has got it back. */
  followPower(host: Host): void {
    if (!this.isOnNodes || !this.servers.includes(host)) return;
    const running = this.#processes.get(host);
    if (!host.hasPower) {
      running?.kill();
      if (host === this.#leader) this.#leader = undefined;
    } else if (!running?.isAlive) {
      const server = new Process("kube-apiserver", host);
      this.#processes.set(host, server);
      this.api.serveIn(server, () => this.#works(host));
    }
  }

  #choicesAt(node: Host, listed: readonly Host[]): readonly Host[] {
    const byAddress: Host[] = [];
    for (const server of this.servers) byAddress[Number(server.address.split(".").at(-1)) - 1] = server;
    return livingPods(node, apiService.address, apiService.port, byAddress) ?? listed;
  }

  #serversFor(host: Host): Host[] {
    return this.servers.filter((server) => this.#areConnected(host, server) && this.#works(server));
  }

  #works(server: Host): boolean {
    return 2 * this.servers.filter((each) => this.#areConnected(server, each)).length > this.servers.length;
  }

  #areConnected(one: Host, other: Host): boolean {
    return this.lan.reaches(one, other) && this.lan.reaches(other, one);
  }

  async #step(): Promise<void> {
    const now = performance.now();
    const working = this.servers.filter((server) => this.#works(server));
    for (const server of working) this.#workedAtMs.set(server, now);
    this.#elect(working, now);
    const listed = this.servers.filter((server) => now < this.#workedAtMs.get(server) + listedForMs);
    const names = (hosts: readonly Host[]): string => hosts.map(({ name }) => name).join();
    if (working.length === 0 || names(listed) === names(this.listed)) return;
    this.listed = listed;
    this.lan.scheduler.trace("control-plane", `lists the API servers ${names(listed)}`);
    const { metadata, endpoints } = this.#slice();
    await this.api.server.client.patch(resources.endpointSlices, metadata, "merge", { endpoints });
  }

  #elect(working: readonly Host[], now: number): void {
    const isVacant = working.length > 0 && !working.includes(this.#leader);
    this.#vacantSinceMs = isVacant ? Math.min(this.#vacantSinceMs, now) : Infinity;
    if (now > this.#workedAtMs.get(this.#leader) + renewalMs) this.#leader = undefined;
    if (now < this.#vacantSinceMs + takeoverMs) return;
    [this.#leader] = working;
    this.#leadsSinceMs = now;
    this.lan.scheduler.trace("control-plane", `kube-controller-manager leads on ${this.#leader.name}`);
  }

  /** As on a real cluster, these endpoints name neither a node nor a Pod. */
  #slice(): object {
    return {
      ...sliceOf("kubernetes", [], true),
      endpoints: this.listed.map(({ address }) => ({ addresses: [address], conditions: { ready: true } })),
      ports: [{ name: "https", port: apiPort, protocol: "TCP" }],
    };
  }
}
