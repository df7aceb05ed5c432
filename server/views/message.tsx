/** @jsxImportSource hono/jsx */

import { foreignText } from "../i18n/foreign_text.ts";
import { Heading } from "./layout.tsx";
import { t } from "./reader.ts";

interface MessageProps {
  title: string;
  /** What was wrong, and what is allowed. */
  sentences: readonly string[];
}

/** Shown instead of a page that does not exist, has invalid parameters or is unavailable. */
export function MessagePage({ title, sentences }: MessageProps) {
  return (
    <div class="message">
      <Heading title={title} />
      {sentences.map((sentence) => (
        <p>{foreignText(sentence)}</p>
      ))}
      <p>
        <a href="/">{t("message.home")}</a>
      </p>
    </div>
  );
}
