import { expect, test } from "bun:test";
import fc from "fast-check";
import { validateConfiguration } from "#core/cluster/mod.ts";
import { listOfKind, poolAround } from "#core/config/mod.ts";
import { none } from "#core/config/testing/mod.ts";
import { nextStep } from "./steps.ts";
import { differenceOf, objectAfter, readValues, storedObjectOf, titleOf } from "./values.ts";

const entry = (kind, name, spec) => ({
  apiVersion: "metallb.io/v1beta1",
  kind,
  metadata: { name, labels: {}, annotations: {} },
  spec,
});

/** An API server and one reader of it, which sees each write. */
class Store {
  objects = new Map();
  configuration = validateConfiguration(none, [], undefined);

  /** Takes all steps to these entries, and calls back after each single write. */
  apply(entries, afterWrite = () => {}) {
    const after = validateConfiguration(this.#resourcesOf(entries), [], undefined).config;
    for (let steps = 0; steps <= 4; steps++) {
      const { resources, config: before } = this.configuration;
      const { writes, deletions } = nextStep(differenceOf(entries, resources), resources, { before, after });
      if (writes.length + deletions.length === 0) return;
      for (const each of [...writes, ...deletions]) {
        if (deletions.includes(each)) this.objects.delete(titleOf(each));
        else this.objects.set(titleOf(each), objectAfter(each, storedObjectOf(each, resources)));
        this.configuration = validateConfiguration(
          this.#resourcesOf([...this.objects.values()]),
          [],
          this.configuration.config,
        );
        afterWrite(this.configuration.config);
      }
    }
    throw new Error("the steps do not end");
  }

  #resourcesOf(objects) {
    return { ...none, ...Object.groupBy(objects, ({ kind }) => listOfKind[kind]) };
  }
}

const addresses = [0, 1, 2, 3].map((at) => `10.0.${at}.1`);
/** Every address is in some pool, and every pool is named by one advertisement. */
const values = fc
  .tuple(
    fc.array(fc.constantFrom("a", "b", "c", "d"), { minLength: 4, maxLength: 4 }),
    fc.record(Object.fromEntries([..."abcd"].map((pool) => [pool, fc.constantFrom("x", "y", "z")]))),
  )
  .map(([poolOf, advertisementOf]) => [
    ...Array.from(
      Map.groupBy(addresses, (_, at) => poolOf[at]),
      ([name, own]) => entry("IPAddressPool", name, { addresses: own.map((each) => `${each}/32`) }),
    ),
    ...Array.from(
      Map.groupBy(new Set(poolOf), (pool) => advertisementOf[pool]),
      ([name, ipAddressPools]) => entry("L2Advertisement", name, { ipAddressPools }),
    ),
  ]);

const giversOf = ({ metadata, spec }, entries) =>
  entries.filter(
    (other) =>
      other.metadata.name !== metadata.name &&
      other.spec.addresses?.some((each) => spec.addresses?.includes(each)),
  );

test("every address has a pool and an advertisement after each write, however pools are renamed, split or exchanged", () => {
  fc.assert(
    fc.property(values, values, (first, second) => {
      fc.pre(second.every((pool) => giversOf(pool, first).length <= 1));
      const store = new Store();
      store.apply(first);
      store.apply(second, ({ pools, l2Advertisements }) => {
        const isServed = (address) =>
          l2Advertisements.some((ad) => ad.pools.has(poolAround(pools, address)?.name));
        expect(addresses.filter(isServed)).toEqual(addresses);
      });
      expect(store.configuration.issues).toEqual([]);
      expect(new Map(store.objects.values().map((each) => [titleOf(each), each.spec]))).toEqual(
        new Map(second.map((each) => [titleOf(each), each.spec])),
      );
    }),
    { numRuns: 100 },
  );
});

test("a field that leaves the values goes, and one that they never set stays", () => {
  const peer = (spec) => entry("BGPPeer", "router", { myASN: 1, ...spec });
  const stored = objectAfter(peer({ peerASN: 2, password: "secret" }), undefined);
  expect(JSON.stringify(stored.metadata)).not.toContain("secret");
  const edited = { ...stored, spec: { ...stored.spec, holdTime: "9s" } };
  expect(objectAfter(peer({ dynamicASN: "external" }), edited).spec).toEqual({
    myASN: 1,
    dynamicASN: "external",
    holdTime: "9s",
  });
});

test("null in the values sets nothing, and a Secret with other content is not quoted", () => {
  const objects = btoa(JSON.stringify([entry("L2Advertisement", "all", { interfaces: null })]));
  expect(Object.keys(readValues({ objects }).entries[0].spec)).toEqual([]);
  expect(readValues({ objects: btoa('[{"password": hunter2') })).not.toContain("hunter2");
});
