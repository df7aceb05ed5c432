// @lane quiet
/** Each alert names a first command. This test causes the alert's situation, runs that command, and looks for what the alert promises. */
import { afterAll, beforeAll, describe, expect, onTestFinished, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import { alertGroups } from "#tools/monitoring/mod.ts";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { run } from "../support/run.ts";
import { enableBfd } from "./support/bird.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { ClusterLan } from "./support/lan.ts";
import { externalIp } from "./support/observe.ts";

setDefaultTimeout(150_000);

const alerts = Object.values(alertGroups).flat();
const examples = join(import.meta.dir, "../../docs/examples");
const lacking = missing("bird", "tcpdump", "arping");
const own = ["-n", "metallb-system"];
const metadataOf = (name: string) => ({ name, namespace: "metallb-system" });
const object = (kind: string, name: string, spec: object) => ({
  apiVersion: `metallb.io/${kind === "BGPPeer" ? "v1beta2" : "v1beta1"}`,
  kind,
  metadata: metadataOf(name),
  spec,
});
const service = (name: string, pool: string, targetPort = 80) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name, annotations: { "metallb.io/address-pool": pool } },
  spec: { type: "LoadBalancer", selector: { app: "metallb-demo" }, ports: [{ port: 80, targetPort }] },
});

