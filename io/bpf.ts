/**
 * Classic BPF, the filter language of Linux sockets, as data: a list of steps that `assemble()` turns into the kernel's
 * `sock_filter` array (code u16 | jump if true u8 | jump if false u8 | k u32, host order).
 */
export type BpfStep =
  /** Loads the byte, half word or word at an absolute offset into the accumulator. */
  | { load: 1 | 2 | 4; at: number }
  /** Puts a constant into the accumulator. */
  | { value: number }
  | { and: number }
  /** Shifts by a constant, or by the value of the index register X. */
  | { shiftRight: number | "x" }
  /** Copies the accumulator into X. */
  | { copyToX: true }
  /** Compares the accumulator with a constant or with X; without a label, the next step follows. */
  | { ifEqual: number | "x"; matched?: string; otherwise?: string }
  | { ifAtLeast: number; matched?: string; otherwise?: string }
  | { ifAbove: number; matched?: string; otherwise?: string }
  | { goto: string }
  /** Ends: how many bytes of the packet to keep, 0 to drop it. */
  | { keep: number }
  | { label: string };

/** Offsets from here read the kernel's metadata of a packet instead of its bytes. */
const SKF_AD_OFF = 0xfffff000;
/** The receiver of the frame; 3 (PACKET_OTHERHOST) is neither this host nor a group. */
export const bpfPacketType = SKF_AD_OFF + 4;
/** The interface of the packet. Sockets on the parent of a VLAN get its frames too, with the VLAN's index. */
const bpfInterfaceIndex = SKF_AD_OFF + 8;

/** The kernel's maximum. */
export const bpfStepsMax = 4_096;
export const bpfInstructionBytes = 8;

/** In a code: the operand is the register X. */
const BPF_X = 0x08;
const loadCodes = { 1: 0x30, 2: 0x28, 4: 0x20 } as const;
const codes = {
  ifEqual: 0x15,
  ifAtLeast: 0x35,
  ifAbove: 0x25,
  goto: 0x05,
  keep: 0x06,
  value: 0x00,
  and: 0x54,
  shiftRight: 0x74,
  copyToX: 0x07,
};

/** Throws if a label is missing, lies behind, or is out of reach of a conditional jump: these are our bugs. */
export function assemble(steps: readonly BpfStep[]): Uint8Array {
  const labels = new Map<string, number>();
  let count = 0;
  for (const step of steps) {
    if ("label" in step) labels.set(step.label, count);
    else count++;
  }
  if (count > bpfStepsMax)
    throw new RangeError(`Cannot assemble ${count} BPF steps: at most ${bpfStepsMax} fit`);
  const bytes = new Uint8Array(count * bpfInstructionBytes);
  const view = new DataView(bytes.buffer);
  let at = 0;
  const distance = (label: string | undefined, max: number) => {
    if (label === undefined) return 0;
    const jump = (labels.get(label) ?? -1) - at - 1;
    if (jump < 0 || jump > max) throw new RangeError(`Cannot jump from step ${at} to "${label}"`);
    return jump;
  };
  const emit = (code: number, k: number | "x", jumps: { matched?: string; otherwise?: string } = {}) => {
    view.setUint16(at * bpfInstructionBytes, k === "x" ? code | BPF_X : code, true);
    view.setUint8(at * bpfInstructionBytes + 2, distance(jumps.matched, 255));
    view.setUint8(at * bpfInstructionBytes + 3, distance(jumps.otherwise, 255));
    view.setUint32(at * bpfInstructionBytes + 4, k === "x" ? 0 : k, true);
    at++;
  };
  for (const step of steps) {
    if ("load" in step) emit(loadCodes[step.load], step.at);
    else if ("ifEqual" in step) emit(codes.ifEqual, step.ifEqual, step);
    else if ("ifAtLeast" in step) emit(codes.ifAtLeast, step.ifAtLeast, step);
    else if ("ifAbove" in step) emit(codes.ifAbove, step.ifAbove, step);
    else if ("value" in step) emit(codes.value, step.value);
    else if ("and" in step) emit(codes.and, step.and);
    else if ("copyToX" in step) emit(codes.copyToX, 0);
    else if ("shiftRight" in step) emit(codes.shiftRight, step.shiftRight);
    else if ("goto" in step) emit(codes.goto, distance(step.goto, bpfStepsMax));
    else if ("keep" in step) emit(codes.keep, step.keep);
  }
  return bytes;
}

const PACKET_OTHERHOST = 3;
export const wholePacket = 0xffff;

/** Jumps to `miss` if the frame belongs to another interface, such as a VLAN on this one, or is for another host. */
export function ofThisInterface(interfaceIndex: number, miss: string): BpfStep[] {
  return [
    { load: 4, at: bpfInterfaceIndex },
    { ifEqual: interfaceIndex, otherwise: miss },
    { load: 4, at: bpfPacketType },
    { ifEqual: PACKET_OTHERHOST, matched: miss },
  ];
}

/** Values of a filter's ancillary loads, by offset from SKF_AD_OFF. */
type BpfAncillary = Readonly<Record<number, number>>;

const sizes: Readonly<Record<number, 1 | 2 | 4>> = { 48: 1, 40: 2, 32: 4 };

/**
 * Runs a program of `assemble()` as the kernel does: returns how many bytes of the packet it keeps. Jumps only go
 * forward, so every program ends. Throws on an opcode that `assemble()` does not use.
 */
export function runBpf(program: Uint8Array, packet: Uint8Array, ancillary: BpfAncillary): number {
  const code = new DataView(program.buffer, program.byteOffset, program.byteLength);
  const data = new DataView(packet.buffer, packet.byteOffset, packet.byteLength);
  let accumulator = 0;
  let x = 0;
  let at = 0;
  const jump = (isTaken: boolean): number => code.getUint8(at * 8 + (isTaken ? 2 : 3));
  for (; ; at++) {
    const opcode = code.getUint16(at * 8, true);
    const k = code.getUint32(at * 8 + 4, true);
    const size = sizes[opcode];
    if (opcode === 0x06) return k;
    if (opcode === 0x05) at += k;
    else if (opcode === 0x15) at += jump(accumulator === k);
    else if (opcode === 0x1d) at += jump(accumulator === x);
    else if (opcode === 0x35) at += jump(accumulator >= k);
    else if (opcode === 0x25) at += jump(accumulator > k);
    else if (opcode === 0x00) accumulator = k;
    else if (opcode === 0x54) accumulator = (accumulator & k) >>> 0;
    else if (opcode === 0x74) accumulator = k > 31 ? 0 : accumulator >>> k;
    else if (opcode === 0x7c) accumulator = x > 31 ? 0 : accumulator >>> x;
    else if (opcode === 0x07) x = accumulator;
    else if (size === undefined) throw new Error(`Cannot run BPF: opcode ${opcode} at step ${at} is unknown`);
    else if (k >= SKF_AD_OFF) accumulator = ancillary[k - SKF_AD_OFF] ?? 0;
    else if (k + size > packet.length) return 0;
    else accumulator = size === 1 ? data.getUint8(k) : size === 2 ? data.getUint16(k) : data.getUint32(k);
  }
}
