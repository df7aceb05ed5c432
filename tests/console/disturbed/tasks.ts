/** Each way in which the console writes, as a user goes through it. */
import { resources } from "#k8s/mod.ts";
import { ownNamespace, type TestCluster } from "../../integration/controller_support.ts";
import { eventually } from "../../support/eventually.ts";

export interface Task {
  /** The page on which it starts. */
  readonly path: string;
  /** What the user types, by the selector of the field. */
  readonly input?: Record<string, string>;
  /** The name of the button that leads to the preview, if there is one. */
  readonly preview?: string | RegExp;
  /** The name of the button that writes. */
  readonly commit: string | RegExp;
  /** What the page says afterwards. Without it, a file is downloaded. */
  readonly says?: string | RegExp;
  /** The number of objects that it writes. The default is one. */
  readonly writes?: number;
  isStored(): Promise<unknown>;
}

/** Prepares the objects for one run. `n` is different each time. */
type Preparation = (cluster: TestCluster, n: number) => Promise<Task>;

function stored(
  { client }: TestCluster,
  kind: keyof typeof resources,
  name: string,
  namespace = ownNamespace,
) {
  return client.get(resources[kind], name, kind === "nodes" ? undefined : namespace).catch(() => undefined);
}

async function annotationOf(object: ReturnType<typeof stored>, name: string) {
  return (await object)?.metadata.annotations?.[`metallb.io/${name}`];
}

const saved = (commit: string) => ({ commit, says: "Saved" });

