/** Forms, URLs and headers for the console of a real controller, without a socket. */
import { afterAll, expect } from "bun:test";
import { Hono } from "hono";
import { fieldName } from "#server/editor/edit_text.ts";
import { type EditorKind, fields, formKinds } from "#server/editor/fields.ts";
import { fragmentHeaders, origin } from "../console/client.ts";
import { fillCluster, openRealConsole, realToken } from "../console/real_console.ts";
import type { Choices } from "./choices.ts";
import { damageJson, damageText, edgeTexts, markup } from "./damage.ts";
import { fuzz } from "./fuzz.ts";
import { anyAnnotations, damagedDocument, examples, varied } from "./generators/objects.ts";

type Form = Record<string, string>;

interface Visit {
  readonly path: string;
  readonly headers: Form;
  readonly form?: Form;
}

const size = { services: 3, nodes: 2, hasBgp: true };
const api = await fillCluster(size);
const { app, stop } = await openRealConsole(api, size, size.services);
afterAll(() => {
  stop();
  api.close();
});
/** The console answers its own errors with a page; a finding needs the error itself. */
let lastError: Error | undefined;
const observed = new Hono()
  .use(async (c, next) => {
    await next();
    lastError = c.error;
  })
  .route("/", app);
const login = await send({ path: "/login", headers: {}, form: { token: realToken } });
const session = login.headers.getSetCookie()[0]?.split(";")[0] ?? "";

async function send({ path, headers, form }: Visit): Promise<Response> {
  const content = form && { method: "POST", body: new URLSearchParams(form) };
  return await observed.request(origin + path, { headers: { Origin: origin, ...headers }, ...content });
}

async function isServed(visit: Visit, status = 200): Promise<boolean> {
  // A login would end the session that it replaces.
  const Cookie = visit.path === "/login" ? "" : `${session}${visit.headers.Cookie ?? ""}`;
  const answer = await send({ ...visit, headers: { ...visit.headers, Cookie } });
  const text = await answer.text();
  if (answer.status >= 500) throw lastError ?? new Error(`Status ${answer.status}`);
  if (answer.headers.get("Content-Type")?.includes("html")) expect(text.includes(markup)).toBe(false);
  expect(new URL(answer.headers.get("Location") ?? "/", origin).origin).toBe(origin);
  return answer.status === status;
}

function damaged(choose: Choices, form: Form): Form {
  const damage = (text: string): string =>
    choose.oneIn(2) ? choose.pick(edgeTexts) : damageText(choose, text);
  const kept = Object.entries(form).filter(() => !choose.oneIn(20));
  return Object.fromEntries(kept.map(([name, text]) => [name, choose.oneIn(5) ? damage(text) : text]));
}

function anyHeaders(choose: Choices): Form {
  const headers = damaged(choose, {
    "Accept-Language": choose.pick(["en-US,en;q=0.9", "ko"]),
    Cookie: "; metallb_theme=dark",
    Referer: `${origin}/pools`,
    ...(choose.oneIn(4) && fragmentHeaders),
    ...(choose.oneIn(20) && { "Content-Type": "multipart/form-data; boundary=x" }),
  });
  return Object.fromEntries(
    Object.entries(headers).map(([name, text]) => [name, text.replace(/[^ -~]/g, "")]),
  );
}

const pathValues: Readonly<Record<string, readonly string[]>> = {
  name: ["first", "s0"],
  namespace: ["default"],
  peer: ["router"],
  node: ["node0"],
  kind: formKinds,
  file: ["services.csv", "pools.json", "history.csv", "constructor.csv"],
};
const queries = Object.entries({
  search: "10.0.0.1",
  q: "default/s0",
  sort: "state",
  order: "descending",
  state: "pending",
  page: "2",
  size: "1",
  hours: "24",
  until: "2026-01-02",
  group: "all",
  node: "node0",
  peer: "router",
  next: "/pools",
  done: "create",
});
/** Without the event stream, which never ends. */
const pages = app.routes.filter(({ method, path }) => method === "GET" && path !== "/events");

fuzz("console URLs", {
  runs: 200,
  generate(choose): Visit {
    const path = choose.pick(pages).path.replace(/:(\w+)(\{.*\})?/g, (_, name: string) => {
      const values = choose.oneIn(3) ? edgeTexts : (pathValues[name] ?? edgeTexts);
      return encodeURIComponent(choose.pick(values).toWellFormed());
    });
    const query = damaged(choose, Object.fromEntries(choose.list(6, () => choose.pick(queries))));
    return { path: `${path}?${new URLSearchParams(query)}`, headers: anyHeaders(choose) };
  },
  check: isServed,
});

function editorForm(choose: Choices, kind: EditorKind = choose.pick(formKinds)): Form {
  const example = choose.pick(examples.filter((each) => each.kind === kind));
  return {
    kind,
    text: damagedDocument(choose, varied(choose, example)),
    source: choose.pick(["fields", "text"]),
    [fieldName(["metadata", "name"])]: "second",
    ...Object.fromEntries(fields[kind].map(({ path, unset = "" }) => [fieldName(path), unset])),
  };
}

function changeForm(choose: Choices): Form {
  const target = choose.pick([
    { kind: "IPAddressPool", name: "first" },
    { kind: "Service", namespace: "default", name: "s0" },
    { kind: "Node", name: "node0" },
  ]);
  const { kind, text } = editorForm(choose);
  const change = choose.pick([
    { what: "create", kind, text },
    { what: "replace", target, text },
    { what: "patch", target, patch: { metadata: { annotations: anyAnnotations(choose, target.kind) } } },
    { what: "delete", target },
  ]);
  return { change: JSON.stringify(damageJson(choose, change)) };
}

/** None of these writes, so each input meets the same cluster. */
const forms: readonly [path: string, make: (choose: Choices) => Form][] = [
  ["/draft", editorForm],
  ["/preview", editorForm],
  ["/preview", changeForm],
  ["/preview", () => ({ action: "pin", namespace: "default", service: "s0", value: "10.0.0.9" })],
  ["/playground", (choose) => ({ ...editorForm(choose, "Service"), nodes: "node0, node1" })],
  ["/reserve", () => ({ pool: "first", address: "10.0.0.9", service: "shop/web" })],
  ["/preferences", () => ({ language: "ko", theme: "dark" })],
  ["/login", () => ({ token: realToken, next: "/pools" })],
];

fuzz("console forms", {
  runs: 150,
  generate(choose): Visit {
    const [path, make] = choose.pick(forms);
    return { path, headers: anyHeaders(choose), form: damaged(choose, make(choose)) };
  },
  check: isServed,
});

fuzz("console writes", {
  runs: 100,
  generate(choose): Visit {
    const form = { ...changeForm(choose), ...(choose.oneIn(4) && { version: choose.pick(edgeTexts) }) };
    return { path: "/apply", headers: anyHeaders(choose), form };
  },
  check: (visit) => isServed(visit, 303),
});
