import { expect, test } from "bun:test";
import { loggedFault } from "./controller_logs.ts";

const line = (level, msg, error) => JSON.stringify({ ts: "", level, msg, error });
const forbidden = 'services is forbidden: User "controller" cannot list resource "services"';

test.each([
  ["no warning", [line("info", "controller started"), "not JSON", ""], undefined],
  [
    "another warning",
    [line("warn", "cannot listen", "EADDRINUSE")],
    { cause: "unknown", text: "cannot listen: EADDRINUSE" },
  ],
  ...[
    "Cannot reach the API server https://10.96.0.1: ECONNREFUSED",
    "The API server https://10.96.0.1 did not answer within 5 s",
  ].map((text) => [
    text,
    [line("warn", "lost the watch", `Error: ${text}`)],
    { cause: "no-api-server", text },
  ]),
  [
    "a refusal before another warning",
    [line("warn", "lost the watch", `KubeError: ${forbidden}`), line("warn", "slow")],
    { cause: "forbidden", text: forbidden },
  ],
])("the fault in a log with %s", (_, lines, expected) => {
  expect(loggedFault(lines.join("\n"))).toEqual(expected);
});
