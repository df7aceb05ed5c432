/** The traffic that every round has beside its requests, as every cluster in production does. It fills no link. */
import { cardsIn, cardsOf, type Shape } from "../network/shapes.ts";
import type { Stream } from "./site.ts";
import { servicesOf, targetsOf } from "./workload.ts";

/** The rate of each stream. Beside a load, the links are narrow, and the streams must stay well below their rate. */
export const ordinaryBitsPerSecond = { usual: 10_000_000, besideLoad: 800_000 };

/** One stream goes to the busy Service. Each card of a node that rounds break gets another one from the next node in its subnet. */
export function ordinaryStreams(shape: Shape, bitsPerSecond = ordinaryBitsPerSecond.usual): Stream[] {
  const betweenNodes = targetsOf(shape)
    .flatMap((node) => cardsOf(shape, node))
    .flatMap((card) => {
      const from = cardsIn(shape, card.subnet).find(
        ({ machine }) => machine.startsWith("node") && machine > card.machine,
      );
      return from ? { from, card, bitsPerSecond } : [];
    });
  return [{ service: servicesOf(shape).find(({ isBusy }) => isBusy), bitsPerSecond }, ...betweenNodes];
}
