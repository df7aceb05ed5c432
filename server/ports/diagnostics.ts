/** A question that one node sends to the network. */
export interface ProbeQuestion {
  node: string;
  address: string;
  /** Tests whether a TCP connection to this port opens. Absent: finds out by ARP or NDP which host has the address. */
  port?: number;
}

export type ProbeResult =
  | {
      kind: "neighbours";
      /** Answers of other hosts, without the node's own. */
      answers: { mac: string; interface: string; tookMs: number; node?: string }[];
      /** Nodes that announce the address. */
      announcers: string[];
      /** Sockets that could not be opened. */
      problems: string[];
    }
  | { kind: "connection"; isOpen: boolean; tookMs: number; why?: string };

/**
 * - forbidden: the user has no right to ask
 * - malformed: not an address
 * - foreign: the address is in no pool, and no Service has it
 * - silent: the node has no speaker, or it does not answer
 * - busy: the node is still working on another question
 * - refused: the speaker refused, with a reason
 */
export type ProbeRefusal = "forbidden" | "malformed" | "foreign" | "silent" | "busy" | "refused";

export type ProbeOutcome =
  | { ok: true; result: ProbeResult }
  | { ok: false; why: ProbeRefusal; message?: string };

/** The state of other components that layer 2 depends on. */
export interface OtherComponents {
  /**
   * `everywhere`: strictARP is off, so every node answers ARP for all addresses. `unread`: the user may not read it.
   */
  kubeProxy: "fine" | "everywhere" | "absent" | "unread";
  /** There is a ConfigMap from MetalLB before 0.13. */
  hasOldConfig: boolean;
}

/** What the webhook for notifications has answered, or why it has not. The text has no part of its URL. */
export interface WebhookAnswer {
  readonly isAccepted: boolean;
  readonly text: string;
}

/** Diagnoses problems with the rights of the logged-in user. */
export interface DiagnosticsPort {
  probe(token: string, question: ProbeQuestion): Promise<ProbeOutcome>;
  otherComponents(token: string): Promise<OtherComponents>;
  /** Absent if no webhook is set. The result is undefined if the user may not send a message. */
  testNotification?: (token: string) => Promise<WebhookAnswer | undefined>;
  /** A .tar.gz of everything that the user may read, without Secrets and passwords. */
  bundle(token: string): Promise<Uint8Array>;
}
