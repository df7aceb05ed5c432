import type { Command } from "commander";
import type { SpeakerOptions } from "#speaker/mod.ts";
import { acceptedOptions, warnOf } from "./accepted.ts";
import { optionsOf, settingsOf } from "./flag_table.ts";
import { commonOptions, everyAddress, PartCommand, type PartFlags, shared } from "./flags.ts";
import { secureOptions, secureSettings } from "./secure.ts";
import { netAdminFlags, returnPathFlags, speakerFlags } from "./speaker_flags.ts";
import { startPart } from "./start.ts";

/** `metallb speaker`. The speaker is loaded only when it runs. */
export function speakerCommand(version: string): Command {
  const own = [speakerFlags, netAdminFlags, returnPathFlags].flatMap(optionsOf);
  return new PartCommand("speaker", [
    ...commonOptions(),
    ...secureOptions(),
    ...acceptedOptions("speaker"),
    ...own,
  ])
    .description("Run the speaker, which announces the addresses of Services from this node")
    .action((flags, command: Command) =>
      startPart(command, async () => {
        const { options, findings } = speakerStart(flags, version);
        warnOf(command, findings);
        const { runSpeaker } = await import("#speaker/mod.ts");
        return runSpeaker(options, { exit: () => process.exit(1) });
      }),
    );
}

/** Returns the speaker's options for its flags, and the warnings about them. Throws if a value is invalid. */
export function speakerStart(
  flags: PartFlags,
  version: string,
): { options: SpeakerOptions; findings: ReturnType<typeof secureSettings>["findings"] } {
  const { policy: _, findings, ...secure } = secureSettings(flags);
  const { hasNetAdmin, gratuitousArpSeconds, ...settings } = settingsOf(speakerFlags, flags);
  const netAdmin = { ...settingsOf(netAdminFlags, flags), returnNumbers: settingsOf(returnPathFlags, flags) };
  const host = flags.host ?? everyAddress();
  const options: SpeakerOptions = {
    ...shared(flags, version),
    ...secure,
    ...settings,
    host,
    memberlistAddress: settings.memberlistAddress || host,
    isMemberlistDisabled: settings.memberlistAddress === "" || settings.memberlistLabels === "",
    netAdmin: hasNetAdmin && !settings.recordOnly ? netAdmin : undefined,
    gratuitousRefresh:
      gratuitousArpSeconds === undefined ? settings.gratuitousRefresh : `${gratuitousArpSeconds}s`,
    refreshesBothFrames: gratuitousArpSeconds !== undefined,
  };
  return { options, findings };
}
