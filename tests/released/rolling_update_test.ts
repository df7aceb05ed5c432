// @lane quiet
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { KubeObject } from "#k8s/mod.ts";
import { ArpProber } from "../e2e/support/arp_prober.ts";
import { missing, TestCluster } from "../e2e/support/cluster.ts";
import { ClusterLan } from "../e2e/support/lan.ts";
import { firstPool, l2Advertisement } from "../e2e/support/manifests.ts";
import { addressOf, createService } from "../e2e/support/services.ts";
import { eventually } from "../support/eventually.ts";
import { MixedCluster, type Version, waitMs } from "./mixed_cluster.ts";
import { checkOutRelease, missingHistory, previousRelease } from "./release.ts";

const lacking = missing() ?? missingHistory();
const nodes = ["node1", "node2", "node3"];
const probeEveryMs = 20;
setDefaultTimeout(150_000);

let tree: string;
let mixed: MixedCluster;
/** By Service, as first assigned. */
const addresses = new Map<string, string>();

describe.skipIf(lacking !== undefined)(
  `beside the previous release${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    beforeAll(async () => {
      tree = await checkOutRelease(previousRelease);
      mixed = await MixedCluster.start(tree, ["--controllers", "2", "--data", join(tree, "data.db")]);
      await mixed.cluster.apply(`${firstPool}---${l2Advertisement}`);
      for (let index = 0; index < 7; index++) await addService(`first-${index}`);
    });

    afterAll(async () => {
      await mixed?.cluster.stop();
      if (tree) rmSync(tree, { recursive: true });
    });

    /** Speakers stay one ring, elect the same nodes and answer every ARP request. */
    async function replaceSpeakers(version: Version): Promise<void> {
      const before = await untilSettled();
      expect(new Set(before.values())).toEqual(new Set(nodes));
      await using prober = proberIn(mixed.cluster);
      const { sent, lost } = await prober.during([...addresses.values()], async () => {
        for (const node of nodes) {
          await mixed.replaceSpeaker(node, version);
          await untilSettled(before);
        }
      });
      expect(sent).toBeGreaterThan(0);
      expect(lost, lost[0] && mixed.logAround(lost[0].atMs)).toEqual([]);
    }

    /** Controllers pass the Lease on, change no address and give none twice. */
    async function replaceControllers(version: Version): Promise<void> {
      await mixed.replace("controller", (await controllerPods()).standby, version);
      await addService(`${version}-standby`);
      const { leader } = await controllerPods();
      await Promise.all([mixed.replace("controller", leader, version), addService(`${version}-leader`)]);
      await controllerPods();
      expect((await mixed.running("controller")).map((one) => one.version)).toEqual([version, version]);
      await untilSettled();
      for (const [name, address] of addresses) expect(await addressOf(mixed.client, name)).toBe(address);
      expect(new Set(addresses.values()).size).toBe(addresses.size);
    }

    /** Speakers of both versions find a crash by the ring, and take over. */
    async function crashSpeaker(): Promise<void> {
      await mixed.replaceSpeaker("node1", "today");
      await untilSettled();
      await mixed.cluster.control({ verb: "kill", part: "speaker", node: "node3" });
      for (const node of ["node1", "node2"]) {
        const hasVerdict = async (): Promise<boolean> =>
          (await stateOf(node)).members.some(
            (one) => one.node === "node3" && one.state === "dead" && one.by === "ring",
          );
        await eventually(`${node} knows of the crash`, hasVerdict, waitMs);
      }
      await using prober = proberIn(mixed.cluster);
      await prober.untilAnswered([...addresses.values()]);
    }

    /** Today's sandbox continues with the data file of the release's sandbox. */
    async function replaceSandbox(): Promise<void> {
      const before = await usersObjects(mixed.cluster);
      expect(before.length).toBeGreaterThan(addresses.size);
      await mixed.cluster.stop();
      const cluster = await TestCluster.start({ flags: ["--data", join(tree, "data.db")] });
      try {
        await using prober = proberIn(cluster);
        await prober.untilAnswered([...addresses.values()]);
        expect(await usersObjects(cluster)).toMatchObject(before);
      } finally {
        await cluster.stop();
      }
    }

    test("a cluster keeps its addresses through an update, a rollback, a crash and a new sandbox", async () => {
      for (const version of ["today", "released"] as const) {
        await replaceSpeakers(version);
        await replaceControllers(version);
      }
      await crashSpeaker();
      await replaceSandbox();
    }, 600_000);
  },
);

async function addService(name: string): Promise<void> {
  await createService(mixed.client, name, nodes);
  addresses.set(name, await addressOf(mixed.client, name));
}

function proberIn(cluster: TestCluster): ArpProber {
  return new ArpProber(new ClusterLan(cluster).station("client").namespace, probeEveryMs);
}

interface SpeakerState {
  members: { node: string; state: string; by?: string }[];
  announcements: { address: string }[];
  safeMode?: object[];
}

/** Waits until the ring is whole, each address has one announcer, and the controller agrees. Returns them by address. */
function untilSettled(expected?: Map<string, string>): Promise<Map<string, string>> {
  const look = async (): Promise<Map<string, string>> => {
    const announced: [string, string][] = [];
    for (const node of nodes) {
      const { members, announcements, safeMode } = await stateOf(node);
      expect(safeMode).toBeUndefined();
      const others = members.filter((member) => member.node !== node);
      const states = others.map(({ state, by }) => `${state} by ${by}`);
      expect(states, `as ${node} sees the others`).toEqual(["alive by ring", "alive by ring"]);
      for (const { address } of announcements) announced.push([address, node]);
    }
    expect(announced.map(([address]) => address).sort()).toEqual([...addresses.values()].sort());
    const announcers = new Map(announced);
    if (expected) expect(announcers).toEqual(expected);
    const { leaders = [] } = await mixed.cluster.status();
    const shown = new Map(
      leaders.flatMap((row) => (row.nodes.length > 0 ? [[row.address, row.nodes.join()]] : [])),
    );
    expect(shown).toEqual(announcers);
    return announcers;
  };
  return eventually("speakers and controller agree", look, waitMs, 200);
}

function controllerPods(): Promise<{ leader: string; standby: string }> {
  return eventually(
    "one of two controllers leads",
    async () => {
      const controllers = await mixed.running("controller");
      const [leader, standby] = [true, false].map(
        (leads) => controllers.find((one) => one.isLeader === leads)?.pod,
      );
      return leader !== undefined && standby !== undefined && { leader, standby };
    },
    waitMs,
    200,
  );
}

async function stateOf(node: string): Promise<SpeakerState> {
  return (await (await mixed.cluster.get(`speaker-${node}`, "/api/v1/state")).json()) as SpeakerState;
}

async function usersObjects(cluster: TestCluster): Promise<object[]> {
  const { items } = await cluster.json("get", "-A", "services,ipaddresspools,l2advertisements");
  return (items as KubeObject[])
    .filter(({ kind, metadata }) => kind !== "Service" || addresses.has(metadata.name))
    .map(({ kind, metadata: { name, uid }, spec, status }) => ({
      name,
      uid,
      spec,
      ...(kind === "Service" && { status }),
    }));
}
