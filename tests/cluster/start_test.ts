// @lane cluster
/** The commands of `check cluster`, the README and docs/start.md, up to an answering Service, judged by the client's curl. */
import { afterAll, beforeAll, expect, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isAll } from "../run_all/runs.ts";
import { addressesOfService, neighbourFor, until, untilRoutedTo } from "./harness/client.ts";
import { projectRoot } from "./harness/cluster.ts";
import { baselineFlags, commandOf } from "./harness/control_plane.ts";
import { documented } from "./harness/docs.ts";
import { addressesOf, nodes } from "./harness/plan.ts";
import { expectNothingLeft, provideImage, readmeSteps, uninstall } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, runDuringTest, terminal } from "./harness/shared.ts";

const page = "docs/start.md";
const step = (heading: string, text?: string) => documented(page, heading, text);
const asUpgrade = (script: string) => script.replace("helm install", "helm upgrade");

async function expectServiceAnswersAt(address: string): Promise<void> {
  const commands = step("Create a Service", "kubectl expose") + step("Create a Service", "curl");
  expect(await terminal().run(commands)).toMatch(/metallb-demo-\S+ [\d.]+$/);
  expect(await addressesOfService("metallb-demo")).toEqual([address]);
}

/** Gives the router nothing but the page's configuration. */
async function startDocumentedRouter(): Promise<void> {
  const [, configuration] =
    readFileSync(join(projectRoot, page), "utf8").match(/^```bird\n(.*?)^```/ms) ?? [];
  expect(configuration).toBeString();
  const file = join(cluster.state, "start-bird.conf");
  writeFileSync(file, `log stderr all;\n${configuration}`);
  await runDuringTest("router", "router", ["bird", "-f", "-c", file, "-s", "/run/bird.ctl"]);
}

/** Its clients restart too. Otherwise they wait for up to a minute before they watch again. */
async function restartApiServer(apiFlags: Record<string, string>): Promise<void> {
  for (const part of ["kube-scheduler", "kube-controller-manager", "kube-apiserver"])
    await cluster.stop(part);
  await cluster.startDaemon(
    "kube-apiserver",
    "control",
    commandOf("kube-apiserver", { ...cluster.layout, apiFlags }),
  );
  await until("the API server is ready", () => cluster.kubectl("get", "--raw=/readyz"));
  await cluster.restartProxies();
  await cluster.startAll();
}

onCluster("getting started, where Pod Security's default is baseline", {}, () => {
  beforeAll(async () => {
    await cluster.startAll();
    await restartApiServer(baselineFlags(cluster.state));
  });
  afterAll(() => restartApiServer({}));

  if (isAll)
    test("the commands of check cluster give an address that answers, though every node is excluded", async () => {
      const label = "node.kubernetes.io/exclude-from-external-load-balancers";
      afterTest(() => cluster.kubectl("label", "nodes", "--all", `${label}-`));
      await cluster.kubectl("label", "nodes", "--all", `${label}=`);
      const printed = await terminal().run("./run check cluster");
      expect(printed).toContain("Pod Security enforces baseline");
      expect(await cluster.kubectl("get", "namespaces,pods", "-A", "-o=name")).not.toMatch(
        /metallb-(?!demo)/,
      );
      await terminal().run(printed.match(/^ +[^ →].*\n/gm).join(""));
      cluster.setNote("image", "loaded");
      await expectServiceAnswersAt("192.168.1.240");
      expect(await terminal().run("metallb check cluster")).toContain("metallb-ts is already installed");
    });

  test("Helm gives a first address at layer 2, refuses a wrong value, changes to BGP, and uninstalls", async () => {
    const announced = "192.168.1.240";
    await provideImage();
    expect(readmeSteps().install).toBe(step("2. Prepare the cluster", "namespace") + step("At layer 2"));
    const printed = await terminal().run(readmeSteps().install);
    expect(printed).toMatch(/STATUS: deployed.*NET_ADMIN/s);
    expect(printed).not.toMatch(/do nothing|no address/);
    const places = await cluster.kubectl(
      "get",
      "pods",
      "-A",
      "-l=component=controller",
      "-o=jsonpath={..spec.nodeName}",
    );
    expect(new Set(places.split(" ")).size).toBe(2);
    await expectServiceAnswersAt(announced);
    expect(await neighbourFor(announced)).toBeOneOf([...nodes]);
    const explain = () => terminal().run(step("Create a Service", "explain"));
    expect(await until("explain finds no fault", explain)).toContain(announced);

    const wrong = terminal({ variables: { ADDRESSES: "banana" } });
    const { code, stderr } = await wrong.tryRun(asUpgrade(step("At layer 2")));
    expect(stderr).toMatch(/IPAddressPool first-pool: spec.addresses\[0\]: \S+banana\S+ is neither a CIDR/);
    expect(code).toBe(1);

    const routed = "203.0.113.10";
    const variables = { ROUTER: addressesOf("router").ipv4, ADDRESSES: `${routed}-203.0.113.20` };
    const inUse = await terminal({ variables }).tryRun(asUpgrade(step("Over BGP")));
    expect(inUse.stderr).toContain("first-pool is not in the values any more");
    expect(await terminal().run("helm history metallb -n metallb-system")).not.toContain("failed");
    await terminal().run(step("Create a Service", "kubectl delete"));
    await cluster.kubectl(
      "-n=metallb-system",
      "wait",
      "ipaddresspool/first-pool",
      "--for=jsonpath={.status.assignedIPv4}=0",
    );
    await startDocumentedRouter();
    // The upgrade deletes the first pool, so the Service gets its address from the new one.
    await terminal({ variables }).run(asUpgrade(step("Over BGP")));
    await expectServiceAnswersAt(routed);
    await untilRoutedTo(3, [routed]);

    await uninstall(terminal(), "helm uninstall metallb -n metallb-system --wait");
    expect(await cluster.kubectl("get", "ipaddresspools", "-A", "-o=name")).toBe(
      "ipaddresspool.metallb.io/bgp-pool\n",
    );
    await terminal().run(documented("docs/installation.md", "Uninstall", "metallb cleanup"));
    await expectNothingLeft(terminal());
  });
});
