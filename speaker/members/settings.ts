import { readFile } from "node:fs/promises";
import {
  lanSettings,
  type MemberlistSettings,
  readSettings,
  wanSettings,
} from "#core/membership/memberlist/mod.ts";

/** Where MetalLB's manifests mount the ConfigMap `metallb-memberlist-config`. */
export const settingsFile = "/etc/metallb/memberlist/config.json";

/** The file's settings if it exists, else the WAN or the LAN profile. An invalid file stops the start. */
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
