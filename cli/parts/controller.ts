import { type Command, Option } from "commander";
import { acceptFlags, warnOf, withoutEffect } from "./accepted.ts";
import { electionOptions, electionSettings } from "./election.ts";
import { boolean, common, everyAddress, flag, PartCommand, port, shared, webAddress } from "./flags.ts";
import { secureOptions, secureSettings } from "./secure.ts";
import { startPart, stopOnSignal } from "./start.ts";

/** `metallb controller`. The controller is loaded only when it runs. */
export function controllerCommand(version: string): Command {
  return acceptFlags(electionOptions(secureOptions(common(new PartCommand("controller")))))
    .description("give addresses to Services, serve the console")
    .addOption(flag("--pod-name <name>", "name of this Pod", "METALLB_POD_NAME"))
    .addOption(
      flag(
        "--ml-secret-name <name>",
        "Secret that the speakers share; created if missing",
        "METALLB_ML_SECRET_NAME",
      ),
    )
    .addOption(
      flag("--deployment <name>", "name of this Deployment, the owner of that Secret", "METALLB_DEPLOYMENT"),
    )
    .addOption(flag("--ml-labels <selector>", "labels of the speakers' Pods", "METALLB_ML_LABELS"))
    .addOption(
      new Option("--webhook-mode <mode>", "webhooks on or off, or nothing but webhooks")
        .choices(["enabled", "disabled", "onlywebhook"])
        .default("enabled"),
    )
    .option(
      "--console-cert-dir <folder>",
      "folder with tls.crt and tls.key: serve the console over HTTPS",
      "",
    )
    .addOption(
      port("--console-port <port>", "port of the console without /metrics, for a proxy; 0 for none", 0).env(
        "METALLB_CONSOLE_PORT",
      ),
    )
    .addOption(webAddress("--console-url <url>", "the console's address behind a proxy; it may have a path"))
    .addOption(webAddress("--console-logout-url <url>", "where users log out if a proxy has logged them in"))
    .addOption(port("--webhook-port <port>", "HTTPS port of the webhooks; 0 for none", 9443))
    .option("--webhook-unix-socket <path>", "serve the webhooks there, too")
    .option("--webhook-secret <name>", "Secret with the webhooks' certificate", "metallb-webhook-cert")
    .option(
      "--cert-service-name <name>",
      "Service through which the API server calls them",
      "metallb-webhook-service",
    )
    .addOption(
      boolean("--disable-cert-rotation", "use the certificate in --cert-dir instead of creating one"),
    )
    .option(
      "--cert-dir <folder>",
      "folder with tls.crt and tls.key for --disable-cert-rotation",
      "/tmp/k8s-webhook-server/serving-certs",
    )
    .addOption(
      flag(
        "--history-file <file>",
        "keep the console's history there; default: in memory",
        "METALLB_HISTORY_FILE",
      ),
    )
    .addOption(
      boolean("--mark-dead-pods", "mark a dead node's Pods as not ready; needs rights over Pods").env(
        "METALLB_MARK_DEAD_PODS",
      ),
    )
    .option("--shadow", "run beside MetalLB: show what would be different, write nothing", false)
    .action((flags, command: Command) =>
      startPart(command, async () => {
        const { options, findings } = controllerStart(flags, version);
        warnOf(command, [...findings, ...withoutEffect(command, process.env)]);
        const { runController } = await import("#controller/mod.ts");
        const running = await runController(options);
        stopOnSignal(() => running.stop());
      }),
    );
}

type Flags = Parameters<typeof shared>[0] &
  Parameters<typeof secureSettings>[0] &
  Parameters<typeof electionSettings>[0] & {
    webhookPort: unknown;
    consolePort?: unknown;
    shadow?: unknown;
    markDeadPods?: unknown;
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
    consolePort: (flags.consolePort as number) || undefined,
    consoleUrl: flags.consoleUrl,
    consoleLogoutUrl: flags.consoleLogoutUrl,
    podName: flags.podName,
    deployment: flags.deployment,
    speakerLabels: flags.mlLabels || undefined,
    historyFile: flags.historyFile || undefined,
    ...(flags.markDeadPods === true && { marksDeadPods: true }),
    isShadow: flags.shadow === true,
    ...(flags.mlSecretName && {
      memberlistSecret: { secretName: flags.mlSecretName, deployment: flags.deployment },
    }),
    ...electionSettings(flags),
    isWebhookOnly: flags.webhookMode === "onlywebhook",
    ...(flags.webhookMode !== "disabled" && { webhooks: { ...webhookOptions(flags, hostname), policy } }),
  };
  return { options, findings };
}

function webhookOptions(flags: Flags, hostname: string) {
  return {
    hostname,
    port: (flags.webhookPort as number) || undefined,
    serviceName: flags.certServiceName ?? "",
    secretName: flags.webhookSecret ?? "",
    unixSocket: flags.webhookUnixSocket,
    certificateDirectory: flags.disableCertRotation ? flags.certDir : undefined,
  };
}
