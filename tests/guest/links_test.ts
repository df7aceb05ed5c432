// @lane quiet
/** Less usual interfaces: a loopback with a Service's address, a VRF, and bonds with VLANs. */
import { beforeAll, describe, expect, onTestFinished, test } from "bun:test";
import { patienceMs } from "../cluster/harness/cluster.ts";
import { macOf, nodes } from "../cluster/harness/plan.ts";
import { run } from "../support/run.ts";
import { inGuest, lab, secondVlanHints, until } from "./harness/lab.ts";

const web = ["192.168.1.200", "fd00:1::200"];
const second = ["192.168.2.200", "fd00:2::200"];

inGuest("on Debian's kernel, with iptables", { withModules: false }, () => {
  beforeAll(async () => {
    await lab.wire("plain");
    await lab.serve("web", web);
    await lab.serve("second", second);
    await lab.setProxy({ mode: "iptables" });
  });

  describe("with a VRF", () => {
    beforeAll(async () => {
      await lab.wire("vrf");
      const routes = [
        ...["unreachable 0.0.0.0/0 table 100 metric 9999", "unreachable ::/0 table 100 metric 9999"],
        ...["throw 10.244.0.0/16 table 100", "throw fd00:10:244::/48 table 100"],
        ...["192.168.2.0/24 dev red", "fd00:2::/64 dev red"],
      ];
      await lab.onNodes(routes.map((route) => `on $node ip route add ${route}`).join("; "));
      await lab.startSpeakers();
      await lab.untilAnswered(web[0]);
    });

    test("one node answers in a VRF, and with the routes of docs/layer2.md every Pod serves", async () => {
      await lab.announcerOf(second[0]);
      for (const address of second) expect(await lab.untilAnswered(address, 40)).toEqual(new Set(nodes));
      await lab.untilProblems(...secondVlanHints);
      await until("both are proven", async () =>
        (await lab.metallb("status")).stdout.includes("answering: 2"),
      );
    });

    test("an address of another subnet is not answered in the VRF", async () => {
      const arping = lab.cluster.command("client", "arping", "-r", "-c", "2", "-i", "eth1", web[0]);
      expect(await run(arping)).toMatchObject({ code: 1, stdout: "" });
    });

    test("an address on the loopbacks is a problem while arp_ignore of its link allows answers", async () => {
      onTestFinished(async () => {
        await lab.onNodes(web.map((address) => `on $node ip address flush dev lo to ${address}`).join("; "));
        await lab.onNodes("on $node sysctl -qw net.ipv4.conf.{lo,eth0,eth1}.arp_ignore=0");
      });
      const announcer = await lab.announcerOf(web[0]);
      await lab.onNodes(web.map((address) => `on $node ip address add ${address} dev lo`).join("; "));
      await lab.onNodes("on $node sysctl -qw net.ipv4.conf.{lo,eth1}.arp_ignore=1");
      expect(new Set(await lab.answerers(web[0]))).toEqual(new Set(nodes));
      expect(await lab.untilProblems("conflict.arp-ignore", ...secondVlanHints)).toContain(
        `such as ${web[0]}, are on the nodes' interface lo`,
      );

      await lab.onNodes(
        "on $node sysctl -qw net.ipv4.conf.{lo,eth1}.arp_ignore=0 net.ipv4.conf.eth0.arp_ignore=1",
      );
      expect(await lab.announcerOf(web[0])).toBe(announcer);
      await lab.untilProblems(...secondVlanHints);
    });
  });

  test("the addresses of a VLAN leave a node whose bond has lost that VLAN, and the others stay", async () => {
    await lab.wire("bond active-backup");
    await lab.startSpeakers();
    for (const address of [...web, ...second]) await lab.untilAnswered(address);
    await lab.untilProblems(...secondVlanHints);
    const faulty = await lab.announcerOf(second[0]);
    const ofFirstVlan = await lab.announcerOf(web[0]);

    await lab.run(`for port in port${faulty.at(-1)}{0,1}; do bridge vlan del dev $port vid 2; done`);
    for (const address of second) await lab.untilAnswered(address);
    await until("status names the node and the device", async () =>
      (await lab.metallb("status")).stdout.includes(`interface bond0.2 of ${faulty} reaches no neighbour`),
    );
    expect(await lab.announcerOf(web[0])).toBe(ofFirstVlan);
  });

  test("balance-alb: frames of another node's bond members are no conflict, and a host's are", async () => {
    await lab.wire("bond balance-alb");
    await lab.startSpeakers();
    for (const address of [...web, ...second]) await lab.untilAnswered(address);
    await until("both are proven", async () => (await lab.metallb("status")).stdout.includes("answering: 2"));

    // As late answers of a former announcer. The bond gives its members' MACs to the clients in turn.
    const announcer = await lab.announcerOf(web[0]);
    const other = nodes.find((node) => node !== announcer);
    const answer = `arping -q -P -S ${web[0]} -c 1 -W 1.5`;
    const capture = run(
      lab.cluster.command(
        "client",
        "timeout",
        "120",
        "tcpdump",
        "-lni",
        "eth0",
        "-c",
        "4",
        `arp src ${web[0]} and arp dst net 192.168.1.64/29`,
      ),
      { timeoutMs: patienceMs },
    );
    await lab.run(`for to in 192.168.1.{64..69}; do on ${other} ${answer} -i bond0.1 $to || true; done`);
    expect((await capture).stdout).toContain(`is-at 02:00:00:01:01:${macOf(other).slice(-2)}`);
    await run(lab.cluster.command("router", "sh", "-c", `${answer} -i eth0 192.168.1.70`));
    const rivals = await until("the host is reported", async () => {
      const events = await lab.cluster.kubectl("get", "events", "--field-selector=reason=addressConflict");
      return events.includes(macOf("router")) && events.match(/(?<=another host, MAC )[\w:]+/g);
    });
    expect(new Set(rivals)).toEqual(new Set([macOf("router")]));
  });
});
