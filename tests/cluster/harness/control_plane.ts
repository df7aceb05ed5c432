import { openSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type CondaProgram, condaProgram } from "../../packages/conda.ts";
import { eventually } from "../../support/eventually.ts";
import { type Finished, must, run } from "../../support/run.ts";
import { type SharedProcess, spawnShared } from "../../support/shared_process.ts";
import { temporaryDirectory } from "../../support/temporary.ts";
import { AuditLog, auditFlags, writeAuditPolicy } from "./audit.ts";
import { apiAddress, dualStack, type Families, hostOf, inFamilies, serviceNetwork } from "./plan.ts";

export const controlPlaneParts = [
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
] as const;
export type ControlPlanePart = (typeof controlPlaneParts)[number];

export interface ControlPlaneLayout {
  /** Credentials, and etcd's data in `etcd/`. */
  readonly directory: string;
  readonly address: string;
  /** Further addresses for the API server's certificate. */
  readonly otherAddresses?: readonly string[];
  readonly families?: Families;
  readonly ports: { readonly api: number; readonly etcd: number; readonly etcdPeer: number };
  /** Further flags of kube-apiserver. */
  readonly apiFlags?: Readonly<Record<string, string | boolean>>;
}

/** The first of these programs that is missing, as the reason to skip. */
export function missingPrograms(...programs: CondaProgram[]): string | undefined {
  return (
    ["kubectl", "openssl"].find((name) => !Bun.which(name)) ?? programs.find((name) => !condaProgram(name))
  );
}

/**
 * Writes `ca.crt`, the API server's certificate and audit policy, and an admin's `kubeconfig`, which Kubernetes' own
 * parts use too.
 */
export async function writeFiles({
  directory,
  address,
  otherAddresses = [],
  ports,
}: ControlPlaneLayout): Promise<void> {
  const addresses = ["127.0.0.1", "10.96.0.1", "fd00:10:96::1", apiAddress, address, ...otherAddresses];
  const file = (name: string): string => join(directory, name);
  const certificate = (name: string, ...flags: string[]): Promise<string> =>
    must([
      ...["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"],
      ...[
        "-days",
        "365",
        "-subj",
        `/CN=${name}`,
        "-keyout",
        file(`${name}.key`),
        "-out",
        file(`${name}.crt`),
      ],
      ...flags,
    ]);
  writeAuditPolicy(directory);
  await certificate("ca");
  await certificate(
    "api",
    ...["-CA", file("ca.crt"), "-CAkey", file("ca.key"), "-addext", "basicConstraints=CA:FALSE"],
    ...["-addext", `subjectAltName=DNS:localhost,${addresses.map((each) => `IP:${each}`)}`],
  );
  const token = crypto.randomUUID();
  writeFileSync(file("tokens.csv"), `${token},admin,admin,system:masters\n`, { mode: 0o600 });
  const cluster = {
    server: `https://${hostOf(address)}:${ports.api}`,
    "certificate-authority": file("ca.crt"),
  };
  const kubeconfig = {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "test", cluster }],
    users: [{ name: "admin", user: { token } }],
    contexts: [{ name: "test", context: { cluster: "test", user: "admin" } }],
    "current-context": "test",
  };
  writeFileSync(file("kubeconfig"), JSON.stringify(kubeconfig), { mode: 0o600 });
}

/** With these flags the API server enforces `baseline` in every namespace without a label, as on Talos. */
export function baselineFlags(directory: string, exempt = ["kube-system"]): Record<string, string> {
  const configuration = {
    apiVersion: "pod-security.admission.config.k8s.io/v1",
    kind: "PodSecurityConfiguration",
    defaults: { enforce: "baseline" },
    exemptions: { namespaces: exempt },
  };
  const file = join(directory, "admission.json");
  const plugins = [{ name: "PodSecurity", configuration }];
  writeFileSync(
    file,
    JSON.stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "AdmissionConfiguration", plugins }),
  );
  return { "admission-control-config-file": file };
}

