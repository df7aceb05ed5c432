/** @jsxImportSource hono/jsx */
import { expect, test } from "bun:test";
import type { LeadershipView } from "#core/report/mod.ts";
import { rendered } from "../../tests/console/rendered.ts";
import { LeadershipLine, LeadershipMark } from "./strip.tsx";

function noticesOf(leadership: Omit<LeadershipView, "self">): string[] {
  const props = { leadership: { ...leadership, self: "controller-b" } };
  return [rendered(<LeadershipMark {...props} />), rendered(<LeadershipLine {...props} />)];
}

test.each([
  { role: "leader", leader: "controller-b" },
  { role: "sole" },
  { role: "standby", leader: "controller-a" },
])("a controller with the role $role shows no notice while there is a leader", (leadership) => {
  expect(noticesOf(leadership)).toEqual(["", ""]);
});

test.each([
  [{ role: "standby" }, "no leader now", "No leader now."],
  [{ role: "standby", leader: "controller-b" }, "Becoming the leader", "its previous run"],
  [{ role: "standby", leader: "controller-a", isOnly: true }, "Becoming the leader", "its previous run"],
  [{ role: "standby", leader: "controller-a", problem: "forbidden" }, "cannot use the Lease", "forbidden"],
  [{ role: "alone", problem: "forbidden" }, "Leader without a Lease", "forbidden"],
  [{ role: "waiting" }, "Leader not known yet", "new ones wait"],
  [{ role: "shadow" }, "Shadow mode", "it writes nothing"],
])("the unusual state %j is shown in the strip and on the overview", (leadership, word, sentence) => {
  expect(noticesOf(leadership)).toEqual([expect.stringContaining(word), expect.stringContaining(sentence)]);
});
