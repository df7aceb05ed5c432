/** Identifies a container for the runtime. */
export interface ContainerRef {
  readonly namespace: string;
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  /** The pod's node. */
  readonly node: string;
  /** Empty if it has none yet. */
  readonly podIP: string;
  /** By its status: its containers were started. */
  readonly isRunning: boolean;
}

/** A line of a container's log, as a kubelet keeps it. */
export interface LogLine {
  /** RFC 3339 with nanoseconds, UTC. */
  readonly at: string;
  readonly stream: "stdout" | "stderr";
  /** Without its line feed. */
  readonly text: Uint8Array;
  /** The end of a text that had no line feed yet. */
  readonly isPartial?: boolean;
}

export interface ContainerLog {
  /** The existing lines. */
  readonly lines: readonly LogLine[];
  /** The following lines, until the container ends. */
  follow(signal: AbortSignal): AsyncIterable<LogLine>;
}

/** A program that runs in a container. */
export interface Execution {
  readonly stdout: ReadableStream<Uint8Array>;
  readonly stderr: ReadableStream<Uint8Array>;
  readonly stdin: { write(bytes: Uint8Array): void; end(): void };
  /** Its exit code; 128 plus the signal if one ended it. */
  readonly ended: Promise<number>;
  /** The client has disconnected: end the program. */
  abandon(): void;
}

/** Why a runtime failed; the message is for the user. */
export class RuntimeError extends Error {
  override readonly name = "RuntimeError";
}

/** A TCP connection into a pod. */
export interface PodConnection {
  readonly incoming: AsyncIterable<Uint8Array>;
  /** Resolves when there is room for more. */
  write(bytes: Uint8Array): Promise<void>;
  end(): void;
  destroy(): void;
}

/**
 * The kubelet and container runtime for the API server's streams; every call may reject with
 * {@link RuntimeError}.
 */
export interface PodRuntime {
  /** Undefined if the container has not run; with `previous`, of the run before the last one. */
  log(of: ContainerRef, previous: boolean): Promise<ContainerLog | undefined>;
  exec(of: ContainerRef, command: readonly string[]): Promise<Execution>;
  /** Output of the container's own program from now on. */
  attach(of: ContainerRef): Promise<Execution>;
  /** Connects to the port on the pod's localhost. */
  dial(of: ContainerRef, port: number): Promise<PodConnection>;
}

/** A WebSocket whose messages are bytes. */
export interface MessageSocket {
  /** Resolves when there is room for more; data sent after the end is dropped. */
  send(bytes: Uint8Array): Promise<void>;
  close(code: number, reason: string): void;
}

/** Events of a WebSocket; `open` comes first, `closed` last. */
export interface SocketHandler {
  open(socket: MessageSocket): void;
  message(bytes: Uint8Array): void;
  closed(): void;
}

/** Turns the current request into a WebSocket; false if it does not ask for one. */
export type Upgrade = (protocol: string, handler: SocketHandler) => boolean;

/** RFC 6455 §7.4.1. */
export const closeCode = { normal: 1000, protocolError: 1002, internalError: 1011 } as const;

/** Whether the request asks for a WebSocket (RFC 6455 §4.2.1). */
export function wantsWebSocket(request: Request): boolean {
  return request.method === "GET" && request.headers.get("upgrade")?.toLowerCase() === "websocket";
}

/** The first of the server's protocols that the client supports. */
export function commonProtocol(request: Request, known: readonly string[]): string | undefined {
  const offered = (request.headers.get("sec-websocket-protocol") ?? "").split(",").map((name) => name.trim());
  return known.find((name) => offered.includes(name));
}
