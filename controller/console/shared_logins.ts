import type { ConsoleOptions } from "#server/mod.ts";
import type { ApiContext } from "../context.ts";
import { sharedSessionKey } from "./session_key.ts";
import { SharedLogouts } from "./shared_logouts.ts";

/**
 * Makes logins and logouts hold on every replica, and after a restart. The Secret is that of the webhooks' certificate, because
 * the controller's Role allows only that one.
 */
export function sharedLogins(
  context: ApiContext,
  secretName: string,
): Pick<ConsoleOptions, "sessionKey" | "logouts"> {
  const logouts = new SharedLogouts(context, secretName);
  // A controller that does not know the logouts must not accept the cookies of other runs.
  const sessionKey = Promise.all([sharedSessionKey(context, secretName), logouts.isShared]).then(
    ([key, isShared]) => (isShared ? key : undefined),
  );
  return { sessionKey, logouts };
}
