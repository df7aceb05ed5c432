import { describe, expect, test } from "bun:test";
import { validateObject } from "./mod.ts";

const pool = (more: object, metadata: object = {}) => ({
  apiVersion: "metallb.io/v1beta1",
  kind: "IPAddressPool",
  metadata: { name: "office", namespace: "metallb-system", ...metadata },
  ...more,
});
const good = { spec: { addresses: ["192.168.9.10-192.168.9.20"] } };
const messages = (object: unknown, options = {}) =>
  validateObject(object, options)?.issues.map(({ message }) => message);

describe("validateObject()", () => {
  test("returns the resource as controller and speakers read it, with the schema's defaults", () => {
    const object = pool(good);
    const before = structuredClone(object);
    expect(validateObject(object)).toEqual({
      resource: {
        kind: "IPAddressPool",
        metadata: { name: "office", namespace: "metallb-system", labels: {}, annotations: {} },
        spec: { ...good.spec, autoAssign: true, avoidBuggyIPs: false },
        issues: [],
      },
      issues: [],
    });
    expect(object).toEqual(before);
  });

  test("an undefined field counts as absent", () => {
    const metadata = { name: "all", namespace: "metallb-system", labels: undefined };
    const ad = {
      apiVersion: "metallb.io/v1beta1",
      kind: "L2Advertisement",
      metadata,
      spec: undefined,
      later: undefined,
    };
    expect(validateObject(ad)?.issues).toEqual([]);
    expect(messages({ ...pool(good), spec: { addresses: undefined } })).toEqual([
      "spec.addresses: required, but missing",
    ]);
  });

  test("validates BGPPeer v1beta1 by its own schema and returns v1beta2", () => {
    const peer = (spec: object) => ({
      apiVersion: "metallb.io/v1beta1",
      kind: "BGPPeer",
      metadata: { name: "tor" },
      spec: { myASN: 1, peerASN: 2, peerAddress: "10.0.0.1", holdTime: "0s", ...spec },
    });
    expect(validateObject(peer({}))?.resource?.spec).not.toHaveProperty("holdTime");
    expect(messages(peer({ vrf: "red" }))?.[0]).toStartWith('spec.vrf: unknown field "vrf"');
  });

  test.each<[string, object, string[]]>([
    [
      "a misspelt field",
      { spec: { adresses: [] } },
      [
        'spec.adresses: unknown field "adresses"; did you mean "addresses"?',
        "spec.addresses: required, but missing",
      ],
    ],
    [
      "a field at the wrong place",
      { ...good, autoAssign: true },
      ['autoAssign: unknown field "autoAssign"; it belongs under spec'],
    ],
    [
      "a foreign field",
      { spec: { ...good.spec, protocol: "layer2" } },
      [
        'spec.protocol: unknown field "protocol"; known here: addresses, autoAssign, avoidBuggyIPs, serviceAllocation',
      ],
    ],
    [
      "a field deep inside",
      { spec: { ...good.spec, serviceAllocation: { serviceSelectors: [{ matchLabel: {} }] } } },
      [
        'spec.serviceAllocation.serviceSelectors[0].matchLabel: unknown field "matchLabel"; did you mean "matchLabels"?',
      ],
    ],
    [
      "a number without quotes",
      { spec: { addresses: [1] } },
      ['spec.addresses[0]: 1 is of type integer; string is needed: write it in quotes, "1"'],
    ],
    [
      "a flag in quotes",
      { spec: { ...good.spec, autoAssign: "false" } },
      ['spec.autoAssign: "false" is of type string; boolean is needed: write it without quotes'],
    ],
    [
      "a text for a flag",
      { spec: { ...good.spec, autoAssign: "off" } },
      ['spec.autoAssign: "off" is of type string; boolean is needed'],
    ],
  ])("%s", (_, more, wanted) => {
    expect(messages(pool(more))).toEqual(wanted);
  });

  test.each<[string, object, string]>([
    ["an upper-case name", { name: "Office" }, 'metadata.name: "Office" cannot be a name'],
    ["an underscore", { name: "office_lan" }, 'metadata.name: "office_lan" cannot be a name'],
    ["Korean", { name: "사무실" }, 'metadata.name: "사무실" cannot be a name'],
    ["a number as the name", { name: 1 }, "metadata.name: 1 is of type integer; string is needed"],
    ["no name", { name: "" }, "metadata.name: the object has no name"],
    [
      "a label that is no text",
      { labels: { public: true } },
      'metadata.labels["public"]: true is of type boolean',
    ],
    [
      "a label's value",
      { labels: { a: "b c" } },
      'metadata.labels["a"]: "b c" cannot be the value of a label',
    ],
    [
      "an annotation that is no text",
      { annotations: { a: 10 } },
      'metadata.annotations["a"]: 10 is of type integer',
    ],
    [
      "an annotation's key",
      { annotations: { "a b": "" } },
      'metadata.annotations["a b"]: "a b" cannot be a key',
    ],
    [
      "annotations that are too large",
      { annotations: { a: "x".repeat(262_144) } },
      "metadata.annotations: the annotations have 262145 bytes",
    ],
    ["an unknown field", { label: {} }, 'metadata.label: unknown field "label"; did you mean "labels"?'],
  ])("metadata with %s", (_, metadata, message) => {
    const found = messages(pool(good, metadata));
    expect(found).toHaveLength(1);
    expect(found?.[0]).toStartWith(message);
  });

  test("an object of another namespace is rejected if the configuration's namespace is known", () => {
    expect(messages(pool(good, { namespace: "default" }))).toEqual([]);
    expect(messages(pool(good, { namespace: "default" }), { namespace: "metallb-system" })).toEqual([
      'metadata.namespace: objects of namespace "default" are not read; the configuration is in namespace "metallb-system"; create it there',
    ]);
  });

  test.each([
    [undefined, "IPAddressPool", "apiVersion: apiVersion is missing; write metallb.io/v1beta1"],
    [
      "metalb.io/v1beta1",
      "IPAddressPool",
      "apiVersion: IPAddressPool is not in metalb.io/v1beta1; write apiVersion: metallb.io/v1beta1",
    ],
    [
      "metallb.io/v1",
      "BGPPeer",
      "apiVersion: BGPPeer is not in metallb.io/v1; write apiVersion: metallb.io/v1beta1 or metallb.io/v1beta2",
    ],
    [
      "metallb.io/v1beta1",
      "IpAddressPool",
      'kind: "IpAddressPool" is not a kind of metallb.io; did you mean IPAddressPool?',
    ],
    ["metallb.io/v1beta1", "AddressPool", "kind: AddressPool was replaced by IPAddressPool in MetalLB 0.13"],
    ["metallb.io/v1beta1", "Secret", 'kind: "Secret" is not a kind of metallb.io for configuration'],
  ])("apiVersion %s, kind %s: reported, not validated", (apiVersion, kind, message) => {
    const validated = validateObject({ ...pool(good), apiVersion, kind });
    expect(validated?.resource).toBeUndefined();
    expect(validated?.issues).toHaveLength(1);
    expect(validated?.issues[0]?.message).toStartWith(message);
  });

  test.each([
    ["v1", "Service"],
    ["projectcalico.org/v3", "BGPPeer"],
    ["metallb.io/v1beta1", "ServiceL2Status"],
  ])("%s %s is not validated", (apiVersion, kind) => {
    expect(validateObject({ apiVersion, kind, metadata: { name: "x" } })).toBeUndefined();
  });

  test("a stored object may have fields of a newer definition", () => {
    const validated = validateObject(pool({ spec: { ...good.spec, later: 1 } }), { isStored: true });
    expect(validated?.issues).toEqual([]);
    expect(validated?.resource?.spec).not.toHaveProperty("later");
  });

  test("for a peer inside an advertisement the message suggests a BGPPeer", () => {
    const spec = { peers: [{ "my-asn": 1, "peer-asn": 2 }] };
    const ad = { apiVersion: "metallb.io/v1beta1", kind: "BGPAdvertisement", metadata: { name: "a" }, spec };
    expect(messages(ad)).toEqual([
      "spec.peers[0]: it lists names of BGPPeers: make a BGPPeer of this object, and write its name here",
    ]);
  });

  test("a number beyond int32 is too large", () => {
    const spec = { localPref: 3_000_000_000 };
    const ad = { apiVersion: "metallb.io/v1beta1", kind: "BGPAdvertisement", metadata: { name: "a" }, spec };
    expect(messages(ad)).toEqual(["spec.localPref: 3000000000 is too large; the maximum is 2147483647"]);
  });

  test("a password does not appear in a message", () => {
    const spec = { myASN: 1, peerASN: 2, peerAddress: "10.0.0.1", password: 4711 };
    const peer = { apiVersion: "metallb.io/v1beta2", kind: "BGPPeer", metadata: { name: "tor" }, spec };
    expect(messages(peer)).toEqual(["spec.password: it is of type integer; string is needed"]);
  });
});

test("the zero values of a v1beta1 BGPPeer that was stored without conversion mean unset", () => {
  const spec = { myASN: 1, peerASN: 2, peerAddress: "10.0.0.1", holdTime: "90s" };
  const peer = {
    ...{ apiVersion: "metallb.io/v1beta2", kind: "BGPPeer", metadata: { name: "tor" } },
    spec: { ...spec, peerPort: 0, keepaliveTime: "0s" },
  };
  const stored = validateObject(peer, { isStored: true });
  expect(stored?.issues).toEqual([]);
  expect(stored?.resource?.spec).toMatchObject({ ...spec, peerPort: 179 });
  expect(stored?.resource?.spec).not.toHaveProperty("keepaliveTime");
  expect(validateObject(peer)?.issues).toMatchObject([{ path: "spec.peerPort" }]);
});
