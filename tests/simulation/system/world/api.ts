import { speakerAudience } from "#core/cluster/mod.ts";
import { type ApiServer, createApiServer } from "#sandbox/api_server/mod.ts";
import { ownNamespace } from "../../objects.ts";
import { type HttpRequest, type HttpSocket, listenHttp, respond } from "../os/http.ts";
import type { Process } from "../os/process.ts";
import type { Scheduler } from "../os/scheduler.ts";

export const apiPort = 6443;
export const adminToken = "admin";

export const apiFaultKinds = [
  /** Connections break, and requests get 503. */
  "outage",
  /** Requests wait before they are carried out, and answers are stale when they arrive. */
  "slow",
  /** Another client changes the object just before a write. */
  "conflicts",
  /** Writes are refused with 429. */
  "throttling",
  /** Writes take effect, but are answered with 504. */
  "lost-answers",
  /** Each watch lags on its own, so changes of different kinds arrive in another order. */
  "lagging-watches",
  "repeated-events",
  /** Watches deliver nothing, and then end with 410. */
  "expired-watches",
] as const;

export interface ApiFault {
  readonly kind: (typeof apiFaultKinds)[number];
  /** The start of the affected Pods' names; empty for all. */
  readonly pods: string;
}

export interface Write {
  readonly pod: string;
  readonly method: string;
  readonly path: string;
  readonly status: number;
  readonly body: string | null;
}

const delayMaxMs = 4_000;
const quorumEveryMs = 500;

/** The sandbox's API server on the LAN, behind a proxy that injects faults. A Pod's token is its name. */
export class Api {
  readonly server: ApiServer = createApiServer({ now: Date.now, serviceCidr: "10.96.0.0/24,fd96::/120" });
  readonly writeListeners: ((write: Write) => void)[] = [];
  readonly #faults = new Set<ApiFault>();
  /** The Pod of each open watch. */
  readonly #watches = new Map<HttpSocket, string>();
  readonly #random: () => number;
  #speakerToken: string | undefined;

