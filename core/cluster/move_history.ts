import { assert } from "#core/bytes/mod.ts";
import { firstIndex } from "#core/config/mod.ts";
import type { Move } from "./shapes/mod.ts";

const movesMax = 500;
/** Two speakers report the same move at about the same time, each by its own clock. */
const sameMoveMs = 3_000;

/**
 * The recent moves of addresses between nodes, as the speakers report them, the newest first. A move that two nodes report, or
 * that one speaker reports again, is listed once. If only one of the reports has a duration, that report is kept.
 */
export class MoveHistory {
  readonly #moves: Move[] = [];
  readonly #byAddress = new Map<string, Move[]>();

  list(limit: number): Move[] {
    return this.#moves.slice(0, limit);
  }

  add(moves: readonly Move[]): void {
    for (const move of moves) this.#addOne(move);
  }

  #addOne(move: Move): void {
    const twin = this.#byAddress.get(move.address)?.find((other) => isSameMove(other, move));
    if (twin && (twin.tookMs !== undefined || move.tookMs === undefined)) return;
    if (twin) this.#remove(twin);
    const place = firstIndex(this.#moves, ({ at }) => at <= move.at);
    if (place >= movesMax) return;
    this.#moves.splice(place, 0, move);
    this.#byAddress.set(move.address, [move, ...(this.#byAddress.get(move.address) ?? [])]);
    const oldest = this.#moves[movesMax];
    if (oldest) this.#remove(oldest);
    assert(this.#moves.length <= movesMax, "the history of moves stays within its limit");
  }

  #remove(move: Move): void {
    this.#moves.splice(this.#moves.lastIndexOf(move), 1);
    const others = this.#byAddress.get(move.address)?.filter((each) => each !== move) ?? [];
    if (others.length > 0) this.#byAddress.set(move.address, others);
    else this.#byAddress.delete(move.address);
  }
}

function isSameMove(a: Move, b: Move): boolean {
  return a.from === b.from && a.to === b.to && Math.abs(a.at - b.at) <= sameMoveMs;
}
