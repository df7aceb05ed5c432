/**
 * Recorded facts that were changed on purpose, and the facts that replace them. Each is listed for users in
 * docs/upgrading.md.
 */
export const changes: ReadonlyMap<string, readonly string[]> = new Map([
  // Without --host they listen on IPv6 too.
  ['metallb controller --host: default "0.0.0.0"', []],
  ['metallb speaker --host: default "0.0.0.0"', []],
  // "Could not check" has an exit code of its own.
  ["metallb check absent.yaml: exit 1", ["metallb check absent.yaml: exit 2"]],
  ["metallb check config_map.yaml: exit 0", ["metallb check config_map.yaml: exit 2"]],
  // Empty, so that a user's false wins over the profile. Without a profile it is still off.
  ["default .speaker.netAdmin = false", []],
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
];