export const tasks: Record<string, { routes: string[]; prepare: Preparation }> = {
  "edit a BGPPeer": {
    routes: ["/preview", "/apply"],
    async prepare(cluster, n) {
      const name = `router-${n}`;
      await cluster.client.create(resources.bgpPeers, {
        ...{ apiVersion: "metallb.io/v1beta2", kind: "BGPPeer", metadata: { name, namespace: ownNamespace } },
        spec: { myASN: 64512, peerASN: 64513, peerAddress: `198.51.100.${n}` },
      });
      return {
        ...{
          path: `/configuration/edit/BGPPeer/${name}`,
          preview: "Preview",
          ...saved(`Save BGPPeer ${name}`),
        },
        input: { "#field-spec-peerASN": "64999" },
        isStored: async () => (await stored(cluster, "bgpPeers", name)).spec.peerASN === 64999,
      };
    },
  },
  "create a pool": {
    routes: ["/preview", "/apply"],
    prepare: async (cluster, n) => ({
      ...{ path: "/configuration/new/IPAddressPool", preview: "Preview" },
      ...{ commit: `Create pool new-${n}`, says: "Created" },
      input: { "#field-metadata-name": `new-${n}`, "#field-spec-addresses": `10.1.${n}.0/28` },
      isStored: () => stored(cluster, "ipAddressPools", `new-${n}`),
    }),
  },
  "delete a pool": {
    routes: ["/preview", "/apply"],
    async prepare(cluster, n) {
      await cluster.pool(`old-${n}`, [`10.2.${n}.0/28`], { autoAssign: false });
      return {
        ...{ path: `/pools/old-${n}`, preview: /^Delete: /, commit: `Delete pool old-${n}`, says: "Deleted" },
        isStored: async () => !(await stored(cluster, "ipAddressPools", `old-${n}`)),
      };
    },
  },
  "undo a creation": {
    routes: ["/preview", "/apply"],
    async prepare(cluster, n) {
      await cluster.pool(`undone-${n}`, [`10.3.${n}.0/28`], { autoAssign: false });
      return {
        ...{
          path: "/history",
          preview: `Undo: IPAddressPool undone-${n}`,
          commit: `Undo: Delete pool undone-${n}`,
          says: "Deleted",
        },
        isStored: async () => !(await stored(cluster, "ipAddressPools", `undone-${n}`)),
      };
    },
  },
  "reserve an address": {
    routes: ["/reserve", "/apply"],
    prepare: async (cluster, n) => ({
      ...{ path: "/pools/first", preview: "Preview" },
      ...saved(`Reserve 192.0.2.${100 + n} for shop/web-${n}`),
      input: { "#reserve-address": `192.0.2.${100 + n}`, "#reserve-for": `shop/web-${n}` },
      isStored: async () =>
        (await annotationOf(stored(cluster, "ipAddressPools", "first"), "reservations")).includes(
          `shop/web-${n}=192.0.2.${100 + n}`,
        ),
    }),
  },
  "pin an address": {
    routes: ["/preview", "/apply"],
    async prepare(cluster, n) {
      await cluster.service(`pinned-${n}`);
      await eventually("it has an address", async () => (await cluster.addressesOf(`pinned-${n}`))[0]);
      const address = `192.0.2.${180 + n}`;
      return {
        ...{ path: `/services/default/pinned-${n}`, input: { "#pin-address": address } },
        ...saved(`Give default/pinned-${n} the address ${address}`),
        preview: "#pin-address-form",
        isStored: async () =>
          (await annotationOf(cluster.getService(`pinned-${n}`), "loadBalancerIPs")) === address,
      };
    },
  },
  "create a Service": {
    routes: ["/preview", "/apply"],
    prepare: async (cluster, n) => ({
      ...{ path: "/playground", preview: /^Create this/ },
      ...{ commit: `Create Service default/tried-${n}`, says: "Created" },
      input: { "#field-metadata-name": `tried-${n}` },
      isStored: () => stored(cluster, "services", `tried-${n}`, "default"),
    }),
  },
  "drain a node": {
    routes: ["/preview", "/apply"],
    async prepare(cluster) {
      const annotations = { "metallb.io/drain": null };
      await cluster.client.patch(resources.nodes, { name: "node1" }, "merge", { metadata: { annotations } });
      return {
        ...{ path: "/speakers/node1", preview: /^Drain/, ...saved("Drain node1") },
        isStored: () => annotationOf(stored(cluster, "nodes", "node1"), "drain"),
      };
    },
  },
  "leave safe mode": {
    routes: ["/safe-mode"],
    async prepare(cluster) {
      const metadata = { name: "metallb-safe-mode", namespace: ownNamespace };
      if (!(await stored(cluster, "configMaps", metadata.name)))
        await cluster.client.create(resources.configMaps, { metadata });
      return {
        ...{ path: "/safe-mode", preview: /^Leave/, commit: /^Leave/, says: "Saved" },
        isStored: async () => !(await stored(cluster, "configMaps", metadata.name)),
      };
    },
  },
  "set up addresses": {
    routes: ["/setup"],
    prepare: async (cluster, n) => ({
      ...{
        path: "/setup",
        preview: "Preview",
        commit: "Create the pool and test it",
        says: `Pool guided-${n} is in effect`,
        writes: 2,
      },
      input: { "#setup-addresses": `10.4.${n}.0/28`, "#setup-pool": `guided-${n}` },
      isStored: () => stored(cluster, "ipAddressPools", `guided-${n}`),
    }),
  },
  "test an address": {
    routes: ["/setup/test"],
    async prepare(cluster, n) {
      const name = `tested-${n}`;
      await cluster.pool(name, [`10.5.${n}.0/28`], { autoAssign: false });
      await cluster.client.create(resources.l2Advertisements, {
        ...{
          apiVersion: "metallb.io/v1beta1",
          kind: "L2Advertisement",
          metadata: { name, namespace: ownNamespace },
        },
        spec: { ipAddressPools: [name] },
      });
      // The page refreshes itself, so it may show the result of a test whose answer was lost.
      const commit = /^Test (an address|again)$/;
      return {
        ...{ path: `/setup/test?pool=${name}`, commit, says: "Tested at", writes: 0 },
        isStored: () => stored(cluster, "ipAddressPools", name),
      };
    },
  },
  "download the support bundle": {
    routes: ["/diagnostics/bundle"],
    prepare: async (cluster) => ({
      ...{ path: "/diagnostics", commit: /^Download/, writes: 0 },
      isStored: () => stored(cluster, "ipAddressPools", "first"),
    }),
  },
};

/** The forms that send nothing to the API server but dry runs and reviews. */
export const readingRoutes = [
  "/login",
  "/logout",
  "/preferences",
  "/draft",
  "/playground",
  "/setup/check",
  "/setup/draft",
  "/diagnostics/probe",
  "/diagnostics/notification",
];
