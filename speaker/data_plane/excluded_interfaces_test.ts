import { describe, expect, test } from "bun:test";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileExclusions } from "#core/l2/mod.ts";
import configMap from "#k8s/manifests/base/excludel2.yaml";
import { parseExcludedInterfaces } from "./excluded_interfaces.ts";
import { readExcludedInterfaces } from "./excluded_interfaces_file.ts";

const path = "/etc/metallb/excludel2.yaml";
const file = (...patterns: string[]) =>
  `announcedInterfacesToExclude:\n${patterns.map((pattern) => `- '${pattern}'\n`).join("")}`;
const excludes = (pattern: string, name: string) =>
  compileExclusions(parseExcludedInterfaces(file(pattern), path))?.test(name) ?? false;

describe("parseExcludedInterfaces()", () => {
  test("reads MetalLB's own ConfigMap unchanged", () => {
    const text = configMap.data["excludel2.yaml"];
    const patterns = Bun.YAML.parse(text).announcedInterfacesToExclude;
    expect(patterns).toHaveLength(14);
    expect(parseExcludedInterfaces(text, path)).toEqual(patterns);
    expect(parseExcludedInterfaces(file(...patterns), path)).toEqual(patterns);
  });

  test.each([
    ["", []],
    ["# nothing yet\n", []],
    ["announcedInterfacesToExclude:", []],
    ["announcedInterfacesToExclude: []", []],
    ["somethingElse: 1\nannouncedInterfacesToExclude: [eth1]", ["eth1"]],
  ])("%j gives %j", (text, patterns) => {
    expect(parseExcludedInterfaces(text, path)).toEqual(patterns);
  });

  test.each([
    ["^docker.*", "docker0", true],
    ["^docker.*", "mydocker0", false],
    ["th", "eth0", true],
    ["(?i)^ETH", "eth0", true],
    ["^[[:alpha:]]+$", "eth", true],
    ["^[[:alpha:]]+$", "eth0", false],
    ["\\Aeth0\\z", "eth0", true],
    ["\\Aeth0\\z", "eth01", false],
    ["^(?P<kind>cali)", "cali12", true],
  ])("%s on %s: %p, as RE2 has it", (pattern, name, isExcluded) => {
    expect(excludes(pattern, name)).toBe(isExcluded);
  });

  test.each([
    [
      file("^lo$", "eth[0"),
      ["announcedInterfacesToExclude[1]", '"eth[0"', "no regular expression", "^docker.*"],
    ],
    [file("*"), ["announcedInterfacesToExclude[0]", '"*"']],
    [file("\\pN"), ['"\\p" is not understood']],
    [file("[[:^digit:]]"), ["is not understood"]],
    ["announcedInterfacesToExclude: eth0", ["announcedInterfacesToExclude", "a list of regular expressions"]],
    ["announcedInterfacesToExclude: [7]", ["announcedInterfacesToExclude[0] is no text"]],
    [
      'announcedInterfacesToExlude: ["^docker.*"]',
      ['unknown key "announcedInterfacesToExlude"; did you mean "announcedInterfacesToExclude"?'],
    ],
    ["announcedinterfacestoexclude: [eth0]", ["did you mean"]],
    [
      "exclude: [eth0]",
      ['"announcedInterfacesToExclude" is missing', 'there is only "exclude"', "^docker.*"],
    ],
    ["kind: ConfigMap\ndata: {excludel2.yaml: ''}", ["a whole ConfigMap"]],
    ["- eth0", ["allowed is"]],
    ["a: [", ["not YAML"]],
  ])("rejects %j and names the allowed values", (text, words) => {
    expect(() => parseExcludedInterfaces(text, path)).toThrow(path);
    for (const word of words) expect(() => parseExcludedInterfaces(text, path)).toThrow(word);
  });
});

describe("readExcludedInterfaces()", () => {
  test("a file that is not there excludes nothing", async () => {
    expect(await readExcludedInterfaces("/nowhere/excludel2.yaml")).toMatchObject({
      patterns: [],
      isThere: false,
    });
  });

  test("a file that an editor on Windows saved", async () => {
    const folder = await mkdtemp(join(tmpdir(), "excludel2-"));
    const saved = join(folder, "excludel2.yaml");
    await writeFile(saved, `\uFEFF${file("^lo$").replaceAll("\n", "\r\n")}`, "utf16le");
    expect(await readExcludedInterfaces(saved)).toMatchObject({ patterns: ["^lo$"], isThere: true });
    await rm(folder, { recursive: true });
  });

  test("a file with other content is an error that names the line", async () => {
    await expect(readExcludedInterfaces(import.meta.path)).rejects.toThrow(/^cannot read .*_test\.ts: line/);
  });

  test("a file that cannot be read is an error that names it", () => {
    expect(readExcludedInterfaces("/dev")).rejects.toThrow("cannot read /dev");
  });
});
