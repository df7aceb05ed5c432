/** Posts to the webhook. Its URL is a secret, so nothing that leaves this file contains any part of it. */
import type { WallMs } from "#core/time/mod.ts";
import { readText } from "#k8s/mod.ts";
import type { WebhookAnswer } from "#server/ports.ts";
import type { Message } from "./message.ts";

const answerMaxMs = 10_000;
const answerLengthMax = 200;
/** A shorter part of a URL, such as "api", is no secret. */
const secretLengthMin = 4;

export interface Attempt extends WebhookAnswer {
  /** Another attempt with the same message cannot succeed. */
  readonly isFinal?: boolean;
  readonly retryAfterMs?: number;
}

/** The file is read each time, because the kubelet updates it when the Secret changes. */
export async function readUrl(file: string): Promise<URL | Attempt> {
  const text = await readText(file).catch(() => undefined);
  if (text === undefined)
    return { isAccepted: false, text: `${file} is missing. The Secret must have the key "url"` };
  const url = URL.parse(text.trim());
  const isWeb = url?.protocol === "http:" || url?.protocol === "https:";
  return isWeb
    ? url
    : { isAccepted: false, text: `${file} contains no URL that begins with http:// or https://` };
}

export async function post(
  file: string,
  message: Message,
  now: WallMs,
  signal: AbortSignal,
): Promise<Attempt> {
  const url = await readUrl(file);
  if (!(url instanceof URL)) return url;
  try {
    const answer = await fetch(url, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(message),
      redirect: "manual",
      // A connection from before a node's failure may lead nowhere.
      keepalive: false,
      signal: AbortSignal.any([signal, AbortSignal.timeout(answerMaxMs)]),
    });
    const { ok, status, headers } = answer;
    return {
      isAccepted: ok,
      text: `HTTP ${status} ${withoutSecrets(await startOf(answer), url)}`.trim(),
      isFinal: status < 500 && status !== 408 && status !== 429,
      retryAfterMs: retryAfterOf(headers.get("Retry-After"), now),
    };
  } catch (error) {
    // The message of an error may quote the URL.
    const { code, name } = error as { code?: unknown; name: string };
    return { isAccepted: false, text: typeof code === "string" ? code : name };
  }
}

/** The rest of the body is not read, because it may be endless. */
async function startOf({ body }: Response): Promise<string> {
  for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) return text;
  return "";
}

/** An error page may repeat the path. */
function withoutSecrets(text: string, { href }: URL): string {
  const parts = new Set(href.split(/[^\w-]+/).filter(({ length }) => length >= secretLengthMin));
  return text
    .replace(/[\w-]+/g, (word) => (parts.has(word) ? "…" : word))
    .replace(/\s+/g, " ")
    .slice(0, answerLengthMax);
}

/** RFC 9110 §10.2.3: seconds or a date. */
function retryAfterOf(header: string | null, now: WallMs): number | undefined {
  if (header === null) return undefined;
  const delayMs = /^[\d.]+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - now;
  return Number.isNaN(delayMs) ? undefined : delayMs;
}
