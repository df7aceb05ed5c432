import { takeover } from "#controller/mod.ts";
import { type Config, lint, parseConfig, type Resource } from "#core/config/mod.ts";
import { isRecord } from "#core/schema/mod.ts";
import { namespaceView } from "#k8s/mod.ts";
import type { UpgradeFacts } from "./facts.ts";
import { type Finding, finding, named } from "./finding.ts";
import { modeOf } from "./installation.ts";
import { type Installed, setting } from "./workload.ts";

/** Validates the cluster's objects and Services with the code of controller and speakers. */
export function* checkConfiguration(facts: UpgradeFacts, installed: Installed): Generator<Finding> {
  const { unreadKinds, configuration, nodes } = facts;
  if (unreadKinds.size > 0) return yield finding("config.unread", { kinds: [...unreadKinds].join(", ") });
  const { config, issues } = parseConfig({ ...configuration, ...(nodes && nodes.length > 0 && { nodes }) });
  const count = Object.values(configuration).reduce((sum, objects) => sum + objects.length, 0);
  const rejected = new Set(issues.map(({ kind, name }) => `${kind} ${name}`));
  if (count > rejected.size) yield finding("config.ok", { count: count - rejected.size });
  for (const { kind, name, path, message, why } of issues) {
    const object = why ? `${kind} ${name}: ${path}` : `${kind} ${name}`;
    yield finding("config.rejected", { object, message: why ?? message });
  }
  for (const { kind, name, why } of lint(config, { nodes }))
    yield finding("config.warned", { object: `${kind} ${name}`, message: why });
  yield* checkBgp(config, facts, installed);
  yield* checkServices(config, facts, installed);
}

/** Fields of BGPPeer that only some modes of MetalLB support. */
const features = [
  "bfdProfile",
  "vrf",
  "interface",
  "dynamicASN",
  "localASN",
  "enableGracefulRestart",
  "ebgpMultiHop",
  "connectTime",
  "keepaliveTime",
  "password",
  "passwordSecret",
  "sourceAddress",
  "dualStackAddressFamily",
];

function* checkBgp(
  config: Config,
  { configuration }: UpgradeFacts,
  installed: Installed,
): Generator<Finding> {
  const { peers } = configuration;
  const usersOf = (fields: readonly string[]): string[] =>
    peers.flatMap(({ metadata, spec }) =>
      isRecord(spec) && fields.some((field) => isUsed(spec[field])) ? metadata.name : [],
    );
  const hasUser = (field: string): boolean => usersOf([field]).length > 0;
  const used = features.filter(hasUser).join(", ");
  if (used) yield finding("bgp.features", { count: peers.length, features: used });
  else if (peers.length > 0) yield finding("bgp.plain", { count: peers.length });
  const fields = passedOver.filter(hasUser).join(", ");
  if (fields && modeOf(installed).startsWith("frr-k8s"))
    yield finding("bgp.obeyed", { names: named(usersOf(passedOver)), fields });
  if (modeOf(installed).startsWith("frr-k8s")) {
    if (peers.length > 0) yield finding("frr.metrics");
    if (hasUser("bfdProfile")) yield finding("frr.bfd");
  }
  const hasInternal = config.peers.some(
    ({ myASN, peerASN, dynamicASN }) => myASN === peerASN || dynamicASN === "internal",
  );
  const isNative = modeOf(installed) === "native";
  // Ours sends another LOCAL_PREF than this mode: native for an unset one, FRR for an explicit 0.
  const changed = config.bgpAdvertisements
    .filter(({ localPref }) => localPref === (isNative ? undefined : 0))
    .map(({ name }) => name);
  const untimed = config.peers.filter(({ holdTimeMs }) => holdTimeMs === 0).map(({ name }) => name);
  if (hasInternal && changed.length > 0)
    yield finding(isNative ? "bgp.local-pref" : "bgp.local-pref-zero", { names: named(changed) });
  if (untimed.length > 0) yield finding("bgp.no-timers", { names: named(untimed) });
}

/** Accepted by frr-k8s and without effect there. */
const passedOver = ["sourceAddress", "localASN"];

function isUsed(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.values(value).some(isUsed);
  return value !== undefined && value !== null && value !== "" && value !== false && value !== "0s";
}

function* checkServices(config: Config, facts: UpgradeFacts, installed: Installed): Generator<Finding> {
  const { services, configuration } = facts;
  if (!services) return;
  const loadBalancerClass = setting(installed.controller, "lb-class") ?? "";
  const accepted = new Set(config.pools.map(({ name }) => name));
  const present = configuration.pools.map(({ metadata }: Resource) => metadata.name);
  const { services: count, changes } = takeover({
    services,
    namespaces: (facts.namespaces ?? []).map(namespaceView),
    config,
    heldPools: new Set(present.filter((name) => !accepted.has(name))),
    loadBalancerClass,
  });
  const moved = changes.filter(({ kind }) => kind === "moves" || kind === "loses");
  const records = changes.filter(({ kind }) => kind === "records").length;
  const legacy = services.filter(({ annotations }) =>
    Object.keys(annotations).some((name) => name.startsWith("metallb.universe.tf/")),
  ).length;
  const ofOthers = services.filter(
    (view) => view.type === "LoadBalancer" && (view.loadBalancerClass ?? "") !== loadBalancerClass,
  );
  const classes = [...new Set(ofOthers.map((view) => view.loadBalancerClass ?? "-"))].sort();
  if (moved.length === 0) yield finding("service.ok", { count });
  for (const { service, kind, has, wants, why = "" } of changes) {
    const values = { service, has: has.addresses.join(", "), wants: wants.addresses.join(", "), why };
    if (kind !== "records") yield finding(`service.${kind}`, values);
  }
  if (records > 0) yield finding("service.records", { count: records });
  if (legacy > 0) yield finding("service.legacy", { count: legacy });
  if (ofOthers.length > 0)
    yield finding("service.class", { count: ofOthers.length, classes: classes.join(", ") });
}
