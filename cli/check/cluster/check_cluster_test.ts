import { expect, test } from "bun:test";
import { findingsOf } from "../upgrade/check_upgrade.ts";
import { finding } from "../upgrade/finding.ts";
import { checkedNode } from "../upgrade/nodes.ts";
import { configMap, facts, metallbSpeaker } from "../upgrade/testing/fixtures.ts";
import { checkCluster } from "./check_cluster.ts";
import { clusterText, isReady } from "./report.ts";

function node(info = {}, metadata = {}) {
  const usual = {
    architecture: "amd64",
    kernelVersion: "6.1.0-18-amd64",
    containerRuntimeVersion: "containerd://2.0.5",
  };
  return checkedNode({
    metadata: { name: "node1", ...metadata },
    spec: {},
    status: { nodeInfo: { ...usual, ...info } },
  });
}
const rancher = (name: string, words: string) =>
  node(
    { kubeletVersion: `v1.33.1+${name}r1` },
    { annotations: { [`${name}.io/node-args`]: JSON.stringify(words.split(" ")) } },
  );
const k3s = (words: string) => ({ nodes: [rancher("k3s", words)] });
const talos = node({ osImage: "Talos (v1.11.2)" });
const excluded = node({}, { labels: { "node.kubernetes.io/exclude-from-external-load-balancers": "" } });
const daemon = (name: string, container: object, desiredNumberScheduled = 3) => ({
  daemonSets: [
    {
      kind: "DaemonSet",
      metadata: { name, namespace: "kube-system" },
      spec: { template: { spec: { containers: [container] } } },
      status: { desiredNumberScheduled },
    },
  ],
});
const kubeVip = (...names: string[]) =>
  daemon("kube-vip", {
    image: "ghcr.io/kube-vip/kube-vip:v1.0.0",
    env: names.map((name) => ({ name, value: "true" })),
  });
const ipvs = configMap("kube-proxy", { "config.conf": "kind: KubeProxyConfiguration\nmode: ipvs" });
const cilium = (value: string) => configMap("cilium-config", { "kube-proxy-replacement": value });

function check(more: object) {
  const result = checkCluster(
    facts({ deployments: [], daemonSets: [], nodes: [node()], ...more }),
    finding("psa.admits"),
    "1.2.3",
  );
  for (const LANG of ["en", "ko"])
    expect(clusterText(result, { LANG }, true)).not.toMatch(/\{\w+\}|undefined/);
  return {
    text: clusterText(result, {}, false),
    script: result.steps.flatMap(({ commands }) => commands).join("\n"),
    codes: result.findings.map(({ code }) => code),
    isReady: isReady(result),
  };
}

test.each([
  [
    "containerd",
    [node()],
    "image --complete --platform linux/amd64\nctr -n k8s.io images import metallb-ts-1.2.3.oci.tar",
  ],
  ["two architectures", [node({ architecture: "arm64" }), node()], "--platform linux/amd64,linux/arm64\n"],
  [
    "arm64 beside Windows",
    [node({ architecture: "arm64" }), node({ operatingSystem: "windows" })],
    "--platform linux/arm64\n",
  ],
  ["K3s", [rancher("k3s", "agent")], "\nk3s ctr "],
  [
    "RKE2",
    [rancher("rke2", "agent")],
    "\n/var/lib/rancher/rke2/bin/ctr -a /run/k3s/containerd/containerd.sock",
  ],
  ["CRI-O", [node({ containerRuntimeVersion: "cri-o://1.33.0" })], "\npodman load -i"],
  ["Talos", [talos], '"$REGISTRY" --platform linux/amd64\nkubectl'],
  ["Talos, with the chart", [talos], 'helm install metallb "oci://$REGISTRY/charts/metallb" --version 1.2.3'],
  ["different distributions", [node(), rancher("k3s", "agent")], "./run release"],
  ["unread nodes", undefined, '"$REGISTRY" --platform linux/amd64,linux/arm64'],
])("the image's way to %s", (_, nodes, command) => {
  expect(check({ nodes }).script).toContain(command);
});

test.each([
  [["192.168.50.11", "192.168.50.12"], "In 192.168.50.0/24, that could be 192.168.50.240-192.168.50.250."],
  [["10.0.1.5", "10.0.2.5", "10.0.2.245"], "In 10.0.2.0/24, that could be 10.0.2.234-10.0.2.244."],
  [["fd00:5::1", "fd00:5::2", "10.0.1.5"], "In 10.0.1.0/24, that could be 10.0.1.240-10.0.1.250."],
  [["fd00:5::11"], "In fd00:5::/64, that could be fd00:5::f0-fd00:5::fa."],
  [[], "a range FIRST-LAST"],
])("the example of a pool for nodes at %j", (addresses, example) => {
  const { text } = check({ nodes: addresses.map((address) => ({ ...node(), internalIPs: [address] })) });
  expect(text).toContain(example);
  expect(text).not.toContain("192.168.1.");
});

