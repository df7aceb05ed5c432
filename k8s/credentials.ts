import { readFile } from "node:fs/promises";
import type { Clock } from "#clock/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { TlsOptions } from "./http.ts";

/** The credentials of one request. */
export interface Access {
  tls: TlsOptions;
  headers: Record<string, string>;
}

/** The address of the API server and how to authenticate. */
export interface Credentials {
  /** `https://10.96.0.1:443`, without a trailing slash. */
  server: string;
  proxy?: string | undefined;
  /** The namespace in the credentials: the Pod's, or the context's. */
  namespace?: string | undefined;
  /** Called before each request; files and tokens are read again after a minute, as client-go does. */
  access(): Promise<Access>;
}

/**
 * Caches the result of `read` for a minute. If reading fails, the last value stays, because the server may still accept
 * it.
 */
export function remembered<T>(clock: Clock, read: () => Promise<T>): () => Promise<T> {
  const keepMs = 60_000;
  let last: { value: Promise<T>; at: SteadyMs } | undefined;
  const readAgain = async (): Promise<T> => {
    try {
      last = { value: Promise.resolve(await read()), at: clock.steady() };
    } catch (error) {
      if (!last) throw error;
      last = { value: last.value, at: clock.steady() };
    }
    return last.value;
  };
  return () => (last && clock.steady() - last.at < keepMs ? last.value : readAgain());
}

export async function readText(path: string): Promise<string> {
  return (await readFile(path, "utf8")).trim();
}
