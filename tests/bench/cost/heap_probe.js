// Loaded into the program before its start. At the signal it prints what is alive on the main thread, and what all threads have allocated.
process.on("SIGURG", () => {
  Bun.gc(true);
  const { objectCount: objects, mimalloc } = require("bun:jsc").heapStats();
  const allocated = mimalloc.malloc_normal.current + mimalloc.malloc_huge.current;
  console.log(JSON.stringify({ objects, allocated }));
});
