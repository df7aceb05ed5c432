/** @jsxImportSource hono/jsx */

import { type Context, Hono } from "hono";
import { reason } from "#core/reason/mod.ts";
import type { Effects, ServiceTrial } from "#core/report/mod.ts";
import { targetOf } from "../editor/edit_text.ts";
import { emptyText, exampleService, isFormKind } from "../editor/fields.ts";
import type { ActionPort, Change, ConsolePort, ObjectName, Refusal } from "../ports.ts";
import { Editor, EditorPage } from "../views/actions/editor.tsx";
import { NodeFailurePage } from "../views/actions/node_failure.tsx";
import { Playground, PlaygroundPage } from "../views/actions/playground.tsx";
import { PreviewPage } from "../views/actions/preview.tsx";
import type { ConsoleSection } from "../views/frame.ts";
import { objectPath } from "../views/paths.ts";
import {
  changeOf,
  type Draft,
  parseChange,
  parseDraft,
  parseReservation,
  parseServiceAction,
  parseTrial,
  reserveChange,
  type TrialRequest,
} from "./change.ts";
import type { ConsoleEnv } from "./context.ts";
import { RightsCache } from "./rights.ts";
import { render, show, showMessage } from "./show.tsx";

const statuses = {
  unauthenticated: 401,
  forbidden: 403,
  missing: 404,
  conflict: 409,
  invalid: 422,
  away: 503,
} as const;

/**
 * Writes: a form or button leads to a preview, which is a dry run on the API server, and then to the write. Both use
 * the token of the logged-in user.
 */
export function actionRoutes(port: ConsolePort, actions: ActionPort): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  const rights = new RightsCache(actions, () => port.now());
  // Also for the pages, whose routes follow.
  app.use(async (c, next) => {
    c.set("rights", rights.of(tokenOf(c)));
    await next();
  });

  app.get("/configuration/new/:kind", (c) => {
    const kind = c.req.param("kind");
    return isFormKind(kind) ? showEditor(c, { kind, text: emptyText(kind) }) : c.notFound();
  });

  app.get("/configuration/edit/:kind/:name", async (c) => {
    const { kind, name } = c.req.param();
    if (!isFormKind(kind)) return c.notFound();
    const stored = await actions.read(tokenOf(c), { kind, name });
    if (!stored.ok) return await refuse(c, stored.refusal);
    const { text, owner } = stored.value;
    return await showEditor(c, { kind, name, text }, owner && { owner });
  });

  /** The editor again, with its other half updated from the edited one. */
  app.post("/draft", async (c) => {
    const draft = parseDraft(await c.req.parseBody({ all: true }));
    if (!draft) return await notUnderstood(c);
    return c.html(
      await render(c, () => <Editor {...draft} objects={actions.objects()} words={c.var.words} />),
    );
  });

  app.post("/preview", async (c) => {
    const form = await c.req.parseBody({ all: true });
    const draft = parseDraft(form);
    const change = draft ? changeOf(draft) : (parseChange(form.change) ?? parseServiceAction(form));
    if (!change) return await notUnderstood(c);
    return await showPreview(c, change, draft);
  });

  async function showPreview(c: Context<ConsoleEnv>, change: Change, draft?: Draft): Promise<Response> {
    const tried = await actions.preview(tokenOf(c), change);
    const { words } = c.var;
    if (!tried.ok) {
      const { code, message } = tried.refusal;
      const isEditors = draft && (code === "invalid" || code === "conflict");
      return isEditors ? await showEditor(c, draft, { error: message }) : await refuse(c, tried.refusal);
    }
    const { target, effects } = tried.value;
    const preview = { ...tried.value, effects: visibleEffects(effects, c.var.session?.identity.namespaces) };
    return await show(c, {
      title: `${target.kind} ${target.name}`,
      section: sectionOf(target),
      page: () => <PreviewPage change={change} preview={preview} words={words} />,
    });
  }

  /** Reserves an address for a Service that does not exist yet, in the pool's annotation. */
  app.post("/reserve", async (c) => {
    const reservation = parseReservation(await c.req.parseBody());
    const pool = reservation && port.pool(reservation.pool);
    if (!reservation || !pool) return await notUnderstood(c);
    return await showPreview(c, reserveChange(reservation, pool.policies));
  });

  app.post("/apply", async (c) => {
    const { change: json, version } = await c.req.parseBody();
    const change = parseChange(json);
    if (!change) return await notUnderstood(c);
    const { kind, namespace, name } = targetOf(change);
    port.recordWriter?.(
      kind,
      kind === "Service" ? `${namespace}/${name}` : name,
      c.var.session?.identity.username ?? "",
    );
    const done = await actions.apply(tokenOf(c), change, typeof version === "string" ? version : undefined);
    if (!done.ok) return await refuse(c, done.refusal);
    return c.redirect(pathAfterWrite(done.value, change.what), 303);
  });

  app.get("/playground", (c) => showTrial(c, { text: exampleService, podNodes: [] }));
  app.post("/playground", async (c) => {
    const trial = parseTrial(await c.req.parseBody({ all: true }));
    return trial ? await showTrial(c, trial) : await notUnderstood(c);
  });

  async function showTrial(c: Context<ConsoleEnv>, { text, podNodes }: TrialRequest): Promise<Response> {
    const tried = await actions.tryService(text, podNodes);
    const { words, session } = c.var;
    const { t } = words;
    const namespaces = session?.identity.namespaces;
    const isForeign = tried.ok && namespaces?.includes(tried.value.service.namespace) === false;
    const trial = tried.ok && !isForeign ? visibleTrial(tried.value, namespaces) : undefined;
    const error = isForeign
      ? t("trial.foreign", { namespaces: namespaces.join(", ") })
      : tried.ok
        ? undefined
        : tried.refusal.message;
    const objects = actions.objects().filter(({ kind }) => kind === "IPAddressPool");
    const props = { text, podNodes, trial, objects, words, error };
    return await show(c, {
      title: t("trial.title"),
      section: "services",
      page: () => <PlaygroundPage {...props} />,
      fragment: () => <Playground {...props} />,
    });
  }

  app.get("/speakers/:node/failure", async (c) => {
    const node = c.req.param("node");
    if (!port.speaker?.(node)) return c.notFound();
    const props = { node, failure: await actions.nodeFailure(node), words: c.var.words };
    return await show(c, {
      title: c.var.words.t("failure.title", { node }),
      section: "speakers",
      page: () => <NodeFailurePage {...props} />,
    });
  });

  // Reload and Back send a GET, which cannot repeat a preview: start again at the configuration.
  for (const path of ["/preview", "/apply", "/draft", "/reserve"]) {
    app.get(path, (c) => c.redirect("/configuration", 303));
  }

  async function showEditor(
    c: Context<ConsoleEnv>,
    draft: Draft,
    more: { error?: string; owner?: Parameters<typeof EditorPage>[0]["owner"] } = {},
  ): Promise<Response> {
    const { words } = c.var;
    const { error, owner } = more;
    const props = {
      ...draft,
      error,
      owner,
      objects: actions.objects(),
      words,
    };
    return await show(c, {
      title: draft.name ?? draft.kind,
      section: "configuration",
      status: error === undefined ? 200 : 422,
      page: () => <EditorPage {...props} />,
    });
  }

  async function refuse(c: Context<ConsoleEnv>, { code, message }: Refusal): Promise<Response> {
    const { t } = c.var.words;
    const sentences = [t(`refused.${code}`), ...(message === "" ? [] : [message])];
    return await showMessage(c, { status: statuses[code], title: t("refused.title"), sentences });
  }

  async function notUnderstood(c: Context<ConsoleEnv>): Promise<Response> {
    const { t } = c.var.words;
    const sentences = [t("refused.form")];
    return await showMessage(c, { status: 422, title: t("refused.title"), sentences });
  }
  return app;
}

