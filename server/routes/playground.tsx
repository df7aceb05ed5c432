/** @jsxImportSource hono/jsx */

import { reason } from "#core/reason/mod.ts";
import type { ActionPort, Refusal } from "../ports.ts";
import { Playground, PlaygroundPage } from "../views/actions/playground.tsx";
import { t } from "../views/reader.ts";
import type { PlaygroundRequest } from "./change.ts";
import type { PageContext } from "./context.ts";
import { show } from "./show.tsx";

/** The playground. `refused`: why the Service was not created. */
export async function showPlayground(
  c: PageContext,
  actions: ActionPort,
  { text, nodes }: PlaygroundRequest,
  refused?: Refusal,
): Promise<Response> {
  const podNodes = [...new Set(nodes.split(/[\s,]+/).filter(Boolean))];
  const outcome = await actions.tryService(text, podNodes);
  const { session } = c.var;
  const namespaces = session?.identity.namespaces;
  const isForeign = outcome.ok && namespaces?.includes(outcome.value.service.namespace) === false;
  const tried = outcome.ok && !isForeign ? outcome.value : undefined;
  const refusal = isForeign ? foreign(namespaces) : outcome.ok ? refused : outcome.refusal;
  const objects = (tried?.pools ?? []).map((name) => ({ kind: "IPAddressPool", name }) as const);
  const props = { text, podNodes, tried, objects, refusal };
  return await show(c, <PlaygroundPage {...props} />, {
    title: t("playground.title"),
    section: "services",
    hasInput: true,
    fragment: <Playground {...props} />,
  });
}

function foreign(namespaces: readonly string[]): Refusal {
  const why = reason("text.foreign-namespace", { namespaces: namespaces.join(", ") });
  return { code: "forbidden", message: "", faults: [{ path: "metadata.namespace", why }] };
}
