import type { Move } from "#server/ports.ts";

const movesMax = 500;
/** Two speakers report the same move at about the same time, each by its own clock. */
const sameMoveMs = 3_000;

/**
 * The moves that speakers report, newest first. A move that two nodes report, or one speaker reports again, is listed
 * once. If only one of the reports has a duration, that report is kept.
 */
export class MoveHistory {
  readonly #moves: Move[] = [];
  /** Keys of all reports received, so that none is added twice. */
  readonly #seen = new Set<string>();

  list(limit: number): Move[] {
    return this.#moves.slice(0, limit);
  }

  /** True if a move was new. */
  add(moves: readonly Move[]): boolean {
    let isNew = false;
    for (const move of moves) isNew = this.#addOne(move) || isNew;
    return isNew;
  }

  #addOne(move: Move): boolean {
    const key = `${move.address} ${move.from} ${move.to} ${move.at}`;
    if (this.#seen.has(key)) return false;
    this.#seen.add(key);
    // Many at once: a Set finds its first entry by walking past the deleted ones.
    if (this.#seen.size > movesMax * 9)
      for (const oldest of this.#seen.keys().take(movesMax)) this.#seen.delete(oldest);
    const twin = this.#moves.findIndex((other) => isSameMove(other, move));
    if (twin >= 0) {
      if (this.#moves[twin]?.tookMs !== undefined || move.tookMs === undefined) return false;
      this.#moves.splice(twin, 1);
    }
    const at = this.#moves.findIndex((other) => other.at <= move.at);
    const place = at < 0 ? this.#moves.length : at;
    this.#moves.splice(place, 0, move);
    if (this.#moves.length > movesMax) this.#moves.pop();
    return place < movesMax;
  }
}

function isSameMove(a: Move, b: Move): boolean {
  return a.address === b.address && a.from === b.from && a.to === b.to && Math.abs(a.at - b.at) <= sameMoveMs;
}
