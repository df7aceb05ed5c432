/** A real Argo CD as three processes on the client, and a Git repository with the chart. */
import { join } from "node:path";
import { condaProgram } from "../../packages/conda.ts";
import { until } from "./client.ts";
import { apply } from "./objects.ts";
import { afterTest, cluster, runDuringTest } from "./shared.ts";
import type { Terminal } from "./terminal.ts";

const namespace = "argocd";
const redis = "--redis=127.0.0.1:6379";

/** The package has only the program. It does not need the schemas of its own kinds. */
function definition(kind: string): object {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.argoproj.io` },
    spec: {
      group: "argoproj.io",
      scope: "Namespaced",
      names: { kind, plural },
      versions: [{ name: "v1alpha1", served: true, storage: true, schema }],
    },
  };
}

/** Runs until the test ends. The repository is `repository` in the terminal's directory. */
export async function startArgo(admin: Terminal): Promise<void> {
  const definitions = ["Application", "AppProject", "ApplicationSet"].map(definition);
  afterTest(() =>
    admin.run(`kubectl -n ${namespace} patch application metallb --type=merge -p '{"metadata":{"finalizers":null}}' || true
      kubectl delete --wait=false namespace/${namespace} $(kubectl get crds -o name | grep argoproj.io)`),
  );
  await until("Argo CD's namespace is new", () => cluster.kubectl("create", "namespace", namespace));
  await apply(...definitions);
  await admin.run(`kubectl wait --for=condition=Established $(kubectl get crds -o name | grep argoproj.io)
    kubectl -n ${namespace} create configmap argocd-cm
    kubectl -n ${namespace} create secret generic argocd-secret --from-literal=server.secretkey=only-for-this-test
    kubectl -n ${namespace} label configmap/argocd-cm secret/argocd-secret app.kubernetes.io/part-of=argocd
    cp "$KUBECONFIG" argo.kubeconfig
    kubectl --kubeconfig argo.kubeconfig config set-context --current --namespace ${namespace}
    mkdir -p repository/k8s argo/{tmp,gpg,ssh,tls}
    cp -rL k8s/chart repository/k8s
    git -C repository init -qb main`);

  const path = (name: string) => join(admin.directory, name);
  const environment = [
    `PATH=${path(".local/bin")}:${process.env.PATH}`,
    `HOME=${admin.directory}`,
    `TMPDIR=${path("argo/tmp")}`,
    `KUBECONFIG=${path("argo.kubeconfig")}`,
    "ARGOCD_FAKE_IN_CLUSTER=true",
    "ARGOCD_GPG_ENABLED=false",
    `ARGOCD_GNUPGHOME=${path("argo/gpg")}`,
    `ARGOCD_SSH_DATA_PATH=${path("argo/ssh")}`,
    `ARGOCD_TLS_DATA_PATH=${path("argo/tls")}`,
    `ARGOCD_PLUGINSOCKFILEPATH=${path("argo/tmp")}`,
  ];
  const start = (name: string, ...flags: string[]) =>
    runDuringTest(name, "client", [
      "env",
      ...environment,
      `ARGOCD_BINARY_NAME=${name}`,
      condaProgram("argocd"),
      ...flags,
    ]);
  await runDuringTest("redis", "client", [condaProgram("redis-server"), "--bind", "127.0.0.1", "--save", ""]);
  await start(
    "argocd-repo-server",
    redis,
    "--address=127.0.0.1",
    "--metrics-address=127.0.0.1",
    "--disable-tls",
  );
  await until("the repository server listens", async () => (await admin.run("ss -Htln sport 8081")) !== "");
  await start(
    "argocd-application-controller",
    ...[redis, `--kubeconfig=${path("argo.kubeconfig")}`, `--namespace=${namespace}`],
    ...["--repo-server=127.0.0.1:8081", "--repo-server-plaintext", "--commit-server=127.0.0.1:8086"],
  );
  await apply({
    apiVersion: "argoproj.io/v1alpha1",
    kind: "AppProject",
    metadata: { name: "default", namespace },
    spec: {
      sourceRepos: ["*"],
      destinations: [{ server: "*", namespace: "*" }],
      clusterResourceWhitelist: [{ group: "*", kind: "*" }],
    },
  });
}
