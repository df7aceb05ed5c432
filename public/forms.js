// Sends each form once, and keeps what the user has typed. Drafts stay in memory, because they can contain BGP passwords.

/** The input of the forms on earlier pages, by path and form. */
const drafts = new Map();
let shownPath = location.pathname;
/** Whether the next page is one that the user has seen before: after Back, or in another language. */
let isShownAgain = false;

// A refresh leaves a marked form alone (`morphSkip` in layout.tsx).
document.addEventListener("input", ({ target }) => {
  if (target.closest("main") && target.form?.method === "post") target.form.dataset.typed = "";
  const half = target.closest("[data-source]");
  if (half) markEdited(target.form, half.dataset.source);
  // A result about the previous value says nothing about this one.
  document.querySelector(`[data-about="${target.id}"]`)?.replaceChildren();
});

/** Each button of the editor sends the half that was edited last, even before the other half has followed. */
function markEdited(form, source) {
  form.dataset.edited = source;
  for (const control of form.elements) if (control.name === "source") control.value = source;
}

/** A form with `data-keeps="typed"` has variants, which share only what the user has typed. */
function saveDraft(form) {
  const key = `${shownPath} ${form.id}`;
  const isShared = form.dataset.keeps === "typed";
  const input = new FormData(form);
  const values = new Map(isShared ? drafts.get(key)?.values : []);
  for (const { name, value, defaultValue } of form.querySelectorAll("input, select, textarea"))
    if (!isShared || value !== defaultValue) values.set(name, input.getAll(name));
  drafts.set(key, { values, source: form.dataset.edited });
}

function restoreDraft(form) {
  const { values, source } = drafts.get(`${shownPath} ${form.id}`) ?? {};
  if (!values) return;
  for (const control of form.querySelectorAll("input, select, textarea")) {
    const typed = values.get(control.name);
    if (!typed) continue;
    if (control.type === "checkbox") control.checked = typed.includes(control.value);
    else if (typed.length > 0) control.value = typed[0];
    if (control.matches("[hx-post]")) control.dispatchEvent(new Event("input", { bubbles: true }));
  }
  form.dataset.typed = "";
  form.querySelector(`[data-source="${source}"]`)?.dispatchEvent(new Event("change"));
  if (source) markEdited(form, source);
}

/** A morph leaves what the user has typed, but these controls must show what the server has sent. */
function showAsRendered(part) {
  for (const control of part.querySelectorAll("input, textarea, option")) {
    if ((control.closest("select") ?? control) === document.activeElement) continue;
    if (control.matches("option")) control.selected = control.defaultSelected;
    else if (control.type === "checkbox") control.checked = control.defaultChecked;
    else control.value = control.defaultValue;
  }
}

document.addEventListener("htmx:before:history:restore", () => {
  isShownAgain = true;
});

document.addEventListener("htmx:before:swap", ({ detail: { ctx } }) => {
  if (ctx.target !== document.body) return;
  for (const form of document.querySelectorAll("main form[method=post]")) {
    if (form.id && (form.matches("[data-typed]") || form === ctx.sourceElement)) saveDraft(form);
    // The next page may have a form with the same ID, which the morph would leave as it is.
    delete form.dataset.typed;
    form.ariaBusy = null;
    form.reset();
  }
});

document.addEventListener("htmx:after:swap", ({ detail: { ctx } }) => {
  const source = ctx?.sourceElement?.dataset?.source;
  if (source) showAsRendered(document.querySelector(`[data-source]:not([data-source="${source}"])`));
  else if (ctx?.target === document.body) enterPage(ctx.request.method);
  else return;
  // A morph does not open details.
  document.querySelector("details[data-open]")?.setAttribute("open", "");
});

function enterPage(method) {
  const isSamePath = shownPath === location.pathname;
  shownPath = location.pathname;
  for (const form of document.querySelectorAll("main form[id]")) {
    if (isShownAgain || (isSamePath && method === "GET" && form.dataset.keeps)) restoreDraft(form);
    // The answer to a form repeats its input.
    else if (method === "POST") form.dataset.typed = "";
    else drafts.delete(`${shownPath} ${form.id}`);
  }
  if (!isShownAgain) document.getElementById("refusal")?.focus();
  isShownAgain = false;
}

// The second click of a double click may land on the next page, whose button at that place applies the change.
document.addEventListener(
  "click",
  (event) => {
    if (event.detail > 1 && event.target.closest?.("button")?.form?.method === "post") event.preventDefault();
  },
  true,
);

const isPostForm = (element) => element.matches("form[method=post]");
document.addEventListener("htmx:config:request", (event) => {
  const { ctx } = event.detail;
  if (isPostForm(ctx.sourceElement) && ctx.sourceElement.ariaBusy === "true") event.preventDefault();
  if (ctx.request.submitter?.matches("[data-again]")) ctx.push = "false";
});
document.addEventListener("htmx:before:request", ({ detail: { ctx } }) => {
  if (isPostForm(ctx.sourceElement)) ctx.sourceElement.ariaBusy = "true";
});
document.addEventListener("htmx:finally:request", ({ detail: { ctx } }) => {
  ctx.sourceElement.ariaBusy = null;
});

// A file is fetched like a page, so that its button shows the wait, and a failure leaves the page as it is.
document.addEventListener("htmx:before:response", async (event) => {
  const { headers, raw } = event.detail.ctx.response;
  const [, download] = /filename="(.+)"/.exec(headers.get("Content-Disposition") ?? "") ?? [];
  if (download === undefined) return;
  event.preventDefault();
  notice(undefined);
  const href = URL.createObjectURL(await raw.blob());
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

/** A page that has answered a form has a hidden button, which asks for it again and writes nothing. */
function showAgain() {
  const again = document.querySelector("[data-again]");
  isShownAgain = true;
  if (again) again.form.requestSubmit(again);
  else
    void htmx.ajax("GET", location.pathname + location.search, { target: document.body, swap: "outerMorph" });
}

document.addEventListener("htmx:finally:request", ({ detail: { ctx } }) => {
  if (ctx.target === document.body) isShownAgain = false;
});
