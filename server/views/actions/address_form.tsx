/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { serviceAnnotations } from "#core/config/mod.ts";
import type { ServiceDetail } from "#core/report/mod.ts";
import { annotate, type FieldNote } from "../../ports.ts";
import {
  type AddressRequest,
  type ServiceRequest,
  serviceChange,
  targetOfRequest,
} from "../../routes/address_request.ts";
import type { ShownRefusal } from "../../routes/other_writers.ts";
import { postTo } from "../hx.ts";
import { Crumb, Heading, Section } from "../parts/blocks.tsx";
import { objectPath } from "../paths.ts";
import { exists, may, now, t, words } from "../reader.ts";
import { ChangeButton, DiscardLink, HiddenFields, ShowAgain } from "./change_button.tsx";
import { FieldError, RefusalNote } from "./refusal.tsx";

interface FormProps<Request> {
  request: Request;
  /** The pools or nodes to which the Service can move. */
  choices: readonly string[];
  refusal?: ShownRefusal;
  children?: Child;
}

const fieldIds = { move: "move-pool", pin: "pin-address", prefer: "move-node" } as const;

/** Moves a Service to a pool or a node, or pins its address. */
function ServiceForm({ request, choices, refusal, children }: FormProps<ServiceRequest>) {
  const { faults = [] } = refusal ?? {};
  const { value, ...hidden } = request;
  const id = fieldIds[request.action];
  const control = {
    id,
    name: "value",
    ...(faults.length > 0 && { "aria-invalid": "true", "aria-describedby": `${id}-error` }),
  };
  return (
    <form id={`${id}-form`} class="actions" {...postTo("/preview")}>
      <HiddenFields fields={hidden} />
      <label for={id}>{t(`actions.${request.action}`)}</label>
      {request.action !== "pin" ? (
        <select {...control}>
          {choices.map((choice) => (
            <option selected={choice === value}>{choice}</option>
          ))}
        </select>
      ) : (
        <input {...control} type="text" value={value} size={24} spellcheck={false} />
      )}
      <button type="submit">{t("editor.preview")}</button>
      <FieldError id={id} sentences={faults.map(({ why }) => words.reason(why))} />
      {children}
    </form>
  );
}

/** One of the short forms again, with its input: after Cancel, or with a refusal. */
export function AddressFormPage({ request, choices, refusal }: FormProps<AddressRequest>) {
  const target = targetOfRequest(request);
  const { faults } = refusal ?? {};
  const again = <ShowAgain path="/preview" name="cancel" isUnsaved />;
  return (
    <>
      <Crumb href={objectPath(target)} label={<bdi>{target.name}</bdi>} />
      <Heading title={t("editor.change", { kind: target.kind, name: target.name })} />
      <div class="stack">
        {refusal && !faults ? <RefusalNote refusal={refusal} fieldAt={() => undefined} /> : null}
        <div role={faults && "alert"}>
          {"pool" in request ? (
            <ReserveForm {...request} faults={faults}>
              {again}
            </ReserveForm>
          ) : (
            <ServiceForm request={request} choices={choices} refusal={refusal}>
              {again}
            </ServiceForm>
          )}
        </div>
        <p>
          <DiscardLink href={objectPath(target)} />
        </p>
      </div>
    </>
  );
}

interface ReserveFormProps {
  pool: string;
  /** What the form starts with. */
  address: string;
  service?: string;
  faults?: readonly FieldNote[];
  children?: Child;
}

