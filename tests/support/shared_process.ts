import { readFileSync } from "node:fs";
import { HelperFailed, reportFailure, withdrawFailure } from "./helper_failure.ts";
import { LastWords } from "./last_words.ts";

type Input = Bun.SpawnOptions.Writable;
type Output = Bun.SpawnOptions.Readable;

export type SharedProcess<
  In extends Input = Input,
  Out extends Output = Output,
  Err extends Output = Output,
> = Pick<
  Bun.Subprocess<In, Out, Err>,
  "pid" | "stdin" | "stdout" | "stderr" | "exited" | "exitCode" | "kill"
> & {
  /** The end of its standard error, and of its standard output unless that is piped. */
  lastWords(): string;
};

interface Ending {
  /** The exit codes with which it may end by itself. Default: 0 if its input is a pipe, or else none. */
  mayEndWith?: readonly number[];
}

/** The exit code of timeout(1). */
export const timedOut = 124;

const survivedSignals: unknown[] = ["SIGSTOP", "SIGCONT", "SIGHUP"];
/** A child of the command may keep its output open. */
const lastWordsWaitMs = 200;

/** The shell's own stderr is discarded, or it would add "Killed" to the command's. */
const script = 'trap : TERM; exec 3>&2 2>/dev/null; (exec "$@" 2>&3 3>&-); exit';

/**
 * `Bun.spawn` for a process that several tests share. When a test times out, `bun test` sends SIGTERM to all its
 * children, also to those of beforeAll. A shell takes that signal in the command's place, and has its exit code.
 * When the test process ends, the command gets `lastSignal`. If the command ends without `kill`, the running
 * wait throws its exit code and last words.
 */
export function spawnShared<
  const In extends Input = "ignore",
  const Out extends Output = "pipe",
  const Err extends Output = "inherit",
>(
  command: readonly string[],
  options: Bun.SpawnOptions.OptionsObject<In, Out, Err> & Ending,
  lastSignal: "TERM" | "KILL" = "KILL",
): SharedProcess<In, Out, Err> {
  const inShell = ["setpriv", "--pdeathsig", "KILL", "sh", "-c", script, "sh"];
  const [input, out = "pipe", err = "inherit"] = options.stdio ?? [
    options.stdin,
    options.stdout,
    options.stderr,
  ];
  const { mayEndWith = input === "pipe" ? [0] : [] } = options;
  const output = out === "pipe" ? undefined : new LastWords(out, process.stdout);
  const errors = new LastWords(err, process.stderr);
  const shell = Bun.spawn([...inShell, "setpriv", "--pdeathsig", lastSignal, ...command], {
    ...options,
    stdio: [input ?? "ignore", output?.option ?? out, errors.option],
  });
  const pid = childOf(shell.pid) ?? shell.pid;
  const lastWords = () => [...new Set([output?.text, errors.text])].filter(Boolean).join("\n");
  let isNeeded = true;
  let failure: HelperFailed | undefined;
  const exited = shell.exited.then(async (code) => {
    if (!isNeeded || mayEndWith.includes(code)) return code;
    await Promise.race([Promise.all([output?.complete, errors.complete]), Bun.sleep(lastWordsWaitMs)]);
    failure = new HelperFailed(`${command.join(" ")} ended with exit code ${code}:\n${lastWords()}`);
    if (isNeeded) reportFailure(failure);
    return code;
  });
  return {
    pid,
    stdin: shell.stdin,
    stdout: output ? output.follow(shell.stdout) : shell.stdout,
    stderr: errors.follow(shell.stderr),
    lastWords,
    exited,
    get exitCode() {
      return shell.exitCode;
    },
    kill(signal = "SIGTERM") {
      if (!survivedSignals.includes(signal)) {
        isNeeded = false;
        withdrawFailure(failure);
      }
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
