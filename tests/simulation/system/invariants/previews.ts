/** The console's preview of a change against what the client and the routers see after it. */
import { UserActions } from "#controller/console/user_actions.ts";
import type { Effects } from "#core/report/mod.ts";
import type { Change as ConsoleChange } from "#server/ports.ts";
import { runningControllers } from "../os/loader.ts";
import { adminToken } from "../world/api.ts";
import { type Change, objectOf } from "../world/changes.ts";
import type { Client } from "../world/client.ts";
import type { World } from "../world/world.ts";
import type { Addresses } from "./addresses.ts";
import { difference } from "./difference.ts";
import { reachedServices } from "./problems.ts";

/** What the network shows. */
interface Seen {
  readonly reached: readonly string[];
  /** By Service. */
  readonly addresses: Map<string, readonly string[]>;
  readonly announcers: Map<string, string[]>;
  /** By router. */
  readonly sessions: Map<string, string[]>;
  readonly prefixes: Map<string, Set<string>>;
}

export class Previews {
  constructor(
    private readonly world: World,
    private readonly addresses: Addresses,
    private readonly client: Client,
  ) {}

  /** Previews the change, and returns the check for the time after it; undefined if the console cannot make it. */
  async before(change: Change): Promise<(() => void) | undefined> {
    const asked = await this.#inConsole(change);
    return asked && (await this.of(asked, { isGuess: false }));
  }

  /** With `isGuess`, what the preview calls unknown may go wrong, and nothing is checked then. */
  async of(asked: ConsoleChange, { isGuess }: { isGuess: boolean }): Promise<(() => void) | undefined> {
    const pod = this.world.pods.filter(({ component }) => component === "controller").at(-1);
    const { loop, connection, clock } = runningControllers.get(pod.name);
    const outcome = await pod.process.run(() =>
      new UserActions(connection, loop.state, clock).preview(adminToken, asked),
    );
    if (!outcome.ok || (isGuess && outcome.value.effects.unknown.length > 0)) return undefined;
    const [{ effects }, before] = [outcome.value, this.#see()];
    this.world.scheduler.trace("preview", JSON.stringify(effects));
    return () => {
      const after = this.#see();
      const { service: services } = this.world.operator.wanted;
      const lost = before.reached.filter((service) => {
        const wanted = services.get(service.slice("default/".length));
        return wanted && !wanted.isClusterIP && !after.reached.includes(service);
      });
      const wrong = difference(
        [
          ...expectedLines(before, effects),
          ...effects.unreachable.map(({ service }) => `${service} is lost`),
        ],
        [...linesOf(before, after, effects), ...lost.map((service) => `${service} is lost`)],
      );
      if (wrong)
        this.world.scheduler.fail("true-preview", `the preview of ${JSON.stringify(asked)} ${wrong}`);
    };
  }

  async #inConsole({ set, name, to }: Change): Promise<ConsoleChange | undefined> {
    const current = this.world.operator.wanted[set].get(name);
    if (set === "endpoints" || (!to && !current)) return undefined;
    const object = objectOf[set](name, to ?? current);
    const target = { kind: object.kind, name, namespace: set === "service" ? "default" : undefined };
    if (!to) return { what: "delete", target };
    if (!current) return { what: "create", kind: object.kind, text: JSON.stringify(object) };
    const edited = await this.world.operator.edited({ set, name, to }).catch(() => undefined);
    return edited && { what: "replace", target, text: JSON.stringify(edited) };
  }

  #see(): Seen {
    const { routers, operator } = this.world;
    const held = [...this.addresses.held].map(([name, addresses]) => [`default/${name}`, addresses] as const);
    const announcersOf = (service: string, addresses: readonly string[]) => {
      const name = service.slice("default/".length);
      // Services that share an address share its route, also those that the node does not announce.
      const offers = (node, address) =>
        operator.wanted.bgp.values().some((one) => operator.allows(one, node.name, name, address));
      const layer2 = addresses.flatMap((address) =>
        this.client.answered(address).map((node) => `layer2 ${node.name}`),
      );
      const bgp = routers.flatMap(({ sessions }) =>
        [...sessions]
          .filter(([node, { routes }]) =>
            addresses.some(
              (one) => offers(node, one) && routes.keys().some((prefix) => prefix.startsWith(`${one}/`)),
            ),
          )
          .map(([node]) => `bgp ${node.name}`),
      );
      return [...new Set([...layer2, ...bgp])];
    };
    return {
      reached: reachedServices(this.world, this.addresses, this.client),
      addresses: new Map(held),
      announcers: new Map(held.map(([service, addresses]) => [service, announcersOf(service, addresses)])),
      sessions: new Map(
        routers.map(({ host, sessions }) => [host.name, [...sessions.keys()].map(({ name }) => name)]),
      ),
      prefixes: new Map(
        routers.map(({ host, sessions }) => [
          host.name,
          new Set([...sessions.values()].flatMap(({ routes }) => [...routes.keys()])),
        ]),
      ),
    };
  }
}

/** The network as the preview describes it: what it does not mention stays. These routers accept every session. */
function expectedLines(before: Seen, effects: Effects): string[] {
  const addresses = new Map([
    ...before.addresses,
    ...effects.addresses.map(({ service, after }) => [service, after]),
  ]);
  const announcers = new Map([
    ...before.announcers,
    ...effects.announcers.map(({ service, after }) => [
      service,
      after.map(({ protocol, node }) => `${protocol} ${node}`),
    ]),
  ]);
  const sessions = new Map(before.sessions);
  for (const { peer, nodes, after } of effects.sessions) {
    const others = sessions.get(peer).filter((node) => !nodes.includes(node));
    sessions.set(peer, after === "up" || after === "unknown" ? [...others, ...nodes] : others);
  }
  const routes = effects.routes.filter(({ added, removed }) => added + removed > 0);
  return [
    ...describe({ addresses, announcers, sessions }, effects),
    ...routes.map(({ peer, after, added, removed }) => `${peer} has ${after} routes: +${added} -${removed}`),
  ];
}

function linesOf(before: Seen, after: Seen, effects: Effects): string[] {
  const routes = [...after.prefixes].flatMap(([peer, prefixes]) => {
    const [added, removed] = [
      prefixes.difference(before.prefixes.get(peer)),
      before.prefixes.get(peer).difference(prefixes),
    ];
    return added.size + removed.size > 0
      ? `${peer} has ${prefixes.size} routes: +${added.size} -${removed.size}`
      : [];
  });
  return [...describe(after, effects), ...routes];
}

/** A preview does not name the announcers of a Service that gets other addresses. */
function describe(
  { addresses, announcers, sessions }: Omit<Seen, "prefixes" | "reached">,
  effects: Effects,
): string[] {
  const moved = new Set(effects.addresses.map(({ service }) => service));
  const lines = (map, verb) => [...map].flatMap(([name, all]) => all.map((one) => `${name} ${verb} ${one}`));
  return [
    ...lines(addresses, "has"),
    ...lines(
      [...announcers].filter(([service]) => !moved.has(service)),
      "is announced by",
    ),
    ...lines(sessions, "has a session with"),
  ];
}
