// Adds to htmx: counts ages on, shows clocks in local time, and moves the focus sensibly after a navigation. Every page
// also works without it, but does not update itself.

const units = {
  en: { d: " d", h: " h", min: " min", s: " s" },
  ko: { d: "일", h: "시간", min: "분", s: "초" },
};
const unit = units[document.documentElement.lang] ?? units.en;
const clock = new Intl.DateTimeFormat(document.documentElement.lang, {
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
  hourCycle: "h23",
});
const dayAndClock = new Intl.DateTimeFormat(document.documentElement.lang, {
  ...clock.resolvedOptions(),
  hour12: undefined,
  month: "short",
  day: "numeric",
});
const day = new Intl.DateTimeFormat(document.documentElement.lang, {
  dateStyle: "medium",
  timeStyle: "long",
});

const zone = new Intl.DateTimeFormat(document.documentElement.lang, { timeZoneName: "short" });
/** As an option of the format, the zone would make Korean spell out the units. */
const withZone = (format, at) => `${format.format(at)} ${zone.formatToParts(at).at(-1).value}`;

/** The difference between the server's clock and the browser's. */
const skewMs = Number(document.body.dataset.now) - Date.now();

/** The same rule as in server/i18n/format.ts. */
function duration(ms) {
  const s = Math.max(0, Math.floor(ms / 1000));
  const [min, h, d] = [Math.floor(s / 60), Math.floor(s / 3600), Math.floor(s / 86400)];
  const pair = (large, largeUnit, small, smallUnit) =>
    small === 0 ? large + largeUnit : `${large}${largeUnit} ${small}${smallUnit}`;
  if (s < 60) return s + unit.s;
  if (s < 3600) return min + unit.min;
  if (s < 86400) return pair(h, unit.h, min % 60, unit.min);
  return pair(d, unit.d, h % 24, unit.h);
}

function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

function showTimes() {
  const now = Date.now() + skewMs;
  for (const time of document.querySelectorAll("time[data-age]")) {
    setText(time, duration(now - Number(time.dataset.age)));
    time.title = day.format(Number(time.dataset.age));
  }
  for (const time of document.querySelectorAll("time[data-clock]")) {
    setText(time, withZone(clock, Number(time.dataset.clock)));
    time.title = day.format(Number(time.dataset.clock));
  }
  for (const element of document.querySelectorAll("[data-utc], svg title"))
    setText(
      element,
      element.textContent.replace(/(\d{4}-\d\d-\d\d) ([\d:]{8}) UTC/g, (_, date, time) =>
        withZone(dayAndClock, new Date(`${date}T${time}Z`)),
      ),
    );
}

// The region's URL can have changed while this refresh waited behind a search.
document.addEventListener("htmx:before:request", (event) => {
  const { ctx } = event.detail;
  if (ctx.sourceElement.matches("[data-region]"))
    ctx.request.action = ctx.sourceElement.getAttribute("hx-get");
});

// Results give their region a new URL, and htmx then drops a search that still waits for its delay.
document.addEventListener("htmx:after:swap", (event) => {
  const { sourceElement: form, request } = event.detail.ctx ?? {};
  const input = form?.matches("[data-region] form[role=search]") && form.elements.search;
  if (input && input.value !== new URL(request.action, location.href).searchParams.get("search"))
    form.requestSubmit();
});

// One polite live region for the whole console, outside the parts that refresh: it announces a change of the alarms.
let announced = document.getElementById("strip")?.dataset.alarm;
function announceAlarms() {
  const alarm = document.getElementById("strip")?.dataset.alarm;
  if (alarm === undefined || alarm === announced) return;
  announced = alarm;
  setText(document.getElementById("announcement"), alarm);
}

let path = location.pathname;
document.addEventListener("htmx:after:swap", (event) => {
  showTimes();
  announceAlarms();
  if (location.pathname === path) return;
  path = location.pathname;
  showLive();
  const isSearch = event.detail.ctx?.request?.form?.getAttribute("role") === "search";
  document.querySelector(isSearch ? "main input[type=search]" : "h1")?.focus({ preventScroll: true });
});

