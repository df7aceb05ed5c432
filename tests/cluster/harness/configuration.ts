/** The configuration files of the nodes' programs and of the router. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { inTurn } from "../../run_all/runs.ts";
import { pauseImage } from "./images.ts";
import {
  addressesOf,
  dualStack,
  type Families,
  inFamilies,
  type NodeName,
  podCidrsOf,
  podNetwork,
  registryHost,
} from "./plan.ts";

export const proxyModes = ["iptables", "nftables"] as const;
export type ProxyMode = (typeof proxyModes)[number];
/** Most clusters have iptables mode, so the default run has it. */
export const modesOfRun: ProxyMode[] = inTurn(proxyModes, 0);
/** For a test that names none. So the default run and `all` together play it in both. */
export const usualMode: ProxyMode = modesOfRun.at(-1);

function write(path: string, content: string | object): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
}

export function configureNode(state: string, node: NodeName, families: Families = dualStack): void {
  const own = (...path: string[]): string => join(state, node, ...path);
  write(own("addresses"), inFamilies(addressesOf(node), families).join());
  write(
    own("registries", registryHost, "hosts.toml"),
    `[host."https://${registryHost}"]\nca = "${join(state, "ca.crt")}"\n`,
  );
  write(
    own("containerd.toml"),
    `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${pauseImage}"
# Without CAP_SYS_RESOURCE runc cannot lower the score.
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "${own("cni")}" }
registry = { config_path = "${own("registries")}" }
`,
  );
  const ranges = inFamilies(podCidrsOf(node), families).map((subnet) => [{ subnet }]);
  write(own("cni", "pods.conflist"), {
    cniVersion: "1.0.0",
    name: "pods",
    plugins: [
      { type: "bridge", isDefaultGateway: true, ipam: { type: "host-local", dataDir: "/run/ipam", ranges } },
    ],
  });
  write(own("kubelet.json"), {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    // Only the cluster's own namespaces reach it.
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: "AlwaysAllow" },
    failCgroupV1: false,
    failSwapOn: false,
    resolvConf: "",
    volumePluginDir: "/var/lib/kubelet/volume-plugins",
    // The disk is the machine's, and may be nearly full.
    evictionHard: { "memory.available": "50Mi" },
    imageGCHighThresholdPercent: 100,
  });
}

export function configureProxy(state: string, mode: ProxyMode, families: Families): void {
  write(join(state, "kube-proxy.json"), {
    apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
    kind: "KubeProxyConfiguration",
    mode,
    clusterCIDR: inFamilies(podNetwork, families).join(),
    clientConnection: { kubeconfig: join(state, "kubeconfig") },
    // Zero leaves the machine's settings alone.
    conntrack: { maxPerCore: 0, tcpEstablishedTimeout: "0s", tcpCloseWaitTimeout: "0s" },
  });
}

/** BIRD in AS 64501 accepts sessions from the LAN, with or without BFD. Returns its command. */
export function configureRouter(state: string, sessionOptions = ""): string[] {
  const family = (name: string, range: string): string => `
protocol kernel { merge paths; ${name} { export where source = RTS_BGP; }; }
protocol bgp ${name}_nodes {
  local as 64501; neighbor range ${range} as 64500; dynamic name "${name}_"; bfd on; error wait time 1, 1; ${sessionOptions}
  ${name} { import all; export none; };
}`;
  const file = join(state, "bird.conf");
  write(
    file,
    `router id ${addressesOf("router").ipv4};
log stderr all;
protocol device {}
protocol bfd {}
${family("ipv4", "192.168.1.0/24")}
${family("ipv6", "fd00:1::/64")}
`,
  );
  return ["bird", "-f", "-c", file, "-s", "/run/bird.ctl"];
}
