import { expect, test } from "bun:test";
import { cpuLimitMillicores } from "./cgroup.ts";

const version1 = (quota) => ({ "cpu/cpu.cfs_quota_us": `${quota}\n`, "cpu/cpu.cfs_period_us": "100000\n" });

test.each([
  [{ "cpu.max": "10000 100000\n" }, 100],
  [{ "cpu.max": "max 100000\n" }, undefined],
  [version1(250_000), 2_500],
  [version1(-1), undefined],
  [{}, undefined],
])("the CPU limit of %j is %p", (files, millicores) => {
  expect(cpuLimitMillicores((name) => files[name] ?? "")).toBe(millicores);
});
