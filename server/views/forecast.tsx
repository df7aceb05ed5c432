/** @jsxImportSource hono/jsx */

import type { Forecast } from "#core/report/mod.ts";
import { forecastText } from "../forecast_text.ts";
import { Section } from "./parts/blocks.tsx";
import { Sentence, SpeakerLink } from "./parts/inline.tsx";
import { t, words } from "./reader.ts";

interface ForecastProps {
  forecast: Forecast | undefined;
  /** Only this node's row. */
  node?: string;
}

export function ForecastSection(props: ForecastProps) {
  const { forecast, node } = props;
  if (!forecast?.nodes.some((row) => (node ?? row.node) === row.node)) return null;
  return (
    <Section name="forecast" title={t(node ? "forecast.titleOfNode" : "forecast.title")} isFolded>
      <ForecastCard {...props} />
    </Section>
  );
}

/** It has no red and no yellow, because nothing is wrong yet. */
export function ForecastCard({ forecast, node: only }: ForecastProps) {
  if (!forecast) return null;
  if (forecast.isSingleNode) return <p>{t("forecast.single")}</p>;
  const chosen = forecast.nodes.filter(({ node }) => (only ?? node) === node);
  const { rows, hidden, remedies } = forecastText({ ...forecast, nodes: chosen }, words);
  return (
    <div class="forecast">
      <dl>
        {rows.map(({ nodes, others, lines }) => (
          <div>
            <dt>
              {nodes.map((node, index) => (
                <>
                  {index > 0 && ", "}
                  <SpeakerLink node={node} />
                </>
              ))}
              {others && ` ${others}`}
            </dt>
            {lines.map(({ text }) => (
              <dd>
                <Sentence text={text} />
              </dd>
            ))}
          </div>
        ))}
      </dl>
      {hidden > 0 && <p class="muted">{t("attention.more", { count: hidden })}</p>}
      {remedies.length > 0 && (
        <details id="forecast-remedies">
          <summary>{t("forecast.remedies")}</summary>
          {remedies.map(({ text }) => (
            <p>
              <Sentence text={text} />
            </p>
          ))}
        </details>
      )}
      <p class="muted">{t("forecast.unknown")}</p>
    </div>
  );
}