const enforce = "pod-security.kubernetes.io/enforce";
test.each([
  ["is missing", undefined, ["create", "label"]],
  ["has no label", {}, ["label"]],
  ["has the label", { [enforce]: "privileged" }, []],
])("where Pod Security admits everything and the namespace %s", (_, labels, verbs) => {
  const { script } = check({ namespaces: labels ? [{ metadata: { name: "metallb-system", labels } }] : [] });
  expect<string[]>(script.match(/(?<=^kubectl )\w+(?= namespace metallb-system)/gm) ?? []).toEqual(verbs);
  expect(script.includes(`${enforce}=privileged`)).toBe(verbs.includes("label"));
});

const withoutProxy = ["profile.no-proxy"];
test.each([
  ["every node excluded", { nodes: [excluded, excluded] }, ["ignoreExcludeLB: true"]],
  ["one node excluded", { nodes: [excluded, node()] }, []],
  ["no nodes", { nodes: [] }, []],
  ["Talos", { nodes: [talos] }, ["profile.talos"]],
  ["Cilium as the proxy on Talos", { nodes: [talos], configMaps: new Map([cilium("true")]) }, withoutProxy],
  ["Cilium beside kube-proxy", { configMaps: new Map([cilium("false")]) }, []],
  ["K3s without kube-proxy", k3s("server --disable-kube-proxy"), withoutProxy],
  ["K3s with it", k3s("server --disable-kube-proxy false"), []],
  ["kube-proxy on no node", daemon("kube-proxy", {}, 0), withoutProxy],
])("the speakers' values and the profile's limits for %s", (_, more, values) => {
  const { script, codes } = check(more);
  const limits = codes.filter((code) => code.startsWith("profile."));
  expect([...(script.match(/(?<="speaker:"[\s\\]+" {2})[^"]+/g) ?? []), ...limits]).toEqual(values);
});

test.each([
  ["proxy.strict-arp", { configMaps: new Map([ipvs]) }, { configMaps: new Map([ipvs, cilium("true")]) }],
  [
    "proxy.strict-arp-flag",
    daemon("kube-proxy", { command: ["--proxy-mode=ipvs"] }),
    daemon("kube-proxy", { command: ["--proxy-mode=ipvs", "--ipvs-strict-arp"] }),
  ],
  [
    "proxy.strict-arp-flag",
    k3s("agent --kube-proxy-arg proxy-mode=ipvs"),
    k3s("agent --kube-proxy-arg proxy-mode=ipvs --kube-proxy-arg ipvs-strict-arp=true"),
  ],
  ["other.service-lb", k3s("server --disable traefik"), k3s("server --disable local-storage,servicelb")],
  [
    "other.service-lb",
    { nodes: [rancher("rke2", "server --enable-servicelb true")] },
    { nodes: [rancher("rke2", "server")] },
  ],
  ["other.rival", kubeVip("cp_enable", "svc_enable"), kubeVip("cp_enable")],
  ["nodes.architecture", { nodes: [node(), node({ architecture: "arm" })] }, {}],
  [
    "port.taken",
    daemon("other", { ports: [{ hostPort: 7946 }] }),
    daemon("other", { ports: [{ containerPort: 7946 }] }),
  ],
])("%s comes before the commands, and only where it applies", (code, wrong, right) => {
  expect(check(wrong).codes).toContain(code);
  expect(check(wrong).text).toMatch(/^✗.*When that is done.*helm install/s);
  expect(check(right).text).toStartWith("To install");
  expect([check(wrong).isReady, check(right).isReady]).toEqual([false, true]);
});

test.each([
  ["5.4.0-216-generic", ["profile.closed-ports", "profile.prohibited"]],
  ["5.15.0-91-generic", ["profile.closed-ports"]],
  ["5.19.0-1-generic", []],
  ["6.6.31+rpt-rpi-v8", []],
])("what the profile cannot do on Linux %s", (kernelVersion, expected) => {
  const { codes } = check({ nodes: [node({ kernelVersion })] });
  expect(codes.filter((code) => code.startsWith("profile."))).toEqual(expected);
});

test.each([
  [[], "metallb.present", "A migration", false],
  [["speaker"], "metallb.installed", "An upgrade", true],
])(
  "an installation in any namespace gets the image, but no second installation: %j",
  (args, code, purpose, isReady) => {
    expect(check({ ...k3s("agent"), namespace: "other", daemonSets: [metallbSpeaker({ args })] })).toEqual({
      script:
        "./run image --complete --platform linux/amd64\nk3s ctr -n k8s.io images import metallb-ts-1.2.3.oci.tar",
      text: expect.stringMatching(new RegExp(`${purpose}.*k3s ctr`, "s")),
      codes: [code],
      isReady,
    });
  },
);

test("check upgrade does not say that the profile keeps connections where it cannot", () => {
  const codes = findingsOf(facts({ nodes: [talos] })).map(({ code }) => code);
  expect(codes).toContain("profile.talos");
  expect(codes).not.toContain("ring.takeover");
});
