// @lane cluster
import { afterAll, expect, test } from "bun:test";
import { rmSync, symlinkSync } from "node:fs";
import manifest from "../../package.json" with { type: "json" };
import { checkOutRelease, missingHistory, releases, todaysTree } from "../released/release.ts";
import { addressesOfService, during, untilAnswered } from "./harness/client.ts";
import { documented } from "./harness/docs.ts";
import { cluster, onCluster, provideImage, step, terminal, untilRolledOut } from "./harness/shared.ts";

const previous = releases.at(-1) ?? "";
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

/** A connection that is open while its address moves may be reset, but every new one must be accepted. */
async function changeVersion(script: string, version: string): Promise<void> {
  const results = await during(["192.168.1.240", "203.0.113.10"], async () => {
    await terminal().run(script);
    await untilRolledOut();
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

onCluster(
  `an update from ${previous.slice(0, 8)}`,
  () => {
    let oldVersion: string;
    afterAll(() => tree && rmSync(tree, { recursive: true }));

    test("that release serves the examples, installed by its own README", async () => {
      tree = await checkOutRelease(previous);
      oldVersion = (await Bun.file(`${tree}/package.json`).json()).version;
      // Its image takes Debian's programs from there, because the client cannot download them.
      symlinkSync(`${todaysTree}/.tools`, `${tree}/.tools`);
      // Its ./run would download the development tools.
      const builder = `${tree}/tools/image/build.ts`;
      const install = documented(`${tree}/README.md`, "Install it").replace("./run image", `bun ${builder}`);
      await terminal({ tree }).run(install);
      await untilRolledOut();
      await terminal({ tree }).run("kubectl apply -f docs/examples/layer2.yaml -f docs/examples/bgp.yaml");
      for (const name of ["metallb-demo", "metallb-demo-bgp"]) await remember(name);
    });

    test("the update refuses no connection and changes no address", async () => {
      await provideImage();
      await changeVersion(step("kubectl", "k8s/manifests"), manifest.version);
      await addService("after-update");
    });

    test("nor does the way back", async () => {
      await changeVersion(step("Upgrade and rollback", "rollout undo"), oldVersion);
      await addService("after-rollback");
    });
  },
  missingHistory(),
);
