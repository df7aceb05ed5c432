import { expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { annotationsOfKind } from "#core/config/mod.ts";
import { isProblemCode } from "#core/problem/mod.ts";
import { detectedProblems } from "./explained.ts";

function problemsWith(annotations) {
  const { state } = new TestCluster().service("web", { annotations });
  return detectedProblems(state).map(({ code }) => code);
}

test("a wrong DHCP host name is a problem of its Service", () => {
  expect(problemsWith({ "metallb.io/dhcp-host-name": "my printer" })).toContain("dhcp.host-name-malformed");
});

test.each(annotationsOfKind.get("Service").map(({ name }) => name))(
  "a wrong value of %s has a row in the table of problems",
  (name) => {
    expect(problemsWith({ [name]: "? ?" }).filter((code) => !isProblemCode(code))).toEqual([]);
  },
);
