import { describe, expect, test } from "bun:test";
import { type Client, openConsole, seen } from "#tests/console/client.ts";
import { goodToken } from "#tests/console/fixture_port.ts";
import type { DiagnosticsPort, ProbeOutcome, ProbeQuestion, ProbeResult } from "../ports.ts";

const address = "192.168.1.240";

/** Answers every question with the same outcome. */
class FixtureDiagnostics implements DiagnosticsPort {
  readonly calls: { token: string; question: ProbeQuestion }[] = [];

  constructor(readonly outcome: ProbeOutcome = { ok: false, why: "silent" }) {}

  async probe(token: string, question: ProbeQuestion) {
    this.calls.push({ token, question });
    return this.outcome;
  }

  async otherComponents() {
    return { kubeProxy: "everywhere", hasOldConfig: false } as const;
  }

  async bundle() {
    return new TextEncoder().encode("archive");
  }
}

async function openWith(diagnostics: FixtureDiagnostics, headers = {}): Promise<Client> {
  const client = openConsole(undefined, { diagnostics });
  await client.get(`/login?token=${goodToken}`, headers);
  return client;
}

type Answers = Extract<ProbeResult, { kind: "neighbours" }>["answers"];
const neighbours = (answers: Answers, announcers = ["node2"]): ProbeOutcome => ({
  ok: true,
  result: { kind: "neighbours", answers, announcers, problems: [] },
});
const mac = "02:42:c0:a8:01:02";
const reply = { mac, interface: "eth0", tookMs: 1.2 };

describe("a question to the network", () => {
  test.each<[string, ProbeOutcome, string]>([
    [
      "the announcer",
      neighbours([{ ...reply, node: "node2" }]),
      `${mac} answers, which is the announcer, node2 (on eth0, 1.2 ms)`,
    ],
    ["another node", neighbours([{ ...reply, node: "node3" }]), "That node does not announce the address"],
    ["a host from outside", neighbours([reply]), "which is not a node of this cluster"],
    [
      "two hosts",
      neighbours([
        { ...reply, node: "node2" },
        { ...reply, mac: "02:00:00:00:00:09" },
      ]),
      `Several hosts answer for ${address}`,
    ],
    ["nobody, though it is announced", neighbours([]), "although this node announces it: node2"],
    ["nobody, as the asking node announces it", neighbours([], ["node1"]), "Choose another node"],
    ["nobody, as nobody should", neighbours([], []), "no node announces it on layer 2"],
    [
      "a port",
      { ok: true, result: { kind: "connection", isOpen: true, tookMs: 0.8 } },
      `${address} port 80 accepts a connection from node1 (0.8 ms)`,
    ],
    [
      "a closed port",
      { ok: true, result: { kind: "connection", isOpen: false, tookMs: 1, why: "<ECONNREFUSED>" } },
      `No connection from node1 to ${address} port 80: <ECONNREFUSED>`,
    ],
    ["a speaker that is busy", { ok: false, why: "busy" }, "is asking something else"],
  ])("%s answers: explained", async (_, outcome, sentence) => {
    const diagnostics = new FixtureDiagnostics(outcome);
    const client = await openWith(diagnostics);
    const answer = await client.post("/diagnostics/probe", { node: "node1", address, port: "80" });
    expect(seen(await answer.text())).toContain(sentence);
    expect(diagnostics.calls).toEqual([{ token: goodToken, question: { node: "node1", address, port: 80 } }]);
  });

  test("without a port uses ARP or NDP", async () => {
    const diagnostics = new FixtureDiagnostics();
    const client = await openWith(diagnostics);
    await client.post("/diagnostics/probe", { node: "node1", address, port: "" });
    expect(diagnostics.calls[0]?.question).toEqual({ node: "node1", address });
  });

  test.each([["0"], ["65536"], ["http"]])("port %s is refused", async (port) => {
    const diagnostics = new FixtureDiagnostics();
    const client = await openWith(diagnostics);
    const answer = await client.post("/diagnostics/probe", { node: "node1", address, port });
    expect([answer.status, diagnostics.calls]).toEqual([422, []]);
  });

  test("is refused from another site, and after ten in a row", async () => {
    const diagnostics = new FixtureDiagnostics();
    const client = await openWith(diagnostics);
    const form = { node: "node1", address };
    const foreign = await client.post("/diagnostics/probe", form, { Origin: "https://elsewhere.example" });
    expect([foreign.status, diagnostics.calls]).toEqual([403, []]);
    const statuses: number[] = [];
    for (let each = 0; each < 11; each++) {
      statuses.push((await client.post("/diagnostics/probe", form)).status);
    }
    expect(statuses).toEqual([...Array(10).fill(200), 429]);
    expect(diagnostics.calls).toHaveLength(10);
  });
});

describe("the page", () => {
  test("checks kube-proxy, and has the support bundle", async () => {
    const client = await openWith(new FixtureDiagnostics());
    const text = seen(await (await client.get("/diagnostics")).text());
    expect(text).toContain("Other components");
    expect(text).toContain("Critical kube-proxy It runs in IPVS mode without strictARP");
    const bundle = await client.post("/diagnostics/bundle", {});
    expect(bundle.headers.get("Content-Disposition")).toContain("metallb-bundle.tar.gz");
    expect(await bundle.text()).toBe("archive");
  });
});
