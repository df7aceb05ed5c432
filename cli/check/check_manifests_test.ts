import { afterAll, describe, expect, test } from "bun:test";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { checkText, exitCodeOf } from "../check.ts";
import { checkManifests } from "./check_manifests.ts";
import { findManifests } from "./find_manifests.ts";
import { catalogues, translatorFor } from "./texts.ts";

const pool = (name: string, addresses: string) => `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: ${name}, namespace: metallb-system }
spec: { addresses: ["${addresses}"] }
`;
const announceAll = `
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: { name: all, namespace: metallb-system }
`;
const check = (...texts: string[]) => checkManifests([{ file: "pools.yaml", text: texts.join("---") }]);

describe("checkManifests()", () => {
  test("reports nothing about valid objects, and counts objects of other groups", () => {
    const service = "\napiVersion: v1\nkind: Service\nmetadata: { name: web }\n";
    expect(check(pool("first", "192.168.1.240-192.168.1.250"), announceAll, service)).toEqual({
      lines: [],
      checked: 2,
      rejected: 0,
      others: 1,
      unread: 0,
    });
  });

  test("reports file, line, object, path and rule of a malformed range", () => {
    const { lines } = check(announceAll, pool("bad", "192.168.1.250-192.168.1.240"));
    expect(lines).toMatchObject([
      { severity: "error", where: "pools.yaml:9", object: "IPAddressPool bad", path: "spec.addresses[0]" },
    ]);
    expect(lines[0]?.message).toContain("192.168.1.250-192.168.1.240");
  });

  test("validates objects together: the second of two overlapping pools is rejected, with the first one's name", () => {
    const { lines } = check(pool("a", "10.0.0.0/24"), pool("b", "10.0.0.128/25"), announceAll);
    expect(lines.length).toBe(1);
    expect(`${lines[0]?.object} ${lines[0]?.message}`).toMatch(/IPAddressPool b .*"a"/);
  });

  test("warns about a pool without an advertisement", () => {
    expect(check(pool("first", "10.0.0.0/24")).lines).toMatchObject([
      { severity: "warning", object: "IPAddressPool first" },
    ]);
  });

  test("reads BGPPeer v1beta1 by converting it", () => {
    const peer = (asn: number) => `
apiVersion: metallb.io/v1beta1
kind: BGPPeer
metadata: { name: tor, namespace: metallb-system }
spec: { myASN: ${asn}, peerASN: 64501, peerAddress: 10.0.0.1 }
`;
    expect(check(peer(64500)).lines).toEqual([]);
    expect(check(peer(0)).lines).toMatchObject([{ severity: "error", object: "BGPPeer tor" }]);
  });

  test.each([
    ["not YAML", "a: [1\n", "it is not YAML", 0],
    ["not an object", "- 1\n", "it is not a Kubernetes object", 0],
    [
      "an unknown kind",
      "apiVersion: metallb.io/v1beta1\nkind: MetalLB\nmetadata: { name: x }\n",
      "known kinds: IPAddressPool",
      1,
    ],
    [
      "no name",
      "apiVersion: metallb.io/v1beta1\nkind: Community\n",
      "metadata.name: the object has no name",
      1,
    ],
  ])("reports %s and continues", (_, text, message, wrongObjects) => {
    const { lines, checked } = checkManifests([
      { file: "wrong.yaml", text },
      { file: "right.yaml", text: `${pool("first", "10.0.0.0/24")}---${announceAll}` },
    ]);
    expect(
      lines.filter(({ severity }) => severity === "error").map((line) => line.where.split(":")[0]),
    ).toEqual(["wrong.yaml"]);
    expect(lines[0]?.message).toContain(message);
    expect(checked).toBe(2 + wrongObjects);
  });

  test("has nothing to say about all our examples together", () => {
    const root = join(import.meta.dir, "..", "..", "docs", "examples");
    const { lines, checked } = checkManifests(findManifests([root]));
    expect(lines).toEqual([]);
    expect(checked).toBeGreaterThan(40);
  });
});

test("checkText() ends with a line of counts", () => {
  const result = check(pool("a", "10.0.0.0/24"), pool("b", "10.0.0.0/25"), announceAll);
  expect(checkText(result, translatorFor({})).split("\n").at(-1)).toBe("3 checked, 1 rejected, 0 warnings");
});