function sectionOf({ kind }: ObjectName): ConsoleSection {
  if (kind === "Service") return "services";
  return kind === "Node" ? "speakers" : "configuration";
}

/** Removes Services that the user may not see. */
function visibleEffects(effects: Effects, namespaces: readonly string[] | undefined): Effects {
  if (namespaces === undefined) return effects;
  const isOwn = ({ service }: { service: string }) => namespaces.includes(service.split("/")[0] ?? "");
  return {
    addresses: effects.addresses.filter(isOwn),
    announcers: effects.announcers.filter(isOwn),
    refused: effects.refused.filter(isOwn),
    ...{ sessions: [], routes: [], more: 0 },
    // The reasons name nodes, pools and peers of the whole cluster.
    unknown: effects.unknown.length > 0 ? [reason("predict.not-shown")] : [],
    isPartial: effects.isPartial,
  };
}

/** Removes other namespaces from the Services that share the address. */
function visibleTrial(trial: ServiceTrial, namespaces: readonly string[] | undefined): ServiceTrial {
  if (namespaces === undefined) return trial;
  const sharedWith = trial.sharedWith.filter((service) => namespaces.includes(service.split("/")[0] ?? ""));
  return { ...trial, sharedWith, warnings: [] };
}

function tokenOf(c: Context<ConsoleEnv>): string {
  return c.var.session?.token ?? "";
}

/** Where to go after the write: the object's page, or the list if the object is gone. */
function pathAfterWrite(target: ObjectName, what: Change["what"]): string {
  const lists: Partial<Record<ObjectName["kind"], string>> = {
    Service: "/services",
    IPAddressPool: "/pools",
  };
  const path = what === "delete" ? (lists[target.kind] ?? "/configuration") : objectPath(target);
  return `${path}?done=${what === "patch" ? "replace" : what}`;
}
