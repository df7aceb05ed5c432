import { expect, test } from "bun:test";

/** A lowered priority cannot be raised again, so the threads are those of a process of its own. */
const program = `
  import { getPriority } from "node:os";
  const source = \`
    import { getPriority } from "node:os";
    import { lowerOtherThreads } from "${import.meta.dir}/scheduling.ts";
    lowerOtherThreads();
    postMessage(getPriority());\`;
  const before = getPriority();
  new Worker(URL.createObjectURL(new Blob([source]))).onmessage = ({ data: worker }) => {
    const child = Number(Bun.spawnSync(["nice"]).stdout.toString());
    console.log(JSON.stringify({ before, worker, main: getPriority(), child }));
    process.exit();
  };`;

test.skipIf(process.platform !== "linux")(
  "lowerOtherThreads() lowers the main thread and the programs that it starts, and not the caller",
  () => {
    const { before, ...after } = JSON.parse(
      Bun.spawnSync([process.execPath, "-e", program]).stdout.toString(),
    );
    const lower = Math.min(before + 10, 19);
    expect(after).toEqual({ worker: before, main: lower, child: lower });
  },
);
