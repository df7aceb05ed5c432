/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { compareNames } from "#core/cluster/mod.ts";
import { pageOf } from "#core/report/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { pageSizeDefault, poolPath, poolsPath, servicePath, servicesPath } from "../../views/paths.ts";
import { PoolRegion } from "../../views/pool.tsx";
import { sortPools } from "../../views/pool_order.ts";
import { PoolsButtons, PoolsRegion } from "../../views/pools.tsx";
import { t } from "../../views/reader.ts";
import { ServiceRegion } from "../../views/service.tsx";
import { ServicesRegion } from "../../views/services.tsx";
import type { ConsoleEnv } from "../context.ts";
import { listSchema, parseQuery, poolSchema, serviceSchema } from "../query.ts";
import { detailOf, problemsAbout, showGone, showList, showRegion } from "../show.tsx";
import { dayMs, latest } from "./past.tsx";

export const addressPages = new Hono<ConsoleEnv>();

addressPages.get("/pools", (c) => {
  const { port } = c.var;
  const query = parseQuery(poolSchema, c.req.query());
  const all = port.pools();
  const region = <PoolsRegion pools={sortPools(all, query)} isEmpty={all.length === 0} query={query} />;
  return showList(c, "pools", poolsPath(query), region, { buttons: <PoolsButtons /> });
});

addressPages.get("/pools/:name", (c) => {
  const { port } = c.var;
  const name = c.req.param("name");
  const pool = port.pool(name);
  const view = detailOf("pools", name, poolPath(name));
  if (!pool)
    return showGone(c, view, "pool", ["pools", "configuration"], {
      title: t("message.noPool", { name }),
      command: shell`kubectl -n ${c.var.features.installation.namespace} get ipaddresspools`,
      hint: view.crumbs,
    });
  const requested = parseQuery(listSchema, c.req.query()).page;
  const { page } = pageOf(pool.holders, { page: requested, pageSize: pageSizeDefault });
  const props = { pool, page, problems: problemsAbout(port, "IPAddressPool", name) };
  return showRegion(c, <PoolRegion {...props} />, { ...view, heading: null });
});

addressPages.get("/services", (c) => {
  const { port } = c.var;
  const requested = parseQuery(serviceSchema, c.req.query());
  const services = port.services(requested);
  const query = { ...requested, page: services.page };
  const days = services.rows.map(({ namespace, name }) =>
    port.availability({ service: `${namespace}/${name}`, since: port.now() - dayMs }),
  );
  const props = { services, days, query };
  return showList(c, "services", servicesPath(query), <ServicesRegion {...props} />, {
    buttons: (
      <a class="button" href="/playground">
        {t("playground.title")}
      </a>
    ),
  });
});

addressPages.get("/services/:namespace/:name", async (c) => {
  const { port } = c.var;
  const { namespace, name } = c.req.param();
  await port.loadEvents?.(namespace, name);
  const service = port.service(namespace, name);
  const frame = detailOf("services", `${namespace}/${name}`, servicePath(namespace, name));
  const crumbs = [frame.crumbs, <a href={servicesPath({ search: `${namespace}/` })}>{namespace}</a>];
  const view = { ...frame, crumbs, heading: name };
  if (!service)
    return showGone(c, view, "service", ["services"], {
      title: t("message.noService", { name: view.title }),
      command: shell`kubectl -n ${namespace} get service ${name}`,
      hint: <a href="/services">{t("services.showAll")}</a>,
    });
  const subject = { is: "service", name: `${namespace}/${name}` } as const;
  const props = {
    service,
    availability: port.availability({ service: subject.name, since: port.now() - dayMs }),
    hasAskedCheck: c.req.query("done") === "probe",
    history: latest(port, { subject }),
    pools: c.var.features.actions.poolsFor(namespace, name).sort(compareNames),
    nodes: port.speakers().map(({ node }) => node),
  };
  return showRegion(c, <ServiceRegion {...props} />, { ...view, heading: null });
});
