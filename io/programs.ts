/** A program that hangs is killed after this. */
const limitMs = 30_000;

/**
 * Runs a program from PATH or the `sbin` directories, and yields its output in pieces. Throws an Error with the first line
 * of its complaint if it is missing or fails.
 */
export async function* outputOf([name = "", ...args]: readonly string[], input = ""): AsyncGenerator<string> {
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
