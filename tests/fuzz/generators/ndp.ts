import fc from "fast-check";
import type { NdpFrame } from "#core/l2/mod.ts";

const anyMac = fc
  .uint8Array({ minLength: 6, maxLength: 6 })
  .map((bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(":"));
const anyIpv6 = (range: { min: bigint; max: bigint }) =>
  fc.bigInt(range).map((value) => ({ family: "ipv6", value }) as const);
const unicast = anyIpv6({ min: 1n, max: (0xffn << 120n) - 1n });
const anyOption = fc.record({
  type: fc.nat({ max: 255 }),
  value: fc.integer({ min: 1, max: 5 }).chain((units) => {
    const length = units * 8 - 2;
    return fc.uint8Array({ minLength: length, maxLength: length });
  }),
});
export const anyFrame: fc.Arbitrary<NdpFrame> = fc
  .record({
    destination: anyMac,
    source: anyMac,
    trafficClassAndFlow: fc.nat({ max: 0x0fffffff }),
    sourceAddress: unicast,
    destinationAddress: unicast,
    type: fc.constantFrom(135, 136),
    flags: fc.integer({ min: 0, max: 0xffffffff }),
    target: unicast,
    options: fc.array(anyOption, { maxLength: 5 }),
    trailer: fc.uint8Array({ maxLength: 30 }),
  })
  .map((frame) => frame as NdpFrame);
