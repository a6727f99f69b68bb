// What a gate keeps on its phone: the page, the door's list, and a journal of what it has done and learnt since.
// They have buyers' names, and no addresses.

import { canCheckSignatures } from "./gate-codes.js";

/**
 * @typedef {{ ticketId: string, orderId: string, issue: number }} Code
 * @typedef {{ label: string, value: string | true }} Answer
 * @typedef {{ category: string, quantity: number, used: boolean, answers?: Answer[] }} AddOn
 * @typedef {Code & { orderNumber: string, title: string, category?: string, priceName?: string, name?: string,
 *   section?: string, row?: string, seat?: string, admittedAt?: string, gate?: string, barcodeHash?: string,
 *   days?: number[], entry?: Slot, answers?: Answer[], addOns?: AddOn[], reason?: string }} Ticket
 * @typedef {{ from: string, until: string, admitsFrom: string, endsAt: string }} Slot
 * @typedef {{ number: number, date: string, endsAt: string }} Day
 * @typedef {{ kid: string, x: string }} Key
 * @typedef {{ showId: string, gate: string, startsAt: string, timeZone: string, cancelled: boolean, admitted: number, expected: number, conflicts: number,
 *   now: string, admitsFrom: string, admitsUntil: string, dayTimes?: Day[], issuer: string, keys: Key[] }} Door
 * @typedef {Partial<Code> & { ticketId: string, scanId?: string, scannedAt?: string }} Action A scan, or without `scannedAt` an undo.
 * @typedef {{ id: string, action: Action, sentMs?: number, told?: Ticket, isWithdrawal?: boolean }} Entry
 *   `sentMs`: when the ledger had it, by this phone's clock. `told`: a ticket as the ledger described it, with the `reason`
 *   if its code is void. `isWithdrawal`: the undo of a scan that was not uploaded.
 * @typedef {{ loadedMs: number, tickets: Ticket[] }} List `loadedMs`: when its first page was requested, by this phone's clock.
 */

/** The address of the gate's page. */
export const PATH = document.getElementById("main")?.dataset.path ?? "";
const CACHE = `gate-${PATH}`;
const WORKER = "/gates/worker.js";
const LIST = `${PATH}/list.json`;
const JOURNAL = `gate-journal ${PATH}`;
const DOOR = `gate-door ${PATH}`;

/** Whether this browser can keep the page, and has verified a signature. Both need HTTPS. Set by `openList`. */
export let canWorkOffline = false;

/** Returns a random id. */
export const newId = () => Array.from(crypto.getRandomValues(new Uint32Array(4)), (part) => part.toString(36)).join("-");

/**
 * Returns the entries that the list may not show yet, oldest first. They are read each time, because another tab
 * may have added some.
 * @returns {Entry[]}
 */
export const journal = () => JSON.parse(localStorage.getItem(JOURNAL) ?? "[]");

/** Returns the entries that wait for their upload. */
export const unsent = () => journal().filter((entry) => !entry.sentMs);

/** @param {(entries: Entry[]) => Entry[]} change */
export const changeJournal = (change) => localStorage.setItem(JOURNAL, JSON.stringify(change(journal())));

/**
 * Queues a scan for its upload. Throws if the phone cannot store it.
 * @param {Action} action
 */
export const recordScan = (action) => changeJournal((entries) => [...entries, { id: newId(), action }]);

/**
 * Queues an undo. If its scan is still queued, it replaces that, whose upload would be a conflict once the guest has
 * entered elsewhere. The undo is sent all the same, because only the response to the scan may have been lost.
 * @param {string} ticketId
 * @param {string} [scanId]
 */
export function recordUndo(ticketId, scanId) {
  const queued = unsent().find(({ action }) => action.scannedAt && action.scanId === scanId);
  const undo = { id: newId(), action: { ticketId, scanId }, isWithdrawal: Boolean(queued) };
  changeJournal((entries) => [...entries.filter(({ id }) => id !== queued?.id), undo]);
}

/**
 * Returns whether a scan or an undo of a ticket waits for its upload.
 * @param {string} [ticketId]
 */
export const isQueued = (ticketId) => unsent().some(({ action }) => action.ticketId === ticketId);

/**
 * Keeps what the ledger has said about tickets, until a newer list says it too.
 * @param {Ticket[]} tickets
 */
export function remember(tickets) {
  const current = tickets.filter(({ ticketId }) => canWorkOffline && !isQueued(ticketId));
  const added = current.map((told) => ({ id: newId(), action: { ticketId: told.ticketId }, sentMs: Date.now(), told }));
  if (added.length > 0) changeJournal((entries) => [...entries, ...added]);
}

/**
 * Returns the door as it was last read, and how far the node's clock is ahead of this phone's.
 * @returns {(Door & { aheadMs: number }) | null}
 */
export const door = () => JSON.parse(localStorage.getItem(DOOR) ?? "null");

/** The most days that a door lists. */
const DAYS_MAX = 32;