describe("checkManifests() reads files as kubectl apply does", () => {
  const checkOf = (text: string) => checkManifests([{ file: "f.yaml", text }]);
  const errors = (text: string) => {
    const { lines } = checkOf(text);
    return lines
      .filter(({ severity }) => severity === "error")
      .map(({ where, message }) => `${where} ${message}`);
  };

  test("an unknown field is an error at every level, on its line", () => {
    const text = pool("a", "10.0.0.0/24").replace(
      "spec: {",
      'spec:\n  autoassign: false\n  addresses: ["10.0.0.0/24"]\n#',
    );
    expect(errors(text)).toEqual([
      'f.yaml:6 spec.autoassign: unknown field "autoassign"; did you mean "autoAssign"?',
    ]);
  });

  test("an empty item of a List is reported with its position, and the others are validated", () => {
    const items = `- \n- ${pool("a", "10.0.0.9-10.0.0.1").trim().replaceAll("\n", "\n  ")}`;
    expect(errors(`apiVersion: v1\nkind: List\nitems:\n${items}\n`)).toEqual([
      "f.yaml:4 the item is empty",
      expect.stringContaining("f.yaml:8 spec.addresses[0]: "),
    ]);
  });

  test("a missing separator between two objects is reported, and neither is dropped", () => {
    expect(errors(pool("a", "10.0.0.0/24") + announceAll)).toEqual([
      'f.yaml:7 a second object begins here: write a line "---" before it; kubectl silently drops the first',
    ]);
  });

  test("an invalid space character is reported", () => {
    const text = 'spec:\n  addresses:\n\u00a0\u00a0- "10.0.0.0/24"\n';
    expect(errors(text)[0]).toContain("invisible character (U+00A0)");
    expect(errors("a:\u00a01\nb: 2\n")[0]).toContain("invisible character (U+00A0)");
  });

  test("an octal number is reported", () => {
    const peer = `apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: tor }
spec: { myASN: 064500, peerASN: 64501, peerAddress: 10.0.0.1 }
`;
    expect(checkOf(peer).lines.map(({ where, message }) => `${where} ${message}`)).toEqual([
      "f.yaml:4 a number with a leading 0 is octal: 064500 is read as 26944",
    ]);
  });

  test("a misspelt annotation of a Service is reported", () => {
    const service = `apiVersion: v1
kind: Service
metadata:
  name: web
  annotations:
    metallb.io/loadBalancerIP: 10.0.0.1
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
`;
    const { lines, checked: count } = checkOf(service);
    expect([count, lines.map(({ severity, where, object }) => `${severity} ${where} ${object}`)]).toEqual([
      1,
      ["warning f.yaml:6 Service web"],
    ]);
    expect(lines[0]?.message).toContain("loadBalancerIPs");
  });

  test("the same object twice: the cluster keeps the last", () => {
    const { lines, rejected } = check(pool("a", "10.0.0.0/24"), pool("a", "10.0.1.0/24"), announceAll);
    expect([rejected, lines.map(({ message }) => message)]).toEqual([
      0,
      ["the same object is in pools.yaml:2, too; the cluster keeps the one that is applied last"],
    ]);
    expect(check(pool("a", "10.0.0.0/24"), pool("a", "10.0.0.0/24"), announceAll).lines).toEqual([]);
  });

  test("a BFDProfile that is not among the files may be in the cluster", () => {
    const peer = `
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: tor }
spec: { myASN: 1, peerASN: 2, peerAddress: 10.0.0.1, bfdProfile: fast }
`;
    expect(checkOf(peer).lines).toMatchObject([{ severity: "warning", path: "spec.bfdProfile" }]);
  });

  test("MetalLB's old ConfigMap leads to metallb convert", () => {
    const map = "kind: ConfigMap\napiVersion: v1\ndata:\n  config: |\n    address-pools: []\n";
    expect(checkOf(map)).toMatchObject({ checked: 0, lines: [{ severity: "warning", path: "data.config" }] });
  });
});

