// @lane quiet
/** Compares the addresses in the speakers' `GET /api/v1/state` with the nodes that answer on the network. */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "bun:test";
import type { AddressRecord, HistoryEntry, SpeakerState } from "#core/cluster/mod.ts";
import { eventually } from "../support/eventually.ts";
import { must } from "../support/run.ts";
import { FailoverEnvironment, lacking } from "./failover/environment.ts";
import { withoutStandIns } from "./support/cluster.ts";
import { bgp, bgpService } from "./support/manifests.ts";

const nodes = ["node1", "node2", "node3"];

describe.skipIf(lacking !== undefined)(
  `the record of addresses${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let env: FailoverEnvironment;
    let token: string;
    let startedAt: number;
    beforeAll(async () => {
      env = await FailoverEnvironment.start(3, withoutStandIns);
      token = await env.cluster.kubectl("config", "view", "--raw", "-o", "jsonpath={.users[0].user.token}");
    }, 90_000);
    beforeEach(async () => {
      await env.untilSettled();
      startedAt = Date.now();
    }, 60_000);
    afterEach(() => env?.cleanUp(), 30_000);
    afterAll(() => env?.stop());

    async function stateOf(node: string): Promise<SpeakerState> {
      const socket = `${env.cluster.stateDirectory}/sockets/speaker-${node}.sock`;
      const header = `Authorization: Bearer ${token}`;
      const argv = ["curl", "-sS", "--fail", "--max-time", "5", "-H", header, "--unix-socket", socket];
      return JSON.parse(await must([...argv, "http://speaker/api/v1/state"])) as SpeakerState;
    }
    const recordOf = async (node: string, address: string): Promise<AddressRecord | undefined> =>
      (await stateOf(node)).addresses?.find((record) => record.address === address);
    const historyOf = async (node: string, address: string): Promise<HistoryEntry[]> =>
      ((await stateOf(node)).history ?? []).filter(
        ({ addresses, at }) => at >= startedAt && addresses.includes(address),
      );
    const statuses = (...more: string[]) =>
      env.cluster.kubectl("get", "servicel2statuses", "-A", "-o", "name", ...more);

    test("no node has the advertised interfaces: no speaker reports the address as announced", async () => {
      const { address, announcer } = await env.serve("interfaces");
      const announced = await recordOf(announcer, address);
      expect(announced).toMatchObject({
        state: "announced",
        interfaces: ["eth0"],
        services: ["default/interfaces"],
      });
      const advertise = (interfaces: string[]) =>
        env.cluster.kubectl(
          ...["patch", "l2advertisement", "-n", "metallb-system", "example", "--type=merge"],
          `--patch=${JSON.stringify({ spec: { interfaces } })}`,
        );
      onTestFinished(() => advertise([]));
      await advertise(["ens18"]);
      const blocked = await eventually("the record has the reason", async () => {
        const records = await Promise.all(nodes.map((node) => recordOf(node, address)));
        const isAnnounced = records.some((record) => record?.state === "announced");
        return !isAnnounced && records.find((record) => record?.state === "blocked");
      });
      expect(blocked.why).toMatchObject({ code: "state.no-such-interface", params: { wanted: "ens18" } });
      expect(await env.lan.answerers(address)).toEqual([]);
      expect(await env.announced(address)).toEqual([]);
      await eventually("its ServiceL2Status is gone", async () => (await statuses()) === "");
      await eventually("it is lost in the history", async () => {
        const entries = (await Promise.all(nodes.map((node) => historyOf(node, address)))).flat();
        return entries.some(({ kind }) => kind === "lost");
      });
      await advertise([]);
      await env.announcer(address);
      await eventually("it is back in the history", async () => {
        const entries = (await Promise.all(nodes.map((node) => historyOf(node, address)))).flat();
        return entries.some(({ kind }) => kind === "returned");
      });
    }, 90_000);

    test("externalTrafficPolicy Local, and the only node with an endpoint fails: one speaker reports the loss", async () => {
      const { address, announcer } = await env.serve("only", { policy: "Local" });
      const others = nodes.filter((node) => node !== announcer);
      // The other speakers know the last announcer from it, and it is written half a second after the announcement.
      await eventually("its ServiceL2Status is written", async () =>
        (await statuses("-l", `metallb.io/service-name=only,metallb.io/node=${announcer}`)).includes("l2-"),
      );
      // Addresses are reused: an earlier test may have had this one.
      const since = Date.now();
      await env.cluster.sandbox("kill", "speaker", announcer);
      const lost = await eventually("the loss is in a history", async () => {
        const entries = (await Promise.all(others.map((node) => historyOf(node, address)))).flat();
        const found = entries.filter(({ at }) => at > since - 1_000);
        return found.length > 0 && found;
      });
      expect(lost).toMatchObject([{ kind: "lost", from: announcer, why: { code: "move.no-successor" } }]);
      await env.startSpeaker(announcer);
      await env.announcer(address);
      await eventually("the return is in a history", async () =>
        (await historyOf(announcer, address)).some(({ kind }) => kind === "returned"),
      );
    }, 90_000);

    test("a takeover is one entry with its duration, and the old fields agree", async () => {
      const names = ["one", "two", "three", "four", "five", "six"];
      for (const name of names) await env.apply(name);
      const served = await Promise.all(names.map((name) => env.serve(name)));
      const { announcer } = served[0] as (typeof served)[number];
      const lost = served.filter((each) => each.announcer === announcer).map(({ address }) => address);
      const since = Date.now();
      await env.cluster.sandbox("kill", "speaker", announcer);
      for (const address of lost) await env.announcer(address, (node) => node !== announcer);
      const others = await Promise.all(nodes.filter((node) => node !== announcer).map(stateOf));
      const entries = others.flatMap(({ history = [] }) =>
        history.filter(({ kind, from, at }) => at >= since && kind === "moved" && from === announcer),
      );
      expect(entries.flatMap(({ addresses }) => [...addresses]).sort()).toEqual(lost.sort());
      expect(entries.length).toBeLessThanOrEqual(2);
      for (const { tookMs, why } of entries) {
        expect(why.code).toBe("move.node-lost");
        expect(tookMs).toBeGreaterThan(0);
      }
      const moves = others.flatMap((state) =>
        state.moves.filter(({ from, at }) => at >= since && from === announcer),
      );
      expect(moves.map(({ address }) => address).sort()).toEqual(lost.sort());
      const announcing = others.flatMap(({ announcements }) => announcements.map(({ address }) => address));
      for (const address of lost) expect(announcing).toContain(address);
    }, 90_000);

    test("over BGP an address is announced once a router was sent its route; until then the record has the reason", async () => {
      onTestFinished(() => env.delete("bgp-demo"));
      await env.cluster.apply(bgp.replace("peerASN: 64501", "peerASN: 64999"));
      await env.cluster.apply(bgpService.replace("app: metallb-demo", "app: demo"));
      const records = async () =>
        (await Promise.all(nodes.map(stateOf))).map(({ addresses = [] }) =>
          addresses.find(({ protocol }) => protocol === "bgp"),
        );
      const waiting = await eventually("every node reports its session's problem", async () => {
        const found = await records();
        return found.every((record) => record?.why.code === "bgp.session-failing") && found;
      });
      for (const record of waiting) {
        expect(record).toMatchObject({ state: "pending", peers: [], services: ["default/bgp-demo"] });
        expect(record?.missingPeers).toMatchObject([{ peer: "router", why: { params: { peer: "router" } } }]);
      }
      await env.cluster.apply(bgp);
      await eventually(
        "every node announces it",
        async () => {
          const found = await records();
          return found.every((record) => record?.state === "announced" && record.peers?.includes("router"));
        },
        60_000,
      );
      const [entry] = (await stateOf("node1")).history?.filter(({ protocol }) => protocol === "bgp") ?? [];
      expect(entry).toMatchObject({ kind: "started", to: "node1", count: 1 });
    }, 90_000);
  },
);
