/** @jsxImportSource hono/jsx */

import type { FieldNote } from "../../ports.ts";
import { type AddressRequest, type ServiceRequest, targetOfRequest } from "../../routes/address_request.ts";
import type { ShownRefusal } from "../../routes/other_writers.ts";
import { Crumb, Heading } from "../layout.tsx";
import { objectPath } from "../paths.ts";
import { t, words } from "../reader.ts";
import { HiddenFields } from "./change_button.tsx";
import { FieldError, RefusalNote } from "./refusal.tsx";
import { ReserveForm } from "./reserve_form.tsx";

interface FormProps<Request> {
  request: Request;
  /** Those to which the Service can move. */
  pools: readonly string[];
}

/** Moves a Service to a pool, or pins its address. */
export function ServiceForm({
  request,
  pools,
  faults = [],
}: FormProps<ServiceRequest> & { faults?: readonly FieldNote[] }) {
  const { value, ...hidden } = request;
  const id = request.action === "move" ? "move-pool" : "pin-address";
  const control = {
    id,
    name: "value",
    ...(faults.length > 0 && { "aria-invalid": "true", "aria-describedby": `${id}-error` }),
  };
  return (
    <form id={`${id}-form`} class="actions" method="post" action="/preview">
      <HiddenFields fields={hidden} />
      <label for={id}>{t(`actions.${request.action}`)}</label>
      {request.action === "move" ? (
        <select {...control}>
          {pools.map((pool) => (
            <option selected={pool === value}>{pool}</option>
          ))}
        </select>
      ) : (
        <input {...control} type="text" value={value} size={24} spellcheck={false} />
      )}
      <button type="submit">{t("editor.preview")}</button>
      <FieldError id={id} sentences={faults.map(({ why }) => words.reason(why))} />
    </form>
  );
}

/** One of the short forms again, with its input: after Cancel, or with a refusal. */
export function AddressFormPage({
  request,
  pools,
  refusal,
}: FormProps<AddressRequest> & { refusal?: ShownRefusal }) {
  const target = targetOfRequest(request);
  const { faults } = refusal ?? {};
  return (
    <>
      <Crumb href={objectPath(target)} label={<bdi>{target.name}</bdi>} />
      <Heading title={t("editor.change", { kind: target.kind, name: target.name })} />
      <div class="stack">
        {refusal && !faults ? <RefusalNote refusal={refusal} fieldAt={() => undefined} /> : null}
        <div role={faults && "alert"}>
          {"pool" in request ? (
            <ReserveForm {...request} faults={faults} />
          ) : (
            <ServiceForm request={request} pools={pools} faults={faults} />
          )}
        </div>
        <p>
          <a href={objectPath(target)}>{t("editor.discard")}</a>
        </p>
      </div>
    </>
  );
}
