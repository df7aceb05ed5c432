import {
  backoffMs,
  createInformer,
  type Informer,
  type KubeObject,
  type ResourceType,
  resources,
  sleep,
} from "#k8s/mod.ts";
import type { ApiContext, Spawning } from "../context.ts";

/** An object with the CA that the API server trusts when it calls a webhook. */
interface TrustingObject {
  readonly resource: ResourceType;
  readonly name: string;
  /** The JSON pointers to the object's `clientConfig`s, and the current `caBundle` of each. */
  places(object: KubeObject): { pointer: string; caBundle: unknown }[];
}

interface ClientConfig {
  clientConfig?: { caBundle?: unknown };
}

/** The two objects that MetalLB uses: the validating webhooks, and the definition of BGPPeers if it has a conversion webhook. */
const trustingObjects: readonly TrustingObject[] = [
  {
    resource: resources.validatingWebhookConfigurations,
    name: "metallb-webhook-configuration",
    places({ webhooks }) {
      const list: ClientConfig[] = Array.isArray(webhooks) ? webhooks : [];
      return list.map((webhook, index) => ({
        pointer: `/webhooks/${index}/clientConfig`,
        caBundle: webhook?.clientConfig?.caBundle,
      }));
    },
  },
  {
    resource: resources.customResourceDefinitions,
    name: "bgppeers.metallb.io",
    places({ spec }) {
      const conversion = (spec as { conversion?: { strategy?: string; webhook?: ClientConfig } })?.conversion;
      const { strategy, webhook } = conversion ?? {};
      if (strategy !== "Webhook" || !webhook?.clientConfig) return [];
      const { caBundle } = webhook.clientConfig;
      return [{ pointer: "/spec/conversion/webhook/clientConfig", caBundle }];
    },
  },
];

interface Trusting {
  readonly resourceVersion?: string;
  readonly places: ReturnType<TrustingObject["places"]>;
}

/**
 * If another program keeps changing the field, the delay grows, so that the two do not overwrite each other in a loop.
 */
const pauseMinMs = 1_000;
const pauseMaxMs = 5 * 60_000;
const peaceMs = 10 * 60_000;
const fieldManager = "MetalLB";

/**
 * Writes the CA of the webhooks' certificate into the `caBundle` fields that the API server reads, and changes nothing
 * else. A field that is already correct is left alone. Objects that do not exist yet are updated when they appear, so
 * the order of installation does not matter.
 */
export class AuthorityInjection {
  readonly #runs: (() => void)[] = [];
  readonly #informers: Informer<Trusting>[] = [];
  #caBundle: string | undefined;

  /**
   * Only a writer injects; the other replicas watch. They call `outdated` when another replica has injected a different
   * authority, so that the local certificate is out of date.
   */
  constructor(
    private readonly context: ApiContext & Spawning,
    private readonly isWriter: () => boolean,
    outdated: () => void,
  ) {
    const { client, log, signal, clock } = context;
    for (const target of trustingObjects) {
      const informer = createInformer(client, {
        resource: target.resource,
        fieldSelector: `metadata.name=${target.name}`,
        project: (object) => ({
          resourceVersion: object.metadata.resourceVersion,
          places: target.places(object),
        }),
        ...{ log, signal, clock },
      });
      const run = this.#updaterOf(target, informer);
      this.#runs.push(run);
      this.#informers.push(informer);
      const onChange = (object: Trusting) => {
        if (isWriter()) run();
        else if (this.#caBundle !== undefined && this.#wrong(object).length > 0) outdated();
      };
      informer.subscribe({ changed: onChange, removed: () => {} });
    }
  }

  /** Every existing object trusts the current certificate, or another program manages the field. */
  get isDone(): boolean {
    return this.#informers.every(
      (informer) =>
        informer.lastError !== undefined ||
        (informer.synced &&
          (!this.isWriter() || [...informer.values()].every((each) => this.#wrong(each).length === 0))),
    );
  }

  /** Sets the CA to trust from now on. */
  inject(caPem: string): void {
    this.#caBundle = Buffer.from(caPem).toString("base64");
    for (const run of this.#runs) run();
  }

  /** Updates one object: one write at a time, and another round if something changed meanwhile. */
  #updaterOf(target: TrustingObject, informer: Informer<Trusting>): () => void {
    let isRunning = false;
    let isDue = false;
    let failures = 0;
    let last = { pauseMs: 0, writtenAt: Number.NEGATIVE_INFINITY };
    const run = async () => {
      isDue = true;
      if (isRunning) return;
      isRunning = true;
      const { clock, signal } = this.context;
      while (isDue && !signal.aborted) {
        isDue = false;
        const outcome = await this.#write(target, informer);
        if (outcome === "failed") {
          isDue = true;
          await sleep(clock, backoffMs(++failures, clock.random()), signal);
        } else if (outcome === "written") {
          failures = 0;
          const isContested = clock.steady() - last.writtenAt <= peaceMs;
          const pauseMs = isContested ? Math.min(2 * last.pauseMs, pauseMaxMs) : pauseMinMs;
          last = { pauseMs, writtenAt: clock.steady() };
          await sleep(clock, pauseMs, signal);
        }
      }
      isRunning = false;
    };
    return () => this.context.spawn(run());
  }

  #wrong(object: Trusting): Trusting["places"] {
    return object.places.filter(({ caBundle }) => caBundle !== this.#caBundle);
  }

  async #write(
    target: TrustingObject,
    informer: Informer<Trusting>,
  ): Promise<"right" | "written" | "failed"> {
    const { client, log, signal } = this.context;
    const caBundle = this.#caBundle;
    const [object] = informer.values();
    const wrong = object ? this.#wrong(object) : [];
    if (caBundle === undefined || !object || wrong.length === 0 || !this.isWriter()) return "right";
    const patch = [
      { op: "test", path: "/metadata/resourceVersion", value: object.resourceVersion },
      ...wrong.map(({ pointer }) => ({ op: "add", path: `${pointer}/caBundle`, value: caBundle })),
    ];
    const what = `${target.resource.kind}/${target.name}`;
    try {
      await client.patch(target.resource, { name: target.name }, "json", patch, { fieldManager });
      log.info("updated the caBundle", { object: what });
      return "written";
    } catch (error) {
      if (!signal.aborted)
        log.warn("cannot tell the API server whom to trust", { object: what, error: String(error) });
      return "failed";
    }
  }
}
