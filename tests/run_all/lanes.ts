import type { Lane, Stage } from "./stage.ts";

/** Each worker plays one stage at a time, from the first of its lanes that has any left. */
const workers: readonly (readonly Lane[])[] = [
  ["cluster", "common"],
  ["quiet", "common"],
  // The background stages end last, and one alone would leave a core idle.
  ["common", "background"],
  ["background", "common"],
];

/** Plays every stage once, those of a lane in their order. After `signal` none starts. */
export async function playLanes(
  stages: readonly Stage[],
  signal: AbortSignal,
  play: (stage: Stage) => Promise<void>,
): Promise<void> {
  const waiting = Map.groupBy(stages, ({ lane }) => lane);
  const work = async (lanes: readonly Lane[]): Promise<void> => {
    for (const lane of lanes) {
      while (!signal.aborted) {
        const stage = waiting.get(lane)?.shift();
        if (!stage) break;
        await play(stage);
      }
    }
  };
  await Promise.all(workers.map(work));
}

/** How long {@link playLanes} takes if each stage takes its usual time. */
export function durationMs(stages: readonly Pick<Stage, "lane" | "usualMs">[]): number {
  const busy = workers.map((lanes) => ({ lanes, untilMs: 0 }));
  const commonLast = stages.toSorted((a, b) => Number(a.lane === "common") - Number(b.lane === "common"));
  for (const { lane, usualMs } of commonLast) {
    const [first] = busy.filter(({ lanes }) => lanes.includes(lane)).sort((a, b) => a.untilMs - b.untilMs);
    first.untilMs += usualMs;
  }
  return Math.max(...busy.map(({ untilMs }) => untilMs));
}
