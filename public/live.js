// Keeps the page up to date: receives the names of changed topics, refreshes the regions, and shows when that fails.

const visibleEveryMs = 10_000;
const retryRefreshMs = 3_000;
/** A form without an answer after this time shows a notice. */
const slowMs = 3_000;
/** The server writes to the stream every 10 s, so a longer silence shows that it is gone. */
const silentMs = 15_000;

let isStreaming = false;
/** "stale" while the controller does not answer, "expired" after the login has ended, and otherwise undefined. */
let trouble;
let contactAt = Date.now();
let isRetrying = false;
/** The login ends before the logout is answered. A reload would then cancel the logout's navigation. */
let isLoggingOut = false;
/** The IDs of the regions whose last refresh has failed. */
const failing = new Set();
/** Changes that arrived while the tab was hidden. */
const missed = new Set();
/** Asks for the stream, which opens again if it has ended. */
let reportVisibility = () => {};

function notifyRegions(name) {
  if (document.hidden) missed.add(name);
  else document.getElementById("live")?.dispatchEvent(new CustomEvent(name));
}

/** `heardAt` is when the stream last had data. */
function setStreamState(state, heardAt = 0) {
  const wasStreaming = isStreaming;
  isStreaming = state === "live";
  contactAt = Math.max(contactAt, heardAt);
  if (state === "ended") return endLogin();
  if (state === "lost" && wasStreaming && Date.now() - contactAt > silentMs) trouble ??= "stale";
  // A refresh shows whether the controller is gone, or back.
  if (isStreaming ? trouble : wasStreaming) notifyRegions("tick");
  showLive();
}

/** The login page leads back here. If that would lose input, the banner asks for the new token instead. */
function endLogin() {
  if (isLoggingOut) return;
  // A form that is on its way may have ended the login itself, and a refresh can get its answer first.
  const mustStay = hasInput() || document.querySelector("form[aria-busy]") !== null;
  if (!mustStay && trouble !== "expired") return location.reload();
  trouble = "expired";
  showLive();
}

/** "Live" only while events arrive and every refresh succeeds. Old data is grey, below a banner with the time of the last contact. */
function showLive() {
  const [mark, banner] = [document.getElementById("stream"), document.getElementById("stale")];
  document.documentElement.dataset.trouble = (banner && trouble) ?? "";
  if (!mark || !banner) return;
  const isLive = isStreaming && trouble === undefined;
  mark.dataset.tone = isLive ? "good" : "warning";
  setText(mark.querySelector("span"), isLive ? banner.dataset.live : banner.dataset.waiting);
  setText(banner.querySelector("time"), formats.withZone(formats.clock, contactAt));
}

function isRegion(element) {
  return element?.matches?.("[data-region]") === true;
}

function refreshFailed() {
  trouble ??= "stale";
  showLive();
  if (isRetrying) return;
  isRetrying = true;
  setTimeout(() => {
    isRetrying = false;
    notifyRegions("tick");
  }, retryRefreshMs);
}

function refreshed(region) {
  contactAt = Date.now();
  // The other regions are as old as they were until they have refreshed too.
  failing.delete(region.id);
  for (const id of failing) if (!document.getElementById(id)) failing.delete(id);
  if (trouble === undefined || failing.size > 0) return;
  trouble = undefined;
  notice(undefined);
  showLive();
}

/** A notice about a form that failed; the next page removes it. Without `text` it has the page's own text for the key. */
function notice(key, text) {
  const place = document.getElementById("notice");
  if (!place) return;
  place.hidden = key === undefined;
  setText(place, key === undefined ? "" : (text ?? place.dataset[key]));
}

function noticeOf({ headers }) {
  const text = headers.get("X-Notice");
  return text === null ? undefined : decodeURIComponent(text);
}

/** A form that may have been stored although no answer came. */
function isWrite({ sourceElement: form }) {
  return form.elements?.request !== undefined;
}

