/** Makes the entry the newest of a cache, and drops the oldest beyond `sizeMax`. */
export function setNewest<Value>(
  cache: Map<string, Value>,
  key: string,
  value: Value,
  sizeMax: number,
): void {
  cache.delete(key);
  cache.set(key, value);
  for (const oldest of cache.keys().take(Math.max(0, cache.size - sizeMax))) cache.delete(oldest);
}
