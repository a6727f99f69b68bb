// Shows the result of a scan: on the whole screen, with a sound.

import { door, nowMs } from "./gate-store.js";
import { seatsLabel, t } from "./texts.js";

/**
 * @typedef {import("./gate-store.js").Ticket} Ticket
 * @typedef {{ admitted: boolean, reason?: string, ticket?: Ticket, eventName?: string, startsAt?: string }} Result
 * @typedef {{ tone?: "good" | "bad", heading: string, explanation?: string, ticket?: Ticket, action?: [string, () => void] }} Screen
 */

/** How long a screen that is not red stays, in milliseconds. Red stays until the next scan or a tap. */
const SHOWN_MS = 4_000;
/** The sounds, as pitches in hertz with their lengths in seconds. */
const SOUNDS = { good: [[880, 0.1], [1_320, 0.15]], bad: [[220, 0.25], [165, 0.45]] };

/** @param {string} id */
const template = (id) => /** @type {HTMLTemplateElement} */ (document.getElementById(id)).content;

/**
 * @param {string | number} time
 * @param {Intl.DateTimeFormatOptions} parts
 */
const atVenue = (time, parts) => new Date(time).toLocaleString(document.documentElement.lang, { ...parts, timeZone: door()?.timeZone });
/** @param {string | number} time */
export const clock = (time) => atVenue(time, { hour: "numeric", minute: "2-digit" });
/** @type {Intl.DateTimeFormatOptions} */
const DAY = { weekday: "short", day: "numeric", month: "short" };
/** @param {string} time */
const day = (time) => atVenue(time, DAY);

/** @param {Ticket} [ticket] */
const daysOf = (ticket) => (door()?.dayTimes ?? []).filter(({ number }) => ticket?.days?.includes(number));

/**
 * Names the days on which a ticket admits; empty unless it names some.
 * @param {Ticket} [ticket]
 */
export function namedDays(ticket) {
  return daysOf(ticket).map(({ date }) => new Date(date).toLocaleString(document.documentElement.lang, { ...DAY, timeZone: "UTC" })).join(" · ");
}

/**
 * Returns a ticket's time of entry or its seat, or else its category or its title.
 * @param {Ticket} ticket
 */
export function place({ section, row, seat, category, title, entry }) {
  if (entry) return t("entry-time", { time: `${entry.from}–${entry.until}` });
  const words = seatsLabel(section, row, seat ? [seat] : []) || (category ?? title);
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/**
 * Returns the name of a ticket's price; empty if it adds nothing.
 * @param {Ticket} ticket
 */
export const price = ({ priceName = "", category }) => (priceName === category ? "" : priceName);

/**
 * Returns the answers that a ticket's name does not repeat.
 * @param {Ticket} ticket
 * @param {Ticket["answers"]} answers
 */
const said = ({ name }, answers = []) =>
  answers.filter(({ value }) => value !== name).map(({ label, value }) => (value === true ? label : [label, value].filter(Boolean).join(": ")));

/**
 * Names the add-ons of a ticket's holder; empty without any.
 * @param {Ticket} ticket
 */
function addOns(ticket) {
  const labels = (ticket.addOns ?? []).map(({ category, quantity, used, answers }) => {
    const notes = [...said(ticket, answers), used && t("door-add-on-used")].filter(Boolean).join(", ");
    return [quantity > 1 && `${quantity} ×`, category, notes && `(${notes})`].filter(Boolean).join(" ");
  });
  return labels.length > 0 ? t("door-add-ons-list", { list: labels.join(" · ") }) : "";
}

/**
 * Returns what the place and the price do not say.
 * @param {Ticket} ticket
 */
function details(ticket) {
  const kind = ticket.category ?? ticket.title;
  const isKnown = (ticket.entry && /^\d+:\d+$/.test(kind)) || place(ticket).toLowerCase().includes(kind.toLowerCase());
  return [ticket.name, ...said(ticket, ticket.answers), !isKnown && kind, t("order-number-label", { number: ticket.orderNumber })].filter(Boolean).join(" · ");
}

/**
 * Returns the screen of a result.
 * @param {Result} result
 * @returns {Screen}
 */
export function screenOf({ admitted, reason, ticket, eventName, startsAt }) {
  if (admitted) return { tone: "good", heading: t("come-in"), ticket };
  const words = /** @type {HTMLElement | null} */ (template("gate-words").querySelector(`[data-reason="${reason}"]`));
  let [heading, explanation] = [words?.dataset.heading ?? t("not-valid"), words?.textContent ?? ""];
  if (reason === "admitted" && ticket?.admittedAt) heading = t("door-already-in-at-entry", { entry: [clock(ticket.admittedAt), ticket.gate].filter(Boolean).join(", ") });
  if (reason === "other_day" && startsAt) heading = t("door-for-another-day-day", { day: namedDays(ticket) || day(startsAt) });
  if (reason === "admitted" && ticket && (ticket.days ?? door()?.dayTimes ?? []).length > 1) explanation = t("door-counts-once-a-day");
  const lastDay = daysOf(ticket).at(-1);
  if (reason === "other_day" && lastDay) explanation = Date.parse(lastDay.endsAt) <= nowMs() ? t("door-its-last-day-is-over") : t("door-stays-valid-on-its-days");
  if (reason === "other_show" && eventName && startsAt) explanation = t("door-not-used-up-used-up", { name: eventName, day: day(startsAt), clock: clock(startsAt) });
  return { tone: "bad", heading, explanation, ticket };
}

/** @type {AudioContext | undefined} */
let audio;

/** Browsers allow sound only after a tap or a key. */
export function allowSound() {
  audio ??= new AudioContext();
  audio.resume();
}

/** @param {"good" | "bad"} tone */
function sound(tone) {
  if (!audio) return;
  if (tone === "bad") navigator.vibrate?.(400);
  let at = audio.currentTime;
  for (const [frequency, seconds] of SOUNDS[tone]) {
    const oscillator = new OscillatorNode(audio, { frequency, type: tone === "good" ? "sine" : "sawtooth" });
    oscillator.connect(audio.destination);
    oscillator.start(at);
    at += seconds;
    oscillator.stop(at);
  }
}

/** Shrinks the result to a card, which keeps its button. */
export const dismiss = () => document.querySelector(".gate-result")?.classList.remove("full");

/** @param {Screen} screen */
export function show({ tone, heading, explanation = "", ticket, action }) {
  const section = /** @type {HTMLElement} */ (template("gate-result-template").firstElementChild?.cloneNode(true));
  /** @param {string} selector */
  const part = (selector) => /** @type {HTMLElement} */ (section.querySelector(selector));
  part("h2").textContent = heading;
  part(".gate-place").textContent = ticket ? place(ticket) : "";
  part(".gate-price").textContent = ticket ? price(ticket) : "";
  part("[data-ticket]").textContent = ticket ? details(ticket) : "";
  part(".gate-add-ons").textContent = ticket ? addOns(ticket) : "";
  part("[data-explanation]").textContent = explanation;
  part("[data-next]").addEventListener("click", dismiss);
  if (action) Object.assign(part("[data-action]"), { textContent: action[0], onclick: action[1] });
  else part("[data-action]").remove();
  if (tone) section.classList.add(tone);
  document.getElementById("gate-result")?.replaceChildren(section);
  if (tone) sound(tone);
  if (tone !== "bad") setTimeout(() => section.classList.remove("full"), SHOWN_MS);
}
