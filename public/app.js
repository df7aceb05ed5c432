// Adds to htmx: counts ages on, shows clocks in local time, and handles the keyboard. Every page also works without it, but
// does not update itself.

const units = {
  en: { d: " d", h: " h", min: " min", s: " s" },
  ko: { d: "일", h: "시간", min: "분", s: "초" },
};

function formatsOf(language) {
  const clock = new Intl.DateTimeFormat(language, {
    hour: "2-digit",
    minute: "2-digit",
    second: "2-digit",
    hourCycle: "h23",
  });
  const withDay = { ...clock.resolvedOptions(), hour12: undefined, month: "short", day: "numeric" };
  const zone = new Intl.DateTimeFormat(language, { timeZoneName: "short" });
  return {
    unit: units[language] ?? units.en,
    clock,
    dayAndClock: new Intl.DateTimeFormat(language, withDay),
    day: new Intl.DateTimeFormat(language, { dateStyle: "medium", timeStyle: "long" }),
    /** As an option of the format, the zone would make Korean spell out the units. */
    withZone: (format, at) => `${format.format(at)} ${zone.formatToParts(at).at(-1).value}`,
  };
}
let formats = formatsOf(document.documentElement.lang);

/** htmx replaces only the body when the user chooses another language. */
function followLanguage() {
  const { lang } = document.body;
  if (lang === document.documentElement.lang) return;
  document.documentElement.lang = lang;
  formats = formatsOf(lang);
}

/** The difference between the server's clock and the browser's. */
const skewMs = Number(document.body.dataset.now) - Date.now();

/** The same rule as in server/i18n/format.ts. */
function duration(ms) {
  const { unit } = formats;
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
  const { clock, dayAndClock, day, withZone } = formats;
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

document.addEventListener("htmx:after:swap", () => {
  followLanguage();
  showTimes();
  announceAlarms();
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
    for (const menu of document.querySelectorAll("details:is(.menu, .popup)[open]")) {
      if (type === "click" ? menu.contains(event.target) : event.key !== "Escape") continue;
      menu.open = false;
      if (type === "keydown") menu.querySelector("summary").focus();
    }
  });
}

setInterval(showTimes, 1000);
showTimes();
