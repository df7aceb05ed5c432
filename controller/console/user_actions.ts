import { type ClusterEvent, type ClusterState, configurationAfter, safeModeName } from "#core/cluster/mod.ts";
import { listOfKind } from "#core/config/mod.ts";
import { LimitError } from "#core/input/mod.ts";
import { reason, reasonText, withCause } from "#core/reason/mod.ts";
import type { TriedService } from "#core/report/mod.ts";
import {
  eventOfNode,
  type NodeEvent,
  type NodeOutcome,
  ownerOf,
  Prediction,
  safeModeOutcome,
} from "#core/report/mod.ts";
import {
  type Clock,
  type Connection,
  configObject,
  type JsonValue,
  KubeError,
  type KubeObject,
  mergePatch,
  nodeView,
  type ResourceType,
  resources,
  serviceView,
} from "#k8s/mod.ts";
import { InTurn } from "#server/mod.ts";
import type {
  ActionPort,
  Change,
  Grant,
  ObjectName,
  Outcome,
  Preview,
  Refusal,
  RightsScope,
  SafeModePreview,
  StoredObject,
  WritableKind,
} from "#server/ports.ts";
import type { DeadPodReadiness } from "../dead_pod_readiness.ts";
import { editedObject, versionOf } from "./edited_object.ts";
import { lineDiff } from "./line_diff.ts";
import { faultsOf, isIneffective, secretFaults, unpredictedEdits, warningsOf } from "./object_faults.ts";
import { faulty, Refused, readObject } from "./read_object.ts";
import { checkSize, shownPart, shownText, writtenPart } from "./shown_object.ts";
import { tryWrittenService } from "./try_service.ts";
import { grantsOf } from "./user_access.ts";
import { type UserClient, userClient } from "./user_client.ts";

const kinds: Readonly<Record<WritableKind, ResourceType>> = {
  IPAddressPool: resources.ipAddressPools,
  L2Advertisement: resources.l2Advertisements,
  BGPAdvertisement: resources.bgpAdvertisements,
  BGPPeer: resources.bgpPeers,
  BFDProfile: resources.bfdProfiles,
  Community: resources.communities,
  Service: resources.services,
  Node: resources.nodes,
};

/** The name that the objects' managedFields show for the console's writes. */
const fieldManager = "metallb-console";
/** How long a write waits for the answer of the API server. */
const answerMaxMs = 5_000;
/** How often a write is attempted if others keep changing the object between the read and the write. */
const attemptsMax = 5;
/** The rest of the controller waits at most this long at a time for a prediction. */
const sliceMs = 20;
/** After this time in total a prediction stops, and its result says that it is incomplete. */
const budgetMs = 3_000;
/** An object can have a fault in each of 10,000 lines. The next ones are shown when these are corrected. */
const notesMax = 100;

/** A change that is ready to be sent to the API server. */
interface Prepared {
  target: ObjectName;
  before: KubeObject | undefined;
  /** The object as the user wants it, or undefined for a deletion. */
  after: KubeObject | undefined;
  /** Sends the change, and returns the object as it is stored afterwards, or would be in a dry run. */
  send(dryRun: boolean): Promise<KubeObject | undefined>;
}

/**
 * Previews and applies the changes that a user makes in the console. Requests carry the user's own token, so the API server
 * decides what the user may do.
 *
 * A preview sends the change as a dry run, turns the result into the event that the controller would get, and predicts the
 * effects of that event. {@link ActionPort} describes each public method.
 */
export class UserActions implements ActionPort {
  /** Each prediction has a copy of a part of the state. */
  readonly #predictions = new InTurn();

  constructor(
    private readonly connection: Pick<Connection, "as" | "namespace">,
    private readonly state: ClusterState,
    private readonly clock: Clock,
    private readonly deadPods?: {
      predict(node: string): ReturnType<DeadPodReadiness["predict"]> | undefined;
    },
  ) {}

