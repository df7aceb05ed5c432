/** What `--services` cost: while they are created, `--rate` a second, and at rest afterwards. */
import { Installation } from "./cost/installation.ts";
import { readOptions } from "./cost/options.ts";
import { printCreation, printRequests, printRest } from "./cost/report.ts";

// A minute includes one round of gratuitous ARP.
const options = readOptions({ services: 10_000, rate: 1_000, settle: 30, seconds: 60 });
const { services } = options;

console.log("\nThe reference: Bun processes that only watch and send the same requests and frames");
await measure((installation) => installation.startReference(), 10, 60);
console.log("\nOurs");
await measure((installation) => installation.start(options.program), options.settle, options.seconds);

async function measure(
  start: (installation: Installation) => Promise<void>,
  settleSeconds: number,
  restSeconds: number,
): Promise<void> {
  const installation = new Installation();
  try {
    await start(installation);
    const empty = await installation.read();
    await installation.createServices(services, options.rate);
    const created = await installation.read();
    printCreation(services, empty, created);
    printRequests("for each Service", services, empty, created);
    await Bun.sleep(settleSeconds * 1e3);
    const settled = await installation.read();
    await Bun.sleep(restSeconds * 1e3);
    printRest(
      `${services.toLocaleString("en")} announced Services at rest`,
      settled,
      await installation.read(),
    );
  } finally {
    await installation.stop();
  }
}
