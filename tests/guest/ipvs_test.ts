// @lane quiet
/** A usual server: kube-proxy in IPVS mode, and two VLANs on a bond. */
import { beforeAll, expect, onTestFinished, test } from "bun:test";
import { nodes } from "../cluster/harness/plan.ts";
import { inGuest, lab, secondVlanHints, until } from "./harness/lab.ts";

const web = ["192.168.1.200", "fd00:1::200"];
const second = ["192.168.2.200", "fd00:2::200"];

const setProxy = (strictARP: boolean) =>
  lab.setProxy({ mode: "ipvs", ipvs: { strictARP, syncPeriod: "1h" } });

/** Restarts the proxies only if they have the other setting. */
async function useStrictArp(isStrict: boolean): Promise<void> {
  const values = await lab.onNodes("on $node sysctl -n net.ipv4.conf.all.arp_ignore");
  if (!values.includes(isStrict ? "0" : "1")) return;
  await setProxy(isStrict);
  // kube-proxy never takes these back.
  if (!isStrict) await lab.onNodes("on $node sysctl -qw net.ipv4.conf.all.arp_{ignore,announce}=0");
}

inGuest("on Debian's kernel, with IPVS and VLANs on a bond", { withModules: false }, () => {
  beforeAll(async () => {
    await Promise.all([lab.wire("bond active-backup"), lab.serve("web", web), lab.serve("second", second)]);
    await setProxy(false);
    await lab.startSpeakers();
  });

  test("without strictARP all nodes answer, and after the remedy of status one does in each VLAN", async () => {
    await useStrictArp(false);
    await until("all nodes answer", async () => new Set(await lab.answerers(web[0])).size === nodes.length);
    const problems = await lab.untilProblems("conflict.strict-arp", ...secondVlanHints);
    expect(problems).toContain("node1, node2, node3");
    expect(problems).toContain("metallb strictarp enable");
    expect((await lab.metallb("explain", "default/second")).stdout).toContain("without strictARP");
    expect((await lab.metallb("strictarp")).code).toBe(1);

    expect((await lab.metallb("strictarp", "enable")).code).toBe(0);
    await lab.restartProxies();
    await Promise.all([lab.announcerOf(web[0]), lab.announcerOf(second[0])]);
    for (const address of [...web, ...second])
      expect(await lab.untilAnswered(address)).toEqual(new Set(nodes));
    await lab.untilProblems(...secondVlanHints);
  });

  test("a node keeps its addresses when the active member of its bond fails", async () => {
    await useStrictArp(true);
    const node = await lab.announcerOf(second[0]);
    const active = () => lab.run(`on ${node} cat /proc/net/bonding/bond0 | grep "Currently Active"`);
    const before = await active();
    const port = `port${node.at(-1)}${before.trim().at(-1)}`;
    onTestFinished(() => lab.run(`ip link set ${port} up`));
    await lab.run(`ip link set ${port} down`);
    await until("the other member is active", async () => (await active()) !== before);
    for (const address of [...web, ...second]) await lab.untilAnswered(address);
    expect(await lab.announcerOf(second[0])).toBe(node);
  });
});
