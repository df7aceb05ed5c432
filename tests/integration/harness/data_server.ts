/** The sandbox's API on the data file of the first argument, a process that tests kill. Prints its port. */
import { createApiServer, DataFile } from "#sandbox/api_server/mod.ts";

const api = createApiServer({ now: Date.now, dataFile: DataFile.open(process.argv[2] ?? "") });
api.addToken("t", { username: "admin", groups: ["system:masters"] });
const server = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: (request) => api.fetch(request) });
console.log(server.port);
