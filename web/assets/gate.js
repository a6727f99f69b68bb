// The gate's page. The ledger decides each scan; without a response, the list that was loaded earlier does.
//
// A scan keeps its id from the request to the upload. So if only the response was lost, it is no double entry.

import { hasCamera, readCodes } from "./camera.js";
import { barcodeHash, readCode } from "./gate-codes.js";
import { lookUp } from "./gate-lookup.js";
import { allowSound, clock, dismiss, screenOf, show } from "./gate-result.js";
import { followScanner } from "./gate-scanner.js";
import { canWorkOffline, dayNumber, door, isQueued, isUsed, list, listed, newId, nowMs, openList, recordScan, recordUndo, remember, saveDoor, unsent, voidReason } from "./gate-store.js";
import { connection, fetchPage, prepareForOffline, readDoor, replace, request, SCAN_TIMEOUT_MS, upload } from "./gate-sync.js";
import { t } from "./texts.js";

/**
 * @typedef {import("./gate-store.js").Code} Code
 * @typedef {import("./gate-result.js").Result} Result
 * @typedef {import("./gate-result.js").Screen} Screen
 * @typedef {{ code: string } | Code} Shown The text of a code, or a guest who was looked up.
 */

/** The pause between two rounds of requests in the background, in milliseconds. */
const SYNC_MS = { online: 10_000, offline: 3_000 };
/** This tab's key for whether the camera was on. */
const CAMERA = "gate-camera";
/** Rejections of a valid code, which the list can decide by the ticket's admission, days and time. */
const OF_VALID_CODES = ["admitted", "other_day", "other_time"];
/** Rejections that say nothing about the ticket that they name. */
const OF_THE_SCAN = ["undone", "unknown_key"];
/** The number of a season's card. */
const CARD = /^\s*[0-9a-f]{32}\s*$/i;

/** @param {string} id */
const element = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
/** @param {string} message Of the API, which speaks only English. */
const rejection = (message) => (document.documentElement.lang.startsWith("en") ? message : t("failure-not-possible-at-moment"));
const linkEnd = () => (connection.isReplaced ? t("door-this-link-was-replaced") : t("door-this-link-was-revoked"));

/** Returns the tone and the words of the status line. */
function status() {
  const waiting = unsent().length;
  const queue = waiting > 0 ? ` ${t("door-count-scans-not-uploaded", { count: waiting })}` : "";
  const loaded = { count: list.tickets.size, clock: clock(list.loadedMs + nowMs() - Date.now()) };
  if (connection.isRevoked) return ["bad", `${linkEnd()}.${queue}`];
  if (!connection.isOnline) return ["wait", list.loadedMs ? t("door-no-network-checking-against", loaded) + queue : t("door-no-network-no-list")];
  if (!isSecureContext) return ["off", t("door-page-needs-network-working")];
  if (!canWorkOffline) return ["wait", t("door-page-needs-network-browser")];
  return ["off", list.loadedMs && connection.isPageSaved ? t("door-works-offline-too-list", loaded) + queue : t("door-loading-the-list") + queue];
}

/** Shows the count, with this gate's scans that are not uploaded, and the status line. */
function render() {
  const known = door();
  const pending = unsent().filter((entry) => !entry.isWithdrawal).reduce((sum, entry) => sum + (entry.action.scannedAt ? 1 : -1), 0);
  const counts = { admitted: Math.max(0, (known?.admitted ?? 0) + pending), expected: known?.expected ?? 0 };
  for (const count of known ? document.querySelectorAll(".gate-count") : []) {
    count.textContent = known?.dayTimes ? t("door-admitted-on-any-day", counts) : t("door-admitted-of-expected-in", counts);
  }
  const [tone, textContent] = status();
  Object.assign(element("gate-status"), { className: `box ${tone}`, textContent, hidden: false });
}

/** The last round of requests. They run one after the other, so that the journal keeps its order. */
let syncing = Promise.resolve();

/** Uploads the journal, and reads the counts and any new conflicts. */
function sync() {
  const round = async () => {
    await upload((ticketId, message) => show({ tone: "bad", heading: t("not-undone"), explanation: rejection(message), ticket: listed(ticketId) }));
    await readDoor();
    const isCurrent = String(door()?.conflicts ?? 0) === element("gate-conflicts").dataset.count;
    if (connection.isOnline && !isCurrent) replace("gate-conflicts", await fetchPage());
  };
  syncing = syncing.then(round).catch(reportError).then(render);
  return syncing;
}

