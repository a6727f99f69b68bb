// The gate's page. The ledger decides each scan; without a response, the list that was loaded earlier does.
//
// A scan keeps its id from the request to the upload. So if only the response was lost, it is no double entry.

import { hasCamera, readCodes } from "./camera.js";
import { barcodeHash, readCode } from "./gate-codes.js";
import { allowSound, clock, dismiss, namedDays, place, price, screenOf, show } from "./gate-result.js";
import { canWorkOffline, dayNumber, door, list, listed, newId, openList, record, saveDoor, unsent } from "./gate-store.js";
import { connection, fetchPage, prepareForOffline, readDoor, request, SCAN_TIMEOUT_MS, upload } from "./gate-sync.js";
import { t } from "./texts.js";

/**
 * @typedef {import("./gate-store.js").Code} Code
 * @typedef {import("./gate-result.js").Result} Result
 * @typedef {import("./gate-result.js").Screen} Screen
 * @typedef {{ code: string } | Code} Shown The text of a code, or a guest who was looked up.
 */

/** The pause between two rounds of requests in the background, in milliseconds. */
const SYNC_MS = { online: 10_000, offline: 3_000 };
/** The most tickets that a lookup without a network lists. An order has no more. */
const FOUND_MAX = 100;
/** This tab's key for whether the camera was on. */
const CAMERA = "gate-camera";
/** @type {Screen} */
const REVOKED = { tone: "bad", heading: t("door-this-link-was-revoked"), explanation: t("door-ask-organiser-new-one") };

/** @param {string} id */
const element = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
/** @param {string} message Of the API, which speaks only English. */
const rejection = (message) => (document.documentElement.lang.startsWith("en") ? message : t("failure-not-possible-at-moment"));
/** The ledger's time. If the phone's clock was set back since the last response, it is the time of that response. */
const nowMs = () => Math.max(Date.now() + (door()?.aheadMs ?? 0), Date.parse(door()?.now ?? "") || 0);

/**
 * Returns whether a ticket was used today. An add-on, which has no days, counts only once.
 * @param {import("./gate-store.js").Ticket} [ticket]
 */
const isUsed = (ticket) => ticket?.admittedAt && (ticket.days?.length === 0 || dayNumber(Date.parse(ticket.admittedAt)) >= dayNumber(nowMs()));

/** Returns the tone and the words of the status line. */
function status() {
  const waiting = unsent().length;
  const queue = waiting > 0 ? ` ${t("door-count-scans-not-uploaded", { count: waiting })}` : "";
  const loaded = { count: list.tickets.size, clock: clock(list.loadedMs + nowMs() - Date.now()) };
  if (connection.isRevoked) return ["bad", `${REVOKED.heading}.${queue}`];
  if (!connection.isOnline) return ["wait", list.loadedMs ? t("door-no-network-checking-against", loaded) + queue : t("door-no-network-no-list")];
  if (!isSecureContext) return ["off", t("door-page-needs-network-working")];
  if (!canWorkOffline) return ["wait", t("door-page-needs-network-browser")];
  return ["off", list.loadedMs && connection.isPageSaved ? t("door-works-offline-too-list", loaded) + queue : t("door-loading-the-list") + queue];
}

/** Shows the count, with this gate's scans that are not uploaded, and the status line. */
function render() {
  const known = door();
  const pending = unsent().reduce((sum, entry) => sum + (entry.action.scannedAt ? 1 : -1), 0);
  for (const count of known ? document.querySelectorAll(".gate-count") : []) {
    count.textContent = t("door-admitted-of-expected-in", { admitted: Math.max(0, (known?.admitted ?? 0) + pending), expected: known?.expected ?? 0 });
  }
  const [tone, textContent] = status();
  Object.assign(element("gate-status"), { className: `box ${tone}`, textContent, hidden: false });
}

/**
 * Replaces a part of the page with that of a newer copy.
 * @param {string} id
 * @param {string | undefined} html
 */
function replace(id, html) {
  const part = html && new DOMParser().parseFromString(html, "text/html").getElementById(id);
  if (!part) return;
  element(id).replaceChildren(...part.childNodes);
  Object.assign(element(id).dataset, part.dataset);
}

/** The last round of requests. They run one after the other, so that the journal keeps its order. */
let syncing = Promise.resolve();

/** Uploads the journal, and reads the counts and any new conflicts. */
function sync() {
  const round = async () => {
    await upload((explanation) => show({ tone: "bad", heading: t("not-undone"), explanation: rejection(explanation) }));
    await readDoor();
    const isCurrent = String(door()?.conflicts ?? 0) === element("gate-conflicts").dataset.count;
    if (connection.isOnline && !isCurrent) replace("gate-conflicts", await fetchPage());
  };
  syncing = syncing.then(round).catch(reportError).then(render);
  return syncing;
}

