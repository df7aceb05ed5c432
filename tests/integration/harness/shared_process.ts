import { readFileSync } from "node:fs";

type Input = Bun.SpawnOptions.Writable;
type Output = Bun.SpawnOptions.Readable;

export type SharedProcess<
  In extends Input = Input,
  Out extends Output = Output,
  Err extends Output = Output,
> = Pick<
  Bun.Subprocess<In, Out, Err>,
  "pid" | "stdin" | "stdout" | "stderr" | "exited" | "exitCode" | "kill"
>;

/** The shell's own stderr is discarded, or it would add "Killed" to the command's. */
const script = 'trap : TERM; exec 3>&2 2>/dev/null; (exec "$@" 2>&3 3>&-); exit';

/**
 * `Bun.spawn` for a process that several tests share. When a test times out, `bun test` sends SIGTERM to all its
 * children, also to those of beforeAll. A shell takes that signal in the command's place, and has its exit code.
 * When the test process ends, the command gets `lastSignal`.
 */
export function spawnShared<
  const In extends Input = "ignore",
  const Out extends Output = "pipe",
  const Err extends Output = "inherit",
>(
  command: readonly string[],
  options: Bun.SpawnOptions.OptionsObject<In, Out, Err>,
  lastSignal: "TERM" | "KILL" = "KILL",
): SharedProcess<In, Out, Err> {
  const inShell = ["setpriv", "--pdeathsig", "KILL", "sh", "-c", script, "sh"];
  const shell = Bun.spawn([...inShell, "setpriv", "--pdeathsig", lastSignal, ...command], options);
  const pid = childOf(shell.pid) ?? shell.pid;
  const { stdin, stdout, stderr, exited } = shell;
  return {
    pid,
    stdin,
    stdout,
    stderr,
    exited,
    get exitCode() {
      return shell.exitCode;
    },
    kill(signal = "SIGTERM") {
      if (shell.exitCode !== null || shell.signalCode !== null) return;
      try {
        process.kill(pid, signal);
      } catch (error) {
        // The shell ends a moment after the command.
        if (error.code !== "ESRCH") throw error;
      }
    },
  };
}

/** Waits for the shell's fork. Undefined if the command has ended already. */
function childOf(pid: number): number | undefined {
  while (isRunning(pid)) {
    const child = Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8"), 10);
    if (child > 0) return child;
    Bun.sleepSync(1);
  }
  return undefined;
}

/** A zombie does not count, because a container may have no process that reaps it. */
export function isRunning(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  } catch {
    return false;
  }
}
