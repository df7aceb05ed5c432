import { dlopen, type Pointer, read } from "bun:ffi";
import { constants } from "node:os";

/** The C library's functions that this program calls. `ssize_t` is treated as i32: no buffer here is that long. */
const signatures = {
  socket: { args: ["i32", "i32", "i32"], returns: "i32" },
  open: { args: ["ptr", "i32"], returns: "i32" },
  close: { args: ["i32"], returns: "i32" },
  fcntl: { args: ["i32", "i32", "i32"], returns: "i32" },
  clock_gettime: { args: ["i32", "ptr"], returns: "i32" },
  bind: { args: ["i32", "ptr", "u32"], returns: "i32" },
  connect: { args: ["i32", "ptr", "u32"], returns: "i32" },
  listen: { args: ["i32", "i32"], returns: "i32" },
  getpeername: { args: ["i32", "ptr", "ptr"], returns: "i32" },
  getsockname: { args: ["i32", "ptr", "ptr"], returns: "i32" },
  setsockopt: { args: ["i32", "i32", "i32", "ptr", "u32"], returns: "i32" },
  getsockopt: { args: ["i32", "i32", "i32", "ptr", "ptr"], returns: "i32" },
  recv: { args: ["i32", "ptr", "u64", "i32"], returns: "i32" },
  recvmsg: { args: ["i32", "ptr", "i32"], returns: "i32" },
  send: { args: ["i32", "ptr", "u64", "i32"], returns: "i32" },
  sendto: { args: ["i32", "ptr", "u64", "i32", "ptr", "u32"], returns: "i32" },
  poll: { args: ["ptr", "u64", "i32"], returns: "i32" },
  if_nametoindex: { args: ["ptr"], returns: "u32" },
  eventfd: { args: ["u32", "i32"], returns: "i32" },
  read: { args: ["i32", "ptr", "u64"], returns: "i32" },
  write: { args: ["i32", "ptr", "u64"], returns: "i32" },
  syscall: { args: ["i64", "i64", "ptr", "i64", "i64"], returns: "i32" },
  __errno_location: { args: [], returns: "ptr" },
} as const;

type Arguments<Types> = { -readonly [At in keyof Types]: Types[At] extends "ptr" ? Pointer : number };
type Call = Exclude<keyof typeof signatures, "__errno_location">;

/** A missing argument must be a type error: Bun would pass 0 for it, and `close()` would close standard input. */
type Libc = { [Name in Call]: (...args: Arguments<(typeof signatures)[Name]["args"]>) => number } & {
  /** The error of the last call of this thread that returned -1. */
  errno(): number;
};

let loaded: Libc | undefined;

/** The functions, loaded on first use in each thread. The library name works for glibc and musl. */
export function libc(): Libc {
  loaded ??= load();
  return loaded;
}

function load(): Libc {
  const { symbols } = dlopen("libc.so.6", signatures);
  // The address is constant for a thread, and this module's state is per thread.
  const errnoAddress = symbols.__errno_location();
  if (errnoAddress === null) throw new Error("Cannot locate errno: the C library gave no address");
  return { ...symbols, errno: () => read.i32(errnoAddress, 0) };
}

/** A system call that failed: `Cannot bind 192.0.2.1:179: bind: EACCES`. */
export class SystemError extends Error {
  override readonly name = "SystemError";
  /** Such as ECONNREFUSED. */
  readonly code: string;

  constructor(
    what: string,
    readonly call: string,
    readonly errno: number,
  ) {
    const code = errnoName(errno);
    super(`Cannot ${what}: ${call}: ${code}`);
    this.code = code;
  }
}

/** Returns the result of a call; throws a {@link SystemError} if it is -1. */
export function check(result: number, what: string, call: string): number {
  if (result === -1) throw new SystemError(what, call, libc().errno());
  return result;
}

const errnoNames = new Map<number, string>(
  Object.entries(constants.errno).map(([name, value]) => [value, name] as const),
);

export function errnoName(errno: number): string {
  return errnoNames.get(errno) ?? `errno ${errno}`;
}

export const { EINTR, EAGAIN, ENOENT, ENOMEM, EADDRINUSE, ENETDOWN, ENOBUFS, ETIMEDOUT, EINPROGRESS } =
  constants.errno;

/** Whether the same call can succeed a moment later: a signal has interrupted it, or the kernel was short of memory. */
export function isTemporary(errno: number): boolean {
  return errno === EINTR || errno === EAGAIN || errno === ENOMEM || errno === ENOBUFS;
}

/** Values for Linux on x86-64 and arm64, with the names of the C headers. */
export const SOCK_STREAM = 1;
export const SOCK_DGRAM = 2;
export const SOCK_RAW = 3;
export const SOCK_NONBLOCK = 0o4000;
export const SOCK_CLOEXEC = 0o2000000;
export const AF_INET = 2;
export const AF_INET6 = 10;
export const AF_NETLINK = 16;
export const AF_PACKET = 17;
export const SOL_SOCKET = 1;
export const SO_RCVBUF = 8;
export const IPPROTO_TCP = 6;
export const IPPROTO_IPV6 = 41;
export const IPV6_V6ONLY = 26;
