import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { bugEdits, withBackgroundHooks } from "../bugs/edits.ts";
import { checkReplaced } from "../invariants/values.ts";

const root = join(import.meta.dir, "../../../..");

/** Replaces the first match in a source file of the product while it is loaded. */
export interface Edit {
  readonly file: string;
  readonly find: string | RegExp;
  readonly replace: string;
}

const replacedModules: Readonly<Record<string, string>> = {
  "#io/mod.ts": "io.ts",
  "./http.ts": "http.ts",
  "./kernel_file.ts": "kernel_file.ts",
  "node:crypto": "node/crypto.ts",
  "node:fs": "node/fs.ts",
  "node:fs/promises": "node/fs_promises.ts",
  "node:net": "node/net.ts",
  "node:os": "node/os.ts",
  "node:worker_threads": "node/worker_threads.ts",
};

/** The context of each controller, by its Pod. */
export const runningControllers = new Map();
Object.assign(globalThis, { runningControllers, checkReplaced });

const worker = "speaker/data_plane/worker.ts";
const adaptations: readonly Edit[] = [
  // The worker's script runs once for each speaker, and must not block.
  {
    file: worker,
    find: /^(.*from "[^"]+";\n)(.*)$/s,
    replace: "$1export default async (workerData, runLoop) => {$2}",
  },
  { file: worker, find: "loop.run();", replace: "await runLoop(loop, layer2.owned);" },
  // The console's pages have a preview only as HTML.
  {
    file: "controller/servers.ts",
    find: /export async function openServers.*/,
    replace: "$& globalThis.runningControllers.set(context.options.podName, context);",
  },
  {
    file: "core/speaker/shared_values.ts",
    find: "const before = this.#versions.get(name);",
    replace: "$& globalThis.checkReplaced(name, before, version);",
  },
  {
    file: "core/speaker/shared_values.ts",
    find: "if (table.put(part, row))",
    replace: "globalThis.checkReplaced(name, table.get(part), row); $&",
  },
  // Nothing may reach the real kernel.
  {
    file: "io/libc.ts",
    find: "function load(): Libc {",
    replace: `$& throw new Error("Cannot call the kernel: add this caller to tests/simulation/system/os/io.ts");`,
  },
];

/** From now on the product's files import the simulated operating system. Call it before any of them is loaded. */
export function installLoader(planted: readonly Edit[]): void {
  const edited = new Map<string, string>();
  const read = (file: string) => edited.get(file) ?? readFileSync(join(root, file), "utf8");
  for (const { file, find, replace } of [...planted, ...adaptations, ...bugEdits]) {
    const before = read(file);
    edited.set(file, before.replace(find, replace));
    if (read(file) === before) throw new Error(`Cannot edit ${file} for the simulator: it has no ${find}`);
  }
  const files = ["(controller|speaker|k8s|io)/.*\\.ts", ...edited.keys()];
  Bun.plugin({
    name: "simulated operating system",
    setup(build) {
      build.onLoad({ filter: new RegExp(`^${RegExp.escape(root)}/(${files.join("|")})$`) }, ({ path }) => ({
        loader: "ts",
        contents: withBackgroundHooks(relative(root, path), redirect(read(relative(root, path)))),
      }));
    },
  });
}

function redirect(source: string): string {
  return (
    source
      .replace(/from "([^"]+)"/g, (whole, name: string) => {
        const replacement = replacedModules[name];
        return replacement ? `from ${JSON.stringify(join(import.meta.dir, replacement))}` : whole;
      })
      // import() takes real time.
      .replace(/(?<!typeof )\bimport\(("[^"]+")\)/g, "Promise.resolve(require($1))")
  );
}
