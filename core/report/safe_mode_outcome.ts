/** What entering or leaving safe mode would do. The election decides which addresses move, and this file adds what it cannot tell. */
import { type ClusterState, isSafeMode } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { electionOf } from "./expected.ts";
import { clusterOf } from "./nodes.ts";
import type { Prediction } from "./prediction.ts";
import type { ConnectionEffect, Layer2Move, SafeModeOutcome } from "./shapes/prediction.ts";
import { namedNodes } from "./speakers.ts";

const movesShown = 500;

/** Takes the prediction of a `safeMode` event. */
export function safeModeOutcome(prediction: Prediction): SafeModeOutcome {
  const { before, after } = prediction;
  const isEntering = isSafeMode(after);
  const moves = prediction
    .layer2Moves()
    .map((move) => ({ ...move, whyAvoided: whyAvoided(before, move) }))
    .sort((a, b) => Number(!a.whyAvoided) - Number(!b.whyAvoided));
  const moved = new Set(moves.map(({ service }) => service));
  const effects = prediction.effects(Infinity);
  const announcers = effects.announcers.filter(({ service }) => !moved.has(service));
  const hidden = [...moves.slice(movesShown), ...announcers.slice(movesShown)];
  return {
    moves: moves.slice(0, movesShown),
    effects: {
      ...effects,
      announcers: announcers.slice(0, movesShown),
      more: new Set(hidden.map(({ service }) => service)).size,
      connections: [...(effects.connections ?? []), ...(isEntering ? forwardedConnections(before) : [])],
      unknown: [...effects.unknown, ...(isEntering ? unknownOnEntering(before) : unknownOnLeaving(before))],
    },
  };
}

function whyAvoided(state: ClusterState, { address, from, to }: Layer2Move): Reason | undefined {
  return electionOf(state, address)?.whyLastResort(to, from);
}

/** Only a drained node counts the connections that it still serves. For the other nodes, a recent move is the only evidence. */
function forwardedConnections(state: ClusterState): ConnectionEffect[] {
  const { announcers, moves } = state.speakers;
  const drained = announcers
    .states()
    .flatMap(({ node, netAdmin }) =>
      netAdmin?.connections ? reason("connections.drained-node", { node, count: netAdmin.connections }) : [],
    );
  const earlierNodes = moves.list(Infinity).flatMap(({ at, from = "", to = "" }) => {
    const keptMs = announcers.stateOf(to)?.netAdmin?.keepConnectionsMs ?? 0;
    const isCounted = announcers.stateOf(from)?.netAdmin?.connections !== undefined;
    return at + keptMs > state.now.wallMs && clusterOf(state).living.has(from) && !isCounted ? from : [];
  });
  const nodes = namedNodes([...new Set(earlierNodes)]);
  const earlier = earlierNodes.length > 0 ? [reason("connections.earlier-node", { nodes })] : [];
  return [...drained, ...earlier].map((why) => ({ areKept: false, why }));
}

function unknownOnEntering({ speakers }: ClusterState): Reason[] {
  const builds = new Set(speakers.announcers.states().map(({ build }) => build));
  return builds.size > 1 ? [reason("predict.older-speakers")] : [];
}

/** In safe mode, the speakers report neither the results of checks nor whether a cordon would count as a drain. */
function unknownOnLeaving(state: ClusterState): Reason[] {
  const cordoned = clusterOf(state)
    .nodes.filter(
      ({ name, hasSpeaker, isDraining }) => hasSpeaker && !isDraining && state.nodes.get(name)?.isCordoned,
    )
    .map(({ name }) => name);
  return [
    reason("predict.checks-restart"),
    ...(cordoned.length > 0 ? [reason("predict.cordons-count", { nodes: namedNodes(cordoned) })] : []),
  ];
}
