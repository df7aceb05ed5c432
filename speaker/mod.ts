/** The speaker runs on every node and announces the addresses that the election gives to its node. */

export type { SpeakerOptions } from "./options.ts";
export { type RunningSpeaker, runSpeaker } from "./speaker.ts";
