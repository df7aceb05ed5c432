import { expect, test } from "bun:test";
import { words } from "./mod.ts";
import { sessionCauseKey } from "./session_cause.ts";

test.each([
  ["NOTIFICATION sent: Hold Timer Expired (neither KEEPALIVE nor UPDATE for 90 s)", "holdTimer"],
  ["TCP connection: no answer within 10 s; before that NOTIFICATION sent: Cease, BFD Down", "noAnswer"],
  [
    "TCP connection closed by the peer; before that NOTIFICATION received: OPEN Message Error, Bad Peer AS",
    "ownAs",
  ],
  ["TCP connection to 192.0.2.1:179: connection refused", "refused"],
  ["something new", "other"],
])("%s", (text, cause) => {
  expect(sessionCauseKey(text)).toBe(`bgp.cause.${cause}`);
  const korean = words("ko").reason({ code: "bgp.session-failing", params: { peer: "1", error: text } });
  expect(korean).not.toMatch(/[a-z]/);
});
