/** Posts a message to one webhook URL when an incident has begun, and when it has ended. */
export { Notifier } from "./notifier.ts";
