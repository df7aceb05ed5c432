import { afterEach, beforeEach, expect, test } from "bun:test";
import { sharedLogins } from "#controller/console/shared_logins.ts";
import { KubeError, resources } from "#k8s/mod.ts";
import { fastClock, keptLog } from "#k8s/testing/mod.ts";
import { type ApiServer, createApiServer } from "#sandbox/api_server/mod.ts";
import { eventually } from "../support/eventually.ts";
import { type Client, openConsole, seen } from "./client.ts";

const namespace = "metallb-system";
const secretName = "metallb-webhook-cert";
let api: ApiServer;
let ended: AbortController;

beforeEach(async () => {
  ended = new AbortController();
  api = createApiServer({ now: () => Date.now() });
  await api.client.create(resources.namespaces, { metadata: { name: namespace } });
});
afterEach(() => {
  ended.abort();
  api.close();
});

/** The console of a controller that has just started. `faultOf` gives the error with which a method of its client fails. */
function startController(faultOf: (method: string) => Error | undefined = () => undefined): Client {
  const client = new Proxy(api.client, {
    get:
      (real, method: string) =>
      (...given: unknown[]) => {
        const fault = faultOf(method);
        if (fault) throw fault;
        return real[method](...given);
      },
  });
  const clock = { ...fastClock(100), now: () => started.port.now() };
  const context = { client, namespace, log: keptLog(), clock, signal: ended.signal };
  const started = openConsole(undefined, sharedLogins(context, secretName));
  return started;
}

/** Logs in as a new browser, and returns a copy of its cookies. */
async function logIn(controller: Client): Promise<string> {
  controller.jar.clear();
  await eventually("the key is stored", () =>
    api.client.get(resources.secrets, secretName, namespace).catch(() => false),
  );
  await controller.get("/pools", { Cookie: "metallb_session=waits-for-the-key" });
  await controller.logIn();
  return `metallb_session=${controller.jar.get("metallb_session")}`;
}

async function accepts(controller: Client, cookie: string): Promise<boolean> {
  return (await controller.get("/api/v1/pools", { Cookie: cookie })).status === 200;
}

test("a logout holds on the other controller and after a restart, and ends no other login", async () => {
  const [one, other] = [startController(), startController()];
  const [kept, cookie] = [await logIn(one), await logIn(one)];
  expect(await accepts(other, cookie)).toBe(true);
  expect((await one.post("/logout", {})).headers.get("Location")).toBe("/login");
  await eventually("the other controller refuses the cookie", async () => !(await accepts(other, cookie)));
  const restarted = startController();
  expect([await accepts(restarted, cookie), await accepts(restarted, kept)]).toEqual([false, true]);
});

test("logouts at the same moment on several controllers are all stored", async () => {
  const controllers = [startController(), startController(), startController()];
  const cookies = await Promise.all(controllers.map(logIn));
  const restartedAccepts = () => Promise.all(cookies.map((cookie) => accepts(startController(), cookie)));
  expect(await restartedAccepts()).toEqual([true, true, true]);
  await Promise.all(controllers.map((controller) => controller.post("/logout", {})));
  expect(await restartedAccepts()).toEqual([false, false, false]);
});

test("while the API server is away a logout says so, and is stored later", async () => {
  let fault: Error | undefined;
  const [one, other] = [startController(() => fault), startController()];
  const cookie = await logIn(one);
  fault = new Error("ECONNREFUSED");
  const next = (await one.post("/logout", {})).headers.get("Location");
  expect(seen(await (await one.get(next)).text())).toContain("has not stored the logout");
  expect([await accepts(one, cookie), await accepts(other, cookie)]).toEqual([false, true]);
  fault = undefined;
  await eventually("the other controller refuses the cookie", async () => !(await accepts(other, cookie)));
});

test("a controller that may not watch the logouts accepts only its own cookies", async () => {
  const cookie = await logIn(startController());
  const forbidden = new KubeError(403, "Forbidden", "no");
  const limited = startController((method) => (method === "pages" ? forbidden : undefined));
  expect([await accepts(limited, cookie), await accepts(limited, await logIn(limited))]).toEqual([
    false,
    true,
  ]);
});

test("a damaged record ends the logins", async () => {
  const cookie = await logIn(startController());
  const data = { "console.logouts": btoa("[{") };
  await api.client.patch(resources.secrets, { name: secretName, namespace }, "merge", { data });
  expect(await accepts(startController(), cookie)).toBe(false);
});
