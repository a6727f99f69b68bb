// The seats of a map: they are live, and the focus moves among them by arrow keys.
//
//   #seat-lost               reports a ticked seat that was taken, or one too many
//   [data-most=N]            a map on which at most so many seats can be ticked, with those of other pages and the standing tickets
//   input[name=seat]         a seat, inside [data-section], [data-row], [data-minor] and [data-category]
//     [data-label]           one that was ticked on another page; [data-off]: one that is not on sale to this visitor
//   [data-free=URL]          seats whose state is polled; data-plan identifies them, and data-own has those that the visitor holds

import { seatsLabel, t } from "./texts.js";

/** The time between polls, and its limit after failures, in milliseconds. */
const POLL_MS = 3_000;
const POLL_MS_MAX = 60_000;
const STANDING = "#order [data-offer]:not(.seated, [data-add-on]) [type=number]";
/** @type {Record<string, [number, number]>} */
const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/**
 * @param {string} [condition]
 * @param {ParentNode} [within]
 */
export const seatInputs = (condition = "", within = document) => [
  .../** @type {NodeListOf<HTMLInputElement>} */ (within.querySelectorAll(`input[name=seat]${condition}`)),
];

/**
 * Returns a data attribute of the nearest element around a seat that has it.
 * @param {Element} seat
 * @param {string} name
 */
export const seatData = (seat, name) => seat.closest(`[data-${name}]`)?.getAttribute(`data-${name}`) ?? "";

/**
 * `Stalls, row C, seat 8`
 * @param {HTMLInputElement} seat
 */
export function seatName(seat) {
  const [row, label] = [seatData(seat, "row"), seat.dataset.label ?? seat.closest("g")?.textContent];
  return seatsLabel(seatData(seat, "section"), row, [label ?? ""]);
}

/** Leaves one seat in the order of Tab, so that the map is one stop. Arrow keys reach the others. */
export function keepTabStop() {
  const free = seatInputs(":enabled");
  const stop = free.find((seat) => seat === document.activeElement) ?? free.find((seat) => seat.checked) ?? free[0];
  for (const seat of seatInputs()) seat.tabIndex = seat === stop ? 0 : -1;
}

/**
 * Moves the focus to the next free seat in its row, or to the nearest in the next row that has one.
 * @param {KeyboardEvent} event
 */
function moveBetweenSeats(event) {
  const seat = /** @type {HTMLInputElement} */ (event.target);
  if (seat.name !== "seat" || seat.type !== "checkbox" || !ARROWS[event.key]) return;
  event.preventDefault();
  const [across, back] = ARROWS[event.key];
  const rows = [...document.querySelectorAll("[data-row]")].map((row) => seatInputs(":enabled", row)).filter((row) => row.length);
  const at = rows.findIndex((row) => row.includes(seat));
  const distance = (/** @type {Element} */ other) => Math.abs(other.getBoundingClientRect().x - seat.getBoundingClientRect().x);
  const next = back ? rows[at + back]?.sort((one, other) => distance(one) - distance(other))[0] : rows[at][rows[at].indexOf(seat) + across];
  next?.focus();
  keepTabStop();
}

/** @param {string} textContent Empty hides the last report. */
function reportSeats(textContent) {
  const box = document.getElementById("seat-lost");
  Object.assign(box ?? {}, { textContent, hidden: !textContent });
  box?.scrollIntoView({ block: "nearest" });
}

/** Returns the show's limit for one buyer, the standing tickets that are chosen, and how far the choice is above the limit. */
function limit() {
  const count = Number(document.querySelector("[data-most]")?.getAttribute("data-most") ?? Infinity);
  const numbers = /** @type {NodeListOf<HTMLInputElement>} */ (document.querySelectorAll(STANDING));
  const standing = [...numbers].reduce((sum, input) => sum + Math.max(0, input.valueAsNumber || 0), 0);
  return { count, standing, excess: seatInputs(":checked").length + standing - count };
}

/**
 * Rejects the tick of one seat too many. The next accepted change ends the report.
 * @param {MouseEvent} event
 */