  constructor(private readonly scheduler: Scheduler) {
    this.#random = scheduler.randomFor("api");
    this.server.addToken(adminToken, { username: "admin", groups: ["system:masters"] });
    listenHttp(apiPort, (request, socket) => this.#handle(request, socket));
  }

  /** Also serves in this process, for as long as it lives. While `hasQuorum` is false, requests and the events of watches wait. */
  serveIn({ main, host }: Process, hasQuorum: () => boolean): void {
    // The store's timers must not end with one server, so the simulator's thread does the work.
    const handle = async (request: HttpRequest, socket: HttpSocket): Promise<void> =>
      void host.lan.kernel.after(0, () => this.#handle(request, socket, hasQuorum));
    main.after(0, () => listenHttp(apiPort, handle));
  }

  /** The token that the controllers show to the speakers. No kubelet renews it, so it lasts for a year. */
  get speakerToken(): string {
    const account = { namespace: ownNamespace, name: "controller" };
    this.#speakerToken ??= this.server.accountToken(account, speakerAudience, 365 * 24 * 3_600);
    return this.#speakerToken;
  }

  /** The headers of a request to a controller's console or to a speaker. */
  headersFor(component: "controller" | "speaker"): { Authorization: string } {
    return { Authorization: `Bearer ${component === "speaker" ? this.speakerToken : adminToken}` };
  }

  /** Returns the function that ends the fault. */
  inject(fault: ApiFault): () => void {
    const watches = () =>
      [...this.#watches].flatMap(([socket, pod]) => (pod.startsWith(fault.pods) ? socket : []));
    this.#faults.add(fault);
    if (fault.kind === "outage") for (const socket of watches()) cut(socket);
    return () => {
      this.#faults.delete(fault);
      if (fault.kind !== "expired-watches") return;
      for (const socket of watches()) {
        socket.write(Buffer.from(`${JSON.stringify({ type: "ERROR", object: status(410, "Expired") })}\n`));
        cut(socket);
      }
    };
  }

  #strikes(kind: ApiFault["kind"], pod: string, probability = 1): boolean {
    for (const fault of this.#faults)
      if (fault.kind === kind && pod.startsWith(fault.pods)) return this.#random() < probability;
    return false;
  }

  async #handle(request: HttpRequest, socket: HttpSocket, hasQuorum = () => true): Promise<void> {
    while (!hasQuorum()) {
      await Bun.sleep(quorumEveryMs);
      if (socket.isClosed) return;
    }
    const pod = new Headers(request.headers).get("Authorization")?.slice("Bearer ".length) ?? "";
    if (this.#strikes("slow", pod)) await Bun.sleep(this.#random() * delayMaxMs);
    const response = await this.#answer(request, pod);
    if (response.ok && request.url.includes("watch=true"))
      return this.#stream(response, socket, pod, hasQuorum);
    if (this.#strikes("slow", pod)) await Bun.sleep(this.#random() * delayMaxMs);
    await respond(socket, response);
  }

  async #answer({ url, ...init }: HttpRequest, pod: string): Promise<Response> {
    if (this.#strikes("outage", pod)) return refusal(503, "ServiceUnavailable");
    const { method } = init;
    if (method === "GET" || url.endsWith("reviews")) return this.server.fetch(new Request(url, init));
    if (this.#strikes("throttling", pod, 0.6)) return refusal(429, "TooManyRequests", { "Retry-After": "1" });
    const { pathname: path } = new URL(url);
    if (method === "PATCH" && this.#strikes("conflicts", pod, 0.5)) await this.#touch(path);
    const response = await this.server.fetch(new Request(url, init));
    this.scheduler.trace(pod, `${method} ${path} ${response.status}`);
    const write = { pod, method, path, status: response.status, body: init.body };
    for (const listener of this.writeListeners) listener(write);
    return this.#strikes("lost-answers", pod, 0.5) ? refusal(504, "Timeout") : response;
  }

  async #touch(path: string): Promise<void> {
    const headers = { Authorization: `Bearer ${adminToken}`, "Content-Type": "application/merge-patch+json" };
    const body = JSON.stringify({
      metadata: { annotations: { "example.com/touched": `${this.scheduler.step}` } },
    });
    await this.server.fetch(
      new Request(`http://api${path.replace(/\/status$/, "")}`, { method: "PATCH", headers, body }),
    );
  }

  async #stream(
    { status, headers, body }: Response,
    socket: HttpSocket,
    pod: string,
    hasQuorum: () => boolean,
  ): Promise<void> {
    const reader = (body as ReadableStream<Uint8Array>).getReader();
    socket.onEnd = () => void reader.cancel();
    if (socket.isClosed) return socket.onEnd();
    this.#watches.set(socket, pod);
    socket.write({ status, headers });
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      while (!hasQuorum() && !socket.isClosed) await Bun.sleep(quorumEveryMs);
      if (this.#strikes("lagging-watches", pod)) await Bun.sleep(this.#random() * delayMaxMs);
      if (this.#strikes("expired-watches", pod)) continue;
      socket.write(this.#strikes("repeated-events", pod) ? eachLineTwice(read.value) : read.value);
    }
    this.#watches.delete(socket);
    socket.write(new Uint8Array(0));
    socket.close();
  }
}

function cut(socket: HttpSocket): void {
  socket.close();
  socket.onEnd();
}

function eachLineTwice(chunk: Uint8Array): Uint8Array {
  return Buffer.from(Buffer.from(chunk).toString().replace(/.+\n/g, "$&$&"));
}

function status(code: number, reason: string): object {
  return { kind: "Status", code, reason, message: `injected ${reason}` };
}

function refusal(code: number, reason: string, headers: HeadersInit = {}): Response {
  return Response.json(status(code, reason), { status: code, headers });
}
