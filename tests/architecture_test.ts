import { describe, expect, test } from "bun:test";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";

/** Allowed imports between folders, as ARCHITECTURE.md draws them. A folder may always import itself. */
const arrows: Readonly<Record<string, readonly string[]>> = {
  "main.ts": ["cli", "package.json"],
  controller: ["core", "clock", "io", "k8s", "server"],
  speaker: ["core", "clock", "io", "k8s", "server"],
  sandbox: ["core", "io", "k8s", "server", "yaml"],
  cli: ["core", "io", "k8s", "server", "controller", "speaker", "sandbox"],
  tools: ["core", "k8s", "server"],
  server: ["core", "public", "yaml"],
  k8s: ["core", "clock", "yaml"],
  io: ["core", "clock"],
  yaml: ["core"],
  clock: ["core"],
  core: [],
};

/** Inside core: bytes and net at the bottom, then protocols without configuration, decisions on top. All may use time, equal, table and shell. */
const coreArrows: Readonly<Record<string, readonly string[]>> = {
  bytes: [],
  duration: [],
  net: ["bytes"],
  queue: [],
  supervisor: [],
  time: [],
  problem: [],
  reason: ["problem"],
  input: ["reason"],
  logouts: ["input"],
  schema: ["net", "bytes"],
  config: ["problem", "input", "schema", "net", "bytes", "reason", "duration"],
  ipam: ["config", "net", "bytes", "reason"],
  cluster: ["supervisor", "ipam", "config", "net", "bytes", "reason"],
  load: ["cluster"],
  l2: ["load", "cluster", "config", "net", "bytes", "queue", "reason"],
  bgp: ["kernel", "cluster", "config", "net", "bytes", "queue", "reason"],
  kernel: ["bytes", "cluster", "net"],
  traffic: ["reason", "bytes", "cluster", "config", "delivery", "kernel", "net"],
  speaker: [
    "supervisor",
    "l2",
    "load",
    "bgp",
    "traffic",
    "kernel",
    "bfd",
    "delivery",
    "membership",
    "cluster",
    "ipam",
    "config",
    "net",
    "bytes",
    "reason",
  ],
  incidents: ["report", "cluster", "problem", "delivery", "reason"],
  pod_readiness: ["cluster", "config", "delivery", "ipam"],
  report: [
    "problem",
    "pod_readiness",
    "delivery",
    "l2",
    "load",
    "bgp",
    "traffic",
    "cluster",
    "ipam",
    "config",
    "net",
    "bytes",
    "reason",
  ],
  setup: ["schema", "report", "cluster", "config", "net", "reason"],
  history: ["ipam", "report", "cluster", "config"],
  bfd: ["net", "bytes"],
  delivery: ["net", "bytes"],
  dhcp: ["net", "bytes"],
  membership: ["rate", "net", "bytes", "duration"],
};

/**
 * Inside the sandbox: the network and the cluster's controllers at the bottom, then nodes, the cluster, its
 * processes.
 */
const sandboxArrows: Readonly<Record<string, readonly string[]>> = {
  api_server: [],
  lab: [],
  workload: [],
  agent: ["workload"],
  cluster: ["api_server", "lab", "workload", "agent"],
  processes: ["lab", "cluster"],
};

/** Inside the speaker: a folder for each feature, and the files beside them connect them. */
const speakerArrows: Readonly<Record<string, readonly string[]>> = {
  keepalives: [],
  bgp: ["keepalives"],
  cluster: ["layer2"],
  data_plane: ["keepalives"],
  delivery: [],
  dhcp: [],
  layer2: [],
  members: [],
  kernel: [],
  traffic: ["reason", "kernel"],
};

/** Top-level folders with subfolders, and what every subfolder may import. */
const divided = [
  { room: "sandbox", below: sandboxArrows, isShared: /^sandbox\/(error|options)\.ts$/ },
  { room: "speaker", below: speakerArrows, isShared: /^speaker\/(options|connection)\.ts$/ },
];

