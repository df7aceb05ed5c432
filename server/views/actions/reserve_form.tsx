/** @jsxImportSource hono/jsx */

import type { FieldNote } from "../../ports.ts";
import { may, t, words } from "../reader.ts";
import { FieldError } from "./refusal.tsx";

interface ReserveFormProps {
  pool: string;
  /** What the form starts with. */
  address: string;
  service?: string;
  faults?: readonly FieldNote[];
}

/** Reserves an address for a Service that does not exist yet. */
export function ReserveForm({ pool, address, service, faults = [] }: ReserveFormProps) {
  if (!may("patch", { kind: "IPAddressPool", name: pool })) return null;
  const errors = Map.groupBy(faults, ({ path }) => (path === "service" ? "reserve-for" : "reserve-address"));
  const input = (id: "reserve-for" | "reserve-address"): Record<string, string | boolean> => ({
    ...{ id, type: "text", required: true, spellcheck: "false" },
    ...(errors.has(id) && { "aria-invalid": "true", "aria-describedby": `${id}-error` }),
  });
  return (
    <form id="reserve-form" class="actions" method="post" action="/reserve">
      <input type="hidden" name="pool" value={pool} />
      <label for="reserve-address">{t("actions.reserveAddress")}</label>
      <input {...input("reserve-address")} name="address" value={address} size={24} />
      <label for="reserve-for">{t("actions.reserveFor")}</label>
      <input {...input("reserve-for")} name="service" value={service} placeholder="shop/web" />
      <button type="submit">{t("editor.preview")}</button>
      {Array.from(errors, ([id, notes]) => (
        <FieldError id={id} sentences={notes.map(({ why }) => words.reason(why))} />
      ))}
    </form>
  );
}
