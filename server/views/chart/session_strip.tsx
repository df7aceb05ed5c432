/** @jsxImportSource hono/jsx */

import type { SessionPast, SessionPeriod } from "#core/report/mod.ts";
import type { Words } from "../../i18n/mod.ts";

const height = 14;
/** Makes a short outage visible in a long period. */
const percentMin = 0.6;

/** The states differ in position and height, not only in colour: a line for up, a block for down, dots in between. */
const shapes = {
  up: { y: 10, height: 4 },
  down: { y: 0, height: 14 },
  unknown: { y: 11, height: 2 },
} as const;

interface StripProps {
  past: SessionPast;
  words: Words;
}

/** When a session was up and down. */
export function SessionStrip({ past, words }: StripProps) {
  const { periods } = past;
  const [from = 0, to = 0] = [periods[0]?.from, periods.at(-1)?.to];
  const label = words.t("peer.pastLabel", {
    ...{ period: words.duration(to - from), duration: words.duration(past.downMs), count: past.outages },
  });
  // Outages are drawn last, so that no other period covers them.
  const drawn = periods.toSorted((a, b) => Number(a.state === "down") - Number(b.state === "down"));
  return (
    <svg class="past" role="img" aria-label={label} width="100%" height={String(height)}>
      {drawn.map((period) => (
        <Period period={period} from={from} span={to - from} words={words} />
      ))}
    </svg>
  );
}

interface PeriodProps {
  period: SessionPeriod;
  from: number;
  span: number;
  words: Words;
}

function Period({ period, from, span, words }: PeriodProps) {
  const { state, why } = period;
  const percent = Math.max(percentMin, ((period.to - period.from) / span) * 100);
  const x = Math.min(100 - percent, ((period.from - from) / span) * 100);
  const times = [period.from, period.to].map((at) =>
    new Date(at).toISOString().slice(5, 19).replace("T", " "),
  );
  const word = words.t(`peer.${state}`, { duration: words.duration(period.to - period.from) });
  return (
    <rect
      class={`past-${state}`}
      x={`${x.toFixed(2)}%`}
      width={`${percent.toFixed(2)}%`}
      y={String(shapes[state].y)}
      height={String(shapes[state].height)}
    >
      <title>{`${times.join(" – ")} UTC: ${word}${why === undefined ? "" : `. ${why}`}`}</title>
    </rect>
  );
}
