// @lane cluster
import { afterAll, beforeAll, expect, test } from "bun:test";
import { rmSync } from "node:fs";
import { isSpeakerToken } from "#core/cluster/mod.ts";
import manifest from "../../package.json" with { type: "json" };
import { holdConnections } from "../e2e/support/held_connections.ts";
import { missingHistory, previousRelease, todaysTree } from "../released/release.ts";
import { isAll } from "../run_all/runs.ts";
import {
  addressesOfService,
  ask,
  during,
  forgetUnanswered,
  holding,
  neighbourFor,
  until,
  untilAnswered,
} from "./harness/client.ts";
import { documented } from "./harness/docs.ts";
import { recordTokens, usersOf } from "./harness/lan_tokens.ts";
import { checkOutLastRelease } from "./harness/last_release.ts";
import { apply, drain, dualStackService, metallb, web } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { provideImage, readmeSteps, untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { audit, cluster, step, terminal } from "./harness/shared.ts";

const previous = previousRelease;
const addresses = new Map<string, string>();
let tree: string;

async function addService(name: string): Promise<void> {
  await cluster.kubectl(
    "expose",
    "deployment/metallb-demo",
    `--name=${name}`,
    "--type=LoadBalancer",
    "--port=80",
  );
  await remember(name);
}

async function remember(name: string): Promise<void> {
  const [address = ""] = await addressesOfService(name);
  expect([...addresses.values()]).not.toContain(address);
  addresses.set(name, address);
  await untilAnswered(address);
}

/** Every new connection is accepted, and no open one at layer 2 is cut. */
async function changeVersion(script: string, version: string): Promise<void> {
  const results = await during(["192.168.1.240", "203.0.113.10"], async () => {
    const held = await holding(["192.168.1.240"], 100, async () => {
      await terminal().run(script);
      await untilRolledOut();
    });
    expect(held["192.168.1.240"].cut).toBe(0);
  });
  for (const [address, { answered, failed }] of Object.entries(results)) {
    expect(answered).toBeGreaterThan(0);
    expect(failed, address).toBe(0);
  }
  for (const workload of ["deployment/controller", "daemonset/speaker"])
    expect(
      await cluster.kubectl("-n", "metallb-system", "exec", workload, "--", "/usr/bin/metallb", "--version"),
    ).toContain(version);
  for (const [name, address] of addresses) {
    expect(await addressesOfService(name)).toEqual([address]);
    await untilAnswered(address);
  }
}

/** Waits until `metallb status` names exactly these problems. The Service must never count as down. */
async function untilProblemsAre(codes: string[]): Promise<void> {
  await until(`status names [${codes}]`, async () => {
    const { problems, services } = JSON.parse(await terminal().run("metallb status --json || true"));
    expect([problems.map(({ code }) => code), services.reachable]).toEqual([codes, 1]);
    return true;
  });
}

/** The last file of CI, and its only one in this mode. */
const setup = { proxyMode: "nftables", lacking: missingHistory() } as const;

onCluster(`an update from ${previous.slice(0, 8)}`, setup, () => {
  let oldVersion: string;
  afterAll(() => tree && rmSync(tree, { recursive: true }));

  beforeAll(async () => {
    tree = await checkOutLastRelease();
    oldVersion = (await Bun.file(`${tree}/package.json`).json()).version;
    // Its ./run would download the development tools.
    const builder = `${tree}/tools/image/build.ts`;
    await terminal({ tree }).run(readmeSteps(tree).loadImage.replace("./run image", `bun ${builder}`));
    await provideImage();
  });

  test("installed by its own manual, the update to the profile and the way back refuse no connection and change no address", async () => {
    await terminal({ tree }).run(documented(`${tree}/docs/installation.md`, "kubectl", "k8s/manifests"));
    await untilRolledOut();
    await terminal({ tree }).run("kubectl apply -f docs/examples/layer2.yaml -f docs/examples/bgp.yaml");
    for (const name of ["metallb-demo", "metallb-demo-bgp"]) await remember(name);

    await changeVersion(
      step("kubectl", "k8s/manifests").replace("-native", "-recommended"),
      manifest.version,
    );
    await addService("after-update");

    await changeVersion(documented("docs/upgrading.md", "Upgrade with kubectl", "rollout undo"), oldVersion);
    await addService("after-rollback");
  });

  test("a new controller reads the old speakers, and the API server accepts no token that has crossed the LAN", async () => {
    const recorded = await recordTokens();
    const install = step("kubectl", "k8s/manifests").trim();
    await terminal({ tree }).run(documented(`${tree}/docs/installation.md`, "kubectl", "k8s/manifests"));
    await untilRolledOut();
    await terminal({ tree }).run("kubectl apply -f docs/examples/layer2.yaml");
    await untilProblemsAre([]);

    // The new controller meets the old speakers. It still has the old Role too.
    await audit.intend(/configmaps\/metallb-(addresses|history-older): 403 /);
    await cluster.kubectl(
      "apply",
      "-f",
      `${todaysTree}/k8s/manifests/rendered/metallb-native.yaml`,
      "-l",
      "component=controller",
    );
    await untilRolledOut();
    // Only the new controller reports this notice. Until it leads, the status shows the old one's report.
    await untilProblemsAre(["right.missing-optional"]);

    await terminal().run(install);
    await untilRolledOut();
    await untilProblemsAre([]);
    // The old and the new controller have each sent their own token.
    expect(recorded().map(isSpeakerToken)).toEqual([true, true]);
    expect(await usersOf(recorded())).toEqual([]);
    expect(JSON.parse(await terminal().run("metallb incidents --json --since 1h")).incidents).toEqual([]);
  });

  if (isAll)
    test("with NET_ADMIN, both ways keep the connections of a moved address, and of one that every node serves", async () => {
      const install = async (from: string) => {
        await cluster.kubectl("apply", "-k", `${from}/k8s/manifests/with-net-admin`);
        await untilRolledOut();
      };
      await install(tree);
      const moved = ["192.168.1.200", "fd00:1::200"];
      const shared = ["192.168.1.201", "fd00:1::201"];
      const service = (name: string, own: string[], annotations = {}) =>
        dualStackService(name, { "metallb.io/loadBalancerIPs": own.join(), ...annotations }, "Local", {
          app: "web",
        });
      await apply(
        metallb("IPAddressPool", "kept", { addresses: ["192.168.1.200/31", "fd00:1::200/127"] }),
        metallb("L2Advertisement", "kept", { ipAddressPools: ["kept"] }),
        ...nodes.map((node) => web(node)),
        service("moved", moved),
        service("shared", shared, { "metallb.io/serve-from": "all-nodes" }),
      );
      const podsAt = async (address: string) => new Set((await ask(address, 40)).map(({ pod }) => pod)).size;
      for (const address of shared)
        await until("every node serves", async () => (await podsAt(address)) === 3);
      for (const address of moved) await untilAnswered(address);
      await forgetUnanswered();
      await using held = await holdConnections(cluster, [...moved, ...shared], 200);
      const first = await neighbourFor(moved[0]);
      await drain(first);
      await until("the address has moved", async () => (await neighbourFor(moved[0])) !== first);
      for (const version of [todaysTree, tree]) {
        await install(version);
        for (const address of shared)
          await until("two nodes serve", async () => (await podsAt(address)) === 2);
      }
      expect(Object.values(await held.end()).map(({ cut }) => cut)).toEqual([0, 0, 0, 0]);
    });
});
