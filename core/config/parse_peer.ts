import { formatDuration, parseDuration } from "#core/duration/mod.ts";
import { type IpAddress, isLinkLocal, parseAddress } from "#core/net/mod.ts";
import { reason } from "#core/reason/mod.ts";
import type { Annotated } from "./annotations/annotation.ts";
import { peerAnnotations } from "./annotations/table.ts";
import type { Report } from "./field_reader.ts";
import { type FieldReader, quote } from "./field_reader.ts";
import { parsePassword } from "./parse_password.ts";
import { parseSelectors } from "./parse_selector.ts";
import { whyNoAddress } from "./range_text.ts";
import type { BgpPeer, ConfigResources, Resource } from "./types.ts";

const asnMax = 0xffff_ffff;
/** RFC 4271 §4.2: the hold time is two octets of seconds; zero, or at least three seconds. */
const holdTimeMaxMs = 65_535_000;

/** `secrets` as in {@link ConfigResources}. */
export function parsePeer(
  spec: FieldReader,
  { metadata }: Resource,
  secrets?: ConfigResources["secrets"],
): BgpPeer {
  const myASN = spec.integer("myASN", 1, asnMax) ?? 0;
  if (!spec.has("myASN")) {
    spec.reject("myASN", "rule.peer-my-asn-missing", { asnMax });
  }
  const peerPort = spec.integer("peerPort", 0, 16_384) || 179;
  const routerID = optionalAddress(spec, "routerID");
  if (routerID && (routerID.family !== "ipv4" || routerID.value === 0n)) {
    spec.reject("routerID", "rule.peer-router-id", { text: spec.text("routerID") });
  }
  const passwordSecret = spec.object("passwordSecret").text("name");
  const password = parsePassword(spec, passwordSecret, secrets);
  const localASN = spec.integer("localASN", 1, asnMax);
  const [bfdProfile, vrf] = [spec.text("bfdProfile"), spec.text("vrf")];
  const enableGracefulRestart = spec.flag("enableGracefulRestart", false);
  const ebgpMultiHop = spec.flag("ebgpMultiHop", false);
  return {
    name: metadata.name,
    myASN,
    ...parsePeerAsn(spec, myASN),
    localASN,
    ...parseTarget(spec),
    peerPort,
    ...parseTimers(spec),
    ...parseConnectTime(spec),
    routerID,
    nodeSelectors: parseSelectors(spec, "nodeSelectors"),
    ...(password && { password }),
    ...(passwordSecret && { passwordSecret }),
    ...(bfdProfile && { bfdProfile }),
    enableGracefulRestart,
    ebgpMultiHop,
    ...(vrf && { vrf }),
    dualStackAddressFamily: spec.flag("dualStackAddressFamily", false),
    ...parsePeerAnnotations(metadata, { enableGracefulRestart, ebgpMultiHop, vrf }, spec.report),
  };
}

function parsePeerAsn(spec: FieldReader, myASN: number): Pick<BgpPeer, "peerASN" | "dynamicASN"> {
  const peerASN = spec.integer("peerASN", 0, asnMax) ?? 0;
  const dynamicASN = spec.text("dynamicASN");
  if (dynamicASN !== "" && dynamicASN !== "internal" && dynamicASN !== "external") {
    spec.reject("dynamicASN", "rule.peer-dynamic-asn", { dynamicASN });
    return {};
  }
  if ((peerASN === 0) === (dynamicASN === "")) {
    const fields = { one: "spec.peerASN", other: "spec.dynamicASN" };
    const sentence = reason(peerASN === 0 ? "rule.neither-set" : "rule.both-set", fields);
    spec.report(spec.at("peerASN"), "peer.asn-or-dynamic", sentence);
  }
  if (peerASN !== 0 && peerASN === myASN && spec.flag("ebgpMultiHop", false)) {
    spec.reject("ebgpMultiHop", "rule.peer-multihop-ibgp", { myASN });
  }
  return { ...(peerASN !== 0 && { peerASN }), ...(dynamicASN !== "" && { dynamicASN }) };
}

/** A link-local address is valid on one link only, so it has a zone: `fe80::1%eth0` (RFC 4007 §11). */
function parseTarget(spec: FieldReader): Pick<BgpPeer, "peerAddress" | "interface" | "sourceAddress"> {
  const [written = "", zone = ""] = spec.text("peerAddress").trim().split(/%(.*)/s);
  const peerAddress = optionalAddress(spec, "peerAddress", written);
  const sourceAddress = optionalAddress(spec, "sourceAddress");
  const device = spec.text("interface") || zone;
  if (peerAddress && isLinkLocal(peerAddress) && zone === "") {
    spec.reject("peerAddress", "rule.peer-no-zone", { written: quote(written), address: written });
  } else if (peerAddress && !isLinkLocal(peerAddress) && zone !== "") {
    spec.reject("peerAddress", "rule.peer-zone", { written: quote(written), zone: quote(`%${zone}`) });
  }
  if ((spec.text("peerAddress") === "") === (spec.text("interface") === "")) {
    const fields = { one: "spec.peerAddress", other: "spec.interface" };
    const sentence = reason(device === "" ? "rule.neither-set" : "rule.both-set", fields);
    spec.report(spec.at("peerAddress"), "peer.address-or-interface", sentence);
  }
  if (peerAddress && sourceAddress && peerAddress.family !== sourceAddress.family) {
    spec.reject("sourceAddress", "rule.peer-source-family", {
      sourceAddress: spec.text("sourceAddress"),
      peerAddress: spec.text("peerAddress"),
    });
  }
  return {
    peerAddress,
    ...(device && { interface: device }),
    sourceAddress,
  };
}

