/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { serviceAnnotations } from "#core/config/mod.ts";
import type { ServiceDetail } from "#core/report/mod.ts";
import { annotate } from "../../ports.ts";
import { may, now, t } from "../reader.ts";
import { ServiceForm } from "./address_form.tsx";
import { ChangeButton } from "./change_button.tsx";

interface ServiceActionsProps {
  service: ServiceDetail;
  /** Those that can serve it. */
  pools: readonly string[];
}

/** Actions for the address of a Service. Each leads to a preview first. */
export function ServiceActions({ service, pools }: ServiceActionsProps) {
  const { namespace, name, addresses, asks = {} } = service;
  const target = { kind: "Service", namespace, name } as const;
  if (!may("patch", target)) return null;
  const others = pools.filter((pool) => pool !== service.pool);
  // Only the first address of each family can be requested.
  const families = Map.groupBy(addresses, (address) => address.includes(":"));
  const held = [...families.values()].map(([first]) => first).join(",");
  const form = (action: "move" | "pin", value: string): Child => (
    <ServiceForm request={{ action, namespace, service: name, value }} pools={others} />
  );
  return (
    <section aria-labelledby="actions-title">
      <h2 id="actions-title">{t("actions.title")}</h2>
      <div class="actions">
        {others.length === 0 ? null : form("move", "")}
        {form("pin", asks.addresses ?? held)}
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
              [serviceAnnotations.announcedAgain.name]: new Date(now()).toISOString(),
            })}
            label={t("actions.announceAgain")}
          />
        ) : null}
      </div>
    </section>
  );
}
