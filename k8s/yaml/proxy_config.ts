import { isMap, isNode, parseDocument } from "yaml";
import { readYaml } from "./read_documents.ts";

/** How kube-proxy handles ARP for addresses that layer 2 announces. */
export interface ProxySettings {
  /** As written; empty means the platform's default, iptables on Linux. */
  readonly mode: string;
  readonly strictArp: boolean;
  /**
   * In IPVS mode every node has every address on a local device and answers ARP for it, unless strictARP is on. Then
   * nodes other than the announcer answer, too (kube-proxy's `ipvs.strictARP`).
   */
  readonly mustAct: boolean;
}

/** Reads `config.conf` of the ConfigMap kube-proxy: a KubeProxyConfiguration of kubeproxy.config.k8s.io/v1alpha1. */
export function readProxyConfig(text: string): ProxySettings {
  const config = parse(text);
  const mode = typeof config.mode === "string" ? config.mode : "";
  const strictArp = config.ipvs?.strictARP === true;
  return { mode, strictArp, mustAct: mode === "ipvs" && !strictArp };
}

/** The same text with strictARP on; comments, order and everything else stay. */
export function withStrictArp(text: string): string {
  parse(text);
  const document = parseDocument(text);
  const [error] = document.errors;
  if (error) throw new Error(`The configuration of kube-proxy cannot be edited: ${error.message}`);
  const old = document.getIn(["ipvs", "strictARP"], true);
  // A tag such as !!str would change the new value's type.
  if (isNode(old)) delete old.tag;
  // An empty section ("ipvs:") has no mapping to set a field in.
  if (isMap(document.get("ipvs"))) document.setIn(["ipvs", "strictARP"], true);
  else document.set("ipvs", document.createNode({ strictARP: true }));
  return document.toString({ lineWidth: 0 });
}

function parse(text: string): { kind: string; mode?: unknown; ipvs?: { strictARP?: unknown } | null } {
  let config: unknown;
  try {
    config = readYaml(text);
  } catch (cause) {
    throw new Error(`The configuration of kube-proxy cannot be read: ${(cause as Error).message}`, { cause });
  }
  const { kind } = (config ?? {}) as { kind?: unknown };
  if (kind === "KubeProxyConfiguration") return config as ReturnType<typeof parse>;
  throw new Error(
    `The configuration of kube-proxy is of kind ${typeof kind === "string" ? kind : "none"}, not KubeProxyConfiguration`,
  );
}
