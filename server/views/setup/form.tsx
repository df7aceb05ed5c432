/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { SetupField, SetupObject, SetupPlan, SetupRequest } from "#core/setup/mod.ts";
import type { RangeCheck, SetupFailure, Suggestion } from "../../ports.ts";
import { HiddenFields, ShowAgain, slowForm } from "../actions/change_button.tsx";
import { RefusalNote } from "../actions/refusal.tsx";
import { postTo } from "../hx.ts";
import { Heading } from "../parts/blocks.tsx";
import { editPath } from "../paths.ts";
import { t, words } from "../reader.ts";
import { checkedWhileTyping, RangeHint } from "./range_hint.tsx";

export interface SetupProps {
  request: SetupRequest & { suggested: string };
  mayCreate: boolean;
  /** The request differs from what the form has suggested. */
  isUnsaved: boolean;
  suggestion: Suggestion;
  /** Whether hosts use the addresses of the request. */
  check?: RangeCheck;
  /** Set after the form is submitted. */
  plan?: SetupPlan;
  failure?: SetupFailure;
}

/** One form for a pool with its advertisement, and for BGP its peer. */
export function SetupPage(props: SetupProps) {
  const { request, suggestion, check, mayCreate, isUnsaved, failure } = props;
  const { protocol } = request;
  const { peerAddress, peerASN, myASN, suggested } = request;
  return (
    <div class="setup">
      <Heading title={t("setup.title")} />
      <form id="setup-form" class="sheet" {...postTo("/setup")} novalidate {...slowForm}>
        {/* Enter in a field presses the first button. */}
        <button type="submit" hidden />
        <fieldset class="choices" aria-label={t("setup.protocol")}>
          {(["layer2", "bgp"] as const).map((one) => (
            <button
              type="submit"
              formaction="/setup/draft"
              name="choice"
              value={one}
              aria-pressed={String(one === protocol)}
            >
              <strong>{t(`setup.${one}`)}</strong> <span class="muted">{t(`setup.${one}Hint`)}</span>
            </button>
          ))}
        </fieldset>
        {failure === undefined ? null : <Failure failure={failure} />}
        <HiddenFields
          fields={
            protocol === "bgp"
              ? { protocol, suggested }
              : { protocol, suggested, peerAddress, peerASN, myASN }
          }
        />
        <Field
          {...props}
          name="addresses"
          example={protocol === "bgp" ? "203.0.113.0/28" : suggestion.range}
          more={protocol === "layer2" && mayCreate ? checkedWhileTyping : undefined}
          hint={
            protocol === "bgp" ? (
              t("setup.addressesBgp")
            ) : (
              <RangeHint suggestion={suggestion} range={request.addresses} check={check} />
            )
          }
        />
        {protocol === "bgp" ? (
          <>
            <Field {...props} name="peerAddress" hint={t("setup.peerAddressHint")} />
            <div class="pair">
              <Field {...props} name="peerASN" hint={t("setup.peerASNHint")} />
              <Field {...props} name="myASN" hint={t("setup.myASNHint")} />
            </div>
          </>
        ) : null}
        <Field {...props} name="pool" hint={t(`setup.${protocol}Makes`)} />
        {mayCreate ? (
          <p class="actions">
            <button type="submit" class="primary">
              {t("editor.preview")}
            </button>
          </p>
        ) : (
          <p>{t("setup.forbidden")}</p>
        )}
        <ShowAgain path="/setup/draft" isUnsaved={isUnsaved} />
      </form>
    </div>
  );
}

interface FieldProps extends SetupProps {
  name: SetupField;
  example?: string;
  hint: Child;
  /** Further attributes of the input. */
  more?: Record<string, string>;
}

function Field({ name, example, request, plan, hint, more }: FieldProps) {
  const errors = [
    ...(plan?.issues ?? [])
      .filter(({ field }) => field === name)
      .map(({ why, message }) => (why ? words.reason(why) : message)),
    ...(plan?.taken ?? [])
      .filter(({ kind }) => name === (kind === "BGPPeer" ? "peerAddress" : "pool"))
      .map((object) => <Taken object={object} />),
  ];
  const id = `setup-${name}`;
  return (
    <div class="field">
      <label for={id}>{t(`setup.${name}`)}</label>
      <input
        {...{ id, name, value: request[name], placeholder: example, ...more }}
        type="text"
        required
        autocomplete="off"
        spellcheck={false}
        aria-describedby={`${id}-help`}
        aria-invalid={errors.length > 0 ? "true" : undefined}
      />
      <div id={`${id}-help`}>
        {errors.map((error) => (
          <p class="error" role="alert">
            {error}
          </p>
        ))}
        <div class="muted">{hint}</div>
      </div>
    </div>
  );
}

function Taken({ object }: { object: SetupObject }) {
  const { kind, metadata } = object;
  if (kind !== "BGPPeer") return <>{t("setup.taken", { object: nameOf(object) })}</>;
  const peer = metadata.name;
  return (
    <>
      {t("setup.peerTaken", { peer })}{" "}
      <a href={editPath({ kind, name: peer })}>{t("setup.editPeer", { peer })}</a>
    </>
  );
}

function Failure({ failure: { made, refused, refusal } }: { failure: SetupFailure }) {
  return (
    <div>
      <p class="lead">
        <strong>{t("setup.refused", { object: nameOf(refused) })}</strong>{" "}
        {made.length === 0
          ? t("setup.madeNothing")
          : t("setup.made", { objects: made.map(nameOf).join(", ") })}
      </p>
      <RefusalNote refusal={refusal} />
    </div>
  );
}

function nameOf({ kind, metadata }: SetupObject): string {
  return `${kind} ${metadata.name}`;
}
