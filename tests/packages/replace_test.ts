/** With the real programs that other Debian packages have under the same names. */
import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { existsSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { unpackDebianPackage } from "#tools/image/debian_package.ts";
import { hasDebianMirror } from "#tools/image/debian_sources.ts";
import { currentRun } from "../run_all/runs.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { version, whatIsWrong } from "./recognise.ts";
import { find, replaceWrongPrograms } from "./replace.ts";
import { packages } from "./table.ts";

const rowOf = (name: string) => packages.find(({ program }) => program === name);

test.each([
  ["bird", "BIRD version 2.0.12", true],
  ["bird", "BIRD version 2.17", true],
  ["bird", "BIRD version 3.1.0", false],
  ["bird", "bird: error while loading shared libraries: libssh.so.2.1", false],
  ["nft", "nftables v1.0.2 (Lester Gooch)", false],
  ["nft", "nftables v1.1.3", true],
  ["iptables", "iptables v1.8.9 (legacy)", true],
  ["iptables", "iptables v1.8.9 (nf_tables)", true],
  ["kubectl", "Client Version: v1.32.4-dispatcher\nKustomize Version: v5.5.0", true],
  ["kubectl", "Client Version: v1.30.0\nKustomize Version: v5.0.4", false],
  ["containerd", "containerd containerd.io 1.7.27", true],
])("%s that says %j is right: %p", (program, answer, isRight) => {
  expect(rowOf(program).right.accepts(answer)).toBe(isRight);
});

const canRun =
  process.getuid?.() === 0 && (currentRun !== "all" || hasDebianMirror()) && find("busybox") !== null;

describe.skipIf(!canRun)(`a wrong program${canRun ? "" : " (needs root on Debian, and busybox)"}`, () => {
  const { PATH } = process.env;
  let tools: string;
  beforeEach(() => {
    tools = temporaryDirectory("tools");
    process.env.PATH = `${tools}/bin:${tools}/other/bin:${tools}/other/usr/bin:${tools}:${PATH}`;
  });
  afterEach(() => {
    process.env.PATH = PATH;
    rmSync(tools, { recursive: true });
  });

  test.each(["arping", "ping", "ip"])("%s of busybox is recognised", (program) => {
    symlinkSync(find("busybox"), join(tools, program));
    expect(whatIsWrong(find(program), rowOf(program).right)).toStartWith(
      `${tools}/${program} is the wrong program`,
    );
  });

  // The rest downloads packages.
  if (currentRun !== "all") return;

  const others = [
    ["arping", "iputils-arping"],
    ["ping", "inetutils-ping"],
    ["busybox", "busybox"],
  ];
  test.each(others)(
    "%s of %s is replaced, and kept",
    (program, name) => {
      expect(unpackDebianPackage({ name }, join(tools, "other"))).toBeUndefined();
      const other = find(program);
      replaceWrongPrograms([rowOf(program)], tools);
      expect(find(program)).toBe(join(tools, "bin", program));
      expect(whatIsWrong(find(program), rowOf(program).right)).toBeUndefined();
      expect(existsSync(other)).toBe(true);
    },
    180_000,
  );

  test("that cannot be replaced is named, with the remedy", () => {
    const row = { ...rowOf("busybox"), right: version(">=99", "--help") };
    expect(() => replaceWrongPrograms([row], tools)).toThrow(
      /BusyBox v1.*need version >=99.*first on PATH.*busybox-static/s,
    );
    expect(existsSync(join(tools, "bin"))).toBe(false);
  }, 180_000);
});
