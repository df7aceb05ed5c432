import * as v from "valibot";
import { formatAddress, type Prefix, parseAddress, prefixContains, prefixToRange } from "#core/net/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import { list, type ObjectView, objectView, read, scalars } from "../../workload/mod.ts";

const { text, count, flag } = scalars;

/** The fields of a Pod (core/v1) that its node needs. */
export interface LocalPod extends ObjectView {
  readonly isHostNetwork: boolean;
  readonly containers: readonly {
    readonly name: string;
    readonly image: string;
    readonly ports: readonly LocalPort[];
  }[];
  /** The longest `lifecycle.preStop.sleep` of its containers. */
  readonly preStopSleepMs: number;
  /** Condition types that another controller must set to True before the pod is ready (KEP-580). */
  readonly readinessGates: readonly string[];
  readonly phase: string;
  readonly podIP: string;
  readonly startTime: string;
  readonly conditions: readonly LocalCondition[];
}

export interface LocalPort {
  readonly port: number;
  readonly protocol: string;
}

export interface LocalCondition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly lastTransitionTime?: string | undefined;
}

const port = v.object({ containerPort: count(0), protocol: v.nullish(v.string(), "TCP") });
const sleep = v.nullish(v.object({ seconds: count(0) }));
const lifecycle = v.nullish(v.object({ preStop: v.nullish(v.object({ sleep })) }));
const specSchema = v.object({
  hostNetwork: flag,
  containers: list(v.object({ name: text, image: text, ports: list(port), lifecycle })),
  readinessGates: list(v.object({ conditionType: text })),
});
const optional = v.optional(v.string());
const statusSchema = v.object({
  phase: text,
  podIP: text,
  startTime: text,
  conditions: list(
    v.looseObject({
      type: text,
      status: text,
      reason: optional,
      message: optional,
      lastTransitionTime: v.nullish(v.string(), ""),
    }),
  ),
});

export function localPod(object: KubeObject): LocalPod {
  const spec = read(specSchema, object, object.spec);
  return {
    ...objectView(object),
    ...read(statusSchema, object, object.status),
    isHostNetwork: spec.hostNetwork,
    containers: spec.containers.map(({ name, image, ports }) => ({
      name,
      image,
      ports: ports.map(({ containerPort, protocol }) => ({ port: containerPort, protocol })),
    })),
    preStopSleepMs: Math.max(
      0,
      ...spec.containers.map(({ lifecycle }) => (lifecycle?.preStop?.sleep?.seconds ?? 0) * 1_000),
    ),
    readinessGates: spec.readinessGates.map(({ conditionType }) => conditionType),
  };
}

/**
 * Whether the agent runs the pod. MetalLB's own pods are processes of the sandbox, and finished pods need
 * nothing.
 */
export function isSimulated(pod: LocalPod): boolean {
  const hasEnded = pod.phase === "Succeeded" || pod.phase === "Failed";
  return !pod.isHostNetwork && pod.labels.app !== "metallb" && !hasEnded;
}

/** The ports of the pod; TCP 80 if its containers declare none. */
export function portsOf(pod: LocalPod): LocalPort[] {
  const declared = pod.containers.flatMap(({ ports }) => ports).filter(({ port }) => port > 0);
  const unique = new Map(declared.map((each) => [`${each.protocol}/${each.port}`, each]));
  return unique.size > 0 ? [...unique.values()] : [{ port: 80, protocol: "TCP" }];
}

/** RFC 3339 with whole seconds, as metav1.Time has it. */
export function kubeTime(epochMs: WallMs): string {
  return new Date(epochMs).toISOString().replace(/\.\d+Z$/, "Z");
}

/**
 * The status of a pod whose servers listen on `podIP`; ready unless a readiness gate is closed. A deleted pod
 * stays ready while it serves, as on a real node: its endpoints are then serving and terminating (KEP-1669).
 * Conditions keep their transition times while their status stays the same; conditions of other controllers
 * are not changed.
 */
