import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { runtimeEnvironment } from "#k8s/image/mod.ts";
import { writeKubeconfig } from "#sandbox/api_server/mod.ts";
import { nthAddress } from "../../../bench/examples.ts";
import type { Held } from "../../../bench/failover/api_server.ts";
import { metallbCommand } from "../../../program.ts";
import { eventually } from "../../../support/eventually.ts";
import { LineProcess } from "../../../support/line_process.ts";
import { type SharedProcess, spawnShared } from "../../../support/shared_process.ts";
import { temporaryDirectory } from "../../../support/temporary.ts";
import { Bird } from "../bird.ts";
import { L2Client } from "../l2_client.ts";
import { L2Lan } from "../l2_lan.ts";
import { strangerAS } from "./flood.ts";
import type { FloodName, StrangerCommand } from "./stranger.ts";

const root = `${import.meta.dir}/../../../..`;
const nodes = ["node1", "node2"];
const secretKey = "0123456789abcdef";
const services = 32;
/** More than a speaker keeps complaints about. */
const strangerAddresses = Array.from({ length: 100 }, (_, index) => nthAddress("10.77.0.100", index));

/**
 * Two real speakers on a LAN of namespaces that reaches nothing else. node1 has BGP with BIRD (a KEEPALIVE each second)
 * and BFD (100 ms); both sessions end after 20 s of silence. The station `stranger` floods node1.
 */
export class FloodLab {
  readonly lan = new L2Lan([...nodes, "router", "client", "stranger"]);
  readonly client = new L2Client(this.lan, "client");
  readonly #directory = temporaryDirectory("flood");
  readonly #children = new Map<string, SharedProcess>();
  #bird: Bird | undefined;
  /** Addresses that node1 answers for; floods use the first. */
  owned: string[] = [];

