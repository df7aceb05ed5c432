// @lane quiet
import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { type BfdBgpCommand, BfdBgpProcess } from "./harness/bfd_bgp_speaker.ts";
import { Bird } from "./harness/bird.ts";
import { Frr } from "./harness/frr.ts";
import { cannotRun, NetnsPair } from "./harness/netns_pair.ts";

const reason = cannotRun("vtysh", "bfdd", "zebra", "bgpd");
const group = reason ? `BGP with BFD against FRR: skipped, ${reason}` : "BGP with BFD against FRR";

setDefaultTimeout(60_000);

let pair: NetnsPair;
let frr: Frr;
let speaker: BfdBgpProcess;

beforeAll(() => {
  if (!reason) pair = new NetnsPair("bfdbgp", ["10.99.0.8/24"], ["10.99.0.3/24"]);
});
afterEach(async () => {
  await speaker?.end();
  await frr?.end();
});
afterAll(() => pair?.remove());

function start(hasBfd = true, more = ""): void {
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
 no bgp ebgp-requires-policy
 neighbor 10.99.0.8 remote-as 65100
 neighbor 10.99.0.8 passive
 ${hasBfd ? "neighbor 10.99.0.8 bfd profile test" : ""}
${more}
 address-family ipv4 unicast
  neighbor 10.99.0.8 activate
exit
`;
  frr = Frr.start(pair.router, configuration, { hasBfd });
  speaker = new BfdBgpProcess(pair.speaker);
}

/** The router as the only peer, with BFD if configured. */
function peers(change = {}): BfdBgpCommand {
  const peer = { name: "tor", peerAddress: "10.99.0.3", ...change };
  return { do: "peers", peers: [peer], profiles: [{ name: "fast" }] };
}

/** FRR restarts its BFD session when BGP comes up, and treats that as a failure if it was up before. */
async function bothUp(change = {}): Promise<void> {
  await speaker.send(peers(change));
  await speaker.until("BGP up", (bgp) => bgp.state === "Established");
  await speaker.send(peers({ ...change, bfdProfile: "fast" }));
  // FRR may be silent for 10 s until it has announced its short intervals (RFC 5880 §6.8.3).
  await speaker.until(
    "both up",
    (bgp, bfd) => bgp.state === "Established" && bgp.bfd === "up" && bfd?.detectionTimeMs === 1_000,
  );
}

function frrNeighbor(): { bgpState: string; connectionsDropped: number } {
  return JSON.parse(frr.ask("show bgp neighbors 10.99.0.8 json"))["10.99.0.8"];
}

function frrRoutes(): string[] {
  return Object.keys(JSON.parse(frr.ask("show bgp ipv4 unicast json")).routes ?? {});
}

describe.skipIf(reason !== undefined)(group, () => {
  test("BFD takes the session with a silent router down long before the hold time", async () => {
    start();
    await bothUp();
    frr.signal("SIGSTOP");
    const { sessions, bfd } = await speaker.until("down", (bgp) => bgp.state !== "Established");
    expect(sessions[0]).toMatchObject({
      bfd: "down",
      lastError: { text: "NOTIFICATION sent: Cease, BFD Down" },
    });
    expect(bfd[0]?.lastDown?.why).toBe("Control Detection Time Expired");
    frr.signal("SIGCONT");
    await speaker.until("BFD up again", (_, bfd) => bfd?.state === "Up");
  });

  test("1,000 changes of routes while the main thread is blocked flap neither session", async () => {
    start(true, " neighbor 10.99.0.8 password secret");
    await bothUp({ holdTimeMs: 3_000, password: "secret" });
    const before = frrNeighbor().connectionsDropped;
    await speaker.send({ do: "churn", peer: "tor", changes: 1_000, busyMs: 20 });
    // The thread is blocked twice for longer than the BFD detection time of 1 s, and than the hold time.
    await speaker.send({ do: "churn", peer: "tor", changes: 100, busyMs: 3_500 });
    const { bfd, sessions } = await speaker.until("up", (_, bfd) => bfd?.state === "Up");
    expect(bfd[0]?.counters).toMatchObject({ up: 1, down: 0 });
    expect(sessions[0]).toMatchObject({ state: "Established", flaps: 0 });
    expect(frrNeighbor()).toMatchObject({ bgpState: "Established", connectionsDropped: before });
  });

  test("BFD that the router's administrator disables ends no BGP session", async () => {
    start();
    await bothUp();
    frr.configure("bfd\n profile test\n  shutdown\n exit\nexit\n");
    await speaker.until("adminDown", (bgp) => bgp.bfd === "adminDown");
    frr.configure("bfd\n profile test\n  no shutdown\n exit\nexit\n");
    const { sessions } = await speaker.until("watched again", (bgp) => bgp.bfd === "up");
    expect(sessions[0]).toMatchObject({ state: "Established", flaps: 0 });
  });

  test("a speaker that restarts gracefully leaves its routes with FRR, and ends BFD after BGP", async () => {
    start(true, " bgp graceful-restart\n");
    await bothUp({ enableGracefulRestart: true });
    await speaker.send({ do: "churn", peer: "tor", changes: 1, busyMs: 0 });
    await eventually("FRR has the route", () => frrRoutes().length === 1);
    await speaker.send({ do: "stop", isRestart: true });
    await eventually(
      "FRR's BFD ended",
      () => JSON.parse(frr.ask("show bfd peers json"))[0].status === "down",
    );
    expect(frrRoutes()).toEqual(["172.20.0.0/32"]);
    expect(frrNeighbor().bgpState).not.toBe("Established");
  });

  test("FRR keeps the routes of a killed speaker although BFD goes down, as the manual says", async () => {
    start(true, " bgp graceful-restart\n");
    await bothUp({ enableGracefulRestart: true });
    await speaker.send({ do: "churn", peer: "tor", changes: 1, busyMs: 0 });
    await eventually("FRR has the route", () => frrRoutes().length === 1);
    await speaker.end();
    await eventually(
      "FRR's BFD is down",
      () => JSON.parse(frr.ask("show bfd peers json"))[0].status === "down",
    );
    await Bun.sleep(1_000);
    expect(frrRoutes()).toEqual(["172.20.0.0/32"]);
  });

  test.each([
    ["external", {}, true],
    ["internal", { myASN: 65_003 }, false],
  ])("BFD works with TTL security on an %s router", async (_, change, isMultihop) => {
    start(
      true,
      ` neighbor 10.99.0.8 remote-as ${isMultihop ? 65100 : 65003}\n neighbor 10.99.0.8 ttl-security hops 1`,
    );
    const peer = { name: "tor", peerAddress: "10.99.0.3", bfdProfile: "fast", isTtlSecured: true, ...change };
    await speaker.send({ do: "peers", peers: [peer], profiles: [{ name: "fast" }] });
    const { bfd } = await speaker.until(
      "both up",
      (bgp, bfd) => bgp.state === "Established" && bfd?.state === "Up",
    );
    expect(bfd[0]?.isMultihop).toBe(isMultihop);
  });

  test.skipIf(cannotRun("bird") !== undefined)(
    "BIRD with TTL security is watched once its sessions are multihop, as the manual says",
    async () => {
      const bird = await Bird.start(
        pair.router,
        `router id 10.99.0.3;
        protocol device {}
        protocol direct { ipv4; }
        protocol bfd { multihop { min rx interval 100 ms; min tx interval 100 ms; multiplier 10; }; }
        protocol bgp node {
          local 10.99.0.3 as 65003; neighbor 10.99.0.8 as 65100; passive on;
          ttl security on; multihop 1; bfd on; ipv4 { import all; export none; };
        }`,
      );
      try {
        speaker = new BfdBgpProcess(pair.speaker);
        const peer = { name: "tor", peerAddress: "10.99.0.3", bfdProfile: "fast", isTtlSecured: true };
        await speaker.send({ do: "peers", peers: [peer], profiles: [{ name: "fast", minimumTtl: 62 }] });
        await speaker.until("both up", (bgp, bfd) => bgp.state === "Established" && bfd?.state === "Up");
      } finally {
        await bird.end();
      }
    },
  );

  test("BGP does not wait for a router that has no BFD", async () => {
    start(false);
    await speaker.send(peers({ bfdProfile: "fast" }));
    const { sessions } = await speaker.until(
      "up",
      (bgp, bfd) => bgp.state === "Established" && bfd?.state === "Down",
    );
    expect(sessions[0]?.bfd).toBe("down");
  });

  test("BFD with an unnumbered router uses its link-local address", async () => {
    const configuration = `frr defaults datacenter
bfd
 profile test
  receive-interval 100
  transmit-interval 100
  detect-multiplier 10
 exit
exit
interface eth0
 ipv6 nd ra-interval 1
 no ipv6 nd suppress-ra
exit
router bgp 65003
 bgp router-id 10.99.0.3
 no bgp ebgp-requires-policy
 neighbor eth0 interface remote-as external
 neighbor eth0 bfd profile test
exit
`;
    frr = Frr.start(pair.router, configuration, { hasBfd: true });
    speaker = new BfdBgpProcess(pair.speaker);
    const peer = { name: "tor", interface: "eth0", bfdProfile: "fast" };
    await speaker.send({ do: "peers", peers: [peer], profiles: [{ name: "fast" }] });
    const { bfd } = await speaker.until(
      "both up",
      (bgp, bfd) => bgp.state === "Established" && bgp.bfd === "up" && bfd?.detectionTimeMs === 1_000,
      20_000,
    );
    expect(bfd[0]).toMatchObject({ interface: "eth0", isMultihop: false });
    expect(bfd[0]?.address).toStartWith("fe80::");
    frr.signal("SIGSTOP");
    const { sessions } = await speaker.until("down", (bgp) => bgp.state !== "Established");
    expect(sessions[0]?.bfd).toBe("down");
  });
});
