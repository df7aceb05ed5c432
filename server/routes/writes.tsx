/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { compareNames } from "#core/cluster/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { isSameOutcome } from "#core/report/mod.ts";
import { actionName } from "../action_name.ts";
import { fieldsOfText, isSameObject } from "../editor/edit_text.ts";
import { type EditorView, emptyText, exampleService, isFormKind } from "../editor/fields.ts";
import type {
  ActionPort,
  Change,
  ConsolePort,
  ObjectName,
  Outcome,
  Preview,
  Refusal,
  StoredObject,
} from "../ports.ts";
import { AddressFormPage } from "../views/actions/address_form.tsx";
import { Diff } from "../views/actions/diff.tsx";
import { EditorPage } from "../views/actions/editor.tsx";
import { Playground, PlaygroundPage } from "../views/actions/playground.tsx";
import { OwnerNote, PreviewPage } from "../views/actions/preview.tsx";
import { RefusalPage } from "../views/actions/refusal.tsx";
import type { WriteOutcome } from "../views/layout.tsx";
import type { ConsoleSection } from "../views/navigation.tsx";
import { Code, Section } from "../views/parts/blocks.tsx";
import { objectPath } from "../views/paths.ts";
import { t } from "../views/reader.ts";
import {
  type AddressRequest,
  parseAddressRequest,
  parseReservationEnd,
  reserveChange,
  serviceChange,
  targetOfRequest,
  unreserveChange,
} from "./address_request.ts";
import {
  changeOf,
  type Draft,
  draftOf,
  type PlaygroundRequest,
  parseChange,
  parseDraft,
  parsePlayground,
  viewOf,
} from "./change.ts";
import { type ConsoleEnv, type PageContext, tokenOf, userOf } from "./context.ts";
import { notUnderstood } from "./forms.ts";
import { type ShownRefusal, withWriters } from "./other_writers.ts";
import { previousPage } from "./previous_page.ts";
import { pathAfterWrite } from "./result_page.ts";
import { RightsCache } from "./rights.ts";
import { refusalStatuses, show, showRegion } from "./show.tsx";

type Form = Record<string, unknown>;

/**
 * A form or button leads to a preview, which is a dry run on the API server, and then to the write. Both use the token
 * of the logged-in user. Cancel and every refusal lead back to the form, with its input.
 */
export function writeRoutes(port: ConsolePort, actions: ActionPort): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();

  const rights = new RightsCache(actions, () => port.now());
  // Also for the pages, whose routes follow.
  app.use(async (c, next) => {
    c.set("rights", rights.of(tokenOf(c)));
    await next();
  });

  app.get("/playground", (c) => showPlayground(c, { text: firstExample(c), nodes: "", view: "fields" }));
  app.post("/playground", async (c) => {
    const request = parsePlayground(await c.req.parseBody({ all: true }));
    return request ? await showPlayground(c, request) : await notUnderstood(c);
  });

  app.get("/configuration/new/:kind", (c) => {
    const kind = c.req.param("kind");
    return isFormKind(kind)
      ? showEditor(c, { kind, text: emptyText(kind) }, { view: "fields" })
      : c.notFound();
  });

  app.get("/configuration/edit/:kind/:name", async (c) => {
    const { kind, name } = c.req.param();
    if (!isFormKind(kind)) return c.notFound();
    const stored = await actions.read(tokenOf(c), { kind, name });
    if (!stored.ok) return await showRefusal(c, withWriters(stored.refusal, { kind, name }, c.var.port));
    const { text, opened } = stored.value;
    return await showEditor(c, { kind, name, text, opened }, { view: "fields", stored: stored.value });
  });

  /** The editor again, in its other view or in another language. */
  app.post("/draft", async (c) => {
    const form = await c.req.parseBody({ all: true });
    const draft = parseDraft(form);
    return draft ? await showEditor(c, draft, { view: viewOf(form) }) : await notUnderstood(c);
  });

  app.on("POST", ["/preview", "/reserve"], async (c) => {
    const form = await c.req.parseBody({ all: true });
    const wanted = await wantedChange(c, form);
    if (!wanted) return await notUnderstood(c);
    const change = wanted.ok ? wanted.value : undefined;
    if (form.cancel !== undefined) return await showAgain(c, form, change, undefined);
    const tried = wanted.ok ? await actions.preview(tokenOf(c), wanted.value) : wanted;
    if (!tried.ok) return await showAgain(c, form, change, tried.refusal);
    return await showPreview(c, tried.value, form, { isOutdated: false });
  });

  app.post("/apply", async (c) => {
    const form = await c.req.parseBody();
    const change = parseChange(form.change);
    if (!change) return await notUnderstood(c);
    // The answer to the first attempt may have been lost, also by a controller that has restarted since.
    const isConfirmed = typeof form.outcome === "string";
    const changed = isConfirmed && (await actions.inEffect(tokenOf(c), change));
    if (changed) return c.redirect(`${pathAfterWrite(changed, change.what, port)}?done=already`, 303);
    // A refusal comes again from the write.
    const again = isConfirmed ? await actions.preview(tokenOf(c), change) : undefined;
    const preview = again?.ok ? again.value : undefined;
    if (preview && !isSameOutcome(String(form.outcome), preview.outcome))
      return await showPreview(c, preview, form, { isOutdated: true });
    const done = await actions.apply(tokenOf(c), change, ({ kind, namespace, name }) =>
      port.recordWriter?.(kind, kind === "Service" ? `${namespace}/${name}` : name, userOf(c)),
    );
    if (!done.ok) return await showAgain(c, form, change, done.refusal);
    const usual = change.what === "patch" ? "replace" : change.what;
    const outcome: WriteOutcome =
      form.done === "probe" ? "probe" : preview?.isIneffective ? "ineffective" : usual;
    // The setup is not over until its test has passed.
    const origin = previousPage(c);
    if (origin?.startsWith("/setup/test?")) return c.redirect(`${origin}&done=${outcome}`, 303);
    const path = pathAfterWrite(done.value, preview?.isIneffective ? "ineffective" : change.what, port);
    return c.redirect(`${path}?done=${outcome}`, 303);
  });

  // Reload sends a GET, which cannot repeat a preview: start again at the configuration.
  app.on("GET", ["/preview", "/apply", "/draft", "/reserve"], (c) =>
    c.redirect("/configuration?done=gone", 303),
  );
  return app;
}

