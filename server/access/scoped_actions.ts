import { type Tenant, visibleEffects, visibleTo } from "#core/report/mod.ts";
import type { ActionPort } from "../ports.ts";
import { filtered } from "./scoped_port.ts";

/**
 * The actions for the user of the current request. What the API server answers to the user's own token stays as it is.
 * Everything else comes from the controller's state, and is filtered for a tenant.
 */
export function actionsFor(currentTenant: () => Tenant | undefined, actions: ActionPort): ActionPort {
  const ofTenant = (tenant: Tenant): Partial<ActionPort> => ({
    grants: actions.grants.bind(actions),
    read: actions.read.bind(actions),
    apply: actions.apply.bind(actions),
    objects: () =>
      actions.objects().filter(({ kind, name }) => kind === "IPAddressPool" && tenant.pools.has(name)),
    async tryService(...request) {
      const tried = await actions.tryService(...request);
      return tried.ok ? visibleTo(tenant, tried) : tried;
    },
    async preview(...request) {
      const tried = await actions.preview(...request);
      if (!tried.ok) return tried;
      return { ok: true, value: { ...tried.value, effects: visibleEffects(tenant, tried.value.effects) } };
    },
  });
  return new Proxy(actions, {
    get(_, name: keyof ActionPort) {
      return (...request: unknown[]): unknown => {
        const tenant = currentTenant();
        const method = tenant ? (ofTenant(tenant)[name] ?? filtered(tenant, actions)[name]) : actions[name];
        return Reflect.apply(method, actions, request);
      };
    },
  });
}
