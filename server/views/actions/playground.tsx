/** @jsxImportSource hono/jsx */

import type { TriedRoute, TriedService } from "#core/report/mod.ts";
import type { Refusal } from "../../ports.ts";
import { serviceMark } from "../../service_state.ts";
import { AnnouncerList } from "../parts/announcers.tsx";
import { Crumb, Fact, Heading } from "../parts/blocks.tsx";
import { Mark, MarkedNotes, ServiceLink } from "../parts/inline.tsx";
import { ReasonList } from "../parts/reason_list.tsx";
import { column, ListTable } from "../parts/table.tsx";
import { PathView } from "../path_view.tsx";
import { poolPath } from "../paths.ts";
import { may, t, words } from "../reader.ts";
import { Editor, type EditorProps } from "./editor.tsx";

export interface PlaygroundProps
  extends Pick<EditorProps, "text" | "parsed" | "view" | "isUnsaved" | "objects"> {
  /** Names of nodes as typed. */
  podNodes: readonly string[];
  /** Undefined: the text is invalid, and `refusal` has the reason. */
  tried: TriedService | undefined;
  refusal?: Refusal;
}

export function PlaygroundPage(props: PlaygroundProps) {
  return (
    <>
      <Crumb href="/services" label={t("nav.services")} />
      <Heading title={t("playground.title")} />
      <p class="lead">{t("playground.hint")}</p>
      <Playground {...props} />
    </>
  );
}

/** A Service that is not created, and above it the result it would have, updated with each edit. */
export function Playground({ podNodes, tried, ...edited }: PlaygroundProps) {
  return (
    <div id="playground" class="stack">
      <Outcome tried={tried} />
      <Editor kind="Service" {...edited}>
        <div class="field">
          <label for="pod-nodes">{t("playground.podNodes")}</label>
          <input
            id="pod-nodes"
            name="nodes"
            type="text"
            value={podNodes.join(", ")}
            placeholder={t("playground.everyNode")}
            aria-describedby="pod-nodes-help"
          />
          <p id="pod-nodes-help" class="help">
            {t("help.podNodes")}
          </p>
        </div>
      </Editor>
    </div>
  );
}

function Outcome({ tried }: Pick<PlaygroundProps, "tried">) {
  if (!tried) return null;
  const { service, exists, backups, routes, sharedWith, warnings } = tried;
  const { namespace, name, addresses, pool, announcers, pending, refusals } = service;
  return (
    <section id="outcome" aria-labelledby="outcome-title">
      <div class="title">
        <h2 id="outcome-title">{t("playground.outcome", { service: `${namespace}/${name}` })}</h2>
        {exists ? (
          <ServiceLink service={`${namespace}/${name}`} />
        ) : (
          <CreateButton namespace={namespace} name={name} />
        )}
      </div>
      <dl class="facts">
        <Fact name={t("column.state")}>
          <span role="status">
            <Mark {...serviceMark(service, words)} />
          </span>
        </Fact>
        <Fact name={t("column.address")} kind="address">
          {addresses.join(", ") || "–"}
        </Fact>
        <Fact name={t("column.pool")}>{pool === undefined ? "–" : <a href={poolPath(pool)}>{pool}</a>}</Fact>
        <Fact name={t("column.announcer")}>
          <AnnouncerList announcers={announcers} />
          {backups[0] === undefined ? null : (
            <div class="muted">{t("layer2.backup", { node: backups[0] })}</div>
          )}
        </Fact>
        {sharedWith.length === 0 ? null : (
          <Fact name={t("playground.sharedWith")}>{sharedWith.slice(0, sharedShownMax).join(", ")}</Fact>
        )}
      </dl>
      {pending === undefined ? null : (
        <div class="calm">
          <ReasonList why={pending} refusals={refusals} />
        </div>
      )}
      <MarkedNotes notes={warnings.map((why) => ["warning", t("severity.warning"), words.reason(why)])} />
      <Routes routes={routes} />
      <details class="calm">
        <summary>{t("playground.why")}</summary>
        <PathView trace={service.trace} />
      </details>
    </section>
  );
}

/**
 * The button submits the editor's form, because the user may have typed since this result was shown. Enter in a field triggers a form's
 * first submit button. A hidden button therefore comes first, which updates the result and creates no Service.
 */
function CreateButton({ namespace, name }: { namespace: string; name: string }) {
  if (!may("create", { kind: "Service", namespace, name })) return null;
  const ofEditor = { type: "submit", form: "editor" } as const;
  return (
    <>
      <button {...ofEditor} hidden />
      <button {...ofEditor} id="create-service" formaction="/preview">
        {t("playground.create")}
      </button>
    </>
  );
}

const sharedShownMax = 5;
const namesShownMax = 4;

function Routes({ routes }: { routes: readonly TriedRoute[] }) {
  const names = (all: readonly string[]) =>
    all.length <= namesShownMax
      ? all.join(", ")
      : `${all.slice(0, namesShownMax).join(", ")} ${t("policies.more", { count: all.length - namesShownMax })}`;
  return (
    <ListTable<TriedRoute>
      caption={t("playground.routes")}
      rows={routes}
      columns={[
        column.addressHeader(t("playground.route"), 14, ({ prefix }) => prefix),
        column.long(t("playground.from"), "rest", ({ nodes }) => names(nodes)),
        column.long(t("playground.to"), "rest", ({ peers }) => names(peers) || "–"),
        column.long(t("path.advertisement"), 17, ({ advertisement, communities, localPref }) => (
          <>
            {advertisement}
            {communities.length === 0 ? null : <div class="address">{communities.join(", ")}</div>}
            {localPref === undefined ? null : (
              <div class="muted">{t("playground.localPref", { value: localPref })}</div>
            )}
          </>
        )),
      ]}
    />
  );
}