/** Undefined: the form is none of ours. */
async function wantedChange(c: PageContext, form: Form): Promise<Outcome<Change> | undefined> {
  const draft = parseDraft(form);
  const change = draft ? changeOf(draft) : parseChange(form.change);
  if (change) return { ok: true, value: change };
  const tried = form.kind === "Service" && parsePlayground(form);
  if (tried) return { ok: true, value: { what: "create", kind: "Service", text: tried.text } };
  const { actions } = c.var.features;
  const ended = parseReservationEnd(form);
  if (ended) {
    const pool = await actions.read(tokenOf(c), { kind: "IPAddressPool", name: ended.pool });
    return pool.ok ? { ok: true, value: unreserveChange(ended.endReservationOf, pool.value) } : pool;
  }
  const request = parseAddressRequest(form);
  if (!request) return undefined;
  if (!("pool" in request)) {
    const { addresses = [] } = c.var.port.service(request.namespace, request.service) ?? {};
    return { ok: true, value: serviceChange(request, addresses) };
  }
  const pool = await actions.read(tokenOf(c), targetOfRequest(request));
  return pool.ok ? reserveChange(request, pool.value) : pool;
}

/** What a preview passes on besides the change, to fill the form again. Undefined: a button led to it. */
function inputOf(form: Form): Record<string, string> | undefined {
  if (typeof form.nodes === "string") return { nodes: form.nodes, view: viewOf(form) };
  if (typeof form.kind === "string") return { kind: form.kind, view: viewOf(form) };
  return parseAddressRequest(form);
}

async function showPreview(
  c: PageContext,
  preview: Preview,
  form: Form,
  { isOutdated }: { isOutdated: boolean },
): Promise<Response> {
  const { target, change, outcome, owner, lines } = preview;
  const typed = inputOf(form);
  const ended = parseReservationEnd(form);
  const input = ended ? { pool: ended.pool, endReservationOf: ended.endReservationOf } : typed;
  const service =
    target.kind === "Service" ? c.var.port.service(target.namespace ?? "", target.name) : undefined;
  const name = actionName(preview, c.var.words, { input, held: service?.addresses });
  const isUndo = form.undo !== undefined;
  const action = isUndo ? t("action.undo", { action: name }) : name;
  const fields = { change: JSON.stringify(change), outcome, ...input, ...(isUndo && { undo: "true" }) };
  const isUnchanged = lines.every(({ is }) => is === "same");
  const isWritten = change.what === "create" || change.what === "replace";
  const origin = previousPage(c) ?? (change.what === "create" ? "/configuration" : objectPath(target));
  const page = (
    <PreviewPage
      {...preview}
      {...{ action, isOutdated, isUnchanged }}
      isDeletion={change.what === "delete"}
      obstacle={owner && <OwnerNote owner={owner} />}
      form={{ path: "/apply", previewPath: "/preview", fields }}
      back={typed ? undefined : origin}
    >
      {isUnchanged ? null : <Diff lines={lines} isOpen={isWritten && !owner} />}
      {owner && preview.text ? (
        <Section name="copy" title={t("preview.copy")}>
          <Code text={preview.text} />
        </Section>
      ) : null}
    </PreviewPage>
  );
  const status = isOutdated ? refusalStatuses.conflict : undefined;
  return await show(c, page, { title: action, section: sectionOf(target), status });
}

