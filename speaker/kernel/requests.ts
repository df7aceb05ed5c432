import { type Clock, sleep } from "#clock/mod.ts";
import type { SpeakerAction, SpeakerEvent } from "#core/speaker/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { Kernel } from "./linux.ts";

type Request = Extract<SpeakerAction, { do: "resolve-neighbours" | "probe-paths" | "forget-flows" }>;

/** Core sends the next probes when it has the result. */
const failedProbesPauseMs = 5_000;

/** What the speaker asks of the kernel once, beside its wanted state. A failure stops nothing. */
export function kernelAsker(
  kernel: Kernel,
  send: (event: SpeakerEvent) => void,
  { log, clock, signal }: { log: Logger; clock: Clock; signal: AbortSignal },
): (request: Request) => Promise<void> {
  return async (request) => {
    if (request.do === "forget-flows")
      return kernel
        .forgetFlows(request.flows)
        .catch((error) => log.warn("cannot end flows", { error: `${error}` }));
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
