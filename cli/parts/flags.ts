import { Command, InvalidArgumentError, Option, type ParseOptionsResult } from "commander";
import { trueOrFalse } from "./flag_table.ts";

export const logLevels = ["all", "debug", "info", "warn", "error", "none"] as const;

/** The command of controller or speaker. It reads any `args` that were written for a container of MetalLB or of ours. */
export class PartCommand extends Command {
  constructor(name: string, options: readonly Option[]) {
    super(name);
    for (const option of options) this.addOption(option);
  }

  override parseOptions(args: string[]): ParseOptionsResult {
    // A container's `command` names the part. A patch that replaces `args` often names it again.
    const flags = args[0] === this.name() ? args.slice(1) : args;
    // Go also takes `-name` for `--name`.
    const isLong = (word: string): boolean =>
      this.options.some(({ long }) => long === `-${word.split("=")[0]}`);
    return super.parseOptions(flags.map((word) => (isLong(word) ? `-${word}` : word)));
  }
}

/** Flags of both controller and speaker, with MetalLB's names if it has them. */
export function commonOptions(): Option[] {
  return [
    flag(
      "--kubeconfig <file>",
      "Path of the kubeconfig file (default: $KUBECONFIG, ~/.kube/config or the Pod's service account)",
    ),
    flag("--namespace <name>", "Namespace of metallb-ts and its configuration", "METALLB_NAMESPACE"),
    flag("--host <address>", "IP address to listen on (default: all IPv4 and IPv6 addresses)"),
    port("--port <port>", "HTTP port for /metrics, the console and the state API. 0 disables it", 7472),
    flag("--unix-socket <path>", "Also serve HTTP on this Unix socket"),
    port("--health-probe-port <port>", "HTTP port for /livez and /readyz. 0 disables it", 17_472),
    flag("--lb-class <class>", "Handle only Services with this loadBalancerClass").default(""),
    new Option("--log-level <level>", "Lowest severity of the messages to log")
      .choices(logLevels)
      .default("info"),
  ];
}

/** As commander has parsed them. Those that are not named here are texts. */
export type PartFlags = Record<string, string> & {
  port: number;
  healthProbePort: number;
  secureMetricsPort: number;
  plainMetrics: boolean;
};

export function shared(flags: PartFlags, version: string) {
  return {
    healthPort: flags.healthProbePort,
    loadBalancerClass: flags.lbClass ?? "",
    logLevel: flags.logLevel as (typeof logLevels)[number],
    version,
    kubeconfig: flags.kubeconfig,
    namespace: flags.namespace,
    unixSocket: flags.unixSocket,
  };
}

export function flag(flags: string, description: string, variable?: string): Option {
  const option = new Option(flags, description);
  return variable === undefined ? option : option.env(variable);
}

export function port(flags: string, description: string, standard: number): Option {
  return new Option(flags, description).default(standard).argParser(wholeNumber(0, 65_535, "A port"));
}

export function wholeNumber(min: number, max: number, subject = "It"): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`${subject} is a whole number from ${min} to ${max}, not "${text}".`);
  };
}

export function webAddress(flags: string, description: string): Option {
  return new Option(flags, description).argParser((text) => {
    const url = URL.parse(text);
    // The path goes into cookies and attributes as it is.
    if (url && /^https?:$/.test(url.protocol) && /^(\/[\w.~%:@-]+)*\/?$/.test(url.pathname)) return url.href;
    throw new InvalidArgumentError(
      `Use a URL with http or https and a plain path, such as https://example.net/metallb, not "${text}".`,
    );
  });
}

/** The default listen address: `::` accepts IPv4, too, but a kernel without IPv6 does not know it. */
export function everyAddress(): string {
  try {
    Bun.listen({ hostname: "::", port: 0, socket: { data() {} } }).stop();
    return "::";
  } catch {
    return "0.0.0.0";
  }
}

/** A flag that `--name` sets and `--name=false` clears. */
export function boolean(name: string, description: string, standard = false): Option {
  return new Option(`${name} [yes]`, description).default(standard).preset("true").argParser(trueOrFalse);
}
