// Every choice of tickets, in the shop and at the box office: − and +, the chosen seats with their prices, and the total.
//
//   form[data-money]         the format of sums: the currency around `#`, two separators and the number of decimals
//     [data-minor]           the price of the number or the checkboxes in it
//       data-steps           the prices of its category's first, second … ticket. The last applies to all further ones.
//       data-replaces        the number is of ticked seats, which otherwise have these steps
//       data-set             the number is of sets with so many tickets
//       data-named           it is a named price, which no discount lowers
//     [data-discount]        the discount of the buyer's code, in JSON. #reduction names what it takes off the ticked seats.
//     [data-steps-of=ID]     data-amounts has the steps of a category on the map
//     [data-step]            a button that changes the number next to it
//     [data-offer=ID]        a category. [data-best=N] in it names the best N seats, which the form's data-offers has.
//       data-add-on          it is an add-on, and no ticket
//     #chosen                the list of the seats that are ticked on the map
//     template[data-prices]  the choice of price for a seat of this category
//     select[data-priced]    one ticket at the data-minor of its chosen option, or none
//     #total                 the number of tickets and their sum, or the data-total of the chosen radio button

import { keepChoice } from "./choice.js";
import { keepTabStop, seatData, seatInputs, seatName } from "./seats.js";
import { seatsLabel, t } from "./texts.js";

/** The best seats are requested once a number has stayed for this long, in milliseconds. */
const BEST_DELAY_MS = 300;
let bestTimer = 0;

/** @param {ParentNode} within */
const numberInputs = (within) => [.../** @type {NodeListOf<HTMLInputElement>} */ (within.querySelectorAll("[data-minor] input"))];

/** @param {HTMLInputElement} input */
const countOf = (input) => (input.type === "checkbox" ? Number(input.checked) : Math.min(100, Math.max(0, Math.trunc(input.valueAsNumber) || 0)));

/** @param {HTMLInputElement} input */
const ticketsOf = (input) => countOf(input) * Number(seatData(input, "set") || 1);

/** @param {Element} offer */
const partyOf = (offer) => numberInputs(offer).reduce((sum, input) => sum + ticketsOf(input), 0);

/**
 * Formats an amount in minor units as the server does.
 * @param {HTMLFormElement} form
 * @param {number} minor
 */
function formatSum(form, minor) {
  const [around, group, decimal, decimals, groupedFrom] = (form.dataset.money ?? "").split("|");
  const digits = String(minor).padStart(Number(decimals) + 1, "0");
  const point = digits.length - Number(decimals);
  const whole = digits.slice(0, point).replace(/\B(?=(\d{3})+$)/g, point < Number(groupedFrom) ? "" : group);
  return around.replace("#", () => (point < digits.length ? whole + decimal + digits.slice(point) : whole));
}

/**
 * Returns a new line for a ticked seat, with a choice of prices if its category has one.
 * @param {HTMLFormElement} form
 * @param {HTMLInputElement} seat
 * @param {string} ticket
 */
function seatLine(form, seat, ticket) {
  const line = document.createElement("li");
  line.dataset.seat = ticket;
  const prices = /** @type {HTMLTemplateElement | null} */ (form.querySelector(`[data-prices="${seatData(seat, "category")}"]`));
  const choice = prices && document.importNode(prices.content, true).querySelector("select");
  choice?.setAttribute("name", `price-${ticket}`);
  choice?.setAttribute("aria-label", t("event-price-of-seat", { seat: seatName(seat) }));
  const name = Object.assign(document.createElement("bdi"), { textContent: seatName(seat) });
  line.append(name, " ", choice ?? formatSum(form, Number(seatData(seat, "minor"))));
  return line;
}

/**
 * Shows the amount that a seat gets at the current price, after `earlier` seats of its category.
 * @param {HTMLFormElement} form
 * @param {HTMLOptionElement} option
 * @param {string} category
 * @param {string} steps
 * @param {number} earlier
 */
