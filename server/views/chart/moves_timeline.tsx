/** @jsxImportSource hono/jsx */
/**
 * Moves over time: one lane per node, and for each move a stroke from the old lane to the new one. A diamond means that
 * the old announcer failed, a dot that the move was planned. Positions are per cent of the width, so that the drawing
 * fits any screen without scaling its strokes. The table below it has the same data as text.
 */

import type { Instant } from "#core/cluster/mod.ts";
import { compareNames } from "#core/cluster/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { HistoryRow } from "#core/report/mod.ts";
import { grouped } from "#core/report/mod.ts";
import { now, t, words } from "../reader.ts";

const laneHeight = 22;
const lanesMax = 10;
const minute = 60_000;
const windowsMs = [10, 60, 6 * 60, 24 * 60, 7 * 24 * 60].map((minutes) => minutes * minute);

/** Rows without a node are skipped. */
export function MovesTimeline({ rows }: { rows: readonly HistoryRow[] }) {
  const moves = rows.flatMap(strokesOf);
  if (moves.length === 0) return null;
  const lanes = busiestNodes(moves);
  const windowMs = windowFor(moves);
  const height = lanes.length * laneHeight;
  return (
    <div class="timeline" aria-hidden="true">
      <ul>
        {lanes.map((node) => (
          <li class="clip" title={node}>
            {node}
          </li>
        ))}
      </ul>
      <svg aria-hidden="true" width="100%" height={height}>
        {lanes.map((_, lane) => (
          <line class="lane" x1="0" x2="100%" y1={middle(lane)} y2={middle(lane)} />
        ))}
        {moves.map((move) => (
          <Stroke move={move} at={percent(move.at, windowMs)} lanes={lanes} />
        ))}
      </svg>
      <p class="axis number muted">
        <span>{t("timeline.ago", { duration: words.duration(windowMs) })}</span>
        <span>{t("timeline.ago", { duration: words.duration(windowMs / 2) })}</span>
        <span>{t("timeline.now")}</span>
      </p>
    </div>
  );
}

interface Move {
  at: Instant;
  what: string;
  from?: string;
  to?: string;
  why?: Reason;
}

/** One stroke for each node that took over. */
function strokesOf({ kind, at, from, to = [], why, count, subjects }: HistoryRow): Move[] {
  // For a conflict, `from` is another host.
  if (kind === "conflict") return [];
  const address = subjects.find(({ is }) => is === "address")?.name ?? "";
  const move = { at, what: count > 1 ? `${address} +${count - 1}` : address, from, why };
  if (from === undefined && to.length === 0) return [];
  return to.length === 0 ? [move] : to.map((node) => ({ ...move, to: node }));
}

function Stroke({ move, at, lanes }: { move: Move; at: number; lanes: string[] }) {
  if (at < 0) return null;
  const from = lanes.indexOf(move.from ?? "");
  const to = lanes.indexOf(move.to ?? "");
  const x = `${at.toFixed(2)}%`;
  const isLoss = move.why?.code === "move.node-lost";
  return (
    <g class={isLoss ? "stroke-loss" : "stroke-planned"}>
      <title>{`${move.what}: ${[...new Set([move.from ?? "–", move.to ?? "–"])].join(" → ")}. ${move.why ? words.reason(move.why) : ""}`}</title>
      {from >= 0 && to >= 0 ? <line x1={x} x2={x} y1={middle(from)} y2={middle(to)} /> : null}
      {from >= 0 ? <circle class="left" cx={x} cy={middle(from)} r="3" /> : null}
      {to >= 0 ? (
        <svg aria-hidden="true" x={x} y={middle(to)} overflow="visible">
          {isLoss ? <path d="M0-5 5 0 0 5-5 0z" /> : <circle r="4" />}
        </svg>
      ) : null}
    </g>
  );
}

function middle(lane: number): number {
  return lane * laneHeight + laneHeight / 2;
}

/** The nodes with the most moves, ordered by name. */
function busiestNodes(moves: readonly Move[]): string[] {
  const nodes = moves.flatMap(({ from, to }) => [from ?? [], to ?? []].flat());
  return grouped(nodes, (node) => node)
    .sort((a, b) => b.length - a.length)
    .slice(0, lanesMax)
    .map(([node]) => node)
    .sort(compareNames);
}

/** The shortest window that shows every move, or the longest available one. */
function windowFor(moves: readonly Move[]): number {
  const oldest = Math.max(...moves.map((move) => now() - move.at));
  return windowsMs.find((windowMs) => oldest <= windowMs * 0.98) ?? (windowsMs.at(-1) as number);
}

/** From 0 at the left edge to 99 at the right, which leaves some space after "now"; negative before the window. */
function percent(at: Instant, windowMs: number): number {
  return (1 - (now() - at) / windowMs) * 99;
}