/** The form that the change came from. */
async function showAgain(
  c: PageContext,
  form: Form,
  change: Change | undefined,
  why: Refusal | undefined,
): Promise<Response> {
  const refusal =
    why && change && change.what !== "create" ? withWriters(why, change.target, c.var.port) : why;
  const request = parseAddressRequest(form);
  if (request) return await showAddressForm(c, request, refusal);
  const view = viewOf(form);
  if (change?.what === "create" && typeof form.nodes === "string")
    return await showPlayground(c, { text: change.text, nodes: form.nodes, view }, refusal);
  const draft = change && form.kind !== undefined ? draftOf(change) : undefined;
  if (draft)
    return await showEditor(c, { ...draft, opened: refusal?.opened ?? draft.opened }, { view, refusal });
  return await (refusal ? showRefusal(c, refusal, change) : notUnderstood(c));
}

interface EditorState {
  view: EditorView;
  refusal?: ShownRefusal;
  /** Set if the request has just read the object. */
  stored?: StoredObject;
}

async function showEditor(c: PageContext, draft: Draft, state: EditorState): Promise<Response> {
  const { kind, name, text } = draft;
  const { view, refusal } = state;
  const stored = state.stored ?? (refusal ? undefined : await storedOf(c, draft));
  const page = (
    <EditorPage
      {...draft}
      {...{ view, refusal }}
      owner={stored?.owner}
      parsed={fieldsOfText(text, kind)}
      isUnsaved={!isSameObject(text, name === undefined ? emptyText(kind) : stored?.text)}
      objects={c.var.features.actions.objects()}
    />
  );
  const status = refusal && refusalStatuses[refusal.code];
  return await show(c, page, { title: name ?? kind, section: "configuration", status, hasInput: true });
}

async function storedOf(c: PageContext, { kind, name }: Draft): Promise<StoredObject | undefined> {
  if (name === undefined) return undefined;
  const stored = await c.var.features.actions.read(tokenOf(c), { kind, name });
  return stored.ok ? stored.value : undefined;
}

async function showAddressForm(
  c: PageContext,
  request: AddressRequest,
  refusal: ShownRefusal | undefined,
): Promise<Response> {
  const target = targetOfRequest(request);
  const { namespace = "", name } = target;
  const isSeen = c.var.port.service(namespace, name) !== undefined;
  const pools = isSeen ? c.var.features.actions.poolsFor(namespace, name).sort(compareNames) : [];
  const isOfNode = "action" in request && request.action === "prefer";
  const choices = isOfNode ? c.var.port.speakers().map(({ node }) => node) : pools;
  return await show(c, <AddressFormPage request={request} choices={choices} refusal={refusal} />, {
    title: name,
    section: sectionOf(target),
    status: refusal && refusalStatuses[refusal.code],
  });
}

async function showRefusal(c: PageContext, refusal: ShownRefusal, change?: Change): Promise<Response> {
  return await showRegion(c, <RefusalPage refusal={refusal} change={change} />, {
    title: t(refusal.code === "away" ? "refused.awayTitle" : "refused.title"),
    status: refusalStatuses[refusal.code],
  });
}

function sectionOf({ kind }: ObjectName): ConsoleSection {
  if (kind === "Service") return "services";
  return kind === "Node" ? "speakers" : "configuration";
}

/** The playground. `refused`: why the Service was not created. */
async function showPlayground(
  c: PageContext,
  { text, nodes, view }: PlaygroundRequest,
  refused?: Refusal,
): Promise<Response> {
  const podNodes = [...new Set(nodes.split(/[\s,]+/).filter(Boolean))];
  const outcome = await c.var.features.actions.tryService(text, podNodes);
  const { session } = c.var;
  const namespaces = session?.identity.namespaces;
  const isForeign = outcome.ok && namespaces?.includes(outcome.value.service.namespace) === false;
  const tried = outcome.ok && !isForeign ? outcome.value : undefined;
  const refusal = isForeign ? foreign(namespaces) : outcome.ok ? refused : outcome.refusal;
  const objects = (tried?.pools ?? []).map((name) => ({ kind: "IPAddressPool", name }) as const);
  const isUnsaved = !isSameObject(text, firstExample(c));
  const parsed = fieldsOfText(text, "Service");
  const props = { text, parsed, view, isUnsaved, podNodes, tried, objects, refusal };
  return await show(c, <PlaygroundPage {...props} />, {
    title: t("playground.title"),
    section: "services",
    hasInput: true,
    fragment: <Playground {...props} />,
  });
}

/** A tenant may try a Service only in its own namespaces. */
function firstExample(c: PageContext): string {
  return exampleService(c.var.session?.identity.namespaces?.[0]);
}

function foreign(namespaces: readonly string[]): Refusal {
  const why = reason("text.foreign-namespace", { namespaces: namespaces.join(", ") });
  return { code: "forbidden", message: "", faults: [{ path: "metadata.namespace", why }] };
}
