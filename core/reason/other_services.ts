/** Everybody in a namespace can read its events, so these do not name the Services of other namespaces. */
import { hiddenValue, parameterKind } from "./parameters.ts";
import { type Reason, reasonText } from "./reason.ts";

const another = "a Service of another namespace";

/** The reason's English text, for an event in that namespace. */
export function reasonTextIn(namespace: string, { code, params }: Reason): string {
  const shown = (list: string): string =>
    [...new Set(list.split(", ").map((key) => (key.startsWith(`${namespace}/`) ? key : another)))].join(", ");
  const entries = Object.entries(params).map(([name, value]) => {
    const kind = parameterKind(code, name);
    if (kind === "services") return [name, shown(String(value))];
    if (kind === "sentences") return [name, String(value).replace(serviceInSentence, shown)];
    return [name, value];
  });
  const visible = Object.fromEntries(entries);
  // Whoever knows a sharing key can share the address.
  if (code === "address.sharing-key" && visible.holder === another) visible.theirs = hiddenValue;
  return reasonText({ code, params: visible }).replaceAll(`Service ${another}`, another);
}

/** The words after which a quoted reason names a Service. */
const serviceInSentence = /(?<=^|\b(?:Service|for|by) )[a-z0-9-]+\/[a-z0-9-]+(?:, [a-z0-9-]+\/[a-z0-9-]+)*/g;
