import { expect, test } from "bun:test";
import { whyDown } from "#core/cluster/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { words } from "./mod.ts";

const text = "TCP connection to 192.0.2.1:179: ECONNREFUSED";

test.each([
  [reason("session.refused"), "라우터가 연결을 거부합니다"],
  [undefined, "연결에 실패했습니다"],
])("English quotes a session's last error, and Korean names its cause: %j", (why, korean) => {
  const down = whyDown({ peer: "1", lastError: { text, why } });
  expect(words("en").reason(down)).toEndWith(text);
  expect(words("ko").reason(down)).toEndWith(korean);
});
