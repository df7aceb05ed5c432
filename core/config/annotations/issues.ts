/** Annotations that have no effect: misspelt ones, those of other load balancers, and wrong values on a Service. */
import { type Reason, reason } from "#core/reason/mod.ts";
import { nearestName } from "#core/schema/mod.ts";
import { type Annotation, formerPrefix, prefix } from "./annotation.ts";
import { isIgnored, wrongCode } from "./ignored_findings.ts";
import {
  annotationsOfKind,
  commonAnnotations,
  nodeAnnotations,
  podAnnotations,
  poolAnnotations,
  serviceAnnotations,
} from "./table.ts";

type Annotations = Readonly<Record<string, string>>;

export interface AnnotationIssue {
  readonly name: string;
  readonly why: Reason;
}

const { addressPool, addresses, loadBalancerIps, sharingKey } = serviceAnnotations;

function stateNames(annotations: Record<string, Annotation>): ReadonlySet<string> {
  return new Set(Object.values(annotations).flatMap(({ isState, name }) => (isState ? name : [])));
}

const stateOfConfiguration = stateNames({ ...poolAnnotations, ...commonAnnotations });
const stateOfServices = stateNames(serviceAnnotations);

/** Whether it has one of MetalLB's two prefixes. */
function isOwnAnnotation(name: string): boolean {
  return name.startsWith(prefix) || name.startsWith(formerPrefix);
}

/** Whether users write it for this product, rightly spelt or not. Those that the controller writes are no configuration. */
export function isContentAnnotation(name: string): boolean {
  return isOwnAnnotation(name) && !stateOfConfiguration.has(name);
}

/** Annotations of other load balancers that are not read, and the equivalent here. */
const foreign: Readonly<Record<string, Annotation>> = { "purelb.io/service-group": addressPool };

/** Most Services have none of these, and every Service is checked often. */
function isForUsersOfService(name: string): boolean {
  return !stateOfServices.has(name) && (isOwnAnnotation(name) || Object.hasOwn(foreign, name));
}

/**
 * The annotations that are ignored. A wrong value on a configuration object is not among them, because it rejects the
 * object; nor is a wrong address on a Service, which gets no address then.
 */
export function unknownAnnotations(kind: string, written: Annotations | undefined): AnnotationIssue[] {
  const known = annotationsOfKind.get(kind);
  const isWatched = kind === "Service" ? isForUsersOfService : isOwnAnnotation;
  if (!known || !written || !Object.keys(written).some(isWatched)) return [];
  const misspelt = Object.keys(written)
    .filter((name) => isOwnAnnotation(name) && !annotationNamed(kind, name))
    .map((name) => ({ name, why: whyUnknown(kind, name, known) }));
  const ofService = kind === "Service" ? [...foreignAnnotations(written), ...ignoredValues(written)] : [];
  const ofNode = kind === "Node" ? wrongValues([nodeAnnotations.drain], written) : [];
  return [...misspelt, ...ofService, ...ofNode, ...wrongCode(written)].filter(
    ({ why }) => !isIgnored(why, written),
  );
}

/** Our annotations that are written as labels. A label that repeats the annotation may be there for a selector. */
export function annotationsAsLabels(
  kind: string,
  { labels = {}, annotations }: { labels?: Annotations | undefined; annotations?: Annotations | undefined },
): AnnotationIssue[] {
  return Object.keys(labels)
    .filter(isOwnAnnotation)
    .filter((name) => {
      const meant = annotationNamed(kind, name);
      return meant && !meant.isState && meant.text({ annotations }) === undefined;
    })
    .map((name) => ({ name, why: reason("annotation.as-label", { name }) }))
    .filter(({ why }) => !isIgnored(why, annotations));
}

/** The number of addresses of each family that the Service asks for, or why the annotation has no effect. */
export function addressCount(annotations: Annotations): number | Reason {
  const service = { annotations };
  if (addresses.text(service) === undefined) return 1;
  const count = addresses.faults(service)[0] ?? addresses.read(service);
  const isShared = typeof count === "number" && count > 1 && sharingKey.read(service);
  return isShared ? reason("annotation.address-count-shared") : count;
}

const ignoredIfWrong = Object.values<Annotation>(serviceAnnotations).filter(
  (each) => !each.isState && each !== loadBalancerIps && each !== addresses,
);

function wrongValues(all: readonly Annotation[], annotations: Annotations): AnnotationIssue[] {
  return all.flatMap((each) => each.faults({ annotations }).map((why) => ({ name: each.name, why })));
}

function ignoredValues(annotations: Annotations): AnnotationIssue[] {
  const count = addressCount(annotations);
  const issues = wrongValues(ignoredIfWrong, annotations);
  return typeof count === "number" ? issues : [...issues, { name: addresses.name, why: count }];
}

/** A Service may use two load balancers, so there is no warning if it has the annotations of both. */
function foreignAnnotations(written: Annotations): AnnotationIssue[] {
  return Object.entries(foreign)
    .filter(([name, own]) => written[name] !== undefined && written[own.name] === undefined)
    .map(([name, own]) => ({ name, why: reason("annotation.foreign", { name, own: own.name }) }));
}

function whyUnknown(kind: string, name: string, known: readonly Annotation[]): Reason {
  const word = name.slice(name.indexOf("/") + 1);
  const words = wordsForUsers(known);
  const nearest = nearestName(word, words);
  if (nearest !== undefined) return reason("annotation.misspelt", { name, nearest: prefix + nearest });
  const [other] = annotationsOfKind.entries().find(([, all]) => wordsForUsers(all).includes(word)) ?? [];
  if (name === podAnnotations.markWhenDead.name)
    return reason("annotation.other-kind", { name, kind, other: "Pod" });
  if (other) return reason("annotation.other-kind", { name, kind, other });
  return reason("annotation.unknown", { name, kind, known: words.map((each) => prefix + each).join(", ") });
}

function wordsForUsers(annotations: readonly Annotation[]): string[] {
  return annotations.filter(({ isState }) => !isState).map(({ name }) => name.slice(prefix.length));
}

function annotationNamed(kind: string, name: string): Annotation | undefined {
  return annotationsOfKind.get(kind)?.find((each) => name === each.name || name === each.formerName);
}
