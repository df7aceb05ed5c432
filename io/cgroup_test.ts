import { expect, test } from "bun:test";
import { readCgroup } from "./cgroup.ts";

test.each([
  ["its own cgroup namespace", "0::/\n", { "cpu.max": "own" }],
  ["the node's cgroup namespace", "0::/kubepods/a\n", { "cpu.max": "node", "kubepods/a/cpu.max": "own" }],
  ["version 1 beside version 2", "1:cpu:/kubepods/a\n0::/kubepods/a\n", { "cpu/cpu.cfs_quota_us": "own" }],
  ["version 1 alone", "1:cpu:/kubepods/a\n", { "cpu/cpu.cfs_quota_us": "own" }],
])("a container with %s reads its own limit", (_, membership, files) => {
  const read = (path) =>
    path === "/proc/self/cgroup" ? membership : (files[path.replace("/sys/fs/cgroup/", "")] ?? "");
  expect(readCgroup("cpu.max", read) || readCgroup("cpu/cpu.cfs_quota_us", read)).toBe("own");
});
