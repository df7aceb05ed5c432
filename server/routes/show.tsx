/** @jsxImportSource hono/jsx */

import type { Context } from "hono";
import type { Child } from "hono/jsx";
import type { JSX } from "hono/jsx/jsx-runtime";
import { withTenantLinks } from "../access/tenant_paths.ts";
import type { ConsoleSection } from "../views/frame.ts";
import { type Done, Layout, MessagePage } from "../views/layout.tsx";
import { Heading } from "../views/parts/blocks.tsx";
import { t } from "../views/reader.ts";
import type { ConsoleEnv } from "./context.ts";

type Element = JSX.Element;
type Status = 200 | 401 | 403 | 404 | 409 | 413 | 422 | 429 | 500 | 503;

/** htmx requests a part of a page with this header; whole pages, boosted links and the browser's history use `full`. */
export function isFragment(c: Context): boolean {
  return c.req.header("HX-Request-Type") === "partial";
}

/** A search form submits every field; the address bar gets the short URL. A refresh after a poke keeps it. */
export function setCanonicalUrl(c: Context, url: string): void {
  if (isFragment(c) && c.req.header("HX-Source")?.startsWith("form")) c.header("HX-Replace-Url", url);
}

interface View {
  title: string;
  section?: ConsoleSection;
  apiPath?: string;
  /** The page without its frame. */
  page: () => Element;
  /** The part that refreshes; absent: the whole page. */
  fragment?: () => Element;
  status?: Status;
  /** A form, which a reload would empty. */
  hasInput?: boolean;
}

/** One URL, two forms: a fragment for htmx, the whole document otherwise. */
export function show(c: Context<ConsoleEnv>, view: View): Response | Promise<Response> {
  const { theme, session, port, features } = c.var;
  // Without script, Back must bring the form as it was opened, because the browser puts the input into it again.
  c.header("Cache-Control", view.hasInput ? "private, no-cache" : "no-store");
  c.header("Vary", "HX-Request-Type");
  const { status = 200 } = view;
  c.status(status);
  if (isFragment(c)) return c.html(render(c, view.fragment ?? view.page));
  const document = () => (
    <Layout
      theme={theme}
      features={features}
      title={view.title}
      section={view.section}
      apiPath={view.apiPath}
      hasInput={view.hasInput || c.req.method === "POST"}
      user={session?.identity.username}
      overview={session === undefined || status === 500 ? undefined : port.overview()}
      done={doneIn(c.req.query("done"))}
      isNamespaced={session?.identity.namespaces !== undefined}
    >
      {view.page()}
    </Layout>
  );
  return c.html(render(c, document).then((html) => `<!doctype html>${html}`));
}

interface RegionView extends Omit<View, "page" | "fragment"> {
  /** Links to the pages above this one. */
  crumbs?: Child;
  /** Default: the title. */
  heading?: string;
  /** Beside the heading. */
  buttons?: Child;
}

/** A page with a heading, and below it one region that refreshes. */
export function showRegion(
  c: Context<ConsoleEnv>,
  region: Element,
  view: RegionView,
): Response | Promise<Response> {
  const { crumbs, heading = view.title, buttons } = view;
  const page = () => (
    <>
      {crumbs && (
        <nav class="crumbs" aria-label={t("crumbs.label")}>
          {crumbs}
        </nav>
      )}
      <Heading title={heading}>{buttons}</Heading>
      {region}
    </>
  );
  return show(c, { ...view, page, fragment: () => region });
}

/** Renders with the user's rights: a second time if a control asked about rights that had to be fetched. */
export async function render(c: Context<ConsoleEnv>, element: () => Element): Promise<string> {
  const { rights, session } = c.var;
  c.set("renderedAt", c.var.port.now());
  const first = String(element());
  const final = (await rights?.learn()) ? String(element()) : first;
  return session?.identity.namespaces ? withTenantLinks(final) : final;
}

/** A page with only a message. */
export function showMessage(
  c: Context<ConsoleEnv>,
  message: { status: Status; title: string; sentences: string[]; section?: ConsoleSection },
): Response | Promise<Response> {
  return show(c, {
    ...message,
    page: () => <MessagePage title={message.title} sentences={message.sentences} />,
  });
}

/** The result of a write, from the URL that it redirected to. */
function doneIn(done: string | undefined): Done | undefined {
  return done === "create" || done === "replace" || done === "delete" || done === "probe" ? done : undefined;
}
