/**
 * Cleans up when the benchmark is ended from outside: by Ctrl-C, or at its time limit. Both this process and
 * its parent receive Ctrl-C, so the signal may come twice. Returns a function that ends the listening.
 */
export function cleanUpOnSignal(cleanUp: () => unknown): () => void {
  let isEnding = false;
  const end = async (): Promise<void> => {
    if (isEnding) return;
    isEnding = true;
    await cleanUp();
    process.exit(1);
  };
  process.on("SIGINT", end).on("SIGTERM", end);
  return () => {
    if (!isEnding) process.off("SIGINT", end).off("SIGTERM", end);
  };
}
