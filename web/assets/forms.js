// Forms: progress while one is sent, never twice at once, and answers that leave the rest of the page as it is.

import { say } from "./clocks.js";
import { revealError } from "./errors.js";
import { ANSWER_MS_MAX, followBank, isAway, keepDone, lacksScript, leadsAway, load, refresh, show } from "./live.js";
import { seatInputs, showLoss } from "./seats.js";
import { t } from "./texts.js";

/** A form that takes longer than this says so, in milliseconds. */
const BUSY_AFTER_MS = 150;
/** A stopped form can be sent again after this time in browsers that do not report the stop, in milliseconds. */
const STOPPED_MS = 10_000;
/** The rest after a key before a price is read, in milliseconds. */
const TYPED_MS = 200;

/**
 * Shows that a form is being sent.
 * @param {HTMLFormElement} form
 * @param {Element | null} button
 * @returns {() => void} Makes the form as it was.
 */
function showBusy(form, button) {
  const face = [...(button?.childNodes ?? [])];
  form.setAttribute("aria-busy", "true");
  const later = setTimeout(() => {
    const spinner = Object.assign(document.createElement("span"), { className: "spinner" });
    spinner.setAttribute("aria-hidden", "true");
    if (form.dataset.busy) button?.replaceChildren(form.dataset.busy);
    button?.prepend(spinner);
    say(form.dataset.busy ?? t("one-moment"));
  }, BUSY_AFTER_MS);
  return () => {
    clearTimeout(later);
    form.removeAttribute("aria-busy");
    button?.replaceChildren(...face);
  };
}

/**
 * Says in a form that nobody has taken it. What was typed stays, and the form's key makes a second try harmless.
 * @param {HTMLFormElement} form
 * @param {Document} [page] The service's own words.
 */
function showUnsent(form, page) {
  const words = [...(page?.querySelectorAll(".failure h1, .failure .lead") ?? [])].map((element) => element.textContent);
  const note = form.querySelector("[data-unsent]") ?? form.appendChild(document.createElement("p"));
  for (const [name, value] of [["class", "error"], ["role", "alert"], ["data-unsent", ""]]) note.setAttribute(name, value);
  note.textContent = words.join(". ") || t("order-no-answer-came-what");
  revealError(form);
}

/**
 * Sends the order of a live seat map, and returns whether the page is being left.
 * @param {HTMLFormElement} form
 * @param {DOMStringMap} map
 * @param {() => void} rest Ends the form's busy state.
 */
async function race(form, { plan = "", own = "", free = "" }, rest) {
  const body = new URLSearchParams(/** @type {any} */ (new FormData(form)));
  body.set("plan", plan);
  const request = { method: "POST", body, headers: { accept: "text/html" }, signal: AbortSignal.timeout?.(ANSWER_MS_MAX) };
  // The poll's query names the part of the plan.
  const answer = await fetch(new URL(new URL(free, form.action).search, form.action), request).catch(() => null);
  const text = await answer?.text().catch(() => undefined);
  const changes = text && answer?.ok && answer.headers.get("content-type") === "application/json" ? JSON.parse(text) : null;
  const next = answer?.redirected ? answer.url : changes?.next;
  if (next) {
    location.assign(next);
    return true;
  }
  // A visitor who has become a guest has another token.
  const token = answer?.headers.get("form-token");
  if (token) for (const field of document.querySelectorAll("[name=csrf]")) field.setAttribute("value", token);
  if (changes) {
    rest();
    delete form.dataset.unsure;
    form.querySelector("[name=key]")?.setAttribute("value", changes.key);
    showLoss(changes, own);
  } else if (!answer || !text || isAway(answer)) {
    rest();
    showUnsent(form, new DOMParser().parseFromString(text ?? "", "text/html"));
  } else {
    // Other rejections are rare, and need a whole page.
    form.submit();
    return true;
  }
  return false;
}

/**
 * Sends a form. One in a live part of the page, or one that asks, is sent in the background; all others the plain way.
 * @param {SubmitEvent} event
 */
