import { expect, test } from "bun:test";
import { shell } from "./shell.ts";

/** The arguments that a real shell passes to a program. */
function argumentsOf(words: string): string[] {
  const { stdout } = Bun.spawnSync(["sh", "-c", `printf '%s\\0' ${words}`]);
  return stdout.toString().split("\0").slice(0, -1);
}

test("names and addresses need no quotes", () => {
  expect(shell`nc -vz ${"2001:db8::1"} ${80} ${"daemonset/my-speaker"}`).toBe(
    "nc -vz 2001:db8::1 80 daemonset/my-speaker",
  );
});

test("a shell passes each value on as one argument, and runs none of it", () => {
  const values = [
    "web; echo hello",
    "$(echo hello)",
    "`echo hello`",
    "a' && echo 'hello",
    "\\'; echo hello #",
    '{"a":"\\"$HOME"}',
    "*",
    "~",
    "",
    "한글 이름",
  ];
  for (const value of values)
    expect(argumentsOf(shell`first ${value} last`)).toEqual(["first", value, "last"]);
  expect(argumentsOf(shell`${values}`)).toEqual(values);
});

test("a value is never an option", () => {
  expect(argumentsOf(shell`${"--all"}`)).toEqual([" --all"]);
});

test("a value has no character on which a terminal acts", () => {
  expect(shell`${"a\u0003b\nc\u001b[201~"}`).toBe("'a\ufffdb\ufffdc\ufffd[201~'");
});
