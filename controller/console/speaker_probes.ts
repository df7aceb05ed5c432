import * as v from "valibot";
import type { ClusterState } from "#core/cluster/mod.ts";
import { formatAddress, hostPort, type IpAddress } from "#core/net/mod.ts";
import { speakerRows } from "#core/report/mod.ts";
import type { Connection } from "#k8s/mod.ts";
import type { ProbeOutcome, ProbeResult } from "#server/ports.ts";
import { speakerPort } from "../options.ts";
import type { SpeakerToken } from "../speaker_token.ts";
import { hasRight } from "./user_access.ts";

/** A speaker answers after 2 s at the latest. */
const answerMaxMs = 4_000;

const scanned = v.object({ used: v.array(v.string()) });
const neighbours = v.object({
  answers: v.array(v.object({ mac: v.string(), interface: v.string(), tookMs: v.number() })),
  problems: v.exactOptional(v.array(v.string()), []),
});
const connection = v.object({
  connected: v.boolean(),
  tookMs: v.number(),
  why: v.exactOptional(v.string()),
});

/** Whether the user may create pools. Such a user can make the speakers answer for any address, and so may also probe for one. */
export function mayCreatePools(
  { as, namespace }: Pick<Connection, "as" | "namespace">,
  token: string,
): Promise<boolean> {
  return hasRight(as(token), { group: "metallb.io", resource: "ipaddresspools", verb: "create", namespace });
}

/** Has a node's speaker probe the network. The caller must check the user's permission. */
export class SpeakerProbes {
  constructor(
    private readonly token: SpeakerToken,
    private readonly state: ClusterState,
  ) {}

  /** Opens a TCP connection if there is a port, and otherwise sends an ARP probe or its NDP equivalent. */
  async probe(node: string, address: IpAddress, port?: number): Promise<ProbeOutcome> {
    const target = formatAddress(address);
    const question =
      port === undefined
        ? { kind: address.family === "ipv4" ? "arp" : "ndp", address: target }
        : { kind: "tcp", address: target, port };
    const answer = await this.#ask(node, question);
    if (!answer.ok) return answer;
    if (port === undefined) return { ok: true, result: this.#neighbours(answer.body, target) };
    const { connected: isOpen, ...rest } = v.parse(connection, answer.body);
    return { ok: true, result: { kind: "connection", isOpen, ...rest } };
  }

  /** The addresses for which a host answers. The result is undefined if the speaker could not check. */
  async scan(node: string, addresses: readonly string[]): Promise<string[] | undefined> {
    const answer = await this.#ask(node, { kind: "scan", addresses });
    return answer.ok && v.is(scanned, answer.body) ? answer.body.used : undefined;
  }

  async #ask(
    node: string,
    question: object,
  ): Promise<{ ok: true; body: unknown } | Extract<ProbeOutcome, { ok: false }>> {
    const speaker = speakerRows(this.state).find((row) => row.node === node);
    const runs = speaker && (speaker.answers || speaker.isUnread);
    const answer = runs && (await this.#post(speaker.address, question).catch(() => undefined));
    if (!answer) return { ok: false, why: "silent" };
    const body: unknown = await answer.json().catch(() => undefined);
    if (answer.status === 409) return { ok: false, why: "busy" };
    if (answer.ok) return { ok: true, body };
    return {
      ok: false,
      why: "refused",
      message: v.is(v.object({ error: v.string() }), body) ? body.error : "",
    };
  }

  async #post(podIP: string, question: object): Promise<Response> {
    const token = await this.token();
    return await fetch(`http://${hostPort(podIP, speakerPort)}/api/v1/probe`, {
      method: "POST",
      headers: { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${token}` }) },
      body: JSON.stringify(question),
      signal: AbortSignal.timeout(answerMaxMs),
      // A proxy would see the token.
      proxy: false,
    });
  }

  #neighbours(body: unknown, address: string): ProbeResult {
    const { announcers } = this.state.speakers;
    const nodes = new Map(
      [...announcers.states()].flatMap(({ node, interfaces = [] }) =>
        interfaces.map(({ mac }) => [mac, node] as const),
      ),
    );
    const { answers, problems } = v.parse(neighbours, body);
    return {
      kind: "neighbours",
      answers: answers.map((answer) => ({ ...answer, node: nodes.get(answer.mac) })),
      announcers: announcers.answeringFor(address),
      problems,
    };
  }
}
