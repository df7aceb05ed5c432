/** The Pods of the controller and the speakers as Kubernetes describes them, so that problems can say why one does not run. */
import type { WallMs } from "#core/time/mod.ts";
import type { ComponentName } from "./rights.ts";

/** The status of the container of a controller or a speaker. */
export interface OwnContainer {
  readonly part: ComponentName;
  /** When the container's Pod was created. */
  readonly createdAt: WallMs;
  readonly image: string;
  readonly memoryLimit?: string;
  readonly isRunning: boolean;
  /** The container runs, and its kubelet reports that it is not ready. The kubelet of a node that is down reports nothing. */
  readonly failsReadiness?: true;
  /** The scheduler's message, while no node fits the Pod. */
  readonly unschedulable?: string;
  readonly restarts: number;
  readonly waiting?: { readonly reason: string; readonly message: string };
  /** How the container last terminated. */
  readonly lastEnd?: {
    readonly reason: string;
    readonly message: string;
    readonly exitCode: number;
    readonly at: WallMs;
  };
}

/** A Pod of the controller or of a speaker. */
export interface OwnPod {
  readonly name: string;
  readonly nodeName?: string;
  readonly ready: boolean;
  /** Undefined if the Pod has ended, or is being deleted. */
  readonly container?: OwnContainer;
}

/** The API server has refused to create one of these Pods. The Kubernetes event that says so may outlast the fault. */
export interface PodRefusal {
  readonly part: ComponentName;
  readonly namespace: string;
  /** The Pod's owner, as kubectl names it: `daemonset/speaker`. */
  readonly workload: string;
  readonly message: string;
  readonly at: WallMs;
}

/** What the log of a controller that does not become ready says about the cause. */
export interface LoggedFault {
  readonly cause: "no-api-server" | "forbidden" | "unknown";
  readonly text: string;
}
