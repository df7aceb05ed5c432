import { beforeEach, describe, expect, test } from "bun:test";
import { configOf, session, TestCluster } from "#core/cluster/testing/mod.ts";
import type { ConfigResources, Resource } from "#core/config/mod.ts";
import { createWebhooks, validatedKinds } from "#server/webhooks/mod.ts";
import { Admission } from "./admission.ts";

const namespace = "metallb-system";
type List = Exclude<keyof ConfigResources, "nodes" | "secrets">;

/** The stored objects; every test starts with these. */
let stored: Record<List, Resource[]>;
let isListed: boolean;

beforeEach(() => {
  isListed = true;
  stored = {
    pools: [configOf("IPAddressPool", "lan", { addresses: ["192.0.2.0/24"] })],
    l2Advertisements: [configOf("L2Advertisement", "l2", {})],
    bgpAdvertisements: [],
    peers: [configOf("BGPPeer", "tor", { ...peer, peerAddress: "198.51.100.2", bfdProfile: "fast" })],
    bfdProfiles: [configOf("BFDProfile", "fast", {})],
    communities: [configOf("Community", "names", { communities: [{ name: "one", value: "65000:1" }] })],
  };
});

const peer = { myASN: 64512, peerASN: 64513, peerAddress: "198.51.100.1" };
const nodes = [
  {
    name: "node1",
    labels: { rack: "a" },
    networkUnavailable: false,
    internalIPs: ["198.51.100.11"],
    podCIDRs: ["10.244.0.0/24"],
  },
];

/** Two Services have addresses of the stored objects, and the node has a speaker with a session. */
const app = createWebhooks({
  admission: {
    review(request) {
      const cluster = new TestCluster().node("node1", nodes[0]);
      if (isListed) cluster.configure(...Object.values(stored).flat());
      cluster.lead().speaker("node1", { sessions: [session()] });
      cluster.service("web", { ingress: ["192.0.2.1"] }).service("mail", { ingress: ["192.0.2.2"] });
      return new Admission(cluster.state, namespace, { steady: () => 0 }).review(request);
    },
  },
});

interface Response {
  uid: string;
  allowed: boolean;
  warnings?: string[];
  status?: {
    code: number;
    reason: string;
    message: string;
    details: { causes: { field: string; message: string }[] };
  };
}

interface Write {
  kind: string;
  name: string;
  spec?: unknown;
  old?: unknown;
  namespace?: string;
  version?: string;
  metadata?: object;
  oldMetadata?: object;
  dryRun?: boolean;
}

/** As kube-apiserver 1.32 sends it, including fields that we do not read. */
function review(operation: string, { kind, name, spec, old, ...more }: Write): object {
  const version = more.version ?? (kind === "BGPPeer" ? "v1beta2" : "v1beta1");
  const where = more.namespace ?? namespace;
  const plural = kind === "Community" ? "communities" : `${kind.toLowerCase()}s`;
  const object = (body: unknown, metadata?: object) => ({
    apiVersion: `metallb.io/${version}`,
    kind,
    metadata: {
      name,
      namespace: where,
      uid: "9f1c0a64-6f0e-4d5c-9d0e-0c6f3f8f0001",
      creationTimestamp: "2026-11-20T10:00:00Z",
      generation: 1,
      managedFields: [{ manager: "kubectl", operation: "Update", apiVersion: `metallb.io/${version}` }],
      ...metadata,
    },
    spec: body,
  });
  return {
    kind: "AdmissionReview",
    apiVersion: "admission.k8s.io/v1",
    request: {
      uid: "705ab4f5-6393-11e8-b7cc-42010a800002",
      kind: { group: "metallb.io", version, kind },
      resource: { group: "metallb.io", version, resource: plural },
      requestKind: { group: "metallb.io", version, kind },
      requestResource: { group: "metallb.io", version, resource: plural },
      name,
      namespace: where,
      operation,
      userInfo: { username: "kubernetes-admin", groups: ["system:masters", "system:authenticated"] },
      object: operation === "DELETE" ? null : object(spec, more.metadata),
      oldObject: operation === "CREATE" ? null : object(old, more.oldMetadata),
      dryRun: more.dryRun ?? false,
      options: { kind: `${operation}Options`, apiVersion: "meta.k8s.io/v1" },
    },
  };
}

