/** The router's configuration that the console prints, given unchanged to real routers. */
import { afterEach, beforeEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { routerSide } from "#core/setup/mod.ts";
import { eventually } from "../support/eventually.ts";
import { BgpLab } from "./harness/bgp_lab.ts";
import { Bird } from "./harness/bird.ts";
import { Frr } from "./harness/frr.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const reason = cannotRun("bird", "vtysh", "bgpd", "zebra");
setDefaultTimeout(60_000);

const ipv4 = { myASN: 64512, peerASN: 64513, peerAddress: "10.99.0.3" };
const cases = [
  ["eBGP", ipv4, "203.0.113.1"],
  ["iBGP", { ...ipv4, peerASN: 64512 }, "203.0.113.1"],
  ["IPv6", { ...ipv4, peerAddress: "fd99::3" }, "2001:db8::1"],
  ["a password", { ...ipv4, password: "PASSWORD" }, "203.0.113.1"],
  ["multihop", { ...ipv4, ebgpMultiHop: true }, "203.0.113.1"],
] as const;

describe.skipIf(reason !== undefined)(
  `the printed configuration${reason ? `: skipped, ${reason}` : ""}`,
  () => {
    let lab: BgpLab<Bird | Frr>;
    beforeEach(() => {
      lab = new BgpLab("side");
    });
    afterEach(async () => {
      await lab.end();
      lab.remove();
    });

    describe.each(["frr", "bird"] as const)("on %s", (program) => {
      test.each(cases)(
        "with %s the session comes up, and the route reaches the kernel",
        async (_, spec, address) => {
          const { state } = new TestCluster()
            .node("node1", { internalIPs: ["10.99.0.8", "fd99::8"] })
            .node("node2", { internalIPs: ["10.99.0.9", "fd99::9"] })
            .configure(configOf("BGPPeer", "tor", spec));
          const text = routerSide(state, "tor")[program];
          const [family, node] = address.includes(":") ? ["-6", /fd99::8|fe80:/] : ["-4", /10\.99\.0\.8/];
          const route = () => lab.ip("router", family, "route", "show", address);
          expect(route()).toBe("");
          await lab.startRouter((namespace) => (program === "frr" ? Frr : Bird).start(namespace, text));
          await lab.startSpeaker(
            [{ name: "tor", address: spec.peerAddress, ...spec }],
            [{ first: address, count: 1 }],
          );
          await lab.established("tor", 30_000);
          await eventually("the route via the node", () => node.test(route()), 20_000, 50);
          expect((await lab.session()).prefixesReceived).toBe(0);
        },
      );
    });
  },
);
