/** @jsxImportSource hono/jsx */
/*
 * The map as one SVG. Horizontal positions are shares of its width, so text keeps its size on every screen. Boxes and lines
 * keep their ids from one refresh to the next, so the browser moves them and a failover can be followed with the eye.
 */

import type { MapBox, MapLine, NetworkMap } from "#core/report/mod.ts";
import { Mark } from "../parts/inline.tsx";
import { t } from "../reader.ts";
import { type BoxText, boxText } from "./box_text.ts";

/** In per cent of the width. */
const ofCluster = [
  { name: "networks", left: 0, right: 22 },
  { name: "nodes", left: 27, right: 50 },
  { name: "services", left: 58, right: 99.4 },
] as const;
const ofService = [
  { name: "networks", left: 0, right: 17 },
  { name: "nodes", left: 22, right: 42 },
  { name: "services", left: 47, right: 73 },
  { name: "pods", left: 78, right: 99.6 },
] as const;
/** In pixels. */
const top = 24;
const sizes = {
  narrowestMap: 780,
  line: 17,
  boxAround: 15,
  boxBeside: 34,
  nameLetter: 8.2,
  detailLetter: 6.3,
};

interface Place {
  box: MapBox;
  text: BoxText;
  left: number;
  right: number;
  middle: number;
  pitch: number;
}

/** Pods with names get a box each. */
function withPodBoxes(map: NetworkMap): NetworkMap {
  const boxes = new Map(
    map.pods.map((box) => [
      box.id,
      box.podNames?.map((name) => ({ ...box, id: `${box.id}:${name}`, podNames: [name] })) ?? [box],
    ]),
  );
  const lines = map.lines.flatMap(
    (line) => boxes.get(line.to)?.map(({ id }) => ({ ...line, to: id })) ?? line,
  );
  return { ...map, pods: [...boxes.values()].flat(), lines };
}

/** Each Service beside its announcer, so that those lines do not cross. Those that nobody announces come first. */
function byAnnouncer(map: NetworkMap): NetworkMap {
  const rowOf = ({ id }: MapBox): number => {
    const { layer2, bgp = [] } = Object.groupBy(
      map.lines.filter(({ to }) => to === id),
      ({ kind }) => kind,
    );
    const rows = (layer2 ?? bgp).map(({ from }) => map.nodes.findIndex((node) => node.id === from));
    // The lines from several nodes cross whatever they pass, so they stay together at the end.
    return rows.length > 1 ? map.nodes.length : (rows[0] ?? -1);
  };
  return { ...map, services: map.services.toSorted((a, b) => rowOf(a) - rowOf(b)) };
}

/** High enough for its whole text on the narrowest screen that shows the picture. */
function pitchOf({ name, details }: BoxText, percent: number): number {
  const room = (sizes.narrowestMap * percent) / 100 - sizes.boxBeside;
  const nameLines = lineCount(name.split(" "), room / sizes.nameLetter);
  const detailLines = lineCount(
    details.map((text) => `${text} ·`),
    room / sizes.detailLetter,
  );
  return sizes.boxAround + sizes.line * (nameLines + detailLines);
}

/** A browser begins a new line for each part that does not fit, and breaks a part only if it is longer than a line. */
function lineCount(parts: readonly string[], lettersPerLine: number): number {
  let [lines, used] = [1, 0];
  for (const width of parts.map((part) => Bun.stringWidth(part))) {
    if (used > 0 && used + width > lettersPerLine) [lines, used] = [lines + 1, 0];
    // A long part breaks at its hyphens too, which can waste a line.
    if (width > lettersPerLine) lines += Math.ceil(width / lettersPerLine);
    used += width + 1;
  }
  return lines;
}

