import type { Meter, Supervised } from "#core/supervisor/mod.ts";
import { TaskSupervisor } from "#io/mod.ts";
import type { Connection } from "./connection.ts";
import type { Essentials } from "./driver_context.ts";
import { type DriverDefinition, optionalDrivers } from "./drivers.ts";

type List = typeof optionalDrivers;

/** The handle of each driver, by the name that users see. A call does nothing while the driver is stopped, or if it is not enabled. */
export type Drivers = { readonly [Name in keyof List]: Supervised<ReturnType<List[Name]["create"]>> };

/** Starts all optional drivers. They run until `finished` aborts, but none starts again once the speaker has begun to stop. */
export function superviseDrivers(
  connection: Connection,
  essentials: Essentials,
  finished: AbortSignal,
  meter: Meter | undefined,
): Drivers {
  const supervisor: TaskSupervisor = new TaskSupervisor({ ...connection, meter }, () =>
    essentials.send({ type: "drivers-stopped", thread: "main", stopped: supervisor.stopped() }),
  );
  const entries = Object.entries<DriverDefinition>(optionalDrivers).map(([name, { isEnabled, create }]) => {
    const supervised = supervisor.supervise<unknown>(
      name,
      (scope) => {
        if (isEnabled?.(connection.options) === false) return undefined;
        const signal = AbortSignal.any([scope.signal, connection.signal]);
        return create({
          ...essentials,
          scope,
          connection: { ...connection, clock: scope.clock, signal },
          send(event) {
            if (!scope.signal.aborted) essentials.send(event);
          },
        });
      },
      finished,
    );
    return [name, supervised];
  });
  return Object.fromEntries(entries) as Drivers;
}
