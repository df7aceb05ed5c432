/** @jsxImportSource hono/jsx */
import type { Context } from "hono";
import { reason } from "#core/reason/mod.ts";
import type { Effects, ServiceTrial } from "#core/report/mod.ts";
import type { ActionPort, Refusal } from "../ports.ts";
import { Playground, PlaygroundPage } from "../views/actions/playground.tsx";
import type { TrialRequest } from "./change.ts";
import type { ConsoleEnv } from "./context.ts";
import { show } from "./show.tsx";

/** The playground. `refused`: why the Service was not created. */
export async function showTrial(
  c: Context<ConsoleEnv>,
  actions: ActionPort,
  { text, nodes }: TrialRequest,
  refused?: Refusal,
): Promise<Response> {
  const podNodes = [...new Set(nodes.split(/[\s,]+/).filter(Boolean))];
  const tried = await actions.tryService(text, podNodes);
  const { words, session } = c.var;
  const namespaces = session?.identity.namespaces;
  const isForeign = tried.ok && namespaces?.includes(tried.value.service.namespace) === false;
  const trial = tried.ok && !isForeign ? visibleTrial(tried.value, namespaces) : undefined;
  const refusal = isForeign ? foreign(namespaces) : tried.ok ? refused : tried.refusal;
  const objects = (trial?.pools ?? []).map((name) => ({ kind: "IPAddressPool", name }) as const);
  const props = { text, podNodes, trial, objects, words, refusal };
  return await show(c, {
    title: words.t("trial.title"),
    section: "services",
    hasInput: true,
    page: () => <PlaygroundPage {...props} />,
    fragment: () => <Playground {...props} />,
  });
}

function foreign(namespaces: readonly string[]): Refusal {
  const why = reason("text.foreign-namespace", { namespaces: namespaces.join(", ") });
  return { code: "forbidden", message: "", faults: [{ path: "metadata.namespace", why }] };
}

/** Removes Services that the user may not see. */
export function visibleEffects(effects: Effects, namespaces: readonly string[] | undefined): Effects {
  if (namespaces === undefined) return effects;
  const isOwn = ({ service }: { service: string }) => namespaces.includes(service.split("/")[0] ?? "");
  return {
    addresses: effects.addresses.filter(isOwn),
    announcers: effects.announcers.filter(isOwn),
    refused: effects.refused.filter(isOwn),
    ...{ sessions: [], routes: [], more: 0 },
    // The reasons name nodes, pools and peers of the whole cluster.
    unknown: effects.unknown.length > 0 ? [reason("predict.not-shown")] : [],
    isPartial: effects.isPartial,
  };
}

/** Removes other namespaces from the Services that share the address. */
function visibleTrial(trial: ServiceTrial, namespaces: readonly string[] | undefined): ServiceTrial {
  if (namespaces === undefined) return trial;
  const sharedWith = trial.sharedWith.filter((service) => namespaces.includes(service.split("/")[0] ?? ""));
  return { ...trial, sharedWith, warnings: [] };
}
