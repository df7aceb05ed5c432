import { isDead } from "#core/cluster/mod.ts";
import type { ApiRoute } from "#k8s/mod.ts";
import type { Context } from "./context.ts";

/** Tells the route to the API server which nodes the speakers have found dead. A standby does so too, because it may have to take over. */
export function avoidDeadApiServers({ loop, caches, route, signal }: Context & { route: ApiRoute }): void {
  loop.subscribe(({ areFactsChanged, event }) => {
    if (!areFactsChanged && event.type !== "apiServers") return;
    const verdicts = loop.state.nodeVerdicts;
    const deadNodes = [...verdicts.keys()].filter((node) => isDead(verdicts.get(node)));
    route.follow(deadNodes, caches);
  }, signal);
}
