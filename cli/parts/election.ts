import { type Command, InvalidArgumentError } from "commander";
import { parseDuration } from "#core/duration/mod.ts";
import { defaultLeaseMs, leaseMsMin } from "#k8s/mod.ts";
import { boolean, flag, wholeNumber } from "./flags.ts";

/** Leader election, with the flags of Kubernetes' own components. */
export function electionOptions(command: Command): Command {
  return command
    .addOption(
      boolean("--leader-elect", "elect one replica that writes; false: there is only one replica").default(
        true,
      ),
    )
    .addOption(
      flag(
        "--leader-elect-lease-duration <duration>",
        "how long the others wait for a leader that crashed",
        "METALLB_LEASE_DURATION",
      )
        .default(defaultLeaseMs, `${defaultLeaseMs / 1_000}s`)
        .argParser(leaseMs),
    )
    .addOption(
      flag(
        "--other-replicas <count>",
        "controllers outside of --deployment",
        "METALLB_OTHER_REPLICAS",
      ).argParser(wholeNumber(0, 100)),
    );
}

export function electionSettings(flags: {
  leaderElect?: unknown;
  leaderElectLeaseDuration?: unknown;
  deployment?: string;
  otherReplicas?: unknown;
}) {
  if (flags.leaderElect === false) return {};
  const { deployment } = flags;
  const leaseMs = flags.leaderElectLeaseDuration as number;
  const otherReplicas = flags.otherReplicas as number | undefined;
  return { leaderElection: { leaseMs, otherReplicas, ...(deployment && { deployment }) } };
}

/** Parses a duration for commander, in milliseconds. */
export function leaseMs(text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= leaseMsMin && ms % 1_000 === 0) return ms;
  throw new InvalidArgumentError(
    `A lease duration is whole seconds, at least ${leaseMsMin / 1_000}s, not "${text}".`,
  );
}