describe("the namespace", () => {
  const namespaced = (name: string, namespace: string) =>
    pool(name, `10.0.${name.length}.0/24`).replace("metallb-system", namespace);
  const refused = (texts: string[], namespace?: string) =>
    checkManifests([{ file: "f", text: texts.join("---") }], { namespace })
      .lines.filter(({ path }) => path === "metadata.namespace")
      .map(({ object }) => object);

  test.each<[string, string[], string | undefined, string[]]>([
    ["default is never right", [namespaced("a", "default")], undefined, ["IPAddressPool a"]],
    ["the one that all name is right", [namespaced("a", "lb"), namespaced("bb", "lb")], undefined, []],
    [
      "one of two is wrong",
      [namespaced("a", "lb"), namespaced("bb", "metallb-system")],
      undefined,
      ["IPAddressPool a"],
    ],
    ["the flag decides", [namespaced("a", "metallb-system")], "lb", ["IPAddressPool a"]],
  ])("%s", (_, texts, namespace, wanted) => {
    expect(refused(texts, namespace)).toEqual(wanted);
  });
});

describe("findManifests() and exitCodeOf()", () => {
  const folder = mkdtempSync(join(tmpdir(), "metallb-check-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  const write = (name: string, content: string | Uint8Array) => {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
    return path;
  };
  const exitCode = (...paths: string[]) => exitCodeOf(checkManifests(findManifests(paths)));

  test("a folder: with subfolders and endings in any letter case, without hidden files", () => {
    for (const name of ["a.YAML", "b/c.yml", "b/d/e.Json", "b/notes.txt", ".git/x.yaml"]) write(name, "");
    expect(findManifests([folder]).map(({ file }) => file.slice(folder.length + 1))).toEqual([
      "a.YAML",
      "b/c.yml",
      "b/d/e.Json",
    ]);
  });

  test("0: all valid; 1: something is rejected; 2: nothing could be validated", () => {
    const right = write("codes/right.yaml", `${pool("a", "10.0.0.0/24")}---${announceAll}`);
    const wrong = write("codes/wrong.yaml", pool("b", "10.0.9.9-10.0.9.1"));
    const empty = write("codes/empty.yaml", "");
    const foreign = write("codes/foreign.yaml", "apiVersion: v1\nkind: Secret\n");
    const latin1 = write("codes/latin1.yaml", Buffer.from("# für\n", "latin1"));
    expect(
      [right, wrong, empty, foreign, latin1, join(folder, "nowhere")].map((path) => exitCode(path)),
    ).toEqual([0, 1, 2, 2, 2, 2]);
    expect([exitCode(right, empty), exitCode(right, latin1), exitCode(wrong, latin1)]).toEqual([0, 2, 1]);
  });

  test("a template or a list in a folder is skipped; as a named file it is an error", () => {
    const template = write("chart/template.yaml", "a:\n  {{- if .Values.b }}\n  c: 1\n  {{- end }}\n");
    write("chart/patch.yaml", "- op: remove\n");
    write("chart/pool.yaml", pool("a", "10.0.0.0/24"));
    expect([exitCode(join(folder, "chart")), exitCode(template)]).toEqual([0, 1]);
  });

  const swapped = (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16();
  test.each<[string, (text: string) => string | Buffer]>([
    ["Windows line ends", (text) => text.replaceAll("\n", "\r\n")],
    ["line ends of old spreadsheets", (text) => text.replaceAll("\n", "\r")],
    ["a byte-order mark", (text) => `\uFEFF${text}`],
    ["UTF-16 from Notepad", (text) => Buffer.from(`\uFEFF${text}`, "utf16le")],
    ["UTF-16, big end first", swapped],
    ["no line end", (text) => text.trimEnd()],
    ["an empty document at the end", (text) => `${text}---\n`],
    ["spaces at line ends", (text) => text.replaceAll("\n", "  \n")],
    [
      "flags in other words",
      (text) => text.replaceAll(/: true$/gm, ": Yes").replaceAll(/: false$/gm, ": off"),
    ],
  ])("reads our examples equally when they are saved with %s", (_, save) => {
    const examples = join(import.meta.dir, "../../docs/examples/configuration");
    const files = readdirSync(examples).map((name) => join(examples, name));
    expect(files.length).toBeGreaterThan(3);
    for (const file of files) {
      const copy = write("saved/example.yaml", save(readFileSync(file, "utf8")));
      const read = (path: string) => {
        const { lines, ...counts } = checkManifests(findManifests([path]));
        return { ...counts, messages: lines.map(({ object, message }) => `${object} ${message}`) };
      };
      expect(read(copy)).toEqual(read(file));
      expect(read(copy)).toMatchObject({ rejected: 0, unread: 0 });
    }
  });

  test("reports why a file was not read", () => {
    const result = checkManifests(findManifests([join(folder, "nowhere")]));
    expect(checkText(result, translatorFor({}))).toStartWith(
      `✗ not read  cannot read ${join(folder, "nowhere")}: there is no such file`,
    );
    const large = write("large/pools.yaml", "");
    truncateSync(large, 65 * 2 ** 20);
    const [line] = checkManifests(findManifests([large])).lines;
    expect(line?.message).toBe(`cannot read ${large}: it has 65 MB; 64 MB are supported`);
  });
});

test("a name cannot change what the terminal shows", () => {
  const source = {
    file: "a.json",
    text: JSON.stringify({
      apiVersion: "metallb.io/v1beta1",
      kind: "Community",
      metadata: { name: "a\u001b[2K\nb" },
    }),
  };
  const text = checkText(checkManifests([source]), translatorFor({}));
  expect(text).toContain("Community a\\u001b[2K\\nb: metadata.name");
  expect(text.split("\n")).toHaveLength(2);
});

test("in a Korean locale everything is Korean", () => {
  const environment = { LANG: "ko_KR.UTF-8" };
  const source = { file: "a.yaml", text: pool("A", "10.0.0.0/24") };
  const range = { file: "b.yaml", text: pool("b", "10.0.0.1") };
  const text = checkText(checkManifests([source, range], { environment }), translatorFor(environment));
  expect(text).toContain('spec.addresses[0]: "10.0.0.1" 값은 단일 주소입니다. 10.0.0.1/32 형식으로 쓰세요');
  expect(text).toContain('✗ 거부됨   a.yaml:4  IPAddressPool A: metadata.name: "A" 이름은 쓸 수 없습니다.');
  expect(text).toEndWith("검사 2개, 거부 2개, 경고 0개");
  const placeholders = (each: string) => each.match(/\{\w+/g)?.sort() ?? [];
  for (const [key, english] of Object.entries(catalogues.en)) {
    expect(placeholders(catalogues.ko[key as keyof typeof catalogues.en])).toEqual(placeholders(english));
  }
});

describe("checkManifests() and Kubernetes' own kinds", () => {
  const peer = `
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: tor, namespace: metallb-system }
spec: { myASN: 1, peerASN: 2, peerAddress: 192.0.2.1, passwordSecret: { name: key } }
`;
  const secret = (rest: string, namespace = "metallb-system") =>
    `\napiVersion: v1\nkind: Secret\nmetadata: { name: key, namespace: ${namespace} }\n${rest}\n`;
  const basicAuth = "type: kubernetes.io/basic-auth\n";
  const errors = (...texts: string[]) =>
    check(...texts).lines.flatMap(({ severity, message }) => (severity === "error" ? message : []));

  test.each([
    ["stringData: { password: secret }", "Opaque"],
    [`${basicAuth}stringData: { username: secret }`, "password"],
    [`${basicAuth}data: { password: ${btoa("x".repeat(81))} }`, "81"],
  ])("a peer cannot use the Secret %p", (rest, hint) => {
    expect(errors(peer, secret(rest))).toEqual([expect.stringContaining(hint)]);
  });

  test("a Secret that is absent, encrypted or of another namespace is no error", () => {
    for (const others of [[], [secret("type: ENC[x]\nsops: {}")], [secret("", "shop")]])
      expect(errors(peer, ...others)).toEqual([]);
  });

  test("a patch without ports, and a field of a newer Kubernetes, are warnings", () => {
    const patch =
      "\napiVersion: v1\nkind: Service\nmetadata: { name: web }\nspec: { type: LoadBalancer, quantum: 1 }\n";
    expect(check(patch).lines.map(({ severity, path }) => `${severity} ${path}`)).toEqual([
      "warning spec.quantum",
      "warning spec.ports",
    ]);
  });

  test("a file over a limit is rejected, unless it was found in a folder and is no manifest", () => {
    const text = `a: ${"[".repeat(5_000)}`;
    expect(check(text)).toMatchObject({
      rejected: 1,
      lines: [{ message: expect.stringContaining("200 deep") }],
    });
    expect(checkManifests([{ file: "data.yaml", text, isFound: true }])).toMatchObject({
      rejected: 0,
      others: 1,
    });
  });
});
