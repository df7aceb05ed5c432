import { resolve } from "node:path";
import { type ControllerOptions, runController } from "#controller/mod.ts";
import { metallbCommand } from "../../program.ts";
import { type Finished, run } from "../../support/run.ts";
import type { ControlPlane } from "../harness/control_plane.ts";

export const root: string = resolve(import.meta.dir, "../../..");
export const namespace = "metallb-system";
export const logLevel = (process.env.MLBT_LOG as "debug" | undefined) ?? "none";

export async function installDefinitions(plane: ControlPlane): Promise<void> {
  await plane.apply(JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }));
  await plane.kubectl("create", "-k", `${root}/k8s/crds`);
  await plane.kubectl("wait", "--for=condition=Established", "customresourcedefinitions", "--all");
}

/** A controller in this process, with the admin's rights. */
export async function startController(
  { kubeconfig }: ControlPlane,
  options: Partial<ControllerOptions> = {},
): Promise<AsyncDisposable> {
  const controller = await runController({
    ...{ kubeconfig, namespace, logLevel, version: "test", loadBalancerClass: "" },
    ...{ hostname: "127.0.0.1", port: undefined, podName: "controller" },
    ...options,
  });
  return { [Symbol.asyncDispose]: () => controller.stop() };
}

export function pool(name: string, ...addresses: string[]): string {
  const object = { apiVersion: "metallb.io/v1beta1", kind: "IPAddressPool", metadata: { name, namespace } };
  return JSON.stringify({ ...object, spec: { addresses } });
}

export function createService(plane: ControlPlane, name: string): Promise<string> {
  return plane.kubectl("create", "service", "loadbalancer", name, "--tcp=80");
}

/** Empty while the Service has none. */
export function addressOf(plane: ControlPlane, service: string): Promise<string> {
  return plane.kubectl("get", "service", service, "-o=jsonpath={.status.loadBalancer.ingress[0].ip}");
}

export function runMetallb({ env }: ControlPlane, ...args: string[]): Promise<Finished> {
  return run([...metallbCommand, ...args], { env: { ...env, LC_ALL: "C" }, timeoutMs: 120_000 });
}
