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
    .description("Run the controller, which allocates addresses to Services and serves the web console")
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
  flag("--pod-name <name>", "Name of the Pod in which this process runs", "METALLB_POD_NAME"),
  flag(
    "--ml-secret-name <name>",
    "Name of the Secret with the speakers' shared key. The controller creates it if it is missing",
    "METALLB_ML_SECRET_NAME",
  ),
  flag(
    "--deployment <name>",
    "Name of the controller's Deployment, which owns the speakers' Secret",
    "METALLB_DEPLOYMENT",
  ),
  flag("--ml-labels <selector>", "Label selector of the speaker Pods", "METALLB_ML_LABELS"),
  flag(
    "--speaker-token-file <file>",
    "File with a ServiceAccount token whose only audience is metallb-speakers. By default, the projected token of the Pod is used",
    "METALLB_SPEAKER_TOKEN_FILE",
  ),
  new Option(
    "--webhook-mode <mode>",
    "Whether to serve the webhooks. With onlywebhook, the controller only validates objects",
  )
    .choices(["enabled", "disabled", "onlywebhook"])
    .default("enabled"),
  flag(
    "--console-cert-dir <folder>",
    "Serve the console over HTTPS, using tls.crt and tls.key from this directory",
  ).default(""),
  port(
    "--console-port <port>",
    "Additional port that serves the console without /metrics, for a reverse proxy. 0 disables it",
    0,
  ).env("METALLB_CONSOLE_PORT"),
  webAddress(
    "--console-url <url>",
    "Public URL of the console behind a reverse proxy. It may include a path",
  ),
  webAddress("--console-logout-url <url>", "Logout URL of the authenticating proxy in front of the console"),
  flag(
    "--notification-url-file <path>",
    "File with the URL of a webhook that receives a message about each incident",
  ),
  new Option("--notification-language <language>", "Language of these messages").choices(["en", "ko"]),
  port("--webhook-port <port>", "HTTPS port of the webhooks. 0 disables it", 9443),
  flag("--webhook-unix-socket <path>", "Also serve the webhooks on this Unix socket"),
  flag("--webhook-secret <name>", "Name of the Secret that holds the webhook certificate").default(
    "metallb-webhook-cert",
  ),
  flag(
    "--cert-service-name <name>",
    "Name of the Service through which the API server calls the webhooks",
  ).default("metallb-webhook-service"),
  boolean("--disable-cert-rotation", "Use the webhook certificate in --cert-dir instead of generating one"),
  flag(
    "--cert-dir <folder>",
    "Directory with tls.crt and tls.key, used with --disable-cert-rotation",
  ).default("/tmp/k8s-webhook-server/serving-certs"),
  flag(
    "--history-file <file>",
    "Store the console's history in this file instead of only in memory",
    "METALLB_HISTORY_FILE",
  ),
  boolean(
    "--mark-dead-pods",
    "Set the Pods of a dead node NotReady before Kubernetes does. Requires permission to list Pods and patch their status",
  ).env("METALLB_MARK_DEAD_PODS"),
  boolean(
    "--apply-helm-values",
    "Keep the pools, advertisements and peers equal to the Secret metallb-values, which the Helm chart renders from its value configuration",
  ).env("METALLB_APPLY_HELM_VALUES"),
  flag(
    "--shadow",
    "Run beside MetalLB without writing anything, and report which decisions would differ",
  ).default(false),
];

type Flags = PartFlags & {
  webhookPort: number;
  consolePort: number;
  shadow: boolean;
  markDeadPods: boolean;
  applyHelmValues: boolean;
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
    notificationUrlFile: flags.notificationUrlFile || undefined,
    notificationLanguage: flags.notificationLanguage === "ko" ? ("ko" as const) : undefined,
    podName: flags.podName,
    deployment: flags.deployment,
    speakerLabels: flags.mlLabels || undefined,
    speakerTokenFile: flags.speakerTokenFile || undefined,
    historyFile: flags.historyFile || undefined,
    ...(flags.markDeadPods && { marksDeadPods: true }),
    ...(flags.applyHelmValues && { appliesHelmValues: true }),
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
    boolean(
      "--leader-elect",
      "Elect a leader among the controllers. Set it to false only if a single controller runs",
    ).default(true),
    flag(
      "--leader-elect-lease-duration <duration>",
      "How long standby controllers wait before they replace a leader that has crashed",
      "METALLB_LEASE_DURATION",
    )
      .default(defaultLeaseMs, `${defaultLeaseMs / 1_000}s`)
      .argParser(leaseMs),
    flag(
      "--other-replicas <count>",
      "Number of controllers that run outside the Deployment named by --deployment",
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
