/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import * as v from "valibot";
import { RateLimit } from "#core/rate/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { isSameOutcome } from "#core/report/mod.ts";
import { normalized, type SetupRequest } from "#core/setup/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { RangeCheck, SetupPort } from "../../ports.ts";
import { keepOpen } from "../../serve.ts";
import { peerPath, setupTestPath } from "../../views/paths.ts";
import { t } from "../../views/reader.ts";
import { SetupPage, type SetupProps } from "../../views/setup/form.tsx";
import { SetupPreviewPage } from "../../views/setup/preview.tsx";
import { RangeResult } from "../../views/setup/range_hint.tsx";
import { RouterTexts, TestPage } from "../../views/setup/test_result.tsx";
import { type ConsoleEnv, type PageContext, tokenOf, userOf } from "../context.ts";
import { keepPage } from "../overload.ts";
import { render, show, showMessage, showRegion } from "../show.tsx";

const text = v.optional(v.pipe(v.string(), v.trim(), v.maxLength(4_096)), "");
const protocol = v.fallback(v.picklist(["layer2", "bgp"]), "layer2");
const form = v.object({
  /** The addresses that the form has suggested. Asking the network for them again would take seconds. */
  suggested: text,

  protocol,
  pool: text,
  addresses: text,
  peerAddress: text,
  peerASN: text,
  myASN: text,
});

type TypedSetup = v.InferOutput<typeof form>;

/** From the range for private use (RFC 6996). */
const suggestedPeer = { peerAddress: "", myASN: "64512", peerASN: "64513" };

/** From an empty cluster to a tested address: a form, its preview, and the test. */
export function setupPages(setup: SetupPort): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  const tests = new RateLimit<WallMs>({ capacity: 20, refillMs: 5_000, keysMax: 1_000 });
  const checks = new RateLimit<WallMs>({ capacity: 10, refillMs: 3_000, keysMax: 1_000 });

  app.get("/setup", (c) => showForm(c, v.parse(protocol, c.req.query("protocol"))));

  /** The form again: for the other protocol, in another language, or after its preview was cancelled. */
  app.post("/setup/draft", async (c) => {
    const body = await c.req.parseBody();
    const read = v.safeParse(form, body);
    if (!read.success) return await refuse(c, 422, t("refused.form"));
    if (body.again !== undefined) return await previewOrCreate(c, read.output, undefined);
    return await showForm(c, v.parse(protocol, body.choice ?? body.protocol), read.output);
  });

  app.post("/setup", async (c) => {
    const body = await c.req.parseBody();
    const read = v.safeParse(form, body);
    if (!read.success) return await refuse(c, 422, t("refused.form"));
    return await previewOrCreate(c, read.output, body.outcome);
  });

  app.get("/setup/draft", (c) => c.redirect("/setup", 303));

  /** What the user has typed stays. The addresses that were suggested for layer 2 are of no use for BGP. */
  async function showForm(
    c: PageContext,
    chosen: SetupRequest["protocol"],
    typed?: TypedSetup,
    refused?: Pick<SetupProps, "plan" | "failure">,
  ): Promise<Response> {
    const mayCreate = refused !== undefined || (await setup.mayCreate(tokenOf(c)));
    const isSwitch = typed?.protocol !== chosen;
    const ownAddresses = typed?.addresses === typed?.suggested ? undefined : typed?.addresses;
    const mayAsk = mayCreate && chosen === "layer2" && isSwitch && !ownAddresses;
    const suggestion = await setup.suggest({ mayAsk });
    const fresh = chosen === "layer2" ? (suggestion.range ?? "") : "";
    const suggested = typed && !isSwitch ? typed.suggested : fresh;
    const start = {
      protocol: chosen,
      pool: suggestion.pool,
      ...suggestedPeer,
      ...suggestion.peer,
      suggested,
    };
    const request = { ...start, ...typed, protocol: chosen, suggested, addresses: ownAddresses ?? suggested };
    const isUnsaved = !Bun.deepEquals(request, { ...start, addresses: suggested });
    const isChecked = isSwitch && request.addresses === suggestion.range;
    const check = isChecked ? { used: [], checkedBy: suggestion.checkedBy } : undefined;
    const props = { request, suggestion, check, mayCreate, isUnsaved };
    const view = { title: t("setup.title"), section: "setup", hasInput: true } as const;
    return await show(c, <SetupPage {...props} {...refused} />, { ...view, status: refused && 422 });
  }

  /** `confirmed` is the outcome of the preview that the user has seen. */
  async function previewOrCreate(c: PageContext, typed: TypedSetup, confirmed: unknown): Promise<Response> {
    const request = normalized(typed);
    const plan = setup.plan(request);
    if (plan.issues.length > 0 || plan.taken.length > 0)
      return await showForm(c, typed.protocol, typed, { plan });
    // An earlier attempt has created everything, and its answer was lost.
    if (confirmed !== undefined && plan.objects.length === 0) return await runTest(c, request.pool);
    keepOpen(c);
    const preview = await setup.preview(tokenOf(c), plan.objects);
    if ("refusal" in preview) return await showForm(c, typed.protocol, typed, { failure: preview });
    if (typeof confirmed !== "string" || !isSameOutcome(confirmed, preview.outcome)) {
      const { used = [] } = request.protocol === "layer2" ? await checkTyped(c, request.addresses) : {};
      const inUse = used.length > 0 ? [reason("setup.addresses-used", { used: used.join(", ") })] : [];
      const props = {
        typed,
        preview,
        warnings: [...inUse, ...plan.warnings],
        isOutdated: confirmed !== undefined,
      };
      return await show(c, <SetupPreviewPage {...props} />, { title: t("setup.create"), section: "setup" });
    }
    const failure = await setup.create(tokenOf(c), userOf(c), plan.objects);
    return await (failure ? showForm(c, typed.protocol, typed, { failure }) : runTest(c, request.pool));
  }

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
    return c.redirect(setupTestPath(pool), 303);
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

async function refuse(c: PageContext, status: 403 | 404 | 422 | 429, sentence: string): Promise<Response> {
  if (c.req.method === "POST") keepPage(c, sentence);
  return await showMessage(c, status, t("setup.title"), sentence, "setup");
}
