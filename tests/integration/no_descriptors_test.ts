import { expect, test } from "bun:test";
import { join } from "node:path";

/** This script runs in a separate process, because it uses up all of its file descriptors. */
const script = `
  import { openSync } from "node:fs";
  import { networkInterfaces } from "node:os";
  import { interfaceAddresses } from "./speaker/bgp/next_hops.ts";
  import { kernelTables } from "./speaker/kernel/tables.ts";

  const read = () => [interfaceAddresses().length, kernelTables.isConnected({ family: "ipv4", value: 0x7f000002n })];
  const before = read();
  try { for (;;) openSync("/dev/null"); } catch {}
  let fails = false;
  try { networkInterfaces(); } catch { fails = true; }
  console.log(JSON.stringify({ fails, before, after: read() }));
`;

test.skipIf(process.platform !== "linux")(
  "BGP and BFD keep the node's addresses while the process has no free descriptor",
  async () => {
    const child = Bun.spawn(
      ["sh", "-c", 'ulimit -n 256 && exec "$0" --eval "$1"', process.execPath, script],
      {
        cwd: join(import.meta.dir, "../.."),
      },
    );
    const { fails, before, after } = await child.stdout.json();
    expect(fails).toBeTrue();
    expect(before).toEqual([expect.any(Number), true]);
    expect(after).toEqual(before);
  },
);
