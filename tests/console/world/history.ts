import { reason } from "#core/reason/mod.ts";
import type { HistoryKind, HistoryRow } from "#core/report/mod.ts";
import type { World } from "./types.ts";

const minuteMs = 60_000;

/** One entry of each kind, some about the first Service. */
export function madeUpHistory({ now, services }: World): (HistoryRow & { key: string })[] {
  const [first] = services;
  const web = { is: "service", name: first ? `${first.namespace}/${first.name}` : "shop/web" } as const;
  const address = { is: "address", name: first?.addresses[0] ?? "192.0.2.1" } as const;
  const node = (name: string) => ({ is: "node", name }) as const;
  const entry = (kind: HistoryKind, ago: number, more: Partial<HistoryRow>) => {
    const at = now - ago * minuteMs;
    return { key: `${kind} ${ago}`, kind, at, startedAt: at, count: 1, subjects: [], ...more };
  };
  const why = reason("announce.speaker-absent", { node: "node3" });
  return [
    entry("moved", 2, {
      subjects: [address, web],
      from: "node3",
      to: ["node1", "node2"],
      why,
      count: 1_121,
      tookMs: 910,
    }),
    entry("speaker-silent", 3, { subjects: [node("node3")], text: "connection refused" }),
    entry("session-down", 9, {
      subjects: [{ is: "peer", name: "node2/router" }, node("node2")],
      text: "NOTIFICATION received: Cease, Administrative Shutdown",
      upSince: now - 2_000 * minuteMs,
    }),
    entry("session-up", 8, { subjects: [{ is: "peer", name: "node2/router" }, node("node2")] }),
    entry("changed", 30, {
      subjects: [{ is: "object", name: "IPAddressPool/first-pool" }],
      user: "anna@example.com",
    }),
    entry("allocated", 70, { subjects: [web, address, { is: "pool", name: "first-pool" }] }),
    entry("conflict", 90, {
      subjects: [address, web, node("node1")],
      from: "02:42:ac:11:00:09",
      to: ["node1"],
    }),
  ];
}
