/** Real kube-proxy and our speakers on the guest's kernel. The API server, the controller and the client run outside it. */

import { afterAll, beforeAll, describe, expect, setDefaultTimeout } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { compileProgram } from "#tools/image/build.ts";
import { Cluster, patienceMs, projectRoot } from "../../cluster/harness/cluster.ts";
import { missingPrograms } from "../../cluster/harness/control_plane.ts";
import { addressesOf, type NodeName, nodes, podCidrsOf } from "../../cluster/harness/plan.ts";
import { condaProgram } from "../../packages/conda.ts";
import { eventually } from "../../support/eventually.ts";
import { unlessHelperFails } from "../../support/helper_failure.ts";
import { LineProcess } from "../../support/line_process.ts";
import { type Finished, run } from "../../support/run.ts";
import { bootGuest } from "./guest.ts";
import { missingForGuest, provideKernel } from "./kernel.ts";

export type Wiring = "plain" | "wireguard" | "vrf" | "bond active-backup" | "bond balance-alb";

const trafficChild = resolve(import.meta.dir, "../../integration/harness/traffic_child.ts");
const namespace = "metallb-system";
/** The switch's address. Only the lab's own namespaces reach it. */
const shell = "192.168.1.2:2222";

/** The nodes have no default route in the second VLAN, so `metallb status` gives a hint about its pool for each IP family. */
export const secondVlanHints = ["lint.replies-other-interface", "lint.replies-other-interface"];

/** Set before the first test of {@link inGuest}. */
export let lab: Lab;

/** Tests that share a guest. `withModules`: they need nftables or WireGuard. */
export function inGuest(title: string, options: { withModules: boolean }, body: () => void): void {
  const lacking =
    missingForGuest(
      "ipset",
      "ipvsadm",
      "iptables",
      "arping",
      ...(options.withModules ? ["wg", "flex"] : []),
    ) ?? missingPrograms("etcd", "kube-apiserver", "kube-proxy");
  setDefaultTimeout(3 * patienceMs);
  describe.skipIf(lacking !== undefined)(`${title}${lacking ? ` (needs ${lacking})` : ""}`, () => {
    beforeAll(() => provideKernel(options), 20 * 60_000);
    beforeAll(async () => {
      lab = new Lab(await Cluster.withoutNodes("guest"));
      await lab.start();
    });
    afterAll(() => lab?.remove());
    body();
  });
}

export function until<T>(what: string, probe: () => Promise<T | undefined | false>): Promise<T> {
  return eventually(what, probe, patienceMs, 1_000);
}

export class Lab {
  #client: LineProcess;
  #watch: Disposable;
  #flows = 0;
  #internal = "192.168.1.1";

  constructor(
    readonly cluster: Cluster,
    readonly nodeNames: readonly NodeName[] = nodes,
  ) {}

