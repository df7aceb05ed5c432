import { parseDuration } from "#core/duration/mod.ts";
import type { MemberlistSettings } from "./settings.ts";
import { lanSettings } from "./settings.ts";

/** An error in one key of the file, with a text that names the key. */
export interface SettingsIssue {
  readonly key: string;
  readonly message: string;
}

export type ReadSettings =
  | { readonly settings: MemberlistSettings }
  | { readonly issues: readonly SettingsIssue[] };

/** MetalLB's key is the setting's name with a capital and without the unit, such as ProbeInterval and TCPTimeout. */
const keys = (Object.keys(lanSettings) as (keyof MemberlistSettings)[]).map(
  (name) => [name.replace(/Ms$/, "").replace(/^(tcp|udp|.)/, (start) => start.toUpperCase()), name] as const,
);

const countMax = 1_000_000;
const durationMaxMs = 24 * 3_600_000;
/** At most what an IPv4 datagram can carry; below the minimum not even a ping with a long name fits. */
const [bufferMin, bufferMax] = [512, 65_507];

/**
 * Reads MetalLB's `config.json` (ConfigMap `metallb-memberlist-config`). It replaces the whole LAN or WAN profile. As
 * in MetalLB, every duration is required, and a missing number or flag is 0 or false. Unlike in MetalLB, an unknown key
 * is an error.
 */
export function readSettings(json: string): ReadSettings {
  let parsed: unknown;
  try {
    parsed = JSON.parse(json);
  } catch (error) {
    return { issues: [{ key: "", message: `not JSON: ${error instanceof Error ? error.message : error}` }] };
  }
  if (typeof parsed !== "object" || parsed === null || Array.isArray(parsed))
    return { issues: [{ key: "", message: 'not an object such as {"ProbeInterval": "1s", …}' }] };
  const given = parsed as Record<string, unknown>;
  const issues: SettingsIssue[] = [];
  const settings: Partial<Record<keyof MemberlistSettings, number | boolean>> = {};
  for (const [key, name] of keys) {
    const value = read(given[key], name);
    if (typeof value === "string") issues.push({ key, message: value });
    else settings[name] = value;
  }
  const known = new Set(keys.map(([key]) => key));
  for (const key of Object.keys(given))
    if (!known.has(key)) issues.push({ key, message: `is not known; allowed are ${[...known].join(", ")}` });
  if (issues.length > 0) return { issues };
  const complete = settings as unknown as MemberlistSettings;
  const contradictions = contradict(complete);
  return contradictions.length > 0 ? { issues: contradictions } : { settings: complete };
}

/** Returns the value, or a text that describes the error. */
function read(value: unknown, name: keyof MemberlistSettings): number | boolean | string {
  if (typeof lanSettings[name] === "boolean") {
    if (value === undefined) return false;
    return typeof value === "boolean" ? value : `must be true or false, not ${quote(value)}`;
  }
  if (!name.endsWith("Ms")) {
    if (value === undefined) return 0;
    const isCount = typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= countMax;
    return isCount ? value : `must be a whole number from 0 to ${countMax}, not ${quote(value)}`;
  }
  const allowed = 'a duration from "0s" to "24h", such as "500ms" or "1m30s"';
  if (value === undefined) return `is missing: it must be ${allowed}`;
  const ms = typeof value === "string" ? parseDuration(value) : undefined;
  if (ms === undefined || ms < 0 || ms > durationMaxMs) return `must be ${allowed}, not ${quote(value)}`;
  return ms;
}

function contradict(settings: MemberlistSettings): SettingsIssue[] {
  const issues: SettingsIssue[] = [];
  const { probeTimeoutMs, probeIntervalMs, udpBufferSize } = settings;
  if (probeIntervalMs > 0 && probeTimeoutMs >= probeIntervalMs)
    issues.push({
      key: "ProbeTimeout",
      message: `must be shorter than ProbeInterval (${probeIntervalMs} ms), or nobody is asked before the verdict`,
    });
  if (udpBufferSize < bufferMin || udpBufferSize > bufferMax)
    issues.push({ key: "UDPBufferSize", message: `must be from ${bufferMin} to ${bufferMax} bytes` });
  return issues;
}

function quote(value: unknown): string {
  return JSON.stringify(value) ?? String(value);
}
