/** The flags that only the speaker has. The name of each row is the setting that gets the flag's value. */

import { InvalidArgumentError } from "commander";
import { parseDuration } from "#core/duration/mod.ts";
import { defaultResetDelayMs, ringIntervalsMs } from "#core/time/mod.ts";
import type { SpeakerOptions } from "#speaker/mod.ts";
import { type FlagTable, trueOrFalse } from "./flag_table.ts";
import { wholeNumber } from "./flags.ts";

type NetAdminSettings = NonNullable<SpeakerOptions["netAdmin"]>;

/** `speakerStart` combines these flags with others, so they are no settings by themselves. */
interface CombinedFlags {
  gratuitousArpSeconds: number;
  hasNetAdmin: boolean;
}

const keepConnectionsMaxMs = 7 * 24 * 3_600_000;
const kubeProxyMarks = 0xc000;

export const speakerFlags = {
  nodeName: {
    flag: "--node-name <name>",
    help: "Name of the node on which the speaker runs",
    variable: "METALLB_NODE_NAME",
    parse: String,
    isMandatory: true,
  },
  podName: {
    flag: "--pod-name <name>",
    help: "Name of the Pod in which this process runs",
    variable: "METALLB_POD_NAME",
    parse: String,
    default: "speaker",
  },
  memberlistAddress: {
    flag: "--ml-bindaddr <address>",
    help: "IP address at which other speakers reach this speaker. An empty value disables memberlist",
    variable: "METALLB_ML_BIND_ADDR",
    parse: String,
    default: "",
  },
  memberlistPort: {
    flag: "--ml-bindport <port>",
    help: "Port of memberlist. The heartbeat ring uses the next higher port. Use the same value on all nodes",
    variable: "METALLB_ML_BIND_PORT",
    parse: wholeNumber(1, 65_534, "A port"),
    default: "7946",
  },
  memberlistLabels: {
    flag: "--ml-labels <selector>",
    help: "Label selector of the speaker Pods. An empty value disables memberlist",
    variable: "METALLB_ML_LABELS",
    parse: String,
    default: "app=metallb,component=speaker",
  },
  isMemberlistWan: {
    flag: "--ml-wan-config",
    help: "Use memberlist's timing for wide-area networks instead of its LAN timing",
    parse: trueOrFalse,
    default: "false",
  },
  memberlistSettingsFile: {
    flag: "--ml-config-file <file>",
    help: "File with memberlist settings. If it exists, it replaces the LAN or WAN timing",
    variable: "METALLB_ML_CONFIG_FILE",
    parse: String,
    default: "/etc/metallb/memberlist/config.json",
  },
  secretKeyPath: {
    flag: "--ml-secret-key-path <folder>",
    help: "Directory that holds the speakers' shared key in a file named secretkey",
    variable: "METALLB_ML_SECRET_KEY_PATH",
    parse: String,
  },
  memberlistSecretName: {
    flag: "--ml-secret-name <name>",
    help: "Name of the Secret from which the shared key is read while the key file is missing",
    variable: "METALLB_ML_SECRET_NAME",
    parse: String,
  },
  excludedInterfacesFile: {
    flag: "--excludel2-file <file>",
    help: "File that lists the interfaces on which addresses are never announced (default: /etc/metallb/excludel2.yaml)",
    variable: "METALLB_EXCLUDEL2_FILE",
    parse: String,
  },
  ringIntervalMs: {
    flag: "--ring-interval <duration>",
    help: "Time between heartbeats. A node counts as failed after four missed heartbeats. Use the same value on all nodes",
    variable: "METALLB_RING_INTERVAL",
    parse: (text) => Number.parseInt(text, 10),
    default: "150ms",
    choices: ringIntervalsMs.map((ms) => `${ms}ms`),
  },
  takeoverDelayMs: {
    flag: "--takeover-delay <duration>",
    help: "Extra time to wait before the addresses of an unreachable node fail over. With auto, the delay is 0s if connection forwarding works, and 5s otherwise. Use the same value on all nodes",
    variable: "METALLB_TAKEOVER_DELAY",
    parse: (text) => (text === "auto" ? text : durationUpTo("1m", "5s, or auto")(text)),
    default: "auto",
  },
  gratuitousRefresh: {
    flag: "--gratuitous-refresh <duration>",
    help: "Interval at which gratuitous ARP is repeated to refresh the switches' MAC tables. 0 disables it",
    variable: "METALLB_GRATUITOUS_REFRESH",
    parse: String,
    default: "60s",
  },
  gratuitousArpSeconds: {
    flag: "--gratuitous-arp-interval <seconds>",
    help: "Interval at which both a gratuitous ARP request and a reply are sent. Overrides --gratuitous-refresh. 0 disables it",
    parse: wholeNumber(0, 2 ** 31 - 1),
  },
  checksDelivery: {
    flag: "--delivery-check",
    help: "Let other speakers send TCP SYNs through this node to check that it delivers traffic to Pods",
    variable: "METALLB_DELIVERY_CHECK",
    parse: trueOrFalse,
    default: "true",
  },
  standInMs: {
    flag: "--stand-in-time <duration>",
    help: "How long another speaker answers ARP and NDP for this node while this speaker restarts. With 0, the addresses move immediately",
    variable: "METALLB_STAND_IN_TIME",
    parse: durationUpTo("10m", "60s"),
    default: "60s",
  },
  ignoreExcludeLabel: {
    flag: "--ignore-exclude-lb",
    help: "Also announce from nodes with the label node.kubernetes.io/exclude-from-external-load-balancers",
    parse: trueOrFalse,
    default: "false",
  },
  recordOnly: {
    flag: "--record-only",
    help: "Report what the speaker would announce, but announce nothing. Needs no privileges",
    parse: trueOrFalse,
    default: "false",
  },
  hasNetAdmin: {
    flag: "--net-admin",
    help: "Use the NET_ADMIN capability to keep connections open when an address moves, and to count traffic",
    variable: "METALLB_NET_ADMIN",
    parse: trueOrFalse,
    default: "false",
  },
} satisfies FlagTable<SpeakerOptions & CombinedFlags>;

