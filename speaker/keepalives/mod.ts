/**
 * Keeps BGP sessions up while the main thread is busy. The main thread shares each session's socket with the worker thread,
 * which sends a KEEPALIVE whenever the main thread is late.
 *
 * ```ts
 * const socket = SharedSocket.of(fd);
 * if (socket) dataPlane.keepBgpAlive({ handle: socket.handle, ...backupKeepalives(holdTimeMs) });
 * ```
 */
export { BgpKeepalives, type KeepaliveOrder } from "./keepalives.ts";
export { restBytesMax, SharedSocket, type SocketHandle } from "./shared_socket.ts";
