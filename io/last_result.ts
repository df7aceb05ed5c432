/**
 * Wraps a function that reads the kernel's state through Bun, such as `os.networkInterfaces()`. Such a function throws while the
 * process has no free descriptor or the kernel has no memory. The wrapper then returns the last result, or `initial` if there is none.
 */
export function withLastResult<Result>(read: () => Result, initial: Result): () => Result {
  let last = initial;
  return () => {
    try {
      last = read();
    } catch (error) {
      if (!(error instanceof Error && "syscall" in error)) throw error;
    }
    return last;
  };
}
