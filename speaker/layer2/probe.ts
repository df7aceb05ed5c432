import { connect } from "node:net";
import * as v from "valibot";
import { neighbourRequest, readNeighbourFrame } from "#core/l2/mod.ts";
import {
  type AddressRange,
  familyNames,
  formatAddress,
  type IpAddress,
  type Mac,
  type Prefix,
  parseAddress,
  parseAddresses,
  prefixContains,
  rangeContains,
} from "#core/net/mod.ts";
import type { InterfaceState } from "#core/speaker/mod.ts";
import {
  neighbourEtherTypes,
  neighbourFilter,
  PacketSocket,
  SystemError,
  sendFrame,
  waitingFrames,
} from "#io/mod.ts";
import type { ProbeAnswer } from "#server/speaker/mod.ts";

const requestsMax = 3;
const requestEveryMs = 400;
/** How long to wait after the first answer for other hosts with the same address. */
const othersMs = 200;
const limitMs = 2_000;
/** A scan ends within 3.2 s, because the controller waits for 4 s. */
const scannedMax = 11;
const scanRounds = 2;
/** The worker's budget (core/l2/arp_budget.ts) does not see a scan, so its requests must fit beside the checks' frames. */
const scanEveryMs = 125;
const lookEveryMs = 5;

const requestSchema = v.variant("kind", [
  v.object({ kind: v.picklist(["arp", "ndp"]), address: v.string(), interface: v.exactOptional(v.string()) }),
  v.object({
    kind: v.literal("scan"),
    addresses: v.pipe(v.array(v.string()), v.minLength(1), v.maxLength(scannedMax)),
  }),
  v.object({
    kind: v.literal("tcp"),
    address: v.string(),
    port: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535)),
  }),
]);

interface Neighbour {
  readonly mac: Mac;
  readonly interface: string;
  readonly tookMs: number;
}

export interface ProberOptions {
  interfaces(): readonly InterfaceState[];
  /** Only addresses in these ranges can be probed. */
  pools(): readonly AddressRange[];
  /** The subnets of each usable interface. Only addresses in one of them can be scanned. */
  subnets(): readonly { readonly name: string; readonly connected: readonly Prefix[] }[];
}

const requestForm = `{"kind": "arp" or "ndp", "address": "192.0.2.1", "interface": "eth0" (optional)}, {"kind": "tcp", "address": "192.0.2.1", "port": 80} or {"kind": "scan", "addresses": [1 to ${scannedMax} addresses]}`;
const familyOf = { arp: "ipv4", ndp: "ipv6", tcp: undefined } as const;

/**
 * Runs the network diagnostics that the console asks of this node. It finds out which host has an address of a pool
 * (ARP or NDP), or whether one of its TCP ports accepts connections. A scan finds out which of a few addresses in the
 * node's own subnet are in use. It runs one probe at a time, with at most three requests for an address.
 */
export class Prober {
  #isBusy = false;

  constructor(private readonly options: ProberOptions) {}

  /** `request` is JSON that was not checked against {@link requestForm} yet. */
  async ask(request: unknown, signal: AbortSignal): Promise<ProbeAnswer> {
    const parsed = v.safeParse(requestSchema, request);
    if (!parsed.success) return refused(`the request must be ${requestForm}`);
    const { output: asked } = parsed;
    if (asked.kind === "scan") return await this.#scan(asked.addresses, signal);
    const address = parseAddress(asked.address);
    const family = familyOf[asked.kind];
    if (!address || (family && address.family !== family))
      return refused(`"${asked.address}" is no ${family ? familyNames[family] : "IP"} address`);
    if (!this.options.pools().some((range) => rangeContains(range, address)))
      return refused(`${formatAddress(address)} is in no IPAddressPool`);
    return await this.#alone(async () =>
      asked.kind === "tcp"
        ? { status: 200, body: await tryTcp(address, asked.port, signal) }
        : await this.#askNeighbours(address, asked.interface, signal),
    );
  }

  async #alone(probe: () => Promise<ProbeAnswer>): Promise<ProbeAnswer> {
    if (this.#isBusy) return { status: 409, body: { error: "this speaker is running another probe" } };
    this.#isBusy = true;
    try {
      return await probe();
    } finally {
      this.#isBusy = false;
    }
  }

  async #scan(texts: readonly string[], signal: AbortSignal): Promise<ProbeAnswer> {
    const malformed = texts.find((text) => !parseAddress(text));
    if (malformed !== undefined) return refused(`"${malformed}" is no IP address`);
    const addresses = parseAddresses([...new Set(texts)]);
    const hasAll = (subnet: Prefix) => addresses.every((address) => prefixContains(subnet, address));
    const link = this.options.subnets().find(({ connected }) => connected.some(hasAll));
    const on = this.options.interfaces().find(({ name, isUsable }) => isUsable && name === link?.name);
    if (!on) return refused("the addresses must be in one subnet of this node");
    return await this.#alone(async () => {
      try {
        return { status: 200, body: { used: await scan(addresses, on, signal) } };
      } catch (error) {
        if (!(error instanceof SystemError)) throw error;
        return refused(`${on.name}: ${error.message}`);
      }
    });
  }

  async #askNeighbours(
    address: IpAddress,
    on: string | undefined,
    signal: AbortSignal,
  ): Promise<ProbeAnswer> {
    const usable = this.options.interfaces().filter(({ isUsable }) => isUsable);
    const chosen = on === undefined ? usable : usable.filter(({ name }) => name === on);
    if (chosen.length > 0) return { status: 200, body: await askNeighbours(address, chosen, signal) };
    const names = usable.map(({ name }) => name).join(", ");
    return refused(
      on === undefined
        ? "no interface of this node is usable"
        : `"${on}" is no usable interface; usable: ${names || "none"}`,
    );
  }
}

