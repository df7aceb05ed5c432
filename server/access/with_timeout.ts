/** The API server counts as away when it has not answered after this time, because a person waits for the page. */
export const answerMaxMs = 2_500;

/** The promise's value, or a rejection when it takes longer; the promise itself is not cancelled. */
export function withTimeout<T>(promise: Promise<T>, limitMs: number = answerMaxMs): Promise<T> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(new Error(`no answer within ${limitMs} ms`)), limitMs);
  return Promise.race([promise, late.promise]).finally(() => clearTimeout(timer));
}
