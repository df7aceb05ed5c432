/*
 * The memory cgroup of a container, in version 1 or 2. The kernel charges a cached page of a file to the cgroup that read it first, so
 * each container gets its own copy of the program, which is not in the page cache. It then pays for its code, as after a reboot.
 */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../support/eventually.ts";
import { must } from "../../support/run.ts";

export interface ContainerMemory {
  readonly anonymousMiB: number;
  /** The pages of files that a process has mapped. */
  readonly codeMiB: number;
  /** The highest total since the start. It includes the kernel's memory, `nft`, and cached pages that no process has mapped. */
  readonly peakMiB: number;
  /** The pages that the kernel has evicted and then had to read again, since the start. */
  readonly rereadMiB: number;
}

const pageBytes = 4_096;
const isVersion1 = existsSync("/sys/fs/cgroup/memory/memory.stat");
const names = isVersion1
  ? {
      limit: "memory.limit_in_bytes",
      peak: "memory.max_usage_in_bytes",
      anonymous: "rss",
      code: "mapped_file",
    }
  : { limit: "memory.max", peak: "memory.peak", anonymous: "anon", code: "file_mapped" };

/** In version 2, a cgroup with processes cannot delegate a controller, so the parent is the root. */
function parentCgroup(): string {
  if (!isVersion1) return "/sys/fs/cgroup";
  const [, own] = /^\d+:memory:(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"));
  return join("/sys/fs/cgroup/memory", own);
}

export class Container {
  readonly #cgroup: string;

  constructor(name: string, limitMi: number) {
    this.#cgroup = join(parentCgroup(), `mlbt-${process.pid}-${name}`);
    mkdirSync(this.#cgroup);
    writeFileSync(join(this.#cgroup, names.limit), `${limitMi}M`);
  }

  /** The command line that runs a command in this container. */
  command(...argv: string[]): string[] {
    return ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', this.#cgroup, ...argv];
  }

  memory(): ContainerMemory {
    const read = (file: string): string => readFileSync(join(this.#cgroup, file), "utf8");
    const stat = read("memory.stat");
    const field = (name: string): number => Number(new RegExp(`^${name} (\\d+)`, "m").exec(stat)[1]);
    return {
      anonymousMiB: field(names.anonymous) / 2 ** 20,
      codeMiB: field(names.code) / 2 ** 20,
      peakMiB: Number(read(names.peak)) / 2 ** 20,
      rereadMiB: (field("workingset_refault_file") * pageBytes) / 2 ** 20,
    };
  }

  async remove(): Promise<void> {
    const isEmpty = (): boolean => readFileSync(join(this.#cgroup, "cgroup.procs"), "utf8") === "";
    await eventually(`the processes of ${this.#cgroup} have ended`, isEmpty, 10_000, 20);
    rmdirSync(this.#cgroup);
  }
}

/** With `nocache`, dd calls posix_fadvise(POSIX_FADV_DONTNEED), which skips dirty pages. */
export async function copyUncached(program: string, copy: string): Promise<void> {
  const script = `cp "$0" "$1"; sync "$1"; dd if="$1" iflag=nocache count=0 status=none
    [ "$(fincore --raw --noheadings --output PAGES "$1")" = 0 ] || { echo "$1 stays in memory. Set TMPDIR to a disk." >&2; false; }`;
  await must(["sh", "-ec", script, program, copy]);
}
