export const egressTexts = {
  "announce.egress-elsewhere":
    "{winner} comes before {node}, because all Pods that call out from this address are there",
  "announce.won-egress": "{node} has all Pods that call out from this address",
} as const;
