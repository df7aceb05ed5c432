// @lane quiet
/** `metallb status`, `explain` and the console show the same state of Services as the network. */

import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  setDefaultTimeout,
  test,
} from "bun:test";
import type { HistoryPage, Overview, ServiceRow } from "#core/report/mod.ts";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { type Finished, run } from "../support/run.ts";
import { startEnded } from "./failover/environment.ts";
import { missing, TestCluster, withoutStandIns } from "./support/cluster.ts";
import { bgp, bgpService, demo, firstPool, l2Advertisement } from "./support/manifests.ts";

// A whole cluster on a busy machine.
setDefaultTimeout(120_000);

const lacking = missing("bird");
const title = `the state of announcements${lacking ? ` (needs ${lacking})` : ""}`;

describe.skipIf(lacking !== undefined)(title, () => {
  let cluster: TestCluster;
  let cookie = "";
  beforeAll(async () => {
    cluster = await TestCluster.start({ flags: withoutStandIns });
    const login = await fetch(cluster.loginUrl, { redirect: "manual" });
    cookie = login.headers.get("set-cookie")?.split(";")[0] ?? "";
    for (const manifest of [firstPool, l2Advertisement, demo, bgp, bgpService]) await cluster.apply(manifest);
  });
  beforeEach(() =>
    eventually(
      "both are announced, and nothing needs attention",
      async () => {
        const rows = await Promise.all([service("metallb-demo"), service("bgp-demo")]);
        return (
          rows.map(({ announcers }) => announcers.length).join() === "1,3" &&
          (await metallb("status")).code === 0
        );
      },
      60_000,
    ),
  );
  afterEach(async () => {
    await cluster.control({ verb: "heal", station: "node2" });
    await startEnded(cluster);
  });
  afterAll(() => cluster?.stop());

  async function api<Answer>(path: string): Promise<Answer> {
    const answer = await fetch(new URL(`/api/v1${path}`, cluster.loginUrl), { headers: { cookie } });
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
    return (await answer.json()) as Answer;
  }
  const service = (name: string) => api<ServiceRow>(`/services/default/${name}`);
  const metallb = (...args: string[]): Promise<Finished> =>
    run([...metallbCommand, ...args], {
      env: { ...process.env, KUBECONFIG: cluster.kubeconfig, LANG: "C", LC_ALL: "C" },
    });
  /** Merge patch of an object in MetalLB's namespace. */
  const patch = (kind: string, name: string, spec: object) =>
    cluster.kubectl(
      "patch",
      "-n",
      "metallb-system",
      kind,
      name,
      "--type=merge",
      "-p",
      JSON.stringify({ spec }),
    );

  test("a Service with the class of another load balancer is not reported as waiting", async () => {
    const spec = { type: "LoadBalancer", loadBalancerClass: "tailscale", ports: [{ port: 80 }] };
    const metadata = { name: "elsewhere" };
    await cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "Service", metadata, spec }));
    // Speakers write their status a moment after they announce.
    const { stdout } = await eventually("nothing needs attention", async () => {
      const found = await metallb("status");
      return found.code === 0 && found;
    });
    expect(stdout).toContain("Services of type LoadBalancer: 2, reachable 2, down 0, waiting 0");
    expect(stdout).toContain("Nothing needs attention.");
    expect((await api<Overview>("/overview")).services).toEqual({
      answering: expect.any(Number),
      total: 2,
      assigned: 2,
      pending: 0,
      reachable: 2,
    });
    // The shipped alert for pending Services uses these.
    const metrics = await (await fetch(new URL("/metrics", cluster.loginUrl))).text();
    expect(metrics).toMatch(/^metallb_controller_services_pending 0$/m);
    expect(metrics).toMatch(/^metallb_controller_service_pending_oldest_seconds 0$/m);
    expect((await metallb("explain", "default/elsewhere")).stdout).toContain(
      "metallb-ts ignores Service default/elsewhere",
    );
  });

  test("no node has the advertised interface: the Service is not announced, and the reason names the interface", async () => {
    onTestFinished(() => patch("l2advertisement", "example", { interfaces: null }));
    await patch("l2advertisement", "example", { interfaces: ["eth9"] });
    const row = await eventually("it is not announced", async () => {
      const found = await service("metallb-demo");
      return found.announcers.length === 0 && found.pending && found;
    });
    expect(JSON.stringify(row.pending)).toContain("eth9");
    await eventually("status shows it", async () => {
      const { stdout, code } = await metallb("status");
      return code === 1 && /1 Service is down: default\/metallb-demo\n.*named eth9/.test(stdout);
    });
    const { stdout } = await metallb("explain", "default/metallb-demo");
    expect(stdout).not.toMatch(/✓ announcer/);
    expect(stdout).toContain("(eth9)");
    await patch("l2advertisement", "example", { interfaces: null });
    await eventually(
      "it is announced again",
      async () => (await service("metallb-demo")).announcers.length > 0,
    );
  });

  test("the session of an unreachable node still counts, as down", async () => {
    await cluster.sandbox("kill", "speaker", "node3");
    const sessions = await eventually("one of three is down", async () => {
      const rows = (await api<Overview>("/overview")).sessions;
      const up = rows.filter(({ state }) => state === "Established");
      return rows.length === 3 && up.length === 2 && rows;
    });
    const lost = sessions.find(({ state }) => state !== "Established");
    expect(lost).toMatchObject({ node: "node3", peer: "router", address: "192.168.1.1" });
    await cluster.sandbox("start", "speaker", "node3");
    await eventually("all three are up", async () => {
      const rows = (await api<Overview>("/overview")).sessions;
      return rows.length === 3 && rows.every(({ state }) => state === "Established");
    });
  });

  test("a failed node's addresses have one history entry for each successor, and one for an address without a successor", async () => {
    const others = ["one", "two", "three", "four", "five", "six"];
    onTestFinished(() => cluster.kubectl("delete", "service", "local", ...others));
    const specs = others.map((name) => ({ name, externalTrafficPolicy: "Cluster" }));
    for (const { name, externalTrafficPolicy } of [
      ...specs,
      { name: "local", externalTrafficPolicy: "Local" },
    ]) {
      const spec = {
        ...{ type: "LoadBalancer", externalTrafficPolicy },
        ...{ selector: { app: "metallb-demo" }, ports: [{ port: 80 }] },
      };
      await cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "Service", metadata: { name }, spec }));
    }
    const [local, ...movable] = await eventually("all are announced", async () => {
      const rows = await Promise.all(["local", ...others].map(service));
      return rows.every(({ announcers }) => announcers.length === 1) && rows;
    });
    const node = local?.announcers[0]?.node ?? "";
    const moving = movable.filter(({ announcers }) => announcers[0]?.node === node).length;
    expect(moving).toBeGreaterThan(0);
    // The other speakers read there which node failed.
    await eventually("its ServiceL2Status is written", async () =>
      (await cluster.kubectl("get", "servicel2statuses", "-A", "--no-headers")).includes(" local "),
    );
    const since = Date.now();
    // A loss has the time of the last heartbeat, so one must follow.
    await Bun.sleep(1_000);
    await cluster.sandbox("kill", "speaker", node);
    const rows = await eventually("the history has both", async () => {
      const page = await api<HistoryPage>("/history?group=announcements");
      const found = page.rows.filter(({ at, from }) => at >= since && from === node);
      const moved = found.reduce((sum, { kind, count }) => sum + (kind === "moved" ? count : 0), 0);
      return moved >= moving && found.some(({ kind }) => kind === "lost") && found;
    });
    expect(rows.filter(({ kind }) => kind === "lost")).toMatchObject([{ count: 1, from: node }]);
    const successors = rows.filter(({ kind }) => kind === "moved").map(({ to }) => String(to));
    expect(successors).toEqual([...new Set(successors)]);
    await eventually("status names the cause", async () => {
      const { stdout } = await metallb("status");
      const card = `Speaker does not answer: ${node}.*\n +1 Service is down: default/local`;
      return new RegExp(card).test(stdout);
    });
    await cluster.sandbox("start", "speaker", node);
    await eventually("it is announced again", async () => (await service("local")).announcers.length === 1);
  });

  test("one peer does not get the route: the Service is partly announced", async () => {
    onTestFinished(async () => {
      await cluster.tryKubectl(["delete", "bgppeer", "-n", "metallb-system", "second"]);
      await patch("bgppeer", "router", { nodeSelectors: null });
    });
    const metadata = { name: "second", namespace: "metallb-system" };
    const spec = { myASN: 64500, peerASN: 64777, peerAddress: "192.168.1.99" };
    await cluster.apply(
      JSON.stringify({ apiVersion: "metallb.io/v1beta2", kind: "BGPPeer", metadata, spec }),
    );
    const row = await eventually("three nodes miss it", async () => {
      const found = await service("bgp-demo");
      return found.missing?.length === 3 && found;
    });
    expect([row.announcers.length, row.missing?.[0]]).toMatchObject([3, { node: "node1", peer: "second" }]);
    const metrics = await (await fetch(new URL("/metrics", cluster.loginUrl))).text();
    expect(metrics).toMatch(/^metallb_controller_services\{state="partial"\} 1$/m);
    await eventually("status shows it", async () => {
      const { stdout, code } = await metallb("status");
      return (
        code === 1 &&
        /BGP session is down: second.*\n +1 Service lacks a path: default\/bgp-demo/.test(stdout)
      );
    });
    expect((await metallb("explain", "default/bgp-demo")).stdout).toContain("announced in part only");
    // Only one node has a router as its peer; the others lack nothing.
    await cluster.kubectl("delete", "bgppeer", "-n", "metallb-system", "second");
    await patch("bgppeer", "router", {
      nodeSelectors: [{ matchLabels: { "kubernetes.io/hostname": "node1" } }],
    });
    await eventually("one announces it, and nothing is missing", async () => {
      const found = await service("bgp-demo");
      return found.announcers.length === 1 && found.missing === undefined;
    });
    await patch("bgppeer", "router", { nodeSelectors: null });
    await eventually(
      "all nodes announce it again",
      async () => (await service("bgp-demo")).announcers.length === 3,
    );
  });

  test("no session is established: no node announces the Service over BGP, and each gives a reason", async () => {
    onTestFinished(() => patch("bgppeer", "router", { peerASN: 64501 }));
    await patch("bgppeer", "router", { peerASN: 64999 });
    const row = await eventually("it is not announced", async () => {
      const found = await service("bgp-demo");
      return found.announcers.length === 0 && found.pending && found;
    });
    expect(row.pending?.code).toStartWith("bgp.session-");
    expect(row.missing?.map(({ node }) => node).sort()).toEqual(["node1", "node2", "node3"]);
    await eventually("status shows it", async () => {
      const { stdout, code } = await metallb("status");
      return (
        code === 1 && /1 Service is down: default\/bgp-demo\n.*BGPPeer router expects 64999/.test(stdout)
      );
    });
    const { stdout } = await metallb("explain", "default/bgp-demo");
    expect(stdout).toMatch(/✗ announcer +node1 .*session with router/);
    expect(stdout).not.toMatch(/✓ announcer/);
    await patch("bgppeer", "router", { peerASN: 64501 });
    await eventually(
      "all nodes announce it",
      async () => (await service("bgp-demo")).announcers.length === 3,
    );
  });

  test("a node that is cut off and stays Ready is named by status", async () => {
    await cluster.sandbox("cut", "node2");
    const { stdout } = await eventually("status shows it", async () => {
      const found = await metallb("status");
      return found.code === 1 && found.stdout.includes("Speaker does not answer: node2") && found;
    });
    expect(stdout).toContain("BGP sessions: 2 of 3 established");
    await cluster.sandbox("heal", "node2");
    await eventually("nothing needs attention", async () => (await metallb("status")).code === 0, 60_000);
  });

  test("status and explain name the other host that has an address", async () => {
    const metadata = { name: "taken", namespace: "metallb-system" };
    const spec = { addresses: ["192.168.1.100/32"], autoAssign: false };
    const items = [
      { apiVersion: "metallb.io/v1beta1", kind: "IPAddressPool", metadata, spec },
      {
        apiVersion: "metallb.io/v1beta1",
        kind: "L2Advertisement",
        metadata,
        spec: { ipAddressPools: ["taken"] },
      },
      {
        ...{ apiVersion: "v1", kind: "Service" },
        metadata: { name: "taken", annotations: { "metallb.io/address-pool": "taken" } },
        spec: { type: "LoadBalancer", selector: { app: "metallb-demo" }, ports: [{ port: 80 }] },
      },
    ];
    const manifest = items.map((item) => JSON.stringify(item)).join("\n");
    await cluster.apply(manifest);
    onTestFinished(() => cluster.tryKubectl(["delete", "-f", "-"], manifest));
    const cause = /another host, MAC \S+ already uses 192\.168\.1\.100/;
    await eventually("status shows it", async () => cause.test((await metallb("status")).stdout));
    expect((await metallb("explain", "default/taken")).stdout).toMatch(cause);
  });

  test("errors that only speakers can find are listed under needs attention", async () => {
    onTestFinished(() => patch("bgppeer", "router", { passwordSecret: null }));
    await patch("bgppeer", "router", { passwordSecret: { name: "nowhere" } });
    // The speakers report one after the other.
    const { code, stdout } = await eventually("status shows it for every node", async () => {
      const found = await metallb("status");
      return /BGPPeer "?router"?.*nowhere.*node1, node2, node3/.test(found.stdout) && found;
    });
    expect(code).toBe(1);
    expect(stdout).not.toContain("Nothing needs attention.");
  });
});
