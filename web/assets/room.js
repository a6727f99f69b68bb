// The waiting room's page. It polls the status document, which is the same for everybody, and computes the visitor's rank itself.
//
//   #room                   with data-phase, the address of the document in data-status, and "SUBJECT-TIME" of the token in data-receipt
//                           and the time of the opening in data-opens
//   [data-for=PHASES]       is shown in these phases only
//   #room-ahead, #room-wait, #room-free, #room-paused
//   form#room-enter         is sent when the turn has come
//   form[data-joins]        joins the room, also on the event's pages. It is sent again while the shop is busy, which #room-retry says.

import { say } from "./clocks.js";
import { isAway, load } from "./live.js";
import { t } from "./texts.js";

/**
 * @typedef {object} RoomStatus
 * @property {string} status
 * @property {string} [secret]
 * @property {number} opensAtMs
 * @property {string} frontier
 * @property {number} pace
 * @property {number} free
 * @property {{ firstMs: number, lastMs: number, tokens: number }[]} queue
 */

/** The bounds of the interval between polls, in seconds. */
const ROOM_POLL_S_MIN = 2;
const ROOM_POLL_S_MAX = 30;
const ROOM_TIMEOUT_MS = 10_000;
/** Rejected visitors join again at a random time within this many seconds after the one that the shop names. */
const ROOM_JOIN_SPREAD_S = 5;

/**
 * Returns a token's rank as 32 hex digits.
 * @param {string} receipt
 * @param {string} secret
 * @param {number} opensAtMs
 */
