// @lane cluster
/** docs/start.md from the installation to an answering Service: its own commands, judged by the client's curl. */
import { expect, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addressesOfService, neighbourFor, nextHopsFor, until } from "./harness/client.ts";
import { projectRoot } from "./harness/cluster.ts";
import { documented } from "./harness/docs.ts";
import { addressesOf, nodes } from "./harness/plan.ts";
import { cluster, onCluster, provideImage, terminal, uninstall } from "./harness/shared.ts";

const page = "docs/start.md";
const step = (heading: string, text?: string) => documented(page, heading, text);

async function expectServiceAnswersAt(address: string): Promise<void> {
  const commands = step("Create a Service", "kubectl expose") + step("Create a Service", "curl");
  expect(await terminal().run(commands)).toMatch(/metallb-demo-\S+ [\d.]+$/);
  expect(await addressesOfService("metallb-demo")).toEqual([address]);
}

/** Runs the work while the router has nothing but the page's configuration. */
async function withDocumentedRouter(work: () => Promise<void>): Promise<void> {
  const [, configuration] =
    readFileSync(join(projectRoot, page), "utf8").match(/^```bird\n(.*?)^```/ms) ?? [];
  expect(configuration).toBeString();
  const file = join(cluster.state, "start-bird.conf");
  writeFileSync(file, `log stderr all;\n${configuration}`);
  await cluster.stop("router");
  try {
    await cluster.startDaemon("router", "router", ["bird", "-f", "-c", file, "-s", "/run/bird.ctl"]);
    await work();
  } finally {
    await cluster.stop("router");
    await cluster.start("router");
  }
}

onCluster("getting started", () => {
  test("installs, and gives the speakers NET_ADMIN", async () => {
    await provideImage();
    await terminal().run(step("2. Install it", "kubectl apply") + step("With or without NET_ADMIN"));
    const added = "-o=jsonpath={.spec.template.spec.containers[0].securityContext.capabilities.add}";
    const capabilities = await cluster.kubectl("-n", "metallb-system", "get", "daemonset/speaker", added);
    expect(capabilities).toContain("NET_ADMIN");
  });

  test("a first address answers at layer 2, and explain knows it", async () => {
    const address = "192.168.1.240";
    await terminal().run(step("At layer 2"));
    await expectServiceAnswersAt(address);
    expect(await neighbourFor(address)).toBeOneOf([...nodes]);
    const explain = () => terminal().run(step("Create a Service", "explain"));
    expect(await until("explain finds no fault", explain)).toContain(address);
  });

  test("a first address answers over BGP, through every node", async () => {
    const address = "203.0.113.10";
    const variables = { ROUTER: addressesOf("router").ipv4, ADDRESSES: `${address}-203.0.113.20` };
    // A reader takes one of the two ways, and so has one pool.
    await terminal().run(step("Create a Service", "kubectl delete"));
    await terminal().run(step("At layer 2").replace("kubectl apply", "kubectl delete"));
    await withDocumentedRouter(async () => {
      await terminal({ variables }).run(step("Over BGP"));
      await expectServiceAnswersAt(address);
      await until("the router has every node", async () => `${await nextHopsFor(address)}` === `${nodes}`);
      // Speakers that end in order remove their tables and routes, which later files would find.
      await uninstall(terminal(), "kubectl delete -k k8s/manifests/with-net-admin");
    });
  });
});
