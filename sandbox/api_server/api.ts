import type { WallMs } from "#core/time/mod.ts";
import type { KubeClient } from "#k8s/mod.ts";
import { Admission, type ServiceResolver } from "./admission/mod.ts";
import { Rbac } from "./authorization/mod.ts";
import { bootstrap } from "./bootstrap.ts";
import { evaluateRules } from "./cel/mod.ts";
import { InProcessClient } from "./client.ts";
import {
  runClusterRoleAggregation,
  runCustomResources,
  runEventExpiry,
  runGarbageCollector,
  runNamespaces,
  runPodCollector,
  runServiceAllocation,
} from "./controllers/mod.ts";
import { Conversions, definitionStrategy } from "./crd/mod.ts";
import { runDisruptionBudgets } from "./eviction/mod.ts";
import { type Audit, HttpServer } from "./http/mod.ts";
import { builtInKinds, Registry, ServiceAllocator } from "./kinds/mod.ts";
import { type ApiContext, timestamp } from "./operations/mod.ts";
import { reviewKinds } from "./reviews.ts";
import { type DataFile, Store } from "./store/mod.ts";
import { type PodRuntime, PodStreams, type Upgrade } from "./streams/mod.ts";
import { AccountTokens, answerTokenRequest, keptSigningKey } from "./tokens/mod.ts";
import { type User, Users } from "./users.ts";
import { type Scheduler, systemScheduler, WatchHub } from "./watch/mod.ts";

export interface ApiServerOptions {
  /** Milliseconds since the epoch. */
  readonly now: () => WallMs;
  /** Range of clusterIPs, `10.96.0.0/12` by default. For two families: two prefixes with a comma. */
  readonly serviceCidr?: string;
  /** Stores all objects beyond this process; without it they are in memory. The caller closes it. */
  readonly dataFile?: DataFile | undefined;
  /** The authority of the server's certificate, which pods find in their namespace's `kube-root-ca.crt`. */
  readonly caPem?: string | undefined;
  /** Timers of watches and of expiry; by default the system's. */
  readonly scheduler?: Scheduler;
  /** Finds the address of a Service that a webhook configuration names; without it no Service can be reached. */
  readonly resolveService?: ServiceResolver;
  /**
   * Runs the pods: returns their logs and does `exec`, `attach` and `port-forward`. Without it these are
   * refused.
   */
  readonly podRuntime?: PodRuntime | undefined;
  /** Called for every request of an authenticated user, allowed or not. */
  readonly audit?: Audit;
  /** Called when a request fails because of a bug in this server; the client gets a 500. */
  readonly onInternalError?: (error: unknown) => void;
}

export interface ApiServer {
  /** A client without a socket: the same rules as over HTTP, as a member of `system:masters`. */
  readonly client: KubeClient;
  /** Answers HTTP requests; an upgraded request gets no response. */
  fetch(request: Request, upgrade?: Upgrade): Promise<Response> | Response;
  /** Registers a bearer token. A one-time token is valid for one TokenReview, and for requests after that. */
  addToken(
    token: string,
    user: { username: string; groups: string[] },
    options?: { oneTime?: boolean },
  ): void;
  /** Answers a TokenRequest for a ServiceAccount at once, as a kubelet needs it for a projected volume. */
  accountToken(account: { namespace: string; name: string }, audience: string, seconds: number): string;
  /** Open watches, over HTTP and in the process. */
  readonly openWatches: number;
  /** Ends every watch and answers no further requests. */
  close(): void;
}

/** Number of changes kept per kind, so that watches can resume. */
const changesMax = 20_000;
const masters = "system:masters";
const sandboxUser: User = { username: "system:sandbox", groups: [masters, "system:authenticated"] };

export function createApiServer(options: ApiServerOptions): ApiServer {
  const {
    now,
    serviceCidr = "10.96.0.0/12",
    scheduler = systemScheduler,
    audit,
    podRuntime,
    resolveService = unavailable,
    dataFile,
    caPem,
  } = options;
  // Revisions start at the clock, so that those of an earlier run are always too old.
  const store = new Store({ revision: Math.max(1, Math.floor(now())), changesMax, file: dataFile });
  const registry = new Registry();
  const hub = new WatchHub(scheduler, () => store.revision);
  const context: ApiContext = {
    store,
    registry,
    hub,
    now,
    evaluateRules,
    conversions: new Conversions(resolveService),
  };

  const serviceAllocator = new ServiceAllocator(serviceCidr);
  const customResourceDefinitions = definitionStrategy(registry, () => timestamp(now()));
  registry.add(builtInKinds({ serviceAllocator, customResourceDefinitions }));
  for (const kind of registry.all()) store.collection(kind.collection);
  runServiceAllocation(context, serviceAllocator);
  runCustomResources(context);
  runNamespaces(context, caPem);
  runGarbageCollector(context);
  runPodCollector(context);
  runDisruptionBudgets(context);
  runClusterRoleAggregation(context);
  const stopExpiry = runEventExpiry(context, scheduler);
  bootstrap(context, serviceAllocator.firstAddress());

  const tokens = new AccountTokens({ store, now, key: () => keptSigningKey(dataFile) });
  const users = new Users(tokens);
  const { authorize, rulesOf } = new Rbac(store);
  const reviews = reviewKinds(users, authorize, rulesOf);
  const admission = new Admission(store, resolveService);
  const streams = podRuntime && new PodStreams(podRuntime, now);
  const http = new HttpServer({
    onInternalError: options.onInternalError,
    context,
    users,
    tokens,
    reviews,
    authorize,
    admission,
    streams,
    audit,
  });
  let isClosed = false;
  return {
    client: new InProcessClient(context, reviews, sandboxUser),
    fetch: (request, upgrade) =>
      isClosed ? new Response("the sandbox is closed", { status: 503 }) : http.fetch(request, upgrade),
    addToken(token, user, { oneTime = false } = {}) {
      users.add(token, user, oneTime);
    },
    accountToken(account, audience, expirationSeconds) {
      const spec = { audiences: [audience], expirationSeconds };
      return answerTokenRequest(tokens, store, account, { spec }).status.token;
    },
    get openWatches() {
      return hub.size;
    },
    close() {
      isClosed = true;
      stopExpiry();
      hub.closeAll();
    },
  };
}

const unavailable: ServiceResolver = ({ namespace, name }) => ({
  unavailable: `no endpoints available for service "${name}" in namespace "${namespace}"`,
});
