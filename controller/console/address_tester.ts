import { sleep } from "#clock/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
import { peersOfPool, serviceToTest, type TestStep, type TestTarget, testTarget } from "#core/setup/mod.ts";
import { speakerSelector } from "#k8s/mod.ts";
import type { ActionPort, AddressTest, Change, ProbeOutcome } from "#server/ports.ts";
import { speakerPort } from "../options.ts";
import type { ServerContext } from "../servers.ts";
import type { SpeakerProbes } from "./speaker_probes.ts";
import { hasRight } from "./user_access.ts";

const temporaryName = "metallb-address-test";
/** For a new object to arrive in the state. */
const arrivalMs = 3_000;
/** For every step to pass. A speaker probes an address before it announces it. */
const stepsMs = 12_000;
/** kube-proxy learns of an address a little after the speakers. */
const connectMs = 8_000;
const lookEveryMs = 100;
const connectEveryMs = 500;

type Findings = Omit<AddressTest, "at">;

/** Shows whether a pool's addresses work, on one of its Services, or else on a Service that exists only for the test. */
export class AddressTester {
  /** One test at a time, because all have the same temporary Service. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly context: ServerContext,
    private readonly actions: ActionPort,
    private readonly probes: SpeakerProbes,
  ) {}

  test(token: string, pool: string): Promise<Findings | undefined> {
    const result = this.#last.then(() => this.#test(token, pool));
    this.#last = result.catch(() => {});
    return result;
  }

  async #test(token: string, pool: string): Promise<Findings | undefined> {
    const {
      loop: { state },
      clock,
    } = this.context;
    const startedAt = clock.now();
    const exists = () => state.config.pools.some(({ name }) => name === pool);
    const isOnLayer2 = () => state.config.l2Advertisements.some(({ pools }) => pools.has(pool));
    await this.#until(arrivalMs, () => exists() && (isOnLayer2() || peersOfPool(state, pool).length > 0));
    if (!exists()) return undefined;
    // The next attempt to connect decides: the router may have been configured since the last one.
    const isDecided = (one: TestStep) =>
      one.hasPassed || ("error" in one && (one.error?.at ?? 0) >= startedAt);
    await this.#until(stepsMs, () => testTarget(state, pool, undefined).steps.every(isDecided));
    const { steps } = testTarget(state, pool, undefined);
    if (steps.some(({ hasPassed }) => !hasPassed)) return { verdict: "fails", steps };
    const service = serviceToTest(state, pool);
    const isUsers = service !== undefined && service !== this.#temporary;
    return isUsers ? await this.#check(pool, service, false) : await this.#withTemporary(token, pool);
  }

  get #temporary(): string {
    return `${this.context.connection.namespace}/${temporaryName}`;
  }

  async #withTemporary(token: string, pool: string): Promise<Findings> {
    const { connection, loop } = this.context;
    const target = { kind: "Service", namespace: connection.namespace, name: temporaryName } as const;
    const remove = () => this.actions.apply(token, { what: "delete", target });
    const isGone = () => !loop.state.book.view(this.#temporary);
    const deleting = { group: "", resource: "services", verb: "delete", namespace: target.namespace };
    if (!(await hasRight(connection.as(token), deleting)))
      return { verdict: "partly", steps: [], refusal: { code: "forbidden", message: "" } };
    // A controller that ended during a test has left it.
    if (!isGone() && (await remove()).ok) await this.#until(arrivalMs, isGone);
    const made = await this.actions.apply(token, this.#creation(pool));
    if (!made.ok) return { verdict: "partly", steps: [], refusal: made.refusal };
    let findings: Findings;
    let isRemoved: boolean;
    try {
      findings = await this.#check(pool, this.#temporary, true);
    } finally {
      isRemoved = (await remove()).ok;
      if (isRemoved) await this.#until(arrivalMs, isGone);
    }
    return { ...findings, temporary: isRemoved ? "removed" : "left" };
  }

  /** Its endpoints are the speakers: they need no image, and their port is open on the nodes' addresses anyway. */
  #creation(pool: string): Change {
    const { connection, options, loop } = this.context;
    const labels = (options.speakerLabels ?? speakerSelector)
      .split(",")
      .map((each) => each.trim().split(/==?/));
    const family = loop.state.config.pools.find(({ name }) => name === pool)?.ranges[0]?.first.family;
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: {
        name: temporaryName,
        namespace: connection.namespace,
        annotations: { [serviceAnnotations.addressPool.name]: pool },
      },
      spec: {
        type: "LoadBalancer",
        loadBalancerClass: options.loadBalancerClass || undefined,
        allocateLoadBalancerNodePorts: false,
        ipFamilies: [family === "ipv6" ? "IPv6" : "IPv4"],
        selector: Object.fromEntries(labels),
        ports: [{ port: 80, targetPort: speakerPort }],
      },
    };
    return { what: "create", kind: "Service", text: JSON.stringify(service) };
  }

  async #check(pool: string, service: string, needsPort: boolean): Promise<Findings> {
    const look = () => testTarget(this.context.loop.state, pool, service);
    const hasPassed = ({ steps }: TestTarget) => steps.every((step) => step.hasPassed);
    await this.#until(stepsMs, () => hasPassed(look()) && (!needsPort || look().port !== undefined));
    const target = look();
    const { steps, address, port, from, canAsk } = target;
    if (!hasPassed(target) || !address || from === undefined) return { verdict: "fails", service, steps };
    const neighbours = canAsk ? await this.probes.probe(from, address) : undefined;
    let connection: ProbeOutcome | undefined;
    if (port !== undefined) {
      const connects = async () => {
        connection = await this.probes.probe(from, address, port);
        return isGood(connection);
      };
      await this.#until(connectMs, connects, connectEveryMs);
    }
    const answers = [neighbours, connection].filter((one) => one !== undefined);
    const isWrong = answers.some((one) => one.ok && !isGood(one));
    // A node reaches the address even if nobody announces it, so a connection alone proves too little.
    const isAnnounced = neighbours !== undefined || steps.some(({ step }) => step === "bgp");
    const verdict = isWrong
      ? "fails"
      : connection && isAnnounced && answers.every(isGood)
        ? "works"
        : "partly";
    return { verdict, service, steps, address: formatAddress(address), port, from, neighbours, connection };
  }

  async #until(limitMs: number, isDone: () => unknown, everyMs = lookEveryMs): Promise<boolean> {
    const { clock, signal } = this.context;
    const endsAt = clock.steady() + limitMs;
    while (!(await isDone())) {
      if (signal.aborted || clock.steady() >= endsAt) return false;
      await sleep(clock, everyMs, signal);
    }
    return true;
  }
}

/** The connection opened, or the announcer alone answered. */
function isGood(outcome: ProbeOutcome): boolean {
  if (!outcome.ok) return false;
  const { result } = outcome;
  if (result.kind === "connection") return result.isOpen;
  const { answers, announcers } = result;
  return answers.length > 0 && answers.every(({ node = "" }) => announcers.includes(node));
}
