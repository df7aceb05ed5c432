// @lane quiet
/**
 * Steering and routes from the router, in the sandbox with two routers: its own BIRD, and FRR on the client. The client's
 * kernel has FRR's routes, and it stands for remote networks by addresses on its loopback.
 */

import { afterAll, beforeAll, describe, expect, onTestFinished, setDefaultTimeout, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { Frr } from "../integration/harness/frr.ts";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { run } from "../support/run.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { ClusterLan } from "./support/lan.ts";
import { bgp } from "./support/manifests.ts";

const lacking = missing("bird", "vtysh", "curl");
const vip = "198.51.100.0";
const [birdAt, frrAt] = ["192.168.1.1", "192.168.1.100"];
setDefaultTimeout(120_000);

// Without `passive`, a starting FRR may close a session that it has just accepted. RFC 4724 counts that as a second restart.
const frrConfiguration = `frr defaults datacenter
router bgp 64502
 bgp router-id ${frrAt}
 no bgp ebgp-requires-policy
 no bgp network import-check
 bgp graceful-restart
 bgp graceful-restart preserve-fw-state
 neighbor nodes peer-group
 neighbor nodes remote-as 64500
 neighbor nodes passive
 neighbor 192.168.1.11 peer-group nodes
 neighbor 192.168.1.12 peer-group nodes
 neighbor 192.168.1.13 peer-group nodes
 address-family ipv4 unicast
  network 172.30.1.0/24
  network 172.30.9.0/24
  network 172.31.0.0/24
  network 192.168.1.0/25
  network 10.96.0.0/24
  network 0.0.0.0/0
 exit-address-family
`;

describe.skipIf(lacking !== undefined)(`routing${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  let lan: ClusterLan;
  let frr: Frr;
  const apply = (object) => cluster.apply(JSON.stringify(object));
  const own = (...args) => cluster.kubectl("-n", "metallb-system", ...args);
  const annotate = (kind, name, ...pairs) =>
    own("annotate", "--overwrite", kind, name, ...pairs.map((pair) => `metallb.io/${pair}`));
  const birdc = async (...words) =>
    (await lan.run("router", "birdc", "-s", `${cluster.stateDirectory}/sockets/bird.sock`, ...words)).stdout;
  const installed = async (node = "node1") =>
    (await lan.run(node, "ip", "route", "show", "proto", "109")).stdout;
  const answered = async (station, ...flags) =>
    (await lan.run(station, "curl", "-sS", "-m", "2", ...flags, `http://${vip}/`)).stdout;
  const answersFrom = (source) =>
    eventually(`an answer for ${source}`, async () =>
      (await answered("client", "--interface", source)).includes("received by"),
    );
  const status = async () => {
    return (
      await run([...metallbCommand, "status", "--kubeconfig", cluster.kubeconfig], {
        env: { LANG: "C.UTF-8" },
      })
    ).stdout;
  };
  const startFrr = () => Frr.start(lan.station("client").namespace, frrConfiguration);

  /** Until FRR sends this many times as much to one node as to the other. */
  function untilWeighted(ratio) {
    return eventually(`weights of 1 to ${ratio}`, async () => {
      const { stdout } = await lan.run("client", "ip", "route", "show", `${vip}/32`);
      const weights = [...stdout.matchAll(/weight (\d+)/g)].map(([, weight]) => Number(weight));
      return weights.length === 2 && Math.round(Math.max(...weights) / Math.min(...weights)) === ratio;
    });
  }

  async function deploy(node, replicas) {
    const labels = { app: "web", node };
    const spec = {
      nodeSelector: { "kubernetes.io/hostname": node },
      containers: [{ name: "web", image: "nginx", ports: [{ containerPort: 80 }] }],
    };
    await apply({
      ...{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: node } },
      spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    });
    await cluster.kubectl("rollout", "status", `deployment/${node}`, "--timeout=60s");
  }

  const on = (node) => ({ nodeSelectors: [{ matchLabels: { "kubernetes.io/hostname": node } }] });
  const advertise = (name, node, annotations, spec = {}) =>
    apply({
      apiVersion: "metallb.io/v1beta1",
      kind: "BGPAdvertisement",
      metadata: { name, namespace: "metallb-system", annotations },
      spec: { ...on(node), ...spec },
    });

  beforeAll(async () => {
    cluster = await TestCluster.start();
    lan = new ClusterLan(cluster, 3);
    await lan.run("client", "sysctl", "net.ipv4.fib_multipath_hash_policy=1");
    for (const address of ["172.30.1.1", "172.30.2.1"])
      await lan.run("client", "ip", "address", "add", `${address}/32`, "dev", "lo");
    frr = startFrr();
    await cluster.apply(bgp);
    const metadata = { name: "frr", namespace: "metallb-system" };
    const spec = {
      myASN: 64500,
      peerASN: 64502,
      peerAddress: frrAt,
      enableGracefulRestart: true,
      connectTime: "1s",
    };
    await apply({ apiVersion: "metallb.io/v1beta2", kind: "BGPPeer", metadata, spec });
    await Promise.all([deploy("node1", 1), deploy("node2", 3)]);
    await apply({
      ...{
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "web", annotations: { "metallb.io/address-pool": "bgp-pool" } },
      },
      spec: {
        type: "LoadBalancer",
        externalTrafficPolicy: "Local",
        selector: { app: "web" },
        ports: [{ port: 80 }],
      },
    });
  }, 120_000);
  afterAll(async () => {
    await frr?.end();
    await cluster?.stop();
  });

  test("with weights, 1 and 3 Pods on two nodes get 25 and 75 % of 2,000 connections from FRR", async () => {
    await own("delete", "bgpadvertisements", "--all");
    await cluster.apply(bgp);
    await deploy("node2", 3);
    await annotate("bgpadvertisement", "bgp", "weight-by-endpoints=true");
    await untilWeighted(3);
    // BIRD shows the community as integers: the floats 125,000 and 375,000 bytes per second.
    await eventually("BIRD has both weights", async () =>
      /(?=.*0x4, 64500, 1207182336)(?=.*0x4, 64500, 1219959552)/s.test(await birdc("show", "route", "all")),
    );
    const { stdout } = await lan.run(
      "client",
      "curl",
      "-sS",
      "-H",
      "Connection: close",
      `http://${vip}/?[1-2000]`,
    );
    const counts = ["node1", "node2"].map((node) => stdout.split(`received by ${node}`).length - 1);
    expect(counts[0] + counts[1]).toBe(2_000);
    // Five points are more than five standard deviations.
    expect(Math.abs(counts[0] - 500)).toBeLessThanOrEqual(100);
    await deploy("node2", 2);
    await untilWeighted(2);
  });

  test.each([
    [{}, { asPathPrepend: 3 }, /BGP.as_path:( 64500){4}\n/, /( 64500){4}/],
    [{ "metallb.io/as-path-prepend": "2" }, {}, /BGP.as_path: 64500 64500 64500\n/, /64500 64500 64500/],
    [{ "metallb.io/med": "50" }, {}, /BGP.med: 50\n/, /metric 50/],
  ])("%j %j makes a node the backup at both routers", async (annotations, spec, atBird, atFrr) => {
    await own("delete", "bgpadvertisements", "--all");
    await advertise("backup", "node1", annotations, spec);
    await advertise("main", "node2", {});
    const isServedBy = async (node) => {
      const answers = await Promise.all(
        ["router", "client"].flatMap((station) => Array.from({ length: 8 }, () => answered(station))),
      );
      return answers.every((text) => text.includes(`received by ${node}`));
    };
    await eventually(
      "both have the attribute",
      async () =>
        atBird.test(await birdc("show", "route", "all")) && atFrr.test(frr.ask(`show bgp ipv4 ${vip}/32`)),
    );
    await eventually("the main node serves", () => isServedBy("node2"));
    await own("delete", "bgpadvertisement", "main");
    await eventually("the backup serves", () => isServedBy("node1"));
  });

  /** A node installs nothing by default, and with accept-routes the replies find the client. */
  async function acceptFromFrr(): Promise<void> {
    await eventually("node1 has received FRR's routes", async () => {
      const { sessions } = await (await cluster.get("speaker-node1", "/api/v1/state")).json();
      return sessions.find(({ peer }) => peer === "frr").prefixesReceived >= 6;
    });
    expect([await installed(), await answered("client", "--interface", "172.30.1.1")]).toEqual(["", ""]);
    await annotate(
      "bgppeer",
      "frr",
      "accept-routes=172.30.0.0/16 le 24, 192.168.1.0/24 le 32, 10.96.0.0/12 le 24, 0.0.0.0/0",
    );
    await answersFrom("172.30.1.1");
    expect((await installed()).match(/^\S+/gm)).toEqual(["172.30.1.0/24", "172.30.9.0/24"]);
  }

  /** The map counts the Pods, and the peer's page lists what is installed and refused, and why. */
  async function readConsole(): Promise<void> {
    const login = await fetch(cluster.loginUrl, { redirect: "manual" });
    const headers = {
      Cookie: login.headers
        .getSetCookie()
        .map((cookie) => cookie.split(";")[0])
        .join("; "),
    };
    const map = await (await fetch(new URL("/api/v1/map", cluster.loginUrl), { headers })).json();
    expect(map.pods.map(({ name, amount }) => `${name} ${amount}`)).toEqual(["node1 1", "node2 2"]);
    const expected = [
      `Installed 172.30.1.0/24 ${frrAt} node1, node2, node3`,
      "Refused 172.31.0.0/24 metallb.io/accept-routes does not match it",
      "Refused 192.168.1.0/25 It would take traffic for 192.168.1.0/24, a network of the node",
      "Refused 10.96.0.0/24 It would take traffic for the cluster IPs in 10.96.0.0/24",
      "Refused 0.0.0.0/0 The node already has a route for it",
      "MED 50",
    ];
    await eventually("the page has all of it", async () => {
      const html = await (await fetch(new URL("/bgp/frr", cluster.loginUrl), { headers })).text();
      const text = html.replace(/<[^>]+>/g, " ").replace(/\s+/g, " ");
      expect(expected.filter((line) => !text.includes(line))).toEqual([]);
      return true;
    });
  }

  /** BIRD's routes are installed too, and equal ones get both next hops. */
  async function acceptFromBird(): Promise<void> {
    const [file] = new Bun.Glob("**/bird.conf").scanSync({ cwd: cluster.stateDirectory, absolute: true });
    const exports = `export filter { if source != RTS_STATIC then reject; if net = 172.30.2.0/24 then bgp_next_hop = ${frrAt}; accept; };`;
    const routes =
      "protocol static { ipv4; route 172.30.2.0/24 blackhole; route 172.30.9.0/24 blackhole; }\n";
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace("import all; export none;", `import all; ${exports}`) + routes,
    );
    await birdc("configure");
    expect(await answered("client", "--interface", "172.30.2.1")).toBe("");
    await annotate("bgppeer", "router", "accept-routes=172.30.0.0/16 le 24");
    await answersFrom("172.30.2.1");
    await eventually("two next hops", async () =>
      new RegExp(`172.30.9.0/24.*\\n.*via ${birdAt} .*\\n.*via ${frrAt} `).test(await installed()),
    );
  }

  /** A removed route returns, and a route of somebody else wins and is left alone. */
  async function disturbTable(): Promise<void> {
    await lan.run("node1", "ip", "route", "del", "172.30.1.0/24");
    await lan.run("node1", "ip", "route", "add", "172.30.9.0/24", "via", birdAt);
    await eventually(
      "the table is mended",
      async () => (await installed()).match(/^\S+/gm).join() === "172.30.1.0/24,172.30.2.0/24",
    );
    expect((await lan.run("node1", "ip", "route", "show", "172.30.9.0/24")).stdout.trim()).toBe(
      `172.30.9.0/24 via ${birdAt} dev eth0`,
    );
  }

  /** The limit gives an event and a finding, and the address stays announced. */
  async function exceedLimit(): Promise<void> {
    await annotate("bgppeer", "router", "accept-routes-limit=1");
    await eventually("status says so", async () =>
      /not installed: router .*\n.*sends more than 1 routes/.test(await status()),
    );
    await eventually("the event", async () =>
      (await own("get", "events", "-o", "json")).includes("routeLimitReached"),
    );
    expect(await answered("router")).toContain("received by node1");
    await annotate("bgppeer", "router", "accept-routes-limit-");
    await eventually("the route is back", async () => (await installed()).includes("172.30.2.0/24"));
  }

  /** Routes stay during a graceful restart of the speaker and of FRR, and otherwise end with the session. */
  async function restartBothSides(): Promise<void> {
    const monitors = ["node1", "node2"].map((node) =>
      Bun.spawn(lan.command(node, "ip", "monitor", "route"), { timeout: 100_000 }),
    );
    const speakerOf = () =>
      own("get", "pods", "-l", "component=speaker", "--field-selector=spec.nodeName=node1", "-o", "name");
    await own("delete", (await speakerOf()).trim());
    await eventually("the new speaker has BIRD's route", async () =>
      (await installed()).includes("172.30.2.0/24"),
    );
    const isBack = () => frr.ask("show bgp neighbors").split("BGP state = Established").length === 4;
    await eventually("FRR has the session", async () => isBack());
    await frr.end();
    await eventually("the speaker has noticed", async () =>
      (await status()).includes("BGP session is down: frr (node1, node2, node3)"),
    );
    frr = startFrr();
    await eventually("FRR is back", async () => isBack());
    await answersFrom("172.30.1.1");
    for (const monitor of monitors) monitor.kill();
    const deleted = await Promise.all(
      monitors.map(async ({ stdout }) => (await stdout.text()).match(/^Deleted 172\S+/gm)),
    );
    // BIRD's session has no graceful restart, and only node1's speaker has restarted.
    expect(deleted).toEqual([["Deleted 172.30.2.0/24"], null]);

    frr.configure("router bgp 64502\n bgp shutdown\n");
    await eventually("FRR's routes are gone", async () => !(await installed()).includes("172.30.1.0/24"));
    await annotate("bgppeer", "router", "accept-routes-");
    await eventually("none is left", async () => (await installed()) === "");
  }

  test("accepted routes are installed, shown, repaired, limited, and kept during a graceful restart", async () => {
    onTestFinished(async () => {
      await frr.end();
      frr = startFrr();
    });
    await own("delete", "bgpadvertisements", "--all");
    await advertise("backup", "node1", { "metallb.io/med": "50" });
    await deploy("node2", 2);
    await eventually("node1 serves", async () => (await answered("client")).includes("received by node1"));
    await acceptFromFrr();
    await readConsole();
    await acceptFromBird();
    await disturbTable();
    await exceedLimit();
    await restartBothSides();
  }, 300_000);
});
