/** @jsxImportSource hono/jsx */

import type { Reason } from "#core/reason/mod.ts";
import type { RangeCheck, Suggestion } from "../../ports.ts";
import { MarkLine } from "../parts/blocks.tsx";
import type { Tone } from "../parts/inline.tsx";
import { t, words } from "../reader.ts";

/** Makes the field of the layer 2 addresses check what is typed into it. */
export const checkedWhileTyping = {
  "hx-post": "/setup/check",
  "hx-trigger": "input delay:700ms",
  "hx-target": "#range-check",
  "hx-swap": "outerMorph",
  "hx-sync": "this:replace",
  "hx-config": "timeout:20s",
} as const;

interface RangeProps {
  range: string;
  check: RangeCheck | undefined;
}

export function RangeHint({
  suggestion: { subnet, range },
  ...checked
}: RangeProps & { suggestion: Suggestion }) {
  const inSubnet =
    subnet && (range ? t("setup.inSubnet", { subnet, range }) : t("setup.noneFree", { subnet }));
  const advice = inSubnet ?? t("setup.addressesLayer2");
  return (
    <>
      <RangeResult {...checked} />
      <p>{`${advice} ${t("setup.dhcp")}`}</p>
    </>
  );
}

/** `public/forms.js` empties it as soon as the field changes. */
export function RangeResult({ range, check, whyInvalid }: RangeProps & { whyInvalid?: Reason }) {
  return (
    <div id="range-check" data-about="setup-addresses" aria-live="polite">
      {whyInvalid && <MarkLine tone="warning" word={t("setup.unchecked")} text={words.reason(whyInvalid)} />}
      {check && range !== "" ? <Verdict range={range} {...check} /> : null}
    </div>
  );
}

function Verdict({ range, checkedBy: node, used, onlyFirst: count }: RangeCheck & { range: string }) {
  const line = (tone: Tone, word: string, text: string) => <MarkLine {...{ tone, word, text }} />;
  if (node === undefined) return line("warning", t("setup.unchecked"), t("setup.uncheckedHint"));
  if (used.length > 0)
    return line("critical", t("setup.used"), t("setup.usedHint", { addresses: used.join(", ") }));
  if (count !== undefined)
    return line("idle", t("setup.partlyChecked"), t("setup.partlyCheckedHint", { count }));
  return line("good", t("setup.checked"), t("setup.checkedHint", { node, range }));
}
