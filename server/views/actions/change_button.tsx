/** @jsxImportSource hono/jsx */
import { targetOf } from "../../editor/edit_text.ts";
import type { Change } from "../../ports.ts";
import { may } from "./may.tsx";

interface ChangeButtonProps {
  change: Change;
  label: string;
  /** Distinguishes buttons with the same label for screen readers. */
  about?: string;
  isDangerous?: boolean;
}

/** Whether the user may make the change. Only a component can ask. */
export function mayChange(change: Change): boolean {
  return may(change.what === "replace" ? "patch" : change.what, targetOf(change));
}

/** Leads to the preview of one change. Users who may not make it see nothing. */
export function ChangeButton({ change, label, about, isDangerous }: ChangeButtonProps) {
  if (!mayChange(change)) return null;
  return (
    <form class="inline" method="post" action="/preview">
      <input type="hidden" name="change" value={JSON.stringify(change)} />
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
