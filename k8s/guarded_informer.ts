import type { Informer } from "./informer.ts";

interface Subscriber {
  /** The feature's subscriptions end when this signal aborts. */
  readonly signal: AbortSignal;
  /** Wraps each of its handlers. */
  guard<Args extends unknown[]>(handler: (...args: Args) => unknown): (...args: Args) => void;
}

/** The view of a shared informer for an optional feature: an exception of its handlers stops only that feature. */
export function guardedInformer<T>(informer: Informer<T>, { signal, guard }: Subscriber): Informer<T> {
  const until = (own: AbortSignal | undefined): AbortSignal =>
    own ? AbortSignal.any([signal, own]) : signal;
  const guarded: Pick<Informer<T>, "subscribe" | "onConnection"> = {
    subscribe(handler, own) {
      const changed = guard(handler.changed.bind(handler));
      const removed = guard(handler.removed.bind(handler));
      informer.subscribe({ changed, removed }, until(own));
    },
    onConnection: (listener, own) => informer.onConnection(guard(listener), until(own)),
  };
  // The informer has private fields, so its getters and methods must run on the informer itself.
  return new Proxy(informer, {
    get(_, name) {
      const value: unknown = Reflect.get(Object.hasOwn(guarded, name) ? guarded : informer, name);
      return typeof value === "function" ? value.bind(informer) : value;
    },
  });
}
