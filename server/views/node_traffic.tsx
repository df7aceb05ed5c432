/** @jsxImportSource hono/jsx */

import type { BusyAddress, ClusterTraffic, NodeTraffic } from "#core/report/mod.ts";
import { MarkLine, Section } from "./parts/blocks.tsx";
import { Ago, Sentence, ServiceLink, SpeakerLink } from "./parts/inline.tsx";
import { t, words } from "./reader.ts";

const busiestShownMax = 5;
/** Traffic that no Service counts can fill a link too, so some quieter nodes are shown if they have a network fault. */
const faultyShownMax = 3;
/** A node with any traffic gets a bar of at least this length, so that it differs from an idle node. */
const barPercentMin = 0.5;
/** An address is emphasized if it alone fills more than this share of a bar. */
const heavyShare = 0.5;

type Direction = BusyAddress["direction"];

/** The busiest nodes with their busiest addresses. The section is absent if no speaker counts traffic. */
export function TrafficSection({ traffic }: { traffic: ClusterTraffic | undefined }) {
  if (!traffic || traffic.nodes.length === 0) return null;
  const { nodes, highestBitsPerSecond, uncountedNodes } = traffic;
  const busiest = highestBitsPerSecond > 0 ? nodes.slice(0, busiestShownMax) : [];
  const faulty = nodes.slice(busiest.length).filter(({ networkFault }) => networkFault);
  const shown = [...busiest, ...faulty.slice(0, faultyShownMax)];
  const notes = [
    t(highestBitsPerSecond === 0 ? "traffic.none" : "traffic.scale"),
    busiest.length > 0 &&
      nodes.length > shown.length &&
      t("traffic.more", { count: nodes.length - shown.length }),
    uncountedNodes > 0 && t("traffic.uncounted", { count: uncountedNodes }),
  ].filter(Boolean);
  return (
    <Section name="traffic" title={t("traffic.title")} isFolded>
      {shown.length > 0 && (
        <ol class="node-traffic">
          {shown.map((row) => (
            <NodeRow row={row} scale={highestBitsPerSecond} />
          ))}
        </ol>
      )}
      {notes.length > 0 && <p class="more">{notes.join(" ")}</p>}
    </Section>
  );
}

/** `scale` is the rate of a full bar, in bits per second. */
function NodeRow({ row, scale }: { row: NodeTraffic; scale: number }) {
  const { node, addresses, networkFault, staleSince } = row;
  return (
    <li id={`traffic:${node}`}>
      <div>
        <p class="clip" title={node}>
          <SpeakerLink node={node} />
        </p>
        {staleSince !== undefined && (
          <MarkLine tone="warning" word={t("traffic.stale")} text={<Ago at={staleSince} />} />
        )}
      </div>
      <div class="rates">
        <RateBar direction="received" rate={row.receivedBitsPerSecond} scale={scale} />
        <RateBar direction="sent" rate={row.sentBitsPerSecond} scale={scale} />
      </div>
      {addresses.length > 0 && (
        <ol aria-label={t("traffic.busiestOf", { node })}>
          {addresses.map((address) => (
            <AddressRow row={address} scale={scale} />
          ))}
        </ol>
      )}
      {networkFault && (
        <MarkLine
          tone={networkFault.isShared ? "warning" : "critical"}
          word={t("speaker.networkFault")}
          text={<Sentence text={words.reason(networkFault.why)} />}
        />
      )}
    </li>
  );
}

function RateBar({ direction, rate, scale }: { direction: Direction; rate: number; scale: number }) {
  const percent = rate > 0 ? Math.max(barPercentMin, (100 * rate) / scale) : 0;
  return (
    <>
      <span class="muted">{t(`throughput.${direction}`)}</span>
      <svg class="use" aria-hidden="true" width="100%" height="8">
        <rect class="bar-track" width="100%" height="8" rx="1.5" />
        <rect class="use-held" width={`${percent.toFixed(1)}%`} height="8" rx="1.5" />
      </svg>
      <span class="number">{words.rate(rate)}</span>
    </>
  );
}

function AddressRow({ row, scale }: { row: BusyAddress; scale: number }) {
  const { address, services, direction } = row;
  const [service] = services;
  const rate = row[`${direction}BitsPerSecond`];
  return (
    <li data-heavy={rate > scale * heavyShare ? "" : undefined}>
      <span class="number">{words.rate(rate)}</span>
      <span class="muted">{t(`traffic.${direction}`)}</span>
      <span class="holder" title={services.join(", ")}>
        {service && <ServiceLink service={service} />}
        {services.length > 1 && <span>{t("attention.more", { count: services.length - 1 })}</span>}
        <span class="address muted">{address}</span>
      </span>
    </li>
  );
}