/**
 * Decides by the list, and queues an admission.
 * @param {Code} code Its signature is checked.
 * @param {string} scanId
 * @param {boolean} anyDay
 * @returns {Result | Screen}
 */
function admitOffline({ ticketId, orderId, issue }, scanId, anyDay) {
  const [known, ticket] = [door(), listed(ticketId)];
  if (known?.cancelled) return { admitted: false, reason: "cancelled" };
  if (!known || ticket?.orderId !== orderId || ticket.issue < issue) {
    const explanation = t("door-another-event-no-longer");
    return { tone: "bad", heading: t("door-not-on-the-list"), explanation };
  }
  if (ticket.issue > issue) return { admitted: false, reason: "transferred", ticket };
  if (isUsed(ticket)) return { admitted: false, reason: "admitted", ticket };
  const isAmongDays = !ticket.days?.length || ticket.days.includes(dayNumber(nowMs()));
  const isToday = isAmongDays && Date.parse(known.admitsFrom) <= nowMs() && nowMs() <= Date.parse(known.admitsUntil);
  if (!isToday && !anyDay) return { admitted: false, reason: "other_day", ticket, startsAt: known.startsAt };
  record({ scanId, ticketId, orderId, issue, scannedAt: new Date(nowMs()).toISOString() });
  return { admitted: true, ticket };
}

/**
 * Returns the ticket of the list that was imported with this barcode.
 * @param {string} text
 * @returns {Promise<Code | undefined>}
 */
async function importedTicket(text) {
  if (!list.loadedMs) return;
  const hash = await barcodeHash(door()?.showId ?? "", text);
  return [...list.tickets.values()].find((ticket) => ticket.barcodeHash === hash);
}

/**
 * Returns the result of a scan, or the screen that says why there is none.
 * @param {Shown} shown
 * @param {string} scanId
 * @param {boolean} anyDay
 * @returns {Promise<Result | Screen>}
 */
async function decide(shown, scanId, anyDay) {
  const vouched = "code" in shown ? await importedTicket(shown.code) : shown;
  const code = vouched ? { ...vouched, isSigned: async () => true, names: undefined } : readCode("code" in shown ? shown.code : "");
  // The ledger does not know a queued scan yet, and would admit its ticket again.
  const isQueued = unsent().some((entry) => entry.action.ticketId === code?.ticketId);
  if (!list.loadedMs || (connection.isOnline && !isQueued)) {
    const response = await request("scans", { ...shown, scanId, anyDay }, SCAN_TIMEOUT_MS);
    if (response && !response.ok) return { tone: "bad", heading: t("not-checked"), explanation: rejection(response.body.errors[0].message) };
    if (response) {
      const { ticketId, admittedAt, orderId, issue } = response.body.ticket ?? {};
      if (response.body.admitted && canWorkOffline) record({ scanId, ticketId, orderId, issue, scannedAt: admittedAt }, Date.now());
      const known = door();
      if (known) saveDoor({ ...known, admitted: response.body.admittedCount, expected: response.body.expectedCount });
      return response.body;
    }
  }
  const known = door();
  if (connection.isRevoked) return REVOKED;
  if (!known || !list.loadedMs) return { heading: t("no-response"), explanation: t("door-scan-ticket-again-will") };
  if (!code) return { admitted: false, reason: "malformed" };
  if (await code.isSigned(known)) return admitOffline(code, scanId, anyDay);
  // The key of a sold ticket's code is newer than the list, or a restore has lost it.
  const ticket = listed(code.ticketId);
  const isKeyUnknown = code.names && !known.keys.some(code.names) && ticket?.orderId === code.orderId;
  return isKeyUnknown ? { admitted: false, reason: "unknown_key", ticket } : { admitted: false, reason: "forged" };
}

/**
 * The ids of the scans without a result, by what was shown. Showing it again is a retry.
 * @type {Map<string, string>}
 */
const undecided = new Map();

/**
 * Scans, and shows the result.
 * @param {Shown} shown
 */
async function scan(shown, anyDay = false) {
  const key = JSON.stringify(shown);
  const scanId = undecided.get(key) ?? newId();
  undecided.set(key, scanId);
  show({ heading: t("checking") });
  element("gate-guests").replaceChildren();
  const result = await decide(shown, scanId, anyDay).catch((error) => ({ heading: t("door-browser-cannot-check-offline"), explanation: String(error) }));
  if ("admitted" in result) {
    undecided.delete(key);
    const screen = screenOf(result);
    const ticketId = result.ticket?.ticketId;
    if (result.admitted && ticketId) screen.action = [t("undo"), () => undo(ticketId, scanId)];
    if (result.reason === "other_day") screen.action = [t("door-admit-today-anyway"), () => enqueue({ shown, anyDay: true })];
    show(screen);
    if (result.admitted) sync();
  } else {
    show(result);
  }
  render();
}