export function NetworkMapView({ map: reported }: { map: NetworkMap }) {
  const map = byAnnouncer(withPodBoxes(reported));
  const columns = (map.pods.length > 0 ? ofService : ofCluster).map((column) => {
    const boxes = map[column.name].map((box) => {
      const text = boxText(box, map);
      return { box, text, pitch: pitchOf(text, column.right - column.left) };
    });
    return { ...column, boxes, used: boxes.reduce((sum, { pitch }) => sum + pitch, 0) };
  });
  const height = top + Math.max(...columns.map(({ used }) => used));
  const places = new Map<string, Place>();
  for (const { boxes, used, left, right } of columns) {
    const gap = (height - top - used) / boxes.length;
    let y = top;
    for (const { box, text, pitch } of boxes) {
      places.set(box.id, { box, text, left, right, pitch, middle: Math.round(y + (gap + pitch) / 2) });
      y += gap + pitch;
    }
  }
  // A line is drawn with the box that lights it up: a router, a LAN or a Service.
  const linesOf = Map.groupBy(map.lines, ({ kind, from, to }) =>
    kind === "layer2" || kind === "bgp" || kind === "share" ? to : from,
  );
  const busiest = Math.max(0, ...map.lines.map(({ bitsPerSecond = 0 }) => bitsPerSecond));
  return (
    <div class="network">
      {/* biome-ignore lint/a11y/useSemanticElements: a fieldset cannot be drawn in */}
      <svg id="network-map" role="group" aria-label={t("network.title")} width="100%" height={height}>
        {columns.map(({ name, left }) => (
          <text x={`${left}%`} dx="2" y="12">
            {t(`network.column.${name}`)}
          </text>
        ))}
        {Array.from(places.values(), ({ box, text, left, right, middle, pitch }) => (
          <g id={`map:${box.id}`}>
            <svg aria-hidden="true" viewBox={`0 0 100 ${height}`} preserveAspectRatio="none">
              {linesOf.get(box.id)?.map((line, _, all) => (
                <Line line={line} siblings={all} places={places} busiest={busiest} />
              ))}
            </svg>
            <foreignObject
              x={`${left}%`}
              y={middle - pitch / 2}
              width={`${(right - left).toFixed(1)}%`}
              height={pitch}
            >
              <div class="box-place">
                <Box box={box} text={text} />
              </div>
            </foreignObject>
          </g>
        ))}
      </svg>
      <Legend map={map} />
      <details id="network-text">
        <summary>{t("network.asText")}</summary>
        <MapText map={map} places={places} />
      </details>
    </div>
  );
}

function Box({ box, text: { name, details, tone, href } }: Pick<Place, "box" | "text">) {
  return (
    <a class="box" href={href} data-tone={tone} data-is={box.is} title={[name, ...details].join(" · ")}>
      <Mark tone={tone} word={<bdi>{name}</bdi>} />{" "}
      <span class="details">{details.map((text, index) => [index > 0 && " · ", <span>{text}</span>])}</span>
    </a>
  );
}

interface LineProps {
  line: MapLine;
  siblings: readonly MapLine[];
  places: ReadonlyMap<string, Place>;
  /** The most bits per second on any line. */
  busiest: number;
}

function Line({ line, siblings, places, busiest }: LineProps) {
  const { kind, bitsPerSecond } = line;
  const [from, to] = [places.get(line.from), places.get(line.to)];
  if (!from || !to) return null;
  const bend = (from.right + to.left) / 2;
  // Layer 2 and BGP may join the same two boxes.
  const shift = siblings.some((other) => other !== line && other.from === line.from && other.to === line.to)
    ? kind === "bgp"
      ? 4
      : -4
    : 0;
  const [start, end] = [from.middle + shift, to.middle + shift];
  // The only line of an address stays the same element, which swings to the new node.
  const isOnly = kind === "layer2" && !siblings.some((other) => other !== line && other.kind === kind);
  return (
    <path
      id={`line:${kind}:${isOnly ? "" : line.from}:${line.to}`}
      data-kind={kind}
      data-state={line.isDown ? "down" : line.isNew ? "new" : bitsPerSecond ? "busy" : undefined}
      d={`M${from.right} ${start}C${bend} ${start} ${bend} ${end} ${to.left} ${end}`}
      stroke-width={bitsPerSecond ? (1.5 + 2.5 * Math.sqrt(bitsPerSecond / busiest)).toFixed(1) : "1.25"}
    />
  );
}

const legend = [
  { key: "layer2", kind: "layer2", isOn: ({ kind }) => kind === "layer2" || kind === "lan" },
  { key: "bgp", kind: "bgp", isOn: ({ kind }) => kind === "bgp" || kind === "session" },
  { key: "down", kind: "session", isOn: ({ isDown }) => isDown },
  { key: "new", kind: "layer2", isOn: ({ isNew }) => isNew },
  { key: "busy", kind: "layer2", isOn: ({ bitsPerSecond }) => bitsPerSecond },
] as const satisfies readonly { key: string; kind: MapLine["kind"]; isOn(line: MapLine): unknown }[];

function Legend({ map }: { map: NetworkMap }) {
  return (
    <ul class="legend" aria-hidden="true">
      {legend
        .filter(({ isOn }) => map.lines.some(isOn))
        .map(({ key, kind }) => (
          <li>
            <svg aria-hidden="true" width="22" height="8">
              <path
                data-kind={kind}
                data-state={key}
                d="M0 4h22"
                stroke-width={key === "busy" ? "4" : "1.5"}
              />
            </svg>
            {t(`network.line.${key}`)}
          </li>
        ))}
    </ul>
  );
}

/** The boxes without lines, the addresses first. A narrow screen shows only this. */
function MapText({ map, places }: { map: NetworkMap; places: ReadonlyMap<string, Place> }) {
  return (
    <dl>
      {(["services", "nodes", "networks", "pods"] as const)
        .filter((name) => map[name].length > 0)
        .map((name) => (
          <div>
            <dt>{t(`network.column.${name}`)}</dt>
            {map[name].map(({ id }) => (
              <dd>
                <Box {...(places.get(id) as Place)} />
              </dd>
            ))}
          </div>
        ))}
    </dl>
  );
}