function labelCurrentPrice(form, option, category, steps, earlier) {
  const amounts = steps.split(" ");
  const amount = amounts[Math.min(earlier, amounts.length - 1)];
  option.dataset.label ??= option.text;
  const before = formatSum(form, Number(amount));
  const lowered = discountOf(form).lowered?.[`${category} ${amount}`];
  const words = lowered === undefined ? before : t("event-price-instead-of", { price: formatSum(form, lowered), before });
  option.text = amount === amounts[0] ? option.dataset.label : words;
}

/**
 * Lists the ticked seats, and returns the steps of their prices, and whether each is named. A line stays while its seat is ticked, so it keeps its price and the focus.
 * @param {HTMLFormElement} form
 * @param {HTMLInputElement[]} ticked
 */
function listSeats(form, ticked) {
  const tickets = ticked.map((seat) => seat.value.split("=")[0]);
  const lines = [.../** @type {NodeListOf<HTMLElement>} */ (form.querySelectorAll("#chosen li"))];
  for (const line of lines) if (!tickets.includes(line.dataset.seat ?? "")) line.remove();
  form.querySelector("#chosen")?.toggleAttribute("hidden", !ticked.length);
  /** @type {string[]} The category of each seat so far that has the current price. */
  const atCurrentPrice = [];
  return ticked.map((seat, at) => {
    const line = lines.find((other) => other.dataset.seat === tickets[at]) ?? seatLine(form, seat, tickets[at]);
    if (!line.isConnected) form.querySelector("#chosen ul")?.append(line);
    const [select, category] = [line.querySelector("select"), seatData(seat, "category")];
    const steps = form.querySelector(`[data-steps-of="${category}"]`)?.getAttribute("data-amounts");
    const earlier = atCurrentPrice.filter((other) => other === category).length;
    if (select && steps) labelCurrentPrice(form, select.options[0], category, steps, earlier);
    const isNamed = Boolean(select?.selectedIndex);
    if (!steps || isNamed) return { steps: select?.selectedOptions[0]?.dataset.minor ?? seatData(seat, "minor"), isNamed };
    atCurrentPrice.push(category);
    return { steps, isNamed };
  });
}

/**
 * Returns the discount of the buyer's code. The keys of `lowered` are a category and a price.
 * @param {HTMLFormElement} form
 * @returns {{name?: string, left?: number, lowered?: Record<string, number>}}
 */
function discountOf(form) {
  return JSON.parse(form.querySelector("[data-discount]")?.getAttribute("data-discount") ?? "{}");
}

/**
 * Returns what the buyer's code takes off some tickets, in minor units. The dearest get what its limit has left.
 * @param {HTMLFormElement} form
 * @param {{category: string, minor: number}[]} tickets
 */
function reduction(form, tickets) {
  const { name, left, lowered = {} } = discountOf(form);
  const parts = tickets.sort((one, other) => other.minor - one.minor).map(({ category, minor }) => minor - (lowered[`${category} ${minor}`] ?? minor));
  const off = parts.filter(Boolean).slice(0, left ?? Infinity).reduce((sum, part) => sum + part, 0);
  form.querySelector("#reduction")?.toggleAttribute("hidden", !off);
  form.querySelector("#reduction")?.replaceChildren(off ? `${name}: −${formatSum(form, off)}` : "");
  return off;
}

/**
 * `2 tickets · 1 add-on · €116.00`. Seats that are ticked on the map replace the numbers of seats.
 * @param {HTMLFormElement} form
 */
