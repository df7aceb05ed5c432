/*
 * The two halves of a compared round should differ only by the features that safe mode turns off. All code of a process usually draws
 * from one sequence of random numbers, so those features would also shift the timers of BGP, BFD and memberlist. A session would then
 * expire seconds earlier in one half, by chance.
 */
import type { Edit } from "../os/loader.ts";
import { currentProcess } from "../os/process.ts";

Object.assign(globalThis, { randomOf: (user: string) => currentProcess().randomOf(user) });

/** Gives each of these protocols a sequence of its own. */
export const separateTimers: readonly Edit[] = [
  "speaker/bgp/speaker.ts",
  "speaker/data_plane/bfd/session.ts",
  "speaker/members/gossip.ts",
].map((file) => ({ file, find: /Math\.random/g, replace: `globalThis.randomOf("${file}")` }));
