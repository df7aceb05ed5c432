import type { WatchNotice, WatchSink } from "./watch_hub.ts";

/** A client that is further behind is disconnected, as by a real server; it resumes from its last event. */
const pendingBytesMax = 64 * 1024 * 1024;

const newline = new TextEncoder().encode("\n");

/**
 * The body of a watch response: one JSON document per line. Starts with an empty line, because Bun sends no
 * header before the first byte of the body, and clients skip white space between documents.
 */
export function watchStream(
  open: (sink: WatchSink) => () => void,
  encode: (notice: WatchNotice) => Uint8Array,
): ReadableStream<Uint8Array> {
  let stop = () => {};
  return new ReadableStream<Uint8Array>(
    {
      start(controller) {
        let isOpen = true;
        let waiting: Uint8Array[] = [newline];
        const close = () => {
          if (!isOpen) return;
          isOpen = false;
          controller.close();
        };
        /** All frames of one turn of the event loop are sent as one chunk. */
        const flush = () => {
          if (!isOpen || waiting.length === 0) return;
          const chunk = waiting.length === 1 ? (waiting[0] as Uint8Array) : Buffer.concat(waiting);
          waiting = [];
          controller.enqueue(chunk);
          if ((controller.desiredSize ?? 0) > -pendingBytesMax) return;
          stop();
          close();
        };
        const sink: WatchSink = {
          notify(notice) {
            if (!isOpen) return;
            if (waiting.length === 0) setImmediate(flush);
            waiting.push(encode(notice));
          },
          close() {
            flush();
            close();
          },
        };
        const stopWatch = open(sink);
        stop = () => {
          isOpen = false;
          stopWatch();
        };
        flush();
      },
      cancel() {
        stop();
      },
    },
    { highWaterMark: 1, size: (chunk) => chunk?.byteLength ?? 0 },
  );
}