async function roomRank(receipt, secret, opensAtMs) {
  const [subject, issuedMs] = receipt.split("-");
  const bytes = Uint8Array.from((secret + subject).match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
  const lot = new DataView(await crypto.subtle.digest("SHA-256", bytes)).getBigUint64(0);
  const timeMs = Number(issuedMs) < opensAtMs ? 0 : Number(issuedMs);
  return timeMs.toString(16).padStart(16, "0") + lot.toString(16).padStart(16, "0");
}

/**
 * Estimates the tokens between the frontier and a rank, as if each span's were spread evenly.
 * @param {RoomStatus} room
 * @param {string} rank
 */
function roomAhead(room, rank) {
  const [from, to] = [room.frontier, rank].map((hex) => Number.parseInt(hex, 16) / 2 ** 64);
  let ahead = 0;
  for (const { firstMs, lastMs, tokens } of room.queue) {
    ahead += (tokens * Math.max(0, Math.min(to, lastMs + 1) - Math.max(from, firstMs))) / (lastMs + 1 - firstMs);
  }
  return Math.floor(ahead);
}

/**
 * @param {HTMLElement} page
 * @param {string} phase
 */
function showRoomPhase(page, phase) {
  for (const part of /** @type {NodeListOf<HTMLElement>} */ (page.querySelectorAll("[data-for]"))) {
    part.hidden = !part.dataset.for?.split(" ").includes(phase);
  }
  if (page.dataset.phase === phase) return;
  page.dataset.phase = phase;
  const heading = page.querySelector(`[data-for=${phase}] h2`)?.textContent ?? "";
  document.title = document.title.replace(/^[^·]*/, `${heading} `);
  say(heading);
}

/**
 * Shows the position, and returns the estimated wait in seconds.
 * @param {RoomStatus} room
 * @param {number} ahead
 */
function showRoomPosition(room, ahead) {
  const { lang } = document.documentElement;
  const minutes = Math.ceil(ahead / room.pace / 60);
  const estimate = minutes > 1 ? t("count-min", { count: minutes }) : t("room-under-a-minute");
  const wait = room.status === "paused" ? t("room-wait-unknown") : estimate;
  for (const [id, text] of Object.entries({ ahead: ahead.toLocaleString(lang), wait, free: room.free.toLocaleString(lang) })) {
    document.getElementById(`room-${id}`)?.replaceChildren(text);
  }
  return ahead / room.pace;
}

/**
 * Sends a form of the room in the background.
 * @param {HTMLFormElement} form
 */
function postRoomForm(form) {
  const body = new URLSearchParams();
  for (const [name, value] of new FormData(form)) body.append(name, String(value));
  return load(form.action, { method: "POST", body });
}

/**
 * Joins the room, and retries for as long as the shop or the visitor's network is too busy.
 * @param {HTMLFormElement} form
 */
async function joinRoom(form) {
  const found = await postRoomForm(form);
  if (found?.answer.redirected) {
    form.removeAttribute("data-joining");
    return location.assign(found.answer.url);
  }
  if (found && !isAway(found.answer)) return form.submit();
  document.getElementById("room-retry")?.removeAttribute("hidden");
  const waitS = Number(found?.answer.headers.get("retry-after")) || ROOM_POLL_S_MIN;
  setTimeout(joinRoom, (waitS + ROOM_JOIN_SPREAD_S * Math.random()) * 1000, form);
}

/** @param {SubmitEvent} event */
function sendRoomJoin(event) {
  const form = /** @type {HTMLFormElement} */ (event.target);
  if (!("joins" in form.dataset)) return;
  event.preventDefault();
  event.stopImmediatePropagation();
  if ("joining" in form.dataset) return;
  form.dataset.joining = "";
  joinRoom(form);
}

/**
 * Asks whether a token that was called has had its turn.
 * @param {HTMLElement} page
 */
async function isRoomTurnOver(page) {
  const response = await fetch(`${page.dataset.status}/turn?receipt=${page.dataset.receipt}`, { signal: AbortSignal.timeout?.(ROOM_TIMEOUT_MS) });
  return (await response.json()).status === "over";
}

/** Requests the pass. While the shop is full, the page stays as it is. */
async function enterRoom() {
  const form = /** @type {HTMLFormElement} */ (document.getElementById("room-enter"));
  const field = /** @type {HTMLInputElement} */ (form.elements.namedItem("csrf"));
  const found = await postRoomForm(form);
  if (!found || isAway(found.answer)) return;
  if (found.answer.redirected) return location.assign(found.answer.url);
  const fresh = found.page.querySelector("#room-enter [name=csrf]")?.getAttribute("value");
  if (fresh) field.value = fresh;
  else form.submit();
}

/**
 * Returns the page's own address, which the answer to a form does not have.
 * @param {HTMLElement} page
 */
const roomPath = (page) => page.dataset.status?.replace(/^\/api/, "") ?? "";

/**
 * Brings the page up to date, and returns the estimated wait in seconds.
 * @param {HTMLElement} page
 * @param {RoomStatus} room
 * @param {number} nowMs By the server's clock.
 */
async function followRoom(page, room, nowMs) {
  document.getElementById("room-paused")?.toggleAttribute("hidden", room.status !== "paused");
  const isRescheduled = String(room.opensAtMs) !== page.dataset.opens;
  // Browsers compute hashes only on HTTPS pages. Elsewhere the server computes the position.
  if (room.status === "closed" || isRescheduled || (room.secret && !crypto.subtle && page.dataset.phase !== "turn")) {
    location.replace(roomPath(page));
    return Infinity;
  }
  if (room.status === "sold_out") {
    showRoomPhase(page, "sold_out");
    return Infinity;
  }
  if (!room.secret) return (room.opensAtMs - nowMs) / 1000;
  const rank = page.dataset.phase === "turn" ? "" : await roomRank(page.dataset.receipt ?? "", room.secret, room.opensAtMs);
  if (rank >= room.frontier) {
    showRoomPhase(page, "line");
    return showRoomPosition(room, roomAhead(room, rank));
  }
  if (await isRoomTurnOver(page)) {
    location.replace(roomPath(page));
    return Infinity;
  }
  showRoomPhase(page, "turn");
  // The pass's time should not run out in a tab that nobody looks at.
  if (room.status === "open" && !document.hidden) await enterRoom();
  return 0;
}

/** Polls at a quarter of the estimated wait, so that people far back cost little. */
async function pollRoom() {
  const page = document.getElementById("room");
  if (!page?.dataset.receipt || page.dataset.phase === "join") return;
  let waitS = 4 * 2 * ROOM_POLL_S_MIN;
  try {
    const response = await fetch(page.dataset.status ?? "", { credentials: "omit", signal: AbortSignal.timeout?.(ROOM_TIMEOUT_MS) });
    if (response.ok) waitS = await followRoom(page, await response.json(), Date.parse(response.headers.get("date") ?? "") || Date.now());
  } catch {
    // The place is in the token, so a failed poll loses nothing.
  }
  const intervalS = Math.min(Math.max(waitS / 4, ROOM_POLL_S_MIN), ROOM_POLL_S_MAX);
  setTimeout(pollRoom, intervalS * (800 + 400 * Math.random()));
}

document.addEventListener("submit", sendRoomJoin, { capture: true });
if (document.getElementById("room")) setTimeout(pollRoom, ROOM_POLL_S_MIN * 1000);
