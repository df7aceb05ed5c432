import type { StateChanges } from "#core/cluster/mod.ts";
import type { Topic } from "#core/report/mod.ts";
import type { ControllerContext } from "../features/mod.ts";

const ofServices: readonly Topic[] = ["services", "pools", "layer2", "configuration"];
const ofSpeakers: readonly Topic[] = ["speakers", "layer2", "bgp"];
const everything: readonly Topic[] = [...ofServices, "speakers", "bgp"];

/** Tells the console's open pages what has changed. Other features report their own changes with the returned function. */
export function followChanges({
  loop,
  leadership,
  lasting,
}: ControllerContext): (topics: readonly Topic[]) => void {
  const notify = (topics: readonly Topic[]): void => {
    for (const listener of lasting.consoleListeners) for (const topic of topics) listener(topic);
  };
  loop.subscribe((changes) => notify(topicsOf(changes)));
  leadership.onChange(() => notify(["services", "configuration", "speakers"]));
  return notify;
}

function topicsOf({ event, services, areFactsChanged }: StateChanges): readonly Topic[] {
  if (areFactsChanged) return everything;
  if ("pod" in event) return services.size > 0 ? everything : ofSpeakers;
  return "service" in event ? ofServices : everything;
}
