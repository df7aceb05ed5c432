/**
 * The data plane is the speaker's worker thread. It does what must be on time: ARP and NDP, the heartbeats, BFD, and the
 * packets of the delivery check. It carries no traffic of Services. Start with `worker.ts`.
 *
 * ```ts
 * const dataPlane = new DataPlane(options);
 * dataPlane.onEvent((report) => console.log(report));
 * dataPlane.send({ do: "answer", addresses: [{ address: "192.168.1.240", interfaces: [] }], losses: 0 });
 * dataPlane.send({ do: "set-ring", peers: [{ node: "node2", address: "192.168.1.12", port: 7947 }] });
 * await dataPlane.stop(); // says goodbye to the peers
 * ```
 */
export { DataPlane } from "./data_plane.ts";
export { excludedInterfacesFile } from "./excluded_interfaces_file.ts";
export { openDataPlane } from "./open.ts";
