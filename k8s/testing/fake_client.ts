import type { KubeObject, ObjectList, PatchTarget } from "../types.ts";
import { MemoryApi } from "./memory_api.ts";

/** An API server that stores nothing: lists are scripted, the test controls the watches, and writes are recorded. */
export class FakeClient extends MemoryApi {
  readonly lists: (ObjectList | Error)[] = [];
  readonly created: KubeObject[] = [];
  readonly patched: { name: string; body: unknown }[] = [];
  /** Runs before each create and patch; an error that it throws is the answer. */
  beforeWrite: () => void | Promise<void> = () => {};
  /** resourceVersion in the answer to a patch. */
  answerVersion: string | undefined;
  listCount = 0;

  override async *pages(): AsyncGenerator<ObjectList> {
    this.listCount++;
    const next = this.lists.shift();
    if (!next) throw new Error("The script has no more lists");
    if (next instanceof Error) throw next;
    yield next;
  }

  override async create(_resource: unknown, object: KubeObject): Promise<KubeObject> {
    await this.beforeWrite();
    this.created.push(object);
    return object;
  }

  override async patch(
    _resource: unknown,
    { name }: PatchTarget,
    _type: string,
    body: unknown,
  ): Promise<KubeObject> {
    await this.beforeWrite();
    this.patched.push({ name, body });
    return { metadata: { name, resourceVersion: this.answerVersion } };
  }
}

/** A logger that stores its lines. */
export function keptLog() {
  const lines: string[] = [];
  const keep =
    (level: string) =>
    (message: string, fields: Record<string, unknown> = {}) => {
      lines.push(`${level} ${message} ${JSON.stringify(fields)}`);
    };
  return { lines, debug: keep("debug"), info: keep("info"), warn: keep("warn"), error: keep("error") };
}
