/** @jsxImportSource hono/jsx */

import type { JSX } from "hono/jsx/jsx-runtime";
import type { Refusal, SafeModePreview } from "../../ports.ts";
import { HiddenFields, RequestId, ShowAgain } from "../actions/change_button.tsx";
import { EffectList } from "../actions/effects.tsx";
import { RefusalNote } from "../actions/refusal.tsx";
import { Crumb, Heading, MarkLine, Section } from "../parts/blocks.tsx";
import { Mark } from "../parts/inline.tsx";
import { safeModePath } from "../paths.ts";
import { t } from "../reader.ts";
import { SafeModeCommand, SafeModeScope } from "./parts.tsx";

interface SafeModePreviewProps {
  preview: SafeModePreview;
  /** This preview replaces one that the user has confirmed. */
  isOutdated: boolean;
}

/** The effects of entering or leaving safe mode, with the button that does it. */
export function SafeModePreviewPage({ preview, isOutdated }: SafeModePreviewProps): JSX.Element {
  const { isOn, effects, moves, outcome, owner } = preview;
  const action = isOn ? "enter" : "leave";
  return (
    <>
      <Crumb href={safeModePath} label={t("safeMode.title")} />
      <Heading title={t(`safeMode.${action}.question`)} />
      <div class="stack">
        {isOutdated ? (
          <p class="calm" role="alert">
            <Mark tone="warning" word={t("preview.changed")} />
          </p>
        ) : null}
        {owner && (
          <MarkLine
            kind="calm"
            tone="warning"
            word={t("owner.title", { by: owner.by })}
            text={t("safeMode.owner", { ...owner })}
          />
        )}
        <EffectList effects={effects} moves={moves} hasWarnings={Boolean(effects.connections?.length)} />
        {isOn ? <SafeModeScope /> : <p>{t("safeMode.leave.hint")}</p>}
        <Section name="command" title={t("safeMode.command")}>
          <SafeModeCommand isOn={isOn} />
        </Section>
        <form class="toolbar" method="post" action={safeModePath}>
          <HiddenFields fields={{ isOn: String(isOn), outcome }} />
          <RequestId />
          {owner ? null : (
            <button type="submit" class="primary">
              {t(`safeMode.${action}`)}
            </button>
          )}
          <CancelLink />
          <ShowAgain path={safeModePath} name="again" />
        </form>
      </div>
    </>
  );
}

/** Why safe mode has not changed. The command helps a user who has other credentials for kubectl. */
export function SafeModeRefusal({ refusal, isOn }: { refusal: Refusal; isOn: boolean }): JSX.Element {
  return (
    <div class="stack">
      <RefusalNote refusal={refusal} />
      <SafeModeCommand isOn={isOn} />
      <div class="toolbar">
        <CancelLink />
      </div>
    </div>
  );
}

function CancelLink(): JSX.Element {
  return (
    <a class="button" href={safeModePath}>
      {t("preview.cancel")}
    </a>
  );
}
