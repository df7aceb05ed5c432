import type { ClusterState } from "#core/cluster/mod.ts";
import { formatAddress, type IpAddress, parseAddress, rangeContains } from "#core/net/mod.ts";
import { type Connection, hasCode, type KubeObject, readProxyConfigMap, resources } from "#k8s/mod.ts";
import { readProxyConfig } from "#k8s/yaml/mod.ts";
import type {
  ConsolePort,
  DiagnosticsPort,
  OtherComponents,
  ProbeOutcome,
  ProbeQuestion,
  WebhookAnswer,
} from "#server/ports.ts";
import { makeBundle, redactHistory } from "../bundle/mod.ts";
import type { ControllerContext } from "../features/mod.ts";
import { speakerTokenIn } from "../speaker_token.ts";
import { mayCreatePools, SpeakerProbes } from "./speaker_probes.ts";
import { hasRight } from "./user_access.ts";

const historyMax = 1_000;

/**
 * Provides the console's diagnostics: probes that a speaker sends, checks of other components, and the support bundle. The user's
 * token decides who may start them.
 */
export function diagnosticsPort(context: ControllerContext, port: ConsolePort): DiagnosticsPort {
  const { connection, loop, options } = context;
  const { as, namespace } = connection;
  const { state } = loop;
  const probes = new SpeakerProbes(speakerTokenIn(options.speakerTokenFile, context.clock), state);
  const testNotification = async (token: string): Promise<WebhookAnswer | undefined> => {
    if (!(await mayCreatePools(connection, token))) return undefined;
    const answer = await context.features.call("notifications", (notifier) => notifier.test());
    return answer ?? { isAccepted: false, text: "the feature notifications is not running" };
  };
  return {
    async probe(token: string, { node, address: text, port }: ProbeQuestion): Promise<ProbeOutcome> {
      const address = parseAddress(text);
      if (!address) return { ok: false, why: "malformed" };
      if (!isOurs(state, address)) return { ok: false, why: "foreign" };
      // The right to send a request to the speaker's Pod, as `kubectl proxy` needs it.
      const proxying = { group: "", resource: "pods", subresource: "proxy", verb: "create", namespace };
      const mayAsk = (await hasRight(as(token), proxying)) || (await mayCreatePools(connection, token));
      if (!mayAsk) return { ok: false, why: "forbidden" };
      return await probes.probe(node, address, port);
    },

    testNotification: options.notificationUrlFile === undefined ? undefined : testNotification,

    async otherComponents(token: string): Promise<OtherComponents> {
      const client = as(token);
      const [proxy, old] = await Promise.all([
        dataOf(readProxyConfigMap(client)),
        dataOf(client.get(resources.configMaps, "config", namespace)),
      ]);
      return { kubeProxy: proxyStatus(proxy), hasOldConfig: typeof old === "object" && "config" in old };
    },

    async bundle(token: string): Promise<Uint8Array> {
      const query = { search: "", group: "all", page: 1, pageSize: historyMax } as const;
      const states = Array.from(state.speakers.announcers.states(), (one) => [
        `speakers/${one.node}.json`,
        json(one),
      ]);
      const podLog: Connection["podLog"] = (place, pod, more) =>
        connection.podLog(place, pod, { ...more, token });
      const asUser = { client: as(token), namespace, podLog };
      const { archive } = await makeBundle(asUser, "metallb-bundle", options.version, {
        "overview.json": json(port.overview()),
        "incidents.json": json(port.incidents({ ...query, since: 0 }).rows),
        "history.json": json(port.history(query).rows.map(redactHistory)),
        ...Object.fromEntries(states),
      });
      return archive;
    },
  };
}

function isOurs({ config, groups }: ClusterState, address: IpAddress): boolean {
  const isInPool = config.pools.some(({ ranges }) => ranges.some((range) => rangeContains(range, address)));
  return isInPool || groups.holdersOf(formatAddress(address)).size > 0;
}

/** A ConfigMap's data; `absent` and `unread` if it does not exist or cannot be read. */
type Data = Record<string, string> | "absent" | "unread";

async function dataOf(request: Promise<KubeObject | undefined>): Promise<Data> {
  try {
    const configMap = await request;
    if (!configMap) return "absent";
    return (configMap.data ?? {}) as Record<string, string>;
  } catch (error) {
    return hasCode(error, 404) ? "absent" : "unread";
  }
}

function proxyStatus(data: Data): OtherComponents["kubeProxy"] {
  if (typeof data === "string") return data;
  try {
    return readProxyConfig(data["config.conf"] ?? "").mustAct ? "everywhere" : "fine";
  } catch {
    return "unread";
  }
}

function json(value: unknown): string {
  return JSON.stringify(value, undefined, 2);
}