  async start(): Promise<void> {
    await Promise.all([this.#boot(), this.startWithoutNodes()]);
  }

  /** Installs the product, and starts the controller and the client. */
  async startWithoutNodes(): Promise<void> {
    const { cluster } = this;
    await Promise.all([compileProgram(cluster.state), this.#install()]);
    const flags = [
      "--pod-name",
      "controller",
      "--deployment",
      "controller",
      "--ml-secret-name",
      "memberlist",
      "--speaker-token-file",
      this.#file("speaker-token"),
    ];
    await cluster.startDaemon("controller", "control", [
      ...[this.#file("metallb"), "controller", "--kubeconfig", this.#file("controller.kubeconfig")],
      ...["--namespace", namespace, "--ml-labels", "app=metallb,component=speaker", ...flags],
    ]);
    this.#client = new LineProcess(cluster.command("client"), trafficChild);
    await this.#client.ask({ do: "serve", name: "source" });
  }

  async remove(): Promise<void> {
    this.#watch?.[Symbol.dispose]();
    await this.#client?.end();
    await this.cluster.remove();
  }

  /** Bash in the guest, with the functions of `inside.sh`. */
  async run(script: string): Promise<string> {
    const input = `exec 2>&1; (set -e; . ${this.#file("inside.sh")}; ${script}\n) </dev/null; echo "status $?"; exit\n`;
    const socat = this.cluster.command(
      "control",
      "socat",
      "-t",
      "180",
      "-",
      `TCP:${shell},connect-timeout=3`,
    );
    const { stdout, stderr } = await unlessHelperFails(() => run(socat, { input, timeoutMs: patienceMs }));
    if (!stdout.endsWith("status 0\n"))
      throw new Error(`In the guest, "${script}" failed:\n${stdout}${stderr}`);
    return stdout.slice(0, -"status 0\n".length);
  }

  onNodes(script: string): Promise<string> {
    return this.run(`for node in ${nodes.join(" ")}; do ${script}; done`);
  }

  /** Stops the speakers. Nodes are rewired one by one, which they would rightly take for faults. */
  async wire(wiring: Wiring): Promise<void> {
    await this.run(`stop TERM speaker{1,2,3}; wire ${wiring}`);
    await this.cluster.exec("client", "ip", "neighbour", "flush", "all");
    await this.cluster.exec("control", "ip", "neighbour", "flush", "all");
    const isTunnel = wiring === "wireguard";
    this.#internal = isTunnel ? "100.64.0.1" : "192.168.1.1";
    for (const node of nodes) {
      const own = [this.#internal, isTunnel ? "fd00:64::1" : "fd00:1::1"].map((stem) => stem + node.at(-1));
      await this.setReady(node, own);
      if (isTunnel)
        await this.cluster.exec("control", "ip", "route", "replace", own[0], "via", addressesOf(node).ipv4);
    }
  }

  /** Writes the status of the node and of its speaker's Pod, as a kubelet would. */
  async setReady(node: NodeName, internalIps: string[]): Promise<void> {
    const addresses = internalIps.map((address) => ({ type: "InternalIP", address }));
    await this.#setStatus(`node/${node}`, { addresses, conditions: [{ type: "Ready", status: "True" }] });
    await this.#setRunning(`speaker-${node}`, internalIps[0]);
  }

  /** Writes the ConfigMap `kube-proxy` as kubeadm does, and starts the proxies. */
  async setProxy(settings: object): Promise<void> {
    const configuration = {
      apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
      kind: "KubeProxyConfiguration",
      clusterCIDR: "10.244.0.0/16,fd00:10:244::/48",
      clientConnection: { kubeconfig: this.cluster.kubeconfig },
      conntrack: { maxPerCore: 0, min: 0, tcpEstablishedTimeout: "0s", tcpCloseWaitTimeout: "0s" },
      // Each sync starts many programs, which takes seconds here.
      ...{ iptables: { syncPeriod: "1h" }, nftables: { syncPeriod: "1h" } },
      ...settings,
    };
    const metadata = { name: "kube-proxy", namespace: "kube-system" };
    const data = { "config.conf": Bun.YAML.stringify(configuration, null, 2) };
    await this.apply({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
    await this.restartProxies();
  }

  /** With what the ConfigMap has now. */
  async restartProxies(): Promise<void> {
    const path = "-o=jsonpath={.data.config\\.conf}";
    // The guest would not see a change of a file that it has read.
    const file = this.#file(`kube-proxy-${crypto.randomUUID()}.yaml`);
    writeFileSync(
      file,
      await this.cluster.kubectl("get", "-n", "kube-system", "configmap", "kube-proxy", path),
    );
    await this.run(`proxies ${file}`);
    const synced = "grep -c '^kubeproxy_sync_proxy_rules_last_timestamp_seconds.* [1-9]'";
    for (const node of nodes)
      await until(`kube-proxy on ${node} has synced both families`, async () =>
        (
          await this.run(`on ${node} busybox wget -qO- http://127.0.0.1:10249/metrics | ${synced}`)
        ).startsWith("2"),
      );
  }

  async startSpeakers(...flags: string[]): Promise<void> {
    await this.run(`speakers ${this.#internal} ${flags.join(" ")}`);
    const ready = "on $node busybox wget -qO- http://127.0.0.1:17472/readyz";
    await until("the speakers are ready", () => this.onNodes(ready));
  }

  apply(...items: object[]): Promise<string> {
    return this.cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  }

  /** TCP and UDP on port 7, with the Pod of each node. It gets a pool of its own. */
  async serve(name: string, addresses: string[], spec: object = {}): Promise<void> {
    const ports = ["TCP", "UDP"].map((protocol) => ({ name: protocol.toLowerCase(), protocol, port: 7 }));
    const ipFamilies = addresses.map((address) => (address.includes(":") ? "IPv6" : "IPv4"));
    const ours = { apiVersion: "metallb.io/v1beta1", metadata: { name, namespace } };
    await this.apply(
      { ...ours, kind: "IPAddressPool", spec: { addresses: addresses.map((each) => `${each}-${each}`) } },
      { ...ours, kind: "L2Advertisement", spec: { ipAddressPools: [name] } },
      ...ipFamilies.map((addressType) => ({
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata: {
          name: `${name}-${addressType.toLowerCase()}`,
          labels: {
            "kubernetes.io/service-name": name,
            "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
          },
        },
        addressType,
        ports,
        endpoints: this.nodeNames.map((nodeName) => ({
          nodeName,
          addresses: [podCidrsOf(nodeName)[addressType.toLowerCase()].replace(/0?\/\d+$/, "2")],
          conditions: { ready: true },
          targetRef: { kind: "Pod", namespace: "default", name: `pod${nodeName.at(-1)}` },
        })),
      })),
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name, annotations: { "metallb.io/loadBalancerIPs": addresses.join() } },
        spec: {
          ...{ type: "LoadBalancer", ipFamilies, ports, allocateLoadBalancerNodePorts: false },
          ipFamilyPolicy: addresses.length > 1 ? "RequireDualStack" : "SingleStack",
          ...spec,
        },
      },
    );
  }

  /** The node whose Pod answers, or "cut" or "silent". A flow without a name is a new one. */
  async send(
    what: "tcp" | "udp" | "udp-and-close",
    address: string,
    flow?: string,
    bytes?: number,
  ): Promise<string> {
    return `${await this.#client.ask({ do: what, flow: `${address} ${flow ?? this.#flows++}`, address, bytes })}`;
  }

  /** The answer that a node's Pod gets on port 7. The client answers with the address and port that it sees. */
  call(node: NodeName, what: "tcp" | "udp", address: string): Promise<string> {
    const script = `exec 3<>/dev/${what}/${address}/7; printf ? >&3; dd bs=99 count=1 status=none <&3`;
    return this.run(`on pod${node.at(-1)} timeout 10 bash -c '${script}' || printf silent`);
  }

  /** Until that many new connections in a row are answered. Returns the nodes whose Pods answered. */
  untilAnswered(address: string, count = 20): Promise<Set<string>> {
    return until(`${address} answers`, async () => {
      const by = new Set<string>();
      for (let left = count; left > 0; left--)
        if (!by.add(await this.send("tcp", address)).isSubsetOf(new Set(nodes))) return false;
      return by;
    });
  }

  /** The node of each answer to one ARP request of the client. */
  async answerers(address: string): Promise<NodeName[]> {
    const device = address.startsWith("192.168.2.") ? "eth1" : "eth0";
    const arping = this.cluster.command(
      "client",
      "arping",
      "-r",
      "-c",
      "1",
      "-W",
      "2",
      "-i",
      device,
      address,
    );
    const macs = (await run(arping)).stdout.match(/\S+/g) ?? [];
    return macs.map((mac) => nodes[Number.parseInt(mac.slice(-2), 16) - 11]).sort();
  }

  /** Waits until one node answers, other than `former`. */
  announcerOf(address: string, former?: NodeName): Promise<NodeName> {
    return until(`one node answers for ${address}`, async () => {
      const [node, ...more] = new Set(await this.answerers(address));
      return more.length === 0 && node !== former && node;
    });
  }

  /** Waits until `status` has exactly these problems, and returns its text. */
  async untilProblems(...codes: string[]): Promise<string> {
    await until(`the problems are [${codes}]`, async () => {
      const { problems } = JSON.parse((await this.metallb("status", "--json")).stdout);
      expect(
        problems.map(({ code }) => code),
        JSON.stringify(problems),
      ).toEqual(codes);
      return true;
    });
    return (await this.metallb("status")).stdout;
  }

  /** Whitespace in its output is one space. */
  async metallb(...args: string[]): Promise<Finished> {
    const argv = [this.#file("metallb"), ...args, "--kubeconfig", this.cluster.kubeconfig];
    const finished = await run(this.cluster.command("client", ...argv), { env: { LANG: "C", LC_ALL: "C" } });
    return { ...finished, stdout: finished.stdout.replace(/\s+/g, " ") };
  }

  async #boot(): Promise<void> {
    const { cluster } = this;
    await cluster.onSwitch(`
      ip link add second up type bridge mcast_snooping 0
      ip link add client2 up master second type veth peer eth1 netns client
      ip -n client -batch - <<<"link set eth1 up
        address add 192.168.2.100/24 dev eth1
        address add fd00:2::100/64 dev eth1"
      for bridge in lan second; do ip tuntap add $bridge-tap mode tap; ip link set $bridge-tap master $bridge up; done`);
    const variables = {
      WORK: cluster.state,
      PROGRAM: this.#file("metallb"),
      BUN: process.execPath,
      POD: trafficChild,
      PROXY: condaProgram("kube-proxy"),
    };
    const lines = Object.entries(variables).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(this.#file("inside.sh"), lines.join("") + readFileSync(join(import.meta.dir, "inside.sh")));
    const serve = `exec socat TCP-LISTEN:2222,fork,reuseaddr,bind=192.168.1.2 EXEC:"env --default-signal bash",nofork`;
    writeFileSync(this.#file("start.sh"), `set -e; . ${this.#file("inside.sh")}; build_site; ${serve}`);
    this.#watch = await bootGuest(cluster, this.#file("start.sh"), "lan-tap", "second-tap");
    await until("the guest has booted", () => this.run("echo"));
  }

  /** The manifests, and the objects that kubelets would keep. */
  async #install(): Promise<void> {
    const { cluster } = this;
    await cluster.kubectl("apply", "-f", join(projectRoot, "k8s/manifests/rendered/metallb-native.yaml"));
    await cluster.kubectl("delete", "validatingwebhookconfigurations", "--all");
    const pod = (name: string, component: string, nodeName: string) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name, namespace, labels: { app: "metallb", component } },
      spec: {
        ...{ nodeName, hostNetwork: true, serviceAccountName: component },
        containers: [
          { name: component, image: "metallb", ports: [{ name: "monitoring", containerPort: 7472 }] },
        ],
      },
    });
    await this.apply(
      pod("controller", "controller", "control"),
      ...this.nodeNames.flatMap((name) => [
        {
          apiVersion: "v1",
          kind: "Node",
          metadata: { name },
          spec: { podCIDRs: Object.values(podCidrsOf(name)) },
        },
        pod(`speaker-${name}`, "speaker", name),
      ]),
    );
    await this.#setRunning("controller", addressesOf("control").ipv4);
    for (const account of ["controller", "speaker"]) {
      const kubeconfig = JSON.parse(readFileSync(cluster.kubeconfig, "utf8"));
      kubeconfig.users[0].user.token = (
        await cluster.kubectl("create", "token", "-n", namespace, account)
      ).trim();
      writeFileSync(this.#file(`${account}.kubeconfig`), JSON.stringify(kubeconfig));
    }
    const forSpeakers = ["controller", "--audience=metallb-speakers", "--duration=24h"];
    writeFileSync(
      this.#file("speaker-token"),
      await cluster.kubectl("create", "token", "-n", namespace, ...forSpeakers),
    );
    const excluded = ["configmap", "metallb-excludel2", "-o=jsonpath={.data.excludel2\\.yaml}"];
    writeFileSync(this.#file("excludel2.yaml"), await cluster.kubectl("get", "-n", namespace, ...excluded));
  }

  #setRunning(pod: string, ip: string): Promise<string> {
    const addresses = { hostIP: ip, hostIPs: [{ ip }], podIP: ip, podIPs: [{ ip }] };
    const conditions = [{ type: "Ready", status: "True" }];
    return this.#setStatus(`pod/${pod}`, { phase: "Running", conditions, ...addresses });
  }

  #setStatus(object: string, status: object): Promise<string> {
    const patch = ["--subresource=status", "--type=merge", `--patch=${JSON.stringify({ status })}`];
    return this.cluster.kubectl("patch", "-n", namespace, object, ...patch);
  }

  #file(name: string): string {
    return join(this.cluster.state, name);
  }
}
