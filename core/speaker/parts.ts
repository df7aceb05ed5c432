/** The list of the speaker's parts. ARCHITECTURE.md has a diagram that `bun run rendered` draws from it. */
import { acceptedRoutesPart } from "./bgp/accepted_routes.ts";
import { bgpPart } from "./bgp/announcer.ts";
import { bfdPart } from "./bgp/bfd_peers.ts";
import { bgpDrainPart } from "./bgp/drain.ts";
import { clusterObjectsPart } from "./cluster_objects.ts";
import { deliveryCheckPart } from "./delivery/delivery.ts";
import { standInsPart } from "./delivery/stand_ins.ts";
import { dhcpPart } from "./dhcp.ts";
import { electionsPart } from "./elections.ts";
import { historyPart } from "./history.ts";
import { kernelPart } from "./kernel.ts";
import { layer2Part } from "./layer2/announcer.ts";
import { isolationPart } from "./layer2/isolation.ts";
import { localNodePart } from "./local_node.ts";
import { absencesPart } from "./members/absences.ts";
import { deadNodesPart } from "./members/dead_nodes.ts";
import { holdDownPart } from "./members/hold_down.ts";
import { membershipPart } from "./members/membership.ts";
import { takeoverDelayPart } from "./members/takeover.ts";
import { networkCheckPart } from "./networks/network_check.ts";
import { overloadPart } from "./networks/overload.ts";
import { nodeReportPart } from "./node_report.ts";
import { safeModePart } from "./safe_mode.ts";
import { startupPart } from "./startup.ts";
import { deadPodsPart } from "./traffic/dead_pods.ts";
import { delayedResetsPart } from "./traffic/delayed_resets.ts";
import { egressPart } from "./traffic/egress.ts";
import { forwardingPart } from "./traffic/forwarding.ts";
import { forwardingNodesPart } from "./traffic/forwarding_nodes.ts";
import { netAdminPart } from "./traffic/net_admin.ts";
import { pathProbesPart } from "./traffic/path_probes.ts";
import { returnPathsPart } from "./traffic/return_paths.ts";
import { serveFromPart } from "./traffic/serve_from.ts";
import { sizeLimitsPart } from "./traffic/size_limits.ts";
import type { ValueName } from "./values.ts";

/**
 * The parts decide in this order, so a part comes after those whose values it needs. The kernel gets their desired states in the
 * same order, so the rules that protect open connections come first. Users see the name of an optional part when it has stopped.
 */
export const parts = {
  "cluster-objects": clusterObjectsPart,
  "local-node": localNodePart,
  membership: membershipPart,
  "safe-mode": safeModePart,
  "dead-nodes": deadNodesPart,
  absences: absencesPart,
  "net-admin": netAdminPart,
  "network-check": networkCheckPart,
  "bgp-drain": bgpDrainPart,
  elections: electionsPart,
  "path-probes": pathProbesPart,
  "hold-down": holdDownPart,
  "size-limits": sizeLimitsPart,
  "dead-pods": deadPodsPart,
  "forwarding-nodes": forwardingNodesPart,
  "serve-from": serveFromPart,
  "delayed-resets": delayedResetsPart,
  forwarding: forwardingPart,
  "takeover-delay": takeoverDelayPart,
  layer2: layer2Part,
  isolation: isolationPart,
  overload: overloadPart,
  bgp: bgpPart,
  bfd: bfdPart,
  dhcp: dhcpPart,
  "delivery-check": deliveryCheckPart,
  "stand-ins": standInsPart,
  "return-paths": returnPathsPart,
  egress: egressPart,
  "accepted-routes": acceptedRoutesPart,
  kernel: kernelPart,
  "node-report": nodeReportPart,
  history: historyPart,
  startup: startupPart,
};

export type PartName = keyof typeof parts;

/** The only values that a part may need from a later part. `parts_test.ts` fails for any other. */
export const feedbackLoops: Readonly<Record<string, { values: readonly ValueName[]; why: string }>> = {
  startup: {
    values: ["phase"],
    why: "Parts delay the start until they are ready, and each new phase lets more parts decide. The speaker repeats its pass at once when the phase changes. Phases only advance, so that happens at most three times.",
  },
  kernel: {
    values: ["found", "applied", "kernelResults"],
    why: "Parts request kernel state, and then need to know whether it is in place. This loop goes through the driver, so the answer arrives as a later event.",
  },
  "paths in use": {
    values: ["usedGateways"],
    why: "Only the paths that some part uses are probed regularly, and a part uses only paths whose probes return. The probes follow a change in the next tick.",
  },
};
