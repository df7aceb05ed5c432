/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { SetupField, SetupObject, SetupPlan, SetupRequest } from "#core/setup/mod.ts";
import type { SetupFailure, Suggestion } from "../../ports.ts";
import { RefusalNote } from "../actions/refusal.tsx";
import { Heading, MarkLine } from "../parts/blocks.tsx";
import { t, words } from "../reader.ts";

export interface SetupProps {
  request: SetupRequest;
  mayCreate: boolean;
  /** Before the form is submitted. */
  suggestion?: Suggestion;
  /** After it. */
  plan?: SetupPlan;
  failure?: SetupFailure;
}

/** One form for a pool with its advertisement, and for BGP its peer. */
export function SetupPage(props: SetupProps) {
  const { request, mayCreate, plan, failure } = props;
  const { protocol } = request;
  const warnings = plan?.issues.length === 0 ? plan.warnings : [];
  return (
    <div class="setup">
      <Heading title={t("setup.title")} />
      <nav class="choices" aria-label={t("setup.protocol")}>
        {(["layer2", "bgp"] as const).map((one) => (
          <a
            href={one === "bgp" ? "/setup?protocol=bgp" : "/setup"}
            aria-current={one === protocol ? "page" : undefined}
          >
            <strong>{t(`setup.${one}`)}</strong> <span class="muted">{t(`setup.${one}Hint`)}</span>
          </a>
        ))}
      </nav>
      {/* The test may take longer than htmx waits. */}
      <form class="sheet" method="post" action="/setup" hx-boost="false">
        {failure === undefined ? null : <Failure failure={failure} />}
        <input type="hidden" name="protocol" value={protocol} />
        <Field
          {...props}
          name="addresses"
          example={protocol === "bgp" ? "203.0.113.0/28" : "192.168.1.240-192.168.1.250"}
          hint={protocol === "bgp" ? t("setup.addressesBgp") : <RangeHint {...props} />}
        />
        {protocol === "bgp" ? (
          <>
            <Field {...props} name="peerAddress" example="192.168.1.1" hint={t("setup.peerAddressHint")} />
            <div class="pair">
              <Field {...props} name="peerASN" hint={t("setup.peerASNHint")} />
              <Field {...props} name="myASN" hint={t("setup.myASNHint")} />
            </div>
          </>
        ) : null}
        <Field {...props} name="pool" hint={t(`setup.${protocol}Makes`)} />
        {warnings.length === 0 ? null : (
          <div role="alert">
            <input type="hidden" name="warned" value={request.addresses} />
            {warnings.map((why) => (
              <MarkLine tone="warning" word={t("severity.warning")} text={words.reason(why)} />
            ))}
          </div>
        )}
        {mayCreate ? (
          <p class="actions">
            <button type="submit" class="primary">
              {t(warnings.length > 0 ? "setup.anyway" : "setup.create")}
            </button>
            <span class="muted">{t("setup.takes")}</span>
          </p>
        ) : (
          <p>{t("setup.forbidden")}</p>
        )}
      </form>
    </div>
  );
}

const patterns: Partial<Record<SetupField, string>> = {
  pool: "[a-z0-9]([a-z0-9.\\-]*[a-z0-9])?",
  peerASN: "[0-9]{1,10}",
  myASN: "[0-9]{1,10}",
};

function Field(props: SetupProps & { name: SetupField; example?: string; hint: Child }) {
  const { name, example, request, plan, hint } = props;
  const errors = [
    ...(plan?.issues ?? [])
      .filter(({ field }) => field === name)
      .map(({ why, message }) => (why ? words.reason(why) : message)),
    ...(plan?.taken ?? [])
      .filter(({ kind }) => name === (kind === "BGPPeer" ? "peerAddress" : "pool"))
      .map((object) => t("setup.taken", { object: nameOf(object) })),
  ];
  const id = `setup-${name}`;
  return (
    <div class="field">
      <label for={id}>{t(`setup.${name}`)}</label>
      <input
        {...{ id, name, value: request[name], placeholder: example, pattern: patterns[name] }}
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

function RangeHint({ suggestion }: SetupProps) {
  const { subnet, range, checkedBy: node } = suggestion ?? {};
  return (
    <>
      {subnet === undefined ? (
        <p>{t("setup.addressesLayer2")}</p>
      ) : range === undefined ? (
        <p>{t("setup.noneFree", { subnet })}</p>
      ) : node === undefined ? (
        <MarkLine tone="warning" word={t("setup.unchecked")} text={t("setup.uncheckedHint", { subnet })} />
      ) : (
        <MarkLine tone="good" word={t("setup.checked")} text={t("setup.checkedHint", { subnet, node })} />
      )}
      <p>{t("setup.dhcp")}</p>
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
