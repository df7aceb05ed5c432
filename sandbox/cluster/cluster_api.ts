import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import {
  type ApiServer,
  type ApiServerOptions,
  createApiServer,
  DataFile,
  DataFileError,
  type PodRuntime,
  type ServingApiServer,
  serveApiServer,
} from "../api_server/mod.ts";
import { SandboxError } from "../error.ts";
import type { Paths } from "../lab/mod.ts";
import { serviceCidr, serviceCidr6 } from "../lab/mod.ts";
import { metallbNamespace } from "../options.ts";
import { Credentials, keptCertificates, keptToken } from "./credentials.ts";

const webhookService = "metallb-webhook-service";

/** The Kubernetes API as the sandbox's other parts use it. */
export interface ClusterApi {
  api: ApiServer;
  serving: ServingApiServer;
  credentials: Credentials;
  /** The same API for the network namespaces, which the host's TCP does not reach. */
  unixSocket: string;
  close(): Promise<void>;
}

export async function openClusterApi(
  paths: Paths,
  { apiPort, auditLog, data }: { apiPort: number; auditLog?: string | undefined; data?: string | undefined },
  podRuntime?: PodRuntime,
  /** Socket of the leader's webhooks; undefined while no controller runs. */
  webhookSocket: () => string | undefined = () => undefined,
): Promise<ClusterApi> {
  // Closed in reverse order, also after a failed start, because an open data file stays locked.
  await using opened = new AsyncDisposableStack();
  const audit =
    auditLog === undefined ? undefined : opened.adopt(new AuditLog(auditLog), (log) => log.close());
  const dataFile = data === undefined ? undefined : opened.adopt(openDataFile(data), (file) => file.close());
  const certificate = await keptCertificates(dataFile);
  const api = createApiServer({
    now: Date.now,
    podRuntime,
    dataFile,
    caPem: certificate.caPem,
    serviceCidr: `${serviceCidr},${serviceCidr6}`,
    // The host can reach only this Service, through a socket.
    resolveService: (service) =>
      service.namespace === metallbNamespace && service.name === webhookService
        ? { unixSocket: webhookSocket() ?? paths.socket("none") }
        : {
            unavailable: `the sandbox's API reaches no Service but ${metallbNamespace}/${webhookService}; name a URL for ${service.namespace}/${service.name}`,
          },
    ...(audit && { audit: audit.record }),
  });
  opened.defer(() => api.close());
  const unixSocket = paths.socket("api");
  const serving = await onFreePort(apiPort, (port) =>
    serveApiServer(api, { hostname: "127.0.0.1", port, unixSocket, certificate }),
  );
  opened.defer(() => serving.stop());
  const credentials = new Credentials(api, certificate.caPem, paths.credentials, keptToken(dataFile));
  const started = opened.move();
  return { api, serving, unixSocket, credentials, close: () => started.disposeAsync() };
}

function openDataFile(path: string): DataFile {
  try {
    return DataFile.open(path);
  } catch (error) {
    throw error instanceof DataFileError ? new SandboxError(error.message, { cause: error }) : error;
  }
}

type Audit = NonNullable<ApiServerOptions["audit"]>;

const bufferBytes = 64 * 1024;
/** Lines are written at least this often. */
const flushMs = 100;

/**
 * Logs every request with its user and whether it was allowed: a JSON line each, in the form of a real API server's log
 * (kubernetes.io "Auditing", audit.k8s.io/v1 Event, level Metadata).
 */
export class AuditLog {
  readonly #sink: Bun.FileSink;
  #timer: Timer | undefined;

  /** Overwrites an older file. */
  constructor(file: string) {
    writeFileSync(file, "", { mode: 0o600 });
    this.#sink = Bun.file(file).writer({ highWaterMark: bufferBytes });
  }

  readonly record: Audit = (user, attributes, isAllowed, impersonated) => {
    const event = {
      kind: "Event",
      apiVersion: "audit.k8s.io/v1",
      level: "Metadata",
      stage: "RequestReceived",
      verb: attributes.verb,
      user: userInfo(user),
      ...(impersonated && { impersonatedUser: userInfo(impersonated) }),
      ...("path" in attributes
        ? { requestURI: attributes.path }
        : { objectRef: objectReference(attributes) }),
      requestReceivedTimestamp: new Date().toISOString(),
      annotations: { "authorization.k8s.io/decision": isAllowed ? "allow" : "forbid" },
    };
    this.#sink.write(`${JSON.stringify(event)}\n`);
    this.#flushSoon();
  };

  #flushSoon(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      void this.#sink.flush();
    }, flushMs);
  }

  async close(): Promise<void> {
    clearTimeout(this.#timer);
    await this.#sink.end();
  }
}

function userInfo({ username, uid, groups, extra }: Parameters<Audit>[0]) {
  return { username, ...(uid && { uid }), groups, ...(extra && { extra }) };
}

function objectReference(attributes: Exclude<Parameters<Audit>[1], { path: string }>) {
  const { group, resource, subresource, namespace, name } = attributes;
  return {
    resource,
    ...(namespace && { namespace }),
    ...(name && { name }),
    ...(group && { apiGroup: group }),
    ...(subresource && { subresource }),
  };
}

/** Listens on the wanted port of 127.0.0.1, or on any free one if that is in use. */
export async function onFreePort<T>(wanted: number, listen: (port: number) => T | Promise<T>): Promise<T> {
  // Checked first, because outside development Bun.serve sets SO_REUSEPORT and would share the port with another server.
  if (wanted === 0 || !(await isFree(wanted))) return await listen(0);
  try {
    return await listen(wanted);
  } catch {
    return await listen(0);
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen({ host: "127.0.0.1", port }, () => server.close(() => resolve(true)));
  });
}
