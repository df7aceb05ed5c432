/** Makes the real system calls of a test fail, as they do on a machine under stress. */
import { libc } from "../libc.ts";

export { EINTR, ENOBUFS, ENOMEM, libc } from "../libc.ts";

type Call = "send" | "recv" | "poll" | "setsockopt";

/** The next `count` calls of the function fail with the errno. Disposing of the result ends that early. */
export function failCalls(
  call: Call,
  errno: number,
  count = Infinity,
): Disposable & { readonly failed: number } {
  const functions = libc();
  const real = { [call]: functions[call], errno: functions.errno };
  const callReal = functions[call] as (...args: unknown[]) => number;
  const readErrno = functions.errno;
  let failed = 0;
  let isErrnoDue = false;
  Object.assign(functions, {
    [call](...args: unknown[]): number {
      isErrnoDue = failed < count;
      if (!isErrnoDue) return callReal(...args);
      failed++;
      return -1;
    },
    errno(): number {
      const result = isErrnoDue ? errno : readErrno();
      isErrnoDue = false;
      return result;
    },
  });
  return {
    get failed() {
      return failed;
    },
    [Symbol.dispose]: () => void Object.assign(functions, real),
  };
}
