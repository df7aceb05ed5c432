import { compareNames } from "#core/cluster/mod.ts";
import { boxStates, type MapBox } from "./shapes/map.ts";

/** What a column of the map shows. */
export interface Thing {
  readonly name: string;
  /** The pool or the zone, or an empty string for none. */
  readonly group: string;
  readonly state: MapBox["state"];
}

export interface Filled<One> {
  readonly box: MapBox;
  readonly things: readonly One[];
}

/** This many things fit on a screen, each in its own box. */
export const singlesMax = 16;
/** A column with more is at most about this long. */
export const boxesMax = 9;
/** What is not well gets at most this many of them, unless there is nothing else. */
const troubledMax = 5;

/**
 * Puts any number of things into a few boxes, what is broken first. Things in different states never share a box. Each has
 * its own while there is room. After that each group has one, and after that the smallest groups share one.
 */
export function intoBoxes<One extends Thing>(kind: MapBox["kind"], things: readonly One[]): Filled<One>[] {
  const byState = Map.groupBy(things, ({ state }) => state);
  const classes = boxStates.flatMap((state) => (byState.has(state) ? [byState.get(state) as One[]] : []));
  if (things.length <= singlesMax) return classes.flatMap((all) => fill(kind, all, singlesMax));
  const good = byState.get("good")?.length ?? 0;
  const troubled = classes.filter((all) => all[0]?.state !== "good");
  let room = Math.max(troubledMax, boxesMax - good);
  // The small classes first, so that the large ones get what they leave.
  const filled = new Map<readonly One[], Filled<One>[]>();
  for (const [index, all] of troubled.toSorted((a, b) => a.length - b.length).entries()) {
    const boxes = fill(kind, all, Math.floor(room / (troubled.length - index)));
    filled.set(all, boxes);
    room -= boxes.length;
  }
  const used = [...filled.values()].flat().length;
  return classes.flatMap((all) => filled.get(all) ?? fill(kind, all, boxesMax - used));
}

function fill<One extends Thing>(kind: MapBox["kind"], all: readonly One[], room: number): Filled<One>[] {
  const boxOf = (is: MapBox["is"], things: readonly One[]): Filled<One> => {
    const { name, group, state } = things[0] as One;
    const count = things.length;
    if (count === 1) return { box: { id: `${kind}:${name}`, kind, is: "one", name, count, state }, things };
    const [shown, id] = is === "group" ? [group, `${state}:${group}`] : ["", state];
    return { box: { id: `${kind}:${is}:${id}`, kind, is, name: shown, count, state }, things };
  };
  const inOrder = (a: Filled<One>, b: Filled<One>): number =>
    (a.box.state === "good" ? 0 : b.box.count - a.box.count) || compareNames(a.box.name, b.box.name);
  if (all.length <= room) return all.map((thing) => boxOf("one", [thing])).sort(inOrder);
  const groups = [...Map.groupBy(all, ({ group }) => group).values()].sort((a, b) => b.length - a.length);
  const named = groups.filter((things) => things[0]?.group !== "");
  const own = groups.length <= room ? named : named.slice(0, Math.max(0, room - 1));
  const rest = groups.filter((things) => !own.includes(things)).flat();
  return [
    ...own.map((things) => boxOf("group", things)).sort(inOrder),
    ...(rest.length > 0 ? [boxOf("rest", rest)] : []),
  ];
}
