/** A program that hangs is killed after this. */
const limitMs = 30_000;

/**
 * Runs a program from PATH or the `sbin` directories, and yields its output in pieces. Throws an Error with the first line
 * of its complaint if it is missing or fails.
 */
async function* outputOf([name = "", ...args]: readonly string[], input = ""): AsyncGenerator<string> {
  // The image has Debian's `ip` in /usr/libexec; the one in its PATH only reads.
  const path = Bun.which(name, { PATH: `/usr/libexec:${process.env.PATH ?? ""}:/usr/sbin:/sbin` });
  if (path === null) throw new Error(`${name} is not installed`);
  const child = Bun.spawn([path, ...args], {
    stdin: input === "" ? "ignore" : Buffer.from(input),
    stdout: "pipe",
    stderr: "pipe",
    timeout: limitMs,
    killSignal: "SIGKILL",
  });
  const errors = child.stderr.text();
  const decoder = new TextDecoder();
  for await (const bytes of child.stdout) yield decoder.decode(bytes, { stream: true });
  if ((await child.exited) === 0) return;
  const [complaint] = (await errors).trim().split("\n");
  throw new Error(`${name} failed: ${complaint?.slice(0, 200) || (child.signalCode ?? child.exitCode)}`);
}

let hasNftCrashed = false;

/**
 * Runs an nftables script for one table as one transaction. Needs CAP_NET_ADMIN, as do the functions below.
 *
 * Before a change, nft 1.0.6 reads the sets of all tables, and crashes on those that nft 1.1 has made. If the script ends
 * with a listing, it reads only that table. That is slower, and leaves an empty table in place of a deleted one.
 */
export async function runNft(table: string, script: string): Promise<void> {
  const listing = `add table ${table}\nadd chain ${table} listed\nlist chain ${table} listed\n`;
  const isListed = hasNftCrashed;
  try {
    await Array.fromAsync(outputOf(["nft", "--file", "-"], isListed ? script + listing : script));
  } catch (error) {
    if (isListed || !`${error}`.endsWith("SIGSEGV")) throw error;
    hasNftCrashed = true;
    await runNft(table, script);
  }
}

/** A table such as `ip filter`, as JSON. `--terse` leaves out the elements of sets. */
export async function listNftTable(table: string, ...flags: readonly "--terse"[]): Promise<string> {
  return (
    await Array.fromAsync(outputOf(["nft", "--json", ...flags, "list", "table", ...table.split(" ")]))
  ).join("");
}

/** Runs `ip` commands, one in each line. A command that fails does not stop the others, but the first failure is thrown. */
export async function runIp(batchScript: string, family?: "-4" | "-6"): Promise<void> {
  if (batchScript === "") return;
  await Array.fromAsync(outputOf(["ip", ...(family ? [family] : []), "-force", "-batch", "-"], batchScript));
}

/** What `ip` shows, as JSON with numbers in place of names: `listIp("-6", "route", "show")`. Needs no capability. */
export async function listIp(...args: readonly string[]): Promise<string> {
  return (await Array.fromAsync(outputOf(["ip", "-json", "-N", ...args]))).join("");
}

/** Counts lines of the conntrack table, which may be too large to hold. */
export async function countConntrack(isCounted: (line: string) => boolean): Promise<number> {
  let count = 0;
  let rest = "";
  for (const family of ["ipv4", "ipv6"]) {
    for await (const piece of outputOf(["conntrack", "--dump", "--family", family])) {
      const lines = (rest + piece).split("\n");
      rest = lines.pop() ?? "";
      count += lines.filter(isCounted).length;
    }
  }
  return count;
}
