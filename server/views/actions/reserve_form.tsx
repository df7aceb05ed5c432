/** @jsxImportSource hono/jsx */
import type { Words } from "../../i18n/mod.ts";
import { may } from "./may.tsx";

interface ReserveFormProps {
  pool: string;
  /** What the form starts with. */
  address: string;
  words: Words;
}

/** Reserves an address for a Service that does not exist yet. */
export function ReserveForm({ pool, address, words }: ReserveFormProps) {
  if (!may("patch", { kind: "IPAddressPool", name: pool })) return null;
  const { t } = words;
  return (
    <form class="actions" method="post" action="/reserve">
      <input type="hidden" name="pool" value={pool} />
      <label for="reserve-address">{t("free.reserve")}</label>
      <input id="reserve-address" name="address" type="text" value={address} size={24} autocomplete="off" />
      <label for="reserve-for">{t("free.for")}</label>
      <input
        id="reserve-for"
        name="service"
        type="text"
        placeholder="shop/web"
        required
        pattern="[^\s\/=]+\/[^\s\/=]+"
        autocomplete="off"
      />
      <button type="submit">{t("editor.preview")}</button>
    </form>
  );
}
