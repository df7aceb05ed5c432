/**
 * Services at an address that the nodes' subnet keeps for itself. Automatic allocation skips such an address, but a Service can request it,
 * or get it before a speaker has reported the subnet.
 */
import { type ClusterState, computedTable, type OfState } from "#core/cluster/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
import type { Rows } from "#core/table/mod.ts";
import { isSilenced } from "./objects.ts";
import { type Detected, problemOf } from "./problems/detected.ts";

/** The problem of each such Service. */
export const edgeProblems: OfState<Rows<Detected>> = computedTable((state) => {
  const found = new Map<string, Detected>();
  for (const edge of state.subnetEdges) {
    const address = formatAddress(edge);
    // Linux accepts a network address since version 5.14, and other systems do not. A broadcast address is always odd.
    const code =
      edge.family === "ipv4" && edge.value % 2n === 0n ? "lint.network-address" : "lint.subnet-edge";
    for (const name of state.groups.holdersOf(address)) {
      const problem = { ...problemOf(code, { kind: "Service", name }, { address }), services: [name] };
      if (!isSilenced(state, problem) && !isSilencedByPool(state, name)) found.set(name, problem);
    }
  }
  return found;
});

function isSilencedByPool(state: ClusterState, service: string): boolean {
  const name = state.allocations.announced(service)?.pool ?? "";
  return isSilenced(state, { code: "lint.subnet-edge", subject: { kind: "IPAddressPool", name } });
}
