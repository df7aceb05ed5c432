/** Traefik on every node, in front of the Pods `app: web`, which also have a cluster IP. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { condaProgram } from "../../packages/conda.ts";
import { eventually } from "../../support/eventually.ts";
import { type Cluster, patienceMs, projectRoot } from "./cluster.ts";
import { writeImages } from "./images.ts";
import { accountWithRole } from "./objects.ts";

export const ingressImage = "localhost/traefik:3";
const page = readFileSync(join(projectRoot, "docs/services.md"), "utf8");
/** The values that the page gives Traefik's chart, which copies them to its Service. */
const { annotations } = parse(/^service:[^`]*/m.exec(page)[0]).service;
export const ingressAddress: string = annotations["metallb.io/loadBalancerIPs"];
export const appClusterIp = "10.96.0.80";

/** Traefik's account, and an Ingress that sends every request to port 80 of that Service. */
export function ingressObjects(service: string): object[] {
  const backend = { service: { name: service, port: { number: 80 } } };
  const ingress = {
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: { name: service },
    spec: { rules: [{ http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }] },
  };
  return [...accountWithRole("traefik", "default", "cluster-admin"), ingress];
}

export function ingressManifest(address = ingressAddress): string {
  return `
apiVersion: v1
kind: List
items:
${ingressObjects("app")
  .map((object) => `  - ${JSON.stringify(object)}`)
  .join("\n")}
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata: { name: traefik }
    spec:
      selector: { matchLabels: { app: traefik } }
      template:
        metadata: { labels: { app: traefik } }
        spec:
          serviceAccountName: traefik
          terminationGracePeriodSeconds: 1
          containers:
            - name: traefik
              image: ${ingressImage}
              readinessProbe: { httpGet: { port: 80 }, periodSeconds: 2, failureThreshold: 100 }
  - apiVersion: v1
    kind: Service
    metadata:
      name: traefik
      labels: { app.kubernetes.io/name: traefik }
      annotations: ${JSON.stringify(annotations).replace(ingressAddress, address)}
    spec: { type: LoadBalancer, externalTrafficPolicy: Local, selector: { app: traefik }, ports: [{ port: 80 }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: app }
    spec: { clusterIP: ${appClusterIp}, selector: { app: web }, ports: [{ port: 80 }] }
`;
}

export async function loadIngressImage(cluster: Cluster): Promise<void> {
  const traefik = condaProgram("traefik");
  if (!traefik) throw new Error("Traefik is missing; ./run packages installs it");
  const archive = join(cluster.state, "traefik.tar");
  const flags = [
    "--entrypoints.web.address=:80",
    "--providers.kubernetesingress",
    "--global.checkNewVersion=false",
  ];
  // ldd does not name its loader, which the second program brings.
  await writeImages(archive, { [ingressImage]: [traefik, ...flags] }, [traefik, "/bin/sleep"]);
  await cluster.importImages(archive);
}

/** Resolves when the client gets an answer through it. */
export async function installIngress(cluster: Cluster, address = ingressAddress): Promise<void> {
  await loadIngressImage(cluster);
  await cluster.apply(ingressManifest(address));
  await cluster.kubectl("rollout", "status", "daemonset/traefik");
  await eventually(
    "Traefik answers",
    () => cluster.exec("client", "curl", "-fsSm1", "--noproxy", "*", address),
    patienceMs,
    500,
  );
}