async function ask(operation: string, write: Write): Promise<Response> {
  const path = validatedKinds.find(({ kind }) => kind === write.kind)?.path ?? "";
  const answer = await app.request(path, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(review(operation, write)),
  });
  expect(answer.status).toBe(200);
  const body = (await answer.json()) as { apiVersion: string; kind: string; response: Response };
  expect([body.apiVersion, body.kind]).toEqual(["admission.k8s.io/v1", "AdmissionReview"]);
  expect(body.response.uid).toBe("705ab4f5-6393-11e8-b7cc-42010a800002");
  return body.response;
}

const create = (kind: string, name: string, spec: unknown, more: Partial<Write> = {}) =>
  ask("CREATE", { kind, name, spec, ...more });
const update = (kind: string, name: string, old: unknown, spec: unknown) =>
  ask("UPDATE", { kind, name, old, spec });

describe("admission, through the webhook", () => {
  test.each<[string, string, unknown]>([
    ["a pool apart from others", "IPAddressPool", { addresses: ["203.0.113.0/24"] }],
    ["a peer", "BGPPeer", peer],
    [
      "a second peer of one address on other nodes",
      "BGPPeer",
      { ...peer, peerAddress: "198.51.100.2", nodeSelectors: [{ matchLabels: { rack: "b" } }] },
    ],
    ["a peer whose BFDProfile may come later", "BGPPeer", { ...peer, bfdProfile: "later" }],
    ["a peer whose Secret the speakers look up", "BGPPeer", { ...peer, passwordSecret: { name: "later" } }],
    ["an advertisement whose alias may come later", "BGPAdvertisement", { communities: ["later"] }],
    ["a Community", "Community", { communities: [{ name: "two", value: "large:1:2:3" }] }],
    ["a BFDProfile", "BFDProfile", { receiveInterval: 300 }],
    ["an L2Advertisement", "L2Advertisement", { ipAddressPools: ["lan"] }],
    ["one without a spec", "L2Advertisement", undefined],
  ])("allows %s", async (_, kind, spec) => {
    expect((await create(kind, "new", spec)).allowed).toBe(true);
  });

  test.each<[string, string, unknown, string, RegExp]>([
    [
      "an overlapping range",
      "IPAddressPool",
      { addresses: ["192.0.2.10-192.0.2.20"] },
      "spec.addresses[0]",
      /overlaps 192\.0\.2\.0\/24 of IPAddressPool "lan"/,
    ],
    [
      "an aggregate wider than the pool",
      "BGPAdvertisement",
      { aggregationLength: 20 },
      "spec.aggregationLength",
      /20 is shorter than 192\.0\.2\.0\/24/,
    ],
    [
      "serviceSelectors with an aggregate",
      "BGPAdvertisement",
      { aggregationLength: 24, serviceSelectors: [{ matchLabels: { a: "b" } }] },
      "spec.aggregationLength",
      /cannot go with spec\.serviceSelectors/,
    ],
    [
      "an unparsable peer address",
      "BGPPeer",
      { ...peer, peerAddress: "300.0.0.1" },
      "spec.peerAddress",
      /not an IP address/,
    ],
    [
      "a second peer of one address on a common node",
      "BGPPeer",
      { ...peer, peerAddress: "198.51.100.2", nodeSelectors: [{ matchLabels: { rack: "a" } }] },
      "spec.peerAddress",
      /is the peer of BGPPeer "tor" already/,
    ],
    [
      "a bad community value",
      "Community",
      { communities: [{ name: "x", value: "99999:1" }] },
      "spec.communities[0].value",
      /not a number from 0 to 65535/,
    ],
    [
      "a bad large marker",
      "Community",
      { communities: [{ name: "x", value: "lar:1:2:3" }] },
      "spec.communities[0].value",
      /four parts begin with "large"/,
    ],
    [
      "an alias twice in one object",
      "Community",
      {
        communities: [
          { name: "x", value: "1:1" },
          { name: "x", value: "1:2" },
        ],
      },
      "spec.communities[1].name",
      /already defined at/,
    ],
    [
      "an alias of another object",
      "Community",
      { communities: [{ name: "one", value: "large:1:1:1" }] },
      "spec.communities[0].name",
      /defined by Community "names"/,
    ],
    [
      "a BFDProfile out of range",
      "BFDProfile",
      { receiveInterval: 5 },
      "spec.receiveInterval",
      /5 is too small; the minimum is 10/,
    ],
    [
      "a peer with disableMP and a fault (MetalLB skips all its checks)",
      "BGPPeer",
      { ...peer, myASN: 0, disableMP: true },
      "spec.myASN",
      /1 to 4294967295/,
    ],
  ])("denies %s", async (_, kind, spec, field, words) => {
    const { allowed, status } = await create(kind, "new", spec);
    expect(allowed).toBe(false);
    expect(status).toMatchObject({ code: 422, reason: "Invalid" });
    expect(status?.message).toStartWith(`${field}: `);
    expect(status?.message).toMatch(words);
    expect(status?.details.causes[0]?.field).toBe(field);
    expect(status?.details.causes[0]?.message).not.toStartWith(field);
  });

  test("validates an update like a creation, and ignores the object's own old version", async () => {
    stored.pools.push(configOf("IPAddressPool", "wan", { addresses: ["203.0.113.0/24"] }));
    const [old, wider] = [{ addresses: ["203.0.113.0/24"] }, { addresses: ["203.0.113.0/25"] }];
    expect((await update("IPAddressPool", "wan", old, wider)).allowed).toBe(true);
    const { allowed, status } = await update("IPAddressPool", "wan", old, { addresses: ["192.0.0.0/16"] });
    expect(allowed).toBe(false);
    expect(status?.message).toContain('of IPAddressPool "lan"');
    const bad = { communities: [{ name: "one", value: "x:1" }] };
    expect((await update("Community", "names", stored.communities[0]?.spec, bad)).allowed).toBe(false);
  });

  test.each(["BFDProfile", "IPAddressPool", "BGPPeer", "BGPAdvertisement", "L2Advertisement", "Community"])(
    "denies a %s in another namespace, and says in which it belongs",
    async (kind) => {
      const { allowed, status } = await create(kind, "new", {}, { namespace: "default" });
      expect(allowed).toBe(false);
      expect(status).toMatchObject({ code: 403, reason: "Forbidden" });
      expect(status?.message).toBe(
        'metadata.namespace: objects of namespace "default" are not read; the configuration is in namespace "metallb-system"; create it there',
      );
    },
  );

  test("denies a write that would take another object out of force, and names that object", async () => {
    stored.bgpAdvertisements = [configOf("BGPAdvertisement", "bgp", { aggregationLength: 24 })];
    const { allowed, status } = await create("IPAddressPool", "small", { addresses: ["203.0.113.0/28"] });
    expect(allowed).toBe(false);
    expect(status?.message).toBe(
      'spec.addresses[0]: BGPAdvertisement "bgp" has this pool, and its spec.aggregationLength of 24 is shorter than 203.0.113.0/28 of IPAddressPool "small", so it would announce addresses outside the pool; leave the range out, or change the advertisement first',
    );
  });

  test("a dry run warns about conflicts with existing objects, and denies invalid objects", async () => {
    const over = await create("IPAddressPool", "part", { addresses: ["192.0.2.9/32"] }, { dryRun: true });
    expect(over.allowed).toBe(true);
    expect(over.warnings?.[0]).toContain('overlaps 192.0.2.0/24 of IPAddressPool "lan"');
    const wrong = await create("IPAddressPool", "part", { addresses: ["192.0.2.9"] }, { dryRun: true });
    expect(wrong.allowed).toBe(false);
  });

  test("denies deletion of a BFDProfile while a BGPPeer uses it", async () => {
    const { allowed, status } = await ask("DELETE", { kind: "BFDProfile", name: "fast", old: {} });
    expect([allowed, status?.code]).toEqual([false, 403]);
    expect(status?.message).toContain('BGPPeer "tor"');
    stored.peers = [];
    expect((await ask("DELETE", { kind: "BFDProfile", name: "fast", old: {} })).allowed).toBe(true);
  });

  test("a v1beta1 BGPPeer is validated as the v1beta2 object that would be stored", async () => {
    const old = { ...peer, holdTime: "0s", keepaliveTime: "0s" };
    expect((await create("BGPPeer", "new", old, { version: "v1beta1" })).allowed).toBe(true);
    const { allowed } = await create("BGPPeer", "new", { ...old, myASN: 0 }, { version: "v1beta1" });
    expect(allowed).toBe(false);
  });

  test("an invalid stored object can still be deleted and get finalizers", async () => {
    const write = { kind: "IPAddressPool", name: "old", old: { addresses: [] }, spec: { addresses: [] } };
    expect((await ask("UPDATE", { ...write, metadata: { finalizers: ["x"] } })).allowed).toBe(true);
    expect((await ask("UPDATE", { ...write, metadata: { labels: { a: "b" } } })).allowed).toBe(false);
    const dying = { deletionTimestamp: "2026-11-20T10:00:00Z", labels: { a: "b" } };
    expect((await ask("UPDATE", { ...write, metadata: dying })).allowed).toBe(true);
  });

  test("until all kinds are listed it asks the client to retry", async () => {
    isListed = false;
    const answer = await app.request("/validate-metallb-io-v1beta1-ipaddresspool", {
      method: "POST",
      body: JSON.stringify(
        review("CREATE", { kind: "IPAddressPool", name: "a", spec: { addresses: ["10.0.0.0/8"] } }),
      ),
    });
    expect([answer.status, answer.headers.get("retry-after")]).toEqual([503, "1"]);
  });
});

