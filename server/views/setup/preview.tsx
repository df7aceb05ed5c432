/** @jsxImportSource hono/jsx */

import type { Reason } from "#core/reason/mod.ts";
import type { SetupRequest } from "#core/setup/mod.ts";
import type { SetupPreview } from "../../ports.ts";
import { Diff } from "../actions/diff.tsx";
import { PreviewPage } from "../actions/preview.tsx";
import { t } from "../reader.ts";

interface SetupPreviewProps {
  typed: SetupRequest;
  preview: SetupPreview;
  warnings: readonly Reason[];
  isOutdated: boolean;
}

/** What the setup's objects would do together. */
export function SetupPreviewPage({ typed, preview, warnings, isOutdated }: SetupPreviewProps) {
  const { effects, outcome, lines } = preview;
  return (
    <PreviewPage
      {...{ action: t("setup.create"), effects, isOutdated }}
      isInadvisable={warnings.length > 0}
      warnings={warnings.map((why) => ({ path: "", why }))}
      form={{ path: "/setup", previewPath: "/setup/draft", fields: { ...typed, outcome }, isSlow: true }}
    >
      <p class="muted">{t("setup.takes")}</p>
      <Diff lines={lines} isOpen />
    </PreviewPage>
  );
}
