import type { WallMs } from "#core/time/mod.ts";
import { createInformer, type KubeClient, type KubeObject, type Logger, resources } from "#k8s/mod.ts";
import { kubeTime } from "../agent/kubelet/mod.ts";
import type { Child, Output } from "../lab/mod.ts";
import { metallbNamespace } from "../options.ts";
import type { Component } from "./base_objects.ts";
import type { PodLogs } from "./runtime/mod.ts";

/** One of MetalLB's own Pods, which is a process of the sandbox. */
export interface OwnPod {
  readonly uid: string;
  readonly name: string;
  readonly component: Component;
  /** The node's name. */
  readonly node: string;
  readonly deleting: boolean;
}

/** Starts the process of a Pod. */
export interface Launcher {
  launch(pod: OwnPod, output: Output): Child;
  /** The process answers here when it is ready. */
  socketOf(pod: OwnPod): string;
  addressOf(pod: OwnPod): { podIP: string; hostIP: string };
}

/** A Pod and its latest process. */
export interface RunningPod {
  pod: OwnPod;
  child: Child;
  state: ProcessState;
}

export interface OwnPodsOptions {
  log: Logger;
  signal: AbortSignal;
  /** Stores the output of the processes. */
  logs: PodLogs;
}

/**
 * A kubelet checks its containers once a second (PLEG relist), so the status is not written sooner than by a
 * real one.
 */
const relistMs = 1000;
const stopGraceMs = 3000;
const readyPollMs = 15;
const probeTimeoutMs = 1_000;

/**
 * Runs MetalLB's own Pods as processes, as a kubelet runs containers: a new Pod is started, a deleted one is
 * stopped, and its status follows the process. A process that dies stays dead until it is started again, so
 * that users can watch the consequences.
 */
export class OwnPods {
  readonly #client: KubeClient;
  readonly #launcher: Launcher;
  readonly #log: Logger;
  readonly #signal: AbortSignal;
  readonly #logs: PodLogs;
  readonly #running = new Map<string, RunningPod>();
  readonly #leaving = new Set<string>();
  /** Deleted Pods whose process still runs. */
  readonly #stopping = new Set<OwnPod>();
  /** By uid: Pods that start when one of those has ended. */
  readonly #waiting = new Map<string, OwnPod>();
  /** Status writes of one Pod in their order. */
  readonly #writes = new Map<string, Promise<void>>();

  constructor(client: KubeClient, launcher: Launcher, options: OwnPodsOptions) {
    const { log, signal, logs } = options;
    this.#logs = logs;
    this.#client = client;
    this.#launcher = launcher;
    this.#log = log;
    this.#signal = signal;
    const informer = createInformer(client, {
      resource: resources.pods,
      namespace: metallbNamespace,
      labelSelector: "app=metallb",
      project: ownPod,
      log,
      signal,
    });
    informer.subscribe({
      changed: (pod) => pod && this.#changed(pod),
      removed: (pod) => void (pod && this.#leave(pod)),
    });
  }

  /** The process of a component; of a speaker on the named node. */
  find(component: Component, node?: string): RunningPod | undefined {
    return [...this.#running.values()].find(
      ({ pod }) => pod.component === component && (node === undefined || pod.node === node),
    );
  }

  byUid(uid: string): RunningPod | undefined {
    return this.#running.get(uid);
  }

  list(): readonly RunningPod[] {
    return [...this.#running.values()];
  }

  /** Starts the process of a Pod again after it has ended. */
  restart({ pod, state }: RunningPod): Child {
    return this.#start(pod, state.restarts + 1);
  }

  /**
   * Resolves when this many Pods are ready, or at the time limit; returns the names of processes that are
   * late.
   */
  async whenReady(count: number, limitMs: number): Promise<string[]> {
    const deadline = performance.now() + limitMs;
    for (;;) {
      const late = this.list().filter(({ state }) => !state.isReady);
      const missing = count - this.#running.size;
      if (late.length === 0 && missing <= 0) return [];
      if (performance.now() > deadline || this.#signal.aborted) {
        return [...late.map(({ child }) => child.name), ...(missing > 0 ? [`${missing} without a Pod`] : [])];
      }
      await Bun.sleep(readyPollMs);
    }
  }

  /** SIGTERM to all at once, SIGKILL to those that do not end in time. */
  async stop(): Promise<void> {
    await Promise.all(this.list().map(({ child }) => child.isRunning && child.stop(stopGraceMs)));
  }

  #changed(pod: OwnPod): void {
    if (this.#signal.aborted || pod.node === "") return;
    if (pod.deleting) void this.#leave(pod);
    else if (this.#stopping.values().some((old) => havePortsInCommon(old, pod)))
      this.#waiting.set(pod.uid, pod);
    else if (!this.#running.has(pod.uid)) this.#start(pod, 0);
  }

  /** Stops the process, then removes the Pod, as a kubelet does. */
  async #leave(pod: OwnPod): Promise<void> {
    if (this.#leaving.has(pod.uid)) return;
    this.#leaving.add(pod.uid);
    const running = this.#running.get(pod.uid);
    this.#running.delete(pod.uid);
    this.#waiting.delete(pod.uid);
    if (running?.child.isRunning) await this.#stopProcess(running);
    await this.#writes.get(pod.uid);
    this.#writes.delete(pod.uid);
    if (pod.deleting && !this.#signal.aborted) {
      await this.#client
        .remove(resources.pods, pod.name, metallbNamespace, { gracePeriodSeconds: 0 })
        .catch((error) => {
          this.#log.debug("a Pod was deleted before its final status was written", { pod: pod.name, error });
        });
    }
    this.#logs.remove(pod);
    this.#leaving.delete(pod.uid);
  }

  async #stopProcess({ pod, child }: RunningPod): Promise<void> {
    this.#stopping.add(pod);
    await child.stop(stopGraceMs);
    this.#stopping.delete(pod);
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const next of waiting) this.#changed(next);
  }

  #start(pod: OwnPod, restarts: number): Child {
    const log = this.#logs.open(pod, restarts);
    const child = this.#launcher.launch(pod, (stream, bytes) => log.append(stream, bytes));
    const { component } = pod;
    const state = {
      component,
      ...this.#launcher.addressOf(pod),
      startedMs: Date.now(),
      restarts,
      isReady: false,
    };
    const running: RunningPod = { pod, child, state };
    this.#running.set(pod.uid, running);
    this.#write(running);
    void this.#watchStart(running);
    void child.ended.then(async (how) => {
      log.end();
      const ended = { how, atMs: Date.now() };
      await Bun.sleep(relistMs);
      this.#update(running, { isReady: false, ended });
    });
    return child;
  }

  async #watchStart(running: RunningPod): Promise<void> {
    const socket = this.#launcher.socketOf(running.pod);
    while (running.child.isRunning && !this.#signal.aborted) {
      if (await isReady(socket)) return this.#update(running, { isReady: true });
      await Bun.sleep(readyPollMs);
    }
  }

