/** What the console can do about a problem, as the label of a button (core/report/problems/remedies.ts). */
export const actionsTexts = {
  "remedy.edit": "Edit",
  "remedy.add-addresses": "Add addresses",
  "remedy.use-as": "Use {actual}",
  "remedy.swap-as": "Exchange the AS numbers",
  "remedy.graceful-restart": "Turn on graceful restart",
  "remedy.exclude": "Exclude {addresses}",
  "remedy.announce": "Announce the pool",
  "remedy.announce-layer2": "Announce on layer 2",
  "remedy.announce-bgp": "Announce over BGP",
  "remedy.require-route": "Prefer nodes in that subnet",
  "remedy.every-interface": "Use every interface",
  "remedy.rename": "Rename to {nearest}",
  "remedy.any-pool": "Use any pool",
  "remedy.any-address": "Use any free address",
} as const satisfies Record<string, string>;
