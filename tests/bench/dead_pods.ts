/**
 * From the knowledge that a node is dead to its rules in the kernel, beside `nft` alone with the same script. Each
 * Service has three Pods, one of them on that node. It runs in a network namespace of its own.
 */

import { systemClock } from "#clock/mod.ts";
import { view } from "#core/ipam/testing/mod.ts";
import { difference, nftScript, withLease } from "#core/kernel/mod.ts";
import { LonePart, netAdmin } from "#core/speaker/testing/mod.ts";
import { LinuxKernel, Reconciler } from "#speaker/kernel/mod.ts";
import { must } from "../support/run.ts";
import { cost, median, table } from "./measure.ts";

if (!process.argv.includes("--inside")) {
  const inside = Bun.spawnSync(["unshare", "--net", process.execPath, import.meta.path, "--inside"], {
    stdio: ["ignore", "inherit", "inherit"],
  });
  process.exit(inside.exitCode);
}

const rounds = 9;
const nft = (input: string) => must(["nft", "-f", "-"], { input });
const octets = (at: number) => `${at >> 8}.${at & 255}`;
const port = { name: "", protocol: "TCP", port: 80 };
let done = Promise.withResolvers();
const reconciler = new Reconciler(new LinuxKernel(109, systemClock), {
  send: ({ parts, pending }) => pending.length === 0 && done.resolve(parts.pods),
  repairing() {},
  log: console,
  clock: systemClock,
});

const rows = [];
for (const count of [1, 1_000]) {
  const keys = Array.from({ length: count }, (_, at) => `${at}`);
  await nft(proxyRules(count));
  const announcements = { services: () => keys, addressesOf: (key) => [`10.88.${octets(key)}`] };
  const lone = new LonePart("dead-pods", {
    settings: { netAdmin },
    config: { pools: [] },
    announcements,
    areDeadNodesKnown: true,
  });
  for (const service of keys) {
    const pods = [1, 2, 3].map((node) => `10.${node}.${octets(service)} node${node}`).join();
    lone.play({
      type: "service",
      service,
      view: view(service, { externalTrafficPolicy: "Cluster", ports: [port] }),
    });
    lone.play({ type: "endpoints", service, pods: [{ ports: [port], pods }] });
  }
  const wanted = () => withLease(lone.instance.kernel, systemClock.steady() + 80_000);
  const install = async (...dead: string[]) => {
    done = Promise.withResolvers();
    lone.tick({ config: {}, deadNodes: new Set(dead) });
    reconciler.set({ wanted: { pods: wanted() }, reads: [], revision: 1 });
    const result = await done.promise;
    if (result !== "done") throw new Error(result.error);
  };
  const [ours, alone] = [[], []];
  for (let round = 0; round < rounds; round++) {
    await install();
    ours.push((await cost(() => install("node3"))).wallMs);
    const [{ table: name, changes }] = difference({}, wanted());
    const script = nftScript(name, changes, systemClock.steady()).replaceAll(
      "metallb_dead_pods",
      "reference",
    );
    alone.push((await cost(() => nft(script))).wallMs);
    await nft("delete table ip reference");
  }
  rows.push([count, ours[0], median(ours), Math.max(...ours), median(alone)]);
}
table(
  `From a node's death to the rules, ms; ${rounds} rounds`,
  ["Services", "first", "median", "most", "nft alone"],
  rows,
);
await reconciler.stop();

/** `nft` reads other tables before a change. This one has as many chains and sets as kube-proxy's would. */
function proxyRules(count: number): string {
  const chains = Array.from({ length: count }, (_, at) => {
    const pods = [0, 1, 2].map(
      (pod) => `chain pod_${at}_${pod} { meta l4proto tcp dnat to 10.${pod}.${octets(at)}:80; }`,
    );
    const choices = [0, 1, 2].map((pod) => `${pod} : goto pod_${at}_${pod}`);
    return `${pods.join("\n")}\nchain service_${at} { numgen random mod 3 vmap { ${choices} }; }\nchain external_${at} { goto service_${at}; }`;
  });
  return `add table ip proxy\ndelete table ip proxy\ntable ip proxy {\n${chains.join("\n")}\n}`;
}
