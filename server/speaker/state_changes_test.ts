import { expect, test } from "bun:test";
import fc from "fast-check";
import { reportLists, rowKeys, type SpeakerState } from "#core/cluster/mod.ts";
import { Table } from "#core/table/mod.ts";
import { parseSpeakerState } from "../speaker_state.ts";
import { type ReceivedState, receiveState, StateSnapshots } from "./state_changes.ts";

/** Each list has a row for each time that is not null. */
function stateOf(times: readonly (number | null)[]): SpeakerState {
  const rows = times.flatMap((since, id) => (since === null ? [] : { id, since, address: `10.0.0.${id}` }));
  const why = { code: "state.other", params: {} } as const;
  const protocol = "layer2" as const;
  const services = ["shop/web"];
  const counters = { requests: 0, responses: 0, gratuitous: 0 };
  return {
    ...{ version: 1, node: "node1", pod: "speaker", build: "test", startedAt: 0, recordOnly: false },
    ...{ sessions: [], members: [], issues: [] },
    addresses: rows.map(({ id: _, ...row }) => ({ ...row, protocol, services, why, state: "announced" })),
    announcements: rows.map(({ id: _, ...row }) => ({
      ...row,
      ...counters,
      protocol,
      services,
      interfaces: [],
    })),
    routes: rows.map(({ address, since }) => ({ prefix: `${address}/32`, since, services, peers: [] })),
    moves: rows.map(({ address, since: at }) => ({ address, at, why })),
    history: rows.map(({ id, since: at }) => ({
      id,
      at,
      why,
      protocol,
      kind: "started",
      startedAt: 0,
      count: 1,
      addresses: [],
    })),
  };
}

/** Its tables get the rows of each state. */
function newSpeaker() {
  const tables = reportLists.filter((list) => list !== "proofs").map((list) => [list, new Table()]);
  const snapshots = new StateSnapshots(() => tables);
  return {
    answer(state: SpeakerState, base: string) {
      for (const [list, table] of tables)
        table.replace(new Map(state[list].map((row) => [rowKeys[list](row), row])));
      return snapshots.answer(state, base);
    },
  };
}

function read(speaker, state: SpeakerState, before?: ReceivedState): ReceivedState {
  const json: unknown = JSON.parse(JSON.stringify(speaker.answer(state, before?.snapshot ?? "none")));
  return receiveState(json, parseSpeakerState(json), before);
}

function unordered(state: SpeakerState): object {
  return Object.fromEntries(
    Object.entries(state).map(([name, value]) => [
      name,
      Array.isArray(value) ? [value.length, new Set(value)] : value,
    ]),
  );
}

test("each of six readers has the speaker's state, also after lost answers and restarts", () => {
  const step = fc.record({
    times: fc.array(fc.option(fc.nat(2)), { maxLength: 5 }),
    reader: fc.nat(5),
    fault: fc.constantFrom("none", "none", "none", "none", "lost", "restart"),
  });
  fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 30 }), (steps) => {
      let speaker = newSpeaker();
      const readers: ReceivedState[] = [];
      for (const { times, reader, fault } of steps) {
        if (fault === "restart") speaker = newSpeaker();
        const received = read(speaker, stateOf(times), readers[reader]);
        expect(unordered(received.state)).toEqual(unordered(stateOf(times)));
        if (fault !== "lost") readers[reader] = received;
      }
    }),
    { numRuns: 20 },
  );
});

test("one change among 200 addresses sends one row of each list", () => {
  const speaker = newSpeaker();
  const times = new Array<number>(200).fill(1);
  const { snapshot = "" } = read(speaker, stateOf(times));
  expect(speaker.answer(stateOf(times.with(0, 2)), snapshot)).toMatchObject(stateOf([2]));
});

test("the whole state of an older speaker replaces what the reader has", () => {
  const before = read(newSpeaker(), stateOf([1, 1]));
  expect(receiveState(stateOf([2]), stateOf([2]), before)).toEqual({
    isWhole: true,
    state: stateOf([2]),
    snapshot: undefined,
    changedRows: 0,
  });
});

test("changes without an earlier state are refused", () => {
  expect(() => receiveState({ removed: {} }, stateOf([]))).toThrow("in place of the whole state");
});
