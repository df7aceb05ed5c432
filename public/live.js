// Keeps the page up to date: receives the names of changed topics, refreshes the regions, and shows when that fails.

const visibleEveryMs = 10_000;
const retryRefreshMs = 3_000;
/** A click without an answer after this time shows a notice. */
const slowMs = 3_000;

let streamState = "lost";
/** When regions began to fail to refresh; undefined while they succeed. */
let staleSince;
let refreshedAt = Date.now();
let isRetrying = false;
/** Changes that arrived while the tab was hidden. */
const missed = new Set();

function notifyRegions(name) {
  if (document.hidden) missed.add(name);
  else document.getElementById("live")?.dispatchEvent(new CustomEvent(name));
}

function setStreamState(state) {
  streamState = state;
  // The session has ended; the reload leads to the login page and back.
  if (state === "ended") location.reload();
  showLive();
}

/** "Live" only while events arrive and every refresh succeeds; otherwise the time of the last refresh. */
function showLive() {
  const mark = document.getElementById("stream");
  if (!mark) return;
  const isLive = streamState === "live" && staleSince === undefined;
  mark.dataset.tone = isLive ? "good" : "warning";
  const since = clock.format(staleSince ?? refreshedAt);
  const { on, off, stale } = mark.dataset;
  const text = isLive ? on : staleSince === undefined ? off : stale.replace("{time}", since);
  setText(mark.querySelector("span"), text);
}

function isRegion(element) {
  return element?.matches?.("[data-region]") === true;
}

function refreshFailed() {
  staleSince ??= refreshedAt;
  showLive();
  if (isRetrying) return;
  isRetrying = true;
  setTimeout(() => {
    isRetrying = false;
    notifyRegions("tick");
  }, retryRefreshMs);
}

function refreshed() {
  refreshedAt = Date.now();
  if (staleSince === undefined) return;
  staleSince = undefined;
  showLive();
}

/** A notice about a click that failed; the next page removes it. Without `text` it has the page's own text for the key. */
function notice(key, text) {
  const place = document.getElementById("notice");
  if (!place) return;
  place.hidden = key === undefined;
  setText(place, key === undefined ? "" : (text ?? place.dataset[key]));
}

const slow = new WeakMap();
document.addEventListener("htmx:before:request", ({ detail: { ctx } }) => {
  if (isRegion(ctx.sourceElement)) return;
  slow.set(
    ctx,
    setTimeout(() => notice("slow"), slowMs),
  );
});
document.addEventListener("htmx:after:request", (event) => {
  const { ctx } = event.detail;
  // A proxy answers with its own login page, which does not belong into a region.
  if (ctx.response.status === 403 && isRegion(ctx.sourceElement)) {
    event.preventDefault();
    return location.reload();
  }
  // The server has refused a form without reading it, so only this page has the input.
  const refusal = ctx.response.headers.get("X-Notice");
  if (refusal !== null && !isRegion(ctx.sourceElement)) {
    event.preventDefault();
    return notice("refused", decodeURIComponent(refusal));
  }
  const isGood = ctx.response.status < 500;
  if (!isRegion(ctx.sourceElement)) notice(undefined);
  else if (isGood) refreshed();
  else refreshFailed();
});
document.addEventListener("htmx:finally:request", ({ detail: { ctx } }) => clearTimeout(slow.get(ctx)));
document.addEventListener("htmx:error", ({ detail: { ctx } }) => {
  if (!ctx?.request) return;
  if (isRegion(ctx.sourceElement)) refreshFailed();
  else notice("away");
});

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
    worker.port.onmessage = ({ data }) => (data.name ? notifyRegions(data.name) : setStreamState(data.state));
  }
  const reportVisibility = () => setVisibility(document.hidden ? "hidden" : "visible");
  document.addEventListener("visibilitychange", () => {
    reportVisibility();
    if (document.hidden) return;
    for (const name of missed) notifyRegions(name);
    missed.clear();
  });
  addEventListener("pagehide", () => setVisibility("closed"));
  addEventListener("pageshow", (event) => event.persisted && reportVisibility());
  setInterval(() => document.hidden || setVisibility("visible"), visibleEveryMs);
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
