import { expect, test } from "bun:test";
import { anyNode, deadNodeSignals, nodeNumber } from "#core/traffic/mod.ts";
import { DeadNodeSignals } from "./dead_node_signals.ts";

const member = (node, state, more = {}) => ({ type: "member", node, state, lastHeardAt: 0, at: 0, ...more });
const added = (node) => deadNodeSignals.add + nodeNumber(node);
const deleted = (node) => deadNodeSignals.delete + nodeNumber(node);
const nobodyLeft = deadNodeSignals.delete + anyNode;

function signalsFor(events, isOn = true): number[] {
  const sent = [];
  const signals = new DeadNodeSignals({ signal: (priority) => sent.push(priority), isOn: () => isOn });
  for (const event of events) signals.observe(event, 0);
  return sent;
}

test("a node is added with the ring's verdict, and all rules rest before the last one is removed", () => {
  const events = [member("a", "dead"), member("b", "dead"), member("a", "alive"), member("b", "alive")];
  expect(signalsFor(events)).toEqual([added("a"), added("b"), deleted("a"), nobodyLeft, deleted("b")]);
});

test("a speaker that has said goodbye, or that answers on another port, is no reason to avoid its node", () => {
  expect(signalsFor([member("a", "left"), member("b", "dead", { isAnswering: true })])).toEqual([]);
});

test("a speaker that starts removes the living nodes, and leaves its predecessor's dead ones in effect", () => {
  expect(signalsFor([member("a", "alive")])).toEqual([deleted("a")]);
});

test("nothing is sent in safe mode, or without NET_ADMIN", () => {
  expect(signalsFor([member("a", "dead")], false)).toEqual([]);
});
