/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { type Layer2Move, type Owner, serviceEffects } from "#core/report/mod.ts";
import { effectNotes } from "../../effect_text.ts";
import type { Preview } from "../../ports.ts";
import { postTo } from "../hx.ts";
import { Heading, MarkLine } from "../parts/blocks.tsx";
import { Mark } from "../parts/inline.tsx";
import { t, words } from "../reader.ts";
import { HiddenFields, RequestId, ShowAgain, slowForm } from "./change_button.tsx";
import { EffectNote, FateCounts, rowsMax, ServiceTable } from "./effects.tsx";

interface PreviewProps extends Pick<Preview, "effects" | "isIneffective"> {
  /** The title, and the label of the button. */
  action: string;
  moves?: readonly Layer2Move[];
  warnings?: Preview["warnings"];
  /** The preview replaces one that the user has confirmed. */
  isOutdated: boolean;
  isUnchanged?: boolean;
  isDeletion?: boolean;
  /** The warnings are reasons not to make the change. */
  isInadvisable?: boolean;
  /** Why the change must be made elsewhere. It replaces the button. */
  obstacle?: Child;
  /** `path` writes the fields, and `previewPath` shows this page again. */
  form: { path: string; previewPath: string; fields: Record<string, string>; isSlow?: true };
  /** Where Cancel leads. Without it, Cancel restores the form that led here. */
  back?: string;
  /** The change itself, as YAML or as a command. */
  children: Child;
}

/** The preview of every change. The button comes before the lists, so that it is on the first screen however long they are. */
export function PreviewPage(props: PreviewProps) {
  const {
    action,
    effects,
    moves,
    warnings = [],
    isOutdated,
    isUnchanged,
    isIneffective,
    obstacle,
    form,
    back,
  } = props;
  const services = serviceEffects(effects, moves);
  const notes = effectNotes({ effects, warnings }, services, words);
  const { more, isPartial } = effects;
  const isUncertain = effects.unknown.length > 0;
  const isAgainstAdvice = isIneffective || props.isInadvisable;
  const isHarmful = props.isDeletion || isAgainstAdvice || effects.unreachable.length > 0;
  const unlisted = more + Math.max(0, services.length - rowsMax);
  return (
    <div class="preview">
      <Heading title={action} />
      {isOutdated ? (
        <p class="calm" role="alert">
          <Mark tone="warning" word={t("preview.changed")} />
        </p>
      ) : null}
      {obstacle}
      <div class="effects">
        <p class="effect">
          {isIneffective ? <Mark tone="critical" word={t("preview.ineffective")} /> : null}
          {props.isInadvisable ? <Mark tone="warning" word={t("preview.inadvisable")} /> : null}
          <FateCounts services={services} />
          {isPartial ? <Mark tone="warning" word={t("effects.partial")} /> : null}
          {isUncertain ? <Mark tone="warning" word={t("effects.uncertain")} /> : null}
          {services.length > 0 || isPartial || isAgainstAdvice || isUncertain ? null : (
            <Mark
              tone={notes.length > 0 ? "idle" : "good"}
              word={t(isUnchanged ? "preview.same" : "effects.noService")}
            />
          )}
        </p>
        <form
          class="toolbar"
          {...postTo(obstacle ? form.previewPath : form.path)}
          {...(form.isSlow && slowForm)}
        >
          <HiddenFields fields={form.fields} />
          <RequestId />
          {obstacle || isUnchanged ? null : (
            <button id="confirm" type="submit" class={isHarmful ? "danger" : "primary"}>
              {isAgainstAdvice ? t("action.anyway", { action }) : action}
            </button>
          )}
          {back === undefined ? (
            <button id="cancel" type="submit" formaction={form.previewPath} name="cancel" value="true">
              {t("preview.cancel")}
            </button>
          ) : (
            <a id="cancel" class="button" href={back}>
              {t("preview.cancel")}
            </a>
          )}
          <ShowAgain path={form.previewPath} name="again" isUnsaved={back === undefined && !isUnchanged} />
        </form>
        {notes.length > 0 ? <dl class="effect-notes">{notes.map(EffectNote)}</dl> : null}
      </div>
      <ServiceTable services={services} />
      {unlisted > 0 ? <p>{t("effects.more", { count: unlisted })}</p> : null}
      {props.children}
    </div>
  );
}

/** Shown if the object has a source outside the cluster, where it should be changed. */
export function OwnerNote({
  owner,
  hint = "owner.hint",
}: {
  owner: Owner;
  hint?: "owner.hint" | "safeMode.owner";
}) {
  const { by, name, helmValues } = owner;
  const text = helmValues
    ? t("owner.helmValue", { by, name, value: words.either(helmValues) })
    : t(hint, { by, name });
  return <MarkLine kind="calm" tone="warning" word={t("owner.title", { by })} text={text} />;
}
