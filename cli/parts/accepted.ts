import type { Command, Option } from "commander";
import { createLogger, type LogLevel } from "#io/mod.ts";
import { boolean, flag } from "./flags.ts";

const help = "accepted from MetalLB's manifests; no effect";
const oneEngine = "the speaker has its own BGP engine";

/** A flag of MetalLB that has no effect, but is accepted so that its manifests work. */
interface Accepted {
  readonly option: Option;
  readonly parts: readonly ("controller" | "speaker")[];
  readonly meaning: string;
}

const acceptedFlags = (): Accepted[] => [
  {
    option: flag("--bgp-debounce-timeout <ms>", help, "METALLB_BGP_DEBOUNCE_TIMEOUT"),
    parts: ["speaker"],
    meaning: "without effect: changes of routes are sent at once",
  },
  {
    option: flag("--frrk8s-namespace <name>", help, "FRRK8S_NAMESPACE"),
    parts: ["speaker"],
    meaning: `without effect: ${oneEngine}`,
  },
  {
    option: boolean("--frrk8s-secret-passthrough", help),
    parts: ["speaker"],
    meaning: `without effect: ${oneEngine}`,
  },
  {
    option: flag("--pprof-bind-address <address>", help),
    parts: ["controller", "speaker"],
    meaning: "without effect: pprof is part of Go; see process_* in /metrics",
  },
  {
    option: boolean("--webhook-http2", help),
    parts: ["controller"],
    meaning: "without effect: webhooks use HTTP/1.1",
  },
];

/** Variables of MetalLB without a flag; the usual values cause no warning. */
const acceptedVariables: readonly { name: string; meaning: string; isUsual?(value: string): boolean }[] = [
  {
    name: "METALLB_BGP_TYPE",
    meaning: `without effect: ${oneEngine}`,
    isUsual: (value) => value === "native",
  },
  { name: "FRR_LOGGING_LEVEL", meaning: "without effect: --log-level is for BGP too" },
  { name: "FRR_CONFIG_FILE", meaning: `without effect: ${oneEngine}` },
  { name: "FRR_RELOADER_PID_FILE", meaning: `without effect: ${oneEngine}` },
];

/** Adds MetalLB's flags that have no effect. */
export function acceptFlags(command: Command): Command {
  for (const { option, parts } of acceptedFlags()) {
    if (parts.some((part) => part === command.name())) command.addOption(option.hideHelp());
  }
  return command;
}

/** Those that were set, with the reason why they have no effect. */
export function withoutEffect(
  command: Command,
  environment: Readonly<Record<string, string | undefined>>,
): { given: string; meaning: string }[] {
  const options = command.opts();
  const flags = acceptedFlags().flatMap(({ option, meaning }) =>
    options[option.attributeName()] ? [{ given: option.long ?? "", meaning }] : [],
  );
  const variables = acceptedVariables.flatMap(({ name, meaning, isUsual }) => {
    const value = environment[name];
    return value && !isUsual?.(value) ? [{ given: name, meaning }] : [];
  });
  return [...flags, ...variables];
}

/** Logs a warning for each flag that works differently than in MetalLB. */
export function warnOf(
  command: Command,
  findings: readonly { given: string; meaning: string }[],
  write?: (line: string) => void,
): void {
  const level = command.opts().logLevel as LogLevel;
  const log = createLogger({ level, component: command.name(), write });
  for (const { given, meaning } of findings) log.warn(`${given}: ${meaning}`, { op: "startup" });
}
