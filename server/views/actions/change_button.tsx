/** @jsxImportSource hono/jsx */
import type { Change, ObjectName } from "../../ports.ts";
import { may } from "../reader.ts";

interface ChangeButtonProps {
  change: Change;
  /** The object that the text of a creation describes. */
  target?: ObjectName;
  label: string;
  /** Distinguishes buttons with the same label for screen readers. */
  about?: string;
  isDangerous?: boolean;
}

/** Whether the user may make the change. Only a component can ask. */
export function mayChange(change: Change, created?: ObjectName): boolean {
  if (change.what === "create") return may("create", created ?? { kind: change.kind });
  return may(change.what === "replace" ? "patch" : change.what, change.target);
}

/** Leads to the preview of one change. Users who may not make it see nothing. */
export function ChangeButton({ change, target, label, about, isDangerous }: ChangeButtonProps) {
  if (!mayChange(change, target)) return null;
  return (
    <form class="inline" method="post" action="/preview">
      <HiddenFields fields={{ change: JSON.stringify(change) }} />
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

/** A hidden button that asks for this page again and writes nothing. The language switch presses it. */
export function ShowAgain({ path, name }: { path: string; name?: string }) {
  return <button type="submit" hidden data-again formaction={path} formnovalidate name={name} value="true" />;
}

/** For a form whose answer may take longer than that of a page. */
export const slowForm = { "hx-config": "timeout:120s" } as const;
