/** What a preview says about the result of a change (core/report). */
export const predictionsTexts = {
  "predict.new-session":
    "the session with {peer} is new, and comes up only if the router is configured for it",
  "predict.changed-session":
    "the session with {peer} gets other settings, and stays up only if the router accepts them",
  "predict.unreported-session": "the speaker does not report its session with {peer}",
  "predict.other-as":
    "the router of BGPPeer {peer} has AS {actual}, not {asked}, so the session will not come up again",
  "predict.unreported-interfaces": "the speaker on node {node} does not report which interfaces it has",
  "predict.fewer-interfaces":
    "node {node} stops answering on {interfaces}; clients on that network lose the addresses",
  "predict.from-network": 'pool "{pool}" gets its addresses from the network',
  "predict.cool-down":
    'pool "{pool}" has addresses that are cooling down, so Services may get other ones than shown, or wait',
  "predict.not-shown": "a part of the result cannot be predicted",
} as const;
