// @lane quiet

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import { metallbCommand } from "../../program.ts";
import { eventually } from "../../support/eventually.ts";
import { must, run } from "../../support/run.ts";
import { isAlive } from "../../support/temporary.ts";
import { AnswerLog } from "../support/answer_log.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

const nodes = ["node1", "node2", "node3"];
/** memberlist takes longer on a node that reaches nobody. */
const patienceMs = 60_000;

const closeRingPort = `add table inet firewall
add chain inet firewall input { type filter hook input priority 0; }
add rule inet firewall input udp dport 7947 drop`;
const closeBothPorts = `${closeRingPort}
add rule inet firewall input meta l4proto { tcp, udp } th dport 7946 drop`;
const openRingPort = "add table inet firewall; delete table inet firewall";

describe.skipIf(lacking !== undefined)(
  `the ring and memberlist${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let env: FailoverEnvironment;
    beforeAll(async () => {
      env = await FailoverEnvironment.start();
    }, 90_000);
    beforeEach(() => env.untilSettled(), 120_000);
    afterEach(async () => {
      if (!env) return;
      await nftOnAll(openRingPort);
      await env.lan.bridge("link", "set", env.lan.station("router").port, "master", "br0");
      await env.cleanUp();
    }, 30_000);
    afterAll(() => env?.stop());

    async function nftOnAll(script: string): Promise<void> {
      await Promise.all(nodes.map((node) => must(env.lan.command(node, "nft", script))));
    }

    async function disconnect(station: string): Promise<void> {
      await env.lan.bridge("link", "set", env.lan.station(station).port, "nomaster");
    }

    /** The one node that answers, when there is one. */
    function onlyAnswerer(address: string): Promise<string> {
      const only = async (): Promise<string | false | undefined> => {
        const answerers = [...new Set(await env.lan.answerers(address, 5))];
        return answerers.length === 1 && answerers[0];
      };
      return eventually(`one node answers for ${address}`, only, patienceMs);
    }

    async function status(): Promise<string> {
      return (await run([...metallbCommand, "status"], { env: { KUBECONFIG: env.cluster.kubeconfig } }))
        .stdout;
    }

    test("a firewall closes the ring's port: the announcer alone goes on answering, and status names the port", async () => {
      const { address, announcer } = await env.serve("firewalled");
      const log = await AnswerLog.start(env.lan, address, 2 * patienceMs);
      await nftOnAll(closeRingPort);
      await eventually(
        "status names the port",
        async () => (await status()).includes("UDP port 7947"),
        patienceMs,
      );
      expect(await env.announced(address)).toEqual([announcer]);
      await nftOnAll(openRingPort);
      await eventually(
        "the problem is gone",
        async () => (await status()).includes("Nothing needs attention."),
        patienceMs,
      );
      expect(new Set((await log.stop()).map(({ by }) => by))).toEqual(new Set([announcer]));
    }, 180_000);

    test("a node admits neither port: it alone answers for its address, and status names both ports", async () => {
      const { address, announcer } = await env.serve("walled");
      await must(env.lan.command(announcer, "nft", closeBothPorts));
      await eventually("status names both ports", async () => /7947.*7946/s.test(await status()), patienceMs);
      await onlyAnswerer(address);
      const log = await AnswerLog.start(env.lan, address, patienceMs);
      // Longer than memberlist needs to suspect the node and to give it up.
      await Bun.sleep(8_000);
      expect(new Set((await log.stop()).map(({ by }) => by))).toEqual(new Set([announcer]));
    }, 180_000);

    test("the announcer fails with the gateway: another node answers, also the last one", async () => {
      const { address, announcer } = await env.serve("routerless");
      await disconnect("router");
      await disconnect(announcer);
      const second = await onlyAnswerer(address);
      await disconnect(second);
      const third = await onlyAnswerer(address);
      expect([announcer, second, third].sort()).toEqual(nodes);
    }, 180_000);

    test("a speaker whose Pod gets another address ends, so that it is started again", async () => {
      const selector = [
        "-n",
        "metallb-system",
        "-l",
        "component=speaker",
        "--field-selector=spec.nodeName=node3",
      ];
      const pod = (await env.cluster.kubectl("get", "pods", ...selector, "-o", "name")).trim();
      const setAddress = (ip: string) =>
        env.cluster.kubectl(
          "patch",
          "-n=metallb-system",
          pod,
          "--subresource=status",
          "--type=merge",
          "-p",
          JSON.stringify({ status: { podIP: ip, podIPs: [{ ip }] } }),
        );
      const pid = await env.speakerPid("node3");
      await using moved = new AsyncDisposableStack();
      moved.defer(() => setAddress(env.lan.station("node3").address));
      await setAddress("192.168.1.23");
      await eventually("the speaker has ended", () => !isAlive(pid));
      expect(await env.speakerLog("node3")).toContain("the node has another address");
    }, 60_000);
  },
);