describe("admission warnings", () => {
  test("shrinking a pool lists the Services that lose their address, and how to keep it", async () => {
    const { allowed, warnings } = await update(
      "IPAddressPool",
      "lan",
      { addresses: ["192.0.2.0/24"] },
      { addresses: ["192.0.2.2/32"] },
    );
    expect(allowed).toBe(true);
    expect(warnings).toEqual([
      'Services that will be left without an address (1): default/web (192.0.2.1); pool "lan" has no free IPv4 address: 1 of 1 are in use',
      "With metallb.io/on-removal: keep on the pool, Services would keep the addresses that leave it",
    ]);
  });

  test("deleting a pool lists all its Services, and its policy", async () => {
    stored.pools = [
      {
        ...configOf("IPAddressPool", "lan", { addresses: ["192.0.2.0/24"] }),
        metadata: { name: "lan", namespace, annotations: { "metallb.io/on-removal": "keep" } },
      },
    ];
    const { allowed, warnings } = await ask("DELETE", {
      kind: "IPAddressPool",
      name: "lan",
      old: { addresses: ["192.0.2.0/24"] },
    });
    expect(allowed).toBe(true);
    expect(warnings).toEqual([
      "Services whose address leaves the pool (2): default/mail (192.0.2.2), default/web (192.0.2.1); they keep it, by metallb.io/on-removal: keep",
    ]);
  });

  test.each(["rejected-change", "reserved-by-services", "dhcp-leases"])(
    "the controller may write its annotation %s on a rejected pool",
    async (name) => {
      const spec = { addresses: ["192.0.2.0/25"] };
      stored.pools.push(configOf("IPAddressPool", "rival", spec));
      const annotate = (annotations: object) =>
        ask("UPDATE", { kind: "IPAddressPool", name: "rival", spec, old: spec, metadata: { annotations } });
      expect((await annotate({ [`metallb.io/${name}`]: "{}" })).allowed).toBe(true);
      expect((await annotate({ "metallb.io/on-removal": "keep" })).allowed).toBe(false);
    },
  );

  test("lint findings about the object, and about others because of the write", async () => {
    const over = await create("IPAddressPool", "pods", { addresses: ["10.244.0.0/16"] });
    expect(over).toMatchObject({ allowed: true });
    expect(over.warnings).toEqual([
      "spec.addresses[0]: 10.244.0.0/16 overlaps 10.244.0.0/24, from which node1 gives Pods their addresses. Choose addresses outside the Pod network",
    ]);
    const last = await ask("DELETE", { kind: "L2Advertisement", name: "l2", old: {} });
    expect(last.warnings).toEqual([
      expect.stringMatching(
        /^Services that no node will announce \(2\): default\/mail, default\/web; no .*advertisement/,
      ),
      'IPAddressPool "lan": metadata.name: no L2Advertisement or BGPAdvertisement selects this pool, so its addresses cannot be reached. Create an advertisement that lists the pool in spec.ipAddressPools',
    ]);
    expect((await create("L2Advertisement", "new", { ipAddressPools: ["later"] })).warnings).toBeUndefined();
  });

  test("a wrong AS number lists the sessions that end, and the Services that depend on them", async () => {
    [stored.l2Advertisements, stored.bgpAdvertisements] = [[], [configOf("BGPAdvertisement", "bgp", {})]];
    const [{ spec }] = stored.peers;
    const why = "the router of BGPPeer tor has AS 64513, not 64777, so the session will not come up again";
    expect((await update("BGPPeer", "tor", spec, { ...spec, peerASN: 64777 })).warnings).toEqual([
      `Services that no node will announce (2): default/mail, default/web; ${why}`,
      `BGP sessions with tor that end (1): node1; ${why}`,
    ]);
  });

  test("a misspelt annotation", async () => {
    const metadata = { annotations: { "metallb.io/exclude-adresses": "203.0.113.1" } };
    const { allowed, warnings } = await create(
      "IPAddressPool",
      "new",
      { addresses: ["203.0.113.0/24"] },
      { metadata },
    );
    expect([allowed, warnings]).toEqual([
      true,
      [
        'metadata.annotations["metallb.io/exclude-adresses"]: there is no annotation metallb.io/exclude-adresses, so it has no effect. Did you mean metallb.io/exclude-addresses?',
      ],
    ]);
  });

  test("objects that the write takes out of force", async () => {
    stored.bgpAdvertisements = [configOf("BGPAdvertisement", "bgp", { communities: ["one"] })];
    const names = await ask("DELETE", { kind: "Community", name: "names", old: {} });
    expect(names.allowed).toBe(true);
    expect(names.warnings?.[0]).toStartWith(
      'BGPAdvertisement "bgp" is rejected by this write: spec.communities[0]: "one" is neither',
    );
  });

  test("fields without effect", async () => {
    const spec = { ...peer, disableMP: true, passwordSecret: { name: "tor", namespace: "default" } };
    expect((await create("BGPPeer", "new", spec)).warnings).toEqual([
      "spec.disableMP: it is deprecated and has no effect; IPv4 and IPv6 routes are sent as the session's families allow",
      'spec.passwordSecret.namespace: it has no effect; the Secret is looked up in namespace "metallb-system"',
    ]);
  });
});

test("a spec with too many values is refused before it is validated", () => {
  const object = configOf("IPAddressPool", "large", { addresses: new Array(100_001).fill(1) });
  const { state } = new TestCluster().configure(...stored.pools);
  const request = { operation: "CREATE", kind: "IPAddressPool", namespace, name: "large", object };
  const { issues } = new Admission(state, namespace, { steady: () => 0 }).review(request);
  expect(issues.map(({ message }) => message)).toEqual([expect.stringContaining("more than 100000 lines")]);
});
