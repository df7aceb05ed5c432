// @lane quiet
/** What real routers do with the routes of a node that goes away, although graceful restart is negotiated. */
import { afterEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { isAll } from "../run_all/runs.ts";
import { eventually } from "../support/eventually.ts";
import { BfdBgpProcess } from "./harness/bfd_bgp_speaker.ts";
import { Bird } from "./harness/bird.ts";
import { Frr } from "./harness/frr.ts";
import { cannotRun, NetnsPair } from "./harness/netns_pair.ts";

setDefaultTimeout(90_000);
const reason = cannotRun("bird", "vtysh", "bfdd", "zebra", "bgpd");
/** A router that keeps the routes does so for 120 s, which is longer than this wait. */
const patienceMs = 30_000;

const routers = {
  async BIRD(namespace: string, hasBfd: boolean) {
    const bird = await Bird.start(
      namespace,
      `router id 10.99.0.3;
      protocol device {}
      protocol bfd { interface "*" { interval 100 ms; multiplier 10; }; }
      protocol bgp node {
        local 10.99.0.3 as 65003; neighbor 10.99.0.8 as 65100; passive on;
        bfd ${hasBfd ? "on" : "off"}; ipv4 { import all; export none; };
      }`,
    );
    return { end: () => bird.end(), routeCount: () => bird.routeCount() };
  },
  FRR(namespace: string, hasBfd: boolean) {
    const configuration = `frr defaults datacenter
bfd
 profile test
  receive-interval 100
  transmit-interval 100
  detect-multiplier 10
 exit
exit
router bgp 65003
 bgp router-id 10.99.0.3
 neighbor 10.99.0.8 remote-as 65100
 neighbor 10.99.0.8 passive
 ${hasBfd ? "neighbor 10.99.0.8 bfd profile test" : ""}
exit
`;
    const frr = Frr.start(namespace, configuration, { hasBfd });
    const routeCount = () =>
      Object.keys(JSON.parse(frr.ask("show bgp ipv4 unicast json")).routes ?? {}).length;
    return { end: () => frr.end(), routeCount };
  },
};

let started: AsyncDisposableStack;
afterEach(() => started?.disposeAsync());

async function announceOneRoute(name: string, hasBfd: boolean) {
  started = new AsyncDisposableStack();
  const pair = started.adopt(new NetnsPair("leave", ["10.99.0.8/24"], ["10.99.0.3/24"]), (it) => it.remove());
  const router = started.adopt(await routers[name](pair.router, hasBfd), (it) => it.end());
  const speaker = started.adopt(new BfdBgpProcess(pair.speaker), (it) => it.end());
  // With BFD, the hold time is too long to end the session within the test.
  const holdTimeMs = hasBfd ? 90_000 : 6_000;
  const peer = { name: "tor", peerAddress: "10.99.0.3", enableGracefulRestart: true, holdTimeMs };
  await speaker.send({ do: "peers", peers: [peer], profiles: [] });
  const { sessions } = await speaker.until("established", (bgp) => bgp.state === "Established");
  expect(sessions[0].lacksGracefulRestart).toBeUndefined();
  if (hasBfd) {
    await speaker.send({
      do: "peers",
      peers: [{ ...peer, bfdProfile: "fast" }],
      profiles: [{ name: "fast" }],
    });
    await speaker.until("watched by BFD", (bgp, bfd) => bgp.bfd === "up" && bfd?.detectionTimeMs === 1_000);
  }
  await speaker.send({ do: "churn", peer: "tor", changes: 1, busyMs: 0 });
  const untilRoutes = (count: number) =>
    eventually(`${name} has ${count} routes`, async () => (await router.routeCount()) === count, patienceMs);
  await untilRoutes(1);
  const powerOff = () => Bun.$`ip -n ${pair.speaker} route add blackhole 10.99.0.3/32`;
  return { speaker, router, untilRoutes, powerOff };
}

describe.skipIf(reason !== undefined).each([
  ["BIRD", "without", false],
  ["BIRD", "with", true],
  ["FRR", "without", false],
  ["FRR", "with", true],
])("%s %s BFD", (name, _, hasBfd) => {
  test("drops the routes of a speaker that stops without a successor", async () => {
    const { speaker, untilRoutes, powerOff } = await announceOneRoute(name, hasBfd);
    await speaker.send({ do: "stop", isRestart: false });
    await powerOff();
    await untilRoutes(0);
  });

  if (!isAll) return;

  test("drops the routes of a node that loses power while its speaker runs", async () => {
    const { untilRoutes, powerOff } = await announceOneRoute(name, hasBfd);
    await powerOff();
    await untilRoutes(0);
  });

  // BIRD 2.0 takes the end of BFD for a failure, although the speaker announces it with AdminDown (docs/bfd.md).
  const keeps = name === "FRR" || !hasBfd;
  test(`${keeps ? "keeps" : "drops"} the routes of a restarting speaker whose node loses power`, async () => {
    const { speaker, router, powerOff } = await announceOneRoute(name, hasBfd);
    await speaker.send({ do: "stop", isRestart: true });
    await powerOff();
    await Bun.sleep(2_000);
    expect(await router.routeCount()).toBe(keeps ? 1 : 0);
  });
});