function totalWords(form) {
  /** @type {Map<string, number>} The number of tickets for each category and its steps. */
  const counts = new Map();
  const add = (/** @type {Element} */ input, /** @type {string} */ steps, /** @type {number} */ count, isNamed = false) => {
    const key = `${seatData(input, "category") || seatData(input, "offer")}|${steps}|${isNamed || ""}`;
    counts.set(key, (counts.get(key) ?? 0) + count);
  };
  // At the box office, a seat counts like a number, so that another price can replace its own.
  const ticked = form.matches(".counter") ? [] : seatInputs(":checked");
  for (const [at, { steps, isNamed }] of listSeats(form, ticked).entries()) add(ticked[at], steps, 1, isNamed);
  let [tickets, addOns] = [ticked.length, 0];
  for (const input of numberInputs(form).filter((input) => !(ticked.length && input.closest(".seated")))) {
    add(input, seatData(input, "steps") || seatData(input, "minor"), ticketsOf(input), input.closest("[data-named]") !== null);
    const replaced = seatData(input, "replaces");
    if (replaced) add(input, replaced, -ticketsOf(input));
    else if (input.closest("[data-add-on]")) addOns += ticketsOf(input);
    else tickets += ticketsOf(input);
  }
  for (const option of form.querySelectorAll("[data-priced] [data-minor]:checked")) {
    add(option, seatData(option, "minor"), 1, true);
    tickets += 1;
  }
  const priced = [...counts].flatMap(([key, length]) => {
    const [category, steps, isNamed] = key.split("|");
    const amounts = steps.split(" ").map(Number);
    return Array.from({ length }, (_, at) => ({ category, isNamed, minor: amounts[Math.min(at, amounts.length - 1)] }));
  });
  const minor = priced.reduce((sum, ticket) => sum + ticket.minor, 0) - reduction(form, priced.filter((ticket) => !ticket.isNamed));
  // The box office issues no other total than the one that staff see.
  form.querySelector("[name=total]")?.setAttribute("value", String(minor));
  const counted = [(tickets || !addOns) && t("count-tickets", { count: tickets }), addOns && t("count-add-ons", { count: addOns })];
  return [...counted, minor > 0 && formatSum(form, minor)].filter(Boolean).join(" · ");
}

/**
 * Names the best seats of a category for its new number. After a failure it names none, and the checkout does.
 * @param {Element} offer
 */
async function nameBestSeats(offer) {
  const [place, quantity] = [offer.querySelector("[data-best]"), partyOf(offer)];
  if (!place || !quantity || quantity === Number(seatData(place, "best"))) return;
  const response = await fetch(`${seatData(offer, "offers")}?quantity=${quantity}&consistency=stale`).catch(() => null);
  const all = response?.ok ? await response.json() : [];
  if (quantity !== partyOf(offer)) return;
  const best = all.find((/** @type {{categoryId: string}} */ other) => other.categoryId === seatData(offer, "offer"));
  place.textContent = best ? seatsLabel(best.section, best.row, best.seats) : "";
  place.setAttribute("data-best", String(quantity));
  place.nextElementSibling?.setAttribute("value", best?.ticketIds.join(" ") ?? "");
  describeChoice();
}

/** Shows the total, lists the ticked seats, and marks the best ones on the map. */
export function describeChoice() {
  const total = document.getElementById("total");
  const form = total?.closest("form");
  if (!total || !form) return;
  for (const button of form.querySelectorAll("[data-step]")) button.removeAttribute("hidden");
  const words = form.querySelector("[data-total]:checked")?.getAttribute("data-total") ?? totalWords(form);
  if (total.textContent !== words) total.textContent = words;
  const offers = seatInputs(":checked").length ? [] : [...form.querySelectorAll("[data-offer]")].filter(partyOf);
  const offered = offers.flatMap((offer) => offer.querySelector("[data-best] + input")?.getAttribute("value")?.split(" ") ?? []);
  for (const seat of seatInputs()) seat.closest("g")?.classList.toggle("offered", offered.includes(seat.value.split("=")[0]));
  clearTimeout(bestTimer);
  bestTimer = setTimeout(() => offers.forEach(nameBestSeats), BEST_DELAY_MS);
  keepTabStop();
  // The bar grows with the chosen seats, and must not cover the control that has the focus.
  document.documentElement.style.setProperty("--pinned", `${total.closest(".pinned")?.clientHeight ?? 0}px`);
  if (document.activeElement?.matches("[name=seat]")) document.activeElement.scrollIntoView({ block: "nearest" });
}

document.addEventListener("input", describeChoice);
document.addEventListener("change", describeChoice);
addEventListener("pageshow", describeChoice);
keepChoice();
document.addEventListener("click", ({ target }) => {
  const button = /** @type {Element} */ (target).closest("[data-step]");
  const input = button?.parentElement?.querySelector("input");
  if (!button || !input) return;
  input.value = String(Math.min(Number(input.max), Math.max(0, countOf(input) + Number(seatData(button, "step")))));
  input.dispatchEvent(new Event("input", { bubbles: true }));
});
