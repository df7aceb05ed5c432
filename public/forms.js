// Sends each form once. A form's answer takes the place of the page, so that a failure keeps the input. A redirect loads a new document.

/** Whether the answer that is awaited is the same page in another language. */
let isShownAgain = false;
/** A preview has an entry in the browser's history, so that Back cancels it. */
let hasPreviewEntry = false;
let isDiscarding = false;

function isEdited(control) {
  if (control.type === "checkbox") return control.checked !== control.defaultChecked;
  if (!control.options) return control.value !== control.defaultValue;
  return control.value !== (control.querySelector("[selected]") ?? control.options[0])?.value;
}

// A refresh leaves a marked form alone (`morphSkip` in layout.tsx).
document.addEventListener("input", ({ target }) => {
  const form = target.closest("form[hx-boost]");
  form?.toggleAttribute("data-typed", [...form.querySelectorAll("input, select, textarea")].some(isEdited));
  // A result about the previous value says nothing about this one.
  document.querySelector(`[data-about="${target.id}"]`)?.replaceChildren();
});

/** Whether leaving the page would lose something. The server marks a form in which it repeats input that is not stored. */
function hasInput() {
  return document.querySelector("form:is([data-typed], :has([data-unsaved])):not([aria-busy])") !== null;
}

addEventListener("beforeunload", (event) => !isDiscarding && hasInput() && event.preventDefault());

document.addEventListener("htmx:after:swap", ({ detail: { ctx } }) => {
  if (ctx?.target !== document.body || isShownAgain) return;
  scrollTo(0, 0);
  (document.getElementById("refusal") ?? document.querySelector("h1"))?.focus();
  if (hasPreviewEntry || !document.getElementById("cancel")) return;
  history.pushState(history.state, "");
  hasPreviewEntry = true;
});

document.addEventListener("htmx:before:history:restore", (event) => {
  if (!hasPreviewEntry) return;
  event.preventDefault();
  hasPreviewEntry = false;
  document.getElementById("cancel")?.click();
});

document.addEventListener("click", (event) => {
  isDiscarding = event.target.id === "discard" && !event.ctrlKey && !event.metaKey;
  // The second click of a double click may land on the answer, whose button at that place applies the change.
  if (event.detail > 1 && event.target.closest?.("button")?.form?.method === "post") event.preventDefault();
  else if (event.target.id === "cancel" && hasPreviewEntry) {
    event.preventDefault();
    history.back();
  }
});

document.addEventListener("htmx:config:request", (event) => {
  const form = event.detail.ctx.sourceElement;
  if (form.ariaBusy === "true") event.preventDefault();
  else if (form.matches("form[hx-boost]")) form.ariaBusy = "true";
});
document.addEventListener("htmx:finally:request", ({ detail: { ctx } }) => {
  if (!ctx.hx?.redirect) ctx.sourceElement.ariaBusy = null;
  if (ctx.target === document.body) isShownAgain = false;
});

document.addEventListener("htmx:before:response", async (event) => {
  const { hx, response } = event.detail.ctx;
  const [, download] = /filename="(.+)"/.exec(response.headers.get("Content-Disposition") ?? "") ?? [];
  if (!hx.redirect && !download) return;
  event.preventDefault();
  notice(undefined);
  if (hx.redirect) return hasPreviewEntry ? location.replace(hx.redirect) : location.assign(hx.redirect);
  const href = URL.createObjectURL(await response.raw.blob());
  Object.assign(document.createElement("a"), { href, download }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
});

/** Sends a form without changing the page. A redirect counts as success, and is followed only if that is asked for. */
function sendQuietly(form, submitter, redirect = "manual") {
  const body = new URLSearchParams(new FormData(form, submitter));
  return fetch(form.action, { method: "POST", body, redirect });
}

// A reload would lose the input, so the theme and the language change in place.
document.addEventListener("submit", async (event) => {
  const { target: form, submitter } = event;
  if (!form.closest(".preferences") || !submitter?.name) return;
  event.preventDefault();
  form.closest("details")?.removeAttribute("open");
  if (submitter.name === "theme") showTheme(form, submitter.value);
  const isSaved = await sendQuietly(form, submitter).catch(() => notice("away"));
  if (isSaved && submitter.name === "language") showAgain();
});

function showTheme(form, theme) {
  document.documentElement.dataset.theme = theme;
  document.querySelector("meta[name=color-scheme]").content = theme === "system" ? "light dark" : theme;
  for (const button of form.querySelectorAll("button")) button.ariaPressed = String(button.value === theme);
}

/** A form that fills its page has a hidden button, which asks for the page again and writes nothing. */
function showAgain() {
  const again = document.querySelector("[data-again]");
  isShownAgain = true;
  if (again) again.form.requestSubmit(again);
  else void htmx.ajax("GET", location.href, { target: document.body, swap: "outerMorph" });
}
