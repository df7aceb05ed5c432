/**
 * Cost of checking the configuration as it grows: the controller and each speaker do it after each change.
 */
import { type Config, type ConfigResources, parseConfig, type Resource } from "#core/config/mod.ts";
import { ServiceAllocations } from "#core/ipam/mod.ts";
import { view } from "./examples.ts";
import { costOf, median, table } from "./measure.ts";

const rounds = 3;
const sizes = [500, 1_000, 2_000, 4_000];
const none: ConfigResources = {
  pools: [],
  l2Advertisements: [],
  bgpAdvertisements: [],
  peers: [],
  bfdProfiles: [],
  communities: [],
};

judging();
reserving();

function objects(kind: string, count: number, specOf: (index: number) => object): Resource[] {
  return Array.from({ length: count }, (_, index) => ({
    kind,
    metadata: { name: `o${index}`, creationTimestamp: "2026-01-01T00:00:00Z" },
    spec: specOf(index),
  }));
}

function network(index: number): string {
  return `10.${index >> 8}.${index & 255}`;
}

function onePool(addresses: readonly string[], annotations: Readonly<Record<string, string>> = {}) {
  return { pools: [{ kind: "IPAddressPool", metadata: { name: "p", annotations }, spec: { addresses } }] };
}

function judging(): void {
  const pools = (count: number) =>
    objects("IPAddressPool", count, (index) => ({ addresses: [`${network(index)}.0/24`] }));
  const advertisements = (count: number, specOf: (index: number) => object) =>
    objects("BGPAdvertisement", count, specOf);
  const shapes: [string, (count: number) => Partial<ConfigResources>][] = [
    [
      "pools, each with a BGPAdvertisement and its localPref",
      (count) => ({
        pools: pools(count),
        bgpAdvertisements: advertisements(count, (index) => ({
          ipAddressPools: [`o${index}`],
          localPref: 100 + 100 * (index % 2),
        })),
      }),
    ],
    [
      "BGPPeers",
      (count) => ({
        peers: objects("BGPPeer", count, (index) => ({
          myASN: 64512,
          peerASN: 64513,
          peerAddress: `${network(index)}.1`,
        })),
      }),
    ],
    [
      "ranges of one pool",
      (count) => onePool(Array.from({ length: count }, (_, index) => `${network(index)}.0/25`)),
    ],
    [
      "reservations of one pool",
      (count) => {
        const entries = Array.from({ length: count }, (_, index) => `default/s${index}=${network(index)}.9`);
        return onePool(["10.0.0.0/8"], { "metallb.io/reservations": entries.join("\n") });
      },
    ],
  ];
  const costMs = (resources: ConfigResources, previous?: Config) =>
    median(Array.from({ length: rounds }, () => costOf(() => parseConfig(resources, previous)).cpuMs));
  table(
    `judging the configuration: CPU milliseconds, median of ${rounds} runs`,
    ["of what", ...sizes.map(String)],
    shapes.map(([name, shape]) => [name, ...sizes.map((count) => costMs({ ...none, ...shape(count) }))]),
  );
}

function reserving(): void {
  const run = (count: number, poolAnnotations: Readonly<Record<string, string>>, annotations: object) => {
    const allocations = new ServiceAllocations();
    allocations.setPools(parseConfig({ ...none, ...onePool(["10.0.0.0/8"], poolAnnotations) }).config.pools);
    allocations.startAllocating();
    const views = Array.from({ length: count }, (_, index) =>
      view(index, { annotations: { ...annotations } }),
    );
    return costOf(() => {
      for (const each of views) allocations.upsert(each);
      for (const each of views) allocations.remove(`${each.namespace}/${each.name}`);
      for (const each of views) allocations.upsert(each);
    }).cpuMs;
  };
  table(
    "Services created, deleted and created again: CPU milliseconds",
    ["in a pool with", ...sizes.map(String)],
    [
      ["nothing special", ...sizes.map((count) => run(count, {}, {}))],
      ["reuse-after", ...sizes.map((count) => run(count, { "metallb.io/reuse-after": "10m" }, {}))],
      ["Services that reserve", ...sizes.map((count) => run(count, {}, { "metallb.io/reserve": "true" }))],
    ],
  );
}