/** Reserves an address for a Service that does not exist yet. */
export function ReserveForm({ pool, address, service, faults = [], children }: ReserveFormProps) {
  if (!may("patch", { kind: "IPAddressPool", name: pool })) return null;
  const errors = Map.groupBy(faults, ({ path }) => (path === "service" ? "reserve-for" : "reserve-address"));
  const input = (id: "reserve-for" | "reserve-address"): Record<string, string | boolean> => ({
    ...{ id, type: "text", required: true, spellcheck: "false" },
    ...(errors.has(id) && { "aria-invalid": "true", "aria-describedby": `${id}-error` }),
  });
  return (
    <form id="reserve-form" class="actions" {...postTo("/reserve")}>
      <input type="hidden" name="pool" value={pool} />
      <label for="reserve-address">{t("actions.reserveAddress")}</label>
      <input {...input("reserve-address")} name="address" value={address} size={24} />
      <label for="reserve-for">{t("actions.reserveFor")}</label>
      <input {...input("reserve-for")} name="service" value={service} placeholder="shop/web" />
      <button type="submit">{t("editor.preview")}</button>
      {Array.from(errors, ([id, notes]) => (
        <FieldError id={id} sentences={notes.map(({ why }) => words.reason(why))} />
      ))}
      {children}
    </form>
  );
}

/** A Service that exists would reserve its address again, so its own annotation is removed instead of the pool's entry. */
export function EndReservation({
  pool,
  namespace,
  name,
  by,
}: Record<"pool" | "namespace" | "name" | "by", string>) {
  const [label, about] = [t("actions.endReservation"), `${namespace}/${name}`];
  const target = { kind: "Service", namespace, name } as const;
  if (by === "service" && exists(target))
    return (
      <ChangeButton change={annotate(target, serviceAnnotations.reserve.patch(null))} {...{ label, about }} />
    );
  if (!may("patch", { kind: "IPAddressPool", name: pool })) return null;
  return (
    <form class="inline" {...postTo("/reserve")}>
      <HiddenFields fields={{ pool, endReservationOf: about }} />
      <button type="submit" aria-label={`${label}: ${about}`}>
        {label}
      </button>
    </form>
  );
}

interface ServiceActionsProps {
  service: ServiceDetail;
  /** The pools that can give the Service an address. */
  pools: readonly string[];
  /** The nodes with a speaker. */
  nodes: readonly string[];
}

/** Actions for the address of a Service. Each leads to a preview first. */
export function ServiceActions({ service, pools, nodes }: ServiceActionsProps) {
  const { namespace, name, addresses, asks = {} } = service;
  const target = { kind: "Service", namespace, name } as const;
  if (!may("patch", target)) return null;
  const others = pools.filter((pool) => pool !== service.pool);
  const announcing = service.announcers.flatMap(({ protocol, node }) => (protocol === "layer2" ? node : []));
  const otherNodes = announcing.length === 1 ? nodes.filter((node) => !announcing.includes(node)) : [];
  // Only the first address of each family can be requested.
  const families = Map.groupBy(addresses, (address) => address.includes(":"));
  const held = [...families.values()].map(([first]) => first).join(",");
  const form = (action: ServiceRequest["action"], value: string, choices: readonly string[] = []): Child => (
    <ServiceForm request={{ action, namespace, service: name, value }} choices={choices} />
  );
  const { preferredNode, reserve, announcedAgain } = serviceAnnotations;
  const button = (label: string, annotations: Record<string, string | null>): Child => (
    <ChangeButton change={annotate(target, annotations)} label={label} />
  );
  const unpin = serviceChange({ action: "pin", namespace, service: name, value: "" }, addresses);
  const again = announcedAgain.patch(new Date(now()).toISOString());
  return (
    <Section name="actions" title={t("actions.title")}>
      <div class="actions">
        {others.length > 0 && form("move", "", others)}
        {otherNodes.length > 0 && form("prefer", "", otherNodes)}
        {asks.node !== undefined &&
          button(t("actions.unprefer", { node: asks.node }), preferredNode.patch(null))}
        {form("pin", asks.addresses ?? held)}
        {asks.addresses !== undefined && <ChangeButton change={unpin} label={t("actions.unpin")} />}
        {asks.isReserved
          ? button(t("actions.unreserve"), reserve.patch(null))
          : button(t("actions.reserve"), reserve.patch("true"))}
        {announcing.length > 0 && button(t("actions.announceAgain"), again)}
      </div>
    </Section>
  );
}
