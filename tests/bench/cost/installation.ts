import { openSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { memoryRecommendedMi } from "#core/cluster/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import { writeKubeconfig } from "#sandbox/api_server/mod.ts";
import { compileProgram } from "#tools/image/build.ts";
import { runtimeEnvironment } from "../../../k8s/image/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { LineProcess } from "../../support/line_process.ts";
import { temporaryDirectory } from "../../support/temporary.ts";
import { ownNamespace } from "../cluster.ts";
import { cleanUpOnSignal } from "../ending.ts";
import { Lan } from "../failover/lan.ts";
import type { ApiQuestion } from "./api_child.ts";
import type { BareOptions } from "./bare_child.ts";
import { Container, type ContainerMemory, copyUncached } from "./container.ts";
import { compiledMiBOf, type Usage, usageOf } from "./usage.ts";

export const nodes = ["node1", "node2", "node3"] as const;
/** The two last are references: a Bun process that only watches, and the API server. */
export type Process = "controller" | (typeof nodes)[number] | "bare" | "api";
export type Requests = Readonly<Record<string, number>>;

type Part = "controller" | "speaker";
type Api = Pick<BareOptions, "server" | "ca">;

interface InstallationOptions {
  /** The names of the nodes, if they are not the three {@link nodes}. */
  readonly nodes?: readonly string[];
  /** More variables for all processes. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Whether each part runs in a {@link Container} with the recommended memory limit. */
  readonly hasLimits?: boolean;
}

/** What the processes have used up to one moment. */
export interface Reading {
  readonly atMs: number;
  readonly usage: Readonly<Record<Process, Usage>>;
  readonly requests: Requests;
}

/** The manifests ask for three probes in ten seconds. */
const probeEveryMs = 3_333;
/** As the ServiceMonitors of most clusters do. */
const scrapeEveryMs = 30_000;

/** A controller and three speakers as the image runs them, with the manifests' rights and probes and a scrape, each in a namespace. */
export class Installation {
  readonly #directory = temporaryDirectory("cost");
  readonly #nodes: readonly Process[];
  readonly #lan: Lan;
  readonly #api: LineProcess;
  readonly #children = new Map<Process, Bun.Subprocess>();
  readonly #containers = new Map<Process, Container>();
  readonly #probes = setInterval(() => void this.#areReady(), probeEveryMs);
  readonly #scrapes = setInterval(() => void this.#allAnswer("/metrics"), scrapeEveryMs);
  readonly #stopListening: () => void = cleanUpOnSignal(() => this.stop());

  constructor(private readonly options: InstallationOptions = {}) {
    this.#nodes = (options.nodes ?? nodes) as readonly Process[];
    this.#lan = new Lan([...this.#nodes, "controller", "bare"], false);
    this.#api = new LineProcess(this.#lan.namespace("api"), join(import.meta.dir, "api_child.ts"));
  }

  get lan(): Lan {
    return this.#lan;
  }

  /** `program`: another build to measure. Without it, these sources are compiled. */
  async start(program?: string): Promise<void> {
    const metallb = program ?? (await compileProgram(this.#directory));
    const api = await this.#startApi();
    await this.#startPart("controller", "controller", metallb, []);
    for (const node of this.#nodes) {
      await this.#startPart("speaker", node, metallb, [
        ...["--node-name", node],
        ...["--ml-bindaddr", this.#lan.reached(node), "--ml-secret-key-path", this.#directory],
      ]);
    }
    await this.#startBare(["bare"], api);
  }

  /** The reference: bare_child.ts in place of each part. */
  async startReference(): Promise<void> {
    await this.#startBare(["controller", ...nodes, "bare"], await this.#startApi());
  }

  async #startPart(part: Part, station: Process, program: string, flags: string[]): Promise<void> {
    const allFlags = [...this.#arguments(part, station), ...flags];
    if (!this.options.hasLimits) return this.#spawn(station, [program, ...allFlags]);
    const copy = this.#file(`${station}.program`);
    await copyUncached(program, copy);
    this.#containers.set(station, new Container(station, memoryRecommendedMi[part]));
    this.#spawn(station, [copy, ...allFlags]);
  }

  async #startBare(stations: readonly Process[], api: Api): Promise<void> {
    for (const station of stations) {
      const unix = this.#file(`${station}.sock`);
      const options: BareOptions = { ...api, unix, namespace: ownNamespace, nodes, station };
      this.#spawn(station, [
        process.execPath,
        join(import.meta.dir, "bare_child.ts"),
        JSON.stringify(options),
      ]);
    }
    await eventually(
      "all parts are ready",
      () => this.#areReady(),
      20_000 * Math.max(3, this.#nodes.length),
      250,
    );
  }

  /** Resolves when each is announced, and its ServiceL2Status is written. */
  async createServices(count: number, perSecond: number): Promise<void> {
    const written = async (): Promise<number> =>
      (await this.#ask<Requests>({ do: "requests" }))["PATCH servicel2statuses/status"] ?? 0;
    const before = await written();
    await this.#ask({ do: "services", count, perSecond });
    await eventually(
      `${count} Services are announced`,
      async () => (await written()) >= before + count,
      600_000,
      500,
    );
  }

  /** Creates the objects, or merges them into those that exist. */
  async put(objects: readonly KubeObject[]): Promise<void> {
    for (const object of objects) await this.#ask({ do: "put", object });
  }

  async metrics(station: Process): Promise<string> {
    return (await fetch("http://pod/metrics", { unix: this.#file(`${station}.sock`) })).text();
  }

  async deleteServices(): Promise<void> {
    await this.#ask({ do: "delete" });
  }

  async silence(node: Process, forMs: number): Promise<void> {
    this.#lan.cut(node);
    await Bun.sleep(forMs);
    this.#lan.heal(node);
  }

  /** The process must have loaded heap_probe.js. */
  async liveHeap(station: Process): Promise<{ objects: number; allocated: number }> {
    const answers = async () =>
      (await Bun.file(this.#file(`${station}.log`)).text()).match(/^\{"objects.*/gm) ?? [];
    const { length } = await answers();
    this.#children.get(station).kill("SIGURG");
    return JSON.parse(
      await eventually(
        `${station} has collected its garbage`,
        async () => (await answers())[length] ?? false,
        60_000,
        500,
      ),
    );
  }

  /** The process must have loaded heap_probe.js. It answers the second signal when it has written the file. */
  async writeHeapSnapshot(station: Process): Promise<void> {
    this.#children.get(station).kill("SIGWINCH");
    await Bun.sleep(1_000);
    await this.liveHeap(station);
  }

  /** The installation must have limits. */
  memory(station: Process): ContainerMemory {
    const { exitCode, signalCode } = this.#children.get(station);
    if (exitCode !== null || signalCode)
      throw new Error(`${station} has ended with ${signalCode ?? exitCode}`);
    return this.#containers.get(station).memory();
  }

  compiledMiB(station: Process): number {
    return compiledMiBOf(this.#children.get(station).pid);
  }

  async read(): Promise<Reading> {
    const requests = await this.#ask<Requests>({ do: "requests" });
    const processes = [...this.#children, ["api", this.#api] as const];
    const usage = Object.fromEntries(processes.map(([name, { pid }]) => [name, usageOf(pid)]));
    return { atMs: performance.now(), requests, usage: usage as Reading["usage"] };
  }

  async stop(): Promise<void> {
    clearInterval(this.#probes);
    clearInterval(this.#scrapes);
    for (const child of this.#children.values()) child.kill("SIGKILL");
    const ended = this.#api.end();
    this.#lan.remove();
    rmSync(this.#directory, { recursive: true, force: true });
    await ended;
    for (const container of this.#containers.values()) await container.remove();
    this.#stopListening();
  }

  async #startApi(): Promise<Api> {
    const secretKey = crypto.getRandomValues(new Uint8Array(16)).toBase64();
    writeFileSync(this.#file("secretkey"), secretKey);
    const {
      url: server,
      ca: caPem,
      speakerToken,
    } = await this.#ask<{ url: string; ca: string; speakerToken: string }>({
      do: "begin",
      listen: this.#lan.reached("api"),
      nodes: this.#nodes.map((name) => ({ name, address: this.#lan.reached(name) })),
      secretKey,
    });
    writeFileSync(this.#file("speaker-token"), speakerToken);
    for (const token of ["controller", "speaker"])
      writeFileSync(this.#file(`${token}.kubeconfig`), writeKubeconfig({ server, caPem, token }));
    return { server, ca: caPem };
  }

  #arguments(part: Part, station: Process): string[] {
    return [
      ...[part, "--kubeconfig", this.#file(`${part}.kubeconfig`), "--namespace", ownNamespace],
      ...["--pod-name", `${part}-${station}`, "--unix-socket", this.#file(`${station}.sock`)],
    ];
  }

  #spawn(station: Process, command: string[]): void {
    const inNamespace = this.#lan.command(station, ...command);
    const child = Bun.spawn(this.#containers.get(station)?.command(...inNamespace) ?? inNamespace, {
      stdio: ["ignore", openSync(this.#file(`${station}.log`), "a"), "inherit"],
      // An older build ignores a variable that it does not know, but not a flag.
      env: {
        METALLB_SPEAKER_TOKEN_FILE: this.#file("speaker-token"),
        ...runtimeEnvironment,
        ...this.options.environment,
        ...process.env,
      },
    });
    this.#children.set(station, child);
  }

  #areReady(): Promise<boolean> {
    return this.#allAnswer("/readyz");
  }

  async #allAnswer(path: string): Promise<boolean> {
    const probe = (station: Process): Promise<boolean> =>
      fetch(`http://pod${path}`, { unix: this.#file(`${station}.sock`), keepalive: false }).then(
        (response) =>
          response.bytes().then(
            () => response.ok,
            () => false,
          ),
        () => false,
      );
    return (await Promise.all([...this.#children.keys()].map(probe))).every(Boolean);
  }

  #ask<Answer>(question: ApiQuestion): Promise<Answer> {
    return this.#api.ask(question) as Promise<Answer>;
  }

  #file(name: string): string {
    return join(this.#directory, name);
  }
}
