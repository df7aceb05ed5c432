import { existsSync } from "node:fs";

/** kube-proxy's default address for metrics. */
const proxyMode = "http://127.0.0.1:10249/proxyMode";

/**
 * The proxy that takes the Services' packets before nftables sees them, if there is one. Listing eBPF programs needs
 * more rights than the speaker has, so it goes by their interfaces.
 */
export async function ebpfProxy(): Promise<string | undefined> {
  const has = (name: string): boolean => existsSync(`/sys/class/net/${name}`);
  if (has("bpfin.cali")) return "Calico";
  if (!has("cilium_host")) return undefined;
  // Cilium has this interface also when it leaves Services to kube-proxy.
  return fetch(proxyMode, { signal: AbortSignal.timeout(1_000) }).then(
    () => undefined,
    () => "Cilium",
  );
}
