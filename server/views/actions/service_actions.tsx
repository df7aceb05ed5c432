/** @jsxImportSource hono/jsx */

import type { Instant } from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import type { ServiceDetail } from "#core/report/mod.ts";
import type { Words } from "../../i18n/mod.ts";
import { annotate } from "../../ports.ts";
import { ChangeButton } from "./change_button.tsx";
import { may } from "./may.tsx";

interface ServiceActionsProps {
  service: ServiceDetail;
  /** Names of all pools. */
  pools: readonly string[];
  now: Instant;
  words: Words;
}

/** Actions for the address of a Service. Each leads to a preview first. */
export function ServiceActions({ service, pools, now, words }: ServiceActionsProps) {
  const { t } = words;
  const { namespace, name, addresses, asks = {} } = service;
  const target = { kind: "Service", namespace, name } as const;
  if (!may("patch", target)) return null;
  const others = pools.filter((pool) => pool !== service.pool);
  // Only the first address of each family can be requested.
  const families = Map.groupBy(addresses, (address) => address.includes(":"));
  const held = [...families.values()].map(([first]) => first).join(",");
  return (
    <section aria-labelledby="actions-title">
      <h2 id="actions-title">{t("actions.title")}</h2>
      <div class="actions">
        {others.length === 0 ? null : (
          <form method="post" action="/preview">
            <ServiceFields service={service} action="move" />
            <label for="move-pool">{t("actions.move")}</label>
            <select id="move-pool" name="value">
              {others.map((pool) => (
                <option>{pool}</option>
              ))}
            </select>
            <button type="submit">{t("editor.preview")}</button>
          </form>
        )}
        <form method="post" action="/preview">
          <ServiceFields service={service} action="pin" />
          <label for="pin-address">{t("actions.pin")}</label>
          <input
            id="pin-address"
            name="value"
            type="text"
            value={asks.addresses ?? held}
            size={24}
            autocomplete="off"
          />
          <button type="submit">{t("editor.preview")}</button>
        </form>
        {asks.addresses === undefined ? null : (
          <ChangeButton
            change={annotate(target, serviceAnnotations.loadBalancerIps.patch(null))}
            label={t("actions.unpin")}
          />
        )}
        <ChangeButton
          change={annotate(target, serviceAnnotations.reserve.patch(asks.isReserved ? null : "true"))}
          label={t(asks.isReserved ? "actions.unreserve" : "actions.reserve")}
        />
        {service.announcers.some(({ protocol }) => protocol === "layer2") ? (
          <ChangeButton
            change={annotate(target, {
              [serviceAnnotations.announcedAgain.name]: new Date(now).toISOString(),
            })}
            label={t("actions.announceAgain")}
          />
        ) : null}
      </div>
    </section>
  );
}

function ServiceFields({ service, action }: { service: ServiceDetail; action: "move" | "pin" }) {
  return (
    <>
      <input type="hidden" name="action" value={action} />
      <input type="hidden" name="namespace" value={service.namespace} />
      <input type="hidden" name="service" value={service.name} />
    </>
  );
}
