import { expect, test } from "bun:test";
import { AnswerPieces } from "./answer_pieces.ts";

const any = (address: string) => ({ address, interfaces: [] });

test("AnswerPieces sends new, changed and removed addresses, and always at least one message", () => {
  const changes = new AnswerPieces();
  expect(changes.take([any("a"), { ...any("b"), needsProbe: true }], 7)).toEqual([
    {
      do: "answer",
      wanted: [any("a"), { ...any("b"), needsProbe: true }],
      unwanted: [],
      isLast: true,
      losses: 7,
    },
  ]);
  // `needsProbe` matters for new addresses only, so this is no difference.
  expect(changes.take([any("a"), any("b")], 7)).toEqual([
    { do: "answer", wanted: [], unwanted: [], isLast: true, losses: 7 },
  ]);
  const yielding = { ...any("a"), yieldingTo: "node2" };
  expect(changes.take([yielding], 7)).toEqual([
    { do: "answer", wanted: [yielding], unwanted: ["b"], isLast: true, losses: 7 },
  ]);
  const moved = { ...yielding, interfaces: ["eth1"] };
  expect(changes.take([moved], 7)[0]?.wanted).toEqual([moved]);
});

test("AnswerPieces cuts a large change into pieces, of which one is the last", () => {
  const changes = new AnswerPieces();
  const many = Array.from({ length: 1_000 }, (_, index) => any(`${index}`));
  const pieces = changes.take(many, 7);
  expect(pieces.map(({ isLast }) => isLast)).toEqual([...Array(62).fill(false), true]);
  expect(pieces.every(({ losses }) => losses === 7)).toBeTrue();
  expect(pieces.flatMap(({ wanted }) => wanted)).toEqual(many);
  const gone = changes.take([], 7);
  expect(gone.flatMap(({ unwanted }) => unwanted)).toHaveLength(1_000);
  expect(gone.every(({ wanted }) => wanted.length === 0)).toBeTrue();
});
