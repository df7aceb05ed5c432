/** Every route of the console, as a tenant. Every name that the tenant may not see contains the mark. */

import { afterEach, beforeAll, beforeEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { encode, incidentsFormat } from "#controller/incidents/stored.ts";
import { emptyRecord } from "#core/incidents/mod.ts";
import { type ResourceType, resources } from "#k8s/mod.ts";
import { annotate } from "#server/ports.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { seen } from "./client.ts";
import { fillCluster, openRealConsole } from "./real_console.ts";

setDefaultTimeout(120_000);
const mark = "xyzzy";
const foreign = { namespace: `${mark}-bank`, service: `${mark}-ledger`, pool: `${mark}-pool` };
const [held, reserved] = ["192.0.2.1", "192.0.2.3"];
const pin = (address: string) => ({ "metallb.io/loadBalancerIPs": address });
const sharing = (key: string) => ({ "metallb.io/allow-shared-ip": key });

/** The tenant's Services by their annotations. Each meets something foreign. */
const failedAt = Date.now() - 60_000;
const wishes: Record<string, Record<string, string>> = {
  sharer: { ...pin("192.0.2.2"), ...sharing("common") },
  taken: pin(held),
  "other-key": { ...pin("192.0.2.2"), ...sharing("mine") },
  reserved: pin(reserved),
  "other-pool": pin("198.51.100.1"),
  outside: pin("203.0.113.1"),
  "two-pools": { ...pin("198.51.100.1"), "metallb.io/address-pool": "lan" },
  misspelt: { "metallb.io/address-pool": "lna" },
  "none-left": {},
};

const serviceOf = (namespace: string, name: string, annotations: object, port = 80) => ({
  ...{ apiVersion: "v1", kind: "Service", metadata: { name, namespace, annotations } },
  spec: { type: "LoadBalancer", ports: [{ name: "http", protocol: "TCP", port }] },
});

/** Values for a route's parameters; one that is not listed gets all of them. */
const parameters: Record<string, string[]> = {
  namespace: ["shop", foreign.namespace],
  name: [...Object.keys(wishes), "lan", foreign.service, foreign.pool],
  kind: ["IPAddressPool", "L2Advertisement"],
  node: ["node1"],
  id: [`${Math.floor(failedAt / 1_000)}-node1`],
  file: [
    "services",
    "pools",
    "layer2",
    "bgp",
    "routes",
    "speakers",
    "history",
    "incidents",
    "outages",
  ].flatMap((list) => [`${list}.csv`, `${list}.json`]),
};
const queries = ["", `?q=${held}&search=192.0.2`, "?q=xyz&search=xyz"];

const forms: Record<string, string>[] = Object.values(wishes).flatMap((annotations) => {
  const text = JSON.stringify(serviceOf("shop", "new", annotations, 82));
  const target = { kind: "Service", namespace: "shop", name: "none-left" } as const;
  return [
    { source: "text", kind: "Service", text },
    { change: JSON.stringify({ what: "create", kind: "Service", text }) },
    { change: JSON.stringify(annotate(target, annotations)) },
  ];
});
forms.push({ source: "text", kind: "L2Advertisement", text: "spec: [" });

describe("a tenant", () => {
  let cluster: TestCluster;
  let routes: { method: string; path: string }[];

  beforeAll(async () => {
    routes = await registeredRoutes();
  });
  // The sweep over all routes also applies the changes.
  beforeEach(async () => {
    cluster = await TestCluster.start();
    const { client, api } = cluster;
    for (const name of ["shop", foreign.namespace]) await cluster.ensureNamespace(name);
    await client.create(resources.nodes, { metadata: { name: "node1" } });
    await cluster.pool("lan", [`${held}-${reserved}`]);
    await cluster.pool(foreign.pool, ["198.51.100.0/28"], {
      serviceAllocation: { namespaces: [foreign.namespace, `${mark}-missing`] },
    });
    const annotations = { "metallb.io/reservations": `${foreign.namespace}/${mark}-later=${reserved}` };
    await client.patch(resources.ipAddressPools, { name: "lan", namespace: ownNamespace }, "merge", {
      metadata: { annotations },
    });
    for (const pool of ["lan", foreign.pool]) {
      await client.create(resources.l2Advertisements, {
        ...{ apiVersion: "metallb.io/v1beta1", kind: "L2Advertisement" },
        metadata: { name: pool, namespace: ownNamespace },
        spec: { ipAddressPools: [pool] },
      });
    }
    api.addToken("tenant", { username: "tenant", groups: [] });
    api.addToken("admin", { username: "admin", groups: ["system:masters"] });
    await client.create(rbac("Role"), {
      metadata: { name: "services", namespace: "shop" },
      rules: [{ apiGroups: [""], resources: ["services"], verbs: ["get", "list", "create", "patch"] }],
    });
    await client.create(rbac("RoleBinding"), {
      metadata: { name: "tenant", namespace: "shop" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "services" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "tenant" }],
    });
    const times = { startedAt: failedAt, endedAt: failedAt + 30_000 };
    const outages = ["shop/taken", `${foreign.namespace}/${foreign.service}`].map((service) => ({
      ...times,
      service,
      code: "pods.all-on-dead-node",
      about: "Node/node1",
      node: "node1",
    }));
    const faults = [{ ...times, kind: "cut-off", nodes: ["node1"] }];
    await incidentsFormat.write(client, ownNamespace, {
      text: encode({ ...emptyRecord, faults, outages }, Date.now()),
    });
    await cluster.startController();
    const services = [
      serviceOf(foreign.namespace, foreign.service, pin(held)),
      serviceOf(foreign.namespace, `${mark}-sharer`, { ...pin("192.0.2.2"), ...sharing("common") }, 81),
      ...Object.entries(wishes).map(([name, wish]) => serviceOf("shop", name, wish)),
    ];
    for (const service of services) {
      await client.create(resources.services, service);
      await eventually("it has an event", async () => (await cluster.eventsOf(service.metadata.name))[0]);
    }
  });
  afterEach(() => cluster?.stop());

  async function ask(user: string, path: string, form?: Record<string, string>, more = {}): Promise<string> {
    const origin = `http://127.0.0.1:${cluster.controller?.port}`;
    const answer = await fetch(origin + path, {
      ...(form && { method: "POST", body: new URLSearchParams(form) }),
      headers: { Authorization: `Bearer ${user}`, Origin: origin, ...more },
      redirect: "manual",
    });
    expect([path, answer.status]).not.toEqual([path, 500]);
    // The stream has no end, and carries no data.
    if (answer.headers.get("Content-Type") === "text/event-stream")
      return String(await answer.body?.cancel());
    return `${answer.headers.get("Location")} ${await answer.text()}`;
  }

  /** The requests whose answer has a foreign name that the request itself does not have. */
  async function leaks(user: string, wanted: typeof routes): Promise<string[]> {
    const found: string[] = [];
    for (const { method, path: pattern } of wanted) {
      for (const path of pathsOf(pattern)) {
        const requests =
          method === "POST"
            ? forms.map((form) => [path, form] as const)
            : queries.map((query) => [path + query] as const);
        for (const [url, form] of requests) {
          for (const headers of [{}, { "HX-Request-Type": "partial", "Accept-Language": "ko" }]) {
            const typed = url.match(/xyzzy-\w+/g) ?? [];
            const answer = typed.reduce(
              (text, name) => text.replaceAll(name, ""),
              await ask(user, url, form, headers),
            );
            const at = answer.indexOf(mark);
            if (at >= 0) found.push(`${method} ${url}: ${answer.slice(Math.max(0, at - 80), at + 30)}`);
          }
        }
      }
    }
    return found;
  }

  test("the routes that tenants may use have foreign names for an admin", async () => {
    const paths = [
      "/services",
      "/playground",
      "/preview",
      "/history",
      "/incidents",
      "/incidents/:id",
      "/search",
      "/api/v1/services",
    ];
    for (const path of paths) {
      const wanted = routes.filter((route) => route.path === path);
      expect([path, (await leaks("admin", wanted)).length > 0]).toEqual([path, true]);
    }
    expect(await ask("admin", "/api/v1/services.csv")).toContain(foreign.service);
    const { events } = await cluster.console<{ events: { message: string }[] }>("services/shop/taken");
    // Everybody in a namespace can read its events with kubectl.
    expect(events[0]?.message).toEndWith("is held by a Service of another namespace");
  });

  test("starts the playground in its own namespace", async () => {
    expect(seen(await ask("tenant", "/playground"))).toContain("Result for shop/my-app");
  });

  test("still reads why a Service waits, and the names of its own pools", async () => {
    const page = async (name: string, more = {}) =>
      seen(await ask("tenant", `/services/shop/${name}`, undefined, more));
    expect(await page("taken")).toContain(`address ${held} is held by Service (hidden)`);
    expect(await page("taken", { "Accept-Language": "ko" })).toContain("(비공개)");
    expect(await page("none-left")).toContain('pool "lan" has no free IPv4 address');
    expect(await page("misspelt")).toContain('there is no IPAddressPool named "lna"; known pools: lan');
    expect(await page("other-key")).toContain('not "mine"');
  });

  test("finds no foreign name on any route", async () => {
    expect(routes.length).toBeGreaterThan(50);
    const inOrder = routes.toSorted((a, b) => Number(a.path === "/apply") - Number(b.path === "/apply"));
    expect(await leaks("tenant", inOrder)).toEqual([]);
  });
});

/** From a console with all that a controller gives it. */
async function registeredRoutes(): Promise<{ method: string; path: string }[]> {
  const size = { services: 0, nodes: 0 };
  const api = await fillCluster(size);
  const { app, stop } = await openRealConsole(api, size, 0);
  stop();
  api.close();
  const routes = app.routes.filter(({ path }) => !path.endsWith("*"));
  return [...new Map(routes.map(({ method, path }) => [method + path, { method, path }])).values()];
}

function pathsOf(pattern: string): string[] {
  const [whole, name = ""] = /:(\w+)(\{.*\})?\??/.exec(pattern) ?? [];
  if (whole === undefined) return [pattern];
  const values = parameters[name] ?? Object.values(parameters).flat();
  return values.flatMap((value) => pathsOf(pattern.replace(whole, value)));
}

function rbac(kind: string): ResourceType {
  return {
    group: "rbac.authorization.k8s.io",
    version: "v1",
    plural: `${kind.toLowerCase()}s`,
    kind,
    namespaced: true,
  };
}
