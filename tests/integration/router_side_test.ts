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

      // The restart time is 120 s, so a router that took the silence for a restart would keep the route beyond the deadline.
      test("graceful restart is negotiated, and a silent node still loses its route after the hold time", async () => {
        const spec = { ...ipv4, enableGracefulRestart: true };
        const { state } = new TestCluster()
          .node("node1", { internalIPs: ["10.99.0.8"] })
          .configure(configOf("BGPPeer", "tor", spec));
        const text = routerSide(state, "tor")[program];
        const route = () => lab.ip("router", "route", "show", "203.0.113.1");
        await lab.startRouter((namespace) => (program === "frr" ? Frr : Bird).start(namespace, text));
        await lab.startSpeaker(
          [{ name: "tor", address: spec.peerAddress, holdTimeMs: 3_000, ...spec }],
          [{ first: "203.0.113.1", count: 1 }],
        );
        await eventually("the route via the node", () => route().includes("10.99.0.8"), 30_000, 50);
        expect(await lab.session()).toMatchObject({ state: "Established", holdTimeMs: 3_000 });
        expect((await lab.session()).lacksGracefulRestart).toBeUndefined();
        // Unlike a link that goes down, this tells the router nothing.
        lab.ip("speaker", "route", "add", "blackhole", spec.peerAddress);
        await eventually("the route is gone", () => route() === "", 10_000, 50);
      });
    });
  },
);
