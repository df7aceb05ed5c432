import {
  annotationFindings,
  type Config,
  helmValuesSecret,
  lint,
  listOfKind,
  mayEndSoon,
  parseConfig,
  type Resource,
  textsOf,
} from "#core/config/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { isRecord, valueText } from "#core/schema/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import { byConfigKind } from "#k8s/mod.ts";
import { validateObject } from "#k8s/schema/mod.ts";
import { readDocuments, type YamlDocument, type YamlFault } from "#k8s/yaml/mod.ts";
import { words } from "#server/mod.ts";
import { commandName, type Environment, languageOf } from "../translate.ts";
import { builtInIssues, passwordSecrets } from "./built_in.ts";
import { type Translate, translatorFor } from "./texts.ts";
import { waitingServices } from "./waiting_services.ts";

/** A file of manifests: its name as the user gave it, and its text. */
export interface Manifests {
  readonly file: string;
  readonly text: string;
  /** The file was found in a folder, so it may be anything. A file that the user named must contain objects. */
  readonly isFound?: boolean;
  /** Why the file has no text. */
  readonly unreadable?: string;
}

export interface CheckLine {
  readonly severity: "error" | "warning";
  /** `file:line` of the field, or of its nearest existing parent. */
  readonly where: string;
  /** `IPAddressPool first-pool`. */
  readonly object: string;
  readonly path: string;
  readonly message: string;
}

export interface CheckResult {
  readonly lines: readonly CheckLine[];
  /** Number of objects of metallb.io, Services of type LoadBalancer, and Secrets of BGPPeers. */
  readonly checked: number;
  /** Number of objects and documents that the cluster would reject. */
  readonly rejected: number;
  /** Number of objects of other groups, which are not validated. */
  readonly others: number;
  /** Number of files that could not be read. */
  readonly unread: number;
}

export interface CheckOptions {
  /** MetalLB's namespace. Default: the only namespace in all objects, or else metallb-system. */
  readonly namespace?: string | undefined;
  /** The locale sets the language of the messages. */
  readonly environment?: Environment;
}

const standardNamespace = "metallb-system";

/** Validates manifests without a cluster, with the same code as the API server, webhook, controller and speakers. */
export function checkManifests(sources: readonly Manifests[], options: CheckOptions = {}): CheckResult {
  const check = new Check(options.environment ?? {});
  const found = sources.flatMap((source) => check.read(source));
  const namespace = options.namespace ?? namespaceOf(found);
  for (const object of found) check.validate(object, namespace);
  return check.finish(found, namespace);
}

/** An object in a file; `path` is its position in the document. */
interface Found {
  readonly value: Readonly<Record<string, unknown>>;
  readonly file: string;
  readonly document: YamlDocument;
  readonly path: readonly (string | number)[];
}

class Check {
  readonly #translate: Translate;
  readonly #reason: (why: Reason) => string;
  readonly #lines: { order: number; line: CheckLine }[] = [];
  readonly #files: string[] = [];
  readonly #places = new Map<string, Found>();
  readonly #resources = byConfigKind((): Resource[] => []);
  readonly #rejected = new Set<unknown>();
  /** The paths with an error, by object: each mistake gets one line. */
  readonly #reported = new Map<Found | undefined, string[]>();
  #checked = 0;
  #others = 0;
  #unread = 0;

  constructor(environment: Environment) {
    this.#translate = translatorFor(environment);
    this.#reason = words(languageOf(environment)).reason;
  }

  /** Collects the objects of a file; a List counts as its items. Everything else is reported. */
  read(source: Manifests): Found[] {
    const { file, text, unreadable } = source;
    this.#files.push(file);
    if (unreadable !== undefined) {
      this.#unread++;
      this.#add(file, 0, { severity: "error", object: "", path: "", message: unreadable });
      return [];
    }
    return readDocuments(text).flatMap((document) => {
      if (document.fault) this.#reportFault(document.fault, source);
      else this.#reportRepeated(document, file);
      if (document.fault || document.repeatedKeys.length > 0) return [];
      const objects = this.#objectsOf(document.value, [], document, source);
      if (objects.some(({ value }) => isOurs(value))) this.#reportOctals(document, file);
      return objects;
    });
  }

