/** @jsxImportSource hono/jsx */

import { nodeAnnotations } from "#core/config/mod.ts";
import { type AddressMove, type NodeEvent, type NodeOutcome, nodeEvents } from "#core/report/mod.ts";
import { annotate } from "../../ports.ts";
import { ChangeButton } from "../actions/change_button.tsx";
import { ShareEffects } from "../actions/effects.tsx";
import { regionLink, swapRegion } from "../hx.ts";
import { Lines } from "../parts/blocks.tsx";
import { Mark, Sentence, ServiceLink, SpeakerLink, type Tone } from "../parts/inline.tsx";
import { column, ListTable } from "../parts/table.tsx";
import { t, words } from "../reader.ts";

export interface WhatIf {
  node: string;
  event: NodeEvent;
  result: NodeOutcome;
}

interface FormProps {
  nodes: readonly string[];
  whatIf: WhatIf | undefined;
  regionId: string;
}

/** Plays the failure or the drain of a node on the map. */
export function WhatIfForm({ nodes, whatIf, regionId }: FormProps) {
  if (nodes.length === 0) return null;
  return (
    <form
      id="what-if"
      class="what-if"
      action="/#network"
      method="get"
      {...swapRegion("/", regionId)}
      hx-push-url="true"
    >
      <label for="what-if-node">{t("whatIf.label")}</label>
      <select id="what-if-node" name="node">
        {nodes.map((node) => (
          <option selected={node === whatIf?.node}>{node}</option>
        ))}
      </select>
      {nodeEvents.map((event) => (
        <button type="submit" name="if" value={event}>
          {t(`whatIf.${event}`)}
        </button>
      ))}
      {whatIf === undefined ? null : (
        <a class="button" {...regionLink("/", regionId)}>
          {t("whatIf.back")}
        </a>
      )}
    </form>
  );
}

/** The result in words, and where each address of the node would go. */
export function WhatIfResult({ whatIf }: { whatIf: WhatIf }) {
  const { node, event, result } = whatIf;
  const { moves, total, isPartial, markedPods = [] } = result;
  const drain = annotate({ kind: "Node", name: node }, nodeAnnotations.drain.patch("true"));
  return (
    <div class="calm verdicts">
      {verdicts(result).map(([tone, word]) => (
        <Mark tone={tone} word={word} />
      ))}
      <p class="muted">
        {t(`whatIf.hint.${event}`)} {isPartial ? t("effects.partial") : null}
      </p>
      {event === "drained" && result.cordonLimit ? (
        <p>
          <Sentence text={words.reason(result.cordonLimit)} />
        </p>
      ) : null}
      {total === 0 ? null : <Moves moves={moves} hidden={total - moves.length} />}
      {result.losing === 0 ? null : <Losses result={result} />}
      {markedPods.length === 0 ? null : (
        <details>
          <summary>{t("whatIf.marked", { count: markedPods.length })}</summary>
          <ol>
            {markedPods.map(({ namespace, name }) => (
              <li>{`${namespace}/${name}`}</li>
            ))}
          </ol>
        </details>
      )}
      <ShareEffects shares={result.shares} />
      {event === "drained" ? (
        <ChangeButton change={drain} label={t("speaker.drainNow")} about={node} />
      ) : null}
    </div>
  );
}

function verdicts({
  total,
  takenBy,
  staying,
  bgp,
  shares = [],
  withoutPods,
  losing,
  losses,
}: NodeOutcome): [Tone, string][] {
  const moved = takenBy.reduce((sum, { addresses }) => sum + addresses, 0);
  const takers = takenBy
    .slice(0, 5)
    .map(({ node, addresses }) => (addresses === moved ? node : `${node} (${addresses})`));
  const nodes = [...takers, ...(takenBy.length > takers.length ? ["…"] : [])].join(", ");
  const all: [Tone, number, string][] = [
    ["critical", total - moved, t("whatIf.lost", { count: total - moved })],
    ["critical", bgp.lost, t("whatIf.bgpLost", { count: bgp.lost })],
    ["critical", withoutPods, t("whatIf.withoutPods", { count: withoutPods })],
    ["warning", losing, t("whatIf.losing", { count: losing, percent: losses[0]?.percent ?? 0 })],
    ["warning", staying, t("whatIf.staying", { count: staying })],
    ["idle", shares.length, t("whatIf.shares", { count: shares.length })],
    ["good", moved, t("whatIf.moved", { count: moved, nodes })],
    ["good", bgp.kept, t("whatIf.bgp", { count: bgp.kept })],
  ];
  const found = all.filter(([, count]) => count > 0).map(([tone, , text]): [Tone, string] => [tone, text]);
  return found.length > 0 ? found : [["idle", t("whatIf.none")]];
}

function Losses({ result: { losing, losses } }: { result: NodeOutcome }) {
  const hidden = losing - losses.length;
  return (
    <details>
      <summary>{t("whatIf.losing.title")}</summary>
      <p class="muted">{t("whatIf.losing.why")}</p>
      <ListTable<NodeOutcome["losses"][number]>
        caption={t("whatIf.losing.title")}
        rows={losses}
        columns={[
          column.header(t("column.service"), "rest", ({ service }) => <ServiceLink service={service} />),
          column.text(t("whatIf.losing.column"), 21, ({ percent }) => `${percent}%`),
        ]}
      />
      {hidden > 0 ? <p class="muted">{t("policies.more", { count: hidden })}</p> : null}
    </details>
  );
}

function Moves({ moves, hidden }: { moves: readonly AddressMove[]; hidden: number }) {
  return (
    <details>
      <summary>{t("whatIf.addresses")}</summary>
      <ListTable<AddressMove>
        caption={t("whatIf.addresses")}
        rows={moves}
        columns={[
          column.addressHeader(t("column.address"), 17, ({ address }) => address),
          column.text(t("column.service"), "rest", ({ services }) => (
            <Lines items={services.map((service) => <ServiceLink service={service} />)} />
          )),
          column.long(t("effects.after"), 21, ({ to, why }) =>
            to === undefined ? (
              <>
                <Mark tone="critical" word={t("announcer.nobody")} />
                {why === undefined ? null : (
                  <p>
                    <Sentence text={words.reason(why)} />
                  </p>
                )}
              </>
            ) : (
              <SpeakerLink node={to} />
            ),
          ),
        ]}
      />
      {hidden > 0 ? <p class="muted">{t("policies.more", { count: hidden })}</p> : null}
    </details>
  );
}