  objects(): ObjectName[] {
    const stored = this.state.configuration?.resources;
    if (!stored) return [];
    return Object.entries(listOfKind).flatMap(([kind, list]) =>
      stored[list].map(({ metadata: { name } }) => ({ kind: kind as WritableKind, name })),
    );
  }

  poolsFor(namespace: string, name: string): string[] {
    return this.state.allocations.poolsFor(`${namespace}/${name}`);
  }

  async whatIf(node: string, event: NodeEvent): Promise<NodeOutcome> {
    // If the Pods cannot be listed, none would be set NotReady.
    const marked = event === "fails" ? await this.deadPods?.predict(node)?.catch(() => []) : undefined;
    return (await this.predict(eventOfNode(this.state, node, event))).nodeOutcome(node, marked);
  }

  tryService(text: string, podNodes: readonly string[]): Promise<Outcome<TriedService>> {
    return attempt(async () => tryWrittenService(this.state, text, podNodes, this.clock.now()));
  }

  grants(token: string, scope: RightsScope): Promise<Outcome<Grant[] | undefined>> {
    const { namespace } = scope === "cluster" ? {} : scope === "configuration" ? this.connection : scope;
    const subjects = {
      ...kinds,
      ConfigMap: resources.configMaps,
      "pods/proxy": { group: "", plural: "pods/proxy" },
    };
    return attempt(() => grantsOf(this.#clientOf(token), namespace, subjects));
  }

  read(token: string, target: ObjectName): Promise<Outcome<StoredObject>> {
    return attempt(async () => {
      const object = await this.#get(this.#clientOf(token), target);
      return {
        target,
        text: shownText(object),
        annotations: shownPart(object).metadata.annotations,
        opened: versionOf(object),
        owner: ownerOf(object),
      };
    });
  }

  preview(token: string, change: Change): Promise<Outcome<Preview>> {
    return attempt(async () => {
      const warnings: string[] = [];
      const client = this.#clientOf(token, (text) => warnings.push(text));
      const { target, before, after } = await this.#write(client, change, { dryRun: true });
      const text = after ? shownText(after) : "";
      const { configuration } = this.state;
      const isPeer = after && configuration && target.kind === "BGPPeer";
      const rejected = isPeer ? await secretFaults(client, after, configuration) : [];
      // The speakers keep the previous version of a rejected peer, so nothing changes.
      const prediction = await this.predict(
        rejected.length > 0 ? { type: "tick" } : this.#eventOf(target, after),
      );
      // The preview counts the Services by what happens to them, so it needs them all.
      const effects = prediction.effects(Infinity);
      if (target.kind === "Service" && before && after)
        effects.unknown.push(...unpredictedEdits(before, after));
      return {
        target,
        text,
        lines: lineDiff(before ? shownText(before) : "", text),
        warnings: [...rejected, ...warningsOf(prediction, target, warnings)].slice(0, notesMax),
        effects,
        isIneffective: after && (rejected.length > 0 || isIneffective(prediction, effects, target)),
        outcome: prediction.outcome(),
        owner: before && ownerOf(before),
        change:
          before && change.what !== "create"
            ? { ...change, opened: change.opened ?? versionOf(before) }
            : change,
      };
    });
  }

  async inEffect(token: string, change: Change): Promise<ObjectName | undefined> {
    const client = this.#clientOf(token);
    const found = await attempt(async () => {
      const { target, before, after } = await this.#prepare(client, change);
      if (!after) return undefined;
      if (before) return Bun.deepEquals(writtenPart(before), after) ? target : undefined;
      // The API server has filled in defaults.
      return Bun.deepMatch(writtenPart(after), await this.#get(client, target)) ? target : undefined;
    });
    if (found.ok) return found.value;
    return change.what === "delete" && found.refusal.code === "missing" ? change.target : undefined;
  }

  apply(token: string, change: Change, sending?: (target: ObjectName) => void): Promise<Outcome<ObjectName>> {
    return attempt(
      async () => (await this.#write(this.#clientOf(token), change, { dryRun: false, sending })).target,
    );
  }

  previewSafeMode(token: string, isOn: boolean): Promise<Outcome<SafeModePreview>> {
    return attempt(async () => {
      const client = this.#clientOf(token);
      await this.#writeSafeMode(client, isOn, { dryRun: true });
      const { namespace } = this.connection;
      const owner = isOn
        ? undefined
        : ownerOf(await client.get(resources.configMaps, safeModeName, namespace));
      const prediction = await this.predict({ type: "safeMode", isOn });
      return { ...safeModeOutcome(prediction), isOn, owner, outcome: prediction.outcome() };
    });
  }

  setSafeMode(token: string, isOn: boolean): Promise<Outcome<void>> {
    return attempt(() => this.#writeSafeMode(this.#clientOf(token), isOn, { dryRun: false }));
  }

  /** RBAC can limit `create` to one name only if the name is in the URL, so a server-side apply creates the ConfigMap. */
  async #writeSafeMode(client: UserClient, isOn: boolean, { dryRun }: { dryRun: boolean }): Promise<void> {
    const metadata = { name: safeModeName, namespace: this.connection.namespace };
    const options = { dryRun, timeoutMs: answerMaxMs };
    if (!isOn) return await client.remove(resources.configMaps, metadata.name, metadata.namespace, options);
    const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata };
    await client.patch(resources.configMaps, metadata, "apply", configMap, { ...options, fieldManager });
  }

  #clientOf(token: string, warned?: (text: string) => void): UserClient {
    return userClient(this.connection.as(token, warned));
  }

  /**
   * Sends a change, and returns the object before and after it. If someone else writes the object in the meantime, the
   * change is prepared again from the new version.
   */
  async #write(
    client: UserClient,
    change: Change,
    { dryRun, sending }: { dryRun: boolean; sending?: (target: ObjectName) => void },
  ): Promise<Omit<Prepared, "send">> {
    for (let attempts = 1; ; attempts++) {
      const prepared = await this.#prepare(client, change);
      const { target, before, send } = prepared;
      try {
        sending?.(target);
        const after = await send(dryRun);
        // A preview validates the object here too, because the webhook may not be installed.
        if (dryRun) this.#refuseFaults(prepared);
        return { target, before, after };
      } catch (error) {
        if (!(error instanceof KubeError)) throw error;
        if (error.reason === "Conflict" && attempts < attemptsMax) continue;
        if (error.reason === "AlreadyExists") {
          const why = reason("metadata.name-taken", { kind: target.kind, name: target.name });
          throw new Refused({ ...faulty("metadata.name", why).refusal, code: "conflict" });
        }
        if (refusalOf(error).code === "invalid") this.#refuseFaults(prepared);
        throw error;
      }
    }
  }

  /** Validates the changed object by our own rules, and throws a refusal that names each invalid field. */
  #refuseFaults(prepared: Prepared): void {
    const faults = faultsOf(prepared.target.kind, prepared, this.state.configuration).slice(0, notesMax);
    const message = faults.map(({ path, why }) => `${path}: ${reasonText(why)}`).join("; ");
    if (faults.length > 0) throw new Refused({ code: "invalid", message, faults });
  }

