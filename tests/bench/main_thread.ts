/** The main thread of benchmarks that run the data plane alone. */
import type { WorkerOptions } from "#speaker/data_plane/protocol.ts";

export const benchWorkerOptions: WorkerOptions = {
  node: "speaker",
  heartbeatAddress: "127.0.0.1",
  heartbeatPort: 7947,
  heartbeatKey: new Uint8Array(32),
  heartbeatIntervalMs: 150,
  gratuitousRefreshMs: 60_000,
  excludedInterfaces: [],
};

let timer: Timer | undefined;

/** A busy thread parses 10,000 objects every 200 ms, as informers do when caches fill. */
export function setBusy(isBusy: boolean): void {
  clearInterval(timer);
  if (!isBusy) return;
  const text = manyObjects();
  timer = setInterval(() => JSON.parse(text), 200);
}

/** About 11 MB, of Kubernetes' many small fields. */
function manyObjects(): string {
  return JSON.stringify(
    Array.from({ length: 10_000 }, (_, id) => ({
      metadata: {
        name: `service-${id}`,
        uid: crypto.randomUUID(),
        labels: fields("label", 12),
        annotations: fields("note", 12),
      },
      spec: {
        ports: Array.from({ length: 4 }, (_, port) => ({ port, protocol: "TCP", name: `port-${port}` })),
      },
    })),
  );
}

function fields(name: string, count: number): Record<string, string> {
  return Object.fromEntries(
    Array.from({ length: count }, (_, at) => [`example.org/${name}-${at}`, `value-${at}`]),
  );
}
