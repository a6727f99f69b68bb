// Spoken news, times in the visitor's zone, and countdowns on the server's clock.

import { t } from "./texts.js";

/**
 * @typedef {object} Countdown
 * @property {HTMLElement} face
 * @property {number} endsMs By this page's monotonic clock. The visitor's wall clock has no part.
 * @property {number} spokenS The seconds that were left when the countdown was last looked at.
 * @property {boolean} isOver
 */

/** These numbers of seconds left are spoken, and every whole minute of the last five. */
const SPOKEN_S = [30, 10];

/** @type {Countdown[]} */
let countdowns = [];

/**
 * Tells those who cannot see the page.
 * @param {string} text
 */
export function say(text) {
  const says = document.getElementById("says");
  if (says && says.textContent !== text) says.textContent = text;
}

/** Writes times in the visitor's zone, in the form of the rest of the page. Its language names that form. */
export function localTimes() {
  const { lang } = document.documentElement;
  const hour = ["en-US", "en-AU"].includes(lang) ? "numeric" : "2-digit";
  /** @type {Record<string, Intl.DateTimeFormatOptions>} */
  const shapes = {
    day: { weekday: "short", day: "numeric", month: "short" },
    clock: { hour, minute: "2-digit" },
    full: { day: "numeric", month: "short", year: "numeric", hour, minute: "2-digit" },
    // An event whose venue has no known zone: the hour here, and which hour that is.
    venue: { weekday: "short", day: "numeric", month: "short", year: "numeric", hour, minute: "2-digit", timeZoneName: "shortOffset" },
  };
  for (const time of /** @type {NodeListOf<HTMLTimeElement>} */ (document.querySelectorAll("time[data-show]"))) {
    const at = new Date(time.dateTime);
    if (!Number.isNaN(at.getTime())) time.textContent = at.toLocaleString(lang, shapes[time.dataset.show ?? ""]).replace("GMT", "UTC").replace(/[AP]M/, (half) => half.toLowerCase());
  }
}

/** Finds the countdowns of the page, whose seconds the server has just counted. */
export function startCountdowns() {
  const faces = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll("[data-left]"));
  countdowns = [...faces].map((face) => ({
    face,
    endsMs: performance.now() + Number(face.dataset.left) * 1000,
    spokenS: Infinity,
    isOver: false,
  }));
}

/**
 * Formats the time of a countdown: `14:59`, `3:14:59` or `2 days`.
 * @param {number} seconds
 */
function timeLeft(seconds) {
  const [hours, minutes] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60];
  const padded = (/** @type {number} */ part) => String(part).padStart(2, "0");
  if (hours >= 48) return t("count-days", { count: Math.floor(hours / 24) });
  return `${hours ? `${hours}:${padded(minutes)}` : minutes}:${padded(seconds % 60)}`;
}

/**
 * Shows and speaks the time that is left.
 * @param {() => void} over Called when a countdown has come to its end.
 */
export function tick(over) {
  for (const countdown of countdowns) {
    const { face } = countdown;
    const left = Math.max(0, Math.ceil((countdown.endsMs - performance.now()) / 1000));
    face.textContent = timeLeft(left);
    face.closest(".countdown")?.classList.toggle("soon", left <= 60);
    if ("says" in face.dataset && left < countdown.spokenS) {
      const isSpoken = SPOKEN_S.includes(left) || (left > 0 && left <= 300 && left % 60 === 0);
      if (isSpoken) say(left >= 60 ? t("order-count-minutes-left-pay", { count: left / 60 }) : t("order-count-seconds-left-pay", { count: left }));
      countdown.spokenS = left;
    }
    if (left === 0 && !countdown.isOver) {
      countdown.isOver = true;
      // A waiting room follows its status, so that its crowd does not ask for the page at once.
      if (!face.closest("#room:not([data-phase=join])")) over();
    }
  }
}
