import { join } from "node:path";
import { findProgram } from "../lab/mod.ts";
import { httpPort, metallbNamespace, relayedApi, type SandboxOptions } from "../options.ts";
import type { Place } from "./places.ts";

/** For controller and speaker. */
interface Common {
  kubeconfig: string;
  podName: string;
  place: Place;
  unixSocket: string;
  logLevel: SandboxOptions["logLevel"];
}

export function controllerCommand(
  common: Common & {
    webhookSocket: string;
    speakerTokenFile: string;
    leaseDuration?: string | undefined;
    markDeadPods?: boolean;
  },
): string[] {
  return [
    ...metallbProgram(),
    "controller",
    ...commonFlags(common),
    // On the loopback another sandbox may use the port; the API uses the socket.
    ...["--webhook-port", common.place.namespace === undefined ? "0" : String(webhookPort(common.place))],
    ...["--webhook-unix-socket", common.webhookSocket],
    ...["--speaker-token-file", common.speakerTokenFile],
    // As in the manifests.
    ...["--ml-secret-name", "memberlist", "--deployment", "controller"],
    ...(common.markDeadPods ? ["--mark-dead-pods"] : []),
    ...(common.leaseDuration ? ["--leader-elect-lease-duration", common.leaseDuration] : []),
  ];
}

function webhookPort({ port }: Place): number {
  return 9443 + port - httpPort;
}

export function speakerCommand(
  common: Common & {
    node: string;
    secretDirectory: string;
    recordOnly: boolean;
    standInTime?: string | undefined;
  },
): string[] {
  return [
    ...metallbProgram(),
    "speaker",
    ...commonFlags(common),
    ...["--node-name", common.node],
    ...["--ml-bindaddr", common.place.address, "--ml-bindport", "7946"],
    ...["--ml-secret-key-path", common.secretDirectory],
    ...(common.standInTime ? ["--stand-in-time", common.standInTime] : []),
    common.recordOnly ? "--record-only" : "--net-admin",
  ];
}

function commonFlags({ kubeconfig, podName, place, unixSocket, logLevel }: Common): string[] {
  return [
    ...["--kubeconfig", kubeconfig, "--namespace", metallbNamespace, "--pod-name", podName],
    // In its own namespace it listens on all addresses, as in a Pod.
    ...["--host", place.namespace === undefined ? place.address : "0.0.0.0"],
    ...["--port", String(place.port), "--unix-socket", unixSocket],
    ...["--log-level", logLevel],
    // Not needed: the sandbox probes over the socket, and on the loopback the ports would collide.
    ...["--health-probe-port", "0"],
  ];
}

/** A node's kubelet, kube-proxy and API relay; without a node only the relay. */
export function agentCommand(options: {
  node?: { name: string; kubeconfig: string };
  apiSocket: string;
  dialSocket: string;
  logLevel: SandboxOptions["logLevel"];
}): string[] {
  const { node, apiSocket, dialSocket, logLevel } = options;
  return [
    ...metallbProgram(),
    ...[
      "sandbox",
      "agent",
      "--relay-listen",
      relayedApi,
      "--relay-socket",
      apiSocket,
      "--dial-socket",
      dialSocket,
      "--log-level",
      logLevel,
    ],
    ...(node ? ["--node-name", node.name, "--kubeconfig", node.kubeconfig] : []),
  ];
}

/** How to run `metallb`: from the sources, or the compiled program that METALLB_SANDBOX_PROGRAM names. */
function metallbProgram(): string[] {
  const compiled = process.env.METALLB_SANDBOX_PROGRAM;
  return compiled ? [compiled] : [process.execPath, join(import.meta.dir, "..", "..", "main.ts")];
}

/** Runs `metallb` with these arguments in a network namespace, or in this machine's. */
export function ownCommand(namespace: string | undefined, args: readonly string[]): string[] {
  const within = namespace === undefined ? [] : [findProgram("ip") ?? "ip", "netns", "exec", namespace];
  return [...within, ...metallbProgram(), ...args];
}
