import { type Clock, Deadline } from "#clock/mod.ts";
import type { DhcpLease, DhcpRecord, DhcpRecords } from "#core/config/mod.ts";
import { type ClientLease, DhcpClient, type DhcpRequest } from "#core/dhcp/mod.ts";
import { type DhcpReport, hostNameOf } from "#core/ipam/mod.ts";
import { type Mac, matchesInterface } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { InterfaceState } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type Logger, SystemError } from "#io/mod.ts";
import { DhcpLink } from "./link.ts";

export interface DhcpOptions {
  readonly node: string;
  readonly log: Logger;
  readonly clock: Clock;
  interfaces(): readonly InterfaceState[];
  /** The reports changed. */
  changed(): void;
}

/** The main thread cannot wait for a packet socket. It is open, and read at this rate, only while a reply is awaited. */
const readEveryMs = 100;
/** At most this many requests are sent at once, so that a takeover of many leases does not overrun a small router. */
const requestsMax = 10;
/** Smaller changes of the offset between the two clocks are ignored, so that an unchanged lease is reported unchanged. */
const clockStepMs = 5_000;

/**
 * Runs the DHCP clients of one pool with `metallb.io/dhcp`. Each Service has its own client, with its own MAC address.
 * The reports tell the controller each client's DHCP lease or problem.
 */
export class PoolClients {
  readonly #clients = new Map<Mac, DhcpClient>();
  readonly #nextTurn: Deadline;
  #reports: readonly DhcpReport[] = [];
  #pattern = "";
  #link: DhcpLink | undefined;
  #sendError: string | undefined;
  /** The wall clock minus the steady clock. */
  #offsetMs = 0;

  constructor(private readonly options: DhcpOptions) {
    this.#nextTurn = new Deadline(options.clock, undefined, () => this.#turn());
  }

  get reports(): readonly DhcpReport[] {
    return this.#reports;
  }

  /** Sets the interface's name pattern and the clients that should run. Without `records`, the clients stay as they are. */
  set(pattern: string, records: DhcpRecords | undefined): void {
    this.#pattern = pattern;
    if (!records) return;
    const now = this.#now();
    const ended = new Map(this.#clients);
    for (const [service, record] of Object.entries(records)) {
      const client = this.#clients.get(record.mac) ?? this.#newClient(service, record, now);
      this.#clients.set(record.mac, client);
      ended.delete(record.mac);
      client.setHostName(hostNameOf(service, record), now);
      if (client.lease && client.lease.address === record.decline) this.#send(client.decline(now));
    }
    for (const [mac, client] of ended) {
      this.#send(client.release());
      this.#clients.delete(mac);
    }
    this.#turn();
  }

  releaseAll(): void {
    this.set(this.#pattern, {});
  }

  stop(): void {
    this.#nextTurn.set(undefined);
    this.#closeLink();
  }

  #newClient(service: string, record: DhcpRecord, now: SteadyMs): DhcpClient {
    const { mac, clientId, lease } = record;
    const hostName = hostNameOf(service, record);
    const stored = lease && { lease: { ...lease, expiresAt: lease.expiresAt - this.#offsetMs } };
    return new DhcpClient(
      { mac, clientId, hostName, random: () => this.options.clock.random(), ...stored },
      now,
    );
  }

  #turn(): void {
    const now = this.#now();
    const clients = [...this.#clients.values()];
    for (const reply of this.#link?.replies() ?? []) this.#clients.get(reply.mac)?.receive(reply, now);
    const due = clients.filter((client) => client.nextDeadline() <= now);
    for (const client of due.slice(0, requestsMax)) this.#send(client.tick(now));
    if (!clients.some(({ awaitsReply }) => awaitsReply)) this.#closeLink();
    this.#report();
    const dueAt = this.#link ? now : Math.min(...clients.map((client) => client.nextDeadline()));
    this.#nextTurn.set(Math.max(now + readEveryMs, dueAt));
  }

  #send(request: DhcpRequest | undefined): void {
    if (!request) return;
    const usable = this.options.interfaces().filter(({ isUsable }) => isUsable);
    const on = usable.find(({ name }) => matchesInterface([this.#pattern], name));
    if (on?.index !== this.#link?.on.index || on?.mac !== this.#link?.on.mac) this.#closeLink();
    const names = usable.slice(0, 4).map(({ name }) => name);
    this.#sendError = on ? undefined : `no such usable interface; usable: ${names.join(", ") || "none"}`;
    if (!on) return;
    try {
      this.#link ??= new DhcpLink(on);
      this.#link.send(request);
      this.options.log.debug("DHCP message sent", {
        type: request.type,
        mac: request.mac,
        ip: request.address,
      });
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      this.#sendError = error.message;
      this.#closeLink();
    }
  }

  #report(): void {
    const reports = [...this.#clients].map(([mac, client]): DhcpReport => {
      if (client.lease) return { mac, lease: this.#stored(client.lease) };
      const problem = this.#problemOf(mac, client);
      return { mac, problem };
    });
    if (Bun.deepEquals(reports, this.#reports)) return;
    this.#reports = reports;
    this.options.changed();
  }

  #stored({ address, server, expiresAt }: ClientLease): DhcpLease {
    return { address, server, expiresAt: Math.round(expiresAt + this.#offsetMs) };
  }

  #problemOf(mac: Mac, { failure }: DhcpClient): Reason | undefined {
    const where = { node: this.options.node, interface: this.#pattern };
    if (this.#sendError !== undefined)
      return reason("dhcp.cannot-send", { ...where, message: this.#sendError });
    if (!failure) return undefined;
    if (failure.type === "no-answer") return reason("dhcp.no-answer", { ...where, mac });
    const { address, server } = failure;
    if (failure.type === "expired") return reason("dhcp.expired", { address, server });
    return reason("dhcp.refused", { address, server, message: failure.message || "DHCPNAK" });
  }

  #now(): SteadyMs {
    const { clock } = this.options;
    const now = clock.steady();
    if (Math.abs(clock.now() - now - this.#offsetMs) > clockStepMs) this.#offsetMs = clock.now() - now;
    return now;
  }

  #closeLink(): void {
    this.#link?.close();
    this.#link = undefined;
  }
}
