import { Reader } from "#core/bytes/mod.ts";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/mod.ts";
import type { Host } from "../os/lan.ts";
import { Process } from "../os/process.ts";
import { listen, type TcpSocket } from "../os/tcp.ts";
import {
  demand,
  headerBytes,
  message,
  messageType,
  type Open,
  openMessage,
  ProtocolError,
  type Route,
  readOpen,
  readUpdate,
  type Update,
} from "./bgp_messages.ts";
import { clusterAsn, unexpectedAsn } from "./changes.ts";
import { serveBfd } from "./router_bfd.ts";

const holdSeconds = 90;
/** NOTIFICATION codes (RFC 4271 §4.5). */
const holdTimerExpired = 4;
const cease = 6;

/** A passive BGP and BFD peer of every node, which fails the run when a speaker breaks the protocol. */
export class Router {
  readonly sessions = new Map<Host, Session>();
  /** Routes that are kept during a graceful restart, by node and prefix. */
  readonly stale = new Map<Host, Map<string, Route>>();
  onReset: (node: Host, why: string) => void = () => {};
  onRoute: (node: Host, route: Route) => void = () => {};
  onUpdate: (node: Host) => void = () => {};
  /** Addresses whose routes its import policy refuses. */
  readonly refused = new Set<string>();
  /** Whether it avoids routes with GRACEFUL_SHUTDOWN (RFC 8326) while it has others. */
  honoursGracefulShutdown = false;
  #process: Process | undefined;

  constructor(
    readonly host: Host,
    readonly asn: number,
  ) {
    host.route = (address, sourcePort) => {
      const hops = this.nextHops(address);
      return hops[sourcePort % hops.length] ?? host.lan.hosts.get(address);
    };
  }

  start(): void {
    this.#process = new Process(this.host.name, this.host);
    this.#process.main.after(0, () => {
      listen(179, (socket) => new Session(this, socket));
      serveBfd((node) => this.sessions.get(node)?.end("BFD down", cease));
    });
  }

  stop(): void {
    this.#process?.kill();
    this.sessions.clear();
    this.stale.clear();
  }

  routesFrom(node: Host): Route[] {
    return [...(this.stale.get(node)?.values() ?? []), ...(this.sessions.get(node)?.routes.values() ?? [])];
  }

  nextHops(address: string): Host[] {
    const parsed = parseAddress(address);
    const covers = ({ prefix: text }: Route) => prefixContains(parsePrefix(text), parsed);
    const isPreferred = (route: Route) => covers(route) && !route.communities.includes("65535:0");
    const nodes = [...new Set([...this.sessions.keys(), ...this.stale.keys()])];
    const nodesWith = (matches: typeof covers) => nodes.filter((node) => this.routesFrom(node).some(matches));
    if (this.refused.has(address)) return [];
    const preferred = this.honoursGracefulShutdown ? nodesWith(isPreferred) : [];
    return preferred.length > 0 ? preferred : nodesWith(covers);
  }
}

class Session {
  readonly routes = new Map<string, Route>();
  holdMs = holdSeconds * 1_000;
  heardAtMs = performance.now();
  keepalives = 0;
  readonly #node: Host;
  #open: Open | undefined;
  #unread: Buffer = Buffer.alloc(0);
  #holdTimer: Timer | undefined;
  #keepaliveTimer: Timer | undefined;

  constructor(
    private readonly router: Router,
    private readonly socket: TcpSocket,
  ) {
    this.#node = socket.remote as Host;
    socket.onEnd = () => this.#lost("connection closed");
    socket.onData = (bytes) => {
      try {
        this.#read(bytes);
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error;
        this.#node.lan.scheduler.fail("protocol", `${this.#node.name} broke a rule of BGP: ${error.message}`);
      }
    };
  }

