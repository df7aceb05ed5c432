/** @jsxImportSource hono/jsx */

import type { ServiceDetail } from "#core/report/mod.ts";
import { t, words } from "../reader.ts";

const listedMax = 6;

/** The nodes that serve a Service. Without any, its announcers do. */
export function ShareList({ shares = [] }: Pick<ServiceDetail, "shares">) {
  if (shares.length === 0) return <span class="muted">{t("shares.none")}</span>;
  const percents = shares.map(({ percent }) => percent);
  const range = { count: shares.length, least: Math.min(...percents), most: Math.max(...percents) };
  if (shares.length > listedMax) return <>{t("shares.many", range)}</>;
  return (
    <>
      {shares.map(({ node, percent }) => (
        <div>
          <bdi>{node}</bdi> <span class="number muted">{words.number(percent)}%</span>
        </div>
      ))}
    </>
  );
}