export function commandOf(
  part: ControlPlanePart,
  { directory, address, families = dualStack, ports, apiFlags }: ControlPlaneLayout,
  otherFlags: Readonly<Record<string, string | number | boolean>> = {},
): string[] {
  const file = (name: string): string => join(directory, name);
  const etcdUrl = `http://127.0.0.1:${ports.etcd}`;
  const client = { kubeconfig: file("kubeconfig"), "leader-elect": false, "secure-port": 0 };
  const flags = {
    etcd: {
      "data-dir": file("etcd"),
      "listen-client-urls": etcdUrl,
      "advertise-client-urls": etcdUrl,
      "listen-peer-urls": `http://127.0.0.1:${ports.etcdPeer}`,
      "unsafe-no-fsync": true,
    },
    "kube-apiserver": {
      "etcd-servers": etcdUrl,
      "bind-address": address,
      "advertise-address": address,
      "secure-port": ports.api,
      // Endpoints must not be on loopback.
      "endpoint-reconciler-type": address === "127.0.0.1" ? "none" : "lease",
      "tls-cert-file": file("api.crt"),
      "tls-private-key-file": file("api.key"),
      "token-auth-file": file("tokens.csv"),
      "authorization-mode": "RBAC",
      "allow-privileged": true,
      "service-cluster-ip-range": inFamilies(serviceNetwork, families).join(),
      "service-account-issuer": "https://kubernetes.default.svc",
      "service-account-key-file": file("api.crt"),
      "service-account-signing-key-file": file("api.key"),
      "kubelet-preferred-address-types": "InternalIP",
      // It calls webhooks at their endpoints, so its machine needs no kube-proxy.
      "enable-aggregator-routing": true,
      ...auditFlags(directory),
      ...apiFlags,
    },
    "kube-controller-manager": {
      ...client,
      "root-ca-file": file("ca.crt"),
      "kube-api-qps": 200,
      "flex-volume-plugin-dir": file("volume-plugins"),
    },
    "kube-scheduler": client,
  }[part];
  const words = Object.entries({ ...flags, ...otherFlags }).map(([name, value]) => `--${name}=${value}`);
  return [condaProgram(part) ?? part, ...words];
}

/** For kubectl on a busy machine. */
const timeoutMs = 120_000;

/** A real etcd and kube-apiserver on loopback, without nodes. Needs no root, and ends with this process. */
export class ControlPlane implements AsyncDisposable {
  readonly #running = new Map<ControlPlanePart, SharedProcess>();
  /** Checked at the end. */
  readonly audit: AuditLog;

  private constructor(readonly layout: ControlPlaneLayout) {
    this.audit = new AuditLog(layout.directory);
  }

  /** The reason to skip, if there is one. */
  static missing(): string | undefined {
    return missingPrograms("etcd", "kube-apiserver");
  }

  /** `prepare` may change the files in the directory before anything starts. */
  static async start(
    prepare?: (layout: ControlPlaneLayout) => Promise<unknown>,
    apiFlags?: ControlPlaneLayout["apiFlags"],
  ): Promise<ControlPlane> {
    const layout = {
      directory: temporaryDirectory("control"),
      address: "127.0.0.1",
      ports: freePorts(),
      apiFlags,
    };
    await writeFiles(layout);
    await prepare?.(layout);
    const plane = new ControlPlane(layout);
    await plane.startPart("etcd");
    await plane.startPart("kube-apiserver");
    return plane;
  }

  get kubeconfig(): string {
    return join(this.layout.directory, "kubeconfig");
  }

  get env(): Record<string, string> {
    return { KUBECONFIG: this.kubeconfig, HOME: this.layout.directory };
  }

  kubectl(...args: string[]): Promise<string> {
    return must(["kubectl", ...args], { env: this.env, timeoutMs });
  }

  /** For commands that read a manifest or are expected to fail. */
  tryKubectl(args: string[], input = ""): Promise<Finished> {
    return run(["kubectl", ...args], { env: this.env, timeoutMs, input });
  }

  apply(manifest: string): Promise<string> {
    return must(["kubectl", "apply", "-f", "-"], { env: this.env, timeoutMs, input: manifest });
  }

  async startPart(part: ControlPlanePart): Promise<void> {
    const logFile = join(this.layout.directory, `${part}.log`);
    const log = openSync(logFile, "a");
    this.#running.set(part, spawnShared(commandOf(part, this.layout), { stdio: ["ignore", "ignore", log] }));
    if (part !== "kube-apiserver") return;
    await eventually(
      `${part} is ready (${logFile})`,
      () => this.kubectl("get", "--raw=/readyz"),
      120_000,
      500,
    );
  }

  async stopPart(part: ControlPlanePart): Promise<void> {
    const child = this.#running.get(part);
    child?.kill("SIGKILL");
    await child?.exited;
    this.#running.delete(part);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const part of [...this.#running.keys()]) await this.stopPart(part);
    await this.audit.check().finally(() => rmSync(this.layout.directory, { recursive: true, force: true }));
  }
}

export function freePorts(): ControlPlaneLayout["ports"] {
  const listen = () => Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
  using api = listen();
  using etcd = listen();
  using etcdPeer = listen();
  return { api: api.port, etcd: etcd.port, etcdPeer: etcdPeer.port };
}
