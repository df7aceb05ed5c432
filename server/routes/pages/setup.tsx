/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import * as v from "valibot";
import { RateLimit } from "#core/rate/mod.ts";
import { normalized } from "#core/setup/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { RangeCheck, SetupPort } from "../../ports.ts";
import { keepOpen } from "../../serve.ts";
import { peerPath, setupPath } from "../../views/paths.ts";
import { t } from "../../views/reader.ts";
import { SetupPage, type SetupProps } from "../../views/setup/form.tsx";
import { RangeResult } from "../../views/setup/range_hint.tsx";
import { RouterTexts, TestPage } from "../../views/setup/test_result.tsx";
import { type ConsoleEnv, type PageContext, tokenOf, userOf } from "../context.ts";
import { keepPage } from "../overload.ts";
import { render, show, showMessage, showRegion } from "../show.tsx";

const text = v.optional(v.pipe(v.string(), v.trim(), v.maxLength(4_096)), "");
const protocol = v.fallback(v.picklist(["layer2", "bgp"]), "layer2");
const form = v.object({
  ...{ protocol, pool: text, addresses: text, peerAddress: text, peerASN: text, myASN: text },
  /** The addresses about which the user has been warned. */
  warned: text,
});

/** From the range for private use (RFC 6996). */
const suggestedPeer = { peerAddress: "", myASN: "64512", peerASN: "64513" };

/** From an empty cluster to a tested address in one step. */
export function setupPages(setup: SetupPort): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  const tests = new RateLimit<WallMs>({ capacity: 20, refillMs: 5_000, keysMax: 1_000 });
  const checks = new RateLimit<WallMs>({ capacity: 10, refillMs: 3_000, keysMax: 1_000 });

  app.get("/setup", async (c) => {
    const chosen = v.parse(protocol, c.req.query("protocol"));
    const mayCreate = await setup.mayCreate(tokenOf(c));
    const isLayer2 = chosen === "layer2";
    const suggestion = await setup.suggest({ mayAsk: mayCreate && isLayer2 });
    const addresses = isLayer2 ? (suggestion.range ?? "") : "";
    const request = {
      protocol: chosen,
      pool: suggestion.pool,
      addresses,
      ...suggestedPeer,
      ...suggestion.peer,
    };
    const check = suggestion.range === undefined ? undefined : { used: [], checkedBy: suggestion.checkedBy };
    return await showForm(c, { request, suggestion, check, mayCreate }, 200);
  });

  app.post("/setup", async (c) => {
    const read = v.safeParse(form, await c.req.parseBody());
    if (!read.success) return await refuse(c, 422, t("refused.form"));
    const request = normalized(read.output);
    const plan = setup.plan(request);
    const shown = { request, plan, suggestion: await setup.suggest({ mayAsk: false }), mayCreate: true };
    if (plan.issues.length > 0 || plan.taken.length > 0) return await showForm(c, shown, 422);
    keepOpen(c);
    if (read.output.warned !== request.addresses) {
      const isNewAtLayer2 = request.protocol === "layer2" && plan.objects.length > 0;
      const check = isNewAtLayer2 ? await checkTyped(c, request.addresses) : undefined;
      if (plan.warnings.length > 0 || check?.used.length) return await showForm(c, { ...shown, check }, 422);
    }
    const failure = await setup.create(tokenOf(c), userOf(c), plan.objects);
    if (failure) return await showForm(c, { ...shown, failure }, 422);
    return await runTest(c, request.pool);
  });

  app.post("/setup/check", async (c) => {
    const read = v.safeParse(form, await c.req.parseBody());
    if (!read.success) return await refuse(c, 422, t("refused.form"));
    const request = normalized(read.output);
    const { why } = setup.plan(request).issues.find(({ field }) => field === "addresses") ?? {};
    const check = why ? undefined : await checkTyped(c, request.addresses);
    return c.html(render(c, <RangeResult range={request.addresses} check={check} whyInvalid={why} />));
  });

  async function checkTyped(c: PageContext, addresses: string): Promise<RangeCheck> {
    const mayAsk = (await setup.mayCreate(tokenOf(c))) && checks.take(userOf(c), c.var.port.now()) === 0;
    return mayAsk ? await setup.check(addresses) : { used: [] };
  }

  app.post("/setup/test", async (c) => {
    const read = v.safeParse(form, await c.req.parseBody());
    if (!read.success) return await refuse(c, 422, t("refused.form"));
    return await runTest(c, read.output.pool);
  });

  async function runTest(c: PageContext, pool: string): Promise<Response> {
    const { port } = c.var;
    if (!(await setup.mayCreate(tokenOf(c)))) return await refuse(c, 403, t("setup.forbidden"));
    const seconds = Math.ceil(tests.take(userOf(c), port.now()) / 1_000);
    if (seconds > 0) return await refuse(c, 429, t("probe.limited", { seconds }));
    keepOpen(c);
    await setup.test(tokenOf(c), pool);
    return c.redirect(`/setup/test?pool=${encodeURIComponent(pool)}`, 303);
  }

  app.get("/setup/test", async (c) => {
    const { port } = c.var;
    const pool = c.req.query("pool") ?? "";
    if (!port.pool(pool)) return await refuse(c, 404, t("setup.noPool", { pool }));
    const routers = setup.routerSides(pool);
    const problems = port
      .overview()
      .problems.filter(
        ({ about }) => about?.kind === "BGPPeer" && routers.some(({ peer }) => peer === about.name),
      );
    const props = { pool, test: setup.lastTest(pool), routers, problems };
    return await showRegion(c, <TestPage {...props} />, {
      title: t("setup.testTitle", { pool }),
      section: "setup",
    });
  });

  app.get("/setup/routers/:peer", (c) => {
    const peer = c.req.param("peer");
    const side = setup.routerSide(peer);
    const title = t("router.title", { peer });
    if (!side) return showMessage(c, 404, title, t("router.none"), "bgp");
    const crumbs = <a href={peerPath(peer)}>{peer}</a>;
    return showRegion(c, <RouterTexts side={side} />, { title, section: "bgp", crumbs });
  });
  return app;
}

async function showForm(c: PageContext, props: SetupProps, status: 200 | 422): Promise<Response> {
  // Back and a change of the language must lead to the same variant of the form.
  if (c.req.method === "POST") c.header("HX-Replace-Url", setupPath(props.request.protocol));
  return await show(c, <SetupPage {...props} />, {
    title: t("setup.title"),
    section: "setup",
    status,
    hasInput: true,
  });
}

async function refuse(c: PageContext, status: 403 | 404 | 422 | 429, sentence: string): Promise<Response> {
  if (c.req.method === "POST") keepPage(c, sentence);
  return await showMessage(c, status, t("setup.title"), sentence, "setup");
}