/** @returns {Screen} */
function notListed() {
  return { tone: "bad", heading: t("door-not-on-the-list"), explanation: t("door-another-event-no-longer") };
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
  const reason = voidReason({ ticketId, orderId, issue });
  if (reason) return { admitted: false, reason, ticket: ticket?.orderId === orderId ? ticket : undefined };
  if (!known || ticket?.orderId !== orderId || ticket.issue < issue) return notListed();
  if (ticket.issue > issue) return { admitted: false, reason: "transferred", ticket };
  if (isUsed(ticket)) return { admitted: false, reason: "admitted", ticket };
  const isAmongDays = !ticket.days?.length || ticket.days.includes(dayNumber(nowMs()));
  const isToday = isAmongDays && Date.parse(known.admitsFrom) <= nowMs() && nowMs() <= Date.parse(known.admitsUntil);
  if (!isToday && !anyDay) return { admitted: false, reason: "other_day", ticket, startsAt: known.startsAt };
  const isInTime = !ticket.entry || (Date.parse(ticket.entry.admitsFrom) <= nowMs() && nowMs() < Date.parse(ticket.entry.endsAt));
  if (!isInTime && !anyDay) return { admitted: false, reason: "other_time", ticket };
  recordScan({ scanId, ticketId, orderId, issue, scannedAt: new Date(nowMs()).toISOString() });
  return { admitted: true, ticket };
}

/**
 * Returns the ticket of the list that has this imported barcode, or this season's card.
 * @param {string} text
 * @returns {Promise<Code | undefined>}
 */
async function importedTicket(text) {
  if (!list.loadedMs) return;
  const texts = CARD.test(text) ? [text, text.toUpperCase()] : [text];
  const hashes = await Promise.all(texts.map((each) => barcodeHash(door()?.showId ?? "", each)));
  return [...list.tickets.values()].find((ticket) => hashes.includes(ticket.barcodeHash ?? ""));
}

/**
 * Keeps the ledger's result of a scan, so that the gate does not contradict it offline.
 * @param {Result & { admittedCount: number, expectedCount: number }} result
 */
function rememberResult({ reason = "", ticket, admittedCount, expectedCount }) {
  if (ticket && !OF_THE_SCAN.includes(reason)) remember([OF_VALID_CODES.includes(reason) ? ticket : { ...ticket, reason }]);
  const known = door();
  if (known) saveDoor({ ...known, admitted: admittedCount, expected: expectedCount, cancelled: known.cancelled || reason === "cancelled" });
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
  if (!list.loadedMs || (connection.isOnline && !isQueued(code?.ticketId))) {
    const response = await request("scans", { ...shown, scanId, anyDay }, SCAN_TIMEOUT_MS);
    if (response && !response.ok) return { tone: "bad", heading: t("not-checked"), explanation: rejection(response.body.errors[0].message) };
    if (response) {
      rememberResult(response.body);
      return response.body;
    }
  }
  const known = door();
  if (connection.isRevoked) return { tone: "bad", heading: linkEnd(), explanation: t("door-ask-organiser-new-one") };
  if (!known || !list.loadedMs) return { heading: t("no-response"), explanation: t("door-scan-ticket-again-will") };
  if (!code && "code" in shown && CARD.test(shown.code)) return notListed();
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
    if (result.reason === "other_time") screen.action = [t("door-admit-now-anyway"), () => enqueue({ shown, anyDay: true })];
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
  recordUndo(ticketId, scanId);
  element("gate-guests").replaceChildren();
  show({ heading: t("undone"), explanation: t("door-ticket-can-scanned-again"), ticket: listed(ticketId) });
  render();
  sync();
}

/** @param {SubmitEvent} event */
function submit(event) {
  event.preventDefault();
  const form = /** @type {HTMLFormElement} */ (event.target);
  const { code, q, ticketId, orderId, issue, scanId, anyDay } = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(form)));
  if (form.method === "get") return lookUp(q, (shown) => enqueue({ shown }));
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
followScanner(/** @type {HTMLInputElement} */ (element("code")));
cameraButton.addEventListener("click", startCamera);
cameraButton.hidden = !hasCamera();
resumeCamera();
keepInSync();
