/** @jsxImportSource hono/jsx */
/**
 * The address map: one cell per address, or per block in a large pool. Each line is its own SVG, so that a refresh
 * after the change of one address leaves the other lines untouched. The free cells of a line are a single path, because
 * thousands of elements would be slow. States differ in shape, not only in colour. The list of holders below the map
 * has the same data as text, for keyboards and screen readers.
 */

import { serviceKey } from "#core/ipam/mod.ts";
import type { MapCell } from "#core/report/mod.ts";
import { utcText } from "../../i18n/mod.ts";
import { servicePath } from "../paths.ts";
import { t, words } from "../reader.ts";
import { type CellGrid, type CellRow, cellGrid, shortLabel, spanText } from "./cell_rows.ts";
import { CellGlyph, type CellState, cellShapes, cellStates } from "./cell_shape.tsx";

/** Units of the drawing: a cell takes 9 of 10, the rest is the gap. */
const pitch = 10;
const side = 9;
const labelledPixels = 30;
const plainPixels = 15;

export function AddressMap({ cells }: { cells: readonly MapCell[] }) {
  const grid = cellGrid(cells);
  return (
    <div class="map" data-labels={String(grid.hasLabels)} aria-hidden="true">
      {grid.rows.map((row) => (
        <>
          <span class="address map-label">{grid.hasLabels && grid.rows.length === 1 ? "" : row.first}</span>
          <Line row={row} grid={grid} />
        </>
      ))}
    </div>
  );
}

function Line({ row, grid }: { row: CellRow; grid: CellGrid }) {
  const columns = grid.rows.length === 1 && grid.hasLabels ? row.cells.length : grid.columns;
  const width = columns * (grid.hasLabels ? labelledPixels : plainPixels);
  const free = row.cells.flatMap((cell, index) => (cell.state === "free" ? [x(row, index)] : []));
  return (
    <svg aria-hidden="true" viewBox={`0 0 ${columns * pitch} ${pitch}`} width={width}>
      {free.length === 0 ? null : (
        <g class="cell-free">
          <title>{t("map.freeIn", { count: free.length, range: spanText(row.first, row.last) })}</title>
          <path d={free.map((left) => `M${left} .5h8v8h-8z`).join("")} />
        </g>
      )}
      {row.cells.map((cell, index) => (
        <Cell cell={cell} left={x(row, index)} />
      ))}
      {grid.hasLabels
        ? row.cells.map((cell, index) => (
            <text class={`cell-label-${stateOf(cell)}`} x={x(row, index) + 4} y="5.9">
              {shortLabel(cell.first)}
            </text>
          ))
        : null}
    </svg>
  );
}

function x(row: CellRow, index: number): number {
  return (row.indent + index) * pitch + 0.5;
}

function Cell({ cell, left }: { cell: MapCell; left: number }) {
  if (cell.state === "free") return null;
  const drawn = (
    <>
      <title>{[cellTitle(cell), ...downText(cell)].join(", ")}</title>
      {cell.size === "1" ? cellShapes[stateOf(cell)](left) : <Block cell={cell} left={left} />}
    </>
  );
  if (cell.holder === undefined) return <g>{drawn}</g>;
  return (
    <a href={servicePath(cell.holder.namespace, cell.holder.name)} tabindex={-1}>
      {drawn}
    </a>
  );
}

function stateOf({ down, state }: MapCell): CellState {
  return down ? "down" : state;
}

function downText({ down, size }: MapCell): string[] {
  return down ? [size === "1" ? t("map.down") : t("map.downCount", { count: down })] : [];
}

/** A block of many addresses, filled from below by the share in use. */
function Block({ cell, left }: { cell: MapCell; left: number }) {
  if (cell.state === "avoided") return <>{cellShapes.avoided(left)}</>;
  const share = Number((BigInt(cell.used) * 1_000n) / BigInt(cell.size)) / 1_000;
  const height = Math.max(1, share * side);
  return (
    <>
      {cellShapes.free(left)}
      <rect
        class={cell.down ? "cell-full cell-down" : "cell-full"}
        x={left}
        y={side - height}
        width="8"
        height={height}
      />
    </>
  );
}

/** The address, its state, the Services it is reserved for, and the end of its cool-down. */
function cellTitle(cell: MapCell): string {
  const address = spanText(cell.first, cell.last);
  if (cell.state === "avoided") return t("map.avoidedCell", { address });
  if (cell.size !== "1") {
    return t("map.blockCell", { address, used: cell.used, total: words.count(cell.size) });
  }
  const service = cell.reservedFor?.map(serviceKey).join(", ");
  const held = heldTitle(cell, address);
  if (held !== undefined) {
    if (service === undefined) return held;
    return t("map.reservedToo", { held, service });
  }
  if (cell.state === "cooling" && cell.coolsUntil !== undefined) {
    return t("map.coolingCell", { address, time: utcText(cell.coolsUntil) });
  }
  if (cell.state === "reserved" && service !== undefined) return t("map.reservedCell", { address, service });
  return `${address}: ${t(`map.${cell.state}`)}`;
}

function heldTitle({ state, holder: one }: MapCell, address: string): string | undefined {
  if (!one) return state === "used" || state === "shared" ? t("map.heldCell", { address }) : undefined;
  const holder = serviceKey(one);
  if (state === "shared") return t("map.sharedCell", { address, holder });
  return state === "kept" ? t("map.keptCell", { address, holder }) : t("map.usedCell", { address, holder });
}

/** Explains the shapes that occur on the map. */
export function MapLegend({ cells }: { cells: readonly MapCell[] }) {
  const present = new Set(cells.map(stateOf));
  return (
    <ul class="legend" aria-hidden="true">
      {cellStates
        .filter((state) => present.has(state))
        .map((state) => (
          <li>
            <CellGlyph state={state} />
            {t(`map.${state}`)}
          </li>
        ))}
    </ul>
  );
}