/** If only one of the two is set, the other is a third or three times as long, as in RFC 4271 §10. */
function parseTimers(spec: FieldReader): Pick<BgpPeer, "holdTimeMs" | "keepaliveTimeMs"> {
  const hold = optionalDuration(spec, "holdTime");
  const keepalive = optionalDuration(spec, "keepaliveTime");
  if (hold === undefined && keepalive === undefined) return {};
  const holdTimeMs = hold ?? (keepalive as number) * 3;
  const keepaliveTimeMs = keepalive ?? (hold as number) / 3;
  const seconds = Math.trunc(holdTimeMs / 1000);
  if ((seconds !== 0 && seconds < 3) || holdTimeMs > holdTimeMaxMs) {
    spec.reject(hold === undefined ? "keepaliveTime" : "holdTime", "rule.peer-hold-time", {
      holdTime: formatDuration(holdTimeMs),
    });
  } else if (keepaliveTimeMs > holdTimeMs) {
    spec.reject("keepaliveTime", "rule.peer-keepalive-time", {
      keepaliveTime: formatDuration(keepaliveTimeMs),
      holdTime: formatDuration(holdTimeMs),
    });
  }
  return { holdTimeMs, keepaliveTimeMs };
}

function parseConnectTime(spec: FieldReader): Pick<BgpPeer, "connectTimeMs"> {
  const connectTimeMs = optionalDuration(spec, "connectTime");
  if (spec.has("connectTime") && spec.text("connectTime") === "") {
    spec.reject("connectTime", "rule.peer-duration-malformed");
  }
  if (connectTimeMs === undefined) return {};
  if (connectTimeMs % 1000 !== 0 || connectTimeMs < 1000 || connectTimeMs > 65_535_000) {
    spec.reject("connectTime", "rule.peer-connect-time", { text: spec.text("connectTime") });
  }
  return { connectTimeMs };
}

function optionalAddress(spec: FieldReader, name: string, text = spec.text(name)): IpAddress | undefined {
  if (text === "") return undefined;
  const address = parseAddress(text.trim());
  if (!address) spec.report(spec.at(name), "peer.address-malformed", whyNoAddress(text));
  return address;
}

function optionalDuration(spec: FieldReader, name: string): number | undefined {
  const text = spec.text(name);
  if (text === "") return undefined;
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= 0) return ms;
  spec.reject(name, "rule.peer-duration-malformed-2", { text: quote(text) });
  return undefined;
}

const { connection, ttlSecurity, gracefulShutdown, longLived, acceptRoutes, acceptRoutesLimit } =
  peerAnnotations;

/** Settings at their default are absent. */
function parsePeerAnnotations(
  metadata: Annotated,
  peer: Pick<BgpPeer, "ebgpMultiHop" | "enableGracefulRestart" | "vrf">,
  report: Report,
): Partial<BgpPeer> {
  const mode = connection.check(metadata, "peer", report);
  const isTtlSecured = ttlSecurity.check(metadata, "peer", report);
  if (isTtlSecured && peer.ebgpMultiHop) {
    report(ttlSecurity.path, "peer.ttl-security-multihop", reason("rule.ttl-security-multihop"));
  }
  const gracefulShutdownMs = gracefulShutdown.check(metadata, "peer", report);
  const longLivedMs = longLived.check(metadata, "peer", report);
  if (longLivedMs !== undefined && !peer.enableGracefulRestart) {
    report(longLived.path, "peer.long-lived-without-restart", reason("rule.long-lived-without-restart"));
  }
  const filters = acceptRoutes.check(metadata, "peer", report);
  const limit = acceptRoutesLimit.check(metadata, "peer", report);
  if (filters && peer.vrf)
    report(acceptRoutes.path, "peer.accept-routes-vrf", reason("rule.accept-routes-vrf"));
  return {
    routeImport: filters && { filters, limit },
    ...(mode !== "active" && { connection: mode }),
    ...(isTtlSecured && { isTtlSecured }),
    ...(gracefulShutdownMs && { gracefulShutdownMs }),
    ...(longLivedMs !== undefined && { longLivedStaleSeconds: Math.floor(longLivedMs / 1000) }),
  };
}