  async #get(client: UserClient, target: ObjectName): Promise<KubeObject> {
    const object = await client.get(kinds[target.kind], target.name, this.#namespaceOf(target));
    checkSize(object);
    return object;
  }

  #namespaceOf({ kind, namespace }: ObjectName): string | undefined {
    if (kind === "Node") return undefined;
    return kind === "Service" ? namespace : this.connection.namespace;
  }

  /** Builds the request for a change. An edit or a deletion reads the object first, and applies only to that version. */
  async #prepare(client: UserClient, change: Change): Promise<Prepared> {
    if (change.what === "create") return this.#creation(client, change);
    const { target } = change;
    const resource = kinds[target.kind];
    const place = { name: target.name, namespace: this.#namespaceOf(target) };
    const before = await this.#get(client, target);
    const { resourceVersion } = before.metadata;
    const after = editedObject(change, before, resource);
    const send = async (dryRun: boolean): Promise<KubeObject | undefined> => {
      const options = { dryRun, timeoutMs: answerMaxMs };
      if (!after) {
        const ofThisVersion = { ...options, resourceVersion };
        await client.remove(resource, place.name, place.namespace, ofThisVersion);
        return undefined;
      }
      const patch = (mergePatch(writtenPart(before) as JsonValue, after as JsonValue) ?? {}) as {
        metadata?: object;
      };
      const body = { ...patch, metadata: { ...patch.metadata, resourceVersion } };
      return await client.patch(resource, place, "merge", body, { ...options, fieldManager });
    };
    return { target, before, after, send };
  }

  #creation(client: UserClient, change: Extract<Change, { what: "create" }>): Prepared {
    const { kind } = change;
    const object = readObject(change, kinds[kind]);
    const { name } = object.metadata;
    const { namespace = "default" } = kind === "Service" ? object.metadata : this.connection;
    const target = { kind, name, ...(kind === "Service" && { namespace }) };
    const created = { ...object, metadata: { ...object.metadata, namespace } };
    const send = (dryRun: boolean) =>
      client.create(kinds[kind], created, { fieldManager, dryRun, timeoutMs: answerMaxMs });
    return { target, before: undefined, after: created, send };
  }

  /** Returns the event that the controller would get if the object were stored. An undefined object means a deletion. */
  #eventOf({ kind, name, namespace }: ObjectName, object: KubeObject | undefined): ClusterEvent {
    const { configuration, nodes } = this.state;
    if (kind === "Node") return { type: "node", name, view: object && nodeView(object) };
    if (kind === "Service")
      return {
        type: "service",
        service: `${namespace}/${name}`,
        view: object && serviceView(asStored(object)),
      };
    if (!configuration) throw new KubeError(503, "ServiceUnavailable", "the configuration is not listed yet");
    const written = { kind, name, object: object && configObject(object) };
    return {
      type: "configuration",
      configuration: configurationAfter(configuration, [...nodes.values()], written),
    };
  }

  /** Predicts the effects of an event. It pauses regularly, so that a large cluster does not block the controller's other work. */
  predict(event: ClusterEvent): Promise<Prediction> {
    return this.#predictions.run(() => this.#predictInSlices(event));
  }

  async #predictInSlices(event: ClusterEvent): Promise<Prediction> {
    const { state, clock } = this;
    const endsAt = clock.steady() + budgetMs;
    const prediction = new Prediction(state, state.after(event));
    for (let pauseAt = clock.steady() + sliceMs; clock.steady() < endsAt && prediction.step(); ) {
      if (clock.steady() < pauseAt) continue;
      await new Promise((resolve) => setImmediate(resolve));
      pauseAt = clock.steady() + sliceMs;
    }
    return prediction;
  }
}

