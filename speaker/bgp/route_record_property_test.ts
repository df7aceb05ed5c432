import { afterEach, beforeEach, describe, expect, jest, test } from "bun:test";
import fc from "fast-check";
import { systemClock } from "#clock/mod.ts";
import type { BgpRoute } from "#core/bgp/routes/mod.ts";
import { address } from "#core/ipam/testing/mod.ts";
import { formatAddress, parsePrefix } from "#core/net/mod.ts";
import type { Speaker } from "#core/speaker/mod.ts";
import { testSpeaker } from "#core/speaker/testing/mod.ts";
import { settle } from "#k8s/testing/mod.ts";
import { BgpSpeaker } from "./mod.ts";
import { Routes } from "./routes.ts";
import { type FakeConnection, FakeRouter } from "./testing/fake_router.ts";
import { peer } from "./testing/virtual_time.ts";

const prefixes = ["192.0.2.1/32", "192.0.2.2/32", "192.0.2.0/24"] as const;
const peers = { tor: "10.99.0.3", spine: "10.99.0.4" } as const;
type Peer = keyof typeof peers;
const names = ["tor", "spine"] as const;

type Holdings = [peer: Peer, prefixes: string[]][];

/** The real sessions and state of one node, with a router for each peer. */
class Node {
  readonly routers = { tor: new FakeRouter(64513), spine: new FakeRouter(64513) };
  readonly speaker: Speaker;
  readonly #lost = new Set<FakeConnection>();
  readonly #before = new Map<string, readonly BgpRoute[]>();
  readonly #routes: Routes;
  readonly #bgp: BgpSpeaker;

  constructor(isRecordOnly = false) {
    this.speaker = testSpeaker({ recordOnly: isRecordOnly });
    this.#bgp = new BgpSpeaker(
      { nodeName: "node1" },
      {
        clock: { ...systemClock, steady: () => performance.now() },
        random: () => 0.5,
        dial: (settings, ...rest) => this.#routerAt(formatAddress(settings.address)).dial(settings, ...rest),
        listen: this.routers.tor.listen,
        acceptsPassword: async () => false,
        interfaceAddresses: () => [],
      },
    );
    this.#routes = new Routes(this.#bgp, (services) => {
      this.speaker.apply({ type: "routes-progressed", services }, { wallMs: Date.now(), steadyMs: 0 });
    });
  }

  async play(step: Step): Promise<void> {
    if (step.do === "peers")
      this.#routes.setPeers(step.peers.map((name) => peer(name, { address: address(peers[name]) })));
    else if (step.do === "routes") this.#serve(step.service, step.prefixes, step.peers);
    else if (step.do === "pass") jest.advanceTimersByTime(step.seconds * 1_000);
    else this.#disturb(step.do, this.routers[step.router]);
    await settle();
  }

  /** The routes of each router with an established session, without routers that do not read. */
  held(): Holdings {
    return names.flatMap((name) => {
      const standing = this.routers[name].connections.filter(
        (each) => !each.isClosed && !this.#lost.has(each),
      );
      if (standing.some(({ isBlocked }) => isBlocked)) return [];
      return [[name, standing.flatMap(({ table }) => [...table]).sort()]];
    });
  }

  /** Their routes according to the record. */
  recorded(): Holdings {
    const { addresses = [], routes } = this.speaker.state();
    const announced = addresses.filter(({ state }) => state === "announced");
    expect(routes.map(({ prefix }) => prefix).sort()).toEqual(announced.map(({ address }) => address).sort());
    for (const { peers: sent } of routes) expect(sent).not.toBeEmpty();
    return this.held().map(([name]) => {
      const sent = routes.filter((each) => each.peers.includes(name));
      return [name, sent.map(({ prefix }) => prefix).sort()];
    });
  }

  stop(): Promise<void> {
    return this.#bgp.stop();
  }

  #routerAt(text: string): FakeRouter {
    return text === peers.tor ? this.routers.tor : this.routers.spine;
  }

  #serve(service: string, texts: readonly string[], to: readonly Peer[]): void {
    const before = this.#before.get(service) ?? [];
    const after = texts.flatMap((text): BgpRoute[] => {
      const prefix = parsePrefix(text);
      return prefix ? [{ prefix, advertisement: "ad", peers: to, communities: [] }] : [];
    });
    this.#before.set(service, after);
    this.#routes.apply([{ service, before, after }]);
  }

  #disturb(how: "refuse" | "accept" | "lose" | "stick" | "unstick", router: FakeRouter): void {
    const last = router.connections.at(-1);
    if (how === "refuse") router.refuses = "ECONNREFUSED";
    else if (how === "accept") router.refuses = undefined;
    else if (!last || last.isClosed) return;
    else if (how === "lose") {
      this.#lost.add(last);
      last.lose("ECONNRESET");
    } else last[how]();
  }
}

const step = fc.oneof(
  fc.record({ do: fc.constant("peers" as const), peers: fc.subarray([...names]) }),
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constant("routes" as const),
      service: fc.constantFrom("shop/web", "shop/dns"),
      prefixes: fc.subarray([...prefixes]),
      peers: fc.subarray([...names]),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constantFrom(
        "refuse" as const,
        "accept" as const,
        "lose" as const,
        "stick" as const,
        "unstick" as const,
      ),
      router: fc.constantFrom(...names),
    }),
  },
  fc.record({ do: fc.constant("pass" as const), seconds: fc.constantFrom(1, 5, 60) }),
);
type Step = typeof step extends fc.Arbitrary<infer Each> ? Each : never;

beforeEach(() => {
  jest.useFakeTimers();
});
afterEach(() => {
  jest.useRealTimers();
});

describe("the record of routes", () => {
  test("names the peers that hold a route, whatever happens to sessions and Services", async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(step, { maxLength: 25 }), async (steps) => {
        const node = new Node();
        await node.play({ do: "peers", peers: ["tor", "spine"] });
        for (const each of steps) {
          await node.play(each);
          expect(node.recorded()).toEqual(node.held());
        }
        await node.stop();
      }),
      { numRuns: 100 },
    );
  });

  test("lists what a record-only speaker would announce", async () => {
    const node = new Node(true);
    await node.play({ do: "routes", service: "shop/web", prefixes: ["192.0.2.1/32"], peers: [] });
    expect(node.speaker.state().routes).toMatchObject([
      { prefix: "192.0.2.1/32", services: ["shop/web"], peers: [] },
    ]);
    await node.play({ do: "routes", service: "shop/web", prefixes: [], peers: [] });
    expect(node.speaker.state().routes).toEqual([]);
  });
});
