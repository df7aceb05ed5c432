// Loaded into the program before its start. At the signal it prints what is alive on the main thread.
process.on("SIGURG", () => {
  Bun.gc(true);
  const { objectCount: objects, heapSize: bytes } = require("bun:jsc").heapStats();
  console.log(JSON.stringify({ objects, bytes }));
});
