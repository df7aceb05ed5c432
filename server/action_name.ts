/** The name of a change, which is its preview's title and the label of its button. */
import { nodeAnnotations, serviceAnnotations } from "#core/config/mod.ts";
import type { Words } from "./i18n/mod.ts";
import type { ObjectName, Preview } from "./ports.ts";

interface Circumstances {
  /** The fields of the form that asked for the change. */
  input?: Readonly<Record<string, string>>;
  /** The addresses that the changed Service has now. */
  held?: readonly string[];
}

/** A field of a merge patch by its last key. Null removes it. */
type Written = ReadonlyMap<string, unknown>;

/** Longer values and more fields would not fit on a button. The preview's YAML has them. */
const valueLengthMax = 40;
const fieldsNamedMax = 2;

/**
 * Names a change by what it writes, such as "Drain node2". A button, a remedy and an undo that write the same therefore have the same
 * name, and a form cannot claim another one.
 */
export function actionName(
  { change, target }: Pick<Preview, "change" | "target">,
  words: Words,
  { input = {}, held = [] }: Circumstances = {},
): string {
  const { t } = words;
  const { kind, namespace } = target;
  const name = namespace === undefined ? target.name : `${namespace}/${target.name}`;
  const object = kind === "IPAddressPool" ? t("action.pool", { name }) : `${kind} ${name}`;
  if (change.what !== "patch") return t(`action.${change.what}`, { object });
  const { address, service, endReservationOf } = kind === "IPAddressPool" ? input : {};
  if (address && service) return t("action.reserveFor", { address, service });
  if (endReservationOf) return t("action.unreserve", { name: endReservationOf });
  const written = new Map(fieldsOf(change.patch));
  return usualAction({ kind, name }, written, held, words) ?? fieldAction(object, written, words);
}

function fieldsOf(patch: object): [string, unknown][] {
  return Object.entries(patch).flatMap(([key, value]): [string, unknown][] =>
    typeof value === "object" && value !== null && !Array.isArray(value) ? fieldsOf(value) : [[key, value]],
  );
}

/** The actions that the pages of a node and a Service offer. */
function usualAction(
  { kind, name }: ObjectName,
  written: Written,
  held: readonly string[],
  { t }: Words,
): string | undefined {
  const drain = written.get(nodeAnnotations.drain.name);
  if (kind === "Node" && drain !== undefined)
    return t(drain === null || drain === "false" ? "action.resume" : "action.drain", { name });
  if (kind !== "Service") return undefined;
  const { addressPool, loadBalancerIps, preferredNode, reserve, announcedAgain } = serviceAnnotations;
  const [pool, address, node, reserved] = [addressPool, loadBalancerIps, preferredNode, reserve].map((each) =>
    written.get(each.name),
  );
  const wanted = address ?? written.get("loadBalancerIP");
  if (typeof wanted === "string") {
    const isHeld = wanted.split(",").every((each) => held.includes(each.trim()));
    return t(isHeld ? "action.keep" : "action.give", { name, address: wanted });
  }
  if (typeof pool === "string") return t("action.toPool", { name, pool });
  if (typeof node === "string") return t("action.toNode", { name, node });
  if (address === null) return t("action.anyAddress", { name });
  if (pool === null) return t("action.anyPool", { name });
  if (node === null) return t("action.anyNode", { name });
  if (reserved !== undefined) return t(reserved === "true" ? "action.reserve" : "action.unreserve", { name });
  return written.get(announcedAgain.name) ? t("action.announceAgain", { name }) : undefined;
}

function fieldAction(object: string, written: Written, { t }: Words): string {
  const set = [...written].filter(([, value]) => value !== null);
  // A patch that sets an annotation also removes its other spellings.
  const named = set.length > 0 ? set : [...written];
  const [[, value] = []] = named;
  // The title stays in the browser's history, so it must not have a password.
  if (named.length === 0 || named.length > fieldsNamedMax || written.has("password"))
    return t("action.replace", { object });
  const field = named.map(([key]) => key).join(", ");
  if (value === null) return t("action.remove", { object, field });
  const isShort = named.length === 1 && typeof value !== "object" && String(value).length <= valueLengthMax;
  return isShort
    ? t("action.set", { object, field, value: String(value) })
    : t("action.change", { object, field });
}