  async start(): Promise<void> {
    const input = strangerAddresses.map((address) => `addr add ${address}/24 dev eth0\n`).join("");
    execFileSync("ip", ["-n", this.lan.namespace("stranger"), "-batch", "-"], { input });
    this.#bird = await Bird.start(this.lan.namespace("router"), this.#birdConfiguration());
    await this.#startApi();
    writeFileSync(`${this.#directory}/secretkey`, secretKey);
    for (const node of nodes) this.#startSpeaker(node);
    const isReady = async () => {
      const [own = [], other = []] = await Promise.all(nodes.map((node) => this.#announced(node)));
      this.owned = own;
      const isShared = own.length > 1 && other.length > 0 && own.length + other.length === services;
      return isShared && (await this.read("bfd_session_up", "bgp_session_up")).every((value) => value === 1);
    };
    await eventually("both speakers announce", isReady, 150_000, 200);
  }

  /** Runs `meanwhile` during a flood; its argument tells how much was sent. */
  async during<Result>(
    name: FloodName,
    meanwhile: (sent: () => Promise<number>) => Promise<Result>,
  ): Promise<Result> {
    const stranger = new LineProcess(this.lan.namespace("stranger"), `${import.meta.dir}/stranger.ts`);
    const ask = (command: StrangerCommand) => stranger.ask(command) as Promise<number>;
    try {
      await ask({
        name,
        target: { node: this.lan.address("node1"), owned: this.owned[0] ?? "", sources: strangerAddresses },
      });
      return await meanwhile(() => ask("look"));
    } finally {
      await stranger.end();
    }
  }

  /** The process ID of node1's speaker. `descriptors` and `log` describe the same speaker. */
  get pid(): number {
    return this.#children.get("node1")?.pid ?? Number.NaN;
  }

  get descriptors(): number {
    return readdirSync(`/proc/${this.pid}/fd`).length;
  }

  get log(): string[] {
    return readFileSync(`${this.#directory}/node1.log`, "utf8").trim().split("\n");
  }

  /** Metrics of node1's sessions with BIRD, by their names after `metallb_`. */
  read(...names: string[]): Promise<number[]> {
    return this.#read(this.lan.address("router"), names);
  }

  readOfStranger(...names: string[]): Promise<number[]> {
    return this.#read(strangerAddresses[0] ?? "", names);
  }

  async remove(): Promise<void> {
    for (const child of this.#children.values()) child.kill("SIGKILL");
    await Promise.all([
      this.client.end(),
      this.#bird?.end(),
      ...this.#children.values().map(({ exited }) => exited),
    ]);
    this.lan.remove();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #read(peer: string, names: readonly string[]): Promise<number[]> {
    const lines = (await this.#metrics("node1")).filter((line) => line.includes(`peer="${peer}`));
    return names.map((name) =>
      Number(
        lines
          .find((line) => line.startsWith(`metallb_${name}{`))
          ?.split(" ")
          .at(-1),
      ),
    );
  }

  async #announced(node: string): Promise<string[]> {
    const lines = (await this.#metrics(node)).filter((line) =>
      /^metallb_speaker_announced\{.*"layer2"/.test(line),
    );
    return lines.flatMap((line) => /ip="([^"]+)"/.exec(line)?.[1] ?? []);
  }

  /** Empty if the speaker does not answer. */
  async #metrics(node: string): Promise<string[]> {
    const request = { unix: `${this.#directory}/${node}.sock`, signal: AbortSignal.timeout(10_000) };
    const text = await fetch("http://localhost/metrics", request).then(
      (response) => response.text(),
      () => "",
    );
    return text.split("\n");
  }

  #birdConfiguration(): string {
    return `router id ${this.lan.address("router")};
      protocol device {}
      protocol bfd { interface "eth0" { interval 100 ms; multiplier 200; }; }
      protocol bgp {
        local as 65003; neighbor ${this.lan.address("node1")} as 65100; passive on; bfd on;
        ipv4 { import all; export none; };
      }`;
  }

  async #startApi(): Promise<void> {
    const held: Held = {
      listen: this.lan.address("client"),
      nodes: nodes.map((name) => ({ name, address: this.lan.address(name) })),
      addresses: Array.from({ length: services }, (_, index) => nthAddress("10.77.0.200", index)),
      interfaces: [],
      secretKey,
    };
    const program = [process.execPath, `${root}/tests/bench/failover/api_server.ts`, JSON.stringify(held)];
    const api = spawnShared(this.lan.command("client", ...program), { stdin: "pipe", stderr: "inherit" });
    this.#children.set("api", api);
    const { url, ca, token } = JSON.parse(
      new TextDecoder().decode((await api.stdout.getReader().read()).value),
    );
    writeFileSync(`${this.#directory}/kubeconfig`, writeKubeconfig({ server: url, caPem: ca, token }));
    const kubectl = [
      "kubectl",
      "--kubeconfig",
      `${this.#directory}/kubeconfig`,
      "--cache-dir",
      this.#directory,
    ];
    const create = this.lan.command(
      "client",
      ...kubectl,
      "create",
      "-n",
      "metallb-system",
      "--validate=false",
      "-f",
      "-",
    );
    execFileSync("ip", create.slice(1), { input: this.#bgpObjects() });
  }

  #bgpObjects(): string {
    const common = "myASN: 65100, nodeSelectors: [{ matchLabels: { kubernetes.io/hostname: node1 } }]";
    return `---
{ apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: { name: all }, spec: {} }
---
{ apiVersion: metallb.io/v1beta1, kind: BFDProfile, metadata: { name: patient },
  spec: { receiveInterval: 100, transmitInterval: 100, detectMultiplier: 200 } }
---
{ apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: { name: router },
  spec: { ${common}, peerASN: 65003, peerAddress: ${this.lan.address("router")},
    holdTime: 20s, keepaliveTime: 1s, bfdProfile: patient } }
---
{ apiVersion: metallb.io/v1beta2, kind: BGPPeer,
  metadata: { name: stranger, annotations: { metallb.io/connection-mode: passive } },
  spec: { ${common}, peerASN: ${strangerAS}, peerAddress: ${strangerAddresses[0]} } }`;
  }

  #startSpeaker(node: string): void {
    const [address, directory] = [this.lan.address(node), this.#directory];
    const flags = [
      ...[`--kubeconfig=${directory}/kubeconfig`, "--namespace=metallb-system"],
      ...[`--node-name=${node}`, `--pod-name=speaker-${node}`],
      ...[`--ml-bindaddr=${address}`, `--ml-secret-key-path=${directory}`],
      ...[`--host=${address}`, "--port=7472", `--unix-socket=${directory}/${node}.sock`],
    ];
    const command = this.lan.command(node, ...metallbCommand, "speaker", ...flags);
    const env = { ...process.env, ...runtimeEnvironment };
    this.#children.set(
      node,
      spawnShared(command, { env, stdout: Bun.file(`${directory}/${node}.log`), stderr: "inherit" }),
    );
  }
}
