import { formatDuration, parseDuration } from "#core/duration/mod.ts";
import { isInterfacePattern } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { quote, type Report } from "./field_reader.ts";
import { parseFlag } from "./flag.ts";

/**
 * Annotations of an L2Advertisement that extend MetalLB's election. All are optional; a malformed one rejects the
 * advertisement like a malformed field. They apply only while every live speaker reports its facts to the others.
 * MetalLB's speakers ignore them, so in a mixed ring all speakers still elect the same winner.
 *
 * | annotation | value | meaning |
 * |---|---|---|
 * | `metallb.io/failback` | `immediate`, `never`, or a Go duration up to `168h` | when a better node takes the address from the announcer: at once (default, as in MetalLB), never while the announcer works, or after it has been stable for this time |
 * | `metallb.io/spread` | `bounded` | addresses are spread over the candidates so that none has more than a quarter above the average, instead of by MetalLB's order |
 * | `metallb.io/require-connected-route` | `true` or `false` | nodes without a connected route to the address on an interface of the advertisement are passed over while another node has one |
 * | `metallb.io/endpoint-delay` | a Go duration from `0s` to `1m` | under externalTrafficPolicy Local, a node whose first endpoint of the Service is younger than this comes after the others, because its kube-proxy may not have programmed it yet (default `0s`, as in MetalLB) |
 */
export const l2PolicyAnnotations = {
  failback: "metallb.io/failback",
  spread: "metallb.io/spread",
  requireConnectedRoute: "metallb.io/require-connected-route",
  endpointDelay: "metallb.io/endpoint-delay",
} as const;

export interface L2Policy {
  /** How long a node must have been stable before it takes an address from another: 0 means at once, Infinity never. */
  readonly failbackAfterMs: number;
  readonly isSpread: boolean;
  readonly requiresConnectedRoute: boolean;
  /** How long a node must have had an endpoint before it counts like the others; 0 means at once. */
  readonly endpointDelayMs: number;
}

const failbackAfterMsMax = 168 * 3_600_000;
const endpointDelayMsMax = 60_000;

/** Undefined without such annotations. */
export function parseL2Policy(
  annotations: Readonly<Record<string, string>>,
  report: Report,
): L2Policy | undefined {
  if (!Object.values(l2PolicyAnnotations).some((name) => annotations[name] !== undefined)) return undefined;
  const read = (name: keyof typeof l2PolicyAnnotations): PolicyText => {
    const path = `metadata.annotations["${l2PolicyAnnotations[name]}"]`;
    const text = String(annotations[l2PolicyAnnotations[name]] ?? "")
      .trim()
      .toLowerCase();
    return { text, reject: (code, why) => report(path, `advertisement.${code}`, why) };
  };
  return {
    failbackAfterMs: failbackAfterMs(read("failback")),
    isSpread: isSpread(read("spread")),
    requiresConnectedRoute: requiresConnectedRoute(read("requireConnectedRoute")),
    endpointDelayMs: endpointDelayMs(read("endpointDelay")),
  };
}

interface PolicyText {
  readonly text: string;
  reject(code: string, why: Reason): void;
}

function failbackAfterMs({ text, reject }: PolicyText): number {
  if (text === "" || text === "immediate") return 0;
  if (text === "never") return Number.POSITIVE_INFINITY;
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= 0 && ms <= failbackAfterMsMax) return ms;
  const most = formatDuration(failbackAfterMsMax);
  const sentence = reason("rule.failback-malformed", { text: quote(text), most });
  reject("failback-malformed", sentence);
  return 0;
}

function isSpread({ text, reject }: PolicyText): boolean {
  if (text === "" || text === "bounded") return text !== "";
  const sentence = reason("rule.spread-unknown", { text: quote(text) });
  reject("spread-unknown", sentence);
  return false;
}

function requiresConnectedRoute({ text, reject }: PolicyText): boolean {
  const flag = parseFlag(text);
  if (flag === undefined)
    reject("connected-route-malformed", reason("rule.connected-route-malformed", { text: quote(text) }));
  return flag ?? false;
}

function endpointDelayMs({ text, reject }: PolicyText): number {
  if (text === "") return 0;
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= 0 && ms <= endpointDelayMsMax) return ms;
  const most = formatDuration(endpointDelayMsMax);
  reject("endpoint-delay-malformed", reason("rule.endpoint-delay-malformed", { text: quote(text), most }));
  return 0;
}

/** Patterns of interface names, separated by commas. Unlike the policy it applies whatever the other speakers are. */
export const interfacesAnnotation = "metallb.io/interfaces";

const patternsMax = 32;

/** Undefined without the annotation. An empty one is rejected, because it would mean every interface. */
export function parseInterfacePatterns(
  annotations: Readonly<Record<string, string>>,
  report: Report,
): string[] | undefined {
  const text = annotations[interfacesAnnotation];
  if (text === undefined) return undefined;
  const reject = (why: Reason) =>
    report(`metadata.annotations["${interfacesAnnotation}"]`, "advertisement.interface-pattern", why);
  const patterns = [
    ...new Set(
      String(text)
        .split(/[\s,]+/)
        .filter(Boolean),
    ),
  ];
  if (patterns.length === 0 || patterns.length > patternsMax) {
    reject(reason("rule.interface-patterns-count", { count: patterns.length, most: patternsMax }));
    return undefined;
  }
  for (const pattern of patterns) {
    if (!isInterfacePattern(pattern)) reject(reason("rule.interface-pattern", { text: quote(pattern) }));
  }
  return patterns;
}
