import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { type DeploymentView, deploymentView, revisionOf } from "./deployment.ts";
import { planDeployment } from "./deployment_plan.ts";
import { countPods, type PodView, podView } from "./pod.ts";
import { planReplicaSet, podOf, type ReplicaSetView, replicaSetView } from "./replica_set.ts";

/** A Deployment, its sets and pods on virtual time; the plans are carried out as the controllers would. */
class TestCluster {
  nowMs = Date.parse("2026-01-01T00:00:00Z");
  version = 0;
  spec: Record<string, unknown>;
  generation = 1;
  status: unknown;
  sets: ReplicaSetView[] = [];
  pods: PodView[] = [];

  constructor(spec: Record<string, unknown> = {}) {
    this.spec = { template: this.template("v1"), selector: { matchLabels: { app: "demo" } }, ...spec };
  }

  template(image: string) {
    return { metadata: { labels: { app: "demo" } }, spec: { containers: [{ name: "web", image }] } };
  }

  edit(spec: Record<string, unknown>): void {
    this.spec = { ...this.spec, ...spec };
    this.generation++;
  }

  get deployment(): DeploymentView {
    const metadata = { name: "demo", namespace: "default", uid: "d", generation: this.generation };
    return deploymentView({ kind: "Deployment", metadata, spec: this.spec, status: this.status });
  }

  podsOf(set: ReplicaSetView): PodView[] {
    return this.pods.filter((pod) => pod.owner?.uid === set.uid);
  }

  plan() {
    const { minReadySeconds } = this.deployment;
    const owned = this.sets.map((set) => ({
      set,
      pods: countPods(this.podsOf(set), minReadySeconds, this.nowMs),
    }));
    return planDeployment(this.deployment, owned, this.nowMs);
  }

  /** Runs the Deployment's controller once, then each ReplicaSet's. True if something changed. */
  step(): boolean {
    const plan = this.plan();
    if (plan.create) this.sets.push(replicaSetView(this.stamp(plan.create)));
    for (const { set, replicas } of plan.scale) this.replace({ ...set, replicas });
    if (plan.renumber) {
      const { set, revision } = plan.renumber;
      this.replace({ ...set, annotations: { "deployment.kubernetes.io/revision": String(revision) } });
    }
    this.sets = this.sets.filter((set) => !plan.remove.includes(set));
    const isNews = !Bun.deepEquals(plan.status, this.deployment.status);
    this.status = plan.status;
    const moved = this.sets.map((set) => this.stepSet(set)).some(Boolean);
    return isNews || moved || plan.create !== undefined || plan.scale.length > 0;
  }

  stepSet(set: ReplicaSetView): boolean {
    const { create, remove } = planReplicaSet(set, this.podsOf(set), this.nowMs);
    for (let times = 0; times < create; times++) {
      this.pods.push(podView(this.stamp(podOf(set, String(this.version)))));
    }
    this.pods = this.pods.filter((pod) => !remove.includes(pod));
    return create > 0 || remove.length > 0;
  }

  stamp<T extends { metadata: object }>(object: T): T {
    const uid = `u${++this.version}`;
    const creationTimestamp = new Date(this.nowMs + this.version).toISOString();
    return { ...object, metadata: { ...object.metadata, uid, creationTimestamp } };
  }

  replace(set: ReplicaSetView): void {
    this.sets = this.sets.map((other) => (other.uid === set.uid ? set : other));
  }

  becomeReady(pod: PodView): void {
    const ready = { ...pod, ready: true, phase: "Running", nodeName: "node1", readySinceMs: this.nowMs };
    this.pods = this.pods.map((other) => (other.uid === pod.uid ? ready : other));
  }

  settle(): void {
    for (let turn = 0; turn < 200; turn++) {
      const waiting = this.pods.find((pod) => !pod.ready);
      if (waiting) this.becomeReady(waiting);
      if (!this.step() && !waiting) return;
    }
    throw new Error("The Deployment does not settle");
  }

  condition(type: string) {
    return this.deployment.status.conditions.find((condition) => condition.type === type);
  }
}

