/** Builds messages of rtnetlink(7). */

/** Little-endian fields of the given widths, one after another. */
export function fields(...parts: [bytes: 1 | 2 | 4, value: number][]): number[] {
  return parts.flatMap(([bytes, value]) =>
    Array.from({ length: bytes }, (_, i) => (value >>> (8 * i)) & 0xff),
  );
}
const padded = (bytes: number[]) => [...bytes, ...new Array<number>((4 - (bytes.length % 4)) % 4).fill(0)];
export const attribute = (type: number, value: number[]) =>
  padded([...fields([2, value.length + 4], [2, type]), ...value]);
export function message(type: number, body: number[], { flags = 0, sequence = 0 } = {}): number[] {
  const header = fields([4, body.length + 16], [2, type], [2, flags], [4, sequence], [4, 0]);
  return padded([...header, ...body]);
}
export const link = (index: number, flags: number, attributes: number[], family = 0, hardware = 1) => [
  ...fields([1, family], [1, 0], [2, hardware], [4, index], [4, flags], [4, 0]),
  ...attributes,
];
export const ascii = (text: string) => [...Buffer.from(`${text}\0`)];
