/** The edits by which `injector.ts` gets into the product. They change nothing in a run without exceptions. */
import type { Edit } from "../os/loader.ts";

const supervisor = "core/supervisor/supervisor.ts";
const tasks = "io/supervised_tasks.ts";

export const bugEdits: readonly Edit[] = [
  {
    file: supervisor,
    find: /this\.#instance = (this\.feature\.start\(.*\));/,
    replace: "this.#instance = globalThis.bugs ? bugs.start(this, this.feature, () => $1) : $1;",
  },
  {
    file: supervisor,
    find: /try \{\s+return work\(instance\);/,
    replace: "try { return globalThis.bugs ? bugs.call(this, () => work(instance)) : work(instance);",
  },
  { file: supervisor, find: "  fail(error: unknown): void {", replace: "$& globalThis.bugs?.failed(error);" },
  {
    file: supervisor,
    find: / {2}release\(supervised.*/,
    replace: "$& globalThis.bugs?.released(supervised);",
  },
  { file: supervisor, find: "const pauseMs = ", replace: "$& globalThis.bugs?.pauseMs ?? " },
  // A part may contain an exception by skipping the Service that it was handling.
  {
    file: "core/speaker/skipped_services.ts",
    find: "} catch (error) {",
    replace: "$& globalThis.bugs?.failed(error);",
  },
  { file: tasks, find: "this.#supervisor.supervise({", replace: "$& isTask: true," },
  {
    file: tasks,
    find: /create\((scopeOf\(.*\))\);/,
    replace: "create(globalThis.bugs ? bugs.scope($1) : $1);",
  },
  {
    file: "speaker/data_plane/features.ts",
    find: /definition\.create\((.*)\);/,
    replace: "definition.create(globalThis.bugs ? bugs.scope($1) : $1);",
  },
];

/** The first line of a private async method, with all its parameters. */
const asyncMethod = /^ {2}async (#\w+)(?:<.*>)?\((?:.*|\n(?: {4}.*\n)+ {2}\).*) \{$/gm;

/** A feature may start such a method and forget its promise. An exception there would end the process. */
export function withBackgroundHooks(file: string, source: string): string {
  if (!/^(speaker\/|controller\/|k8s\/(events|object_reconciler)\.ts)/.test(file)) return source;
  return source.replace(asyncMethod, '$& globalThis.bugs?.background(this, "$1");');
}

const inMethod = (file: string, method: string, code: string): Edit => ({
  file,
  find: new RegExp(`^ {2}${method}\\(.*\\{$`, "m"),
  replace: `$& globalThis.bugs?.essential("${code}");`,
});

/** Essential code that can be made to throw: the handlers and decisions of every essential part, and samples of the drivers and of the controller. */
export const essentialEdits: readonly Edit[] = [
  {
    file: "core/speaker/running_part.ts",
    find: "const yielded = ",
    replace: 'if (!this.definition.fallbacks) globalThis.bugs?.essential("the part " + this.name); $&',
  },
  inMethod("speaker/data_plane/layer2.ts", "answer", "the worker's responder"),
  inMethod("speaker/data_plane/ring/ring_driver.ts", "send", "the worker's ring"),
  inMethod("speaker/bgp/routes.ts", "apply", "the BGP driver"),
  inMethod("controller/leader/status_writer.ts", "enqueue", "the controller's status writer"),
];
