import { parseJson } from "#core/input/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { fieldsOf } from "./stored_json.ts";

/** One of the equal parts of the source ports, for egress. With neither field it is free. */
export interface PortSlice {
  readonly node?: string;
  /** The port range stays unused until this time, because servers may still know the connections of its last node. */
  readonly restsUntilMs?: WallMs;
}

export const sliceCounts: readonly number[] = [4, 8, 16, 32, 64];

/** Reads `metallb.io/egress-slices`. Empty if it is malformed; the controller then writes it again. */
export function parseSlices(text: string | undefined): PortSlice[] {
  try {
    const stored = parseJson(text ?? "[]");
    if (!Array.isArray(stored) || !sliceCounts.includes(stored.length)) return [];
    return stored.map((each): PortSlice => {
      const { node, restsUntilMs } = fieldsOf(each) ?? {};
      return typeof node === "string" ? { node } : typeof restsUntilMs === "number" ? { restsUntilMs } : {};
    });
  } catch {
    return [];
  }
}
