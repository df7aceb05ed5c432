import { expect, test } from "bun:test";
import { decodeDelivery, encodeDelivery } from "./messages.ts";
import { OtherHostWatch } from "./other_hosts.ts";

const [node, bondMember, printer] = ["02:00:00:00:00:01", "02:00:00:00:00:02", "02:00:00:00:00:99"];
const destination = { address: "192.0.2.1", port: 0, from: "eth0", macs: [node, bondMember] };

test.each([
  ["only the node answers", [node, bondMember], undefined, []],
  ["a host answers after the node, twice", [node, printer, printer], undefined, [[printer]]],
  ["a host answers before the node", [printer, node], undefined, [[printer]]],
  ["a bridge answers in the node's place", [printer], undefined, []],
  ["the host of a conflict still answers", [node, printer], true, [[printer]]],
  ["the host of a conflict has stopped", [node], true, [[]]],
  ["the request is lost during a conflict", [], true, []],
])("what the announcing node is told if %s", (_, answers, hasConflict, told) => {
  const watch = new OtherHostWatch({ ...destination, hasConflict });
  const reports = [...answers.map((mac) => watch.answered(mac)), watch.ended()];
  expect(reports.filter(Boolean).map(({ macs }) => macs)).toEqual(told);
});

test("answers from any number of MACs cause a few messages, which are read back", () => {
  const watch = new OtherHostWatch(destination);
  const macs = Array.from({ length: 90 }, (_, at) => `02:00:00:00:01:${10 + at}`);
  const reports = [node, ...macs].flatMap((mac) => watch.answered(mac) ?? []);
  expect(reports).toHaveLength(4);
  const message = { kind: "other-hosts", number: 0, ...reports.at(-1) };
  expect(decodeDelivery(encodeDelivery(message))).toEqual(message);
});

test("a conflict adds bytes only at the end of a check, where older releases ignore them", () => {
  const check = (...all) => ({
    kind: "check",
    number: 1,
    packets: all.map((each) => ({ destination: each, syns: 0, acks: 0 })),
  });
  const message = check(destination, { ...destination, hasConflict: true });
  const bytes = encodeDelivery(message);
  expect(decodeDelivery(bytes)).toEqual(message);
  expect(bytes.subarray(0, -2)).toEqual(encodeDelivery(check(destination, destination)));
});
