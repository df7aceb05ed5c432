/** The BIRD that is the sandbox's router. */
import { readFileSync, writeFileSync } from "node:fs";
import type { TestCluster } from "./cluster.ts";

export function birdFile({ stateDirectory }: TestCluster, name: string): string {
  const [found] = [...new Bun.Glob(`**/${name}`).scanSync(stateDirectory)];
  if (!found) throw new Error(`The sandbox has no ${name}`);
  return `${stateDirectory}/${found}`;
}

export async function birdc(cluster: TestCluster, ...command: string[]): Promise<string> {
  const socket = `${cluster.stateDirectory}/sockets/bird.sock`;
  return (await cluster.exec("router", ["birdc", "-s", socket, ...command])).stdout;
}

export async function enableBfd(cluster: TestCluster): Promise<void> {
  const file = birdFile(cluster, "bird.conf");
  const bfd =
    'protocol bfd { interface "*" { interval 100 ms; multiplier 5; }; }\nprotocol bgp speakers {\n  bfd on;';
  writeFileSync(file, readFileSync(file, "utf8").replace("protocol bgp speakers {", bfd));
  await birdc(cluster, "configure");
}
