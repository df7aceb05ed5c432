import { type ClientConfig, postToWebhook, type ServiceResolver } from "../admission/mod.ts";
import type { Kind } from "../kinds/mod.ts";
import { isRecord, type KubeObject, record, text } from "../object.ts";
import { StatusError } from "../status_error.ts";
import type { Stored } from "../store/mod.ts";

/** As in a real server. */
const timeoutMs = 30_000;
/** Lists are converted in chunks, so that requests and answers stay small. */
const objectsPerReviewMax = 500;
/** An operation that needs more conversions than this is in a loop. */
const attemptsMax = 16;

/**
 * Calls conversion webhooks (kubernetes.io "Versions in CustomResourceDefinitions", Webhook conversion;
 * ConversionReview v1). Kinds without one are not changed, at no cost.
 */
export class Conversions {
  readonly #resolve: ServiceResolver;

  constructor(resolve: ServiceResolver) {
    this.#resolve = resolve;
  }

  /** Runs an operation, and again after each conversion that it needs. */
  async run<Result>(operation: () => Result): Promise<Result> {
    for (let attempt = 1; ; attempt++) {
      try {
        return operation();
      } catch (error) {
        if (!(error instanceof NeedsConversion) || attempt === attemptsMax) throw error;
        const { conversion, object, apiVersion } = error;
        const [converted] = await this.#convert(conversion, [object], apiVersion);
        if (converted !== undefined) conversion.remember(object, apiVersion, converted);
      }
    }
  }

  /** Converts stored objects to the version of `kind`, all in one request, so that they can be returned. */
  async prepare(kind: Kind, stored: readonly Stored[]): Promise<void> {
    const { conversion } = kind;
    if (!(conversion instanceof RemoteConversion)) return;
    const form = formOf(conversion);
    const missing = stored.filter((each) => !each.hasForm(form));
    for (let start = 0; start < missing.length; start += objectsPerReviewMax) {
      const part = missing.slice(start, start + objectsPerReviewMax);
      const objects = part.map(({ object }) => object);
      const converted = await this.#convert(conversion, objects, conversion.servedApiVersion);
      for (const [index, each] of part.entries()) each.form(form, () => converted[index]);
    }
  }

  async #convert(
    { clientConfig }: RemoteConversion,
    objects: readonly KubeObject[],
    desiredAPIVersion: string,
  ): Promise<KubeObject[]> {
    const [first] = objects;
    const failed = (why: string) =>
      new StatusError(
        500,
        "",
        `conversion webhook for ${first?.apiVersion}, Kind=${first?.kind} failed: ${why}`,
      );
    const uid = crypto.randomUUID();
    const request = { uid, desiredAPIVersion, objects };
    const review = { kind: "ConversionReview", apiVersion: "apiextensions.k8s.io/v1", request };
    let answer: unknown;
    try {
      answer = await postToWebhook(clientConfig, timeoutMs, review, this.#resolve);
    } catch (error) {
      throw failed(error instanceof Error ? error.message : String(error));
    }
    const response = record(answer, "response");
    if (text(response, "uid") !== uid) throw failed(`expected response.uid=${uid}, got ${response.uid}`);
    const result = record(response, "result");
    if (result.status !== "Success") throw failed(text(result, "message") || "the webhook gave no reason");
    const converted = Array.isArray(response.convertedObjects) ? response.convertedObjects : [];
    if (converted.length !== objects.length) {
      throw failed(`the webhook returned ${converted.length} objects, expected ${objects.length}`);
    }
    return objects.map((object, index) => {
      const wrong = wrongWith(object, converted[index], desiredAPIVersion);
      if (wrong !== undefined) throw failed(`invalid converted object at index ${index}: ${wrong}`);
      return withOwnMetadata(object, converted[index] as KubeObject);
    });
  }
}

/** The name under which an object keeps its converted form. */
export function formOf({ servedApiVersion }: RemoteConversion): string {
  return `${servedApiVersion} by webhook`;
}

function wrongWith(object: KubeObject, converted: unknown, apiVersion: string): string | undefined {
  if (!isRecord(converted) || !isRecord(converted.metadata)) return "it has no metadata";
  if (converted.apiVersion !== apiVersion)
    return `must have apiVersion ${apiVersion}, not ${converted.apiVersion}`;
  if (converted.kind !== object.kind) return `must have kind ${object.kind}, not ${converted.kind}`;
  for (const field of ["name", "namespace", "uid"]) {
    if (converted.metadata[field] !== object.metadata[field]) return `must have the same metadata.${field}`;
  }
  return undefined;
}

/**
 * Restores the metadata of a converted object, because a webhook may change only labels and annotations (apiextensions
 * `restoreObjectMeta`).
 */
function withOwnMetadata(object: KubeObject, converted: KubeObject): KubeObject {
  const { labels: _labels, annotations: _annotations, ...own } = object.metadata;
  const { labels, annotations } = converted.metadata;
  const metadata = { ...own, ...(labels && { labels }), ...(annotations && { annotations }) };
  return { ...converted, metadata } as KubeObject;
}

/** Converted drafts of a request, between its attempts. Stored objects keep their own. */
const rememberedMax = 256;

/**
 * Converts between the stored version and another by a webhook. Operations are synchronous and a webhook is
 * not: a missing conversion stops the operation with a {@link NeedsConversion}, and the operation starts
 * again once it is there.
 */
export class RemoteConversion {
  readonly #known = new Map<string, string>();

  constructor(
    readonly clientConfig: ClientConfig,
    /** `metallb.io/v1beta1`: the version that is served by this conversion. */
    readonly servedApiVersion: string,
    readonly storedApiVersion: string,
  ) {}

  fromStored(object: KubeObject): KubeObject {
    return this.#converted(object, this.servedApiVersion);
  }

  toStored(object: KubeObject): KubeObject {
    return this.#converted(object, this.storedApiVersion);
  }

  remember(object: KubeObject, apiVersion: string, converted: KubeObject): void {
    const [oldest] = this.#known.keys();
    if (this.#known.size >= rememberedMax && oldest !== undefined) this.#known.delete(oldest);
    this.#known.set(keyOf(object, apiVersion), JSON.stringify(converted));
  }

  #converted(object: KubeObject, apiVersion: string): KubeObject {
    if (object.apiVersion === apiVersion) return object;
    const known = this.#known.get(keyOf(object, apiVersion));
    if (known === undefined) throw new NeedsConversion(this, object, apiVersion);
    return JSON.parse(known) as KubeObject;
  }
}

/** Thrown by an operation that first needs a webhook's answer; nothing is stored then. */
export class NeedsConversion extends Error {
  constructor(
    readonly conversion: RemoteConversion,
    readonly object: KubeObject,
    readonly apiVersion: string,
  ) {
    super(`${object.kind} "${object.metadata.name}" is to be converted to ${apiVersion}`);
    this.name = "NeedsConversion";
  }
}

function keyOf(object: KubeObject, apiVersion: string): string {
  return `${apiVersion} ${JSON.stringify(object)}`;
}
