import { type KernelTables, Speaker, type SpeakerSettings } from "../speaker.ts";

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