  #objectsOf(value: unknown, path: Found["path"], document: YamlDocument, source: Manifests): Found[] {
    const { file, isFound } = source;
    if (!isRecord(value)) {
      if (isFound && path.length === 0) this.#others++;
      else {
        const key = value === null ? "emptyItem" : "notObject";
        const pathText = path.join(".").replaceAll(/\.(\d+)/g, "[$1]");
        this.#reportDocument(file, document.lineOf(path), this.#translate(key), pathText);
      }
      return [];
    }
    const { items } = value;
    if (valueText(value.kind).endsWith("List") && Array.isArray(items)) {
      return items.flatMap((item, index) =>
        this.#objectsOf(item, [...path, "items", index], document, source),
      );
    }
    // The chart's value `configuration`, as `helm template` prints it.
    const isOfChart =
      value.kind === "Secret" && isRecord(value.metadata) && value.metadata.name === helmValuesSecret;
    const listed = isOfChart && isRecord(value.stringData) && value.stringData.objects;
    const ofChart = typeof listed === "string" && readDocuments(listed)[0]?.value;
    if (Array.isArray(ofChart))
      return ofChart.flatMap((item) =>
        this.#objectsOf(item, [...path, "stringData", "objects"], document, source),
      );
    return [{ value, path, document, file }];
  }

  validate(found: Found, namespace: string): void {
    const validated = validateObject(found.value, { namespace });
    if (!validated) {
      if (isLoadBalancer(found.value)) this.#validateBuiltIn(found);
      else this.#others++;
      this.#validateAnnotations(found);
      if (isOldConfiguration(found.value)) {
        const message = this.#translate("oldConfig", { command: commandName() });
        this.#report("warning", found, "data.config", message);
      }
      return;
    }
    this.#checked++;
    const { resource, issues } = validated;
    for (const { path, why } of issues) {
      this.#report("error", found, path, withPath(path, this.#reason(why)));
    }
    const kind = resource && listOfKind[resource.kind];
    if (!resource || !kind) return;
    const key = `${resource.kind}/${resource.metadata.name}`;
    const earlier = this.#places.get(key);
    if (earlier) {
      const list = this.#resources[kind];
      const place = list.findIndex(({ metadata }) => metadata.name === resource.metadata.name);
      if (!Bun.deepEquals(list.splice(place, 1)[0], resource)) {
        const where = `${earlier.file}:${earlier.document.lineOf(earlier.path)}`;
        this.#report("warning", found, "metadata.name", this.#translate("again", { where }));
      }
    }
    this.#places.set(key, found);
    this.#resources[kind].push(resource);
  }

  #validateBuiltIn(found: Found): void {
    this.#checked++;
    for (const { severity, path, why } of builtInIssues(found.value))
      this.#report(severity, found, path, withPath(path, typeof why === "string" ? why : this.#reason(why)));
  }

  /** Services, Nodes and Namespaces: a misspelt annotation of metallb.io would have no effect, and no error either. */
  #validateAnnotations(found: Found): void {
    const { kind, metadata } = found.value;
    const { annotations, labels } = isRecord(metadata) ? metadata : {};
    const texts = { annotations: textsOf(annotations), labels: textsOf(labels) };
    const object = { kind: valueText(kind), metadata: { name: "", ...texts } };
    for (const { path, why } of annotationFindings(object)) {
      this.#report("warning", found, path, this.#reason(why));
    }
  }

  /** Validates the objects together. */
  finish(all: readonly Found[], namespace: string): CheckResult {
    const places = new Map(all.map((found) => [found.value, found]));
    const named = passwordSecrets(this.#resources.peers, [...places.keys()], namespace);
    for (const found of named.flatMap(({ manifest }) => (manifest && places.get(manifest)) ?? [])) {
      this.#others--;
      this.#validateBuiltIn(found);
    }
    const secrets = named.map(({ facts }) => facts);
    const { config, issues } = parseConfig({ ...this.#resources, secrets });
    for (const issue of issues) {
      const found = this.#places.get(`${issue.kind}/${issue.name}`);
      if (this.#reported.get(found)?.includes(issue.path)) continue;
      // The cluster accepts the object: its BFDProfile or Community may come later, or exist already.
      const severity = mayEndSoon(issue) ? "warning" : "error";
      const { why } = issue;
      const message = why ? withPath(issue.path, this.#reason(why)) : issue.message;
      this.#report(severity, found, issue.path, message);
    }
    for (const { kind, name, path, why } of lint(config)) {
      this.#report("warning", this.#places.get(`${kind}/${name}`), path, this.#reason(why));
    }
    this.#reportWaiting(places, config);
    return {
      lines: this.#lines.toSorted((a, b) => a.order - b.order).map(({ line }) => line),
      checked: this.#checked,
      rejected: this.#rejected.size,
      others: this.#others,
      unread: this.#unread,
    };
  }

  #reportWaiting(places: ReadonlyMap<Found["value"], Found>, config: Config): void {
    const accepted = [...places.keys()].filter((value) => !this.#rejected.has(value)) as KubeObject[];
    const waiting = waitingServices({
      config,
      pools: this.#resources.pools.map(({ metadata }) => metadata.name),
      services: accepted.filter(isLoadBalancer),
      namespaces: accepted.filter(({ kind }) => kind === "Namespace"),
    });
    for (const { manifest, path, why } of waiting)
      this.#report("warning", places.get(manifest), path, this.#reason(why));
  }

  #report(severity: CheckLine["severity"], found: Found | undefined, path: string, message: string): void {
    if (!found) return;
    const { value, file, document } = found;
    if (severity === "error") {
      this.#rejected.add(value);
      this.#reported.getOrInsert(found, []).push(path);
    }
    const line = document.lineOf([...found.path, ...stepsOf(path)]);
    const name = isRecord(value.metadata) ? value.metadata.name : undefined;
    const object = [value.kind ?? this.#translate("document"), name].filter(Boolean).map(valueText).join(" ");
    this.#add(file, line, { severity, object, path, message });
  }

  #reportDocument(file: string, line: number, message: string, path = ""): void {
    this.#rejected.add(`${file} ${line}`);
    this.#add(file, line, { severity: "error", object: this.#translate("document"), path, message });
  }

  /** Adds a line; the result is sorted by file, in the given order, and by line. */
  #add(file: string, line: number, rest: Omit<CheckLine, "where">): void {
    const { severity, ...details } = rest;
    const where = line === 0 ? file : `${file}:${line}`;
    this.#lines.push({
      order: this.#files.indexOf(file) * 1e9 + line,
      line: { severity, where, ...details },
    });
  }

  #reportFault({ line, message: detail, copied, limit }: YamlFault, { file, text, isFound }: Manifests) {
    if (limit) {
      if (isFound && !text.includes("apiVersion")) this.#others++;
      else this.#reportDocument(file, line, this.#reason(limit));
      return;
    }
    if (isFound && text.includes("{{")) {
      const object = this.#translate("document");
      this.#add(file, line, { severity: "warning", object, path: "", message: this.#translate("template") });
      return;
    }
    const key = copied === undefined ? "notYaml" : copied.startsWith("U+") ? "invisible" : "markdown";
    this.#reportDocument(file, line, this.#translate(key, { detail, character: copied ?? "" }));
  }

  #reportOctals({ octalNumbers }: YamlDocument, file: string): void {
    for (const { text, value, line } of octalNumbers) {
      const message = this.#translate("octal", { text, value });
      this.#add(file, line, { severity: "warning", object: this.#translate("document"), path: "", message });
    }
  }

  #reportRepeated({ repeatedKeys }: YamlDocument, file: string): void {
    const second = repeatedKeys.find(({ key }) => key === "apiVersion" || key === "kind");
    if (second) {
      this.#reportDocument(file, second.line, this.#translate("noSeparator"));
      return;
    }
    for (const { key, line } of repeatedKeys) {
      this.#reportDocument(file, line, this.#translate("repeated", { key }), key);
    }
  }
}

