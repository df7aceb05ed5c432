import type { Translate } from "./texts.ts";

/** Longer lists are truncated, so their problems come first. */
export const shownMax = 20;

/** The line that counts the rest of a truncated list. */
export function more(count: number, translate: Translate): string[] {
  return count > 0 ? [`  ${translate("more", { count })}`] : [];
}
