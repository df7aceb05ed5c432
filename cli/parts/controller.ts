import { type Command, InvalidArgumentError, Option } from "commander";
import { parseDuration } from "#core/duration/mod.ts";
import { defaultLeaseMs, leaseMsMin } from "#k8s/mod.ts";
import { acceptedOptions, warnOf } from "./accepted.ts";
import {
  boolean,
  commonOptions,
  everyAddress,
  flag,
  PartCommand,
  type PartFlags,
  port,
  shared,
  webAddress,
  wholeNumber,
} from "./flags.ts";
import { secureOptions, secureSettings } from "./secure.ts";
import { startPart } from "./start.ts";

/** `metallb controller`. The controller is loaded only when it runs. */
export function controllerCommand(version: string): Command {
  return new PartCommand("controller", controllerFlags())
    .description("give addresses to Services, serve the console")
    .action((flags, command: Command) =>
      startPart(command, async () => {
        const { options, findings } = controllerStart(flags, version);
        warnOf(command, findings);
        const { runController } = await import("#controller/mod.ts");
        return runController(options);
      }),
    );
}

const controllerFlags = (): Option[] => [
  ...commonOptions(),
  ...secureOptions(),
  ...electionOptions(),
  ...acceptedOptions("controller"),
  flag("--pod-name <name>", "name of this Pod", "METALLB_POD_NAME"),
  flag(
    "--ml-secret-name <name>",
    "Secret that the speakers share; created if missing",
    "METALLB_ML_SECRET_NAME",
  ),
  flag("--deployment <name>", "name of this Deployment, the owner of that Secret", "METALLB_DEPLOYMENT"),
  flag("--ml-labels <selector>", "labels of the speakers' Pods", "METALLB_ML_LABELS"),
  new Option("--webhook-mode <mode>", "webhooks on or off, or nothing but webhooks")
    .choices(["enabled", "disabled", "onlywebhook"])
    .default("enabled"),
  flag(
    "--console-cert-dir <folder>",
    "folder with tls.crt and tls.key: serve the console over HTTPS",
  ).default(""),
  port("--console-port <port>", "port of the console without /metrics, for a proxy; 0 for none", 0).env(
    "METALLB_CONSOLE_PORT",
  ),
  webAddress("--console-url <url>", "the console's address behind a proxy; it may have a path"),
  webAddress("--console-logout-url <url>", "where users log out if a proxy has logged them in"),
  port("--webhook-port <port>", "HTTPS port of the webhooks; 0 for none", 9443),
  flag("--webhook-unix-socket <path>", "serve the webhooks there, too"),
  flag("--webhook-secret <name>", "Secret with the webhooks' certificate").default("metallb-webhook-cert"),
  flag("--cert-service-name <name>", "Service through which the API server calls them").default(
    "metallb-webhook-service",
  ),
  boolean("--disable-cert-rotation", "use the certificate in --cert-dir instead of creating one"),
  flag("--cert-dir <folder>", "folder with tls.crt and tls.key for --disable-cert-rotation").default(
    "/tmp/k8s-webhook-server/serving-certs",
  ),
  flag(
    "--history-file <file>",
    "keep the console's history there; default: in memory",
    "METALLB_HISTORY_FILE",
  ),
  boolean("--mark-dead-pods", "mark a dead node's Pods as not ready; needs rights over Pods").env(
    "METALLB_MARK_DEAD_PODS",
  ),
  flag("--shadow", "run beside MetalLB: show what would be different, write nothing").default(false),
];

type Flags = PartFlags & {
  webhookPort: number;
  consolePort: number;
  shadow: boolean;
  markDeadPods: boolean;
  leaderElect: boolean;
  leaderElectLeaseDuration: number;
  otherReplicas?: number;
};

/** The controller's options from its flags. Throws on invalid values. */
export function controllerStart(flags: Flags, version: string) {
  const { policy, findings, ...secure } = secureSettings(flags);
  const certificateDirectory = flags.consoleCertDir;
  const hostname = flags.host ?? everyAddress();
  const options = {
    ...shared(flags, version),
    ...secure,
    ...(certificateDirectory && { consoleTls: { certificateDirectory, policy } }),
    hostname,
    consolePort: flags.consolePort || undefined,
    consoleUrl: flags.consoleUrl,
    consoleLogoutUrl: flags.consoleLogoutUrl,
    podName: flags.podName,
    deployment: flags.deployment,
    speakerLabels: flags.mlLabels || undefined,
    historyFile: flags.historyFile || undefined,
    ...(flags.markDeadPods && { marksDeadPods: true }),
    isShadow: flags.shadow,
    ...(flags.mlSecretName && {
      memberlistSecret: { secretName: flags.mlSecretName, deployment: flags.deployment },
    }),
    ...(flags.leaderElect && {
      leaderElection: {
        leaseMs: flags.leaderElectLeaseDuration,
        otherReplicas: flags.otherReplicas,
        deployment: flags.deployment || undefined,
      },
    }),
    isWebhookOnly: flags.webhookMode === "onlywebhook",
    ...(flags.webhookMode !== "disabled" && { webhooks: { ...webhookOptions(flags, hostname), policy } }),
  };
  return { options, findings };
}

function webhookOptions(flags: Flags, hostname: string) {
  return {
    hostname,
    port: flags.webhookPort || undefined,
    serviceName: flags.certServiceName ?? "",
    secretName: flags.webhookSecret ?? "",
    unixSocket: flags.webhookUnixSocket,
    certificateDirectory: flags.disableCertRotation ? flags.certDir : undefined,
  };
}

/** Leader election, with the flags of Kubernetes' own components. */
function electionOptions(): Option[] {
  return [
    boolean("--leader-elect", "elect one replica that writes; false: there is only one replica").default(
      true,
    ),
    flag(
      "--leader-elect-lease-duration <duration>",
      "how long the others wait for a leader that crashed",
      "METALLB_LEASE_DURATION",
    )
      .default(defaultLeaseMs, `${defaultLeaseMs / 1_000}s`)
      .argParser(leaseMs),
    flag(
      "--other-replicas <count>",
      "controllers outside of --deployment",
      "METALLB_OTHER_REPLICAS",
    ).argParser(wholeNumber(0, 100)),
  ];
}

/** Parses a duration for commander, in milliseconds. */
export function leaseMs(text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= leaseMsMin && ms % 1_000 === 0) return ms;
  throw new InvalidArgumentError(
    `A lease duration is whole seconds, at least ${leaseMsMin / 1_000}s, not "${text}".`,
  );
}
