/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import * as v from "valibot";
import { safeModeName } from "#core/cluster/mod.ts";
import { isSameOutcome } from "#core/report/mod.ts";
import type { Refusal, SafeModePreview } from "../ports.ts";
import { OwnerNote, PreviewPage } from "../views/actions/preview.tsx";
import { RefusalPage } from "../views/actions/refusal.tsx";
import { safeModePath } from "../views/paths.ts";
import { t } from "../views/reader.ts";
import { SafeModeCommand, SafeModeRegion, SafeModeScope } from "../views/safe_mode/page.tsx";
import { type ConsoleEnv, type PageContext, tokenOf, userOf } from "./context.ts";
import { notUnderstood } from "./forms.ts";
import { refusalStatuses, show, showRegion } from "./show.tsx";

const request = v.object({
  isOn: v.pipe(
    v.picklist(["true", "false"]),
    v.transform((text) => text === "true"),
  ),
  /** The outcome of the preview that the user has confirmed. Without it, the request asks for the preview. */
  outcome: v.optional(v.string()),
  /** Asks for the preview once more, although the form has an outcome. */
  again: v.optional(v.string()),
});

/** The page about safe mode. Its button leads to a preview and then to the write, both with the token of the logged-in user. */
export const safeModeRoutes = new Hono<ConsoleEnv>();

safeModeRoutes.get(safeModePath, (c) => {
  const { safeMode } = c.var.port.overview();
  return showRegion(c, <SafeModeRegion safeMode={safeMode} />, {
    title: t("safeMode.title"),
    section: "diagnostics",
    crumbs: <a href="/diagnostics">{t("nav.diagnostics")}</a>,
  });
});

safeModeRoutes.post(safeModePath, async (c) => {
  const form = v.safeParse(request, await c.req.parseBody());
  if (!form.success) return await notUnderstood(c);
  const { isOn, again } = form.output;
  const outcome = again === undefined ? form.output.outcome : undefined;
  if (outcome !== undefined && c.var.port.isSafeMode() === isOn)
    return c.redirect(`${safeModePath}?done=already`, 303);
  const { actions } = c.var.features;
  const preview = await actions.previewSafeMode(tokenOf(c), isOn);
  if (!preview.ok) return await showRefusal(c, preview.refusal, isOn);
  if (outcome === undefined) return await showPreview(c, preview.value, false);
  if (!isSameOutcome(outcome, preview.value.outcome)) return await showPreview(c, preview.value, true);
  c.var.port.recordWriter?.("ConfigMap", safeModeName, userOf(c));
  const written = await actions.setSafeMode(tokenOf(c), isOn);
  if (!written.ok) return await showRefusal(c, written.refusal, isOn);
  return c.redirect(`${safeModePath}?done=replace`, 303);
});

function showPreview(c: PageContext, preview: SafeModePreview, isOutdated: boolean): Promise<Response> {
  const { isOn, outcome, owner } = preview;
  const action = t(isOn ? "safeMode.enter" : "safeMode.leave");
  const page = (
    <PreviewPage
      {...preview}
      {...{ action, isOutdated }}
      obstacle={owner && <OwnerNote owner={owner} hint="safeMode.owner" />}
      form={{ path: safeModePath, previewPath: safeModePath, fields: { isOn: String(isOn), outcome } }}
      back={safeModePath}
    >
      {isOn ? <SafeModeScope /> : <p>{t("safeMode.leave.hint")}</p>}
      <SafeModeCommand isOn={isOn} />
    </PreviewPage>
  );
  const status = isOutdated ? refusalStatuses.conflict : undefined;
  return show(c, page, { title: action, section: "diagnostics", status });
}

/** The command helps a user who has other credentials for kubectl. */
function showRefusal(c: PageContext, refusal: Refusal, isOn: boolean): Promise<Response> {
  const page = (
    <RefusalPage refusal={refusal} back={safeModePath}>
      <SafeModeCommand isOn={isOn} />
    </RefusalPage>
  );
  const status = refusalStatuses[refusal.code];
  return showRegion(c, page, { title: t("refused.title"), section: "diagnostics", status });
}
