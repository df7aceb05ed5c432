import { rowKeys } from "./report_lists.ts";
import type { Move, SpeakerState } from "./shapes/mod.ts";

const movesMax = 500;

/** The recent moves of addresses between nodes, as the speakers report them. A move that its speaker reports again is listed once. */
export class MoveHistory {
  #moves = new Map<string, Move>();

  /** The latest moves, the newest first. */
  list(limit: number): Move[] {
    return [...this.#moves.values().take(limit)];
  }

  add({ node, clockOffsetMs = 0 }: SpeakerState, moves: readonly Move[]): void {
    if (moves.length === 0) return;
    for (const move of moves)
      this.#moves.getOrInsert(`${node} ${rowKeys.moves(move)}`, { ...move, at: move.at + clockOffsetMs });
    this.#moves = new Map([...this.#moves].sort(([, a], [, b]) => b.at - a.at).slice(0, movesMax));
  }

  /** Keeps the ages of the moves when the controller's clock has been set. */
  shift(byMs: number): void {
    for (const move of this.#moves.values()) move.at += byMs;
  }
}
