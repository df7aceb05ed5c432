import { ShortReadError } from "#core/bytes/mod.ts";

/** Faults of received bytes; each has its own counter and text. */
export type FaultCode =
  | "short"
  | "bad-msgpack"
  | "bad-field"
  | "unknown-type"
  | "too-large"
  | "too-deep"
  | "bad-label"
  | "wrong-label"
  | "not-encrypted"
  | "cannot-decrypt"
  | "unexpected-encryption"
  | "unsupported-encryption"
  | "bad-checksum"
  | "bad-compression";

/** The peer's bytes violate the protocol. The codec returns this as a value, and never throws it. */
export class WireFault {
  constructor(
    readonly code: FaultCode,
    readonly detail: string,
  ) {}
}

/** Carries a {@link WireFault} to {@link guarded}, or to the caller of a stream. */
export class WireError extends Error {
  readonly fault: WireFault;

  constructor(code: FaultCode, detail: string) {
    super(detail);
    this.name = "WireError";
    this.fault = new WireFault(code, detail);
  }
}

/** Wraps every decoder: returns a {@link WireFault} for the peer's mistakes, and throws our own bugs on. */
export function guarded<Value>(decode: () => Value): Value | WireFault {
  try {
    return decode();
  } catch (error) {
    if (error instanceof WireError) return error.fault;
    if (error instanceof ShortReadError) return new WireFault("short", error.message);
    throw error;
  }
}