/** Ctrl-K or / moves to the search, except in a field where one can type a slash. */
function wantsSearch(event) {
  if (event.altKey || event.shiftKey) return false;
  if (event.key === "k") return event.ctrlKey || event.metaKey;
  const isTyping = event.target.matches?.("input, textarea, select, [contenteditable]");
  return event.key === "/" && !event.ctrlKey && !event.metaKey && !isTyping;
}

document.addEventListener("keydown", (event) => {
  const find = document.getElementById("find");
  if (!find) return;
  if (wantsSearch(event)) {
    event.preventDefault();
    find.focus();
    find.select();
    return;
  }
  if (!find.form.contains(event.target)) return;
  const links = [...find.form.querySelectorAll("#found a")];
  const at = links.indexOf(document.activeElement);
  if (event.key === "Escape") {
    find.value = "";
    document.getElementById("found").replaceChildren();
    find.focus();
  } else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    event.preventDefault();
    const next = at + (event.key === "ArrowDown" ? 1 : -1);
    (links[next] ?? find).focus();
  }
});

/** A click elsewhere or Escape closes a menu. */
for (const type of ["click", "keydown"]) {
  document.addEventListener(type, (event) => {
    const menu = document.querySelector("details.menu[open]");
    if (!menu || (type === "click" ? menu.contains(event.target) : event.key !== "Escape")) return;
    menu.open = false;
    if (type === "keydown") menu.querySelector("summary").focus();
  });
}

// Back fetches a page again, so the input of the form that was sent from it is put in again. It is kept in memory only.
let sent;
let isGoingBack = false;
document.addEventListener(
  "submit",
  ({ target: form }) => {
    if (!form.id || form.method !== "post") return;
    sent = { path: location.pathname, id: form.id, input: new FormData(form), source: form.dataset.edited };
  },
  true,
);
document.addEventListener("htmx:before:history:restore", () => {
  isGoingBack = true;
});

function restoreInput() {
  const form = sent?.path === location.pathname && document.getElementById(sent.id);
  if (!form) return;
  for (const control of form.querySelectorAll("input, select, textarea")) {
    const values = sent.input.getAll(control.name);
    if (control.type === "checkbox") control.checked = values.includes(control.value);
    else if (values.length > 0) control.value = values[0];
  }
  form.querySelector(`[data-source="${sent.source}"]`)?.dispatchEvent(new Event("change"));
  if (sent.source) markEdited(form, sent.source);
}

/** Both buttons of the editor send the half that was edited last, even before the other half has followed. */
function markEdited(form, source) {
  form.dataset.edited = source;
  for (const button of form.querySelectorAll("button[name=source]")) button.value = source;
}
document.addEventListener("input", ({ target }) => {
  const half = target.closest("[data-source]");
  if (half) markEdited(target.form, half.dataset.source);
});

/** A morph leaves what the user has typed, but this half must show what the other one says. */
function showAsRendered(half) {
  for (const control of half.querySelectorAll("input, textarea, option")) {
    if ((control.closest("select") ?? control) === document.activeElement) continue;
    if (control.matches("option")) control.selected = control.defaultSelected;
    else if (control.type === "checkbox") control.checked = control.defaultChecked;
    else control.value = control.defaultValue;
  }
}

document.addEventListener("htmx:after:swap", ({ detail: { ctx } }) => {
  const source = ctx?.sourceElement?.dataset?.source;
  if (source) showAsRendered(document.querySelector(`[data-source]:not([data-source="${source}"])`));
  else if (ctx?.target !== document.body) return;
  else if (isGoingBack) {
    isGoingBack = false;
    restoreInput();
  } else document.getElementById("refusal")?.focus();
  // A morph does not open details.
  document.querySelector("details[data-open]")?.setAttribute("open", "");
});

setInterval(showTimes, 1000);
showTimes();
