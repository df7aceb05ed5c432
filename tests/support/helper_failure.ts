/** A program that a test needs has failed, so that waiting longer is useless. */
export class HelperFailed extends Error {}

const waits = new Set<(failure: HelperFailed) => void>();
/** Failures that no wait has thrown yet. Each is thrown once, so that clean-up and later tests can run. */
const unseen = new Set<HelperFailed>();

/** Ends the running waits, or else the next one. */
export function reportFailure(failure: HelperFailed): void {
  // Also printed, because a test may fail of it without any wait.
  console.error(failure.message);
  unseen.add(failure);
  for (const end of waits) end(failure);
}

/** For a helper that is no longer needed. */
export function withdrawFailure(failure: HelperFailed | undefined): void {
  unseen.delete(failure);
}

/** The result of `work`, or the failure of a helper as soon as there is one. */
export async function unlessHelperFails<T>(work: () => T | Promise<T>): Promise<T> {
  const [failure] = unseen;
  if (unseen.delete(failure)) throw failure;
  const { promise, reject } = Promise.withResolvers<never>();
  waits.add(reject);
  try {
    return await Promise.race([work(), promise]);
  } catch (error) {
    unseen.delete(error);
    throw error;
  } finally {
    waits.delete(reject);
  }
}

/** For a helper that is no child of this process. `trouble` returns a message once it has ended. */
export function watchDaemon(trouble: () => string | undefined): Disposable {
  let failure: HelperFailed | undefined;
  const timer = setInterval(() => {
    const message = trouble();
    if (!message) return;
    clearInterval(timer);
    failure = new HelperFailed(message);
    reportFailure(failure);
  }, 200).unref();
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      withdrawFailure(failure);
    },
  };
}

export function lastLines(output: string): string {
  return output.trimEnd().split("\n").slice(-20).join("\n");
}

/** Exit codes cannot tell: arping ends with 1 for a wrong flag, and also if nothing answers. */
const refusals = [
  /^exec of ".*" failed/m, // ip netns exec
  /^(nsenter|setpriv|timeout): failed to (execute|run command)/m,
  /^env: .*: No such file/m,
  /^(ba)?sh: .*: (command )?not found$/m,
  /: error while loading shared libraries/,
  /^\S+: (invalid|unrecognized) (option|argument:|value)/m, // getopt, iputils, inetutils
  /^curl: option .*: is unknown/m,
  /^(error: unknown (shorthand )?flag|flag provided but not defined)/im, // Go
];

/** Throws if a command could not start, or has refused its flags. */
export function throwIfRefused(command: readonly string[], exitCode: number, stderr: string): void {
  if (exitCode !== 0 && refusals.some((refusal) => refusal.test(stderr)))
    throw new HelperFailed(`${command.join(" ")} ended with exit code ${exitCode}:\n${stderr.trimEnd()}`);
}

/** Turns the error of `Bun.spawn` into one that no wait retries. */
export function starting<Child>(command: readonly string[], spawn: () => Child): Child {
  try {
    return spawn();
  } catch (cause) {
    throw new HelperFailed(`${command.join(" ")} cannot start: ${cause.message}`, { cause });
  }
}