describe.skipIf(lacking !== undefined)(
  `the first command of an alert${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let cluster: TestCluster;
    let lan: ClusterLan;
    let address: string;
    const tried = new Set<string>();
    beforeAll(async () => {
      cluster = await TestCluster.start();
      lan = new ClusterLan(cluster);
      for (const name of ["layer2", "bgp"]) await cluster.kubectl("apply", "-f", `${examples}/${name}.yaml`);
      address = await externalIp(cluster, "metallb-demo");
    });
    afterAll(() => cluster?.stop());

    async function applyForTest(...objects: object[]): Promise<void> {
      const manifest = objects.map((each) => JSON.stringify(each)).join("\n");
      onTestFinished(() => cluster.tryKubectl(["delete", "-f", "-"], manifest));
      await cluster.apply(manifest);
    }

    /** `prefix` runs the command on a machine of the sandbox. */
    async function shows(name: string, wanted: RegExp, labels = {}, prefix: string[] = []): Promise<void> {
      const { command } = alerts.find((alert) => alert.name === `MetalLB${name}`);
      const filled = command.replace(/\{\{ \$labels\.(\w+) \}\}/g, (_, label) => labels[label]);
      const env = { ...process.env, KUBECONFIG: cluster.kubeconfig, LANG: "C", LC_ALL: "C" };
      const script = filled.replace(/^metallb/, metallbCommand.join(" "));
      const isShown = async () => {
        const { stdout } = await run([...prefix, "sh", "-c", script], { env });
        expect(stdout).toMatch(wanted);
        return true;
      };
      await eventually(`"${filled}" shows ${wanted}`, isShown, 45_000, 1_000);
      tried.add(command);
    }

    test("Pods, their addresses and their images", async () => {
      await shows("ControllerAbsent", /controller\S* +1\/1 +Running/);
      for (const name of ["CertificateEnds", "EventLoopLag"])
        await shows(name, /speaker.* 192\.168\.1\.11 +node1/);
      await shows("VersionSkew", /speaker\S* +\S*metallb/);
    });

    test("routes and moves", async () => {
      await shows("BGPNothingAnnounced", /node1 +metallb-demo-bgp +\[router\]/);
      await shows("AnnouncersUnsteady", /service\/metallb-demo +announcing from node "node\d"/);
    });

    test("ARP requests and their answers", async () => {
      const announcer = await eventually("a node answers", () => lan.answerer(address));
      const asking = lan.answerers(address, 120);
      const labels = { ip: address };
      await shows(
        "HighARPTraffic",
        new RegExp(`Request who-has ${address} tell ${lan.station("client").address}`),
        labels,
        lan.command(announcer),
      );
      await shows("ARPResponseFailure", new RegExp(`Reply ${address} is-at`), labels, lan.command(announcer));
      await asking;
    });

    test("a full pool that nothing advertises", async () => {
      await applyForTest(
        object("IPAddressPool", "tiny", { addresses: ["192.168.1.200/32"], autoAssign: false }),
        service("first", "tiny"),
      );
      await externalIp(cluster, "first");
      await applyForTest(service("second", "tiny"));
      for (const name of ["Exhausted", "Usage75Percent", "Usage85Percent", "Usage95Percent"])
        await shows(`AddressPool${name}`, /tiny +\S+ +1\/1/);
      await shows("ServicePending", /default\/second[\s\S]*tiny/);
      await shows("IPAllocationFailure", /service\/second .*tiny/);
      await shows("ServiceNotAnnounced", /no .*advertisement/i, { service: "default/first" });
    });

    test("a Service whose Pods refuse connections", async () => {
      await applyForTest(service("wrong", "first-pool", 81));
      await shows("ServiceDown", /targetPort/, { service: "default/wrong" });
    });

    test("a rejected object", async () => {
      await cluster.sandbox("kill", "controller");
      await applyForTest(object("IPAddressPool", "broken", { addresses: ["192.168.1.300/32"] }));
      await cluster.sandbox("start", "controller");
      await shows("StaleConfig", /Rejected configuration\n.*broken.*192\.168\.1\.300/);
    });

    test("a BGP session that is refused", async () => {
      const peerAddress = lan.station("client").address;
      await applyForTest(object("BGPPeer", "absent", { myASN: 64500, peerASN: 64502, peerAddress }));
      await shows("BGPSessionDown", /absent[\s\S]*ECONNREFUSED/);
    });

    test("BFD fails, and the BGP session comes up without it", async () => {
      const setProfile = (bfdProfile: string | null) =>
        cluster.kubectl(
          "patch",
          ...own,
          "bgppeers.metallb.io/router",
          "--type=merge",
          "-p",
          JSON.stringify({ spec: { bfdProfile } }),
        );
      await enableBfd(cluster);
      await applyForTest(object("BFDProfile", "usual", {}));
      await setProfile("usual");
      await shows("BFDSessionDown", /node1 +router +\S+ +Established +up/);
      await lan.run(
        "node1",
        "nft",
        "add table ip cut; add chain ip cut in { type filter hook input priority 0; }; add rule ip cut in udp dport 3784 drop",
      );
      await shows("BFDFlapping", /BFD session.*"node1".*"Down".*Detection Time Expired/);
      await shows("BGPFlapping", /NOTIFICATION \w+: Cease.*"node1"/);
      await shows("BFDSessionDown", /node1 +router +\S+ +Established +down/);
      await lan.run("node1", "nft", "delete table ip cut");
      await setProfile(null);
    });

    test("another host uses an address", async () => {
      const onClient = (verb: string) =>
        lan.run("client", "ip", "address", verb, `${address}/32`, "dev", "eth0");
      await onClient("add");
      onTestFinished(() => onClient("del"));
      await lan.run("client", "arping", "-U", "-c", "2", "-i", "eth0", "-S", address, address);
      await shows("AddressConflict", new RegExp(lan.station("client").mac));
    });

    test("safe mode", async () => {
      await applyForTest({ apiVersion: "v1", kind: "ConfigMap", metadata: metadataOf("metallb-safe-mode") });
      await shows("SafeMode", /Safe mode: entered by 3 of 3 speakers/);
    });

    test("a speaker that the other speakers do not hear", async () => {
      await lan.run(
        "node3",
        "nft",
        "add table ip cut; add chain ip cut in { type filter hook input priority 0; }; add rule ip cut in th dport 7946-7947 drop",
      );
      await lan.run(
        "node3",
        "nft",
        "add chain ip cut out { type filter hook output priority 0; }; add rule ip cut out th dport 7946-7947 drop",
      );
      onTestFinished(() => lan.run("node3", "nft", "delete table ip cut"));
      for (const name of ["MembersDisagree", "TwoAnnouncers"])
        await shows(name, /speaker on node3 runs, but it and most other speakers/);
    });

    test("a speaker that does not run", async () => {
      await cluster.sandbox("kill", "speaker", "node2");
      onTestFinished(() => cluster.sandbox("start", "speaker", "node2"));
      await shows("SpeakerMissing", /✗ .*: node2/);
    });

    test("all pools are gone", async () => {
      await cluster.kubectl("delete", ...own, "ipaddresspools", "--all");
      await shows("PoolsVanished", /Pools: none/);
    });

    test("the API server does not answer", async () => {
      cluster.freeze(true);
      await Bun.sleep(30_000);
      cluster.freeze(false);
      await shows("CachedState", /running on cached state.*did not answer/);
    });

    test("a missing permission", async () => {
      await cluster.kubectl("delete", "clusterrolebinding", "metallb-system:speaker");
      await cluster.sandbox("kill", "speaker", "node1");
      await cluster.sandbox("start", "speaker", "node1");
      for (const name of ["Forbidden", "ConfigNotLoaded"])
        await shows(name, /a right is missing.*"node1".*"effect".*is forbidden/);
    });

    test("every command was run", () => {
      expect(alerts.filter(({ command }) => !tried.has(command)).map(({ name }) => name)).toEqual([]);
    });
  },
);
