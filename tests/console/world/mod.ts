/** Made-up clusters for the console's tests: the data of a port, the same every time. */

import { addAnnotations, annotatedSize } from "./annotations.ts";
import { addLayer2, addLayer2States, addMoves, addSessions, addSpeakers } from "./network.ts";
import { addPools, fillMaps } from "./pools.ts";
import { addAttention, addIssues } from "./problems.ts";
import { addServices } from "./services.ts";
import { emptyWorld, type World, type WorldSize } from "./types.ts";

export { madeUpRoutes, membershipOf, speakerDetail } from "./network.ts";
export { emptyWorld, largeSize, smallSize, type World, type WorldSize } from "./types.ts";

/** A cluster of this size with some examples of every problem. */
export function makeWorld(size: WorldSize): World {
  const world = emptyWorld();
  const nodes = Array.from({ length: size.nodes }, (_, index) => `node${index + 1}`);
  addPools(world, size);
  addServices(world, size, nodes);
  addLayer2(world, nodes);
  fillMaps(world);
  addSessions(world, size, nodes);
  addSpeakers(world, nodes);
  addMoves(world, nodes);
  if (size.nodes > 3) addLayer2States(world, nodes);
  addAttention(world);
  if (size.pools > 2) addIssues(world);
  return world;
}

/** A cluster whose pools use every annotation, with the resulting states. */
export function makeAnnotatedWorld(): World {
  const world = makeWorld(annotatedSize);
  addAnnotations(world);
  return world;
}
