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

/** The peer's bytes violate the protocol. Outside the codec this is always a value, never an exception. */
export class WireFault {
  constructor(
    readonly code: FaultCode,
    readonly detail: string,
  ) {}
}

/** Carries a {@link WireFault} from inside a decoder to {@link guarded}; never leaves the codec. */
export class WireError extends Error {
  readonly fault: WireFault;

  constructor(code: FaultCode, detail: string) {
    super(detail);
    this.name = "WireError";
    this.fault = new WireFault(code, detail);
  }
}
