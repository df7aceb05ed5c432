/*
 * Keeps the reason of a full link readable for 0.8.0, which may write the record during an update or after a rollback. That release
 * replaces a reason whose code it does not know, together with its parameters, but keeps all parameters of a known code. A full link
 * is therefore stored as packet loss, and is recognised by the cause that it quotes.
 */
import type { IncidentRecord } from "#core/incidents/mod.ts";
import { causeIn, type Reason, reason, withCause } from "#core/reason/mod.ts";

export function withStoredReasons(record: IncidentRecord): IncidentRecord {
  return withReasons(record, (why) => {
    if (why.code !== "network.overloaded") return why;
    // The English text of the cause is left out, because 0.8.0 would show its address and rate to every tenant.
    const params = Object.entries(why.params).filter(([name]) => !name.endsWith("details"));
    return reason("network.packet-loss", Object.fromEntries(params));
  });
}

export function withRestoredReasons(record: IncidentRecord): IncidentRecord {
  return withReasons(record, (why) =>
    why.code === "network.packet-loss" && causeIn(why)
      ? withDetails(reason("network.overloaded", why.params))
      : why,
  );
}

function withDetails(why: Reason): Reason {
  const cause = causeIn(why);
  return cause ? withCause(why.code, why.params, withDetails(cause)) : why;
}

function withReasons(record: IncidentRecord, convert: (why: Reason) => Reason): IncidentRecord {
  const converted = <Item extends { why?: Reason }>(item: Item): Item =>
    item.why ? { ...item, why: convert(item.why) } : item;
  return {
    ...record,
    faults: record.faults.map(converted),
    outages: record.outages.map((outage) =>
      converted(outage.later ? { ...outage, later: outage.later.map(converted) } : outage),
    ),
  };
}
