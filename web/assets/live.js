// Keeps the page up to date. This is the one place that listens for changes, asks for the page again, and waits while nobody answers.
//
// Only a visible page has a stream: a browser opens six connections to a host, and each stream takes one.

import { say } from "./clocks.js";
import { exchange, keepFocus } from "./exchange.js";
import { t } from "./texts.js";

/** The first pause after a failure. It doubles with each further one. */
const PAUSE_MS = 2_000;
const PAUSE_MS_MAX = 60_000;
/** A change reaches all visitors at once. They ask for the page within this time. */
const SPREAD_MS = 200;
/** How long the page reports that a form was carried out, even if it changes meanwhile. */
const DONE_MS = 10_000;
/** A connection that has died silently, as on a train, never answers. After this time, a request has failed. */
export const ANSWER_MS_MAX = 30_000;
/** The parts of a page that change while it is open. */
const PARTS = ["header", "#pause", "#main"];
const TURN_STREAM = "/api/users/me/waiting-list/events";
/** The page may come from a node that is behind the one of the stream. */
const TURN_RETRIES = 3;
const TURN_RETRY_MS = 400;
const STREAM = "[data-live], [data-availability]";

/** @type {EventSource | null} */
let stream = null;
/**
 * The stream of everything that the visitor waits for.
 * @type {EventSource | null}
 */
let turn = null;
/** The number of waits that this stream has reported last, and how often the page is requested again while it shows another. */
let waits = { count: "", retries: 0 };
/** The next try after a failure; 0 while none is planned. */
let timer = 0;
let failures = 0;
let isAsking = false;
/** A change came while the page was being asked for. */
let isDue = false;
/** The service was away or busy, and is asked for nothing before the next try. */
let isResting = false;
/** What the page reports as done, and until when. */
let done = { what: "", until: 0 };
keepDone(location.href);
/** The address of the form that was sent last, and whether the response to it still had that form. */
let lastSent = { action: "", isOffered: false };

/** Returns the part of the page that has a stream. */
const livePart = () => /** @type {HTMLElement | null} */ (document.querySelector(STREAM));
/** The price that the visitor saw first, or has confirmed. */
let seenPrice = livePart()?.dataset.costs;

/**
 * A page of this site, and the answer that it came with.
 * @typedef {{ answer: Response, page: Document }} Found
 */

/**
 * Asks for a page.
 * @param {string | URL} url
 * @param {RequestInit} [options]
 * @returns {Promise<Found | null>} `null` if no page of this site came, as from a proxy whose servers are away.
 */
export async function load(url, options) {
  try {
    // Some old browsers have no time limits.
    const signal = AbortSignal.timeout?.(ANSWER_MS_MAX);
    const answer = await fetch(url, { ...options, headers: { accept: "text/html" }, signal });
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    return page.getElementById("main") ? { answer, page } : null;
  } catch {
    return null;
  }
}

/**
 * Whether the answer says nothing about the page, because the service is away or busy.
 * @param {Response} answer
 */
export const isAway = (answer) => answer.status >= 500 || answer.status === 429;

/**
 * Whether the answer is another page than this one.
 * @param {Response} answer
 */
export const leadsAway = (answer) => answer.redirected && new URL(answer.url).pathname !== location.pathname;

/**
 * Lets a button that came back send the price that the visitor saw, so that the service asks about another one.
 * @param {string} [sent]
 */
function keepPrice(sent) {
  if (!seenPrice) return;
  for (const form of document.querySelectorAll("[data-live] form")) {
    const field = form.querySelector("input[type=hidden][name=price]");
    if (form.getAttribute("action") === sent) seenPrice = field?.getAttribute("value") ?? seenPrice;
    else field?.setAttribute("value", seenPrice);
  }
}

/**
 * Keeps the report of a page that answers a form. The form itself has changed the page, which is asked for again at once.
 * @param {string} url
 */
export function keepDone(url) {
  done = { what: new URL(url).searchParams.get("done") ?? "", until: Date.now() + DONE_MS };
}

/**
 * Whether the content answers a form, as a new key or a checked file does. The page's address has other content. An answer with a
 * countdown or a live part changes like other pages.
 */
function isAnswer() {
  const main = document.querySelector("#main[data-answer]");
  return main !== null && !main.querySelector("[data-live], [data-left]");
}

/** Returns what is spoken when it changes. */
function news() {
  const spoken = "#main :is([role=status], #price, #state, section.box h2)";
  const told = [...document.querySelectorAll(spoken)].filter((element) => !element.parentElement?.closest(spoken) && !element.closest("[hidden]"));
  return told.map((element) => element.textContent?.trim()).join(". ").replaceAll(".. ", ". ");
}

