import { expect, test } from "bun:test";

/** Runs the script in a process of its own, beside a controller that leads. */
async function runBesideController(script: string) {
  const program = `
    import { assert } from "#core/bytes/mod.ts";
    import { Allocator } from "#core/ipam/allocator.ts";
    import { runningController } from "./testing/running_controller.ts";
    import { exitOnUncaughtException } from "../cli/uncaught.ts";
    exitOnUncaughtException();
    const { addService, loop, clock } = await runningController();
    ${script}
    await clock.advance(1_000);
    console.log("the controller has carried on");
    process.exit(0);`;
  const child = Bun.spawn([process.execPath, "-e", program], { cwd: import.meta.dir, stderr: "pipe" });
  const [code, output, errors] = await Promise.all([child.exited, child.stdout.text(), child.stderr.text()]);
  return { code, output, errors };
}

test("a failed assertion in allocation ends the controller with its stack", async () => {
  const { code, output, errors } = await runBesideController(`
    console.log(await addService("before"));
    Allocator.prototype.allocate = () => assert(false, "the ledger is intact");
    await addService("after");`);
  expect([code, output]).toEqual([1, "192.0.2.1\n"]);
  expect(errors).toContain("Assertion failed: the ledger is intact");
  expect(errors).toContain("service_allocations.ts");
});

test("an essential listener's exception ends the controller although the sender catches everything", async () => {
  const { code, output, errors } = await runBesideController(`
    loop.subscribe(() => assert(false, "the listener works"));
    try { loop.send({ type: "tick" }); } catch {}`);
  expect([code, output]).toEqual([1, ""]);
  expect(errors).toContain("Assertion failed: the listener works");
});
