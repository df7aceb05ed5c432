/**
 * Tokens of ServiceAccounts: made by a TokenRequest, signed by the API, valid until they expire or their
 * objects are deleted (kubernetes.io "Managing Service Accounts", bound service account tokens).
 *
 * ```ts
 * const tokens = new AccountTokens({ store, now, key: () => keptSigningKey(dataFile) });
 * const request = answerTokenRequest(tokens, store, { namespace: "default", name: "default" }, {});
 * tokens.authenticate(request.status.token, [apiAudience])?.user.username; // "system:serviceaccount:default:default"
 * ```
 */
export {
  AccountTokens,
  accountGroups,
  accountOfUsername,
  apiAudience,
  keptSigningKey,
} from "./account_tokens.ts";
export { answerTokenRequest, tokenRequestKind } from "./token_request.ts";
