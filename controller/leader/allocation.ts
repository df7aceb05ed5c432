import type { Context } from "../context.ts";
import type { StatusWriter } from "./status_writer.ts";

/** Queues a write of a Service's status whenever its allocation decision changes, until the context's signal aborts. */
export function writeDecisions(
  { loop, signal }: Context,
  writer: Pick<StatusWriter, "enqueue" | "forget">,
): void {
  loop.subscribe(({ event, decisions }) => {
    if (loop.state.allocations.phase !== "allocating") return;
    if (event.type === "service" && !event.view) writer.forget(event.service);
    for (const { service, needsWrite } of decisions) if (needsWrite) writer.enqueue(service);
  }, signal);
}
