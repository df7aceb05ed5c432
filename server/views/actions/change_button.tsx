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
  /** The input of a form beside the button, which Cancel brings back. */
  input?: Record<string, string>;
}

/** Whether the user may make the change. Only a component can ask. */
export function mayChange(change: Change, created?: ObjectName): boolean {
  if (change.what === "create") return may("create", created ?? { kind: change.kind });
  return may(change.what === "replace" ? "patch" : change.what, change.target);
}

/** Leads to the preview of one change. Users who may not make it see nothing. */
export function ChangeButton({ change, target, label, about, isDangerous, input }: ChangeButtonProps) {
  if (!mayChange(change, target)) return null;
  return (
    <form class="inline" method="post" action="/preview">
      <HiddenFields fields={{ change: JSON.stringify(change), ...input }} />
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
