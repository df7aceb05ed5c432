import { controllerCommand } from "../../parts/controller.ts";
import { speakerCommand } from "../../parts/speaker.ts";
import type { UpgradeFacts } from "./facts.ts";
import { type Finding, finding } from "./finding.ts";
import { type Installed, partsToReplace, setting, titleOf, type Workload } from "./workload.ts";

const releaseAnnotation = "meta.helm.sh/release-name";
/** The newest MetalLB whose speakers have run beside ours. */
const newestTested = "0.16.2";
const sidecarNames = ["frr", "reloader", "frr-metrics"];

/** The installed MetalLB: version, mode, and how it was installed. */
export function* checkInstallation(facts: UpgradeFacts, installed: Installed): Generator<Finding> {
  const { namespace } = facts;
  const { controller, speaker } = installed;
  if (!controller && !speaker) {
    if (!facts.deployments || !facts.daemonSets) return;
    const elsewhere = installed.all.find(({ podLabels }) => isMetallb(podLabels))?.namespace;
    if (elsewhere === undefined || elsewhere === namespace) yield finding("metallb.absent", { namespace });
    else yield finding("metallb.elsewhere", { namespace, elsewhere });
    return;
  }
  const release = releaseOf(controller) ?? releaseOf(speaker);
  const sidecars = (speaker?.containers ?? [])
    .map(({ name }) => name)
    .filter((name) => sidecarNames.includes(name));
  yield finding("metallb.version", {
    version: versionOf(speaker ?? controller),
    mode: modeOf(installed),
    controller: controller ? `${controller.kind} ${controller.name}` : "-",
    speaker: speaker ? `${speaker.kind} ${speaker.name}` : "-",
  });
  yield* checkTested(installed);
  const replaced = (["controller", "speaker"] as const).filter((part) => installed[part]?.main?.isOurs);
  const image = replaced[0] && installed[replaced[0]]?.main?.image;
  if (image !== undefined) yield finding("metallb.ours", { parts: replaced.join(", "), image });
  if (needsConversion(facts)) yield finding("metallb.config-map", { namespace });
  if (release !== undefined) yield finding("metallb.helm", { release });
  if (sidecars.length > 0) yield finding("metallb.sidecars", { sidecars: sidecars.join(", ") });
}

/** Even a patch release may change the protocol: 0.16.2 changed memberlist's key. */
function checkTested(installed: Installed): Finding[] {
  const versions = new Set(partsToReplace(installed).map(({ workload }) => versionOf(workload)));
  return [...versions].flatMap((version) => {
    const values = { version, tested: newestTested };
    const [, number] = version.match(/^v?(\d+\.\d+\.\d+)/) ?? [];
    if (number === undefined) return finding("metallb.unversioned", values);
    return Bun.semver.order(number, newestTested) > 0 ? finding("metallb.untested", values) : [];
  });
}

/** The BGP implementation: `native` unless METALLB_BGP_TYPE names another. */
export function modeOf({ speaker }: Installed): string {
  return speaker?.main?.variables.get("METALLB_BGP_TYPE") || "native";
}

export function releaseOf(workload: Workload | undefined): string | undefined {
  return workload?.annotations[releaseAnnotation];
}

/** The Secret with memberlist's key, by the controller's flag. */
export function ringSecretName({ controller }: Installed): string | undefined {
  return setting(controller, "ml-secret-name", "METALLB_ML_SECRET_NAME") || undefined;
}

export function isMetallb(labels: Readonly<Record<string, string>>): boolean {
  return labels.app === "metallb" || labels["app.kubernetes.io/name"] === "metallb";
}

function versionOf(workload: Workload | undefined): string {
  const image = workload?.main?.image ?? "";
  const [, tag] = image.match(/:([\w.-]+)(?:@|$)/) ?? [];
  return tag ?? (image.includes("@") ? image.slice(image.indexOf("@") + 1) : "?");
}

function needsConversion({ configMaps, configuration, unreadKinds }: UpgradeFacts): boolean {
  const data = configMaps.get("config")?.data;
  const isEmpty = Object.values(configuration).every((objects) => objects.length === 0);
  return data?.config !== undefined && isEmpty && unreadKinds.size === 0;
}

/** Flags and variables of MetalLB's own manifests and chart, which need no action; undefined: any value. */
const usual: Readonly<Record<string, readonly string[] | undefined>> = {
  // checkPorts reports it.
  port: undefined,
  "health-probe-port": ["17472"],
  "log-level": ["info"],
  "tls-min-version": ["VersionTLS12", "VersionTLS13"],
  "webhook-mode": ["enabled"],
  METALLB_NODE_NAME: undefined,
  METALLB_POD_NAME: undefined,
  METALLB_HOST: undefined,
  METALLB_DEPLOYMENT: undefined,
  METALLB_ML_BIND_ADDR: undefined,
  METALLB_ML_BIND_PORT: ["7946"],
  METALLB_ML_LABELS: undefined,
  METALLB_ML_SECRET_NAME: undefined,
  METALLB_ML_SECRET_KEY_PATH: undefined,
  METALLB_BGP_TYPE: undefined,
  METALLB_BGP_DEBOUNCE_TIMEOUT: ["3000"],
  FRR_CONFIG_FILE: undefined,
  FRR_RELOADER_PID_FILE: undefined,
  FRR_LOGGING_LEVEL: ["informational"],
  FRRK8S_NAMESPACE: undefined,
  // checkRing reports them.
  "ml-bindport": undefined,
  "ml-labels": undefined,
};

