import { type Reader, Writer } from "#core/bytes/mod.ts";
import { bgpError } from "./error.ts";

/** RFC 6793 §9: replaces an AS number that does not fit into two octets. */
export const AS_TRANS = 23456;

/** The segment types, whose codes are 1 to 4 in this order. */
const segmentTypes = ["AS_SET", "AS_SEQUENCE", "AS_CONFED_SEQUENCE", "AS_CONFED_SET"] as const;

export interface AsPathSegment {
  readonly type: (typeof segmentTypes)[number];
  /** 1 to 255 AS numbers. */
  readonly asns: readonly number[];
}

/** The leftmost AS is the nearest; the path is empty within the originating AS. */
export type AsPath = readonly AsPathSegment[];

/** Each segment: type (1 octet), number of ASes (1 octet), the ASes (2 or 4 octets each). */
export function readAsPath(reader: Reader, asnOctets: 2 | 4): AsPath {
  return reader.many(() => {
    const code = reader.u8();
    const type = segmentTypes[code - 1];
    if (!type) throw malformed(`segment type ${code}; known are 1 to 4`);
    const count = reader.u8();
    if (count === 0) throw malformed("a segment without AS numbers");
    const body = reader.sub(count * asnOctets);
    return { type, asns: body.many(() => (asnOctets === 4 ? body.u32() : body.u16())) };
  });
}

function malformed(detail: string): Error {
  return bgpError("UPDATE Message Error", "Malformed AS_PATH", detail);
}

export function asPathBytes(path: AsPath, asnOctets: 2 | 4): Uint8Array {
  const length = path.reduce((sum, segment) => sum + 2 + segment.asns.length * asnOctets, 0);
  const writer = new Writer(length);
  for (const segment of path) {
    writer.u8(segmentTypes.indexOf(segment.type) + 1).u8(segment.asns.length);
    for (const asn of segment.asns) {
      if (asnOctets === 4) writer.u32(asn);
      else writer.u16(toTwoOctets(asn));
    }
  }
  return writer.finish();
}

export function toTwoOctets(asn: number): number {
  return asn > 0xffff ? AS_TRANS : asn;
}

export function isConfederation(segment: AsPathSegment): boolean {
  return segment.type === "AS_CONFED_SEQUENCE" || segment.type === "AS_CONFED_SET";
}

/** RFC 6793 §4.2.2: the AS4_PATH for a path sent in two octets; undefined if none is needed. */
export function as4PathFor(path: AsPath): AsPath | undefined {
  const real = path.filter((segment) => !isConfederation(segment));
  return real.some((segment) => segment.asns.some((asn) => asn > 0xffff)) ? real : undefined;
}

/** RFC 6793 §4.2.3: restores the path from the AS_PATH and AS4_PATH of a peer with two-octet AS numbers. */
export function mergeAs4Path(path: AsPath, as4Path: AsPath): AsPath {
  let missing = pathLength(path) - pathLength(as4Path);
  if (missing < 0) return path;
  const leading: AsPathSegment[] = [];
  for (const segment of path) {
    if (isConfederation(segment)) {
      leading.push(segment);
      continue;
    }
    if (missing <= 0) break;
    if (segment.type === "AS_SEQUENCE" && segment.asns.length > missing) {
      return joinAt({ type: "AS_SEQUENCE", asns: segment.asns.slice(0, missing) }, leading, as4Path);
    }
    leading.push(segment);
    missing -= pathLength([segment]);
  }
  return [...leading, ...as4Path];
}

/** Prepends the cut sequence to AS4_PATH, merged with its first sequence if both fit into 255 AS numbers. */
function joinAt(cut: AsPathSegment, leading: AsPath, as4Path: AsPath): AsPath {
  const [first, ...rest] = as4Path;
  if (first?.type !== "AS_SEQUENCE" || first.asns.length + cut.asns.length > 255) {
    return [...leading, cut, ...as4Path];
  }
  return [...leading, { type: "AS_SEQUENCE", asns: [...cut.asns, ...first.asns] }, ...rest];
}

/** RFC 4271 §9.1.2.2 a: a set counts as one; RFC 5065 §5.3: confederation segments do not count. */
export function pathLength(path: AsPath): number {
  return path.reduce(
    (sum, segment) =>
      sum + (isConfederation(segment) ? 0 : segment.type === "AS_SET" ? 1 : segment.asns.length),
    0,
  );
}

/** `64512 64513 {1,2}`, confederation segments in parentheses; `empty` for an empty path. */
export function formatAsPath(path: AsPath): string {
  if (path.length === 0) return "empty";
  return path
    .map(({ type, asns }) => {
      if (type === "AS_SEQUENCE") return asns.join(" ");
      if (type === "AS_SET") return `{${asns.join(",")}}`;
      return type === "AS_CONFED_SEQUENCE" ? `(${asns.join(" ")})` : `[${asns.join(",")}]`;
    })
    .join(" ");
}
