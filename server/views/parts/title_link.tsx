/** @jsxImportSource hono/jsx */
import { t } from "../reader.ts";

/** A section's heading, with a link to the whole list. */
export function TitleLink({ id, href, title }: { id: string; href: string; title: string }) {
  return (
    <div class="title">
      <h2 id={id}>{title}</h2>
      <a href={href} aria-label={t("overview.allOf", { title })}>
        {t("overview.all")}
      </a>
    </div>
  );
}
