import type { Runtime } from "./context.ts";
import type { EventLoop } from "./event_loop.ts";

/** Returns the function that logs a skipped Service. One bug may hit thousands of Services, so each stack is logged once. */
export function skipReporter(
  { log, clock }: Runtime,
  send: EventLoop["send"],
): (service: string, error: unknown) => void {
  const loggedPlaces = new Set<string>();
  let isTickDue = false;
  return (service, error) => {
    const stack = error instanceof Error ? error.stack : undefined;
    const place = /^\s+at (?!assert\b).*/m.exec(stack ?? "")?.[0] ?? "";
    log.error("a Service is skipped because of a bug, until it changes", {
      service,
      error: String(error),
      stack: loggedPlaces.has(place) ? undefined : stack,
    });
    loggedPlaces.add(place);
    if (isTickDue) return;
    isTickDue = true;
    // The report is computed when it is read, which may be outside of any event. Listeners must still learn of the new problem.
    clock.after(0, () => {
      isTickDue = false;
      send({ type: "tick" });
    });
  };
}
