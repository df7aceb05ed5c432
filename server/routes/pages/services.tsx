/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { compareNames } from "#core/cluster/mod.ts";
import type { ActionPort } from "../../ports.ts";
import { servicePath, servicesPath } from "../../views/paths.ts";
import { t } from "../../views/reader.ts";
import { ServiceGone, ServiceRegion } from "../../views/service.tsx";
import { ServicesRegion } from "../../views/services.tsx";
import type { ConsoleEnv } from "../context.ts";
import { clampPage, parseServiceQuery } from "../query.ts";
import { setCanonicalUrl, showRegion } from "../show.tsx";
import { historyOf } from "./history_of.ts";
import { dayMs, pastOf } from "./incidents.tsx";

export function servicePages(actions: ActionPort | undefined): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/services", (c) => {
    const { port } = c.var;
    const requested = parseServiceQuery(c.req.query());
    const services = clampPage(requested.page, (page) => port.services({ ...requested, page }));
    const query = { ...requested, page: services.page };
    const url = servicesPath(query);
    setCanonicalUrl(c, url);
    const days = services.rows.map(({ namespace, name }) =>
      port.availability({ service: `${namespace}/${name}`, since: port.now() - dayMs }),
    );
    const props = { services, days, query };
    return showRegion(c, <ServicesRegion {...props} />, {
      title: t("nav.services"),
      section: "services",
      apiPath: `/api/v1${url}`,
      buttons: actions && (
        <a class="button" href="/playground">
          {t("playground.title")}
        </a>
      ),
    });
  });

  app.get("/services/:namespace/:name", async (c) => {
    const { port } = c.var;
    const { namespace, name } = c.req.param();
    await port.loadEvents?.(namespace, name);
    const service = port.service(namespace, name);
    const apiPath = `/api/v1${servicePath(namespace, name)}`;
    const crumbs = [
      <a href="/services">{t("nav.services")}</a>,
      <a href={servicesPath({ search: `${namespace}/` })}>{namespace}</a>,
    ];
    const view = {
      title: `${namespace}/${name}`,
      section: "services",
      apiPath,
      crumbs,
      heading: name,
    } as const;
    if (!service)
      return showRegion(c, <ServiceGone namespace={namespace} name={name} />, {
        ...view,
        status: 404,
      });
    const subject = { is: "service", name: `${namespace}/${name}` } as const;
    const props = {
      service,
      past: pastOf(port, [1, 7, 30], { service: subject.name }),
      history: historyOf(port, subject),
      pools: actions?.poolsFor(namespace, name).sort(compareNames),
    };
    return showRegion(c, <ServiceRegion {...props} />, view);
  });
  return app;
}
