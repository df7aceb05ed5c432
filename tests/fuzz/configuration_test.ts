/** What admins write: manifests, addresses and the files of the speaker. */
import { expect } from "bun:test";
import { isIP } from "node:net";
import fc from "fast-check";
import { checkManifests } from "#cli/check/check_manifests.ts";
import { convertText } from "#cli/convert/convert_text.ts";
import { parseDuration } from "#core/duration/mod.ts";
import { readSettings } from "#core/membership/memberlist/mod.ts";
import { formatAddress, formatPrefix, parseAddress, parseMac, parsePrefix } from "#core/net/mod.ts";
import { decodeText, readProxyConfig, withStrictArp } from "#k8s/yaml/mod.ts";
import { parseExcludedInterfaces } from "#speaker/data_plane/excluded_interfaces.ts";
import { damageBytes, damageJson, damageText } from "./damage.ts";
import { accepts, fuzz } from "./fuzz.ts";
import { damagedDocument, examples, varied } from "./generators/objects.ts";

fuzz("manifests", {
  runs: 200,
  generate(choose) {
    const objects = [choose.pick(examples), ...choose.list(3, () => choose.pick(examples))];
    const documents = choose.oneIn(8)
      ? [{ apiVersion: "v1", kind: "List", items: objects }]
      : objects.map((object) => varied(choose, object));
    const text = documents.map((document) => damagedDocument(choose, document)).join("---\n");
    return {
      text,
      environment: { LANG: choose.pick(["C", "ko_KR"]) },
    };
  },
  check({ text, environment }) {
    const { lines, rejected } = checkManifests([{ file: "pools.yaml", text }], { environment });
    if (rejected > 0) expect(lines.map(({ severity }) => severity)).toContain("error");
    for (const { message } of lines) expect(message).not.toMatch(/^$|\[object Object\]|\[native code\]/);
    return rejected === 0;
  },
});

fuzz("text encodings", {
  runs: 500,
  generate: (choose) =>
    damageBytes(choose, Buffer.from("\ufeffname: 한글\r\n", choose.pick(["utf8", "utf16le"]))),
  check: (bytes) => accepts(() => expect(decodeText(bytes).isWellFormed()).toBe(true), /save .* as UTF-8/),
});

const selector = {
  "match-labels": { rack: "a" },
  "match-expressions": [{ key: "zone", operator: "In", values: ["b"] }],
};
const advertisement = { "aggregation-length": 32, localpref: 100, communities: ["64512:1", "local"] };
const peer = { "peer-address": "10.0.0.1", "peer-asn": 64512, "my-asn": 64513, "hold-time": "90s" };
const oldConfig = {
  peers: [{ ...peer, "bfd-profile": "Fast", "node-selectors": [selector] }],
  "address-pools": [
    { name: "routed", protocol: "bgp", addresses: ["192.0.2.0/24"], "bgp-advertisements": [advertisement] },
    { name: "lan", protocol: "layer2", addresses: ["10.1.0.1-10.1.0.9"], "auto-assign": false },
  ],
  "bgp-communities": { local: "64512:20" },
  "bfd-profiles": [{ name: "Fast", "receive-interval": 100 }],
};

fuzz("the ConfigMap of MetalLB 0.12", {
  runs: 100,
  generate(choose) {
    const config = damagedDocument(choose, oldConfig);
    const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "config" }, data: { config } };
    return choose.oneIn(3) ? damagedDocument(choose, configMap) : config;
  },
  check(text) {
    const { isWhole, messages } = convertText(text, { environment: {} });
    expect(messages.some((message) => message.startsWith("✗"))).toBe(!isWhole);
    return isWhole;
  },
});

const address = fc.oneof(fc.ipV4(), fc.ipV6());

fuzz("addresses and prefixes", {
  runs: 2_000,
  generate: (choose) => damageText(choose, choose.draw(address) + choose.pick(["", `/${choose.below(130)}`])),
  check(text) {
    const [parsed, prefix] = [parseAddress(text), parsePrefix(text)];
    // The runtime's parser is the reference, except that it allows a zone.
    expect(parsed !== undefined).toBe(isIP(text) !== 0 && !text.includes("%"));
    if (parsed) expect(parseAddress(formatAddress(parsed))).toEqual(parsed);
    if (prefix) expect(parsePrefix(formatPrefix(prefix))).toEqual(prefix);
    return (parsed ?? prefix) !== undefined;
  },
});

fuzz("durations and MACs", {
  runs: 1_000,
  generate: (choose) => damageText(choose, choose.pick(["1h2m3.5s", "-1.5ms", "0", "02:00:5E:00:00:01"])),
  check(text) {
    const [durationMs, mac] = [parseDuration(text), parseMac(text)];
    if (durationMs !== undefined) expect(durationMs).toBeFinite();
    if (mac !== undefined) expect(mac).toMatch(/^([0-9a-f]{2}:){5}[0-9a-f]{2}$/);
    return (durationMs ?? mac) !== undefined;
  },
});

const memberlistFile = {
  TCPTimeout: "10s",
  PushPullInterval: "30s",
  ProbeTimeout: "500ms",
  ProbeInterval: "1s",
  GossipInterval: "200ms",
  GossipToTheDeadTime: "30s",
  QueueCheckInterval: "30s",
  UDPBufferSize: 1400,
  EnableCompression: true,
};

fuzz("memberlist settings", {
  runs: 500,
  generate: (choose) => damageText(choose, JSON.stringify(damageJson(choose, memberlistFile))),
  check(text) {
    const read = readSettings(text);
    if ("issues" in read) expect(read.issues).not.toBeEmpty();
    else for (const value of Object.values(read.settings)) expect(Number(value)).toBeWithin(0, 2 ** 31);
    return "settings" in read;
  },
});

fuzz("excluded interfaces", {
  runs: 150,
  generate: (choose) =>
    damagedDocument(choose, { announcedInterfacesToExclude: ["^docker.*", "(?i)^(eth|bond)[[:digit:]]+$"] }),
  check: (text) =>
    accepts(
      () => parseExcludedInterfaces(text, "excludel2.yaml").map((pattern) => new RegExp(pattern)),
      /cannot read excludel2\.yaml: /,
    ),
});

fuzz("the configuration of kube-proxy", {
  runs: 150,
  generate: (choose) =>
    damagedDocument(choose, { kind: "KubeProxyConfiguration", mode: "ipvs", ipvs: { strictARP: false } }),
  check: (text) =>
    accepts(
      () => expect(readProxyConfig(withStrictArp(text)).strictArp).toBe(true),
      /The configuration of kube-proxy /,
    ),
});