/** Adds a resourceVersion if the object has none, as after the dry run of its creation. */
function asStored(object: KubeObject): KubeObject {
  return { ...object, metadata: { resourceVersion: "0", ...object.metadata } };
}

/** Runs an action, and turns our own refusals and the API server's errors into an outcome that the console can show. */
async function attempt<T>(work: () => Promise<T>): Promise<Outcome<T>> {
  try {
    return { ok: true, value: await work() };
  } catch (error) {
    if (error instanceof Refused) return { ok: false, refusal: error.refusal };
    if (error instanceof LimitError)
      return { ok: false, refusal: faulty("", withCause("text.too-large", {}, error.why)).refusal };
    if (error instanceof KubeError) return { ok: false, refusal: refusalOf(error) };
    // A bug of ours must reach the log with its stack.
    throw error;
  }
}

/** Classifies an error of the API server by what the console should tell the user. */
function refusalOf({ code, message }: KubeError): Refusal {
  if (code === 401) return { code: "unauthenticated", message };
  // A webhook's refusal has the code 403, too; its message starts like this.
  if (code === 403) return { code: /admission webhook/.test(message) ? "invalid" : "forbidden", message };
  if (code === 404) return { code: "missing", message };
  if (code === 409) return { code: "conflict", message };
  return code >= 500 ? { code: "away", message } : { code: "invalid", message };
}
