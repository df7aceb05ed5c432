import { expect, test } from "bun:test";
import { isEmpty } from "#core/kernel/mod.ts";
import { feedbackLoops, parts } from "./parts.ts";
import { netAdmin, testSpeaker } from "./testing/mod.ts";

const all = Object.entries(parts).map(([name, part], position) => ({ name, position, ...part }));
const optional = all.filter(({ fallbacks }) => fallbacks);

function providersOf(value) {
  return all.filter(({ provides, requests = [] }) => provides.includes(value) || requests.includes(value));
}

/** Each value that a part reads, once for each part that provides it. */
const dependencies = all.flatMap((reader) =>
  [...reader.inputs.needs, ...(reader.inputs.consults ?? [])].flatMap((value) =>
    providersOf(value).map((provider) => ({ reader, value, provider })),
  ),
);

test("only membership, the elections, layer 2, BGP, BFD and what they start from are essential", () => {
  expect(all.filter(({ fallbacks }) => !fallbacks).map(({ name }) => name)).toEqual([
    "cluster-objects",
    "local-node",
    "membership",
    "safe-mode",
    "bgp-drain",
    "elections",
    "layer2",
    "bgp",
    "bfd",
    "startup",
  ]);
});

test("each value that a part reads has a provider, and no value has two", () => {
  const read = all.flatMap(({ inputs }) => [...inputs.needs, ...(inputs.consults ?? [])]);
  // The speaker itself provides this one.
  expect([...new Set(read.filter((value) => providersOf(value).length === 0))]).toEqual(["stoppedFeatures"]);
  const provided = all.flatMap(({ provides }) => provides);
  expect(provided).toEqual([...new Set(provided)]);
});

test("an essential part reads a value of an optional part only if it has a fallback", () => {
  const ofOptional = dependencies.filter(({ reader, provider }) => !reader.fallbacks && provider.fallbacks);
  // The fallback of a request is that the part's row is missing from the table.
  const withoutFallback = ofOptional.filter(
    ({ value, provider }) => provider.fallbacks[value] === undefined && !provider.requests?.includes(value),
  );
  expect(withoutFallback.map(({ reader, value }) => `${reader.name} reads ${value}`)).toEqual([]);
  expect([...new Set(ofOptional.map(({ value }) => value))]).toEqual([
    "deadNodes",
    "delayedAddresses",
    "isSendingOverloaded",
    "startDelayMs",
  ]);
  expect(all.filter(({ fallbacks, requires }) => !fallbacks && requires)).toEqual([]);
});

test("a part needs a value of a later part only in a feedback loop that has a name", () => {
  const backwards = dependencies.filter(
    ({ reader, value, provider }) =>
      provider.position > reader.position && reader.inputs.needs.includes(value),
  );
  const named = Object.values(feedbackLoops).flatMap(({ values }) => values);
  expect(new Set(backwards.map(({ value }) => value))).toEqual(new Set(named));
});

test("a part with kernel state says what becomes of it, and stops with the kernel's driver", () => {
  const withKernel = all.filter(({ requests }) => requests?.includes("kernel"));
  expect(withKernel.filter(({ requires }) => !requires?.includes("kernel"))).toEqual([]);
  const kept = withKernel.filter(({ whenStopped }) => whenStopped.kernel === "keep");
  expect(kept.map(({ name }) => name)).toEqual(["return-paths", "accepted-routes"]);
  for (const { whenStopped } of withKernel.filter((part) => !kept.includes(part)))
    expect([whenStopped.kernel.tables.size, isEmpty(whenStopped.kernel)]).toEqual([2, true]);
});

test("a part requires only optional parts, which require nothing themselves", () => {
  const independent = optional.filter(({ requires }) => !requires).map(({ name }) => name);
  expect(independent).toEqual(expect.arrayContaining(all.flatMap(({ requires = [] }) => requires)));
});

test("a new speaker has every value, except those that may be unknown", () => {
  const { view } = testSpeaker({ netAdmin });
  const missing = all.flatMap(({ provides }) => provides).filter((value) => view[value] === undefined);
  expect(missing.sort()).toEqual([
    "bgp",
    "cpuLimitMillicores",
    "deadPodsError",
    "forwardingNodes",
    "interfaces",
    "pathProbeResult",
  ]);
});
