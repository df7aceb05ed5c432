import { type ConfigResources, listOfKind, parseConfig, type Resource } from "#core/config/mod.ts";
import type { Effects, NodeFailure, ServiceTrial } from "#core/report/mod.ts";
import {
  type Connection,
  configObject,
  type KubeClient,
  KubeError,
  type KubeObject,
  nodeView,
  type ResourceType,
  resources,
  serviceView,
} from "#k8s/mod.ts";
import type {
  ActionPort,
  Change,
  ObjectName,
  Outcome,
  Preview,
  Refusal,
  StoredObject,
  WritableKind,
} from "#server/ports.ts";
import type { ChangePreview } from "./change_preview.ts";
import { lineDiff } from "./line_diff.ts";
import { type Json, mergePatch } from "./merge_patch.ts";
import { ownerOf } from "./owner.ts";
import { invalid, readObject } from "./read_object.ts";
import { shownText, withPassword, writtenPart } from "./shown_object.ts";

interface Parts {
  as: Connection["as"];
  /** The namespace of the configuration. */
  namespace: string;
  changePreview: Pick<ChangePreview, "effects" | "nodeFailure">;
  tryService(text: string, podNodes: readonly string[]): ServiceTrial;
  /** All configuration objects as stored; undefined until all are known. */
  configuration(): ConfigResources | undefined;
}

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

/** Shown in the objects' managedFields. */
const fieldManager = "metallb-console";
const answerMaxMs = 5_000;
const nothing: Effects = { addresses: [], announcers: [], more: 0 };

/** A change that is ready to be sent to the API server. */
interface Prepared {
  target: ObjectName;
  before: KubeObject | undefined;
  /** Sends it; returns the object as it is stored afterwards, or would be in a dry run. */
  send(dryRun: boolean): Promise<KubeObject | undefined>;
}

/** {@link ActionPort} with the user's own token: the API server decides what the user may do. */
export class UserActions implements ActionPort {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  objects(): ObjectName[] {
    const stored = this.#parts.configuration();
    if (!stored) return [];
    return Object.entries(listOfKind).flatMap(([kind, list]) =>
      stored[list].map(({ metadata: { name } }) => ({ kind: kind as WritableKind, name })),
    );
  }

  nodeFailure(node: string): Promise<NodeFailure> {
    return this.#parts.changePreview.nodeFailure(node);
  }

  tryService(text: string, podNodes: readonly string[]): Promise<Outcome<ServiceTrial>> {
    return attempt(async () => this.#parts.tryService(text, podNodes));
  }

  read(token: string, target: ObjectName): Promise<Outcome<StoredObject>> {
    return attempt(async () => {
      const object = await this.#get(this.#parts.as(token), target);
      const owner = ownerOf(object);
      return { target, text: shownText(object), ...(owner && { owner }) };
    });
  }

  preview(token: string, change: Change): Promise<Outcome<Preview>> {
    return attempt(async () => {
      const warnings: string[] = [];
      const client = this.#parts.as(token, (text) => warnings.push(text));
      const { target, before, send } = await this.#prepare(client, change, undefined);
      const after = await send(true);
      const text = after ? shownText(after) : "";
      const { effects, issues } = await this.#judge(target, after);
      const owner = before && ownerOf(before);
      const { resourceVersion } = before?.metadata ?? {};
      return {
        target,
        text,
        lines: lineDiff(before ? shownText(before) : "", text),
        warnings: [...new Set([...issues, ...warnings])],
        effects,
        ...(owner && { owner }),
        ...(resourceVersion !== undefined && { resourceVersion }),
      };
    });
  }

  apply(token: string, change: Change, resourceVersion: string | undefined): Promise<Outcome<ObjectName>> {
    return attempt(async () => {
      const client = this.#parts.as(token);
      const { target, send } = await this.#prepare(client, change, resourceVersion);
      await send(false);
      return target;
    });
  }

  #get(client: KubeClient, target: ObjectName): Promise<KubeObject> {
    return client.get(kinds[target.kind], target.name, this.#namespaceOf(target));
  }

  #namespaceOf({ kind, namespace }: ObjectName): string | undefined {
    if (kind === "Node") return undefined;
    return kind === "Service" ? namespace : this.#parts.namespace;
  }

