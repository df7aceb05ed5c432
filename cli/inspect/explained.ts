import type { ClusterReading } from "#controller/mod.ts";
import { formatAddress, parseAddress } from "#core/net/mod.ts";
import { explanationOf, words } from "#server/mod.ts";
import { type AnnounceFailures, lastFailureOf } from "./announce_failures.ts";
import { explainText } from "./explain_text.ts";
import type { Translate } from "./texts.ts";

type Reading = ClusterReading & { failures: AnnounceFailures };

export interface Explained {
  text: string;
  /** The same as data, for programs. */
  data: unknown;
  isFound: boolean;
}

/**
 * Explains the Service of that name (`default/` is optional), or every Service with that address, in the notation of
 * `kubectl` or a URL.
 */
export function explained(
  reading: Reading,
  subject: string,
  language: "en" | "ko",
  translate: Translate,
): Explained {
  const address = addressIn(subject);
  if (address !== undefined) return explainAddress(reading, address, language, translate);
  const service = subject.includes("/") ? subject : `default/${subject}`;
  const found = explainService(reading, service, language, translate);
  if (found) return { ...found, isFound: true };
  const otherClass = reading.otherClassOf(service);
  if (otherClass !== undefined) {
    const text = translate("otherClass", { service, class: otherClass });
    return { text, data: { service, loadBalancerClass: otherClass }, isFound: true };
  }
  const [, name = ""] = service.split("/");
  const alike = servicesLike(reading, name).filter((one) => one.endsWith(`/${name}`));
  const hint = alike.length > 0 ? translate("otherNamespace", { found: alike.join(", ") }) : "";
  return notFound(translate("noService", { service, hint }));
}

/** Parses `192.0.2.1`, `192.0.2.1/32`, `192.0.2.1:80` and `[2001:db8::1]:80`. */
function addressIn(subject: string): string | undefined {
  const [, inBrackets] = /^\[(.+)\](?::\d+)?$/.exec(subject) ?? [];
  const bare = inBrackets ?? subject.replace(/\/\d+$/, "");
  const found = [bare, bare.replace(/:\d+$/, "")].map(parseAddress).find((address) => address !== undefined);
  return found && formatAddress(found);
}

function explainAddress(
  reading: Reading,
  address: string,
  language: "en" | "ko",
  translate: Translate,
): Explained {
  const { view } = reading;
  const holders = servicesLike(reading, address).filter((service) =>
    reading.addressesOf(service).includes(address),
  );
  const all = holders.flatMap((service) => explainService(reading, service, language, translate) ?? []);
  if (all.length > 0) {
    return {
      text: all.map(({ text }) => text).join("\n\n"),
      data: all.map(({ data }) => data),
      isFound: true,
    };
  }
  const pool = view.pools().find(({ name }) => holds(reading, name, address));
  return notFound(
    translate("noAddress", { address }) +
      (pool ? translate("ofPool", { pool: pool.name }) : translate("noPool")),
  );
}

function explainService(reading: Reading, service: string, language: "en" | "ko", translate: Translate) {
  const [namespace = "", name = ""] = service.split("/");
  const detail = reading.view.service(namespace, name);
  if (!detail) return undefined;
  const unwritten = reading.unwritten().find((decision) => decision.service === service);
  const list = (addresses: readonly string[]) => addresses.join(", ") || translate("nothing");
  const notes = unwritten
    ? [
        `${translate("unwritten")}:`,
        `  ${translate("unwrittenOne", { service, wanted: list(unwritten.addresses), seen: list(reading.addressesOf(service)) })}`,
      ]
    : [];
  const message = lastFailureOf(reading.failures.get(service) ?? [], detail.pending);
  if (message !== undefined) notes.push(translate("lastEvent", { message }));
  const explanation = explanationOf(detail, words(language));
  return {
    text: explainText(explanation, notes, words(language), translate),
    data: { ...explanation, notes },
  };
}

function servicesLike({ view }: ClusterReading, search: string): string[] {
  const query = { search, sort: "name", descending: false, state: "all", page: 1, pageSize: 500 } as const;
  return view.services(query).rows.map(({ namespace, name }) => `${namespace}/${name}`);
}

function holds({ view }: ClusterReading, pool: string, address: string): boolean {
  const wanted = parseAddress(address);
  return (view.pool(pool)?.cells ?? []).some(({ first, last }) => {
    const [from, to] = [parseAddress(first), parseAddress(last)];
    if (!wanted || !from || !to || from.family !== wanted.family) return false;
    return from.value <= wanted.value && wanted.value <= to.value;
  });
}

function notFound(text: string): Explained {
  return { text, data: { error: text }, isFound: false };
}
