/** A data plane that owns a range of addresses; it answers each command when all of them are announced. */

import { formatAddress, type IpAddress, parseAddress } from "#core/net/mod.ts";
import { DataPlane } from "#speaker/data_plane/mod.ts";
import { benchWorkerOptions, setBusy } from "../main_thread.ts";

export interface NodeCommand {
  readonly first: string;
  readonly count: number;
  readonly isBusy: boolean;
}

const dataPlane = new DataPlane(benchWorkerOptions);
let announced = 0;
dataPlane.onEvent((report) => {
  if (report.type === "announced") announced++;
});

for await (const line of console) {
  if (line === "") break;
  const { first, count, isBusy }: NodeCommand = JSON.parse(line);
  const { family, value } = parseAddress(first) as IpAddress;
  const nth = (index: number) => formatAddress({ family, value: value + BigInt(index) });
  setBusy(isBusy);
  const addresses = Array.from({ length: count }, (_, index) => ({ address: nth(index), interfaces: [] }));
  dataPlane.send({ do: "answer", addresses, losses: 0 });
  while (announced < count) await Bun.sleep(10);
  console.log(announced);
}
process.exit();
