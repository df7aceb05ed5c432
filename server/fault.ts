/** Logs a request that failed because of a bug of ours. */
export type Fault = (what: string, fields: { error: unknown; stack?: string }) => void;
