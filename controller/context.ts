/** The dependencies that the controller's tasks receive, from the smallest set to the full one. */
import type { Clock, ControllerCaches, Credentials, KubeClient, Logger } from "#k8s/mod.ts";
import type { EventLoop } from "./event_loop.ts";

/** What every task needs to run. The task ends when the signal aborts. */
export interface Runtime {
  readonly log: Logger;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The context of a task that talks to the API server. The leader's tasks get a client and a signal that end with its term. */
export interface ApiContext extends Runtime {
  readonly client: KubeClient;
  /** The namespace of the configuration and of the speakers. */
  readonly namespace: string;
}

/** An optional feature must pass every promise that nobody awaits to `spawn`. Otherwise its rejection ends the process. */
export interface Spawning {
  spawn(task: Promise<unknown>): void;
}

/** The context of a task that sends events to the event loop, or acts on their results. */
export interface Context extends ApiContext {
  /** The objects as stored, with their versions. Writes are based on them; decisions are based on `loop.state`. */
  readonly caches: ControllerCaches;
  readonly loop: Pick<EventLoop, "state" | "send" | "subscribe">;
  readonly credentials?: Credentials | undefined;
}
