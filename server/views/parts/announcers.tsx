/** @jsxImportSource hono/jsx */

import { grouped, type ServiceDetail, type ServiceRow } from "#core/report/mod.ts";
import { t, words } from "../reader.ts";

const namesShownMax = 2;

/** The layer 2 announcer by name; BGP announcers as a number if there are many. */
export function AnnouncerList({ announcers }: Pick<ServiceRow, "announcers">) {
  if (announcers.length === 0) return <>–</>;
  return <>{grouped(announcers, ({ protocol }) => protocol).map(ofProtocol)}</>;
}

function ofProtocol(announcers: ServiceRow["announcers"]) {
  const protocol = announcers[0]?.protocol === "bgp" ? "BGP" : "L2";
  const nodes = announcers.map(({ node }) => node);
  const all = nodes.join(", ");
  return (
    <span class="announcer" title={`${protocol}: ${all}`}>
      <span class="clip">
        {nodes.length <= namesShownMax ? all : t("nodes.count", { count: nodes.length })}
      </span>{" "}
      <small class="tag">{protocol}</small>
    </span>
  );
}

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
