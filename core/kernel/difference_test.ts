import { expect, test } from "bun:test";
import fc from "fast-check";
import { difference, ipScript, nftScript, nftSet, nftTable, noTable } from "./mod.ts";
import { TablesModel } from "./testing/mod.ts";

const name = "ip test";
const only = (table) => ({ tables: new Map([[name, table]]) });
const steps = (found, wanted) =>
  difference(only(found), only(wanted)).map(({ changes }) =>
    changes.map((each) => `${each.do} ${each.name ?? ""}`.trim()),
  );
const hook = (priority) => ({ type: "filter", name: "prerouting", priority });
const pointingTo = (chain) =>
  nftTable(
    {
      ports: nftSet("type inet_service : verdict;", [["80", { value: `jump ${chain}` }]]),
      [`${chain}_map`]: nftSet("type mark;", ["1"]),
    },
    {
      entry: { hook: hook(0), rules: ["tcp dport vmap @ports"] },
      [chain]: { rules: [`meta mark @${chain}_map`] },
    },
  );

test("what is new comes first, then what points to it, and the old goes last", () => {
  expect(steps(pointingTo("a"), pointingTo("b"))).toEqual([
    ["add-set b_map", "add-chain b", "set-rules b", "add-elements b_map"],
    ["delete-elements ports", "add-elements ports"],
    ["set-rules a", "delete-set a_map", "delete-chain a"],
  ]);
});

test("routes come before the marks that lead to them, and go after them", () => {
  const state = (table, chain) => ({
    ...only(pointingTo(chain)),
    policy: {
      routes: [
        { family: "ipv4", prefix: "0.0.0.0/0", table, nextHops: [{ address: "fe80::1", interface: "eth1" }] },
      ],
      rules: [{ family: "ipv4", priority: 70, selector: "tos 0x1c", table }],
    },
  });
  const all = difference(state(501, "a"), state(502, "b"));
  expect(all.map((each) => ("table" in each ? "nft" : ipScript(each.changes, 109)))).toEqual([
    "route add 0.0.0.0/0 table 502 protocol 109 nexthop via inet6 fe80::1 dev eth1\nrule add priority 70 tos 0x1c table 502 protocol 109\n",
    ...["nft", "nft", "nft"],
    "rule delete priority 70 tos 0x1c table 501 protocol 109\nroute delete 0.0.0.0/0 table 501 protocol 109\n",
  ]);
});

test("what is left out of the wanted state stays, and what is empty goes", () => {
  expect(difference(only(pointingTo("a")), {})).toEqual([]);
  expect(steps(pointingTo("a"), noTable)).toEqual([["add-table", "delete-table"]]);
});

test("an element whose time is over is neither added nor missed", () => {
  const timed = (...elements) => nftTable({ timed: nftSet("type mark; flags timeout;", elements) }, {});
  const wanted = only(timed(["1", { untilMs: 1_000 }], ["2", { untilMs: 9_500 }]));
  expect(nftScript(name, difference({}, wanted)[0].changes, 5_000)).toEndWith("timed { 2 timeout 5s }\n");
  expect(difference(only(timed(["2", { untilMs: 9_000 }])), wanted, 5_000)).toEqual([]);
  expect(difference(only(timed()), wanted, 5_000)).toHaveLength(1);
});

const anyTable = fc
  .record({
    sets: fc.subarray(["s", "t", "u"]),
    chains: fc.subarray(["a", "b", "c"]),
    picks: fc.infiniteStream(fc.nat(9)),
  })
  .map(({ sets, chains, picks }) => {
    const some = (all) => all.filter(() => picks.next().value < 5);
    const pick = (all) => all[picks.next().value % all.length];
    const element = (key) => [
      key,
      {
        value: pick(["accept", ...chains.map((each) => `jump ${each}`)]),
        untilMs: pick([undefined, 1_500, 9_000]),
      },
    ];
    const rules = () =>
      some([...sets.map((each) => `meta mark vmap @${each}`), ...chains.map((each) => `goto ${each}`)]);
    return nftTable(
      Object.fromEntries(
        sets.map((each) => [each, nftSet("type mark : verdict;", some(["1", "2", "3"]).map(element))]),
      ),
      Object.fromEntries([
        ...chains.map((each) => [each, { rules: rules() }]),
        ...some(["entry"]).map((each) => [each, { hook: hook(pick([0, 1])), rules: rules() }]),
      ]),
    );
  });

test("from any table to any other, by memory or by a listing, each transaction is valid and the last arrives", () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(anyTable, fc.boolean()), { maxLength: 4 }), (all) => {
      const kernel = new TablesModel();
      let known = noTable;
      for (const [turn, [wanted, isListed]] of all.entries()) {
        const now = turn * 1_000;
        const found = isListed ? kernel.list(name, now) : known;
        for (const { changes } of difference(only(found), only(wanted))) kernel.apply(name, changes, now);
        const fresh = new TablesModel();
        for (const { changes } of difference({}, only(wanted))) fresh.apply(name, changes, now);
        expect(kernel.list(name, now)).toEqual(fresh.list(name, now));
        expect(difference(only(kernel.list(name, now)), only(wanted), now)).toEqual([]);
        known = wanted;
      }
    }),
    { numRuns: 500 },
  );
});