export const netAdminFlags = {
  keepConnectionsMs: {
    flag: "--keep-connections <duration>",
    help: "How long existing connections are forwarded to the previous node after an address moves. 0 disables forwarding. Requires --net-admin",
    variable: "METALLB_KEEP_CONNECTIONS",
    parse: keepConnectionsMs,
    default: "1h",
  },
  resetDelayMs: {
    flag: "--reset-delay <duration>",
    help: "How long TCP resets are held back, so that connections survive if an unreachable node returns. 0 resets them immediately. Requires --net-admin",
    variable: "METALLB_RESET_DELAY",
    parse: durationUpTo("1m", "5s"),
    default: `${defaultResetDelayMs / 1_000}s`,
  },
  avoidsDeadNodes: {
    flag: "--avoid-dead-nodes",
    help: "Stop sending new connections to the Pods of a dead node before Kubernetes notices the failure. Requires --net-admin",
    variable: "METALLB_AVOID_DEAD_NODES",
    parse: trueOrFalse,
    default: "true",
  },
  drainsOnCordon: {
    flag: "--drain-on-cordon",
    help: "Move the addresses of a cordoned node to other nodes, if their connections survive the move. Requires --net-admin",
    variable: "METALLB_DRAIN_ON_CORDON",
    parse: trueOrFalse,
    default: "false",
  },
  answersPing: {
    flag: "--answer-ping",
    help: "Answer ping on the addresses of Services. Requires --net-admin",
    variable: "METALLB_ANSWER_PING",
    parse: trueOrFalse,
    default: "true",
  },
  routeProtocol: {
    flag: "--route-protocol <number>",
    help: "Protocol number that identifies the speaker's routes and routing rules. Requires --net-admin",
    variable: "METALLB_ROUTE_PROTOCOL",
    // The kernel keeps 0 to 4 for itself and for the admin.
    parse: wholeNumber(5, 255),
    default: "109",
  },
} satisfies FlagTable<NetAdminSettings>;

export const returnPathFlags = {
  table: {
    flag: "--return-table <number>",
    help: "The speaker uses the routing tables after this number for metallb.io/return-via",
    variable: "METALLB_RETURN_TABLE",
    // The tables 253 to 255 belong to the kernel.
    parse: wholeNumber(256, 2_000_000_000),
    default: "10900",
  },
  priority: {
    flag: "--return-rule-priority <number>",
    help: "The routing rules for metallb.io/return-via use this priority and the next one",
    variable: "METALLB_RETURN_RULE_PRIORITY",
    // The rules must come between those for the tables local and main.
    parse: wholeNumber(1, 32_764),
    default: "30900",
  },
  markMask: {
    flag: "--return-mark-mask <bits>",
    help: "Bits of the packet mark (fwmark) that the speaker uses for metallb.io/return-via",
    variable: "METALLB_RETURN_MARK_MASK",
    parse: markMask,
    default: "0x3f",
  },
} satisfies FlagTable<NetAdminSettings["returnNumbers"]>;

function keepConnectionsMs(text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined && (ms === 0 || (ms >= 1_000 && ms <= keepConnectionsMaxMs))) return ms;
  throw new InvalidArgumentError(
    `The value must be 0 or a duration from 1s to 168h, such as 30m, not "${text}".`,
  );
}

function markMask(text: string): number {
  const mask = /^(0x[\da-f]+|\d+)$/i.test(text) ? Number(text) : 0;
  if (mask < 2 ** 32 && /^1{4,}0*$/.test(mask.toString(2)) && (mask & kubeProxyMarks) === 0) return mask;
  throw new InvalidArgumentError(
    `The value must be four or more adjacent bits of 32, without kube-proxy's 0xc000, such as 0x3f, not "${text}".`,
  );
}

function durationUpTo(most: string, example: string): (text: string) => number {
  return (text) => {
    const ms = parseDuration(text);
    if (ms !== undefined && ms >= 0 && ms <= (parseDuration(most) ?? 0)) return Math.round(ms);
    throw new InvalidArgumentError(
      `The value must be a duration from 0s to ${most}, such as ${example}, not "${text}".`,
    );
  };
}