export async function send(event) {
  const form = /** @type {HTMLFormElement} */ (event.target);
  if (form.method !== "post") return;
  if (form.hasAttribute("aria-busy")) return event.preventDefault();
  const rest = showBusy(form, event.submitter ?? form.querySelector("button"));
  // The form keeps its key until an answer comes. So a second try after a stop is not carried out again.
  form.dataset.unsure = "";
  // The form is busy until the page is left, and free again for a visitor who stops that or comes back.
  const leave = () => {
    // Otherwise the browser would have to send the form before this one again for a visitor who comes back.
    if (document.querySelector("#main[data-answer]")) history.replaceState(null, "", location.href);
    const comeBack = () => {
      // A form that is still busy was not stopped: its answer has come.
      if (form.hasAttribute("aria-busy")) delete form.dataset.unsure;
      rest();
    };
    addEventListener("pageshow", comeBack, { once: true });
    const { navigation } = /** @type {any} */ (window);
    if (navigation) navigation.addEventListener("navigateerror", rest, { once: true });
    else setTimeout(rest, STOPPED_MS);
  };
  const map = /** @type {HTMLElement | null} */ (document.querySelector("[data-free]"));
  if (map && "races" in form.dataset && seatInputs(":checked").length && !event.submitter?.hasAttribute("formaction")) {
    event.preventDefault();
    form.querySelector("[data-unsent]")?.remove();
    if (await race(form, map.dataset, rest)) leave();
    return;
  }
  if (!("asks" in form.dataset) && !form.closest("[data-live]")) return leave();
  event.preventDefault();
  const body = new URLSearchParams(/** @type {any} */ (new FormData(form)));
  const found = await load(form.action, { method: "POST", body });
  if (!found || isAway(found.answer)) {
    rest();
    showUnsent(form, found?.page);
    return refresh();
  }
  delete form.dataset.unsure;
  if (leadsAway(found.answer)) {
    leave();
    return location.assign(found.answer.url);
  }
  if (lacksScript(found.page)) {
    leave();
    return location.replace(location.pathname);
  }
  // A purchase needs a sign-in first. Its page is another one, which the browser opens.
  if (found.page.getElementById("sign")) {
    leave();
    return form.submit();
  }
  rest();
  followBank(found.page);
  document.querySelector("dialog")?.remove();
  const question = found.page.querySelector("[data-dialog]");
  if (question) return showQuestion(question);
  keepDone(found.answer.url);
  show(found.page, form.getAttribute("action") ?? "");
  const error = revealError();
  if (error?.textContent) say(error.textContent.trim());
}

/**
 * Shows a question in a dialog.
 * @param {Element} question
 */
function showQuestion(question) {
  const dialog = document.createElement("dialog");
  question.querySelector("h1")?.setAttribute("id", "dialog-title");
  dialog.setAttribute("aria-labelledby", "dialog-title");
  dialog.append(question);
  dialog.addEventListener("close", () => {
    dialog.remove();
    refresh();
  });
  document.body.append(dialog);
  dialog.showModal();
}

/**
 * Fills in the name of the first ticket while the buyer types their own, until they change it.
 * @param {Event} event
 */
export function copyBuyerName({ target }) {
  if (!(target instanceof HTMLInputElement) || !("buyerName" in target.dataset)) return;
  const first = /** @type {HTMLInputElement | null} */ (target.form?.querySelector("[data-follows-name]:enabled"));
  if (!first || first.value !== first.dataset.followsName) return;
  first.value = target.value;
  first.dataset.followsName = target.value;
}

let typing = 0;

/**
 * Says a price in words while it is typed, as the service reads it.
 * @param {Event} event
 */
export function sayPrice(event) {
  const form = /** @type {HTMLInputElement} */ (event.target).form;
  const field = /** @type {HTMLInputElement | null} */ (form?.querySelector("input[data-price]"));
  const currency = /** @type {HTMLInputElement | null} */ (form?.querySelector("[name=currency]"));
  const said = /** @type {HTMLInputElement | null} */ (form?.querySelector("[name=said]"));
  if (!field || !currency || !said || (event.target !== field && event.target !== currency)) return;
  const ask = async () => {
    const price = field.value.trim();
    const answer = price ? await fetch(`/sell/price?${new URLSearchParams({ price, currency: currency.value })}`) : null;
    const read = answer ? await answer.json() : { said: "", words: "" };
    if (field.value.trim() !== price) return;
    said.value = read.said;
    form?.querySelector("[data-words]")?.replaceChildren(read.words);
  };
  said.value = "";
  clearTimeout(typing);
  // Without an answer the form asks after it is sent.
  typing = setTimeout(() => ask().catch(() => {}), TYPED_MS);
}

/**
 * Ticks an order's add-ons with its last ticket, because they are of no use without one. They can be unticked again.
 * @param {Event} event
 */
export function tickAddOns({ target }) {
  if (!(target instanceof HTMLInputElement) || !target.matches("[name=ticket]:not([data-add-on])")) return;
  if (target.form?.querySelector("[name=ticket]:not([data-add-on], :checked)")) return;
  // A click also updates the form's total.
  for (const addOn of target.form?.querySelectorAll("input[data-add-on]:not(:checked)") ?? []) /** @type {HTMLElement} */ (addOn).click();
}
