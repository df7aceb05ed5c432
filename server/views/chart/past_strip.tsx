/** @jsxImportSource hono/jsx */

import { chains } from "#core/incidents/mod.ts";
import type { Availability, SessionPast } from "#core/report/mod.ts";
import { utcText } from "../../i18n/mod.ts";
import { availabilityText, periodText, roundedLength, upShare } from "../../incident_text.ts";
import { t, words } from "../reader.ts";

const height = 14;
/** Makes a short outage visible in a long period. */
export const percentMin = { wide: 0.6, small: 3 };

/** The states differ in position and height, not only in colour. They are drawn in this order, so nothing covers an outage. */
const shapes = {
  unknown: { y: 11, height: 2 },
  starting: { y: 10, height: 3 },
  paused: { y: 10, height: 3 },
  up: { y: 10, height: 4 },
  partly: { y: 5, height: 9 },
  down: { y: 0, height: 14 },
} as const;
const states = Object.keys(shapes) as (keyof typeof shapes)[];

type Period = Availability["periods"][number] & { why?: string };

/** When a session was up and down. */
export function SessionStrip({ past }: { past: SessionPast }) {
  const { periods, downMs, outages: count } = past;
  const period = words.duration((periods.at(-1)?.to ?? 0) - (periods[0]?.from ?? 0));
  return (
    <Strip
      periods={periods}
      label={t("peer.pastLabel", { period, duration: words.duration(downMs), count })}
      wordOf={(state, ms) =>
        t(`peer.${state === "up" || state === "unknown" ? state : "down"}`, {
          duration: words.duration(ms),
        })
      }
    />
  );
}

interface AvailabilityProps {
  availability: Availability;
  /** No check has shown that it answers, so its good times are not green. */
  isUnchecked?: boolean;
  /** For a row of a list. */
  isSmall?: boolean;
}

export function AvailabilityStrip({ availability, isUnchecked, isSmall }: AvailabilityProps) {
  return (
    <Strip
      periods={availability.periods}
      label={availabilityText(availability, words)}
      wordOf={isSmall ? undefined : (state, ms) => t(`past.${state}`, { duration: roundedLength(ms, words) })}
      isUnchecked={isUnchecked}
    />
  );
}

/** The period in words, and the legend. A share is only given for one Service, because an outage of any Service counts for the cluster. */
export function PastCaption(props: AvailabilityProps & Pick<LegendProps, "also"> & { hasShare: boolean }) {
  const { availability, hasShare } = props;
  const { periods, upMs, partlyMs, downMs } = availability;
  return (
    <figcaption class="past-caption">
      <span>
        {periodText(availability, words)}: {availabilityText(availability, words)}
      </span>
      {hasShare && upMs + partlyMs + downMs > 0 && (
        <strong class="number">{t("past.share", { share: upShare(availability) })}</strong>
      )}
      <PastLegend {...props} periods={periods} />
    </figcaption>
  );
}

const legendKinds = ["up", "partly", "ended", "down", "paused", "unknown"] as const;
type LegendKind = (typeof legendKinds)[number];

interface LegendProps {
  /** The legend has only what these periods show, and what `also` names. */
  periods: readonly Period[];
  also?: readonly LegendKind[];
  isUnchecked?: boolean;
}

export function PastLegend({ periods, also = [], isUnchecked }: LegendProps) {
  const end = periods.at(-1)?.to;
  const kindOf = ({ state, phase, to }: Period): string =>
    phase === "starting" ? "paused" : (phase ?? (state === "down" && to !== end ? "ended" : state));
  const shown = new Set([...periods.map(kindOf), ...also]);
  return (
    <ul class="legend" aria-hidden="true">
      {legendKinds
        .filter((kind) => shown.has(kind))
        .map((kind) => (
          <li>
            <svg aria-hidden="true" width="10" height={height} data-unchecked={isUnchecked ? "" : undefined}>
              <rect class={`past-${kind}`} width="10" {...shapes[kind === "ended" ? "down" : kind]} />
            </svg>
            {t(`past.legend.${kind}`)}
          </li>
        ))}
    </ul>
  );
}

interface StripProps {
  periods: readonly Period[];
  label: string;
  /** For the tooltips of the periods. A small strip has one for all. */
  wordOf?(state: keyof typeof shapes, ms: number): string;
  isUnchecked?: boolean;
}

function Strip({ periods, label, wordOf, isUnchecked }: StripProps) {
  const [from = 0, to = 0] = [periods[0]?.from, periods.at(-1)?.to];
  const least = percentMin[wordOf ? "wide" : "small"];
  const percentMs = (to - from) / 100;
  const spans = periods.flatMap(({ from: startedAt, to: endedAt, state, phase, why }) =>
    phase === "absent" ? [] : { startedAt, endedAt, state: phase ?? state, why },
  );
  // Periods that would touch on the screen are one shape, which bounds their number.
  const drawn = states.flatMap((state) =>
    chains(
      spans.filter((span) => span.state === state),
      () => (least * percentMs) / 2,
    ),
  );
  return (
    <svg
      class="past"
      role="img"
      aria-label={label}
      width="100%"
      height={height}
      data-unchecked={isUnchecked ? "" : undefined}
    >
      {wordOf ? null : <title>{label}</title>}
      {drawn.map((chain) => {
        const [{ state, startedAt, why }] = chain;
        const endedAt = chain.at(-1)?.endedAt ?? to;
        const percent = Math.max(least, (endedAt - startedAt) / percentMs);
        const x = Math.min(100 - percent, (startedAt - from) / percentMs);
        const word = wordOf?.(
          state,
          chain.reduce((sum, span) => sum + span.endedAt - span.startedAt, 0),
        );
        return (
          <rect
            class={state === "down" && endedAt < to ? "past-down past-ended" : `past-${state}`}
            x={`${x.toFixed(2)}%`}
            width={`${percent.toFixed(2)}%`}
            y={shapes[state].y}
            height={shapes[state].height}
          >
            {word && (
              <title>{`${utcText(startedAt)} – ${utcText(endedAt)}: ${word}${why === undefined ? "" : `. ${why}`}`}</title>
            )}
          </rect>
        );
      })}
    </svg>
  );
}
