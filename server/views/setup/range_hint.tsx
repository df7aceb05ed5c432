/** @jsxImportSource hono/jsx */

import type { Reason } from "#core/reason/mod.ts";
import type { RangeCheck, Suggestion } from "../../ports.ts";
import { MarkLine } from "../parts/blocks.tsx";
import { t, words } from "../reader.ts";

/** Makes the field of the layer 2 addresses check what is typed into it. */
export const checkedWhileTyping = {
  "hx-post": "/setup/check",
  "hx-trigger": "input delay:700ms",
  "hx-target": "#range-check",
  "hx-swap": "outerMorph",
  "hx-sync": "this:replace",
  "hx-push-url": "false",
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
  return (
    <>
      <RangeResult {...checked} />
      {subnet === undefined ? (
        <p>{t("setup.addressesLayer2")}</p>
      ) : range === undefined ? (
        <p>{t("setup.noneFree", { subnet })}</p>
      ) : (
        <p>{t("setup.inSubnet", { subnet, range })}</p>
      )}
      <p>{t("setup.dhcp")}</p>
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
  if (node === undefined)
    return <MarkLine tone="warning" word={t("setup.unchecked")} text={t("setup.uncheckedHint")} />;
  if (used.length > 0)
    return (
      <MarkLine
        tone="critical"
        word={t("setup.used")}
        text={t("setup.usedHint", { addresses: used.join(", ") })}
      />
    );
  if (count !== undefined)
    return (
      <MarkLine tone="idle" word={t("setup.partlyChecked")} text={t("setup.partlyCheckedHint", { count })} />
    );
  return <MarkLine tone="good" word={t("setup.checked")} text={t("setup.checkedHint", { node, range })} />;
}
