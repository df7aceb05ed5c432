import { runController } from "#controller/mod.ts";
import { defaultSpeakerTokenFile } from "#controller/options.ts";
import { netAdmin } from "#core/speaker/testing/mod.ts";
import { serviceAccountDirectory } from "#k8s/credentials.ts";
import { defaultLeaseMs } from "#k8s/lease/mod.ts";
import { resources } from "#k8s/mod.ts";
import { runSpeaker } from "#speaker/mod.ts";
import { kernelOf } from "../os/kernel.ts";
// Loaded during a run, its modules would use up random numbers in the first run only.
import "#speaker/data_plane/worker.ts";
import { ownNamespace } from "../../objects.ts";
import type { Host } from "../os/lan.ts";
import { Process } from "../os/process.ts";
import type { Api } from "./api.ts";

const ports = { speaker: 7472, controller: 8080 };
const secretKeyPath = "/etc/ml_secret_key";
/** After SIGTERM, the time until SIGKILL. */
const terminationGraceMs = 5_000;

/** A controller or speaker, with the kubelet's part: it starts and stops the process and keeps the Pod object. */
export class Pod {
  /** Changes when the Pod is replaced. */
  name = "";
  process: Process | undefined;
  marksDeadPods: boolean | undefined;
  drainsOnCordon: true | undefined;
  /** This is false for a controller whose manifest lacks the projected token. */
  hasSpeakerToken = true;
  #running: Promise<{ stop(): Promise<void> }> | undefined;
  #generation = 0;
  #exists = false;

  constructor(
    readonly component: "controller" | "speaker",
    readonly host: Host,
    readonly api: Api,
  ) {}

  get url(): string {
    return `http://${this.host.address}:${ports[this.component]}`;
  }

  /** Starts the container, in a new Pod if the last one was deleted. */
  async start(): Promise<void> {
    if (!this.#exists) await this.#create();
    const process = processWithToken(this.name, this.host, this.name);
    process.files.set(`${secretKeyPath}/secretkey`, "the simulator's secret");
    if (this.component === "controller" && this.hasSpeakerToken)
      process.files.set(defaultSpeakerTokenFile, this.api.speakerToken);
    process.main.after(0, () => {
      this.#running = this.#run();
    });
    this.process = process;
    await this.setReady(true);
  }

  /** SIGTERM; resolves when the process has ended. */
  async terminate(): Promise<void> {
    const ended = Promise.withResolvers<void>();
    this.process?.main.after(0, async () => {
      await (await this.#running)?.stop();
      this.host.lan.kernel.after(0, ended.resolve);
    });
    await Promise.race([ended.promise, Bun.sleep(terminationGraceMs)]);
    this.process?.kill();
  }

  async setReady(isReady: boolean): Promise<void> {
    const conditions = [{ type: "Ready", status: isReady ? "True" : "False" }];
    const target = { name: this.name, namespace: ownNamespace, subresource: "status" } as const;
    const status = { phase: "Running", podIP: this.host.address, conditions };
    await this.api.server.client.patch(resources.pods, target, "merge", { status });
  }

  /** Deletes the Pod as Kubernetes does: it marks the object, sends SIGTERM, and removes the object when the process has ended. */
  async remove(): Promise<void> {
    await this.api.server.client.remove(resources.pods, this.name, ownNamespace);
    await this.terminate();
    this.#exists = false;
    await this.api.server.client.remove(resources.pods, this.name, ownNamespace, { gracePeriodSeconds: 0 });
  }

  /** The object was deleted with its Node, so the next start creates another. */
  forget(): void {
    this.#exists = false;
  }

  async #create(): Promise<void> {
    const { component, host } = this;
    const { server } = this.api;
    this.#exists = true;
    this.name = `${component}-${host.name}-${++this.#generation}`;
    server.addToken(this.name, {
      username: `system:serviceaccount:${ownNamespace}:${component}`,
      groups: [],
    });
    await server.client.create(resources.pods, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: this.name, namespace: ownNamespace, labels: { app: "metallb", component } },
      spec: { nodeName: host.name, containers: [{ name: component, image: "metallb" }] },
    });
  }

  #run(): Promise<{ stop(): Promise<void> }> {
    const { name: nodeName, address, lan } = this.host;
    const common = {
      ...{ namespace: ownNamespace, podName: this.name, port: ports[this.component] },
      ...{ loadBalancerClass: "", version: "simulated" },
      logLevel: lan.scheduler.isTracing ? "info" : "error",
    } as const;
    if (this.component === "controller")
      return runController({
        ...common,
        hostname: address,
        marksDeadPods: this.marksDeadPods,
        leaderElection: { leaseMs: defaultLeaseMs },
      });
    return runSpeaker(
      {
        ...{ ...common, nodeName, host: address, ignoreExcludeLabel: false, recordOnly: false },
        ...{ memberlistAddress: address, memberlistPort: 7946, secretKeyPath },
        ...{ checksDelivery: true, standInMs: 60_000 },
        takeoverDelayMs: this.host.takeoverDelayMs,
        netAdmin: this.host.hasNetAdmin ? { ...netAdmin, drainsOnCordon: this.drainsOnCordon } : undefined,
      },
      { openKernel: () => kernelOf(this.host) },
    );
  }
}

/** A process with a service account. */
export function processWithToken(name: string, host: Host, token: string): Process {
  const process = new Process(name, host);
  process.files.set(`${serviceAccountDirectory}/token`, token);
  process.files.set(`${serviceAccountDirectory}/ca.crt`, "");
  return process;
}
