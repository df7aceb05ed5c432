/**
 * Makes an uncaught exception end the process at once. By itself, Bun 1.4 only prints the exception and carries on while the entry
 * module's top-level `await` is pending, which it is during a part's start and during a whole command.
 */
export function exitOnUncaughtException(): void {
  for (const event of ["uncaughtException", "unhandledRejection"])
    process.on(event, (error: unknown) => {
      console.error(error);
      process.exit(1);
    });
}
