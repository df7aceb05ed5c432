/** The console of a running controller: its data, and requests with the rights of the logged-in user. */
export { consoleOptions } from "./console_options.ts";
