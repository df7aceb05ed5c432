/**
 * The data plane: the parts of a speaker that must be on time, in a worker thread.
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
export { openDataPlane } from "./open.ts";
