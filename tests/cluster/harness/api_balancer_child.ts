/** `CA_FILE PORT ADDRESS SERVER…`: forwards each connection to the last of the API servers that is ready. Faults mostly hit the first. */
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { hostOf } from "./plan.ts";

const [caFile, port, address, ...servers] = process.argv.slice(2);
const checkEveryMs = 500;
const readyWithinMs = 1_500;
/** It stays while no server is ready, as when etcd elects a leader. */
let chosen = servers.at(-1);

createServer({ noDelay: true }, (client) => {
  const server = connect({ host: chosen, port: Number(port), noDelay: true });
  pipeline(client, server, client, () => {});
}).listen(Number(port), address);

while (servers.length > 1) {
  for (const server of servers.toReversed())
    if (await isReady(server)) {
      chosen = server;
      break;
    }
  await Bun.sleep(checkEveryMs);
}

function isReady(server: string): Promise<boolean> {
  const options = { tls: { ca: Bun.file(caFile) }, proxy: false, signal: AbortSignal.timeout(readyWithinMs) };
  return fetch(`https://${hostOf(server)}:${port}/readyz`, options)
    .then(async (response) => (await response.text()) === "ok")
    .catch(() => false);
}
