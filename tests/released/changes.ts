/**
 * Recorded facts that were changed on purpose, and the facts that replace them. Each is listed for users in
 * docs/upgrading.md.
 */
export const changes: ReadonlyMap<string, readonly string[]> = new Map([
  // It is auto, so that a short fault breaks no connection.
  ["metallb speaker --takeover-delay: default 0", []],
  // The commands look for the speakers elsewhere only if metallb-system has none.
  ...["bundle", "explain", "incidents", "status"].map(
    (name) => [`metallb ${name} --namespace: default "metallb-system"`, []] as const,
  ),
]);

/** The names of features that were removed on purpose. docs/upgrading.md has a step for each. */
export const removedNames: readonly string[] = [
  "election.beyond-half",
  "election.fault-followed",
  "addresses-stay",
  ".facts.takeovers",
  "followed-faults",
  ".alignsDelays",
  ".knowsDelivery",
  ".knowsEgress",
  ".knowsRounds",
  ".readsDhcpIdentity",
  ".olderSpeakers",
  "safe-mode.older-speaker",
];
