/** Serves the console under a path such as `/metallb`. Routes and views know only paths from the root. */
import { Hono, type MiddlewareHandler } from "hono";

const pathAttributes = [
  ...["href", "src", "action", "formaction", "data-worker"],
  ...["hx-get", "hx-post", "hx-action", "hx-push-url", "hx-replace-url"],
];
const pathHeaders = ["Location", "HX-Redirect", "HX-Replace-Url"];

/** `/metallb` for `https://example.net/metallb/`; empty at the root. */
export function subPathOf(baseUrl: URL | undefined): string {
  return baseUrl?.pathname.replace(/\/+$/, "") ?? "";
}

/** Takes the sub-path from each request. A proxy may have done so already. */
export function withoutSubPath(subPath: string, app: Pick<Hono, "fetch">): Hono {
  const inner = (text: string): string => {
    const url = URL.parse(text);
    if (!url || !`${url.pathname}/`.startsWith(`${subPath}/`)) return text;
    url.pathname = url.pathname.slice(subPath.length);
    return url.href;
  };
  return new Hono().all("*", (c) => {
    const request = new Request(inner(c.req.url), c.req.raw);
    const referer = request.headers.get("Referer");
    if (referer !== null) request.headers.set("Referer", inner(referer));
    return app.fetch(request, c.env);
  });
}

/** Adds the sub-path to the links, redirects and cookies of each answer. */
export function addSubPath(subPath: string): MiddlewareHandler {
  const rewriter = new HTMLRewriter();
  for (const name of pathAttributes) {
    rewriter.on(`[${name}^="/"]`, {
      element: (element) => void element.setAttribute(name, subPath + element.getAttribute(name)),
    });
  }
  return async (c, next) => {
    await next();
    if (c.res.headers.get("Content-Type")?.startsWith("text/html")) {
      c.res = new Response(rewriter.transform(await c.res.text()), c.res);
    }
    const { headers } = c.res;
    for (const name of pathHeaders) {
      if (headers.get(name)?.startsWith("/")) headers.set(name, subPath + headers.get(name));
    }
    const cookies = headers.getSetCookie();
    headers.delete("Set-Cookie");
    for (const cookie of cookies)
      headers.append(
        "Set-Cookie",
        cookie.replace("; Path=/", () => `; Path=${subPath}`),
      );
  };
}
