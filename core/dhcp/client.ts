import type { Mac } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { DhcpReply, DhcpRequest } from "./message.ts";

/*
 * The client of RFC 2131 §4.4, with one difference. In RENEWING and REBINDING a server answers to the leased address,
 * which another node announces, or none. So a lease is renewed with the request of INIT-REBOOT, whose answer is
 * broadcast. A server that has forgotten the client ignores that request, so from T2 on every other try is a
 * DHCPDISCOVER for the same address.
 *
 *     selecting ──offer──► requesting ──ack──► bound ──T1──► renewing ──ack──► bound
 *         ▲                    │ nak, silence                    │ nak, expiry
 *         └────────────────────┴─────────────────────────────────┘
 */
type State = "selecting" | "requesting" | "bound" | "renewing";

/** Times are milliseconds of the caller's clock. */
export interface ClientLease {
  readonly address: string;
  /** `0.0.0.0` if it is not known. */
  readonly server: string;
  readonly serverMac?: Mac;
  readonly expiresAt: SteadyMs;
}

export type DhcpFailure =
  | { readonly type: "no-answer" }
  | { readonly type: "expired"; readonly address: string; readonly server: string }
  | { readonly type: "refused"; readonly address: string; readonly server: string; readonly message: string };

export interface DhcpClientOptions {
  readonly mac: Mac;
  readonly clientId?: DhcpRequest["clientId"];
  readonly hostName: string;
  /** A DHCP lease from an earlier run or from another node. It is used while the server is asked to confirm it. */
  readonly lease?: ClientLease;
  /** 0 <= x < 1, for transaction IDs and jitter. */
  random(): number;
}

/** §4.1: doubled for each try. */
const retryMs = 4_000;
const retryMsMax = 64_000;
const pauseMsMin = 1_000;
/** Unanswered tries after which that is reported, or an offer is given up. */
const triesMax = 2;
/** §3.1, step 5. */
const afterDeclineMs = 10_000;
/** A stored lease may have been renewed since it was stored, so it is not given up before the server could answer. */
const confirmMs = 30_000;
/** Even a lease without an end is renewed after this time, so that a server that has forgotten it learns it again. */
const renewAfterMsMax = 24 * 3_600_000;

export class DhcpClient {
  readonly #options: DhcpClientOptions;
  #hostName: string;
  #state: State = "selecting";
  #lease: ClientLease | undefined;
  #failure: DhcpFailure | undefined;
  #offer: DhcpReply | undefined;
  /** The last address, which it asks for again. */
  #preferred: string | undefined;
  #xid = 0;
  #tries = 0;
  #refusals = 0;
  #startedAt: SteadyMs = 0;
  #sentAt: SteadyMs = 0;
  #sendAt: SteadyMs = 0;
  #rebindAt: SteadyMs;

  constructor(options: DhcpClientOptions, now: SteadyMs) {
    const { lease } = options;
    this.#options = options;
    this.#hostName = options.hostName;
    this.#lease = lease && { ...lease, expiresAt: Math.max(lease.expiresAt, now + confirmMs) };
    this.#preferred = lease?.address;
    this.#rebindAt = now;
    this.#begin(now);
  }

  get lease(): ClientLease | undefined {
    return this.#lease;
  }

  /** Why there is no lease; undefined during the first tries. */
  get failure(): DhcpFailure | undefined {
    return this.#failure;
  }