/** Identifiers that would bring time, randomness, concurrency or I/O into core. */
const forbiddenInCore: readonly [RegExp, string][] = [
  [/\bawait\b|\basync\b|\bPromise\b/, "asynchronous code"],
  [/\bDate\b|\bperformance\.|\bTemporal\.Now\b/, "the clock"],
  [/\bMath\.random\b|\bcrypto\./, "chance"],
  [/\bset(Timeout|Interval|Immediate)\b|\bqueueMicrotask\b/, "timers"],
  [/\bprocess\.|\bBun\.(?!SHA256\b)|\bBun\b\s*\(|from "bun|from "node:/, "the platform"],
  [/\bconsole\./, "output"],
  [/\bfetch\s*\(/, "the network"],
];

/** `… from "x"`, `import "x"` and `import("x")`. */
const importPattern =
  /^\s*(?:import|export)\b[^;]*?\bfrom\s+"([^"]+)"|^import\s+"([^"]+)"|\bimport\(\s*"([^"]+)"\s*\)/gm;
const isTypeOnly = /^\s*(import|export)\s+type\b/;

const sources = await loadSources();

describe("architecture", () => {
  test("the source files are found", () => {
    expect(sources.length).toBeGreaterThan(20);
    expect(sources.some((source) => source.imports.some((target) => target.startsWith("core/")))).toBe(true);
  });

  test("top-level folders import only along the arrows of ARCHITECTURE.md", () => {
    const broken = sources.flatMap((source) => {
      const from = roomOf(source.path);
      const allowed = arrows[from];
      return source.imports
        .filter((target) => roomOf(target) !== from && !allowed?.includes(roomOf(target)))
        .map((target) => `${source.path} imports ${target}`);
    });
    expect(broken).toEqual([]);
  });

  test("the time and deadlines are WallMs or SteadyMs, never a plain number", () => {
    const plain =
      /\b(?:(?:now|nowMs|wallMs|steadyMs)\??|(?:now|steady|nextDeadline)\(.*\)): (?:\(\) => )?number\b/;
    expect(sources.filter(({ code }) => plain.test(code)).map(({ path }) => path)).toEqual([]);
  });

  test("the result of a parser is checked, and never cast", () => {
    const parser =
      /\b(?:parse|canonical|kubernetes)(?:Address|Prefix|Mac|Range)|\baddressFromBytes|\bfamilyOf/;
    const balancedArguments = /\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)/;
    const cast = new RegExp(`(?:${parser.source})${balancedArguments.source}(?:!(?!=)|\\s+as\\s)`);
    expect("parseAddress(text.trim()) as IpAddress").toMatch(cast);
    expect("parsePrefix(text)!.length").toMatch(cast);
    expect(sources.filter(({ code }) => cast.test(code)).map(({ path }) => path)).toEqual([]);
  });

  test("only core/net declares that a text is a valid address or prefix", () => {
    const casting = sources.filter(({ code }) => /\bas (?:readonly )?(?:Address|Prefix)Text\b/.test(code));
    expect(casting.map(({ path }) => path).filter((path) => !path.startsWith("core/net/"))).toEqual([]);
  });

  // package.json says "sideEffects": false, so that each part of the program loads only the modules that it uses.
  test("no module is imported for its effect alone, because the bundler would drop it", () => {
    expect(sources.filter(({ code }) => /^import\s+"/m.test(code)).map(({ path }) => path)).toEqual([]);
  });

  test("folders in core import only the layers below them", () => {
    const broken = sources
      .filter((source) => source.path.startsWith("core/"))
      .flatMap((source) => {
        const from = source.path.split("/")[1] as string;
        return source.imports
          .map((target) => ({ target, to: target.split("/")[1] as string }))
          .filter(
            ({ target, to }) =>
              target.startsWith("core/") &&
              ![from, "time", "equal", "table", "shell", ...(coreArrows[from] ?? [])].includes(to),
          )
          .map(({ target }) => `${source.path} imports ${target}`);
      });
    expect(broken).toEqual([]);
  });

  test.each(divided)(
    "folders in $room import only the layers below them, through mod.ts",
    ({ room, below, isShared }) => {
      const folderOf = (path: string) =>
        path.startsWith(`${room}/`) ? path.split("/").slice(1, -1)[0] : undefined;
      const broken = sources
        .filter((source) => source.path.startsWith(`${room}/`))
        .flatMap((source) => {
          const from = folderOf(source.path);
          return source.imports
            .filter((target) => target.startsWith(`${room}/`) && !isShared.test(target))
            .filter((target) => {
              const to = folderOf(target);
              const isBelow = from === undefined || below[from]?.includes(to ?? "");
              return to !== from && !(isBelow && target.endsWith("/mod.ts"));
            })
            .map((target) => `${source.path} imports ${target}`);
        });
      expect(broken).toEqual([]);
    },
  );

  test("imports between top-level folders go through mod.ts or server/ports.ts", () => {
    const faces = /(^|\/)mod\.ts$|^server\/ports\.ts$|^public\//;
    const broken = sources
      .filter((source) => source.path !== "main.ts")
      .flatMap((source) =>
        source.imports
          .filter((target) => faceScope(target) !== faceScope(source.path) && !faces.test(target))
          .map((target) => `${source.path} imports ${target}`),
      );
    expect(broken).toEqual([]);
  });

  test("the API server does not depend on MetalLB, and on little else of the product", () => {
    // Only the files at the API server's edge may import the client's types and certificates.
    const allowed = [
      { by: /^sandbox\/api_server\/(testing\/)?[^/]+$/, target: /^k8s\/(certificates\/)?mod\.ts$/ },
      {
        by: /^sandbox\/api_server\//,
        target:
          /^sandbox\/api_server\/|^(k8s\/built_in|core\/(schema|net|bytes|input|time|equal)|yaml)\/mod\.ts$/,
      },
    ];
    const broken = sources
      .filter((source) => source.path.startsWith("sandbox/api_server/"))
      .flatMap((source) =>
        source.imports
          .filter((target) => !allowed.some((rule) => rule.by.test(source.path) && rule.target.test(target)))
          .map((target) => `${source.path} imports ${target}`),
      );
    expect(broken).toEqual([]);
  });

  test("only the speaker's list imports a part, so no part can hold another", () => {
    const own = sources.filter(({ path }) => path.startsWith("core/speaker/"));
    const parts = own
      .filter(({ code }) => / = (essential|optional)Part\(/.test(code))
      .map(({ path }) => path);
    expect(parts).toContain("core/speaker/traffic/path_probes.ts");
    const importers = own.filter(({ imports }) => imports.some((target) => parts.includes(target)));
    expect(importers.map(({ path }) => path)).toEqual(["core/speaker/parts.ts"]);
  });

  test("the speaker's files and what they share with the controller import each other in no circle", () => {
    const own = sources.filter(({ path }) =>
      /^(speaker|core\/(speaker|cluster|kernel|traffic|problem|reason))\//.test(path),
    );
    const importsOf = new Map(own.map(({ path, imports }) => [path, imports]));
    const isInCircle = (path: string): boolean => {
      const reached = new Set(importsOf.get(path));
      for (const each of reached) for (const next of importsOf.get(each) ?? []) reached.add(next);
      return reached.has(path);
    };
    expect([...importsOf.keys()].filter(isInCircle)).toEqual([]);
  });

  test("every suggested command gets its values through core/shell", () => {
    expect(unquotedCommands("`kubectl get service $" + "{name}`")).toHaveLength(1);
    expect(unquotedCommands('"Run: helm upgrade {release}"')).toHaveLength(1);
    expect(unquotedCommands('"kubectl uncordon " + node')).toHaveLength(1);
    expect(unquotedCommands("shell`kubectl patch -p '$" + "{patch}'`")).toHaveLength(1);
    const suggesting = sources.filter(({ path }) => /^(cli|controller|core|k8s|server|speaker)\//.test(path));
    const found = suggesting.flatMap(({ path, code }) =>
      unquotedCommands(code).map((text) => `${path}: ${text}`),
    );
    expect(found).toEqual([]);
  });

  test("a speaker loads no module that it never uses", () => {
    const loaded = loadedBy("main.ts", "speaker/mod.ts", "speaker/data_plane/worker.ts");
    expect([...loaded]).toContain("core/l2/election/mod.ts");
    expect([...loaded]).toContain("hono");
    const unused =
      /^(controller|sandbox|server\/(views|i18n|webhooks|live)|core\/\w+\/shapes)\/|^@kubernetes\/|^@peculiar\/|^yaml$/;
    expect([...loaded].filter((target) => unused.test(target))).toEqual([]);
  });

  test("controller and speaker leave the library for certificates to a worker", () => {
    const loaded = loadedBy("main.ts", "controller/mod.ts", "speaker/mod.ts");
    const calling = sources.filter(
      ({ path, code }) => loaded.has(path) && /\b(createAuthority|issueCertificate)\(/.test(code),
    );
    expect(calling.map(({ path }) => path)).toEqual(["k8s/certificates/authority.ts"]);
  });

  test("only the kernel's driver starts programs for a speaker", () => {
    const loaded = loadedBy("speaker/mod.ts", "speaker/data_plane/worker.ts");
    const starting = sources.filter(
      ({ path, code }) => loaded.has(path) && /\boutputOf\(|Bun\.(spawn|\$)|child_process/.test(code),
    );
    expect(starting.map(({ path }) => path)).toEqual(["io/programs.ts", "speaker/kernel/linux.ts"]);
  });

  test("a controller loads the console only when somebody opens it", () => {
    const loaded = loadedBy("main.ts", "controller/mod.ts");
    expect([...loaded]).toContain("controller/history/store.ts");
    const unused = /^server\/(views|i18n|live|editor|api)\/|^public\/|^yaml$|^diff$/;
    expect([...loaded].filter((target) => unused.test(target))).toEqual([]);
  });

  test("core is deterministic and does no input or output", () => {
    const broken = sources
      .filter((source) => source.path.startsWith("core/"))
      .flatMap((source) =>
        forbiddenInCore
          .filter(([word]) => word.test(source.code))
          .map(([, what]) => `${source.path} uses ${what}`),
      );
    expect(broken).toEqual([]);
  });

  test("unit tests neither sleep nor measure on the real clock", async () => {
    const sleeps = /\bBun\.(sleep|nanoseconds)|\bAtomics\.wait|\bhrtime\b|\bfastClock\b|timers\/promises/;
    // A timeout of 0 only lets the event loop turn.
    const needsFakeTimers = /\bsetTimeout\((?!.*, 0\))|\bsetInterval\(|\bperformance\.now\(/;
    const paths = filesOfRooms("**/*_test.{ts,tsx}");
    const broken: string[] = [];
    for (const path of paths) {
      const text = await Bun.file(join(import.meta.dir, "..", path)).text();
      if (sleeps.test(text) || (needsFakeTimers.test(text) && !text.includes("useFakeTimers(")))
        broken.push(path);
    }
    expect(paths.length).toBeGreaterThan(100);
    expect(broken).toEqual([]);
  });

  test("every type name in core is unique", () => {
    const files = new Map<string, string[]>();
    for (const { path, code } of sources.filter((source) => source.path.startsWith("core/"))) {
      for (const [, name = ""] of code.matchAll(
        /^export (?:declare )?(?:abstract )?(?:interface|type|class|enum) (\w+)/gm,
      )) {
        files.set(name, [...(files.get(name) ?? []), path]);
      }
    }
    expect(files.size).toBeGreaterThan(100);
    expect([...files].filter(([, places]) => places.length > 1)).toEqual([]);
  });

  test("core imports nothing from npm but valibot", () => {
    const broken = sources.filter(
      (source) => source.path.startsWith("core/") && source.packages.some((name) => name !== "valibot"),
    );
    expect(broken.map((source) => `${source.path} imports ${source.packages}`)).toEqual([]);
  });
});

describe("the tests", () => {
  const root = join(import.meta.dir, "..");
  const imports = [...new Bun.Glob("tests/**/*.{ts,tsx}").scanSync(root)].flatMap((path) =>
    [...readFileSync(join(root, path), "utf8").matchAll(importPattern)]
      // An indented import statement is part of a script in a string.
      .filter(([text]) => !/^\n* +import /.test(text))
      .map((match) => match[1] ?? match[2] ?? match[3])
      .filter((name) => /^[.#]/.test(name))
      .map((name) => ({ path, target: resolveSpecifier(path, name) })),
  );

  // The compiler does not check the tests, and many of them run only at night.
  test("import only files that exist", () => {
    expect(imports.length).toBeGreaterThan(1_000);
    expect(imports.filter(({ target }) => !existsSync(join(root, target)))).toEqual([]);
  });

  test.each([
    ["tests/e2e/support/", /^tests\/integration\//],
    ["tests/integration/harness/", /^tests\/e2e\//],
    ["tests/support/", /^tests\/(?!support\/)/],
  ])("in %s do not depend on the helpers of the other kind", (folder, forbidden) => {
    expect(imports.filter(({ path, target }) => path.startsWith(folder) && forbidden.test(target))).toEqual(
      [],
    );
  });
});

describe("the pages for newcomers", () => {
  test.each([
    "README.md",
    "README.ko.md",
    "ARCHITECTURE.md",
    "CONTRIBUTING.md",
    "SECURITY.md",
    "tests/README.md",
    "sandbox/api_server/README.md",
  ])("%s names only files that exist", async (page) => {
    const root = join(import.meta.dir, "..");
    const text = await Bun.file(join(root, page)).text();
    const named = Array.from(text.matchAll(/`((?:[a-z0-9_]+\/)+[\w.]*)`/g), ([, path = ""]) => path);
    const missing = named.filter(
      (path) => !existsSync(join(root, path)) && !existsSync(join(root, dirname(page), path)),
    );
    expect(missing).toEqual([]);
  });
});

interface Source {
  path: string;
  /** Removes comments and the contents of strings. */
  code: string;
  /** Repository paths. */
  imports: string[];
  packages: string[];
  /** Both list what is loaded with the file: neither types nor later `import()` calls. */
  loads: string[];
}

/** The commands in a file that have a value which `shell` does not quote, or which stands between quotes of their own. */
function unquotedCommands(code: string): string[] {
  const program = /kubectl|helm|curl|nc|ssh|sysctl|ethtool|tcpdump|arping|printf|export(?= [A-Z]+=)|\.\/run/;
  const ownCommand =
    /metallb(?: [a-z]+)+(?= -)|metallb explain(?= \$?\{)|ip(?= (?:-\w|link|route|address|neigh) )/;
  const upToValue = /(?: [\w./=:'"%|&-]*)+(?:\$?\{|" \+)/;
  const command = new RegExp(
    `(?<![\\w./-])(?:${program.source}|${ownCommand.source})${upToValue.source}`,
    "g",
  );
  const tagged = /\bshell`[^`]*`/g;
  // In a text for users, fillTemplate passes the values between backticks to `shell`.
  const inText = /`[^`$"\n]*`/g;
  const requoted = (code.match(tagged) ?? []).filter((text) => /['"]\$\{/.test(text));
  return [...requoted, ...(code.replace(tagged, "").replace(inText, "").match(command) ?? [])];
}

function filesOfRooms(pattern: string): string[] {
  const glob = new Bun.Glob(pattern);
  return Object.keys(arrows)
    .filter((room) => room !== "main.ts")
    .flatMap((room) =>
      [...glob.scanSync({ cwd: join(import.meta.dir, "..", room) })].map((path) => `${room}/${path}`),
    );
}

async function loadSources(): Promise<Source[]> {
  const root = join(import.meta.dir, "..");
  const found: Source[] = [];
  const paths = filesOfRooms("**/*.{ts,tsx}");
  if (await Bun.file(join(root, "main.ts")).exists()) paths.push("main.ts");
  for (const path of paths.sort()) {
    if (/_test\.tsx?$/.test(path)) continue;
    const text = await Bun.file(join(root, path)).text();
    const matches = [...text.matchAll(importPattern)];
    const specifiers = matches.map((match) => (match[1] ?? match[2] ?? match[3]) as string);
    const loads = matches.flatMap((match) => (isTypeOnly.test(match[0]) ? [] : (match[1] ?? match[2] ?? [])));
    found.push({
      path,
      code: text.replace(/\/\*[\s\S]*?\*\//g, "").replace(/(^|[^:"'`])\/\/.*$/gm, "$1"),
      imports: specifiers.filter((name) => /^[.#]/.test(name)).map((name) => resolveSpecifier(path, name)),
      packages: specifiers.filter((name) => !/^[.#]/.test(name)),
      loads: loads.map((name) => (/^[.#]/.test(name) ? resolveSpecifier(path, name) : name)),
    });
  }
  return found;
}

function resolveSpecifier(from: string, specifier: string): string {
  if (specifier.startsWith("#")) return specifier.slice(1);
  return normalize(join(dirname(from), specifier));
}

function roomOf(path: string): string {
  return path.split("/")[0] as string;
}

/** The folder whose files may import each other directly: core/bgp, or a whole edge or driver. */
function faceScope(path: string): string {
  const parts = path.split("/");
  return parts[0] === "core" ? parts.slice(0, 2).join("/") : (parts[0] as string);
}

/** The modules that are loaded together with these, without those that are imported later. */
function loadedBy(...paths: string[]): Set<string> {
  const loaded = new Set(paths);
  for (const target of loaded)
    for (const next of sources.find(({ path }) => path === target)?.loads ?? []) loaded.add(next);
  return loaded;
}