function refused(error: string): ProbeAnswer {
  return { status: 422, body: { error } };
}

async function askNeighbours(
  address: IpAddress,
  interfaces: readonly InterfaceState[],
  signal: AbortSignal,
): Promise<{ answers: Neighbour[]; sent: number; problems?: string[] }> {
  const answers = new Map<string, Neighbour>();
  const problems: string[] = [];
  using sockets = new DisposableStack();
  const queries = interfaces.flatMap((each) => {
    try {
      return sockets.use(new NeighbourQuery([address], each));
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      problems.push(`${each.name}: ${error.message}`);
      return [];
    }
  });
  const startedAt = performance.now();
  let sent = 0;
  let endsAt = startedAt + limitMs;
  for (let now = startedAt; now < endsAt && queries.length > 0 && !signal.aborted; now = performance.now()) {
    if (sent < requestsMax && answers.size === 0 && now >= startedAt + sent * requestEveryMs) {
      for (const each of queries) each.send(formatAddress(address));
      sent++;
    }
    for (const each of queries) {
      for (const { mac } of each.takeAnswers()) {
        if (answers.has(mac)) continue;
        answers.set(mac, { mac, interface: each.name, tookMs: rounded(performance.now() - startedAt) });
        endsAt = Math.min(endsAt, now + othersMs);
      }
    }
    await Bun.sleep(lookEveryMs);
  }
  return { answers: [...answers.values()], sent, ...(problems.length > 0 && { problems }) };
}

/** Returns the addresses for which another host answers. */
async function scan(
  addresses: readonly IpAddress[],
  on: InterfaceState,
  signal: AbortSignal,
): Promise<string[]> {
  using query = new NeighbourQuery(addresses, on);
  const used = new Set<string>();
  const listen = async (ms: number): Promise<void> => {
    await Bun.sleep(ms);
    for (const { address } of query.takeAnswers()) used.add(address);
  };
  for (let round = 0; round < scanRounds; round++)
    for (const address of addresses.map(formatAddress)) {
      if (used.has(address) || signal.aborted) continue;
      query.send(address);
      await listen(scanEveryMs);
    }
  await listen(requestEveryMs);
  return [...used];
}

/** Requests addresses of one family on one interface. */
class NeighbourQuery {
  readonly name: string;
  readonly #own: Mac;
  readonly #socket: PacketSocket;
  /** The request for each address. */
  readonly #frames = new Map<string, Uint8Array>();

  /** Throws a SystemError if the socket cannot be opened. */
  constructor(wanted: readonly IpAddress[], { name, index, mac, addresses }: InterfaceState) {
    this.name = name;
    this.#own = mac;
    const { family } = wanted[0] as IpAddress;
    // ARP asks from 0.0.0.0, so that no cache changes (RFC 5227 §2.1.1).
    const own = family === "ipv6" && parseAddresses(addresses).find((each) => each.family === family);
    for (const address of wanted)
      this.#frames.set(formatAddress(address), neighbourRequest(mac, own || { family, value: 0n }, address));
    const filter = neighbourFilter(index, family, wanted);
    this.#socket = new PacketSocket(name, index, neighbourEtherTypes[family], filter);
  }

  send(address: string): void {
    const frame = this.#frames.get(address);
    if (frame) sendFrame(this.#socket, frame);
  }

  /** Returns what other hosts answered since the last call. */
  *takeAnswers(): Generator<{ address: string; mac: Mac }> {
    for (const frame of waitingFrames(this.#socket, Infinity)) {
      const answer = readNeighbourFrame(frame);
      if (!answer?.isAnswer || answer.mac === this.#own) continue;
      const address = formatAddress(answer.address);
      if (this.#frames.has(address)) yield { address, mac: answer.mac };
    }
  }

  [Symbol.dispose](): void {
    this.#socket.close();
  }
}

function tryTcp(
  address: IpAddress,
  port: number,
  signal: AbortSignal,
): Promise<{ connected: boolean; tookMs: number; why?: string }> {
  const startedAt = performance.now();
  const tookMs = () => rounded(performance.now() - startedAt);
  const { promise, resolve } = Promise.withResolvers<{ connected: boolean; tookMs: number; why?: string }>();
  const failed = (why: string) => resolve({ connected: false, tookMs: tookMs(), why });
  const socket = connect({ host: formatAddress(address), port });
  socket.on("connect", () => resolve({ connected: true, tookMs: tookMs() }));
  socket.on("error", ({ message }) => failed(message));
  const timer = setTimeout(() => failed(`no answer within ${limitMs / 1_000} s`), limitMs);
  const cancel = () => failed("cancelled");
  signal.addEventListener("abort", cancel);
  return promise.finally(() => {
    clearTimeout(timer);
    signal.removeEventListener("abort", cancel);
    socket.destroy();
  });
}

function rounded(ms: number): number {
  return Math.round(ms * 10) / 10;
}