  end(why: string, notificationCode?: number): void {
    if (notificationCode) this.socket.write(message(messageType.notification, [notificationCode, 0]));
    this.socket.close();
    clearTimeout(this.#holdTimer);
    clearInterval(this.#keepaliveTimer);
    if (!this.#isEstablished) return;
    this.router.sessions.delete(this.#node);
    this.router.onReset(this.#node, why);
  }

  get #isEstablished(): boolean {
    return this.router.sessions.get(this.#node) === this;
  }

  /** An end without a NOTIFICATION starts a graceful restart (RFC 4724 §4.2). */
  #lost(why: string): void {
    const { stale } = this.router;
    if (this.#isEstablished && this.#open?.restartSeconds) {
      stale.set(this.#node, this.routes);
      setTimeout(() => this.routes.clear(), this.#open.restartSeconds * 1_000);
    }
    this.end(why);
  }

  #read(bytes: Uint8Array): void {
    this.#unread = Buffer.concat([this.#unread, bytes]);
    while (this.#unread.length >= headerBytes && !this.socket.isClosed) {
      const unread = this.#unread;
      const length = unread.readUInt16BE(16);
      demand(
        unread.subarray(0, 16).every((octet) => octet === 0xff),
        "the marker is all ones (§4.1)",
      );
      demand(length >= headerBytes && length <= 4_096, "a message has 19 to 4096 octets (§4.1)");
      if (unread.length < length) return;
      this.#unread = unread.subarray(length);
      this.#receive(unread.readUInt8(18), new Reader(unread.subarray(headerBytes, length)));
      this.heardAtMs = performance.now();
      clearTimeout(this.#holdTimer);
      this.#holdTimer = setTimeout(() => this.end("hold timer expired", holdTimerExpired), this.holdMs);
    }
  }

  #receive(type: number, body: Reader): void {
    if (type === messageType.notification) {
      const code = body.u8();
      demand(code === holdTimerExpired || code === cease, `correct messages do not cause error ${code} (§6)`);
      this.end(`NOTIFICATION ${code}/${body.u8()}`);
    } else if (!this.#open) {
      demand(type === messageType.open, "the first message is an OPEN (§8.2.2)");
      this.#opened(readOpen(body));
    } else if (type === messageType.keepalive) {
      demand(body.remaining === 0, "a KEEPALIVE has no body (§4.4)");
      if (this.keepalives++ === 0) this.#establish();
    } else {
      demand(type === messageType.update && this.#isEstablished, `type ${type} fits the state (§8.2.2)`);
      this.#update(readUpdate(body));
    }
  }

  #opened(open: Open): void {
    if (open.asn === unexpectedAsn) {
      this.end("Bad Peer AS", 2);
      return;
    }
    demand(open.asn === clusterAsn, "the OPEN has the configured AS (§6.2)");
    this.#open = open;
    this.holdMs = Math.min(open.holdSeconds, holdSeconds) * 1_000;
    const keepalive = () => this.socket.write(message(messageType.keepalive));
    this.socket.write(openMessage(this.router.asn, holdSeconds, this.router.host.eth0.octets));
    keepalive();
    this.#keepaliveTimer = setInterval(keepalive, this.holdMs / 3);
  }

  #establish(): void {
    const { sessions, stale } = this.router;
    const before = sessions.get(this.#node);
    if (before) before.#lost("replaced by a new connection");
    if (!this.#open?.restartSeconds) stale.delete(this.#node);
    sessions.set(this.#node, this);
  }

  #update({ withdrawn, routes, endOfRib }: Update): void {
    const isInternal = this.router.asn === clusterAsn;
    for (const prefix of withdrawn) {
      this.routes.delete(prefix);
      this.#node.lan.scheduler.trace("router", `${this.#node.name} withdraws ${prefix}`);
    }
    for (const route of routes) {
      demand(
        [...new Set(route.asPath)].join() === (isInternal ? "" : `${clusterAsn}`),
        "only eBGP adds the own AS (§5.1.2)",
      );
      demand(isInternal === (route.localPref !== undefined), "only iBGP has LOCAL_PREF (§5.1.5)");
      this.routes.set(route.prefix, route);
      this.#node.lan.scheduler.trace("router", `${this.#node.name} announces ${route.prefix}`);
      this.router.onRoute(this.#node, route);
    }
    const stale = this.router.stale.get(this.#node);
    for (const prefix of stale?.keys() ?? [])
      if (this.routes.has(prefix) || endOfRib === (prefix.includes(":") ? "ipv6" : "ipv4"))
        stale?.delete(prefix);
    this.router.onUpdate(this.#node);
  }
}
