/** @jsxImportSource hono/jsx */
import { describe, expect, test } from "bun:test";
import type { BgpSessionRow } from "#core/cluster/mod.ts";
import { rendered } from "../../tests/console/rendered.ts";
import { SessionDetails } from "./session_details.tsx";
import { SessionTable } from "./sessions.tsx";

const counts = { opens: 1, updates: 0, notifications: 0, keepalives: 0, routeRefreshes: 0 };
const session: BgpSessionRow = {
  node: "node1",
  peer: "tor",
  address: "10.0.0.1",
  port: 179,
  myASN: 64512,
  state: "Established",
  since: 0,
  prefixesSent: 5,
  prefixesReceived: 0,
  flaps: 0,
  capabilities: [],
};

function show(change: Partial<BgpSessionRow>): string {
  return rendered(<SessionTable sessions={[{ ...session, ...change }]} />, "en", 90_000);
}

describe("SessionDetails", () => {
  test("shows the message log newest first, and only counts above 0", () => {
    const given = {
      ...session,
      messages: { sent: { ...counts, updates: 2 }, received: counts },
      log: [
        { at: 30_000, direction: "sent", text: "OPEN AS 64512", count: 3 },
        { at: 60_000, direction: "received", text: "NOTIFICATION Cease <b>" },
      ],
    } satisfies BgpSessionRow;
    const html = rendered(<SessionDetails session={given} />, "en", 90_000);
    expect(html).toContain("<dt>UPDATE</dt><dd>2 / 0</dd>");
    expect(html).toContain("× 3");
    expect(html).not.toContain("KEEPALIVE");
    expect(html.indexOf("NOTIFICATION Cease &lt;b&gt;")).toBeGreaterThan(0);
    expect(html.indexOf("NOTIFICATION Cease")).toBeLessThan(html.indexOf("OPEN AS 64512"));
  });
});

describe("SessionTable", () => {
  test("has counts by family if the session carries two, and the peer's own name", () => {
    const families = [
      { family: "ipv4" as const, sent: 3, received: 1 },
      { family: "ipv6" as const, sent: 2, received: 0 },
    ];
    const html = show({ families, peerName: "tor-1" });
    expect(html).toContain("IPv4 3 / 1");
    expect(html).toContain("IPv6 2 / 0");
    expect(html).toContain("tor-1");
    expect(show({ families: families.slice(0, 1) })).not.toContain("IPv4");
  });

  test("an unnumbered peer is shown by its interface until its address is known", () => {
    expect(show({ address: "eth0", isWaiting: true, state: "Idle" })).not.toContain("eth0:179");
  });
});
