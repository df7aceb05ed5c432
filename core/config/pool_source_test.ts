import { expect, test } from "bun:test";
import { parseConfig, type Resource, unknownAnnotations } from "./mod.ts";
import { annotated, none, object } from "./testing/mod.ts";

function pool(annotations: Record<string, string>, addresses: string[], name = "annotated"): Resource {
  const named = Object.entries(annotations).map(([key, value]) => [`metallb.io/${key}`, value]);
  const made = annotated("IPAddressPool", Object.fromEntries(named), { addresses });
  return { ...made, metadata: { ...made.metadata, name } };
}

const codes = (...pools: Resource[]) => parseConfig({ ...none, pools }).issues.map(({ code }) => code);
const follows = { "prefix-from": "eth0" };

test.each<[Record<string, string>, string[], string[]]>([
  [follows, ["10.0.0.0/28", "::f0-::ff"], []],
  [follows, ["2001:db8::f0/124"], ["pool.prefix-host-part"]],
  [follows, ["::/120"], ["pool.prefix-host-part"]],
  [follows, ["10.0.0.0/28"], ["pool.prefix-without-ipv6"]],
  [{ ...follows, "prefix-grace-period": "2 days" }, ["::f0/124"], ["pool.prefix-grace-malformed"]],
  [{ ...follows, "current-prefix": '{"current":"10.0.0.0/8"}' }, ["::f0/124"], []],
  [{ "prefix-grace-period": "1m" }, ["::f0/124"], ["pool.prefix-grace-alone"]],
  [{ dhcp: " en* " }, [], []],
  [{ dhcp: "true" }, [], ["pool.interface-pattern"]],
  [{ dhcp: "eth0" }, ["10.0.0.0/28"], ["pool.dhcp-with-ranges"]],
  [{ dhcp: "eth0", "on-removal": "keep" }, [], ["pool.dhcp-with-setting"]],
  [{ dhcp: "eth0", "dhcp-leases": '{"a/b":{"mac":"02:00:00:00:00:01","lease":7},"c":null}' }, [], []],
  [{ "external-ips": "yes" }, ["10.0.0.0/28"], ["pool.external-ips-unknown"]],
  [{ "ignore-load-balancer-ip": "maybe" }, ["10.0.0.0/28"], ["pool.flag-malformed"]],
])("a pool with %j and %j has the issues %j", (annotations, addresses, expected) => {
  expect(codes(pool(annotations, addresses))).toEqual(expected);
});

test("host parts may not overlap on one interface, but may on two", () => {
  const first = pool({ ...follows, "current-prefix": '{"current":"2001:db8::/64"}' }, ["::f0/124"], "a");
  expect(codes(first, pool(follows, ["::ff-::100"], "b"))).toEqual(["pool.overlap"]);
  expect(codes(pool(follows, ["::f0/124"], "a"), pool({ "prefix-from": "eth1" }, ["::f0/124"], "b"))).toEqual(
    [],
  );
});

test("an aggregate over a DHCP pool is refused before the first lease", () => {
  const bgpAdvertisements = [object("BGPAdvertisement", "wide", { aggregationLength: 24 })];
  const { issues } = parseConfig({ ...none, pools: [pool({ dhcp: "eth0" }, [])], bgpAdvertisements });
  expect(issues.map(({ code }) => code)).toEqual(["pool.aggregate-too-wide"]);
});

test.each<[string, string[] | undefined]>([
  [" eth*, eno1,", ["eth*", "eno1"]],
  ["", undefined],
  ["^eth[0-9]$", undefined],
])("metallb.io/interfaces: %j gives %j", (text, patterns) => {
  const l2Advertisements = [annotated("L2Advertisement", { "metallb.io/interfaces": text }, {})];
  const { config, issues } = parseConfig({ ...none, l2Advertisements });
  expect(config.l2Advertisements[0]?.interfacePatterns).toEqual(patterns);
  expect(issues).toHaveLength(patterns ? 0 : 1);
});

test.each(["0", "17", "three", "10.0.0.1", "2.5"])("metallb.io/addresses: %j gets a warning", (value) => {
  const found = unknownAnnotations("Service", { "metallb.io/addresses": value });
  expect(found.map(({ why }) => why.code)).toEqual(["annotation.address-count"]);
});
