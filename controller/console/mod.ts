/**
 * Gives the console persistent logins, and requests with the rights of the logged-in user.
 *
 * ```ts
 * const sessionKey = prepareConsole(parts);
 * const app = createConsole({ ...consoleOptions(parts), sessionKey, version });
 * ```
 */
export { type ConsoleParts, consoleOptions } from "./console_options.ts";
export { prepareConsole } from "./prepare.ts";
export { sharedSessionKey } from "./session_key.ts";
