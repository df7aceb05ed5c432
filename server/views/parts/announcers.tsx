/** @jsxImportSource hono/jsx */

import type { ServiceRow } from "#core/report/mod.ts";
import { t } from "../reader.ts";

type Announcers = ServiceRow["announcers"];

const namesShownMax = 2;

/** The layer 2 announcer by name; BGP announcers as a number if there are many. */
export function AnnouncerList({ announcers }: { announcers: Announcers }) {
  if (announcers.length === 0) return <>–</>;
  const layer2 = announcers.filter((one) => one.protocol === "layer2").map((one) => one.node);
  const bgp = announcers.filter((one) => one.protocol === "bgp").map((one) => one.node);
  return (
    <>
      <Nodes nodes={layer2} protocol="L2" />
      <Nodes nodes={bgp} protocol="BGP" />
    </>
  );
}

function Nodes({ nodes, protocol }: { nodes: string[]; protocol: string }) {
  if (nodes.length === 0) return null;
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