const slow = new WeakMap();
document.addEventListener("htmx:before:request", ({ detail: { ctx } }) => {
  // A request with a timeout of its own is expected to take long.
  if (isRegion(ctx.sourceElement) || ctx.request.timeout) return;
  slow.set(
    ctx,
    setTimeout(() => notice("slow"), slowMs),
  );
});
document.addEventListener("htmx:after:request", (event) => {
  const { ctx } = event.detail;
  const { status } = ctx.response;
  const isRefresh = isRegion(ctx.sourceElement);
  // A proxy answers with its own login page, which must not replace ours.
  const isForeign = !ctx.text.includes('id="main"');
  if (status === 401 || (status === 403 && isForeign)) {
    event.preventDefault();
    return endLogin();
  }
  if (isRefresh) return status < 500 ? refreshed(ctx.sourceElement) : requestFailed(ctx);
  // The server has refused a form without reading it, or a proxy has not reached it, so only this page has the input.
  const refusal = noticeOf(ctx.response);
  if (refusal === undefined && !(status >= 500 && isForeign)) return notice(undefined);
  event.preventDefault();
  if (refusal === undefined) requestFailed(ctx);
  else notice("refused", refusal);
});
document.addEventListener("htmx:finally:request", ({ detail: { ctx } }) => clearTimeout(slow.get(ctx)));
document.addEventListener("htmx:error", ({ detail: { ctx } }) => ctx?.request && requestFailed(ctx));
document.addEventListener("htmx:after:swap", showLive);

function requestFailed(ctx) {
  if (!isRegion(ctx.sourceElement)) return notice(isWrite(ctx) ? "unanswered" : "away");
  failing.add(ctx.sourceElement.id);
  refreshFailed();
}

document.addEventListener("submit", async (event) => {
  const { target: form, submitter } = event;
  if (form.matches('[action$="/logout"]')) markLogout(form);
  if (!form.closest("#expired")) return;
  event.preventDefault();
  const answer = await sendQuietly(form, submitter, "follow").catch(() => notice("away"));
  if (!answer) return;
  if (!answer.ok) return notice("away", noticeOf(answer));
  form.reset();
  reportVisibility();
  notifyRegions("tick");
});

/** The controller may be down. It ends the session at the next request that has this cookie (routes/guard.ts). */
function markLogout({ action }) {
  isLoggingOut = !hasInput();
  const path = new URL(action).pathname.replace(/\/logout$/, "") || "/";
  // biome-ignore lint/suspicious/noDocumentCookie: cookieStore needs HTTPS, and may finish after the page has gone.
  document.cookie = `metallb_logout=true; Path=${path}; Max-Age=86400; SameSite=Lax`;
}

function connect() {
  const workerUrl = document.getElementById("live")?.dataset.worker;
  if (!workerUrl) return;
  const worker = sharedWorker(workerUrl);
  const own = worker ? undefined : new EventStream(workerUrl, notifyRegions, setStreamState);
  const setVisibility = (word) => {
    if (worker) worker.port.postMessage(word);
    else if (word === "visible") void own.open();
    else own.close();
  };
  if (worker) {
    worker.port.onmessage = ({ data }) =>
      data.name ? notifyRegions(data.name) : setStreamState(data.state, data.heardAt);
  }
  reportVisibility = () => setVisibility(document.hidden ? "hidden" : "visible");
  document.addEventListener("visibilitychange", () => {
    reportVisibility();
    if (document.hidden) return;
    for (const name of missed) notifyRegions(name);
    missed.clear();
  });
  addEventListener("pagehide", () => setVisibility("closed"));
  addEventListener("pageshow", ({ persisted }) => {
    // After Back, the browser shows a form from its cache, although that form may have saved a change since.
    const isBack = performance.getEntriesByType("navigation")[0]?.type === "back_forward";
    const isCached = persisted || (isBack && document.querySelector("[data-again]") !== null);
    if (isCached && !hasInput()) location.reload();
    else if (persisted) reportVisibility();
  });
  setInterval(() => {
    if (document.hidden) return;
    setVisibility("visible");
    if (!isStreaming) notifyRegions("tick");
  }, visibleEveryMs);
  reportVisibility();
}

/** Undefined where the browser has no shared workers (Chrome on Android): each tab then opens its own stream. */
function sharedWorker(url) {
  try {
    return new SharedWorker(url);
  } catch {
    return undefined;
  }
}
connect();
