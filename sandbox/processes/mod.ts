/**
 * The sandbox's processes: where each runs ({@link StationPlaces}) and how it is started ({@link Processes}): MetalLB's
 * controller and speakers, the nodes' agents, the router.
 */
export { ownCommand } from "./commands.ts";
export { StationPlaces } from "./places.ts";
export { Processes, routerName, speakerName } from "./processes.ts";
