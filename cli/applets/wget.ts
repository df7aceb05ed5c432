import { parseArgs } from "node:util";
import type { Applet } from "./mod.ts";

const usage = "wget [-q] [-S] [-T SECONDS] [--header 'NAME: VALUE'] [--no-check-certificate] -O - URL";

const options = {
  quiet: { type: "boolean", short: "q" },
  "server-response": { type: "boolean", short: "S" },
  "no-check-certificate": { type: "boolean" },
  "output-document": { type: "string", short: "O" },
  timeout: { type: "string", short: "T" },
  header: { type: "string", multiple: true },
} as const;

/** The part of BusyBox's `wget` that prints a page, for `kubectl exec POD -- wget -qO- localhost:7472/metrics`. */
export const wget: Applet = async (args, output) => {
  const { url, flags, timeoutMs, headers } = parse(args);
  if (!flags.quiet) output.stderr(`Connecting to ${url.host}\n`);
  let response: Response;
  try {
    response = await fetch(here(url), {
      headers,
      signal: timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs),
      tls: { rejectUnauthorized: !flags["no-check-certificate"] },
    });
  } catch (error) {
    throw new Error(`can't connect to ${url.host}: ${whyNot(error)}`);
  }
  const line = `HTTP/1.1 ${response.status} ${response.statusText}`.trimEnd();
  if (flags["server-response"]) {
    output.stderr(
      `${[line, ...[...response.headers].map(([name, value]) => `${name}: ${value}`)].join("\n  ")}\n`,
    );
  }
  if (!response.ok) throw new Error(`server returned error: ${line}`);
  try {
    for await (const bytes of response.body ?? []) await output.stdout(bytes);
  } catch (error) {
    throw new Error(`the answer broke off: ${(error as Error).message}`);
  }
  return 0;
};

function whyNot(error: unknown): string {
  const { code, name, message } = error as Error & { code?: string };
  if (/ConnectionRefused|ECONNREFUSED/.test(code ?? "")) return "Connection refused";
  return name === "TimeoutError" ? "download timed out" : message;
}

/**
 * In a sandbox without namespaces a pod has no localhost of its own; METALLB_SANDBOX_LOCALHOST is the address to use
 * instead.
 */
function here(url: URL): URL {
  const own = process.env.METALLB_SANDBOX_LOCALHOST;
  if (!own || !["localhost", "127.0.0.1"].includes(url.hostname)) return url;
  const mapped = new URL(url);
  mapped.hostname = own;
  return mapped;
}

function parse(args: readonly string[]) {
  const { values: flags, positionals, tokens } = parseArgs({ args, options, strict: false, tokens: true });
  const headers = new Headers({ "user-agent": "Wget" });
  for (const { name, rawName, value } of tokens.filter((token) => token.kind === "option")) {
    const { type } = options[name as keyof typeof options] ?? wrong(`unrecognized option: ${rawName}`);
    if (type === "string" && value === undefined) wrong(`${rawName} needs a value`);
    if (name === "header") addHeader(headers, String(value));
  }
  const { timeout: seconds, "output-document": file } = flags;
  const [target] = positionals;
  if (positionals.length > 1) wrong("one URL at a time");
  if (target === undefined) return wrong("no URL is given");
  // There is no disk to write to, and a file name in a request must never create a file on the machine.
  if (file !== "-") wrong("this program writes to standard output only: add -O -");
  const timeoutMs = seconds === undefined ? undefined : Number(seconds) * 1_000;
  if (timeoutMs !== undefined && !(timeoutMs > 0))
    wrong(`a timeout is a number of seconds, not "${seconds}"`);
  return { url: urlOf(target), flags, timeoutMs, headers };
}

function addHeader(headers: Headers, text: string): void {
  const colon = text.indexOf(":");
  if (colon < 1) wrong(`a header is NAME: VALUE, not "${text}"`);
  headers.set(text.slice(0, colon).trim(), text.slice(colon + 1).trim());
}

/** Allows only HTTP and HTTPS: other URLs, such as `file:`, could read local files. */
function urlOf(target: string): URL {
  const text = /^[a-z][a-z0-9+.-]*:\/\//i.test(target) ? target : `http://${target}`;
  const url = URL.parse(text);
  if (url && (url.protocol === "http:" || url.protocol === "https:")) return url;
  return wrong(`not an http or https URL: ${target}`);
}

function wrong(what: string): never {
  throw new Error(`${what}\nUsage: ${usage}`);
}