  #update(running: RunningPod, change: Partial<ProcessState>): void {
    Object.assign(running.state, change);
    // A newer process of the same Pod writes its own state.
    if (this.#running.get(running.pod.uid) === running && !this.#signal.aborted) this.#write(running);
  }

  #write({ pod, state }: RunningPod): void {
    const write = async () => {
      const target = { name: pod.name, namespace: metallbNamespace, subresource: "status" } as const;
      await this.#client.patch(resources.pods, target, "merge", { status: podStatus(state) });
    };
    const before = this.#writes.get(pod.uid) ?? Promise.resolve();
    const after = before.then(write).catch((error) => {
      if (!this.#signal.aborted) this.#log.warn("cannot write a Pod's status", { pod: pod.name, error });
    });
    this.#writes.set(pod.uid, after);
  }
}

/** Speakers use their node's ports. After a forced deletion the next one exists before the old one has ended. */
function havePortsInCommon(a: OwnPod, b: OwnPod): boolean {
  return a.component === "speaker" && b.component === "speaker" && a.node === b.node;
}

/** Undefined for a Pod that is neither controller nor speaker. */
function ownPod(object: KubeObject): OwnPod | undefined {
  const { uid = "", name, labels, deletionTimestamp } = object.metadata;
  const component = labels?.component;
  if (component !== "controller" && component !== "speaker") return undefined;
  const spec = object.spec as { nodeName?: string } | undefined;
  return { uid, name, component, node: spec?.nodeName ?? "", deleting: deletionTimestamp !== undefined };
}

/** Sends a request like a kubelet's readiness probe. */
async function isReady(unixSocket: string): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(probeTimeoutMs);
    const response = await fetch("http://pod/readyz", { unix: unixSocket, signal });
    return response.ok;
  } catch {
    return false;
  }
}

/** The status of a Pod with one process, as a kubelet writes it. */
export interface ProcessState {
  component: string;
  podIP: string;
  hostIP: string;
  startedMs: number;
  restarts: number;
  /** Such as `SIGKILL`; undefined while it runs. */
  ended?: { how: string; atMs: WallMs };
  isReady: boolean;
}

/** The status subresource of core/v1 Pod, with the container's state and the conditions that kubectl reads. */
export function podStatus(state: ProcessState): object {
  const { component, podIP, hostIP, startedMs, restarts, ended, isReady } = state;
  const at = kubeTime(ended?.atMs ?? startedMs);
  const condition = (type: string, isTrue: boolean) => ({
    type,
    status: isTrue ? "True" : "False",
    lastTransitionTime: at,
    ...(!isTrue && {
      reason: "ContainersNotReady",
      message: `containers with unready status: [${component}]`,
    }),
  });
  return {
    phase: "Running",
    podIP,
    podIPs: [{ ip: podIP }],
    hostIP,
    hostIPs: [{ ip: hostIP }],
    startTime: kubeTime(startedMs),
    conditions: [
      condition("PodScheduled", true),
      condition("Initialized", true),
      condition("ContainersReady", isReady),
      condition("Ready", isReady),
    ],
    containerStatuses: [
      {
        name: component,
        image: "metallb-ts",
        imageID: "",
        ready: isReady,
        started: !ended,
        restartCount: restarts,
        state: ended
          ? {
              terminated: {
                reason: "Error",
                exitCode: exitCode(ended.how),
                message: ended.how,
                finishedAt: at,
              },
            }
          : { running: { startedAt: at } },
      },
    ],
  };
}

/** 128 and the signal, as a shell counts it. */
export function exitCode(how: string): number {
  const signals: Record<string, number> = {
    SIGINT: 130,
    SIGKILL: 137,
    SIGSEGV: 139,
    SIGTERM: 143,
    SIGABRT: 134,
  };
  return signals[how] ?? (Number(/\d+/.exec(how)?.[0]) || 0);
}
