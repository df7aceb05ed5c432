/**
 * The start of a command that several tests share. When a test times out, `bun test` sends SIGTERM to all its children,
 * also to those of beforeAll. A shell takes the signal in the command's place, and has its exit code. When the shell is
 * killed or the test process ends, the command gets `lastSignal`.
 */
export function outlastTimeouts(lastSignal: "TERM" | "KILL"): string[] {
  return [
    ...["setpriv", "--pdeathsig", "KILL", "sh", "-c", 'trap : TERM; "$@"; exit', "sh"],
    ...["setpriv", "--pdeathsig", lastSignal],
  ];
}
