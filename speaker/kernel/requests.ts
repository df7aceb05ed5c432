import { type Clock, sleep } from "#clock/mod.ts";
import type { FlowSelection } from "#core/kernel/mod.ts";
import type { SpeakerAction, SpeakerEvent } from "#core/speaker/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { Kernel } from "./linux.ts";

export type KernelRequest = Extract<
  SpeakerAction,
  { do: "resolve-neighbours" | "probe-paths" | "delete-flows" }
>;

/** The pause after path probes could not be sent. Without it, core would send the next ones at once. */
const failedProbesPauseMs = 5_000;
const forgetAttemptsMax = 3;
const forgetPauseMs = 1_000;

/**
 * Returns the function that carries out one-time requests to the kernel: resolving next hops, sending path probes and
 * deleting conntrack entries. Results are sent as events, and a failure never stops the speaker.
 */
export function kernelAsker(
  kernel: Kernel,
  send: (event: SpeakerEvent) => void,
  { log, clock, signal }: { log: Logger; clock: Clock; signal: AbortSignal },
): (request: KernelRequest) => Promise<void> {
  // Deletions run one at a time, because each walks the whole conntrack table, and their order matters.
  let forgetting = Promise.resolve();
  const forget = async (flows: readonly FlowSelection[]): Promise<void> => {
    for (let attempt = 0; attempt < forgetAttemptsMax && !signal.aborted; attempt++)
      try {
        return await kernel.deleteConntrackEntries(flows);
      } catch (error) {
        log.warn("cannot end flows", { error: `${error}` });
        await sleep(clock, forgetPauseMs, signal);
      }
  };
  return async (request) => {
    if (request.do === "delete-flows") {
      forgetting = forgetting.then(() => forget(request.flows));
      return forgetting;
    }
    if (request.do === "resolve-neighbours") {
      const unresolved = [];
      for (const hop of request.hops)
        if (!(await kernel.isResolved(hop).catch(() => true))) unresolved.push(hop);
      return send({ type: "neighbours", unresolved });
    }
    const returned = await kernel.probe(request.probes).catch(async (error) => {
      log.warn("cannot probe the paths to other nodes", { error: `${error}` });
      await sleep(clock, failedProbesPauseMs, signal);
      return [];
    });
    send({ type: "paths-probed", returned });
  };
}
