import { Command, InvalidArgumentError, Option, type ParseOptionsResult } from "commander";

const logLevels = ["all", "debug", "info", "warn", "error", "none"] as const;

/** The command of controller or speaker. It reads any `args` that were written for a container of MetalLB or of ours. */
export class PartCommand extends Command {
  override parseOptions(args: string[]): ParseOptionsResult {
    // A container's `command` names the part. Patches for earlier releases name it again, in `args`.
    const flags = args[0] === this.name() ? args.slice(1) : args;
    // Go also takes `-name` for `--name`.
    const isLong = (word: string): boolean =>
      this.options.some(({ long }) => long === `-${word.split("=")[0]}`);
    return super.parseOptions(flags.map((word) => (isLong(word) ? `-${word}` : word)));
  }
}

/** Flags of both controller and speaker, with MetalLB's names if it has them. */
export function common(command: Command): Command {
  return command
    .option("--kubeconfig <file>", "credentials; default: the Pod's")
    .addOption(flag("--namespace <name>", "namespace of the configuration", "METALLB_NAMESPACE"))
    .option("--host <address>", "address to listen on (default: every address, IPv4 and IPv6)")
    .addOption(port("--port <port>", "HTTP port of /metrics, console and state; 0 for none", 7472))
    .option("--unix-socket <path>", "listen there too")
    .addOption(port("--health-probe-port <port>", "HTTP port of /livez and /readyz; 0 for none", 17_472))
    .option("--lb-class <class>", "serve only Services with this loadBalancerClass", "")
    .addOption(new Option("--log-level <level>", "what to log").choices(logLevels).default("info"));
}

export function shared(
  flags: Record<string, string> & { port: unknown; healthProbePort: unknown },
  version: string,
) {
  return {
    healthPort: flags.healthProbePort as number,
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

export function port(
  flags: string,
  description: string,
  standard: number,
  { min = 0, max = 65_535 } = {},
): Option {
  return new Option(flags, description).default(standard).argParser((text) => {
    const number = Number(text);
    if (/^\d+$/.test(text) && number >= min && number <= max) return number;
    throw new InvalidArgumentError(`A port is a whole number from ${min} to ${max}, not "${text}".`);
  });
}

export const wholeNumber =
  (min: number, max: number) =>
  (text: string): number => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It is a whole number from ${min} to ${max}, not "${text}".`);
  };

export function webAddress(flags: string, description: string): Option {
  return new Option(flags, description).argParser((text) => {
    const url = URL.parse(text);
    // The path goes into cookies and attributes as it is.
    if (url && /^https?:$/.test(url.protocol) && /^(\/[\w.~%:@-]+)*\/?$/.test(url.pathname)) return url.href;
    throw new InvalidArgumentError(
      `Allowed is a URL with http or https and a plain path, such as https://example.net/metallb, not "${text}".`,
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

/** The values of Go's `strconv.ParseBool`, which MetalLB's flags use. */
const booleans: Readonly<Record<string, boolean>> = {
  ...Object.fromEntries(["1", "t", "T", "true", "TRUE", "True"].map((text) => [text, true])),
  ...Object.fromEntries(["0", "f", "F", "false", "FALSE", "False"].map((text) => [text, false])),
};

/** A flag as in Go: `--name` sets it, `--name=false` clears it. */
export function boolean(name: string, description: string, standard = false): Option {
  return new Option(`${name} [yes]`, description)
    .default(standard)
    .preset("true")
    .argParser((text: string) => {
      const value = booleans[text];
      if (value !== undefined) return value;
      throw new InvalidArgumentError(`It is true or false, not "${text}".`);
    });
}
