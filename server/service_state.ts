import type { Layer2Row, ServiceRow } from "#core/report/mod.ts";
import type { Words } from "./i18n/mod.ts";
import type { Tone } from "./views/parts/inline.tsx";

export type ServiceState = "pending" | "unannounced" | "partial" | "announced";

/** Whether the Service waits for an address, has one that no node announces, or is announced completely or in part. */
export function serviceState(service: ServiceRow): { key: ServiceState; tone: Tone } {
  if (service.addresses.length === 0)
    return { key: "pending", tone: service.health === "down" ? "critical" : "warning" };
  if (service.announcers.length === 0)
    return { key: "unannounced", tone: service.phase ? "info" : "critical" };
  if (service.missing) return { key: "partial", tone: "warning" };
  return { key: "announced", tone: service.health === "answers" ? "good" : "idle" };
}

/** The state as a mark, unless it says nothing about whether clients reach the Service. */
export function serviceMark(service: ServiceRow, { t }: Words): { tone: Tone; word: string } {
  const { key, tone } = serviceState(service);
  if (service.phase) return { tone: "info", word: t(`services.state.${service.phase}`) };
  if (service.pending?.code === "announce.speaker-unread" && service.isReachable)
    return { tone: "idle", word: t("services.state.unchecked") };
  if (key === "unannounced" && service.isReachable) return { tone: "idle", word: t("service.elsewhere") };
  if (service.announcers.length > 0 && !service.isReachable)
    return { tone: "critical", word: t("service.unreachable") };
  if (service.isLosing)
    return { tone: "warning", word: t(service.mayLose ? "service.may-lose" : "service.losing") };
  if (tone === "good") return { tone, word: t("service.answers") };
  return { tone, word: t(key === "announced" ? "services.state.unchecked" : `service.${key}`) };
}

/** For an address without a reported announcer. */
export function nobodyMark(
  { phase, isAnnouncerUnknown }: Pick<Layer2Row, "phase" | "isAnnouncerUnknown">,
  { t }: Words,
): { tone: Tone; word: string } {
  if (isAnnouncerUnknown) return { tone: "idle", word: t("announcer.unknown") };
  return phase
    ? { tone: "info", word: t(`services.state.${phase}`) }
    : { tone: "critical", word: t("announcer.nobody") };
}
