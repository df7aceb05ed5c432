import type { SandboxStatus } from "#sandbox/mod.ts";
import { listing, table } from "../layout.ts";
import type { Translate } from "./texts.ts";

export function statusText(status: SandboxStatus, translate: Translate): string {
  const { stations, bgpSessions, leaders, hasLan } = status;
  const headings = (["station", "address", "link", "process", "pid", "state", "metrics"] as const).map(
    (name) => translate(`column.${name}`),
  );
  const controllers = stations.flatMap(({ processes }) => processes.filter(({ pod }) => pod)).length;
  const rows = stations.flatMap(({ name, address, cut, processes }) => {
    const link = translate(`link.${hasLan ? (cut ?? "up") : "none"}`);
    const [first, ...others] = processes.map((process) => [
      process.name,
      String(process.pid),
      translate(stateOf(process, controllers)),
      process.metrics ?? "",
    ]);
    return [[name, address, link, ...(first ?? [])], ...others.map((other) => ["", "", "", ...other])];
  });
  const title = translate(hasLan ? "leaders" : "recorded");
  const announced = leaders?.length
    ? `${title}\n${listing(leaders.map(({ address, nodes }) => [address, nodes.join(", ") || translate("nobody")]))}`
    : `${title} ${translate("none")}`;
  return [
    listing([
      ["API", status.api],
      ["KUBECONFIG", status.kubeconfig],
      [translate("console"), status.console],
    ]),
    "",
    table([headings, ...rows]),
    "",
    ...(bgpSessions ? [translate("bgp", { addresses: bgpSessions.join(", ") || translate("none") })] : []),
    leaders ? announced : translate("consoleAway"),
  ].join("\n");
}

type Process = SandboxStatus["stations"][number]["processes"][number];

/** With several controllers it also shows the leader. */
function stateOf({ state, pod, isLeader }: Process, controllers: number) {
  if (pod === undefined || controllers < 2 || state !== "ready") return `state.${state}` as const;
  return isLeader ? "state.leads" : "state.standby";
}