export function runningStatus(pod: LocalPod, podIP: string, hostIP: string, nowMs: WallMs) {
  const now = kubeTime(nowMs);
  const startTime = pod.startTime || now;
  const closedGate = pod.readinessGates.find(
    (gate) => pod.conditions.find(({ type }) => type === gate)?.status !== "True",
  );
  const containersReady: Claim = { status: "True" };
  const ready: Claim =
    closedGate === undefined
      ? containersReady
      : {
          status: "False",
          reason: "ReadinessGatesNotReady",
          message: `corresponding condition of pod readiness gate "${closedGate}" is not True`,
        };
  const own: [string, Claim][] = [
    ["PodReadyToStartContainers", { status: "True" }],
    ["Initialized", { status: "True" }],
    ["Ready", ready],
    ["ContainersReady", containersReady],
    ["PodScheduled", { status: "True" }],
  ];
  const others = pod.conditions.filter(({ type }) => !own.some(([mine]) => mine === type));
  return {
    phase: "Running",
    hostIP,
    hostIPs: [{ ip: hostIP }],
    podIP,
    podIPs: [{ ip: podIP }],
    startTime,
    qosClass: "BestEffort",
    conditions: [...own.map(([type, claim]) => conditionOf(pod, type, claim, now)), ...others],
    containerStatuses: pod.containers.map(({ name, image }) => ({
      name,
      image,
      imageID: "",
      containerID: `sandbox://${pod.uid}/${name}`,
      ready: true,
      started: true,
      restartCount: 0,
      state: { running: { startedAt: startTime } },
    })),
  };
}

/** Whether the API server already has this status. */
export function isReported(pod: LocalPod, status: ReturnType<typeof runningStatus>): boolean {
  return (
    pod.phase === status.phase &&
    pod.podIP === status.podIP &&
    status.conditions.every(({ type, status, reason }) =>
      pod.conditions.some(
        (known) => known.type === type && known.status === status && known.reason === reason,
      ),
    )
  );
}

interface Claim {
  readonly status: "True" | "False";
  readonly reason?: string;
  readonly message?: string;
}

function conditionOf(pod: LocalPod, type: string, claim: Claim, now: string): LocalCondition {
  const before = pod.conditions.find((condition) => condition.type === type);
  const hasTurned = before?.status !== claim.status || !before.lastTransitionTime;
  return { type, ...claim, lastTransitionTime: hasTurned ? now : before.lastTransitionTime };
}

/**
 * The addresses of a node's pods: the lowest free one of its range, without the first two (the network, and what a
 * bridge of a CNI plugin would have) and the last. Held by pod uid.
 */
export class PodAddresses {
  readonly #prefix: Prefix;
  readonly #holders = new Map<string, string>();
  readonly #held = new Map<string, string>();

  constructor(prefix: Prefix) {
    this.#prefix = prefix;
  }

  /** The pod's address; `known` comes from its status, and is kept if it is in this range and free. */
  take(uid: string, known: string): string | undefined {
    const held = this.#held.get(uid);
    if (held !== undefined) return held;
    const address = this.#isFree(known) ? known : this.#lowestFree();
    if (address === undefined) return undefined;
    this.#holders.set(address, uid);
    this.#held.set(uid, address);
    return address;
  }

  release(uid: string): void {
    this.#holders.delete(this.#held.get(uid) ?? "");
    this.#held.delete(uid);
  }

  /** Whether the address is in this node's range. */
  contains(text: string): boolean {
    const address = parseAddress(text);
    return address !== undefined && prefixContains(this.#prefix, address);
  }

  #isFree(text: string): boolean {
    return this.contains(text) && !this.#holders.has(text);
  }

  #lowestFree(): string | undefined {
    const { first, last } = prefixToRange(this.#prefix);
    for (let value = first.value + 2n; value < last.value; value++) {
      const address = formatAddress({ family: first.family, value });
      if (!this.#holders.has(address)) return address;
    }
    return undefined;
  }
}
