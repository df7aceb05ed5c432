/** The commands of docs/access.md for a read-only team, with the shipped roles, the real console and a real API server. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { type RunningController, runController } from "#controller/mod.ts";
import { FormClient } from "../../console/form_client.ts";
import { eventually } from "../../support/eventually.ts";
import { must, run } from "../../support/run.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { documented, shellBlocks } from "../harness/docs.ts";
import { addressOf, createService, installDefinitions, logLevel, namespace, pool, root } from "./support.ts";

setDefaultTimeout(180_000);
const lacking = ControlPlane.missing();
const block = (heading: string, text?: string): string => documented("docs/access.md", heading, text);

/** The API server's token file stands in for an identity provider. Each group has one member. */
const groupTokens: Record<string, string> = {
  support: crypto.randomUUID(),
  "shop-team": crypto.randomUUID(),
  "network-team": crypto.randomUUID(),
};

test("the page has the same commands in Korean", () => {
  const commandsOf = (file: string): string[] => shellBlocks(file).map(({ script }) => script);
  expect(commandsOf("docs/ko/access.md")).toEqual(commandsOf("docs/access.md"));
});

describe.skipIf(lacking !== undefined)(`a read-only console${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let plane: ControlPlane;
  let controller: RunningController;
  let admin: FormClient;
  const shell = (script: string): Promise<string> => must(["bash", "-ec", script], { env: plane.env });
  const logIn = (token: string): Promise<FormClient> =>
    FormClient.login(`http://127.0.0.1:${controller.port}`, token);
  const storedCart = (): Promise<string> => plane.kubectl("-n", "shop", "get", "service/cart", "-o=json");
  const pin: Record<string, string> = {
    change: JSON.stringify({
      what: "patch",
      target: { kind: "Service", namespace: "shop", name: "cart" },
      patch: { metadata: { annotations: { "metallb.io/loadBalancerIPs": "192.0.2.9" } } },
    }),
  };

  beforeAll(async () => {
    plane = await ControlPlane.start(async ({ directory }) => {
      for (const [group, token] of Object.entries(groupTokens))
        appendFileSync(join(directory, "tokens.csv"), `${token},member-of-${group},${group},${group}\n`);
    });
    await plane.audit.intend(/^support-viewer patch services\/cart: 403/);
    await installDefinitions(plane);
    await plane.kubectl("create", "-f", `${root}/k8s/manifests/base/console_roles.yaml`);
    await plane.apply(pool("first", "192.0.2.0/28"));
    await plane.kubectl("create", "namespace", "shop");
    await plane.kubectl("-n", "shop", "create", "service", "loadbalancer", "cart", "--tcp=80");
    await createService(plane, "payroll");
    controller = await runController({
      ...{ kubeconfig: plane.kubeconfig, namespace, logLevel, version: "test", loadBalancerClass: "" },
      ...{ hostname: "127.0.0.1", port: 0, podName: "controller" },
    });
    await eventually("payroll has an address", () => addressOf(plane, "payroll"));
    await eventually("cart has an address", async () => (await storedCart()).includes('"ingress"'));
    await shell(block("Let a team make changes"));
    admin = await eventually("the administrator logs in", () => logIn(groupTokens["network-team"]));
  });
  afterAll(async () => {
    await controller?.stop();
    await plane?.[Symbol.asyncDispose]();
  });

  test("an administrator has the button and the change that the viewers must not have", async () => {
    expect((await admin.open("/services/shop/cart")).text).toContain("Keep this address");
    expect((await admin.open("/preview", pin)).status).toBe(200);
  });

  test.each([
    ["For a group", "support", "everything"],
    ["For a group", "shop-team", "its namespace"],
    ["For a ServiceAccount", "support-viewer", "everything"],
    ["For a ServiceAccount", "shop-viewer", "its namespace"],
  ])("%s: %s sees %s and changes nothing, until the access is revoked", async (heading, name, scope) => {
    const printed = await shell(block(heading, name));
    const token = groupTokens[name] ?? printed.trim().split("\n").at(-1);
    const viewer = await eventually("the viewer logs in", () => logIn(token));

    const seesEverything = scope === "everything";
    const { text } = await viewer.open("/services");
    expect([text.includes("cart"), text.includes("payroll")]).toEqual([true, seesEverything]);
    for (const path of ["/pools/first", "/speakers", "/bgp", "/api/v1/pools"])
      expect((await viewer.request(path)).status, path).toBe(seesEverything ? 200 : 403);

    const page = await viewer.open("/services/shop/cart");
    expect(page.status).toBe(200);
    expect(page.text).not.toContain("Keep this address");
    expect((await viewer.open("/apply", pin)).status).toBe(403);
    expect(await storedCart()).not.toContain("loadBalancerIPs");

    await shell(block("Revoke the access"));
    await eventually("the login is refused", () =>
      logIn(token).then(
        () => false,
        (error: Error) => /answered with 40[13]/.test(error.message),
      ),
    );
  });

  test("kubectl confirms that the team may list Services, and may not change them", async () => {
    await shell(block("For a group", "shop-team"));
    const { stdout } = await run(["bash", "-c", block("Verify")], { env: plane.env });
    expect(stdout).toBe("yes\nno\nno\n");
  });
});
