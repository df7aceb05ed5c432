import { expect, test } from "bun:test";
import { watchOwnAddress } from "./own_address.ts";

const pod = (podIP?: string, nodeName = "node1") => ({ nodeName, podIP, ready: true });

test.each([
  ["the Pod gets another address", [[pod("10.0.0.1")], [pod("10.0.0.9")]], "10.0.0.9"],
  ["the Pod is deleted", [[pod("10.0.0.1")], [pod(), pod("10.0.0.2", "node2")]], undefined],
  ["an old Pod has another address", [[pod("10.0.0.9"), pod("10.0.0.1")]], undefined],
  ["the bind address was never the Pod's", [[pod("10.0.0.8")], [pod("10.0.0.9")]], undefined],
])("a speaker's new address, if %s", (_, lists, expected) => {
  const changed = watchOwnAddress("node1", "10.0.0.1");
  expect(lists.map((pods) => changed(pods)).at(-1)).toBe(expected);
});
