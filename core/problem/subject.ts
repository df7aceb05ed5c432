export const objectKinds = [
  "IPAddressPool",
  "L2Advertisement",
  "BGPAdvertisement",
  "BGPPeer",
  "BFDProfile",
  "Community",
  "Service",
  "Node",
] as const;
export const subjectKinds = [...objectKinds, "Address", "Cluster"] as const;
export type SubjectKind = (typeof subjectKinds)[number];

/** What a problem is about, or one of its causes. */
export interface Subject {
  /** "Cluster" is for what has no object, such as the API server or a right. */
  readonly kind: SubjectKind;
  /** The object's name, which is `namespace/name` for a Service. An empty name stands for any object of the kind. */
  readonly name: string;
}
