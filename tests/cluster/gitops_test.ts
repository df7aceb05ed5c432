// @lane cluster
/** The value `configuration` through a series of commits, with real Argo CD and with Helm alone, judged by a client's requests. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { startArgo } from "./harness/argo.ts";
import { addressesOfService, during, until, untilAnswered, untilSaid } from "./harness/client.ts";
import { missingPrograms } from "./harness/control_plane.ts";
import { apply, web } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { provideImage, uninstall, untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { audit, cluster, system, terminal } from "./harness/shared.ts";
import type { Terminal } from "./harness/terminal.ts";

/** How a user's commit reaches the cluster. It resolves with the tool's error, or with "" after a success. */
type Deliver = (configuration: object) => Promise<string>;

const address = "192.168.1.240";
const valuesOf = (configuration: object) => stringify({ profile: "recommended", configuration });
const lan = (name: string, ...addresses: string[]) => ({
  ipAddressPools: { [name]: { addresses } },
  l2Advertisements: { lan: { ipAddressPools: [name] } },
});
const small = `${address}-192.168.1.243`;
const large = `${address}-192.168.1.250`;

function untilPoolsAre(expected: string): Promise<unknown> {
  const columns =
    "-o=jsonpath={range .items[*]}{.metadata.name} {.spec.addresses[*]} {.spec.ipAddressPools[*]};{end}";
  return until(
    `the objects are ${expected}`,
    async () => (await system("get", "ipaddresspools,l2advertisements", columns)) === expected,
  );
}

async function play(deliver: Deliver): Promise<void> {
  await provideImage();
  // The permissions arrive in no fixed order.
  await audit.intend(/: 403 /);
  expect(await deliver(lan("first", small))).toBe("");
  await untilRolledOut();
  await audit.check();
  const spec = { type: "LoadBalancer", selector: { app: "web" }, ports: [{ port: 80 }] };
  await apply(web("node1"), { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec });
  await untilAnswered(address);

  const commits = async () => {
    expect(await deliver(lan("first", large))).toBe("");
    await untilPoolsAre(`first ${large} ;lan  first;`);
    const renamed = lan("second", large);
    expect(await deliver(renamed)).toBe("");
    await untilPoolsAre(`second ${large} ;lan  second;`);
    const overlapping = { ...renamed.ipAddressPools, added: { addresses: ["192.168.1.248/29"] } };
    expect(await deliver({ ...renamed, ipAddressPools: overlapping })).toMatch(
      /IPAddressPool added: .* overlaps .*"second/,
    );
    expect(await deliver(lan("second", "192.168.1.200/30"))).toContain(
      `Service default/web would lose ${address}`,
    );
    expect(await deliver(renamed)).toBe("");
    const edit = `kubectl -n metallb-system patch ipaddresspool second --type=merge -p '{"spec":{"addresses":["${small}"]}}' 2>&1`;
    expect(await terminal().run(edit)).toContain("configuration.ipAddressPools.second");
    await untilPoolsAre(`second ${large} ;lan  second;`);
  };
  // A client with an ARP entry would not notice an address that is withdrawn for a moment.
  const announced = () => system("get", "servicel2statuses", "-o=jsonpath={..uid}");
  const before = await until("the address is announced", async () => (await announced()) || undefined);
  const requests = await during([address], commits, { everyMs: 20, patienceMs: 10_000 });
  expect(requests[address]).toMatchObject({ failed: 0, cut: 0 });
  expect(await announced()).toBe(before);

  for (const kind of ["l2advertisements", "ipaddresspools"]) {
    await system("delete", kind, "--all");
    await untilPoolsAre(`second ${large} ;lan  second;`);
    await untilAnswered(address);
  }
  expect(await addressesOfService("web")).toEqual([address]);
  await untilSaid("status", "Nothing needs attention");
}

async function expectUninstalled(admin: Terminal, script: string): Promise<void> {
  await uninstall(admin, script);
  const tables = await Promise.all(nodes.map((node) => cluster.exec(node, "nft", "list", "tables")));
  expect(tables.join("")).not.toContain("metallb");
  expect((await admin.tryRun("metallb status")).stdout).toContain("is not installed");
  await untilPoolsAre(`second ${large} ;lan  second;`);
}

onCluster("Helm alone", {}, () => {
  test("applies a larger pool and a rename, refuses wrong values, and restores deleted objects", async () => {
    using admin = terminal();
    await admin.run(`kubectl create namespace metallb-system
      kubectl label namespace metallb-system pod-security.kubernetes.io/enforce=privileged`);
    await play(async (configuration) => {
      await Bun.write(join(admin.directory, "values.yaml"), valuesOf(configuration));
      const { code, stderr } = await admin.tryRun(
        "helm upgrade --install metallb k8s/chart -n metallb-system --wait -f values.yaml",
      );
      return code === 0 ? "" : stderr;
    });
    await expectUninstalled(admin, "helm uninstall metallb -n metallb-system --wait");
  }, 600_000);
});

onCluster("Argo CD", { lacking: missingPrograms("argocd", "redis-server") }, () => {
  /** The manual's Application, with the test's repository as both of its sources. */
  function application(repoURL: string): object {
    const [, example] = /```yaml\n(apiVersion: argoproj.*?)```/s.exec(readFileSync("docs/gitops.md", "utf8"));
    const object = parse(
      example.replaceAll(/https:\/\/git\.example\.com\S+/g, repoURL).replace("COMMIT", "main"),
    );
    object.metadata.annotations = { "argocd.argoproj.io/refresh": "normal" };
    return object;
  }

  test("applies a larger pool and a rename, shows why it cannot sync wrong values, and restores deleted objects", async () => {
    const admin = terminal();
    await startArgo(admin);
    const messages = new Set<string>();
    await play(async (configuration) => {
      await Bun.write(join(admin.directory, "repository/metallb/values.yaml"), valuesOf(configuration));
      const revision = await admin.run(`cd repository && git add -A
        git -c user.name=test -c user.email=test@example.com commit -qm values && git rev-parse HEAD`);
      await apply(application(`file://${admin.directory}/repository`));
      const { error } = await until(
        "Argo CD has tried the commit",
        async () => {
          const { status } = JSON.parse(
            await cluster.kubectl("-n", "argocd", "get", "application", "metallb", "-o=json"),
          );
          const { phase, message = "", syncResult } = status.operationState ?? {};
          messages.add(message);
          const isOfCommit = (result) => result?.revisions?.includes(revision.trim());
          if (isOfCommit(status.sync) && status.sync.status === "Synced" && phase !== "Running")
            return { error: "" };
          return isOfCommit(syncResult) && message.includes("denied") && { error: message };
        },
        1_000,
      );
      return error;
    });
    expect([...messages].join("\n")).not.toContain("not established");
    await expectUninstalled(admin, "kubectl -n argocd delete application metallb");
  }, 900_000);
});