/**
 * Lets the errors of the last form go, if another was sent, or if that form has come or gone. Until then they stay, although the page's
 * address does not have them.
 * @param {Document} page
 * @param {string} [sent]
 */
function endErrors(page, sent) {
  const action = sent ?? lastSent.action;
  const isOffered = [...page.forms].some((form) => form.getAttribute("action") === action);
  if (sent || isOffered !== lastSent.isOffered) {
    for (const error of document.querySelectorAll("[data-stays]")) error.removeAttribute("data-stays");
  }
  lastSent = { action, isOffered };
}

/**
 * Shows a newer rendering of this page.
 * @param {Document} page
 * @param {string} [sent] The address of the visitor's form that it answers.
 */
export function show(page, sent) {
  const before = news();
  const wasPaid = document.getElementById("paid") !== null;
  const version = livePart()?.dataset.version;
  const availability = livePart()?.dataset.availability;
  const parts = !sent && isAnswer() ? PARTS.filter((part) => part !== "#main") : PARTS;
  endErrors(page, sent);
  keepFocus(() => {
    for (const part of parts) {
      const [old, fresh] = [document, page].map((from) => from.querySelector(part));
      if (old && fresh) exchange(old, fresh, sent);
    }
  });
  if (sent) for (const error of document.querySelectorAll("#main [role=alert]")) error.setAttribute("data-stays", "");
  if (parts === PARTS) {
    document.title = page.title;
    // From here on, the page has the content of its address.
    if (!sent) document.getElementById("main")?.removeAttribute("data-answer");
  }
  // A change shows the result of a form that got no answer.
  if (livePart()?.dataset.version !== version) document.querySelector("[data-unsent]")?.remove();
  // The pay button was at the end of the page, and the ticket is at its top.
  if (!wasPaid && document.getElementById("paid")) scrollTo(0, 0);
  // The stream of a list names its tickets, which may be others now.
  if (stream && livePart()?.dataset.availability !== availability) {
    stream.close();
    stream = null;
    connect();
  }
  keepPrice(sent);
  followTurn();
  document.dispatchEvent(new Event("shown"));
  if (news() !== before) say(news());
}

/**
 * Leads the buyer to the page on which the bank asks for a confirmation, once: they may come back without an answer.
 * @param {Document} page
 */
export function followBank(page) {
  const link = /** @type {HTMLAnchorElement | null} */ (page.querySelector("a#bank-page"));
  if (!link || localStorage.getItem("bank") === link.href) return;
  localStorage.setItem("bank", link.href);
  location.assign(link.href);
}

/**
 * Whether a newer rendering needs the payment provider's script, which this page may not load.
 * @param {Document} page
 */
export const lacksScript = (page) =>
  [...page.querySelectorAll("head script[src^=http]")].some((script) => !document.querySelector(`head script[src="${script.getAttribute("src")}"]`));

/** Asks for this page and shows what is new. */
async function askForPage() {
  await new Promise((resume) => setTimeout(resume, Math.random() * SPREAD_MS));
  const here = new URL(location.href);
  here.searchParams.delete("done");
  if (done.what && Date.now() < done.until) here.searchParams.set("done", done.what);
  const doneBefore = done;
  const found = await load(here);
  // A form has got its response meanwhile. This page may be older than that one, and lacks its report.
  if (done !== doneBefore) return refresh();
  if (!found || isAway(found.answer)) {
    isResting = true;
    if (!isPaused() && found?.answer.status !== 429) {
      const words = /** @type {HTMLTemplateElement} */ (document.getElementById("waits"));
      document.getElementById("pause")?.replaceChildren(words.content.cloneNode(true));
    }
    return wait(Number(found?.answer.headers.get("retry-after")));
  }
  if (leadsAway(found.answer)) return location.assign(found.answer.url);
  followBank(found.page);
  // The answer to a form that is being sent brings the new content.
  if (document.querySelector("#main form[aria-busy]")) return;
  if (lacksScript(found.page)) return location.replace(here);
  show(found.page);
  if (isPaused()) wait();
  else if (!stream && !timer) connect();
}

/** Brings the page up to date, now or after the request that is under way. */
export async function refresh() {
  isDue = true;
  if (isAsking || isResting) return;
  isAsking = true;
  while (isDue && !isResting && !document.hidden) {
    isDue = false;
    await askForPage();
  }
  isAsking = false;
}

/** Whether the page says that it waits for the service. */
const isPaused = () => document.querySelector("#pause > *, [data-waits]") !== null;

/**
 * Tries again after a pause. It is random, so that not all visitors come back at once.
 * @param {number} [atLeastS] The seconds that the service asked for.
 */
export function wait(atLeastS) {
  if (timer || document.hidden) return;
  const pause = Math.min(PAUSE_MS_MAX, PAUSE_MS * 2 ** failures) * (0.5 + Math.random() / 2);
  failures += 1;
  timer = setTimeout(resume, Math.max(pause, (atLeastS || 0) * 1000));
}

