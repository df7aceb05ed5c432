import { EventEmitter } from "node:events";
import type { Descriptor } from "../process.ts";
import { listen, TcpSocket } from "../tcp.ts";

export { isIP } from "node:net";

class Socket extends EventEmitter {
  readonly remoteAddress: string | undefined;

  constructor(private readonly tcp: TcpSocket) {
    super();
    this.remoteAddress = tcp.remote?.address;
    tcp.onOpen = () => this.emit("connect");
    tcp.onData = (bytes) => this.emit("data", Buffer.from(bytes));
    tcp.onEnd = (error) => {
      if (error) this.emit("error", error);
      this.emit("close");
    };
  }

  write(data: Uint8Array | string): void {
    this.tcp.write(Buffer.from(data));
  }

  end(data?: Uint8Array): void {
    if (data) this.write(data);
    this.tcp.shutdown();
  }

  destroy(): void {
    if (!this.tcp.isClosed) queueMicrotask(() => this.emit("close"));
    this.tcp.close();
  }
}

export function connect({ host, port }: { host: string; port: number }): Socket {
  return new Socket(TcpSocket.connect(host, port));
}

export function createServer(accept: (socket: Socket) => void): EventEmitter {
  let listener: Descriptor | undefined;
  return Object.assign(new EventEmitter(), {
    listen({ port }: { port: number }, listening: () => void) {
      listener = listen(port, (tcp) => accept(new Socket(tcp)));
      queueMicrotask(listening);
    },
    close: () => listener?.close(),
  });
}