/**
 * Returns the number of the show's day to which a scan belongs. The first is 1.
 * @param {number} ms
 */
export function dayNumber(ms) {
  const days = door()?.dayTimes ?? [];
  return days.find((day) => ms < Date.parse(day.endsAt))?.number ?? (days.length < DAYS_MAX ? days.length || 1 : Infinity);
}

/** The ledger's time. If the phone's clock was set back since the last response, it is the time of that response. */
export const nowMs = () => Math.max(Date.now() + (door()?.aheadMs ?? 0), Date.parse(door()?.now ?? "") || 0);

/**
 * Returns whether a ticket was used today. An add-on, which has no days, counts only once.
 * @param {Ticket} [ticket]
 */
export const isUsed = (ticket) => ticket?.admittedAt && (ticket.days?.length === 0 || dayNumber(Date.parse(ticket.admittedAt)) >= dayNumber(nowMs()));

/** @param {Door} read A door that was saved before keeps its `aheadMs`. */
export const saveDoor = (read) => localStorage.setItem(DOOR, JSON.stringify({ aheadMs: Date.parse(read.now) - Date.now(), ...read }));

/** The door's list, by ticket. `loadedMs` is 0 without one. */
export const list = { loadedMs: 0, tickets: /** @type {Map<string, Ticket>} */ (new Map()) };

/** @param {List} loaded */
function useList({ loadedMs, tickets }) {
  // A ticket that was transferred while the pages were read can be there twice.
  const byIssue = [...tickets].sort((one, other) => one.issue - other.issue);
  Object.assign(list, { loadedMs, tickets: new Map(byIssue.map((ticket) => [ticket.ticketId, ticket])) });
}

/** Finds out whether this browser can work offline, and then reads the saved list, if there is one. */
export async function openList() {
  canWorkOffline = isSecureContext && "serviceWorker" in navigator && (await canCheckSignatures());
  const saved = canWorkOffline && (await caches.match(LIST, { cacheName: CACHE }));
  if (saved) useList(await saved.json());
}

/**
 * Replaces the list, and drops the entries of the journal that it already shows.
 * @param {List} loaded
 */
export async function saveList(loaded) {
  await (await caches.open(CACHE)).put(LIST, new Response(JSON.stringify(loaded)));
  useList(loaded);
  changeJournal((entries) => entries.filter((entry) => !entry.sentMs || entry.sentMs >= loaded.loadedMs));
}

/**
 * Returns a ticket of the list, with what this gate has done and learnt since it was loaded.
 * @param {string} ticketId
 * @returns {Ticket | undefined}
 */
export function listed(ticketId) {
  let ticket = list.tickets.get(ticketId);
  for (const { action, told } of journal()) {
    // A void code says nothing about the ticket's current one.
    if (action.ticketId !== ticketId || told?.reason) continue;
    ticket = told ?? (ticket && { ...ticket, admittedAt: action.scannedAt, gate: door()?.gate });
  }
  return ticket;
}

/**
 * Returns why a code is void, if that is the last thing that the ledger has said about it.
 * @param {Code} code
 */
export function voidReason({ ticketId, orderId, issue }) {
  const last = journal().findLast(({ told }) => told?.ticketId === ticketId && told.orderId === orderId && told.issue === issue);
  return last?.told?.reason;
}

/**
 * Saves the page and its files for the service worker, and drops those of earlier builds.
 * @param {string} html
 */
export async function savePage(html) {
  const cache = await caches.open(CACHE);
  const links = new DOMParser().parseFromString(html, "text/html").querySelectorAll("head link[href]");
  const files = [...links].map((link) => link.getAttribute("href") ?? "");
  const saved = (await cache.keys()).map((request) => new URL(request.url).pathname);
  /** @param {string} file */
  const save = async (file) => {
    const response = await fetch(file);
    // During an upgrade, a node of another build sends other files in their place.
    if (!response.headers.get("cache-control")?.includes("immutable")) throw new Error(`${file} is not available`);
    await cache.put(file, response);
  };
  await Promise.all(files.filter((file) => !saved.includes(file)).map(save));
  await cache.put(PATH, new Response(html, { headers: { "content-type": "text/html; charset=utf-8" } }));
  await Promise.all(saved.filter((path) => ![PATH, LIST, ...files].includes(path)).map((path) => cache.delete(path, { ignoreVary: true })));
  // A browser checks a registered worker for updates by itself.
  if (!navigator.serviceWorker.controller?.scriptURL.endsWith(WORKER)) await navigator.serviceWorker.register(WORKER);
  await navigator.serviceWorker.ready;
}

/** Drops the page and the tickets of a gate whose link has ended, so that it admits nobody offline either. */
export async function forget() {
  useList({ loadedMs: 0, tickets: [] });
  if (!canWorkOffline) return;
  changeJournal((entries) => entries.filter((entry) => !entry.sentMs));
  await caches.delete(CACHE);
}
