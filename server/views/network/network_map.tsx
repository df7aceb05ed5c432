/** @jsxImportSource hono/jsx */
/*
 * The map as one SVG. Horizontal positions are shares of its width, so text keeps its size on every screen. Boxes and lines
 * keep their ids from one refresh to the next, so the browser moves them and a failover can be followed with the eye.
 */

import type { MapBox, MapLine, NetworkMap } from "#core/report/mod.ts";
import { Lines } from "../parts/blocks.tsx";
import { Mark } from "../parts/inline.tsx";
import { t } from "../reader.ts";
import { boxText } from "./box_text.ts";

/** In per cent of the width. */
const usualColumns = [
  { name: "networks", left: 0, right: 17 },
  { name: "nodes", left: 23, right: 42 },
  { name: "services", left: 51, right: 80 },
  { name: "pods", left: 88, right: 99.6 },
] as const;
const withPodNames = [
  { name: "networks", left: 0, right: 17 },
  { name: "nodes", left: 22, right: 45 },
  { name: "services", left: 52, right: 73 },
  { name: "pods", left: 79, right: 99.6 },
] as const;
/** In pixels. */
const top = 24;
const sizes = { narrowestMap: 900, line: 17, boxAround: 20, boxBeside: 36, nameLetter: 8, detailLetter: 6.6 };

interface Place {
  box: MapBox;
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
function pitchOf(box: MapBox, percent: number): number {
  const { name, details } = boxText(box);
  const room = (sizes.narrowestMap * percent) / 100 - sizes.boxBeside;
  const lines = (text: string, letter: number): number =>
    Math.max(1, Math.ceil((Bun.stringWidth(text) * letter) / room));
  return (
    sizes.boxAround +
    sizes.line * (lines(name, sizes.nameLetter) + lines(details.join(" · "), sizes.detailLetter))
  );
}

export function NetworkMapView({ map: reported }: { map: NetworkMap }) {
  const map = byAnnouncer(withPodBoxes(reported));
  const columns = (map.pods.some(({ podNames }) => podNames) ? withPodNames : usualColumns).map((column) => {
    const boxes = map[column.name].map((box) => ({
      box,
      pitch: pitchOf(box, column.right - column.left),
    }));
    return { ...column, boxes, used: boxes.reduce((sum, { pitch }) => sum + pitch, 0) };
  });
  const height = top + Math.max(...columns.map(({ used }) => used));
  const places = new Map<string, Place>();
  for (const { boxes, used, left, right } of columns) {
    const gap = (height - top - used) / boxes.length;
    let y = top;
    for (const { box, pitch } of boxes) {
      places.set(box.id, { box, left, right, pitch, middle: Math.round(y + (gap + pitch) / 2) });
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
        {Array.from(places.values(), ({ box, left, right, middle, pitch }) => (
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
                <Box box={box} />
              </div>
            </foreignObject>
          </g>
        ))}
      </svg>
      <Legend map={map} />
      <details id="network-text">
        <summary>{t("network.asText")}</summary>
        <MapText map={map} />
      </details>
    </div>
  );
}

function Box({ box }: { box: MapBox }) {
  const { name, details, tone, href } = boxText(box);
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
      stroke-width={bitsPerSecond ? (2 + 4 * Math.sqrt(bitsPerSecond / busiest)).toFixed(1) : "1.25"}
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
                stroke-width={key === "busy" ? "5" : "1.5"}
              />
            </svg>
            {t(`network.line.${key}`)}
          </li>
        ))}
    </ul>
  );
}

/** Each box with the boxes that its lines lead to. A narrow screen shows only this. */
function MapText({ map }: { map: NetworkMap }) {
  const boxes = usualColumns.flatMap(({ name }) => map[name]);
  const namesOf = (lines: readonly MapLine[]): string =>
    boxes
      .filter(({ id }) => lines.some(({ to }) => to === id))
      .map((box) => (box.is === "group" || box.podNames ? box.name : boxText(box).name))
      .filter((name, index, all) => all.indexOf(name) === index)
      .join(", ");
  const linesOf = Map.groupBy(map.lines, ({ from }) => from);
  const leadsTo = (id: string): string[] =>
    Array.from(
      Map.groupBy(linesOf.get(id) ?? [], ({ kind, isDown }) => (isDown ? "down" : kind)),
      ([kind, lines]) => `${t(`network.to.${kind}`)} ${namesOf(lines)}`,
    );
  return (
    <dl>
      {usualColumns.map(({ name }) =>
        map[name].length === 0 ? null : (
          <div>
            <dt>{t(`network.column.${name}`)}</dt>
            {map[name].map((box) => (
              <dd>
                <Box box={box} />
                <Lines items={leadsTo(box.id)} kind="muted" />
              </dd>
            ))}
          </div>
        ),
      )}
    </dl>
  );
}
