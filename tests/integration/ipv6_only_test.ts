/** Controller and speaker on nodes that have no IPv4 address, as the manifests start and probe them. */

import { afterAll, beforeAll, describe, test } from "bun:test";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { writeKubeconfig } from "#sandbox/api_server/mod.ts";
import { eventually } from "../support/eventually.ts";
import { type SharedProcess, spawnShared } from "../support/shared_process.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { manifestContainer, probeUrl } from "./harness/manifest.ts";
import { cannotRun, NetnsPair } from "./harness/netns_pair.ts";

const lacking = cannotRun("curl");
const root = join(import.meta.dir, "..", "..");
const addresses = { speaker: "fd00::1", controller: "fd00::2" } as const;
type Part = keyof typeof addresses;
const waitMs = 60_000;

describe.skipIf(lacking !== undefined)(`an IPv6 cluster${lacking ? ` (${lacking})` : ""}`, () => {
  let lan: NetnsPair;
  let directory: string;
  let token: string;
  const children: SharedProcess[] = [];

  function start(part: Part, command: string[]): SharedProcess<"pipe", "pipe", "inherit"> {
    const child = spawnShared(["ip", "netns", "exec", namespaceOf(part), process.execPath, ...command], {
      stdin: "pipe",
      stdout: "pipe",
      stderr: "inherit",
    });
    children.push(child);
    return child;
  }

  const namespaceOf = (part: Part) => (part === "speaker" ? lan.speaker : lan.router);

  /** The answer that a client in the network of `from` gets: status and body. */
  async function get(from: Part, url: string): Promise<string> {
    const header = `Authorization: Bearer ${token}`;
    const options = ["-gsk", "--max-time", "5", "-H", header, "-w", "%{http_code}"];
    const curl = Bun.spawn(["ip", "netns", "exec", namespaceOf(from), "curl", ...options, url]);
    return new Response(curl.stdout).text();
  }

  beforeAll(async () => {
    directory = temporaryDirectory("ipv6");
    lan = new NetnsPair("ipv6", [`${addresses.speaker}/64`], [`${addresses.controller}/64`]);
    const held = {
      listen: addresses.controller,
      nodes: [{ name: "node1", address: addresses.speaker }],
      addresses: ["fd00::100"],
      interfaces: [],
      secretKey: "",
    };
    const api = start("controller", [
      join(root, "tests", "bench", "failover", "api_server.ts"),
      JSON.stringify(held),
    ]);
    const { value } = await api.stdout.getReader().read();
    const { url, ca, token: given, speakerToken } = JSON.parse(new TextDecoder().decode(value));
    token = given;
    const kubeconfig = join(directory, "kubeconfig");
    await Bun.write(kubeconfig, writeKubeconfig({ server: url, caPem: ca, token }));
    await Bun.write(join(directory, "speaker-token"), speakerToken);
    const own: Record<Part, string[]> = {
      controller: ["--speaker-token-file", join(directory, "speaker-token")],
      speaker: ["--node-name", "node1", "--ml-bindaddr", addresses.speaker],
    };
    for (const part of ["controller", "speaker"] as const) {
      const { command, args } = await manifestContainer(part);
      const common = ["--kubeconfig", kubeconfig, "--namespace", "metallb-system"];
      const child = start(part, [
        join(root, "main.ts"),
        ...command.slice(1),
        ...args,
        ...common,
        ...own[part],
      ]);
      void new Response(child.stdout).text();
    }
  }, 60_000);

  afterAll(async () => {
    for (const child of children.reverse()) {
      child.kill("SIGKILL");
      await child.exited;
    }
    lan?.remove();
    if (directory) rmSync(directory, { recursive: true, force: true });
  });

  test.each([
    ["controller", "speaker"],
    ["speaker", "speaker"],
  ] as const)(
    "the probes of the %s are answered",
    async (part, kubelet) => {
      const container = await manifestContainer(part);
      for (const probe of [container.livenessProbe, container.readinessProbe]) {
        const url = probeUrl(container, probe, addresses[part]);
        await eventually(`${url} answers`, async () => (await get(kubelet, url)) === "ok200", waitMs, 100);
      }
    },
    2 * waitMs + 5_000,
  );

  test(
    "console, metrics and webhooks are served",
    async () => {
      for (const [from, url, answer] of [
        ["speaker", "http://[fd00::2]:7472/services", /200$/],
        ["speaker", "http://[fd00::2]:7472/metrics", /metallb_build_info/],
        ["controller", "http://[fd00::1]:7472/metrics", /metallb_build_info/],
      ] as const)
        await eventually(`${url} answers`, async () => answer.test(await get(from, url)), waitMs, 100);
      const webhook = "https://[fd00::2]:9443/convert";
      await eventually(
        "a webhook answers",
        async () => !(await get("speaker", webhook)).endsWith("000"),
        waitMs,
        100,
      );
    },
    waitMs + 5_000,
  );

  test(
    "the controller reads the speaker's state",
    async () => {
      const url = "http://[fd00::2]:7472/api/v1/speakers";
      const isRead = async () => /"node":"node1".*"answers":true/.test(await get("speaker", url));
      await eventually("the speaker answers", isRead, waitMs, 200).catch(async (error) => {
        throw new Error(`${error}\n${await get("speaker", url)}`);
      });
    },
    waitMs + 5_000,
  );
});