  async #prepare(client: KubeClient, change: Change, expectedVersion: string | undefined): Promise<Prepared> {
    if (change.what === "create") return this.#creation(client, change);
    const { target } = change;
    const resource = kinds[target.kind];
    const place = { name: target.name, ...namespaced(this.#namespaceOf(target)) };
    const before = await this.#get(client, target);
    const { resourceVersion } = before.metadata;
    if (expectedVersion !== undefined && expectedVersion !== resourceVersion) {
      throw new KubeError(409, "Conflict", `${target.kind} "${target.name}" has changed since the preview`);
    }
    if (change.what === "delete") {
      const send = async (dryRun: boolean) => {
        await client.remove(resource, target.name, place.namespace, { dryRun, timeoutMs: answerMaxMs });
        return undefined;
      };
      return { target, before, send };
    }
    const patch =
      change.what === "annotate"
        ? { metadata: { annotations: change.annotations } }
        : this.#difference(target, before, change.text);
    const body = { ...patch, metadata: { ...patch.metadata, resourceVersion } };
    const send = (dryRun: boolean) =>
      client.patch(resource, place, "merge", body, { fieldManager, dryRun, timeoutMs: answerMaxMs });
    return { target, before, send };
  }

  #creation(client: KubeClient, { kind, text }: Extract<Change, { what: "create" }>): Prepared {
    const object = readObject(text, kinds[kind]);
    const { name } = object.metadata;
    const { namespace } = kind === "Service" ? object.metadata : this.#parts;
    const target = { kind, name, ...(kind === "Service" && namespaced(namespace)) };
    const created = { ...object, metadata: { ...object.metadata, ...namespaced(namespace) } };
    const send = (dryRun: boolean) =>
      client.create(kinds[kind], created, { fieldManager, dryRun, timeoutMs: answerMaxMs });
    return { target, before: undefined, send };
  }

  /** The merge patch from the stored object to the edited one. */
  #difference(target: ObjectName, before: KubeObject, text: string): { metadata?: object } {
    const edited = withPassword(readObject(text, kinds[target.kind]), before);
    if (edited.metadata.name !== target.name) {
      throw invalid(`metadata.name is "${edited.metadata.name}"; an object keeps its name: "${target.name}"`);
    }
    const from = writtenPart(before);
    const to = writtenPart({
      ...edited,
      metadata: { ...edited.metadata, ...namespaced(this.#namespaceOf(target)) },
    });
    return (mergePatch(from as Json, to as Json) ?? {}) as { metadata?: object };
  }

  /** The effect on Services, and our own validation, because the webhook may not be installed. */
  async #judge(
    target: ObjectName,
    after: KubeObject | undefined,
  ): Promise<{ effects: Effects; issues: string[] }> {
    const { changePreview } = this.#parts;
    const { kind, name, namespace } = target;
    if (kind === "Node") {
      return {
        effects: after ? await changePreview.effects({ node: nodeView(after) }) : nothing,
        issues: [],
      };
    }
    if (kind === "Service") {
      const service = after
        ? { service: serviceView(asStored(after)) }
        : { removedService: `${namespace}/${name}` };
      return { effects: await changePreview.effects(service), issues: [] };
    }
    const stored = this.#parts.configuration();
    const list = listOfKind[kind];
    if (!stored || !list) return { effects: nothing, issues: [] };
    const others = stored[list].filter(({ metadata }) => metadata.name !== name);
    const changed: readonly Resource[] = after ? [...others, configObject(after)] : others;
    const { config, issues } = parseConfig({ ...stored, [list]: changed });
    return {
      effects: await changePreview.effects({ config }),
      issues: issues.filter((one) => one.kind === kind && one.name === name).map(({ message }) => message),
    };
  }
}

function namespaced(namespace: string | undefined): { namespace?: string } {
  return namespace === undefined ? {} : { namespace };
}

/** After a dry run an object has no version yet. */
function asStored(object: KubeObject): KubeObject {
  return { ...object, metadata: { resourceVersion: "0", ...object.metadata } };
}

async function attempt<T>(work: () => Promise<T>): Promise<Outcome<T>> {
  try {
    return { ok: true, value: await work() };
  } catch (error) {
    if (error instanceof KubeError) return { ok: false, refusal: refusalOf(error) };
    return { ok: false, refusal: { code: "away", message: error instanceof Error ? error.message : "" } };
  }
}

function refusalOf({ code, message }: KubeError): Refusal {
  if (code === 401) return { code: "unauthenticated", message };
  // A webhook's refusal has the code 403, too; its message starts like this.
  if (code === 403) return { code: /admission webhook/.test(message) ? "invalid" : "forbidden", message };
  if (code === 404) return { code: "missing", message };
  if (code === 409) return { code: "conflict", message };
  return code >= 500 ? { code: "away", message } : { code: "invalid", message };
}