function resume() {
  clearTimeout(timer);
  timer = 0;
  isResting = false;
  if (!stream) connect();
  refresh();
}

/** Closes the stream of a page that nobody looks at. */
function sleep() {
  clearTimeout(timer);
  timer = 0;
  stream?.close();
  stream = null;
  turn?.close();
  turn = null;
}

/** Returns the number of waits that the page shows, if there are any. */
const shownWaits = () => document.querySelector("[data-turn]")?.getAttribute("data-turn");

/** Follows the visitor's waiting lists and lines, so that every page shows when it is their turn. */
function followTurn() {
  if (!shownWaits() || document.hidden) {
    turn?.close();
    turn = null;
    return;
  }
  if (turn) {
    if (shownWaits() !== waits.count && waits.retries-- > 0) setTimeout(refresh, TURN_RETRY_MS);
    return;
  }
  const opened = new EventSource(TURN_STREAM);
  turn = opened;
  // The first event tells the state that the page may have been made from.
  let isFirst = true;
  opened.addEventListener("waiting", ({ data }) => {
    failures = 0;
    waits = { count: String(JSON.parse(data).waiting), retries: TURN_RETRIES };
    if (!isFirst || waits.count !== shownWaits()) refresh();
    isFirst = false;
  });
  // A browser never reconnects after a rejection. The page that follows the backoff opens a new stream.
  opened.addEventListener("error", () => {
    opened.close();
    if (turn === opened) turn = null;
    wait();
  });
}

/** Begins again after the computer has slept. Its connections may be dead, and its countdowns stood still. */
export function wake() {
  sleep();
  failures = 0;
  resume();
}

/** Opens the stream of this page. */
function connect() {
  const part = livePart();
  if (!part || document.hidden) return;
  const { live, event = "availability", availability = "", since } = part.dataset;
  const opened = new EventSource(live ?? (since ? `${availability}&lastEventId=${since}` : availability));
  stream = opened;
  const close = () => {
    opened.close();
    if (stream === opened) stream = null;
  };
  // The first event tells the state that the page may have been made from.
  let isFirst = true;
  opened.addEventListener(event, ({ data }) => {
    failures = 0;
    const seen = JSON.parse(data);
    if (!live) return showAvailability(seen);
    if (!isFirst || String(seen.version) !== livePart()?.dataset.version) refresh();
    isFirst = false;
  });
  opened.addEventListener("ready", () => { failures = 0; });
  opened.addEventListener("reset", refresh);
  opened.addEventListener("end", ({ data }) => {
    close();
    // Otherwise the visitor is signed out, which the page shows.
    if (["stopping", "no_leader"].includes(JSON.parse(data).reason)) wait();
    else refresh();
  });
  // A browser connects again after a break, but never after a refusal. Both are the same here.
  opened.addEventListener("error", () => {
    close();
    wait();
  });
}

/** @type {Record<string, [string, string]>} */
const STATES = {
  available: ["good", t("available")],
  locked: ["wait", t("page-held-by-a-buyer")],
  offered: ["wait", t("ticket-kept-next-in-line")],
  sold: ["off", t("sold")],
  withdrawn: ["off", t("off-sale")],
};

/**
 * Shows a ticket of the list as it is now.
 * @param {{ id: string, version: number, status: string, price: number, currency: string }} seen
 */
function showAvailability(seen) {
  const card = /** @type {HTMLElement | null} */ (document.querySelector(`[data-ticket="${CSS.escape(seen.id)}"]`));
  if (!card || seen.version <= Number(card.dataset.version)) return;
  card.dataset.version = String(seen.version);
  const [tone, words] = STATES[seen.status] ?? ["off", seen.status];
  const tag = card.querySelector("[data-state]");
  if (tag) Object.assign(tag, { className: `tag ${tone}`, textContent: words });
  card.classList.toggle("gone", seen.status !== "available");
  const price = card.querySelector("[data-price]");
  if (price && ["USD", "EUR", "GBP"].includes(seen.currency)) {
    price.textContent = Intl.NumberFormat(document.documentElement.lang, { style: "currency", currencyDisplay: "narrowSymbol", currency: seen.currency }).format(seen.price);
  }
}

/** Begins to keep the page up to date. */
export function keepLive() {
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) return sleep();
    failures = 0;
    if (isPaused() || document.querySelector(`${STREAM}, [data-left], [data-turn]`)) resume();
  });
  addEventListener("pagehide", sleep);
  // The browser restores a page as it was left, such as a list with an order that was paid since.
  addEventListener("pageshow", (event) => event.persisted && resume());
  followBank(document);
  if (isPaused()) wait();
  connect();
  followTurn();
}
