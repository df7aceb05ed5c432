import type { Logger } from "#io/mod.ts";
import type { SpeakerOptions } from "../options.ts";
import { Gossip } from "./gossip.ts";
import { gossipCipher } from "./key.ts";
import { gossipSettings, settingsFile } from "./settings.ts";

/** Undefined if memberlist is disabled, or announcements are only recorded. */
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
