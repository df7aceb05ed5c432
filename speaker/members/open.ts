/* Creates the speaker's member of memberlist, the gossip protocol, from its flags and its optional settings file. */
import { readFile } from "node:fs/promises";
import {
  lanSettings,
  type MemberlistSettings,
  readSettings,
  wanSettings,
} from "#core/membership/memberlist/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { SpeakerOptions } from "../options.ts";
import { Gossip } from "./gossip.ts";
import { gossipCipher } from "./key.ts";

/** Returns undefined if memberlist is disabled, or if announcements are only recorded. The caller starts the member. */
export async function openMemberlist(
  options: SpeakerOptions,
  log: Logger,
  secret?: Uint8Array,
): Promise<Gossip | undefined> {
  if (options.isMemberlistDisabled) {
    log.info("memberlist is disabled: every node counts as having a speaker, and a dead one is not noticed");
    return undefined;
  }
  if (options.recordOnly) return undefined;
  const { memberlistSettingsFile = settingsFile, isMemberlistWan = false } = options;
  return new Gossip({
    node: options.nodeName,
    address: options.memberlistAddress,
    port: options.memberlistPort,
    settings: await gossipSettings(memberlistSettingsFile, isMemberlistWan),
    fastPort: options.memberlistPort + 1,
    log,
    cipher: secret?.length ? gossipCipher(secret) : undefined,
  });
}

/** Where MetalLB's manifests mount the ConfigMap `metallb-memberlist-config`. */
export const settingsFile = "/etc/metallb/memberlist/config.json";

/** Returns the file's settings if it exists, and otherwise the WAN or the LAN profile. An invalid file stops the start. */
export async function gossipSettings(path: string, isWan: boolean): Promise<MemberlistSettings> {
  let text: string;
  try {
    text = await readFile(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return isWan ? wanSettings : lanSettings;
    throw new Error(`Cannot read the memberlist settings ${path}`, { cause: error });
  }
  const read = readSettings(text);
  if ("settings" in read) return read.settings;
  const lines = read.issues.map(({ key, message }) => (key === "" ? message : `${key} ${message}`));
  throw new Error(`The memberlist settings ${path} cannot be used:\n  ${lines.join("\n  ")}`);
}
