import type { NetAdminSettings } from "../part.ts";
import { type KernelTables, Speaker, type SpeakerSettings } from "../speaker.ts";

/** The defaults of the flags. */
export const netAdmin: NetAdminSettings = {
  keepConnectionsMs: 3_600_000,
  resetDelayMs: 5_000,
  answersPing: true,
  avoidsDeadNodes: true,
  routeProtocol: 109,
  returnNumbers: { table: 10_900, priority: 30_900, markMask: 0x3f },
};

/** The speaker of node1, which starts without waiting for heartbeats. */
export function testSpeaker(
  settings: Partial<SpeakerSettings> = {},
  kernel: Partial<KernelTables> = {},
): Speaker {
  return new Speaker(
    {
      nodeName: "node1",
      namespace: "metallb-system",
      memberlistAddress: "192.168.1.11",
      memberlistPort: 7946,
      loadBalancerClass: "",
      ignoreExcludeLabel: false,
      recordOnly: false,
      hasDataPlane: false,
      ...settings,
    },
    { neighbourMacs: () => new Map(), isConnected: () => true, ...kernel },
  );
}
