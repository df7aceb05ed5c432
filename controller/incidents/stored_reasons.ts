/*
 * The stored form of the reason why a card loses packets. The English text of its cause is left out, because a release that does not know
 * the cause would show its address and rate to every tenant. Release 0.9.0 stored a full link as packet loss with the cause "overload.*".
 */
import type { IncidentRecord } from "#core/incidents/mod.ts";
import { causeIn, type Reason, reason, withCause } from "#core/reason/mod.ts";

export function withStoredReasons(record: IncidentRecord): IncidentRecord {
  return withReasons(record, (why) => {
    if (why.code !== "network.packet-loss") return why;
    const params = Object.entries(why.params).filter(([name]) => !name.endsWith("details"));
    return reason(why.code, Object.fromEntries(params));
  });
}

export function withRestoredReasons(record: IncidentRecord): IncidentRecord {
  return withReasons(record, (why) => {
    if (why.code !== "network.packet-loss") return why;
    const wasFull = causeIn(why)?.code.startsWith("overload.");
    return withDetails(wasFull ? reason("network.overloaded", why.params) : why);
  });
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
