/**
 * Makes a write happen once. A browser repeats a request after a double click, and a user does so after a lost answer. The repetition
 * would find the first one's change, and report it as somebody else's.
 */
import type { MiddlewareHandler } from "hono";
import { type ConsoleEnv, userOf } from "./context.ts";

/** Each entry is a digest and a path. If one is dropped early, the route still finds that its change is in effect. */
const rememberedMax = 1_000;

interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly body: ArrayBuffer;
}

/**
 * A request waits for an equal one of the same user that is under way, and gets its answer. A success is also remembered if the form
 * has a `request` ID, which is new each time that the form is shown. A refusal is forgotten, so that the user can try again.
 */
export function writeOnce(): MiddlewareHandler<ConsoleEnv> {
  const answers = new Map<string, Promise<Answer>>();
  return async (c, next) => {
    const hasher = new Bun.CryptoHasher("sha256").update(JSON.stringify([userOf(c), c.req.path]));
    const key = hasher.update(await c.req.arrayBuffer()).digest("hex");
    const hasId = (await c.req.parseBody()).request !== undefined;
    const run = async (): Promise<Answer> => {
      await next();
      const { status, headers } = c.res;
      return { status, headers: new Headers(headers), body: await c.res.arrayBuffer() };
    };
    const pending = answers.getOrInsertComputed(key, run);
    let isRemembered = false;
    try {
      const { body, ...init } = await pending;
      isRemembered = hasId && init.status === 303;
      c.res = new Response(body, init);
    } finally {
      if (!isRemembered && answers.get(key) === pending) answers.delete(key);
      for (const old of answers.keys().take(Math.max(0, answers.size - rememberedMax))) answers.delete(old);
    }
  };
}
