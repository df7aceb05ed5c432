/** A preview, a write and its undo in Chromium, while a real API server lets the user's token expire. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout } from "bun:test";
import { join } from "node:path";
import { decode, sign } from "hono/jwt";
import type { Page } from "playwright-core";
import { type RunningController, runController } from "#controller/mod.ts";
import { noBrowser, test, useBrowser } from "../../console/browser.ts";
import { eventually } from "../../support/eventually.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { installDefinitions, logLevel, namespace, pool } from "./support.ts";

const lacking = ControlPlane.missing() ?? noBrowser;
setDefaultTimeout(180_000);
/** The API server accepts a token for this long after its time. */
const leewaySeconds = 60;

describe.skipIf(lacking !== undefined)(`an expiring token${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let plane: ControlPlane;
  let controller: RunningController;
  let page: Page;
  let key: string;
  const kubectl = async (line: string) => (await plane.kubectl(...line.split(" "))).trim();
  const storedRange = () =>
    kubectl(`get ipaddresspool first -n ${namespace} -o=jsonpath={.spec.addresses[0]}`);
  const press = (name: string) => page.getByRole("button", { name, exact: true }).first().click();

  useBrowser((opened) => {
    page = opened;
  });
  beforeAll(async () => {
    plane = await ControlPlane.start(async ({ directory }) => {
      key = await Bun.file(join(directory, "api.key")).text();
    });
    await installDefinitions(plane);
    await plane.apply(pool("first", "192.0.2.0/28"));
    await kubectl("create serviceaccount admin");
    await kubectl(
      "create clusterrolebinding admin --clusterrole=cluster-admin --serviceaccount=default:admin",
    );
    controller = await runController({
      ...{ kubeconfig: plane.kubeconfig, namespace, logLevel, version: "test", loadBalancerClass: "" },
      ...{ hostname: "127.0.0.1", port: 0, podName: "controller" },
    });
  });
  afterAll(async () => {
    await controller?.stop();
    await plane?.[Symbol.asyncDispose]();
  });

  /** The API server issues no token for less than ten minutes, so this one is signed again with the server's key. */
  async function tokenFor(seconds: number): Promise<string> {
    const { header, payload } = decode(await kubectl("create token admin"));
    const exp = Math.floor(Date.now() / 1_000) - leewaySeconds + seconds;
    return await sign({ ...payload, iat: exp - 600, nbf: exp - 600, exp }, key, header.alg);
  }

  test("keeps the preview, which is then written once and can be undone", async () => {
    const origin = `http://127.0.0.1:${controller.port}`;
    const token = await tokenFor(15);
    await page.goto(`${origin}/login?token=${token}`);
    await page.goto(`${origin}/configuration/edit/IPAddressPool/first`);
    await page.getByRole("textbox", { name: "Address ranges" }).fill("192.0.2.0/27");
    await press("Preview");
    await page.getByRole("button", { name: "Save pool first" }).waitFor();
    await plane.audit.intend(/: 401/);
    await eventually(
      "the token has expired",
      async () =>
        (await plane.tryKubectl(["--token", token, "get", "services"])).stderr.includes("logged in"),
      60_000,
      1_000,
    );

    await press("Save pool first");
    await page.getByText("Your login has expired").waitFor();
    expect(await storedRange()).toBe("192.0.2.0/28");
    await page.getByLabel("New token").fill(await kubectl("create token admin"));
    await press("Renew the login");
    await page.locator("#expired").waitFor({ state: "hidden" });
    await page.getByRole("button", { name: "Save pool first" }).dblclick();
    await page.getByRole("status").getByText("Saved").waitFor();
    expect(await storedRange()).toBe("192.0.2.0/27");

    await page.goto(`${origin}/history`);
    await press("Undo: IPAddressPool first");
    await press("Undo: Change addresses of pool first");
    await page.getByRole("status").getByText("Saved").waitFor();
    expect(await storedRange()).toBe("192.0.2.0/28");
  });
});
