import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { BgpLab } from "./harness/bgp_lab.ts";
import type { ChildPeer } from "./harness/bgp_speaker.ts";
import { Bird } from "./harness/bird.ts";
import { cannotRun, run } from "./harness/netns_pair.ts";

const reason = cannotRun("bird");
const group = reason ? `peer options against BIRD: skipped, ${reason}` : "peer options against BIRD";

setDefaultTimeout(60_000);

let lab: BgpLab<Bird>;
beforeAll(() => {
  if (!reason) lab = new BgpLab<Bird>("birdopt");
});
afterEach(() => lab?.end());
afterAll(() => lab?.remove());

/** Two neighbours, `four` over IPv4 and `six` over IPv6. */
function configuration({ as = 65003, neighbor = "as 65100" } = {}): string {
  const common = "passive on; hold time 9; error wait time 1, 5;";
  return `
    router id 10.99.0.3;
    protocol device {}
    protocol bgp four {
      local as ${as}; neighbor 10.99.0.8 ${neighbor}; ${common} ipv4 { import all; export all; };
    }
    protocol bgp six {
      local as ${as}; neighbor fd99::8 ${neighbor}; ${common} ipv6 { import all; export all; };
    }`;
}

const four: ChildPeer = { name: "four", address: "10.99.0.3", myASN: 65100, peerASN: 65003 };
const six: ChildPeer = { ...four, name: "six", address: "fd99::3" };

const startRouter = (config: string) => lab.startRouter((namespace) => Bird.start(namespace, config));

async function start(config: string, ...peers: ChildPeer[]): Promise<void> {
  await startRouter(config);
  await lab.startSpeaker(peers, [{ first: "192.168.1.240", count: 1 }]);
}

const keepalives = (name: string, count: number) =>
  eventually(
    `${count} KEEPALIVEs`,
    async () => (await lab.metrics(name)).sent.keepalives >= count,
    30_000,
    100,
  );

describe.skipIf(reason !== undefined)(group, () => {
  test("a source address of this node is used; another one is ignored with a warning", async () => {
    lab.ip("speaker", "addr", "add", "10.99.0.88/24", "dev", "eth0");
    try {
      const config = configuration().replace("10.99.0.8 as", "10.99.0.88 as");
      await start(config, { ...four, sourceAddress: "10.99.0.88" });
      await lab.established("four");
      expect((await lab.session("four")).lastError).toBeUndefined();
      await lab.router.configure(configuration());
      await lab.setPeers([{ ...four, sourceAddress: "192.0.2.77" }]);
      await lab.established("four");
      const message = "sourceAddress 192.0.2.77 is not an address of this node: the kernel chooses one";
      await lab.trouble(message, "four");
      expect((await lab.speaker.look()).log).toContain(`warn four (10.99.0.3): ${message}`);
      expect(await lab.router.ask("show protocols all four")).toContain("Neighbor address: 10.99.0.8");
    } finally {
      lab.ip("speaker", "addr", "del", "10.99.0.88/24", "dev", "eth0");
    }
  });

  test("a router that accepts TCP and stays silent is given up after connectTime", async () => {
    await startRouter(configuration());
    await eventually("BIRD listens", async () =>
      (await lab.router.ask("show protocols four")).includes("Passive"),
    );
    // Its kernel goes on accepting connections.
    process.kill(lab.router.pid, "SIGSTOP");
    await lab.startSpeaker([{ ...four, connectTimeMs: 1_000 }], [{ first: "192.168.1.240", count: 1 }]);
    await lab.trouble("no OPEN for 1 s", "four");
    process.kill(lab.router.pid, "SIGCONT");
    await eventually("BIRD has the route", async () => (await lab.router.routeCount()) === 1);
  });

  test("with a hold time of zero there is one KEEPALIVE, and the session stays up", async () => {
    await start(
      configuration(),
      { ...four, holdTimeMs: 0, keepaliveTimeMs: 0 },
      { ...six, holdTimeMs: 3_000 },
    );
    await Promise.all([lab.established("four"), lab.established("six")]);
    await keepalives("six", 5);
    expect(await lab.session("four")).toMatchObject({ state: "Established", holdTimeMs: 0, flaps: 0 });
    expect((await lab.metrics("four")).sent.keepalives).toBe(1);
    expect(await lab.router.ask("show protocols all four")).toContain("Hold timer:       0.000/0");
  });

  test("keepaliveTime can be below a third of the hold time", async () => {
    await start(configuration(), { ...four, holdTimeMs: 9_000, keepaliveTimeMs: 100 });
    await lab.established("four");
    // At a third of the hold time they would take a minute.
    await keepalives("four", 20);
    expect(await lab.session("four")).toMatchObject({ holdTimeMs: 9_000, keepaliveTimeMs: 100 });
  });

  test("connectTime limits the pause between attempts, and a router that starts late is connected", async () => {
    const count = ["ip", "netns", "exec", lab.namespace("speaker"), "nstat", "-asjz", "TcpActiveOpens"];
    const attempts = (): number => JSON.parse(run(...count)).kernel.TcpActiveOpens;
    const before = attempts();
    await lab.startSpeaker([{ ...four, connectTimeMs: 200 }]);
    await lab.trouble("ECONNREFUSED", "four");
    // Without the limit the pauses double up to 10 s, and these attempts take two minutes.
    await eventually("twenty attempts", () => attempts() >= before + 20, 30_000, 200);
    await startRouter(configuration());
    await lab.established("four");
  });

  test("routerID is the identifier that the router sees; over IPv6 the default comes from the node's name", async () => {
    await start(configuration(), { ...four, routerID: "192.0.2.9" }, six);
    await Promise.all([lab.established("four"), lab.established("six")]);
    expect(await lab.router.ask("show protocols all four")).toMatch(/Neighbor ID:\s+192\.0\.2\.9\n/);
    const id = Bun.hash.crc32("speaker");
    const text = [24, 16, 8, 0].map((shift) => (id >>> shift) & 255).join(".");
    expect(await lab.router.ask("show protocols all six")).toContain(text);
  });

  test.each([
    ["internal", 65100, undefined],
    ["external", 65003, undefined],
    ["internal", 65003, "the peer says it is AS 65003; 65100, this node's, is expected"],
    ["external", 65100, "the peer says it is AS 65100; any AS but 65100, this node's, is expected"],
  ] as const)("dynamicASN %s and a router of AS %p", async (peerASN, as, message) => {
    await start(configuration({ as }), { ...four, peerASN });
    if (message) {
      await lab.trouble(`NOTIFICATION sent: OPEN Message Error, Bad Peer AS (${message})`, "four");
    } else {
      await lab.established("four");
      expect((await lab.session("four")).peerASN).toBe(as);
    }
  });

  test("with localASN the router sees only that AS number of ours", async () => {
    // speaker/bgp/peer_settings.ts makes this of myASN 65100 and localASN 4200000200.
    await start(configuration({ neighbor: "as 4200000200" }), { ...four, myASN: 4200000200 });
    await eventually("a route", async () => (await lab.router.routeCount()) === 1);
    expect(await lab.router.ask("show route all")).toContain("BGP.as_path: 4200000200\n");
  });
});
