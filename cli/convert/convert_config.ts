import { textsOf } from "#core/config/mod.ts";
import { isRecord, valueText } from "#core/schema/mod.ts";
import {
  type AddNote,
  advertisementFields,
  type ConversionNote,
  convertFields,
  isAbsent,
  type OldObject,
  objects,
  peerFields,
  poolFields,
  profileFields,
  requirementFields,
  sectionNames,
  selectorFields,
} from "./fields.ts";
import { renamed } from "./names.ts";

/** A custom resource, ready for `kubectl apply`. */
export interface Manifest {
  readonly apiVersion: "metallb.io/v1beta1" | "metallb.io/v1beta2";
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: Readonly<Record<string, unknown>>;
}

export interface Conversion {
  /** Peers, pools, BGP and layer 2 advertisements, BFD profiles, communities: the order of configmaptocrs. */
  readonly manifests: readonly Manifest[];
  readonly notes: readonly ConversionNote[];
}

/** The old format's default. */
const standardHoldTime = "90s";

/** MetalLB's configuration from before 0.13 as custom resources, with the names that its own converter (configmaptocrs) gives. */
export function convertConfig(config: OldObject, namespace: string): Conversion {
  const notes: ConversionNote[] = [];
  const report: AddNote = (path, code, values = {}) => notes.push({ path, code, values });
  for (const name of Object.keys(config)) {
    if (!sectionNames.some((known) => known === name)) {
      report(name, "field-unknown", { known: sectionNames.join(", ") });
    }
  }
  const named = (kind: string, name: string, spec: Manifest["spec"]): Manifest => ({
    apiVersion: kind === "BGPPeer" ? "metallb.io/v1beta2" : "metallb.io/v1beta1",
    kind,
    metadata: { name, namespace },
    spec,
  });

  const profiles = namedObjects(config, "bfd-profiles", "profile", report);
  const newProfiles = new Map(profiles.map(({ old, name }) => [old, name]));
  const peers = objects(config.peers, "peers", report).map(({ source, path }) =>
    peerSpec(source, path, newProfiles, report),
  );
  const pools = namedObjects(config, "address-pools", "pool", report).map((pool) => ({
    name: pool.name,
    spec: convertFields(pool.source, poolFields, pool.path, report),
    ...announcements(pool.source, pool.path, report),
  }));
  const overBgp = pools.flatMap(({ name, bgp }) => bgp.map((spec) => ({ ...spec, ipAddressPools: [name] })));
  if (overBgp.length > 0 && peers.length === 0) report("peers", "no-peers");
  const overLayer2 = pools.filter(({ isLayer2 }) => isLayer2);
  const aliases = communities(config["bgp-communities"], report);
  const manifests = [
    ...peers.map((spec, index) => named("BGPPeer", `peer${index + 1}`, spec)),
    ...pools.map(({ name, spec }) => named("IPAddressPool", name, spec)),
    ...overBgp.map((spec, index) => named("BGPAdvertisement", `bgpadvertisement${index + 1}`, spec)),
    ...overLayer2.map(({ name }, index) =>
      named("L2Advertisement", `l2advertisement${index + 1}`, { ipAddressPools: [name] }),
    ),
    ...profiles.map(({ name, source, path }) =>
      named("BFDProfile", name, convertFields(source, profileFields, path, report)),
    ),
    ...(aliases.length > 0 ? [named("Community", "communities", { communities: aliases })] : []),
  ];
  return { manifests, notes };
}

interface Named {
  readonly old: string;
  readonly name: string;
  readonly source: OldObject;
  readonly path: string;
}

/** The mappings of a section that have a name, with their new names. */
function namedObjects(
  config: OldObject,
  section: "address-pools" | "bfd-profiles",
  kind: "pool" | "profile",
  report: AddNote,
): Named[] {
  const first = new Map<string, string>();
  const found = objects(config[section], section, report).flatMap(({ source, path }) => {
    const old = typeof source.name === "string" ? source.name : "";
    const earlier = first.get(old);
    if (old === "") report(`${path}.name`, "name-missing");
    else if (earlier !== undefined) report(`${path}.name`, "name-duplicate", { name: old, first: earlier });
    else {
      first.set(old, path);
      return [{ old, source, path }];
    }
    return [];
  });
  const names = renamed([...first.keys()], kind);
  return found.map((each) => {
    const name = names.get(each.old) ?? each.old;
    if (name !== each.old) report(`${each.path}.name`, `${kind}-renamed`, { old: each.old, name });
    return { ...each, name };
  });
}

function peerSpec(source: OldObject, path: string, profiles: ReadonlyMap<string, string>, report: AddNote) {
  const converted = convertFields(source, peerFields, path, report);
  const nodeSelectors = objects(source["node-selectors"], `${path}.node-selectors`, report).map((each) =>
    selector(each.source, each.path, report),
  );
  if (converted.password !== undefined) report(`${path}.password`, "password-plain");
  const { peerPort, bfdProfile, holdTime, ...others } = converted;
  return {
    ...others,
    // 0 meant the standard port.
    peerPort: peerPort || undefined,
    holdTime: isAbsent(source["hold-time"]) ? standardHoldTime : holdTime,
    ...(nodeSelectors.length > 0 && { nodeSelectors }),
    ...(typeof bfdProfile === "string" && { bfdProfile: profiles.get(bfdProfile) ?? bfdProfile }),
  };
}

function selector(source: OldObject, path: string, report: AddNote) {
  convertFields(source, selectorFields, path, report);
  const matchLabels = textMap(source["match-labels"], `${path}.match-labels`, report);
  const at = `${path}.match-expressions`;
  const matchExpressions = objects(source["match-expressions"], at, report).map((each) =>
    convertFields(each.source, requirementFields, each.path, report),
  );
  return {
    ...(Object.keys(matchLabels).length > 0 && { matchLabels }),
    ...(matchExpressions.length > 0 && { matchExpressions }),
  };
}

/** How the pool was announced: by layer 2, or by BGPAdvertisements. Without any, an empty one is the default. */
function announcements(source: OldObject, path: string, report: AddNote) {
  const at = `${path}.bgp-advertisements`;
  const advertisements = objects(source["bgp-advertisements"], at, report);
  const { protocol } = source;
  if (protocol === "bgp") {
    const specs = advertisements.map((each) =>
      convertFields(each.source, advertisementFields, each.path, report),
    );
    return { isLayer2: false, bgp: specs.length > 0 ? specs : [{}] };
  }
  if (protocol !== "layer2") {
    if (isAbsent(protocol)) report(`${path}.protocol`, "protocol-missing");
    else report(`${path}.protocol`, "protocol-unknown", { found: valueText(protocol) });
  }
  if (advertisements.length > 0) report(at, "advertisements-of-layer2");
  return { isLayer2: protocol === "layer2", bgp: [] };
}

/** Sorted by name, so that equal configurations give equal texts. */
function communities(raw: unknown, report: AddNote): { name: string; value: string }[] {
  const aliases = Object.entries(textMap(raw, "bgp-communities", report));
  return aliases.map(([name, value]) => ({ name, value })).sort((a, b) => (a.name < b.name ? -1 : 1));
}

function textMap(raw: unknown, path: string, report: AddNote): Record<string, string> {
  if (isAbsent(raw)) return {};
  if (!isRecord(raw)) {
    report(path, "malformed", { found: JSON.stringify(raw), wanted: "a mapping" });
    return {};
  }
  for (const [name, value] of Object.entries(raw))
    if (typeof value !== "string")
      report(`${path}.${name}`, "malformed", { found: JSON.stringify(value), wanted: "a text" });
  return textsOf(raw);
}
