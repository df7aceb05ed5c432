/** Builders of objects and reports for tests. Each has valid defaults that its argument overrides. */
import type { Resource } from "#core/config/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import { addressTexts, view } from "#core/ipam/testing/mod.ts";
import type { BgpSessionRow, SpeakerFactsState, SpeakerState } from "../shapes/mod.ts";

export function speakerState(parts: Partial<SpeakerState> = {}): SpeakerState {
  return {
    version: 1,
    node: "node1",
    pod: "speaker-1",
    build: "0.1.0",
    startedAt: 0,
    recordOnly: false,
    announcements: [],
    routes: [],
    sessions: [],
    members: [],
    moves: [],
    issues: [],
    ...parts,
  };
}

export function session(parts: Partial<BgpSessionRow> = {}): BgpSessionRow {
  return {
    node: "node1",
    peer: "tor",
    address: "192.0.2.254",
    port: 179,
    myASN: 64512,
    state: "Established",
    since: 0,
    prefixesSent: 0,
    prefixesReceived: 0,
    flaps: 0,
    capabilities: [],
    ...parts,
  };
}

export function announcement(address: string, since = 1): SpeakerState["announcements"][number] {
  const interfaces = [{ name: "eth0", mac: "02:00:00:00:00:01" }];
  return {
    address,
    services: ["default/web"],
    protocol: "layer2",
    interfaces,
    since,
    requests: 0,
    responses: 0,
    gratuitous: 0,
  };
}

/** The facts of a healthy node with these interfaces. */
export function facts(...names: string[]): SpeakerFactsState {
  const interfaces = names.map((name) => ({ name, connected: [] }));
  return { interfaces, isTruncated: false, stableSince: 0, flaps: 0, isAnswering: true };
}

export function serviceOf(parts: Partial<ServiceView> = {}): ServiceView & { resourceVersion: string } {
  const ports = [{ name: "", protocol: "TCP", port: 80 }];
  return {
    resourceVersion: "1",
    ...view("web", { uid: "u1", clusterIPs: addressTexts("10.96.0.10"), selector: {}, ports, ...parts }),
  };
}

export function configOf(
  kind: string,
  name: string,
  spec: unknown,
  status?: unknown,
): Resource & { apiVersion: string; metadata: { uid: string }; status: unknown } {
  return {
    apiVersion: "metallb.io/v1beta1",
    kind,
    metadata: { name, namespace: "metallb-system", uid: `uid-${name}` },
    spec,
    status,
  };
}