/** Flags and variables that users have set, and whether our own command line has them. */
export function checkFlags(installed: Installed): Finding[] {
  return partsToReplace(installed).flatMap(({ part, workload }) => {
    const found = checkPart(part, workload);
    return found.length > 0 ? found : [finding("flag.ok", { part })];
  });
}

function checkPart(part: "controller" | "speaker", workload: Workload): Finding[] {
  if (!workload.main) return [];
  const { options } = part === "controller" ? controllerCommand("") : speakerCommand("");
  const { flags, variables } = workload.main;
  const ofMetallb = [...variables].filter(([name]) => /^(METALLB|FRR)/.test(name));
  return [...flags, ...ofMetallb].flatMap(([name, value = ""]) => {
    const given = `${flags.has(name) ? "--" : ""}${name}=${value}`;
    if (name in usual && (usual[name]?.includes(value) ?? true)) return [];
    if (name === "frrk8s-secret-passthrough" && value !== "false")
      return [finding("flag.secret-passthrough", { part, given, namespace: workload.namespace })];
    const option = options.find(({ long, envVar }) => long === `--${name}` || envVar === name);
    if (option) return [finding(option.hidden ? "flag.without-effect" : "flag.carry", { part, given })];
    // An unknown variable does no harm.
    return name === name.toUpperCase() ? [] : [finding("flag.unknown", { part, given })];
  });
}

/** Ports that our speaker uses on every node. */
const needed: readonly (readonly [number, string])[] = [
  [7472, "/metrics"],
  [17_472, "/readyz"],
  [7946, "memberlist"],
  [7947, "UDP ring"],
];
const ringPort = 7947;
/** From 0.16 on metrics are served over HTTPS, at this port. */
const securePort = "9120";

/** Ports that change, and ports that another workload uses. */
export function* checkPorts(installed: Installed): Generator<Finding> {
  const { controller, speaker, all } = installed;
  for (const { part, workload } of partsToReplace(installed)) {
    const old = setting(workload, "port") ?? securePort;
    if (old === "0") yield finding("port.metrics-off", { part });
    else if (old !== "7472") yield finding("port.metrics", { part, old });
  }
  for (const other of all.filter((workload) => workload !== speaker && workload !== controller)) {
    const held = new Set(other.containers.flatMap(({ hostPorts }) => hostPorts));
    for (const [port, use] of needed)
      if (held.has(port)) yield finding("port.taken", { workload: titleOf(other), port, use });
  }
  if (speaker) yield finding("port.ring", { port: ringPort });
}

/** The labels of speakers in our manifests and our chart. */
const knownLabels =
  /^(app=metallb,component=speaker|app\.kubernetes\.io\/name=[\w.-]+,app\.kubernetes\.io\/component=speaker)$/;
/** Enough to hand addresses over and to leave memberlist. */
const graceEnoughSeconds = 5;
const standardPort = "7946";

/** Whether old and new speakers find each other while nodes are replaced one by one. */
export function* checkRing(facts: UpgradeFacts, installed: Installed): Generator<Finding> {
  const { speaker } = installed;
  if (!speaker?.main) return;
  const { variables, flags } = speaker.main;
  const labels = setting(speaker, "ml-labels", "METALLB_ML_LABELS") ?? "";
  const hasAddress = flags.has("ml-bindaddr") || variables.has("METALLB_ML_BIND_ADDR");
  const { graceSeconds: seconds = Infinity } = speaker;
  if (seconds < graceEnoughSeconds) yield finding("ring.grace", { seconds });
  if (!hasAddress || labels === "") return yield finding("ring.off");
  const port = setting(speaker, "ml-bindport", "METALLB_ML_BIND_PORT") ?? standardPort;
  const missing = missingKey(facts, installed);
  if (checkTested(installed).length === 0)
    yield finding(missing ? "ring.mixed-plain" : "ring.mixed", { port });
  if (missing) yield finding("ring.plain", { missing });
  if (port !== standardPort) yield finding("flag.carry", { part: "speaker", given: `--ml-bindport=${port}` });
  if (!knownLabels.test(labels)) yield finding("ring.labels", { labels });
  if (facts.configMaps.has("metallb-memberlist-config")) yield finding("ring.settings");
}

/** What memberlist lacks to be encrypted; undefined: nothing, or the Secret may not be read. */
function missingKey({ ringSecret }: UpgradeFacts, installed: Installed): string | undefined {
  const keyPath = setting(installed.speaker, "ml-secret-key-path", "METALLB_ML_SECRET_KEY_PATH");
  if (!keyPath) return "METALLB_ML_SECRET_KEY_PATH";
  if (ringSecret === undefined) return undefined;
  const name = ringSecretName(installed) ?? "memberlist";
  const data = ringSecret?.data ?? {};
  if (ringSecret === null) return `Secret ${name}`;
  return data.secretkey ? undefined : `secretkey (Secret ${name})`;
}
