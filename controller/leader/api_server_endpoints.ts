import * as v from "valibot";
import { serviceAnnotations } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import { serviceKey } from "#core/ipam/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { ignoreMissing, resources, sleep } from "#k8s/mod.ts";
import type { Context, Spawning } from "../context.ts";
import type { ApiAnswer } from "./api_server_probe.ts";
import { statusFieldManager } from "./status_writer.ts";

const source = "default/kubernetes";
const serviceLabel = "kubernetes.io/service-name";
const sliceSuffix = /-api-servers-ipv[46]$/;
const everyMs = 1_000;
const missesToLeave = 2;
/** kubeadm gives this address to kubelets and kube-proxy. Anybody may read it. */
const clusterInfo = { path: "/api/v1/namespaces/kube-public/configmaps/cluster-info", everyMs: 60_000 };

const sliceSchema = v.object({
  addressType: v.string(),
  endpoints: v.nullish(v.array(v.object({ addresses: v.tuple([v.string()]) })), []),
  ports: v.tuple([v.object({ port: v.number() })]),
});

interface ApiServer {
  readonly address: string;
  readonly addressType: string;
  readonly port: number;
}

/**
 * Implements `metallb.io/endpoints-from`, which gives a Service in the controller's namespace the API servers as its endpoints.
 * The EndpointSlices stay while no controller runs. Kubernetes needs up to 25 s to notice a dead API server, so each one is also
 * probed directly.
 */
export class ApiServerEndpoints {
  /** The Services with the annotation. */
  readonly #asking = new Set<string>();
  /** The API servers, or undefined if they must be listed again. */
  #servers: readonly ApiServer[] | undefined;
  readonly #misses = new Map<string, number>();
  readonly #answers = new Map<string, ApiAnswer>();
  /** The controller's EndpointSlices as they were last written, by name. A value is undefined if it is not known. */
  readonly #written = new Map<string, object | undefined>();
  #given = { host: "", readAt: -Infinity };
  #isRunning = false;
  #lastError = "";

