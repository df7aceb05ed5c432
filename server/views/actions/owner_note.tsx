/** @jsxImportSource hono/jsx */

import type { Owner } from "../../ports.ts";
import { Mark } from "../parts/mark.tsx";
import { t } from "../reader.ts";

/** Shown if the object has a source outside the cluster, where it should be changed. */
export function OwnerNote({ owner }: { owner: Owner }) {
  return (
    <p class="calm owner">
      <Mark tone="warning" word={t("owner.title", { by: owner.by })} />{" "}
      <span>{t("owner.hint", { by: owner.by, name: owner.name })}</span>
    </p>
  );
}