function limitSeats(event) {
  const seat = /** @type {HTMLInputElement} */ (event.target);
  if (seat.name !== "seat" || event.defaultPrevented) return;
  const { count, standing, excess } = limit();
  if (!seat.checked || excess <= 0) return reportSeats("");
  event.preventDefault();
  reportSeats(standing ? t("event-limit-counts-seats-and-standing", { count }) : t("event-choose-at-most-count-seats", { count }));
}

/**
 * Lowers a number of standing tickets to what the ticked seats leave.
 * @param {Event} event
 */
function limitStanding(event) {
  const input = /** @type {HTMLInputElement} */ (event.target);
  if (!input.matches(STANDING)) return;
  const { count, excess } = limit();
  const isTooMany = excess > 0 && seatInputs(":checked").length > 0;
  if (isTooMany) input.value = String(Math.max(0, (input.valueAsNumber || 0) - excess));
  reportSeats(isTooMany ? t("event-limit-counts-seats-and-standing", { count }) : "");
}

/**
 * Shows which seats are free.
 * @param {string} free `1` or `0` for each seat.
 */
function showFreeSeats(free) {
  const seats = seatInputs(":not([data-label])");
  // The browser sends nothing of a disabled field, and the buyer's own order takes their seats.
  if (seats.length !== free.length || document.querySelector("#order[aria-busy]")) return;
  const own = document.querySelector("[data-own]")?.getAttribute("data-own")?.split(" ") ?? [];
  const isTaken = (/** @type {number} */ at) => free[at] === "0" && !own.includes(seats[at].value.split("=")[0]);
  const lost = seats.filter((seat, at) => seat.checked && isTaken(at));
  for (const [at, seat] of seats.entries()) seat.disabled = isTaken(at) || "off" in seat.dataset;
  for (const seat of lost) seat.checked = false;
  if (!lost.length) return keepTabStop();
  reportSeats(t("event-another-buyer-just-taken", { seats: lost.map(seatName).reduce((first, next) => t("event-first-and-next", { first, next })) }));
  lost[0].form?.dispatchEvent(new Event("change", { bubbles: true }));
}

/**
 * Shows a loser which seats are free, and ticks those that are offered instead.
 * @param {{alert: string, free: string, ticked: string[]}} changes
 * @param {string} own The seats that the visitor held before.
 */
export function showLoss({ alert, free, ticked }, own) {
  document.querySelector("[data-free]")?.setAttribute("data-own", own);
  for (const seat of seatInputs()) seat.checked = ticked.includes(seat.value.split("=")[0]);
  showFreeSeats(free);
  document.getElementById("order")?.dispatchEvent(new Event("change", { bubbles: true }));
  reportSeats(alert);
}

/**
 * Polls the seats while somebody can see them. Failures double the delay.
 * @param {number} delayMs
 */
function pollSeats(delayMs) {
  setTimeout(async () => {
    const map = /** @type {HTMLElement | null} */ (document.querySelector("[data-free]"));
    if (document.hidden || !map?.offsetParent) return pollSeats(POLL_MS);
    try {
      const response = await fetch(map.dataset.free ?? "", { signal: AbortSignal.timeout?.(POLL_MS_MAX) });
      if (!response.ok) throw new Error(response.statusText);
      const [plan, free] = (await response.text()).split(" ");
      if (plan === map.dataset.plan) showFreeSeats(free);
      pollSeats(POLL_MS);
    } catch {
      pollSeats(Math.min(POLL_MS_MAX, delayMs * 2));
    }
  }, delayMs * (0.75 + Math.random() / 2));
}

/**
 * Counts the seats that are being ordered as the visitor's own. Back may restore this page, and poll before it is renewed.
 * @param {Event} event
 */
function ownSeats({ target }) {
  if (/** @type {Element} */ (target).id !== "order") return;
  const ids = seatInputs(":checked").map((seat) => seat.value.split("=")[0]);
  document.querySelector("[data-free]")?.setAttribute("data-own", ids.join(" "));
}

/** Begins to follow the seats. */
export function startSeats() {
  document.addEventListener("keydown", moveBetweenSeats);
  document.addEventListener("click", limitSeats);
  // The total and the URL must see the lowered number.
  document.addEventListener("input", limitStanding, { capture: true });
  document.addEventListener("submit", ownSeats);
  if (document.querySelector("[data-free]")) pollSeats(POLL_MS);
}
