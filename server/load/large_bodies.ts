import type { Context, Env, MiddlewareHandler } from "hono";
import { requestBytesMax } from "../serve.ts";
import { InTurn } from "./in_turn.ts";

const waitingMax = 16;

/**
 * Reads and answers large requests one at a time, because each takes many times its size in memory. A request that waits costs
 * nothing: Bun leaves its body in the socket. Small requests never wait for them.
 */
export function largeBodiesInTurn<E extends Env>(
  refuse: (c: Context<E>) => Response | Promise<Response>,
): MiddlewareHandler<E> {
  const line = new InTurn();
  return async (c, next) => {
    // A body of unknown length waits too.
    const bytes = Number(c.req.header("Content-Length"));
    if (bytes <= requestBytesMax) return await next();
    if (line.size > waitingMax) return await refuse(c);
    await line.run(async () => {
      await next();
      // The collector would let the garbage of several such requests add up.
      if (bytes > requestBytesMax) Bun.gc(true);
    });
  };
}
