import type { Scenario } from "./scenario.ts";

/** The smallest scenario found that still fails: leaves out episodes, actions, objects and nodes. */
export async function shrink(
  scenario: Scenario,
  fails: (candidate: Scenario) => Promise<boolean>,
): Promise<Scenario> {
  let best = scenario;
  const attempt = async (changes: Partial<Scenario>) => {
    const isBetter = await fails({ ...best, ...changes });
    if (isBetter) best = { ...best, ...changes };
    return isBetter;
  };
  for (let before: Scenario | undefined; before !== best; ) {
    before = best;
    await thin(best.episodes, (episodes) => attempt({ episodes }));
    for (const [index, episode] of best.episodes.entries())
      await thin(episode, (actions) => attempt({ episodes: best.episodes.with(index, actions) }));
    await thin(best.annotatings ?? [], (annotatings) => attempt({ annotatings }));
    await thin(best.setup, (setup) => attempt({ setup }));
    for (const nodes of new Set([3, best.nodes >> 1, best.nodes - 1]))
      if (nodes >= 3 && nodes < best.nodes) await attempt({ nodes });
    if (best.controllers > 1) await attempt({ controllers: 1 });
  }
  return best;
}

/** Tries the list without its halves, then without its quarters, and so on. */
async function thin<Item>(
  items: readonly Item[],
  attempt: (fewer: Item[]) => Promise<boolean>,
): Promise<void> {
  let kept = items;
  for (let size = Math.ceil(items.length / 2); size >= 1; size >>= 1) {
    for (let end = kept.length; end >= size; end -= size) {
      const fewer = kept.toSpliced(end - size, size);
      if (await attempt(fewer)) kept = fewer;
    }
  }
}
