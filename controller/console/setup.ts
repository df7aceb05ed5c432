import { peersOfPool } from "#core/config/mod.ts";
import {
  configurationWith,
  existingPeer,
  firstAddresses,
  freePoolName,
  freeRange,
  freeRun,
  type NodeSubnet,
  nodeSubnet,
  planSetup,
  type RouterSide,
  routerSide,
  type SetupObject,
  type SetupPlan,
  type SetupRequest,
  testSteps,
} from "#core/setup/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type {
  AddressTest,
  Change,
  ConsolePort,
  RangeCheck,
  SetupFailure,
  SetupPort,
  SetupPreview,
  Suggestion,
} from "#server/ports.ts";
import type { ControllerContext } from "../features/mod.ts";
import { speakerTokenIn } from "../speaker_token.ts";
import { AddressTester } from "./address_tester.ts";
import { mayCreatePools, SpeakerProbes } from "./speaker_probes.ts";
import type { UserActions } from "./user_actions.ts";

/** The network is scanned at most once in this time, however often the page is opened. */
const scanKeptMs = 10_000;
/** If a speaker is busy, the next one is asked. */
const scannersMax = 3;
/** A speaker asks for this many addresses in one scan, which takes three seconds. */
const scannedMax = 11;

type Scan = Pick<RangeCheck, "used" | "checkedBy">;
/** Lets the node find the addresses that hosts use. The result is undefined if it cannot. */
type Ask = (node: string) => Promise<string[] | undefined>;

/** The console's guide to the first pool: it suggests a free range, creates the objects with the user's token, and tests them. */
export class Setup implements SetupPort {
  readonly #probes: SpeakerProbes;
  readonly #tester: AddressTester;
  readonly #tests = new Map<string, AddressTest>();
  #scan: { at: SteadyMs; key: string; result: Promise<Scan> } | undefined;

  constructor(
    private readonly context: ControllerContext,
    private readonly port: Pick<ConsolePort, "recordWriter">,
    private readonly actions: UserActions,
  ) {
    const token = speakerTokenIn(context.options.speakerTokenFile, context.clock);
    this.#probes = new SpeakerProbes(token, context.loop.state);
    this.#tester = new AddressTester(context, actions);
  }

  mayCreate(token: string): Promise<boolean> {
    return mayCreatePools(this.context.connection, token);
  }

  async suggest({ mayAsk }: { mayAsk: boolean }): Promise<Suggestion> {
    const { state } = this.context.loop;
    const pool = freePoolName(state);
    const [subnet, peer] = [nodeSubnet(state), existingPeer(state)];
    if (!subnet) return { pool, peer };
    const { candidates } = subnet;
    const { used, checkedBy }: Scan = mayAsk
      ? await this.#recentScan(candidates.join(), subnet, (node) => this.#usedAmong(candidates, node))
      : { used: [] };
    return { pool, peer, subnet: subnet.prefix, range: freeRange(candidates, used), checkedBy };
  }

  async check(typed: string): Promise<RangeCheck> {
    const { state } = this.context.loop;
    const subnet = nodeSubnet(state);
    const { addresses, hasMore } = firstAddresses(typed, scannedMax);
    // Our own nodes answer for the addresses of Services.
    const unheld = addresses.filter((address) => !state.groups.isHeld(address));
    if (!subnet || unheld.length === 0) return { used: [] };
    const scan = await this.#recentScan(unheld.join(), subnet, (node) => this.#probes.scan(node, unheld));
    // A node does not answer its own request.
    const ofNodes = new Set<string>([...state.nodes.values()].flatMap(({ internalIPs }) => internalIPs));
    const used = unheld.filter((address) => scan.used.includes(address) || ofNodes.has(address));
    return { ...scan, used, onlyFirst: hasMore ? addresses.length : undefined };
  }

  #recentScan(key: string, subnet: NodeSubnet, ask: Ask): Promise<Scan> {
    const at = this.context.clock.steady();
    if (this.#scan?.key !== key || at - this.#scan.at > scanKeptMs)
      this.#scan = { at, key, result: this.#askNetwork(subnet, ask) };
    return this.#scan.result;
  }

  async #askNetwork({ nodes }: NodeSubnet, ask: Ask): Promise<Scan> {
    for (const node of nodes.slice(0, scannersMax)) {
      const used = await ask(node);
      if (used) return { used, checkedBy: node };
    }
    return { used: [] };
  }

  /** A node sends only a few ARP requests a second, so it is asked only for the addresses that would be suggested. */
  async #usedAmong(candidates: readonly string[], node: string): Promise<string[] | undefined> {
    const asked = new Set<string>();
    const used: string[] = [];
    for (;;) {
      const unknown = freeRun(candidates, used).filter((address) => !asked.has(address));
      if (unknown.length === 0) return used;
      const found = await this.#probes.scan(node, unknown);
      if (!found) return undefined;
      for (const address of unknown) asked.add(address);
      used.push(...found);
    }
  }

  plan(request: SetupRequest): SetupPlan {
    return planSetup(this.context.loop.state, request);
  }

  async preview(token: string, objects: readonly SetupObject[]): Promise<SetupPreview | SetupFailure> {
    const lines: SetupPreview["lines"][number][] = [];
    for (const object of objects) {
      const tried = await this.actions.preview(token, creationOf(object));
      if (!tried.ok) return { made: [], refused: object, refusal: tried.refusal };
      if (lines.length > 0) lines.push({ is: "added", text: "---" });
      lines.push(...tried.value.lines);
    }
    const { state } = this.context.loop;
    const configuration = state.configuration && configurationWith(state, state.configuration, objects);
    const prediction = await this.actions.predict(
      configuration ? { type: "configuration", configuration } : { type: "tick" },
    );
    return { effects: prediction.effects(Infinity), outcome: prediction.outcome(), lines };
  }

  async create(
    token: string,
    username: string,
    objects: readonly SetupObject[],
  ): Promise<SetupFailure | undefined> {
    for (const [index, object] of objects.entries()) {
      const sending = () => this.port.recordWriter?.(object.kind, object.metadata.name, username);
      const done = await this.actions.apply(token, creationOf(object), sending);
      if (!done.ok) return { made: objects.slice(0, index), refused: object, refusal: done.refusal };
    }
    return undefined;
  }

  async test(token: string, pool: string): Promise<void> {
    const { loop, clock } = this.context;
    const result = await this.#tester.test(token, pool);
    if (result) this.#tests.set(pool, { ...result, at: clock.now() });
    for (const name of this.#tests.keys())
      if (!loop.state.config.pools.some((one) => one.name === name)) this.#tests.delete(name);
  }

  lastTest(pool: string): AddressTest | undefined {
    const test = this.#tests.get(pool);
    if (test?.verdict !== "fails") return test;
    const hasFailedStep = test.steps.some(({ hasPassed }) => !hasPassed);
    // The steps of a Service that was made for the test cannot be looked at again.
    if (!hasFailedStep || test.temporary) return test;
    const steps = testSteps(this.context.loop.state, pool, test.service);
    return { ...test, steps, isOutdated: steps.every(({ hasPassed }) => hasPassed) };
  }

  routerSides(pool: string): RouterSide[] {
    return peersOfPool(this.context.loop.state.config, pool).flatMap((peer) => this.routerSide(peer) ?? []);
  }

  routerSide(peer: string): RouterSide | undefined {
    return routerSide(this.context.loop.state, peer);
  }
}

function creationOf(object: SetupObject): Change {
  return { what: "create", kind: object.kind, text: JSON.stringify(object) };
}