describe("planDeployment()", () => {
  test("creates one ReplicaSet named after the template, with all replicas and revision 1", () => {
    const cluster = new TestCluster({ replicas: 3 });
    cluster.settle();
    expect(cluster.sets).toHaveLength(1);
    const [set] = cluster.sets;
    expect(set?.name).toMatch(/^demo-[bcdfghjklmnpqrstvwxz2456789]{1,10}$/);
    expect(set?.labels["pod-template-hash"]).toBe(set?.name.slice("demo-".length));
    expect(set?.annotations["deployment.kubernetes.io/revision"]).toBe("1");
    expect(cluster.pods.map((pod) => pod.labels)).toEqual(Array(3).fill({ ...set?.labels }));
  });

  test("a rollout is not reported as finished too early (kubectl rollout status reads these fields)", () => {
    const cluster = new TestCluster({ replicas: 2 });
    cluster.step();
    expect(cluster.deployment.status).toMatchObject({ observedGeneration: 1, updatedReplicas: 0 });
    expect(cluster.condition("Available")?.status).toBe("False");
    cluster.settle();
    expect(cluster.deployment.status).toMatchObject({
      updatedReplicas: 2,
      readyReplicas: 2,
      availableReplicas: 2,
    });
    expect(cluster.condition("Available")).toMatchObject({
      status: "True",
      reason: "MinimumReplicasAvailable",
    });
    expect(cluster.condition("Progressing")).toMatchObject({ reason: "NewReplicaSetAvailable" });
    cluster.edit({ template: cluster.template("v2") });
    cluster.step();
    expect(cluster.deployment.status).toMatchObject({ observedGeneration: 2, updatedReplicas: 0 });
  });

  test("nothing is planned when the Deployment is complete", () => {
    const cluster = new TestCluster({ replicas: 2 });
    cluster.settle();
    cluster.nowMs += 3_600_000;
    const before = cluster.deployment.status;
    expect(cluster.step()).toBe(false);
    expect(cluster.deployment.status).toEqual(before);
    expect(cluster.plan().againAtMs).toBeUndefined();
  });

  test("a rollback makes the old set current again, under the newest revision", () => {
    const cluster = new TestCluster({ replicas: 1 });
    cluster.settle();
    cluster.edit({ template: cluster.template("v2") });
    cluster.settle();
    cluster.edit({ template: cluster.template("v1") });
    cluster.settle();
    expect(cluster.sets.map((set) => [revisionOf(set), set.replicas])).toEqual([
      [3, 1],
      [2, 0],
    ]);
  });

  test("keeps revisionHistoryLimit old sets", () => {
    const cluster = new TestCluster({ replicas: 1, revisionHistoryLimit: 2 });
    for (const image of ["v1", "v2", "v3", "v4", "v5"]) {
      cluster.edit({ template: cluster.template(image) });
      cluster.settle();
    }
    expect(cluster.sets.map(revisionOf)).toEqual([3, 4, 5]);
  });

  test("Recreate never runs two generations of pods at once", () => {
    const cluster = new TestCluster({ replicas: 2, strategy: { type: "Recreate" } });
    cluster.settle();
    cluster.edit({ template: cluster.template("v2") });
    for (let turn = 0; turn < 10; turn++) {
      cluster.step();
      expect(new Set(cluster.pods.map((pod) => pod.owner?.uid)).size).toBeLessThan(2);
    }
    cluster.settle();
    expect(cluster.pods).toHaveLength(2);
  });

  test("a paused Deployment follows the size but not the template", () => {
    const cluster = new TestCluster({ replicas: 1 });
    cluster.settle();
    cluster.edit({ paused: true, replicas: 3, template: cluster.template("v2") });
    cluster.settle();
    expect(cluster.sets).toHaveLength(1);
    expect(cluster.pods).toHaveLength(3);
  });

  test("ProgressDeadlineExceeded comes after progressDeadlineSeconds without progress, with a time for the next check", () => {
    const cluster = new TestCluster({ replicas: 1, progressDeadlineSeconds: 60 });
    cluster.step();
    cluster.step();
    cluster.step();
    expect(cluster.plan().againAtMs).toBe(cluster.nowMs + 60_000);
    cluster.nowMs += 59_000;
    cluster.step();
    expect(cluster.condition("Progressing")?.status).toBe("True");
    cluster.nowMs += 1000;
    cluster.step();
    expect(cluster.condition("Progressing")).toMatchObject({
      status: "False",
      reason: "ProgressDeadlineExceeded",
    });
    expect(cluster.step()).toBe(false);
  });

  test("minReadySeconds delays availability, with a time for the next check", () => {
    const cluster = new TestCluster({ replicas: 1, minReadySeconds: 10 });
    cluster.settle();
    expect(cluster.deployment.status).toMatchObject({ readyReplicas: 1, availableReplicas: 0 });
    expect(cluster.plan().againAtMs).toBe(cluster.nowMs + 10_000);
    cluster.nowMs += 10_000;
    cluster.settle();
    expect(cluster.deployment.status).toMatchObject({ readyReplicas: 1, availableReplicas: 1 });
  });

  const bound = fc.oneof(
    fc.integer({ min: 0, max: 4 }),
    fc.integer({ min: 0, max: 100 }).map((percent) => `${percent}%`),
  );
  test("a rolling update stays within maxSurge and maxUnavailable, and finishes", () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 8 }),
        bound,
        bound,
        fc.infiniteStream(fc.nat()),
        (replicas, maxSurge, maxUnavailable, chance) => {
          const cluster = new TestCluster({
            replicas,
            strategy: { rollingUpdate: { maxSurge, maxUnavailable } },
          });
          cluster.settle();
          const up = amount(maxSurge, replicas, Math.ceil);
          const down = amount(maxUnavailable, replicas, Math.floor);
          const leeway = up + down === 0 ? 1 : down;
          cluster.edit({ template: cluster.template("v2") });
          for (let turn = 0; turn < 50; turn++) {
            const waiting = cluster.pods.filter((pod) => !pod.ready);
            const pod = waiting[(chance.next().value ?? 0) % (waiting.length + 1)];
            if (pod) cluster.becomeReady(pod);
            cluster.step();
            expect(cluster.pods.length).toBeLessThanOrEqual(replicas + up);
            expect(cluster.pods.filter(({ ready }) => ready).length).toBeGreaterThanOrEqual(
              replicas - leeway,
            );
          }
          cluster.settle();
          const current = cluster.sets.find((set) => revisionOf(set) === 2);
          expect(cluster.pods.map((pod) => pod.owner?.uid)).toEqual(Array(replicas).fill(current?.uid));
          expect(cluster.condition("Progressing")?.reason).toBe("NewReplicaSetAvailable");
        },
      ),
      { numRuns: 60 },
    );
  });
});

function amount(bound: number | string, replicas: number, round: (value: number) => number): number {
  return typeof bound === "number" ? bound : round((Number.parseInt(bound, 10) * replicas) / 100);
}
