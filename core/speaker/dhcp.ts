/*
 * The part "dhcp" of the speaker. For each pool that gets its addresses by DHCP, it elects the node that runs the DHCP
 * clients, and tells the driver which pools are this node's.
 */
import { electDhcpNode } from "#core/l2/election/mod.ts";
import { type Inputs, optionalPart, type ViewOf, type Yields } from "./part.ts";

const inputs = { needs: ["config", "nodeFacts"] } as const satisfies Inputs;

/** Declares the speaker's feature "dhcp". core/speaker/part.ts explains parts and their inputs. */
export const dhcpPart = optionalPart({
  inputs,
  from: "starting",
  isEnabled: ({ recordOnly }) => !recordOnly,
  // The DHCP clients keep running while this part is stopped, because their leases must be renewed.
  staysInSafeMode: true,
  create: () => new DhcpElection(),
});

class DhcpElection {
  *decide({ config: { pools, l2Advertisements }, nodeFacts, settings }: ViewOf<typeof inputs>): Yields {
    const own = pools.filter(
      (pool) => electDhcpNode(pool, l2Advertisements, nodeFacts) === settings.nodeName,
    );
    yield { do: "run-dhcp", own, pools };
  }
}
