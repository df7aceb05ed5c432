/**
 * Clusters of any size behind a real controller's console. The speakers' reports are made up, but follow the controller's
 * own elections, so faults can be played and mended.
 */

import { encode, incidentsFormat } from "#controller/incidents/stored.ts";
import { facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { emptyRecord } from "#core/incidents/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { announcedService, electionOf, isAdvertised } from "#core/report/mod.ts";
import { resources } from "#k8s/mod.ts";
import { serve } from "#server/mod.ts";
import { ownNamespace } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { fillCluster, openRealConsole, realToken } from "./real_console.ts";

export const routerAs = 64501;
const names = ["shop/web", "shop/api", "edge/ingress", "data/postgres", "edge/dns", "ops/grafana"];

/**
 * Every third Service is announced over BGP, or all but a third if there are many. The token `tenant` has rights in that namespace.
 * With `hasLongNames`, every name has the 63 characters of a DNS label, and the addresses are IPv6 with all their digits.
 * With `wasObserved`, a controller has run for as long as the Services exist.
 */
export async function openScene({
  nodes: nodeCount = 3,
  services = 6,
  tenant = "",
  hasLongNames = false,
  wasObserved = false,
} = {}) {
  // Without a hyphen, a browser finds no place to break the name.
  const named = (name: string): string => (hasLongNames ? `${name}-`.padEnd(63, "longname") : name);
  const [office, routedPool, tor] = ["office", "public", "tor"].map(named);
  const lan = hasLongNames ? "2001:db8:aaaa:bbbb::/64" : "10.20.0.0/16";
  const peerAddress = hasLongNames ? "2001:db8:aaaa:bbbb:cccc:dddd:eeee:1001" : "10.20.0.1";
  const api = await fillCluster({ services: 0, nodes: 0 });
  const { client } = api;
  const own = (name) => ({ name, namespace: ownNamespace });
  const create = (resource, kind, name, spec, version = "v1beta1") =>
    client.create(resource, { apiVersion: `metallb.io/${version}`, kind, metadata: own(name), spec });
  const pool = (name, range, more = {}) =>
    create(resources.ipAddressPools, "IPAddressPool", name, { addresses: [range], ...more });
  await client.remove(resources.ipAddressPools, "first", ownNamespace);
  await client.remove(resources.l2Advertisements, "all", ownNamespace);
  const [officeRange, routedRange] = hasLongNames
    ? ["2001:db8:aaaa:bbbb:cccc:dddd:eeee:ff00/120", "2001:db8:ffff:eeee:dddd:cccc:bbbb:aa00/120"]
    : [
        services > 20 ? "10.20.64.0/18" : "10.20.1.240/28",
        services > 200 ? "100.64.0.0/18" : "203.0.113.0/24",
      ];
  await pool(office, officeRange, { avoidBuggyIPs: true });
  await pool(routedPool, routedRange, { avoidBuggyIPs: true });
  await create(resources.l2Advertisements, "L2Advertisement", office, { ipAddressPools: [office] });
  await create(resources.bgpAdvertisements, "BGPAdvertisement", routedPool, { ipAddressPools: [routedPool] });
  const peer = { myASN: 64512, peerASN: routerAs, peerAddress };
  await create(resources.bgpPeers, "BGPPeer", tor, peer, "v1beta2");
  const nodes = Array.from({ length: nodeCount }, (_, index) => named(`edge-${index + 1}`));
  for (const [index, name] of nodes.entries()) {
    const labels = nodeCount > 9 ? { "topology.kubernetes.io/zone": `rack-${"abcd"[index % 4]}` } : {};
    await client.create(resources.nodes, { metadata: { name, labels } });
  }
  if (tenant) await addTenant(api, tenant);
  if (wasObserved) {
    const observed = [{ startedAt: Date.now() - 2 * 86_400_000, endedAt: Infinity }];
    const text = encode({ ...emptyRecord, observed }, Date.now() + 10_000);
    await incidentsFormat.write(client, ownNamespace, { text });
  }
  const opened = await openRealConsole(api, { services: 0, nodes: 0 }, 0);
  const cluster = new TestCluster(opened.loop);
  const { state } = cluster;
  await eventually("the configuration", async () => state.config.pools.length === 2);
  for (let index = 0; index < services; index++) {
    const [namespace, name] = names[index % names.length].split("/").map(named);
    const isRouted = services > 20 ? index % 5 < 3 : index % 3 === 2;
    const annotations = { "metallb.io/address-pool": isRouted ? routedPool : office };
    const key = index < names.length ? name : `${name}-${index}`;
    const family = hasLongNames ? { clusterIPs: [`fd00:96::${index + 1}`] } : {};
    cluster.service(
      key,
      { namespace, annotations, creationTimestampMs: Date.now() - 86_400_000, ...family },
      [],
    );
    const endpoints = [index, ...(index % 2 === 0 ? [index + 1] : [])].map((at, replica) => {
      const address = hasLongNames
        ? `fd00:244:${replica + 1}::${index + 1}`
        : `10.${244 + replica}.${index >> 8}.${index & 255}`;
      return { addresses: [address], nodeName: nodes[at % nodeCount], canServe: true };
    });
    const pods = endpoints.map(({ nodeName }, replica) => `${key}-7c9d8b6f54-x2k${replica}q ${nodeName}`);
    cluster.send({
      type: "endpoints",
      service: `${namespace}/${key}`,
      endpoints,
      ready: endpoints.length,
      pods,
    });
  }

  const dead = new Set();
  const poweredOff = new Set();
  const startedAt = Date.now() - 3_600_000;
  let announcers = new Map();

  /** The speakers act on the present configuration, and report. `more` gives further fields of a node's report. */
  function report(more = (_node, _addresses) => ({})) {
    const living = nodes.filter((node) => !dead.has(node));
    const members = nodes.map((node) => ({
      node,
      address: node,
      state: dead.has(node) ? "dead" : "alive",
      since: 0,
      isNodeDead: poweredOff.has(node) || undefined,
    }));
    const base = (node) => ({
      ...{ members, startedAt },
      facts: { ...facts(), stableSince: startedAt, interfaces: [{ name: "eth0", connected: [lan] }] },
      interfaces: [{ name: "eth0", mac: macOf(node), isUsable: true, addresses: [] }],
    });
    for (const node of living)
      cluster.speaker(node, { ...state.speakers.announcers.stateOf(node), ...base(node) });
    for (const node of dead) cluster.silence(node, "it did not answer within 2 s");
    const served = [...state.groups.services()].flatMap((key) => {
      const service = announcedService(state, key);
      return service?.endpoints.length ? { key, address: service.view.ingress[0] } : [];
    });
    const before = announcers;
    const local = served.filter(({ key }) => isAdvertised(state, key, "l2Advertisements"));
    announcers = new Map(local.map(({ address }) => [address, electionOf(state, address)?.winner]));
    const routed = served.filter(({ key }) => isAdvertised(state, key, "bgpAdvertisements"));
    for (const node of living) {
      const own = local.filter(({ address }) => announcers.get(address) === node);
      const interfaces = [{ name: "eth0", mac: macOf(node) }];
      cluster.speaker(node, {
        ...base(node),
        announcements: own.map(({ key, address }) => ({
          ...{ address, services: [key], protocol: "layer2", interfaces, since: startedAt },
          ...{ requests: 12, responses: 12, gratuitous: 5 },
        })),
        routes: routed.map(({ key, address }) => ({
          prefix: `${address}/${hasLongNames ? 128 : 32}`,
          services: [key],
          peers: [tor],
          since: startedAt,
        })),
        proofs: [...own, ...routed].map(({ key, address }) => ({
          ...{ service: key, address, result: "answers", port: 80, since: startedAt, at: Date.now() },
          by: living.find((other) => other !== node) ?? node,
          isOnLink: announcers.has(address),
          routers: announcers.has(address) ? undefined : [{ peer: tor, result: "forwards" }],
        })),
        sessions: state.config.peers.map(({ peerASN }) => sessionWith(node, peerASN, routed.length)),
        moves: own
          .filter(({ address }) => before.has(address) && before.get(address) !== node)
          .map(({ address }) => {
            const from = before.get(address);
            return {
              at: Date.now(),
              address,
              from,
              to: node,
              why: { code: "move.node-lost", params: { from } },
            };
          }),
        ...more(
          node,
          [...own, ...routed].map(({ address }) => address),
        ),
      });
    }
  }

  function sessionWith(node, peerASN, prefixesSent) {
    const common = { node, peer: tor, address: peerAddress, peerASN, since: startedAt };
    if (peerASN === routerAs) return session({ ...common, prefixesSent });
    const text = `NOTIFICATION sent: OPEN Message Error, Bad Peer AS: the peer says it is AS ${routerAs}; ${peerASN} is expected`;
    const why = reason("bgp.other-as", {
      address: common.address,
      actual: routerAs,
      peer: session(common).peer,
      asked: peerASN,
    });
    return session({ ...common, state: "Idle", since: Date.now(), lastError: { at: Date.now(), text, why } });
  }

  report();
  const served = await serve(opened.app, { hostname: "127.0.0.1", port: 0 });
  const origin = `http://127.0.0.1:${served.port}`;
  return {
    ...{ api, cluster, state, origin, report, nodes },
    login: `${origin}/login?token=${realToken}`,
    fail(node, { isNodeDead = false } = {}) {
      if (isNodeDead) poweredOff.add(node);
      dead.add(node);
      report();
    },
    async drain(name) {
      await client.patch(resources.nodes, { name }, "merge", {
        metadata: { annotations: { "metallb.io/drain": "true" } },
      });
      await eventually("the drain", async () => state.nodes.get(name)?.annotations);
      report();
    },
    async setPeerAs(peerASN) {
      await client.patch(resources.bgpPeers, own(tor), "merge", { spec: { peerASN } });
      await eventually("the BGPPeer", async () => state.config.peers[0]?.peerASN === peerASN);
      report();
    },
    /** Ten minutes of counters that rise and fall. */
    countTraffic() {
      for (const record of state.services.values()) record.addressesSince = startedAt;
      for (let step = 0; step <= 40; step++) {
        const bytes = (index) =>
          Math.round((step + Math.sin(step / 2 + index) + 1) * 4e6 * (1 + ((index * 7) % 11)));
        report((_, addresses) => ({
          trafficAt: Date.now() - (40 - step) * 15_000,
          traffic: addresses.map((address, index) => ({
            ...{ address, bytesReceived: Math.round(bytes(index + 3) / 9), bytesSent: bytes(index) },
            ...{ packetsReceived: step, packetsSent: step, connections: step, packetsPassedOn: 0 },
          })),
        }));
      }
    },
    /** Two more readings of the counters, between which only the Service's address receives traffic. */
    load(service, bitsPerSecond) {
      const [address] = state.groups.addressesOf(service);
      const from = state.speakers.announcers.stateOf(nodes[0]).trafficAt ?? Date.now();
      const bytes = { bytesReceived: (bitsPerSecond * 15) / 8, bytesSent: 0 };
      const packets = { packetsReceived: 1, packetsSent: 0, connections: 0, packetsPassedOn: 0 };
      report(() => ({ trafficAt: from + 15_000, traffic: [] }));
      report((_, addresses) => ({
        trafficAt: from + 30_000,
        traffic: addresses.includes(address) ? [{ address, ...bytes, ...packets }] : [],
      }));
    },
    async close() {
      await served.stop();
      opened.stop();
      api.close();
    },
  };
}

async function addTenant(api, namespace) {
  const group = "rbac.authorization.k8s.io";
  const create = (kind, fields) =>
    api.client.create(
      { group, version: "v1", plural: `${kind.toLowerCase()}s`, kind, namespaced: true },
      { metadata: { name: "tenant", namespace }, ...fields },
    );
  api.addToken("tenant", { username: "tenant", groups: [] });
  await api.client.create(resources.namespaces, { metadata: { name: namespace } });
  await create("Role", { rules: [{ apiGroups: [""], resources: ["services"], verbs: ["*"] }] });
  await create("RoleBinding", {
    roleRef: { apiGroup: group, kind: "Role", name: "tenant" },
    subjects: [{ apiGroup: group, kind: "User", name: "tenant" }],
  });
}

export function macOf(node) {
  return `02:00:00:00:00:${Number(node.split("-")[1]).toString(16).padStart(2, "0")}`;
}
