/** @jsxImportSource hono/jsx */

import type { TrafficSeries } from "#core/report/mod.ts";
import { Section } from "../parts/blocks.tsx";
import { Clock } from "../parts/inline.tsx";
import { t, words } from "../reader.ts";

const height = 48;

/** Received and sent bits per second side by side, each on its own scale. Nothing if no speaker counts. */
export function TrafficCharts({ series }: { series: TrafficSeries | undefined }) {
  if (!series) return null;
  const duration = words.duration(series.stepMs * series.sent.length);
  return (
    <Section name="throughput" title={t("throughput.title", { duration })}>
      <div class="throughput">
        <Chart label={t("throughput.received")} rates={series.received} series={series} />
        <Chart label={t("throughput.sent")} rates={series.sent} series={series} />
      </div>
    </Section>
  );
}

interface ChartProps {
  label: string;
  rates: readonly number[];
  series: TrafficSeries;
}

function Chart({ label, rates, series: { until, stepMs } }: ChartProps) {
  const peak = Math.max(...rates);
  const points = rates.map(
    (rate, step) => `${step} ${(height - 1 - (rate / (peak || 1)) * (height - 2)).toFixed(1)}`,
  );
  const width = rates.length - 1;
  return (
    <figure>
      <figcaption>
        <span class="muted">{label}</span> <strong class="number">{words.rate(rates.at(-1) ?? 0)}</strong>
        <span class="muted number">{t("throughput.peak", { rate: words.rate(peak) })}</span>
      </figcaption>
      <svg
        aria-hidden="true"
        viewBox={`0 0 ${width} ${height}`}
        preserveAspectRatio="none"
        width="100%"
        height={height}
      >
        <path class="area" d={`M0 ${height}L${points.join("L")}V${height}z`} />
        <path class="edge" d={`M${points.join("L")}`} />
      </svg>
      <div class="axis muted number">
        {[1, 0.5, 0].map((share) => (
          <Clock at={until - share * width * stepMs} />
        ))}
      </div>
    </figure>
  );
}
