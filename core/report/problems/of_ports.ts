/** Ports that no EndpointSlice has, so that the proxy refuses them: by a `targetPort` that names no port of a Pod, or by a slip in a written slice. */
import { anyPort, byService, type OfState, portKey } from "#core/cluster/mod.ts";
import type { Rows } from "#core/table/mod.ts";
import { isSilenced } from "../objects.ts";
import { type Detected, problemOf } from "./detected.ts";

const codes = {
  selected: { all: "service.no-port-served", some: "service.port-unserved" },
  written: { all: "service.no-port-listed", some: "service.port-unlisted" },
} as const;

export const unservedPorts: OfState<Rows<Detected>> = byService(
  (state, { key, endpoints, endpointsReady, ports: served }): Detected | undefined => {
    const view = state.allocations.view(key);
    if (!view || !served || endpointsReady === 0 || served.includes(anyPort)) return undefined;
    // Kubernetes gives its own slices every port with a number, a moment after the Service.
    const isWritten =
      Object.keys(view.selector).length === 0 || endpoints.some(({ isExternal }) => isExternal);
    // The EndpointSlices of a prediction are those of the real Service.
    const real = (state.basis ?? state).allocations.view(key)?.ports ?? [];
    const realTargets = new Map(real.map((port) => [portKey(port), port.targetName ?? ""]));
    const servedKeys = new Set(served);
    const unserved = view.ports.filter(
      (port) =>
        (isWritten || port.targetName !== undefined) &&
        !servedKeys.has(portKey(port)) &&
        realTargets.get(portKey(port)) === (port.targetName ?? ""),
    );
    const [first] = unserved;
    if (!first) return undefined;
    const problem = problemOf(
      codes[isWritten ? "written" : "selected"][unserved.length === view.ports.length ? "all" : "some"],
      { kind: "Service", name: key },
      {
        port: first.port,
        protocol: first.protocol,
        wanted: (isWritten ? first.name : first.targetName) ?? "",
      },
    );
    return isSilenced(state, problem) ? undefined : problem;
  },
);
