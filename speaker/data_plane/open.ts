import { parseDuration } from "#core/duration/mod.ts";
import { waitingDelayMs } from "#core/time/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { SpeakerOptions } from "../options.ts";
import { DataPlane } from "./data_plane.ts";
import { readExcludedInterfaces } from "./excluded_interfaces_file.ts";
import { heartbeatKey } from "./heartbeat_key.ts";

const refreshMinMs = 1_000;

/**
 * Starts the data plane, the worker thread that answers ARP and NDP and sends heartbeats, from the speaker's options.
 * Returns undefined if announcements are only recorded, and rejects invalid settings.
 */
export async function openDataPlane(
  options: SpeakerOptions,
  log: Logger,
  secret: Uint8Array | undefined,
): Promise<DataPlane | undefined> {
  if (options.recordOnly) return undefined;
  if (!secret) log.warn("heartbeats are not protected: no secret key was given (--ml-secret-key-path)");
  const excluded = await readExcludedInterfaces(options.excludedInterfacesFile);
  if (!excluded.isThere) {
    log.info("no interface is excluded by its name: there is no file", {
      file: options.excludedInterfacesFile,
    });
  }
  return new DataPlane({
    node: options.nodeName,
    heartbeatAddress: options.memberlistAddress,
    heartbeatPort: options.memberlistPort + 1,
    heartbeatKey: heartbeatKey(secret),
    heartbeatIntervalMs: options.ringIntervalMs ?? 150,
    takeoverDelayMs: options.takeoverDelayMs === "auto" ? waitingDelayMs : options.takeoverDelayMs,
    gratuitousRefreshMs: gratuitousRefreshMs(options.gratuitousRefresh ?? "60s"),
    refreshesBothFrames: options.refreshesBothFrames,
    excludedInterfaces: excluded.patterns,
    drainsOnCordon: options.netAdmin?.drainsOnCordon || undefined,
    hasNetAdmin: options.netAdmin && true,
    isInPod: !options.kubeconfig && process.env.KUBERNETES_SERVICE_HOST !== undefined,
  });
}

/** Parses `--gratuitous-refresh`, which is a Go duration, or 0 for never. Throws an Error that names the allowed values. */
export function gratuitousRefreshMs(text: string): number {
  const ms = parseDuration(text);
  if (ms === 0) return Infinity;
  if (ms !== undefined && ms >= refreshMinMs) return ms;
  throw new Error(
    `--gratuitous-refresh "${text}" is neither 0 (never) nor a duration of at least 1s, such as 30s or 5m`,
  );
}