  nextDeadline(): SteadyMs {
    return Math.min(this.#sendAt, this.#lease?.expiresAt ?? Number.POSITIVE_INFINITY);
  }

  get awaitsReply(): boolean {
    return this.#state !== "bound" && this.#tries > 0;
  }

  /** The message to send now, if any. */
  tick(now: SteadyMs): DhcpRequest | undefined {
    if (this.#lease && now >= this.#lease.expiresAt) {
      const { address, server } = this.#lease;
      this.#lose({ type: "expired", address, server }, now);
    }
    if (now < this.#sendAt) return undefined;
    if (this.#tries >= triesMax && !this.#lease) this.#failure = { type: "no-answer" };
    if (this.#state === "bound" || (this.#state === "requesting" && this.#tries >= triesMax))
      this.#begin(now);
    const request = this.#nextRequest(now);
    const halfOfRestMs = ((this.#lease?.expiresAt ?? Number.POSITIVE_INFINITY) - now) / 2;
    this.#sentAt = now;
    this.#sendAt = now + Math.max(pauseMsMin, Math.min(this.#backoffMs(this.#tries++), halfOfRestMs));
    return request;
  }

  receive(reply: DhcpReply, now: SteadyMs): void {
    if (!this.awaitsReply || reply.xid !== this.#xid || reply.mac !== this.#options.mac) return;
    const asked = this.#state === "requesting" ? this.#offer : this.#lease;
    if (reply.type === "offer") {
      // Another address is not taken while the lease runs.
      if (this.#state === "requesting" || (asked && asked.address !== reply.address)) return;
      this.#state = "requesting";
      this.#offer = reply;
      this.#tries = 0;
      this.#sendAt = now;
    } else if (reply.type === "ack") {
      if (reply.address === asked?.address) this.#bind(reply);
    } else if (asked && [reply.server, "0.0.0.0"].includes(asked.server)) {
      // Other servers see the broadcast too, and may refuse an address that is not theirs.
      const { server, message } = reply;
      this.#preferred = undefined;
      this.#lose(
        { type: "refused", address: asked.address, server, message },
        now + this.#backoffMs(this.#refusals++),
      );
    }
  }

  /** The lease is renewed at once, so that the server learns another name. */
  setHostName(hostName: string, now: SteadyMs): void {
    if (hostName === this.#hostName) return;
    this.#hostName = hostName;
    if (this.#state !== "selecting") this.#begin(now);
  }

  /** The leased address is in use. Returns the message that says so, and asks for another after a pause. */
  decline(now: SteadyMs): DhcpRequest | undefined {
    const request = this.#giveBack("decline");
    this.#preferred = undefined;
    this.#lose(undefined, now + afterDeclineMs);
    return request;
  }

  /** The message that ends the lease, or the one that a request under way may get. The client is not used afterwards. */
  release(): DhcpRequest | undefined {
    return this.#giveBack("release");
  }

  #giveBack(type: "decline" | "release"): DhcpRequest | undefined {
    const given = this.#lease ?? this.#offer;
    if (!given) return undefined;
    const { address, server, serverMac } = given;
    return {
      ...this.#common(this.#startedAt),
      type,
      address,
      server,
      serverMac,
    };
  }

  #nextRequest(now: SteadyMs): DhcpRequest {
    const common = this.#common(now);
    if (this.#offer)
      return { ...common, type: "request", address: this.#offer.address, server: this.#offer.server };
    const isRenewal = this.#state === "renewing" && (now < this.#rebindAt || this.#tries % 2 === 0);
    return {
      ...common,
      type: isRenewal ? "request" : "discover",
      address: this.#preferred,
    };
  }

  #common(now: SteadyMs): Pick<DhcpRequest, "mac" | "clientId" | "hostName" | "xid" | "seconds"> {
    const { mac, clientId } = this.#options;
    const seconds = Math.floor((now - this.#startedAt) / 1000);
    return { mac, clientId, hostName: this.#hostName, xid: this.#xid, seconds };
  }

  /** §4.4.5: the times count from the request. T1 and T2 that are missing or out of order get their defaults. */
  #bind({
    address,
    server,
    serverMac,
    leaseSeconds,
    renewalSeconds = 0,
    rebindingSeconds = 0,
  }: DhcpReply): void {
    if (!leaseSeconds) return;
    const t2 =
      rebindingSeconds > 0 && rebindingSeconds < leaseSeconds ? rebindingSeconds : leaseSeconds * 0.875;
    const t1 = renewalSeconds > 0 && renewalSeconds <= t2 ? renewalSeconds : Math.min(t2, leaseSeconds / 2);
    this.#state = "bound";
    this.#lease = { address, server, serverMac, expiresAt: this.#sentAt + leaseSeconds * 1000 };
    this.#sendAt = this.#sentAt + Math.min(t1 * 1000, renewAfterMsMax);
    this.#rebindAt = this.#sentAt + Math.min(t2 * 1000, 2 * renewAfterMsMax);
    this.#preferred = address;
    this.#failure = undefined;
    this.#refusals = 0;
  }

  #lose(failure: DhcpFailure | undefined, retryAt: SteadyMs): void {
    this.#lease = undefined;
    this.#failure = failure;
    this.#begin(retryAt);
  }

  /** Starts a new transaction. */
  #begin(at: SteadyMs): void {
    this.#state = this.#lease ? "renewing" : "selecting";
    this.#offer = undefined;
    this.#xid = Math.floor(this.#options.random() * 2 ** 32);
    this.#tries = 0;
    this.#startedAt = at;
    this.#sendAt = at;
  }

  #backoffMs(tries: number): number {
    return Math.min(retryMsMax, retryMs * 2 ** tries) + (this.#options.random() * 2 - 1) * 1000;
  }
}
