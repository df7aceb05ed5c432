/** @jsxImportSource hono/jsx */
/** The effects of a change: the counts of the affected Services, the table with a row for each, and the other notes. */

import type { Child } from "hono/jsx";
import type { Effects, Fate, Layer2Move, ServiceEffect } from "#core/report/mod.ts";
import { type NoteGroup, sentenceOf } from "../../effect_text.ts";
import { AnnouncerList, ShareList } from "../parts/announcers.tsx";
import { Lines } from "../parts/blocks.tsx";
import { Folded } from "../parts/folded.tsx";
import { Mark, ServiceLink, type Tone } from "../parts/inline.tsx";
import { column, ListTable } from "../parts/table.tsx";
import { t, words } from "../reader.ts";

const tones: Record<Fate, Tone> = {
  unreachable: "critical",
  refused: "critical",
  unaddressed: "critical",
  unannounced: "critical",
  avoided: "warning",
  staying: "warning",
  readdressed: "warning",
  moved: "info",
  rerouted: "info",
  reshared: "info",
  addressed: "good",
  announced: "good",
};

export function FateCounts({ services }: { services: readonly ServiceEffect[] }) {
  const counts = Array.from(
    Map.groupBy(services, ({ fate }) => fate),
    ([fate, { length: count }]) => <Mark tone={tones[fate]} word={t(`fate.${fate}`, { count })} />,
  );
  return <>{counts}</>;
}

export const rowsMax = 500;

/** Services with the same reason follow each other, and share one cell for it. */
export function ServiceTable({ services }: { services: readonly ServiceEffect[] }) {
  const rows = services
    .slice(0, rowsMax)
    .map((one) => ({ ...one, text: one.why && sentenceOf(one.why, words) }));
  const alike = Map.groupBy(rows, ({ text, service }) => text ?? service);
  const whyColumn = column.custom<(typeof rows)[number]>(t("effects.why"), "rest", ({ text, service }) => {
    const group = alike.get(text ?? service) ?? [];
    return group[0]?.service === service ? (
      <td class="long" rowspan={group.length}>
        {text}
      </td>
    ) : null;
  });
  const hasWhy = rows.some(({ why }) => why);
  return (
    <ListTable<(typeof rows)[number]>
      caption={t("effects.services")}
      rows={[...alike.values()].flat()}
      columns={[
        column.header(t("column.service"), 21, ({ service }) => <ServiceLink service={service} />),
        column.text(t("effects.before"), 17, (row) => stateOf(row, "before")),
        column.text(t("effects.after"), hasWhy ? 17 : "rest", (row) => stateOf(row, "after")),
        ...(hasWhy ? [whyColumn] : []),
      ]}
    />
  );
}

/** Only what differs between the two sides. */
function stateOf(
  { fate, addresses, announcers, shares, moves }: ServiceEffect,
  side: "before" | "after",
): Child {
  const isAfter = side === "after";
  const isMarked = isAfter && (fate === "unreachable" || fate === "refused" || fate === "staying");
  const lines = [
    isMarked && <Mark tone={tones[fate]} word={t(`effects.${fate}`)} />,
    addresses?.[side].length && <span class="address">{addresses[side].join(", ")}</span>,
    announcers?.[side].length && <AnnouncerList announcers={announcers[side]} />,
    shares && fate !== "unreachable" && <ShareList shares={shares[side]} />,
    ...moves.map(isAfter ? newNode : ({ address, from }) => t("effects.on", { address, node: from })),
  ].filter(Boolean);
  if (lines.length > 0) return <Lines items={lines} />;
  return addresses ? t("effects.noAddress") : announcers ? t("effects.noNode") : "–";
}

function newNode({ to, whyAvoided }: Layer2Move): Child {
  return whyAvoided ? <Mark tone="warning" word={to} /> : to;
}

export function EffectNote({ tone, label, first, others }: NoteGroup) {
  return (
    <div class="effect-note">
      <dt>
        <Mark tone={tone} word={label} />
      </dt>
      <dd>
        <Lines items={first} />
        <Folded details={others} title={t("effects.showMore", { count: others.length })} />
      </dd>
    </div>
  );
}

export function ShareEffects({ shares = [] }: Pick<Effects, "shares">) {
  return (
    <ServiceTable
      services={shares.map((one) => ({ service: one.service, fate: "reshared", shares: one, moves: [] }))}
    />
  );
}
