/** What the Pods of a Service and their Deployment say about running the application on another node. */
export interface Workload {
  /** A Pod has a volume that may outlive it, such as a PersistentVolumeClaim or a `hostPath`. */
  readonly hasStorage: boolean;
  /** Absent unless all Pods belong to one Deployment, and that Deployment could be read. */
  readonly deployment?: WorkloadDeployment;
}

/** What the selector of a Service without endpoints matches. */
export interface SelectorMatch {
  /** Some Pods exist, but have no address yet. */
  readonly hasPods: boolean;
  /** A workload whose Pods would match, and that has no replicas, such as `deployment/web`. */
  readonly scaledToZero?: string;
}

export interface WorkloadDeployment {
  readonly name: string;
  readonly replicas: number;
  /** The Pod template has storage, or the strategy `Recreate` asks that old and new Pods never run together. */
  readonly mayNeedSinglePod: boolean;
  /** The Pod template already says on which nodes the Pods run. */
  readonly hasPlacement: boolean;
  /** An operator, a GitOps tool, Helm or the distribution writes the Deployment, and would undo a patch. */
  readonly isManaged: boolean;
  readonly isAutoscaled: boolean;
}