  constructor(private readonly context: Context & Spawning) {
    const { caches, loop, namespace, signal } = context;
    for (const slice of caches.slices.values())
      if (slice.namespace === namespace && sliceSuffix.test(slice.name))
        this.#written.set(slice.name, undefined);
    for (const service of loop.state.services.keys()) this.#see(service);
    loop.subscribe(({ event }) => {
      if (event.type === "service") this.#see(event.service);
      if (event.type !== "endpoints") return;
      if (event.service === source) this.#servers = undefined;
      // Somebody else may have changed the slices.
      if (this.#asking.has(event.service))
        for (const name of this.#written.keys()) this.#written.set(name, undefined);
    }, signal);
  }

  #see(service: string): void {
    if (serviceAnnotations.endpointsFrom.read(this.context.loop.state.allocations.view(service) ?? {}))
      this.#asking.add(service);
    else this.#asking.delete(service);
    if (!this.#isRunning && this.#hasWork) this.context.spawn(this.#run());
  }

  get #hasWork(): boolean {
    const findings = this.context.loop.state.latest("apiAddress")?.findings ?? [];
    return this.#asking.size + this.#written.size + findings.length > 0;
  }

  async #run(): Promise<void> {
    const { clock, log, signal } = this.context;
    this.#isRunning = true;
    // The work must not start inside the event loop's current event.
    await sleep(clock, 0, signal);
    while (!signal.aborted && this.#hasWork) {
      await this.#round().catch((error) => {
        if (!signal.aborted && `${error}` !== this.#lastError)
          log.warn("cannot update the endpoints of metallb.io/endpoints-from", { error: `${error}` });
        this.#lastError = `${error}`;
      });
      await sleep(clock, everyMs, signal);
    }
    this.#isRunning = false;
  }

  async #round(): Promise<void> {
    const { loop, namespace, signal } = this.context;
    const views = [...this.#asking].flatMap((service) => loop.state.allocations.view(service) ?? []);
    const isAllowed = (view: ServiceView): boolean =>
      view.namespace === namespace && Object.keys(view.selector).length === 0;
    const servers = views.some(isAllowed) ? await this.#probed() : [];
    const refusal = reason("api-address.not-allowed", { namespace });
    const findings = views.flatMap((view) => {
      const faults = isAllowed(view) ? this.#faultsOf(view, servers) : [refusal];
      return Array.from(faults, (why) => ({ service: serviceKey(view), why }));
    });
    if (signal.aborted) return;
    if (!isEqual(findings, loop.state.latest("apiAddress")?.findings ?? []))
      loop.send({ type: "apiAddress", findings });
    // While Kubernetes lists no API server, the last known ones stay.
    if (servers.length > 0 || !views.some(isAllowed))
      await this.#write(new Map(views.filter(isAllowed).flatMap((view) => this.#slicesOf(view, servers))));
  }

  async #probed(): Promise<readonly ApiServer[]> {
    const { client, clock, credentials } = this.context;
    const { askApiServer, readyAmong } = await import("./api_server_probe.ts");
    const list = () =>
      client.list(resources.endpointSlices, {
        namespace: "default",
        labelSelector: `${serviceLabel}=kubernetes`,
      });
    this.#servers ??= (await list()).items.flatMap((item) => {
      const { success, output } = v.safeParse(sliceSchema, item);
      if (!success) return [];
      const { addressType, endpoints, ports } = output;
      return endpoints.map(({ addresses: [address] }) => ({ address, addressType, port: ports[0].port }));
    });
    const servers = this.#servers;
    const answers = await Promise.all(servers.map((server) => askApiServer(server, "/readyz", credentials)));
    const areReady = readyAmong(answers);
    for (const [at, { address }] of servers.entries()) {
      this.#misses.set(address, areReady[at] ? 0 : (this.#misses.get(address) ?? 0) + 1);
      const answer = answers[at];
      if (answer) this.#answers.set(address, answer);
    }
    const ready = servers.find(({ address }) => this.#misses.get(address) === 0);
    if (ready && clock.steady() - this.#given.readAt >= clusterInfo.everyMs) {
      const { body = "" } = (await askApiServer(ready, clusterInfo.path)) ?? {};
      const [, ipv6, other] = /server: https:\/\/(?:\[(.*?)\]|([\w.-]+))/.exec(body) ?? [];
      this.#given = { host: ipv6 ?? other ?? "", readAt: clock.steady() };
    }
    return servers;
  }

  *#faultsOf({ ingress }: ServiceView, servers: readonly ApiServer[]): Generator<Reason> {
    const own = servers.map(({ address }) => address);
    for (const address of ingress) {
      const lacking = own.filter((server) => this.#answers.get(server)?.certifies(address) === false);
      if (lacking.length > 0)
        yield reason("api-address.missing-san", { address, servers: lacking.join(", ") });
      const where = own.includes(address) ? "--advertise-address" : "kube-public/cluster-info";
      if (own.includes(address) || this.#given.host === address)
        yield reason("api-address.nodes-depend", { address, where });
    }
  }

  #slicesOf(
    { name: service, namespace, uid, ports }: ServiceView,
    servers: readonly ApiServer[],
  ): [string, object][] {
    const nodes = [...this.context.loop.state.nodes.values()];
    const isSilent = ({ address }: ApiServer): boolean => (this.#misses.get(address) ?? 0) >= missesToLeave;
    return Array.from(
      Map.groupBy(servers, ({ addressType }) => addressType),
      ([addressType, all]) => {
        const name = `${service}-api-servers-${addressType.toLowerCase()}`;
        const labels = { [serviceLabel]: service, "endpointslice.kubernetes.io/managed-by": "metallb.io" };
        const ownerReferences = [{ apiVersion: "v1", kind: "Service", name: service, uid }];
        const endpoints = all.map((server) => ({
          addresses: [server.address],
          // If none answers, the fault is probably on our side.
          conditions: { ready: !isSilent(server) || all.every(isSilent) },
          nodeName: nodes.find(({ internalIPs }) => internalIPs.some((each) => each === server.address))
            ?.name,
        }));
        const slice = {
          ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType, endpoints },
          metadata: { name, namespace, labels, ownerReferences },
          ports: ports.map((each) => ({ name: each.name, protocol: "TCP", port: all[0]?.port })),
        };
        return [name, slice];
      },
    );
  }

  async #write(wanted: ReadonlyMap<string, object>): Promise<void> {
    const { client, namespace } = this.context;
    for (const [name, slice] of wanted) {
      if (isEqual(slice, this.#written.get(name))) continue;
      await client.patch(resources.endpointSlices, { name, namespace }, "apply", slice, {
        fieldManager: statusFieldManager,
        force: true,
      });
      this.#written.set(name, slice);
    }
    for (const name of this.#written.keys()) {
      if (wanted.has(name)) continue;
      await client.remove(resources.endpointSlices, name, namespace).catch(ignoreMissing);
      this.#written.delete(name);
    }
  }
}