/** Objects in "default" count as objects without a namespace, because MetalLB never runs there. */
function namespaceOf(found: readonly Found[]): string {
  const named = found.flatMap(({ value }) => (isOurs(value) && textsOf(value.metadata).namespace) || []);
  const [only = "default", ...others] = new Set(named);
  return others.length > 0 || only === "default" ? standardNamespace : only;
}

function isOurs({ apiVersion }: Readonly<Record<string, unknown>>): boolean {
  return valueText(apiVersion).startsWith("metallb.io/");
}

function isLoadBalancer({ kind, spec }: Readonly<Record<string, unknown>>): boolean {
  return kind === "Service" && isRecord(spec) && spec.type === "LoadBalancer";
}

/** MetalLB's ConfigMap from before 0.13. */
function isOldConfiguration({ kind, data }: Readonly<Record<string, unknown>>): boolean {
  return kind === "ConfigMap" && isRecord(data) && /^(address-pools|peers):/m.test(valueText(data.config));
}

/** Splits `spec.addresses[0]` and `metadata.annotations["a.b/c"]` into steps. */
function stepsOf(path: string): (string | number)[] {
  return Array.from(path.matchAll(/\["([^"]*)"\]|\[(\d+)\]|[^.[\]]+/g), ([step, key, index]) =>
    index === undefined ? (key ?? step) : Number(index),
  );
}

/** In the format of core/config's messages. */
function withPath(path: string, sentence: string): string {
  return path === "" ? sentence : `${path}: ${sentence}`;
}
