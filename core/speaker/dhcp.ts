import { electDhcpNode } from "#core/l2/election/mod.ts";
import { type Inputs, optionalPart, type ViewOf, type Yields } from "./part.ts";

const inputs = { needs: ["config", "nodeFacts"] } as const satisfies Inputs;

export const dhcpPart = optionalPart({
  inputs,
  from: "starting",
  isEnabled: ({ recordOnly }) => !recordOnly,
  // The DHCP clients keep running while this part is stopped, because their leases must be renewed.
  create: () => new DhcpElection(),
});

/** Elects the node that runs the DHCP clients of each pool. */
class DhcpElection {
  *decide({ config: { pools, l2Advertisements }, nodeFacts, settings }: ViewOf<typeof inputs>): Yields {
    const own = pools.filter(
      (pool) => electDhcpNode(pool, l2Advertisements, nodeFacts) === settings.nodeName,
    );
    yield { do: "run-dhcp", own, pools };
  }
}
