// The service worker that opens tickets without a network.
//
// It keeps copies of "My tickets", of the next shows' tickets, of every ticket that was opened, and of their assets. The network
// always comes first. A page that cannot be loaded shows its own copy, or else that of "My tickets".
//
// Signing out deletes all copies. So does any page that is for another visitor than theirs, or for nobody.

const COPIES = "holdfast-tickets";
const LIST_PAGE = "/my/tickets";
/** The header that names the visitor of a page. It is empty without a session, and absent if the node cannot tell. */
const VISITOR = "holdfast-visitor";
const TICKET_PAGE = /^\/my\/tickets\/\w+$/;
const TICKET_LINKS = /class="show-row" href="([^"]+)"/g;
const ASSET = /^\/(assets|brand)\//;
const ASSET_LINKS = /(?:href|src)="(\/(?:assets|brand)\/[^"]+)"/g;
/** The gates have a worker of their own, and programs expect no page. */
const NOT_OURS = /^\/(api|gates)\//;
const SIGN_OUTS = ["/auth/signout", "/account/sessions/revoke", "/account/erase"];
/** The tickets of this many of the next shows are saved before they are opened. */
const SAVED_AHEAD = 5;
/** A crowded network neither responds nor fails. After this time, a page with a copy shows that. */
const SLOW_MS = 4_000;

/**
 * The parts of a worker's events that are used here. The types of the DOM lack them.
 * @typedef {{ waitUntil(work: Promise<unknown>): void }} Lasting
 * @typedef {Lasting & { request: Request, respondWith(response: Promise<Response>): void }} Fetching
 */
const ticketsWorker = /** @type {any} */ (self);

/** @param {string} path */
const copyOf = (path) => caches.match(path, { cacheName: COPIES, ignoreVary: true });

/**
 * Deletes the copies if a response shows that their session has ended. Returns whether it did.
 * @param {Response} response
 */
async function dropEnded(response) {
  const [visitor, list] = [response.headers.get(VISITOR), await copyOf(LIST_PAGE)];
  return visitor !== null && list !== undefined && list.headers.get(VISITOR) !== visitor && caches.delete(COPIES);
}

/**
 * Stores the response for a page, or deletes the copy of a ticket that the visitor no longer holds.
 * @param {Cache} cache
 * @param {string} path
 * @param {Response} response
 * @returns {Promise<string | null>} The page, if it was stored.
 */
async function store(cache, path, response) {
  if (response.status === 404) await cache.delete(path);
  if (response.status !== 200 || response.redirected) return null;
  const page = await response.text();
  for (const [, asset] of page.matchAll(ASSET_LINKS)) {
    if (await cache.match(asset)) continue;
    const file = await fetch(asset);
    // A node of another build has sent a substitute.
    if (file.ok && !file.headers.get("cache-control")?.includes("no-store")) await cache.put(asset, file);
  }
  const headers = ["content-type", "content-security-policy", VISITOR].map((name) => /** @type {[string, string]} */ ([name, response.headers.get(name) ?? ""]));
  await cache.put(path, new Response(page.replace("<html ", "<html data-offline "), { headers }));
  return page;
}

/**
 * Renews the list and the next tickets, and deletes the copies and assets that are no longer used.
 * @param {string} opened The path of the page that asks.
 * @returns {Promise<boolean>} Whether the list is saved, and the opened page too if it is a ticket.
 */
async function renewAll(opened) {
  /** @param {string} path */
  const load = (path) => fetch(path, { headers: { accept: "text/html" } });
  const response = await load(LIST_PAGE);
  await dropEnded(response);
  const cache = await caches.open(COPIES);
  const list = await store(cache, LIST_PAGE, response);
  if (list === null) return false;
  const held = [...list.matchAll(TICKET_LINKS)].map(([, path]) => path);
  const isTicket = TICKET_PAGE.test(opened);
  const kept = new Set([LIST_PAGE, opened, ...held]);
  const paths = async () => (await cache.keys()).map(({ url }) => new URL(url).pathname);
  for (const path of await paths()) if (!ASSET.test(path) && !kept.has(path)) await cache.delete(path);
  for (const path of new Set([...(isTicket ? [opened] : []), ...held.slice(0, SAVED_AHEAD)])) await store(cache, path, await load(path));
  for (const path of await paths()) {
    const page = ASSET.test(path) ? "" : await (await cache.match(path))?.text();
    for (const [, asset] of page?.matchAll(ASSET_LINKS) ?? []) kept.add(asset);
  }
  for (const path of await paths()) if (ASSET.test(path) && !kept.has(path)) await cache.delete(path);
  return !isTicket || (await cache.match(opened)) !== undefined;
}

/** Renewals run one after the other, so that none deletes what another has just saved. */
let renewals = Promise.resolve(false);
/** Counts sign-outs. A renewal that was requested before one does not begin after it. */
let signOuts = 0;

/** @param {string} opened */
function renew(opened) {
  const asked = signOuts;
  renewals = renewals.then(() => asked === signOuts && renewAll(opened)).catch(() => false);
  return renewals;
}

/**
 * Loads a page, and replaces the copies of an earlier visitor by those of its own. Returns `null` without a network.
 * @param {Fetching} event
 */
async function loadPage(event) {
  const response = await fetch(event.request).catch(() => null);
  const isDropped = response && (await dropEnded(response).catch(() => false));
  if (isDropped && response.headers.get(VISITOR)) event.waitUntil(renew(LIST_PAGE));
  return response;
}

/**
 * Responds from the network, or else with a copy.
 * @param {Fetching} event
 * @param {URL} url
 */
async function navigate(event, url) {
  const loading = loadPage(event);
  event.waitUntil(loading);
  const copy = url.search ? undefined : await copyOf(url.pathname);
  if (!copy) return (await loading) ?? (await copyOf(LIST_PAGE)) ?? Response.error();
  /** @type {Promise<null>} */
  const slow = new Promise((resolve) => setTimeout(resolve, SLOW_MS, null));
  const response = await Promise.race([loading, slow]);
  return response && response.status < 500 && response.status !== 429 ? response : copy;
}

ticketsWorker.addEventListener("install", () => ticketsWorker.skipWaiting());
ticketsWorker.addEventListener("activate", (/** @type {Lasting} */ event) => event.waitUntil(ticketsWorker.clients.claim()));
ticketsWorker.addEventListener("message", (/** @type {Lasting & MessageEvent<string>} */ event) => {
  event.waitUntil(renew(event.data).then((isSaved) => event.ports[0]?.postMessage(isSaved)));
});
ticketsWorker.addEventListener("fetch", (/** @type {Fetching} */ event) => {
  const { request } = event;
  const url = new URL(request.url);
  if (url.origin !== location.origin || NOT_OURS.test(url.pathname)) return;
  if (request.method !== "GET") {
    if (!SIGN_OUTS.includes(url.pathname)) return;
    signOuts += 1;
    event.waitUntil(caches.delete(COPIES));
  } else if (request.mode === "navigate") {
    event.respondWith(navigate(event, url));
  } else if (ASSET.test(url.pathname)) {
    // An asset's address changes with its content.
    event.respondWith(copyOf(url.pathname).then((copy) => copy ?? fetch(request)));
  }
});
