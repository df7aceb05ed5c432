/** Run by shared_process_test.ts. The first test times out on purpose. */
import { afterAll, beforeAll, expect, test } from "bun:test";
import { type SharedProcess, spawnShared } from "./shared_process.ts";

let echo: SharedProcess<"pipe", "pipe">;
beforeAll(() => {
  echo = spawnShared(["cat"], { stdin: "pipe" });
});
afterAll(() => echo.kill());

test("times out", () => new Promise(() => {}), 100);

test("the next has the process", async () => {
  echo.stdin.write("still here");
  await echo.stdin.end();
  expect([await echo.stdout.text(), await echo.exited]).toEqual(["still here", 0]);
});

test("crashes", async () => {
  const child = spawnShared(["sh", "-c", "echo started; exec sleep 100"], { stderr: "ignore" });
  await child.stdout.getReader().read();
  console.log(`pid ${child.pid}`);
  process.kill(process.pid, "SIGKILL");
});
