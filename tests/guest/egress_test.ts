// @lane quiet
/** Egress with kube-proxy in IPVS mode. Each node has the address on `kube-ipvs0`, and must not keep another's replies. */
import { beforeAll, expect, onTestFinished, test } from "bun:test";
import { addressesOf, nodes } from "../cluster/harness/plan.ts";
import { inGuest, lab, until } from "./harness/lab.ts";

const mail = ["192.168.1.200", "fd00:1::200"];
const server = Object.values(addressesOf("client"));

const annotate = (...args: string[]) => lab.cluster.kubectl("annotate", "--overwrite", ...args);

async function expectAllPodsToCallOut(): Promise<void> {
  for (const [at, address] of mail.entries())
    for (const node of nodes) {
      const source = async (what: "tcp" | "udp") => (await lab.call(node, what, server[at])).split(" ")[0];
      await until(`the Pod on ${node} calls from ${address}`, async () => {
        expect(await source("tcp")).toBe(address);
        return true;
      });
      expect([node, await source("tcp"), await source("udp")]).toEqual([node, address, address]);
    }
}

inGuest("on Debian's kernel, with IPVS and egress", { withModules: true }, () => {
  beforeAll(async () => {
    await lab.wire("plain");
    await lab.serve("mail", mail, { selector: { app: "mail" } });
    await annotate("-n", "metallb-system", "ipaddresspool", "mail", "metallb.io/allow-egress=true");
    await annotate("service", "mail", "metallb.io/egress=true");
    await lab.setProxy({ mode: "ipvs", ipvs: { strictARP: true, syncPeriod: "1h" } });
    await lab.startSpeakers("--net-admin");
    for (const address of mail) await lab.untilAnswered(address);
  });

  test("a server sees the Service's address from the Pod of each node, and its replies arrive", async () => {
    for (const node of nodes)
      for (const address of mail)
        expect(await lab.run(`on ${node} ip address show kube-ipvs0`)).toContain(` ${address}/`);
    await expectAllPodsToCallOut();
  });

  test("the Service still answers clients, and Pods on its cluster IP", async () => {
    for (const address of mail) expect(await lab.untilAnswered(address)).toEqual(new Set(nodes));
    const clusterIPs = await lab.cluster.kubectl("get", "service", "mail", "-o=jsonpath={.spec.clusterIPs}");
    for (const address of JSON.parse(clusterIPs)) {
      // IPVS takes the Pods in turn. The lab has no way from a Pod to itself.
      const answers = await Promise.all(nodes.map(() => lab.call("node1", "tcp", address)));
      expect(answers).toEqual(expect.arrayContaining(["node2", "node3"]));
    }
    await lab.untilProblems();
  });

  test("replies arrive after a drain of the announcer", async () => {
    const announcer = await lab.announcerOf(mail[0]);
    onTestFinished(async () => {
      await annotate("node", announcer, "metallb.io/drain-");
      await until("the address is back", async () => (await lab.announcerOf(mail[0])) === announcer);
    });
    await annotate("node", announcer, "metallb.io/drain=true");
    await lab.announcerOf(mail[0], announcer);
    await expectAllPodsToCallOut();
  });
});