/** The last scan. They run one after the other, so that each result is that of its own ticket. */
let scanning = openList().catch(reportError);

/** @param {{ shown: Shown, anyDay?: boolean }} next */
function enqueue({ shown, anyDay }) {
  scanning = scanning.then(() => scan(shown, anyDay)).catch(reportError);
  return scanning;
}

/**
 * @param {string} ticketId
 * @param {string} [scanId]
 */
function undo(ticketId, scanId) {
  record({ ticketId, scanId });
  element("gate-guests").replaceChildren();
  show({ heading: t("undone"), explanation: t("door-ticket-can-scanned-again"), ticket: listed(ticketId) });
  render();
  sync();
}

/**
 * Returns the words of a name, without case and accents.
 * @param {string} text
 */
const nameWords = (text) => text.normalize("NFKD").replace(/[\p{M}'’]/gu, "").toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];

/**
 * Looks up guests. The list has no addresses, so without a network it finds only names and order numbers.
 * @param {string} search
 */
async function lookUp(search) {
  const html = connection.isOnline ? await fetchPage(`?q=${encodeURIComponent(search)}`) : undefined;
  if (html) return replace("gate-guests", html);
  const number = search.trim().replace(/^#?0*/, "").toUpperCase();
  const wanted = nameWords(search);
  /** @param {string[]} words */
  const isNamed = (words) => wanted.length > 0 && wanted.every((start) => words.some((word) => word.startsWith(start)));
  const tickets = [...list.tickets.values()].filter((ticket) => ticket.orderNumber.replace(/^0*/, "") === number || isNamed(nameWords(ticket.name ?? "")));
  const rows = tickets.slice(0, FOUND_MAX).map((ticket) => {
    const { ticketId, orderId, issue } = ticket;
    const action = isUsed(listed(ticketId)) ? t("already-in") : t("let-in");
    const textContent = `${action}: ${[ticket.name, place(ticket), namedDays(ticket), price(ticket)].filter(Boolean).join(" · ")}`;
    const button = Object.assign(document.createElement("button"), { className: "button plain wide", textContent });
    button.addEventListener("click", () => enqueue({ shown: { ticketId, orderId, issue } }));
    const row = document.createElement("p");
    row.append(button);
    return row;
  });
  const more = tickets.length > FOUND_MAX ? t("door-there-more-type-more") : "";
  element("gate-guests").replaceChildren(...rows, rows.length > 0 ? more : t("door-nobody-found-without-network"));
}

/** @param {SubmitEvent} event */
function submit(event) {
  event.preventDefault();
  const form = /** @type {HTMLFormElement} */ (event.target);
  const { code, q, ticketId, orderId, issue, scanId, anyDay } = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(form)));
  if (form.method === "get") return lookUp(q);
  form.reset();
  if (form.action.endsWith("/undo")) return undo(ticketId, scanId);
  enqueue({ shown: ticketId ? { ticketId, orderId, issue: Number(issue) } : { code }, anyDay: Boolean(anyDay) });
}

const cameraButton = /** @type {HTMLElement} */ (document.querySelector("[data-scan]"));

/** Keeps the screen on while the camera runs. The lock ends whenever the page is hidden. */
const stayAwake = () => navigator.wakeLock?.request("screen").catch(() => undefined);

async function startCamera() {
  const warning = /** @type {HTMLElement} */ (document.querySelector("[data-no-camera]"));
  [cameraButton.hidden, warning.hidden] = [true, true];
  sessionStorage.setItem(CAMERA, "on");
  stayAwake();
  const video = /** @type {HTMLVideoElement} */ (document.querySelector("video"));
  await readCodes(video, (code) => enqueue({ shown: { code } })).catch(() => {
    sessionStorage.removeItem(CAMERA);
    warning.hidden = false;
  });
  cameraButton.hidden = false;
}

/** Starts the camera again after a reload, or after the system has ended it while the page was hidden. */
function resumeCamera() {
  if (document.hidden || !sessionStorage.getItem(CAMERA)) return;
  if (cameraButton.hidden) stayAwake();
  else startCamera();
}

async function keepInSync() {
  await scanning;
  render();
  await sync();
  await prepareForOffline().catch(reportError);
  render();
  setTimeout(keepInSync, connection.isOnline ? SYNC_MS.online : SYNC_MS.offline);
}

document.addEventListener("submit", submit);
document.addEventListener("click", allowSound);
document.addEventListener("keydown", (event) => (event.key === "Escape" ? dismiss() : allowSound()));
document.addEventListener("visibilitychange", resumeCamera);
addEventListener("online", sync);
addEventListener("offline", () => {
  connection.isOnline = false;
  render();
});
cameraButton.addEventListener("click", startCamera);
cameraButton.hidden = !hasCamera();
resumeCamera();
keepInSync();
