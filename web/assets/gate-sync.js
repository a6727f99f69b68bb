// A gate's requests: they upload its journal, and keep its counts, list and saved page current.

import { canWorkOffline, changeJournal, forget, list, PATH, saveDoor, saveList, savePage, unsent } from "./gate-store.js";

/** How long a scan waits for its response before the list decides, in milliseconds. */
export const SCAN_TIMEOUT_MS = 4_000;
/** The same for requests in the background. */
const TIMEOUT_MS = 20_000;
/** The most scans that the API takes in one upload. */
const UPLOAD_MAX = 100;
/** The list is loaded again after this time, in milliseconds: a long one less often. */
const LIST_AGE_MS = { least: 60_000, perTicket: 10 };

const [, , SHOW, TOKEN] = PATH.split("/");

/** What the last requests have shown. */
export const connection = { isOnline: navigator.onLine, isRevoked: false, isReplaced: false, isPageSaved: false };

/**
 * Returns a signal that ends a request. Before iOS 16 there is no `AbortSignal.timeout`.
 * @param {number} timeoutMs
 */
function abortAfter(timeoutMs) {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), timeoutMs);
  return controller.signal;
}

/**
 * Sends a request for the gate. Returns nothing if there is no decision: the network or the cluster is down or busy, or
 * the gate is revoked.
 * @param {string} route
 * @param {object} [body]
 * @returns {Promise<{ ok: boolean, body: any, next: string | null } | undefined>}
 */
export async function request(route, body, timeoutMs = TIMEOUT_MS) {
  try {
    const response = await fetch(`/api/shows/${SHOW}/${route}`, {
      method: body ? "POST" : "GET",
      headers: { "gate-token": TOKEN, "content-type": "application/json" },
      body: body && JSON.stringify(body),
      cache: "no-store",
      signal: abortAfter(timeoutMs),
    });
    const read = response.status === 204 ? null : await response.json();
    connection.isRevoked = ["gate_revoked", "gate_not_found"].includes(read?.errors?.[0]?.code);
    connection.isReplaced = read?.replaced === true;
    connection.isOnline = response.status < 500 && response.status !== 429;
    if (connection.isRevoked) await forget();
    else if (connection.isOnline) return { ok: response.ok, body: read, next: response.headers.get("x-next-cursor") };
  } catch {
    connection.isOnline = false;
  }
}

/**
 * Returns the gate's page as text, or nothing without a network.
 * @param {string} [query]
 */
export async function fetchPage(query = "") {
  const response = await fetch(PATH + query, { signal: abortAfter(TIMEOUT_MS) }).catch(() => undefined);
  return response && [200, 400].includes(response.status) ? response.text().catch(() => undefined) : undefined;
}

/**
 * Replaces a part of the page with that of a newer copy.
 * @param {string} id
 * @param {string | undefined} html
 */
export function replace(id, html) {
  const part = html && new DOMParser().parseFromString(html, "text/html").getElementById(id);
  const shown = document.getElementById(id);
  if (!part || !shown) return;
  shown.replaceChildren(...part.childNodes);
  Object.assign(shown.dataset, part.dataset);
}

/**
 * Uploads the journal in its order: scans in batches, and undos one by one. A repeated upload changes nothing, so an
 * entry stays until a response has arrived.
 * @param {(ticketId: string, message: string) => void} onRejectedUndo
 */
export async function upload(onRejectedUndo) {
  for (let waiting = unsent(); waiting.length > 0; waiting = unsent()) {
    const undoAt = waiting.findIndex((entry) => !entry.action.scannedAt);
    const isUndo = undoAt === 0;
    const batch = waiting.slice(0, isUndo ? 1 : Math.min(undoAt < 0 ? UPLOAD_MAX : undoAt, UPLOAD_MAX));
    const actions = batch.map((entry) => entry.action);
    const response = await (isUndo ? request("scans/undo", actions[0]) : request("scans/offline", { scans: actions }));
    const ids = new Set(batch.map((entry) => entry.id));
    if (!response && isUndo && connection.isOnline && connection.isRevoked) {
      // A replaced link undoes only its own scans, and must still upload those that follow.
      changeJournal((entries) => entries.filter((entry) => !ids.has(entry.id)));
      continue;
    }
    if (!response || (!response.ok && !isUndo)) return;
    const sentMs = Date.now();
    if (response.ok) changeJournal((entries) => entries.map((entry) => (ids.has(entry.id) ? { ...entry, sentMs } : entry)));
    else changeJournal((entries) => entries.filter((entry) => !ids.has(entry.id)));
    const error = response.ok ? undefined : response.body.errors[0];
    const hasNothingToUndo = batch[0].isWithdrawal && error?.code === "not_admitted";
    if (error && !hasNothingToUndo) onRejectedUndo(actions[0].ticketId, error.message);
  }
}

/**
 * The part of a list that has arrived. After a failure, loading continues there.
 * @type {import("./gate-store.js").List & { cursor: string } | undefined}
 */
let loading;

async function loadList() {
  loading ??= { loadedMs: Date.now(), tickets: [], cursor: "" };
  do {
    const response = await request(`door-list${loading.cursor && `?cursor=${loading.cursor}`}`);
    if (!response?.ok) return;
    loading.tickets.push(...response.body);
    loading.cursor = response.next ?? "";
  } while (loading.cursor);
  const { loadedMs, tickets } = loading;
  loading = undefined;
  await saveList({ loadedMs, tickets });
}

/** Reads the door's counts and keys. */
export async function readDoor() {
  const response = await request("door");
  if (response?.ok) saveDoor(response.body);
}

/** Saves what the gate needs without a network, unless that is recent. */
export async function prepareForOffline() {
  if (!canWorkOffline || !connection.isOnline || connection.isRevoked) return;
  const ageMaxMs = Math.max(LIST_AGE_MS.least, list.tickets.size * LIST_AGE_MS.perTicket);
  if (Date.now() - list.loadedMs > ageMaxMs) await loadList();
  const html = connection.isPageSaved ? undefined : await fetchPage();
  if (!html) return;
  await savePage(html);
  connection.isPageSaved = true;
}
