import { sleep } from "#clock/mod.ts";
import { peersOfPool, serviceAnnotations } from "#core/config/mod.ts";
import { addressTestName, splitServiceKey } from "#core/ipam/mod.ts";
import { isProbed, type ServiceDetail, serviceDetail } from "#core/report/mod.ts";
import { serviceToTest, type TestStep, testSteps } from "#core/setup/mod.ts";
import { speakerSelector } from "#k8s/mod.ts";
import { type ActionPort, type AddressTest, annotate, type Change } from "#server/ports.ts";
import type { ControllerContext } from "../features/mod.ts";
import { speakerPort } from "../options.ts";
import { hasRight } from "./user_access.ts";

/** How long a new object may take to arrive in the state. */
const arrivalMs = 3_000;
/** How long all steps may take to pass. A speaker probes an address before it announces it. */
const stepsMs = 12_000;
/** How long the speakers' check results may take. kube-proxy learns of an address a little after them. */
const checkResultsMs = 12_000;
const lookEveryMs = 100;

type Findings = Omit<AddressTest, "at">;

/**
 * Shows the delivery check's results for one of a pool's Services, or else for a Service that exists only for the test.
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
export class AddressTester {
  /** Tests run one at a time, because all have the same temporary Service. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly context: ControllerContext,
    private readonly actions: ActionPort,
  ) {}

  test(token: string, pool: string): Promise<Findings | undefined> {
    const result = this.#last.then(() => this.#test(token, pool));
    this.#last = result.catch(() => {});
    return result;
  }

  async #test(token: string, pool: string): Promise<Findings | undefined> {
    const { state } = this.context.loop;
    const startedAt = this.context.clock.now();
    const exists = () => state.config.pools.some(({ name }) => name === pool);
    const isOnLayer2 = () => state.config.l2Advertisements.some(({ pools }) => pools.has(pool));
    await this.#until(
      arrivalMs,
      () => exists() && (isOnLayer2() || peersOfPool(state.config, pool).length > 0),
    );
    if (!exists()) return undefined;
    // The next attempt to connect decides: the router may have been configured since the last one.
    const isDecided = (one: TestStep) =>
      one.hasPassed || (one.step === "sessions" && (one.failingSince ?? 0) >= startedAt);
    await this.#until(stepsMs, () => testSteps(state, pool, undefined).every(isDecided));
    const steps = testSteps(state, pool, undefined);
    if (steps.some(({ hasPassed }) => !hasPassed)) return { verdict: "fails", steps };
    const service = serviceToTest(state, pool);
    const isUsers = service !== undefined && service !== this.#temporary;
    return isUsers ? await this.#withUsers(token, pool, service) : await this.#withTemporary(token, pool);
  }

  get #temporary(): string {
    return `${this.context.connection.namespace}/${addressTestName}`;
  }

  async #withTemporary(token: string, pool: string): Promise<Findings> {
    const { connection, loop } = this.context;
    const target = { kind: "Service", namespace: connection.namespace, name: addressTestName } as const;
    const remove = () => this.actions.apply(token, { what: "delete", target });
    const isGone = () => !loop.state.allocations.view(this.#temporary);
    const deleting = { group: "", resource: "services", verb: "delete", namespace: target.namespace };
    if (!(await hasRight(connection.as(token), deleting)))
      return { verdict: "partly", steps: [], refusal: { code: "forbidden", message: "" } };
    // A controller that ended during a test has left its Service behind.
    if (!isGone() && (await remove()).ok) await this.#until(arrivalMs, isGone);
    const made = await this.actions.apply(token, this.#creation(pool));
    if (!made.ok) return { verdict: "partly", steps: [], refusal: made.refusal };
    let findings: Findings;
    let isRemoved: boolean;
    try {
      await this.#until(arrivalMs, () => !isGone());
      // The pool may serve only certain namespaces or Services.
      const isRestricted = loop.state.config.pools.find(({ name }) => name === pool)?.serviceAllocation;
      findings =
        isRestricted && !loop.state.allocations.poolsFor(this.#temporary).includes(pool)
          ? { verdict: "partly", service: this.#temporary, steps: [], isRestricted: true }
          : await this.#check(pool, this.#temporary, () => false);
    } finally {
      isRemoved = (await remove()).ok;
      if (isRemoved) await this.#until(arrivalMs, isGone);
    }
    return { ...findings, temporary: isRemoved ? "removed" : "left" };
  }

  /** The test Service's endpoints are the speakers: they need no image, and their port is open on the nodes' addresses anyway. */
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
        name: addressTestName,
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

  /** Checks an existing Service, as the button "Try it now" does. Without the right to patch the Service, its last results count. */
  async #withUsers(token: string, pool: string, service: string): Promise<Findings> {
    const { loop, clock } = this.context;
    const target = { kind: "Service", ...splitServiceKey(service) } as const;
    const ask = (value: string | null) =>
      this.actions.apply(token, annotate(target, { [serviceAnnotations.probe.name]: value }));
    const request = new Date(clock.now()).toISOString();
    if ((await ask(request)).ok) {
      await this.#until(checkResultsMs, () => isProbed(loop.state, service, request));
      await ask(null);
    }
    return await this.#check(pool, service, ({ unchecked }) => unchecked?.code !== "proof.waiting");
  }

  async #check(
    pool: string,
    service: string,
    isFinal: (detail: Partial<ServiceDetail>) => boolean,
  ): Promise<Findings> {
    const { state } = this.context.loop;
    const isAnnounced = await this.#until(stepsMs, () =>
      testSteps(state, pool, service).every((step) => step.hasPassed),
    );
    const steps = testSteps(state, pool, service);
    if (!isAnnounced) return { verdict: "fails", service, steps };
    const look = (): Partial<ServiceDetail> => serviceDetail(state, service) ?? {};
    await this.#until(checkResultsMs, () => look().health === "answers" || isFinal(look()));
    const { health, tries = [], addresses: [address] = [], proofs: [proof] = [], problem } = look();
    const isFailing = health === "down" || tries.some(({ verdict }) => verdict === "failed");
    const verdict = health === "answers" ? "works" : isFailing ? "fails" : "partly";
    return { verdict, service, steps, address, port: proof?.port, tries, why: problem?.why };
  }

  async #until(limitMs: number, isDone: () => unknown): Promise<boolean> {
    const { clock, signal } = this.context;
    const endsAt = clock.steady() + limitMs;
    while (!(await isDone())) {
      if (signal.aborted || clock.steady() >= endsAt) return false;
      await sleep(clock, lookEveryMs, signal);
    }
    return true;
  }
}
