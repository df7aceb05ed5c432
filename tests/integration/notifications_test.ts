/** The controller's messages about incidents, with a receiver on loopback. */
import { afterEach, beforeEach, expect, test } from "bun:test";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Notifier } from "#controller/notifications/mod.ts";
import { TestCluster as MadeUpCluster } from "#core/cluster/testing/mod.ts";
import { emptyRecord } from "#core/incidents/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { overview } from "#core/report/mod.ts";
import { keptLog, ManualClock } from "#k8s/testing/mod.ts";
import { FormClient } from "../console/form_client.ts";
import { eventually } from "../support/eventually.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { TestCluster } from "./controller_support.ts";

const secret = "T0kenOfTheHook";
let folder: string;
let urlFile: string;
let receiver: Bun.Server<undefined>;
let received: object[];
let answers: ResponseInit[];
let ended: AbortController;

beforeEach(() => {
  [received, answers, ended] = [[], [], new AbortController()];
  receiver = Bun.serve({
    ...{ hostname: "127.0.0.1", port: 0 },
    async fetch(request) {
      received.push(await request.json());
      return new Response(`answer to ${request.url}`, answers.shift());
    },
  });
  folder = temporaryDirectory("notifications");
  urlFile = join(folder, "url");
  writeFileSync(urlFile, `${receiver.url}hooks/${secret}\n`);
});
afterEach(async () => {
  ended.abort();
  await receiver.stop(true);
  rmSync(folder, { recursive: true });
});

/** A controller that has seen shop/web down for a minute. Its clock advances only while a test waits. */
function start({ leads = true, options = {}, selector = "app=web" } = {}) {
  const [clock, log, cluster] = [new ManualClock(), keptLog(), new MadeUpCluster().configure()];
  const why = reason("endpoints.not-ready", { namespace: "shop", selector });
  const times = { startedAt: clock.now() - 60_000, endedAt: Infinity };
  const outage = {
    service: "shop/web",
    code: "announce.no-endpoints",
    why,
    about: "Service/shop/web",
    ...times,
  };
  const context = { clock, log, loop: cluster, options, leadership: { leads }, signal: ended.signal };
  const record = { ...emptyRecord, outages: [outage] };
  new Notifier({ ...context, spawn: (task) => task }, urlFile, () => ({ ...record }));
  const until = (what: string, isTrue: () => unknown) =>
    eventually(what, () => clock.advance(1_000).then(isTrue), 20_000, 5);
  const problem = () => overview(cluster.state).problems.find(({ code }) => code === "notifications.failing");
  return { clock, log, cluster, until, problem, context, record };
}

test("a message has the cause, the Service, the remedy and a link, and mentions nobody", async () => {
  const options = { consoleUrl: "https://lb.example.net/" };
  await start({ options, selector: "app=<!channel>@everyone" }).until("a message", () => received[0]);
  const [{ text, incident, url }] = received;
  expect(received).toMatchObject([{ status: "started", services: ["shop/web"], serviceCount: 1 }]);
  expect(url).toBe(`https://lb.example.net/incidents/${incident}`);
  expect(text).toMatch(/shop\/web.*down.*Remedy: .*everyone.*https:/s);
  expect(text).not.toMatch(/[@<]/);
});

test("a message can be in Korean", async () => {
  await start({ options: { notificationLanguage: "ko" } }).until("a message", () => received[0]);
  expect(received[0].text).toStartWith("metallb-ts: 장애가 시작되었습니다.");
});

test("a standby sends only while the API server is away", async () => {
  const { clock, cluster, until } = start({ leads: false });
  await clock.advance(20_000);
  await Bun.sleep(100);
  expect(received).toEqual([]);
  cluster.send({ type: "contact", contact: { api: { connected: false, since: 0 }, denials: [] } });
  await until("a message", () => received[0]);
});

test("a controller that leads again does not repeat the end that the other leader has told", async () => {
  const { clock, until, context, record } = start();
  await until("a message", () => received[0]);
  context.leadership.leads = false;
  Object.assign(record, { outages: [] });
  await clock.advance(600_000);
  context.leadership.leads = true;
  await clock.advance(20_000);
  await Bun.sleep(100);
  expect(received).toHaveLength(1);
});

test("a message is sent again with its ID after the time that the receiver asks for", async () => {
  answers.push({ status: 429, headers: { "Retry-After": "50" } });
  const { clock, until } = start();
  const startedAt = clock.steady();
  await until("the second attempt", () => received[1]);
  expect(clock.steady() - startedAt).toBeGreaterThan(50_000);
  expect(received[1]).toEqual(received[0]);
});

test("a receiver that refuses is a problem, which does not have the URL", async () => {
  answers.push({ status: 404 });
  const { until, problem, log } = start();
  await until("the problem", problem);
  expect(problem().text).toStartWith("HTTP 404 answer to");
  expect(JSON.stringify([problem(), log])).not.toContain(secret);
  expect(received).toHaveLength(1);
});

test("a missing Secret is a problem until it exists", async () => {
  rmSync(urlFile);
  const { until, problem } = start();
  await until("the problem", problem);
  writeFileSync(urlFile, receiver.url.href);
  await until("the message and no problem", () => received[0] && !problem());
});

test("the console sends a test message, and shows the answer", async () => {
  const cluster = await TestCluster.start();
  try {
    const { port } = await cluster.startController("", { notificationUrlFile: urlFile });
    cluster.api.addToken("admin", { username: "admin", groups: ["system:masters"] });
    const admin = await FormClient.login(`http://127.0.0.1:${port}`, "admin");
    expect((await admin.open("/diagnostics")).text).toContain("Send a test message");
    const { text } = await admin.open("/diagnostics/notification", {});
    expect(text).toMatch(/The webhook has accepted the message. HTTP 200 answer to/);
    expect(text).not.toContain(secret);
    expect(received).toMatchObject([{ status: "test" }]);
  } finally {
    await cluster.stop();
  }
});
