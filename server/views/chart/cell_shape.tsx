/** @jsxImportSource hono/jsx */
/**
 * The state of an address as a shape of nine by nine units, shared by the map, its legend and the counts beside a bar.
 * States differ in form, not only in colour, and leave the middle free for the end of the address.
 */

import type { Child } from "hono/jsx";
import type { MapCell } from "#core/report/mod.ts";

export type CellState = MapCell["state"] | "down";

const frame = (left: number) => `M${left} .5h8v8h-8z`;

export const cellShapes: Record<CellState, (left: number) => Child> = {
  free: (left) => <path class="cell-frame" d={frame(left)} />,
  used: (left) => <path class="cell-full" d={`M${left - 0.5} 0h9v9h-9z`} />,
  // All corners are missing, as on a stop sign: in use, but not reachable.
  down: (left) => (
    <path class="cell-full cell-down" d={`M${left + 2} 0h4l2.5 2.5v4l-2.5 2.5h-4l-2.5-2.5v-4z`} />
  ),
  // A notch: several Services can share it.
  shared: (left) => <path class="cell-full" d={`M${left - 0.5} 0h5.5l3.5 3.5v5.5h-9z`} />,
  // A dog-ear: reserved for a Service.
  reserved: (left) => (
    <>
      <path class="cell-frame cell-named" d={frame(left)} />
      <path class="cell-ear" d={`M${left} .5h3.6l-3.6 3.6z`} />
    </>
  ),
  // Draining.
  cooling: (left) => (
    <>
      <path class="cell-frame" d={frame(left)} />
      <path class="cell-rest" d={`M${left} 6.5h8v2h-8z`} />
    </>
  ),
  excluded: (left) => (
    <path class="cell-frame cell-off" d={`${frame(left)}M${left} .5l8 8M${left} 8.5l8-8`} />
  ),
  // Two corners are missing: in use, but not allocated again.
  kept: (left) => <path class="cell-full cell-late" d={`M${left - 0.5} 0h5.5l3.5 3.5v5.5h-5.5l-3.5-3.5z`} />,
  avoided: (left) => <path class="cell-frame cell-off" d={`${frame(left)}M${left} 8.5l8-8`} />,
};

/** In the order of the legend. */
export const cellStates = Object.keys(cellShapes) as CellState[];

/** The shape alone, shown before its name. */
export function CellGlyph({ state }: { state: CellState }) {
  return (
    <svg class="glyph" aria-hidden="true" viewBox="0 0 9 9" width="11" height="11">
      {cellShapes[state](0.5)}
    </svg>
  );
}
