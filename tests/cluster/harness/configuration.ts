/** The configuration files of the nodes' programs and of the router. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { labelsOf } from "../../lasting/workload.ts";
import { hasServersOnNodes, type RouterTraits, type Shape, shapes } from "../../network/shapes.ts";
import { inTurn } from "../../run_all/runs.ts";
import { bootScript, type Hosts, overlayMtu } from "./hosts.ts";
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
/** Most clusters have iptables mode, so CI has it. */
export const modesOfRun: ProxyMode[] = inTurn(proxyModes, 0);
/** For a test that names none. So CI and `all` together play it in both. */
export const usualMode: ProxyMode = modesOfRun.at(-1);

function write(path: string, content: string | object): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
}

export function configureNode(
  state: string,
  node: NodeName,
  families: Families = dualStack,
  shape: Shape = shapes.flat,
  hosts: Hosts = {},
): void {
  const own = (...path: string[]): string => join(state, node, ...path);
  write(own("addresses"), inFamilies(addressesOf(node, shape), families).join());
  write(own("boot.sh"), bootScript(hosts, shape, node, families));
  const labels = Object.entries(labelsOf(shape, node)).map(([name, value]) => `${name}=${value}`);
  write(own("labels"), labels.join());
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
  const ranges = inFamilies(podCidrsOf(node, shape), families).map((subnet) => [{ subnet }]);
  write(own("cni", "pods.conflist"), {
    cniVersion: "1.0.0",
    name: "pods",
    plugins: [
      {
        type: "bridge",
        isDefaultGateway: true,
        // On these shapes a Pod calls its own Service, which may choose that Pod.
        hairpinMode: hasServersOnNodes(shape),
        ...(hosts.hasOverlay && { mtu: overlayMtu }),
        ipam: { type: "host-local", dataDir: "/run/ipam", ranges },
      },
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

export const asns = { myASN: 64500, peerASN: 64501 };
export const usualRouter: RouterTraits = {
  honoursGracefulShutdown: false,
  hasGracefulRestart: true,
  hasBfd: true,
};

/**
 * Configures BIRD to accept sessions from every subnet, and returns its command. A speaker need not use BFD. If it does, its own
 * profile sets BIRD's detection time, which is 900 ms by default.
 */
export function configureRouter(state: string, traits: RouterTraits): string[] {
  const imported = traits.honoursGracefulShutdown
    ? "filter { if (65535, 0) ~ bgp_community then bgp_local_pref = 0; accept; }"
    : "all";
  const family = (name: string, range: string): string => `
protocol kernel { merge paths; ${name} { export where source = RTS_BGP; }; }
protocol bgp ${name}_nodes {
  local as ${asns.peerASN}; neighbor range ${range} as ${asns.myASN}; dynamic name "${name}_"; error wait time 1, 1;
  bfd ${traits.hasBfd ? "on" : "off"};
  graceful restart ${traits.hasGracefulRestart ? "aware" : "off"};
  ${name} { import ${imported}; export none; };
}`;
  const file = join(state, "bird.conf");
  write(
    file,
    `router id ${addressesOf("router").ipv4};
log stderr all;
protocol device {}
protocol bfd {}
${family("ipv4", "192.168.0.0/16")}
${family("ipv6", "fd00::/16")}
`,
  );
  return ["bird", "-f", "-c", file, "-s", "/run/bird.ctl"];
}
