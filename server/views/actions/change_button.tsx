/** @jsxImportSource hono/jsx */

import type { Change, ObjectName } from "../../ports.ts";
import { postTo } from "../hx.ts";
import { may, t } from "../reader.ts";

interface ChangeButtonProps {
  change: Change;
  /** The object that the text of a creation describes. */
  target?: ObjectName;
  label: string;
  /** Distinguishes buttons with the same label for screen readers. */
  about?: string;
  isDangerous?: boolean;
  /** The preview's title then says so. */
  isUndo?: boolean;
}

/** Whether the user may make the change. Only a component can ask. */
export function mayChange(change: Change, created?: ObjectName): boolean {
  if (change.what === "create") return may("create", created ?? { kind: change.kind });
  return may(change.what === "replace" ? "patch" : change.what, change.target);
}

/** Leads to the preview of one change. Users who may not make it see nothing. */
export function ChangeButton({ change, target, label, about, isDangerous, isUndo }: ChangeButtonProps) {
  if (!mayChange(change, target)) return null;
  return (
    <form class="inline" {...postTo("/preview")}>
      <HiddenFields fields={{ change: JSON.stringify(change), undo: isUndo ? "true" : undefined }} />
      <button
        type="submit"
        class={isDangerous ? "quiet danger" : undefined}
        aria-label={about && `${label}: ${about}`}
      >
        {label}
      </button>
    </form>
  );
}

export function HiddenFields({ fields }: { fields: Record<string, string | undefined> }) {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined);
  return (
    <>
      {given.map(([name, value]) => (
        <input type="hidden" name={name} value={value} />
      ))}
    </>
  );
}

/** Tells a repetition of a write from a new one with the same content (routes/once.ts). */
export function RequestId() {
  return <input type="hidden" name="request" value={crypto.randomUUID()} />;
}

interface ShowAgainProps {
  path: string;
  name?: string;
  /** The form repeats input that is not stored, so the browser asks before the user leaves. */
  isUnsaved: boolean;
}

/** A hidden button that asks for this page again and writes nothing. The language switch presses it. */
export function ShowAgain({ path, name, isUnsaved }: ShowAgainProps) {
  const marks = { "data-again": "", "data-unsaved": isUnsaved ? "" : undefined };
  return <button type="submit" hidden {...marks} formaction={path} formnovalidate name={name} value="true" />;
}

/** For a form whose answer may take longer than that of a page. */
export const slowForm = { "hx-config": "timeout:120s" } as const;

/** Leaves a form without the browser's question about its input. */
export function DiscardLink({ href }: { href: string }) {
  return (
    <a id="discard" href={href}>
      {t("editor.discard")}
    </a>
  );
}
