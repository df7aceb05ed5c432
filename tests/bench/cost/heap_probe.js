// Loaded into the program before its start. At the signal it prints what is alive on the main thread, and what all threads have allocated.
process.on("SIGURG", () => {
  Bun.gc(true);
  const { objectCount: objects, mimalloc } = require("bun:jsc").heapStats();
  const allocated = mimalloc.malloc_normal.current + mimalloc.malloc_huge.current;
  console.log(JSON.stringify({ objects, allocated }));
});

// Writes a snapshot of the main thread's heap, which Chrome's developer tools can open.
if (process.env.HEAP_SNAPSHOTS)
  process.on("SIGWINCH", () => {
    const pod = process.argv[process.argv.indexOf("--pod-name") + 1];
    require("node:fs").writeFileSync(
      `${process.env.HEAP_SNAPSHOTS}/${pod}.heapsnapshot`,
      Bun.generateHeapSnapshot("v8"),
    );
  });
