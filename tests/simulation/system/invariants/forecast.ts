import { serviceDetail } from "#core/report/mod.ts";
import { runningControllers } from "../os/loader.ts";
import type { Action } from "../scenario.ts";
import { namespaceOf } from "../world/changes.ts";
import type { Client } from "../world/client.ts";
import type { World } from "../world/world.ts";
import type { Addresses } from "./addresses.ts";
import { podChoices } from "./requests.ts";

/** The client asks for the addresses only now and then, and the simulated `nft` is slow. */
const slackMs = 1_000;
/** No simulated controller takes a dead node's Pods out of the EndpointSlices. Kubernetes would after this time. */
const notReadyMs = 50_000;

/** While one node has no power, no Service suffers for longer than its forecast said. Returns the function that ends the watch. */
export function watchForecast(
  world: World,
  addresses: Addresses,
  client: Client,
  actions: readonly Action[],
): () => void {
  const { scheduler, nodes, pods, routers, operator } = world;
  if (actions.length !== 1 || actions[0].fault !== "reboot") return () => {};
  const node = nodes.find(({ name }) => name === actions[0].node);
  const { state } = runningControllers.get(pods[0].name).loop;
  const watched = [...addresses.held].flatMap(([name, held]) => {
    const { forecast } = serviceDetail(state, `${namespaceOf(name)}/${name}`) ?? {};
    const { seconds = Infinity } = forecast?.nodes.find((row) => row.node === node?.name)?.costs[0] ?? {
      seconds: 0,
    };
    return forecast
      ? held.map((address) => ({ name, address, seconds, wasAnswered: client.answered(address).length > 0 }))
      : [];
  });
  let poweredAtMs = scheduler.nowMs;
  const timer = setInterval(() => {
    if (node?.hasPower !== false) poweredAtMs = scheduler.nowMs;
    const offMs = scheduler.nowMs - poweredAtMs;
    for (const { name, address, seconds, wasAnswered } of watched.filter(
      (each) => offMs > each.seconds * 1_000 + slackMs,
    )) {
      const hasRoute = ({ routes }) => routes.keys().some((prefix) => prefix.startsWith(`${address}/`));
      const routing = routers.flatMap(({ sessions }) =>
        [...sessions].flatMap(([host, session]) => (hasRoute(session) ? host : [])),
      );
      const entries = [...client.answered(address), ...routing];
      const mayChoose = !operator.wanted.service.get(name).isLocal && offMs < notReadyMs;
      const isLosing =
        (wasAnswered && client.answered(address).length === 0) ||
        entries.length === 0 ||
        entries.some(
          (entry) =>
            entry === node || (mayChoose && podChoices(world, entry, name, address).includes(node.name)),
        );
      if (isLosing)
        scheduler.fail(
          "true-forecast",
          `${name} loses requests ${offMs} ms after ${node.name} lost power; the forecast was ${seconds} s`,
        );
    }
  }, 250);
  return () => clearInterval(timer);
}
