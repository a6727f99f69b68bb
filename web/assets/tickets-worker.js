// The service worker that opens tickets without a network.
//
// It keeps copies of "My tickets", of the next shows' tickets, of every ticket that was opened, and of their assets. The network
// always comes first. A page that cannot be loaded shows its own copy, or else that of "My tickets". Signing out deletes all copies.

const COPIES = "holdfast-tickets";
const LIST_PAGE = "/my/tickets";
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
  const headers = { "content-type": "text/html; charset=utf-8", "content-security-policy": response.headers.get("content-security-policy") ?? "" };
  await cache.put(path, new Response(page.replace("<html ", "<html data-offline "), { headers }));
  return page;
}

/**
 * Renews the list and the next tickets, and deletes the copies and assets that are no longer used.
 * @param {string} opened The path of the page that asks.
 * @returns {Promise<boolean>} Whether the list is saved, and the opened page too if it is a ticket.
 */
async function renewAll(opened) {
  const cache = await caches.open(COPIES);
  /** @param {string} path */
  const save = async (path) => store(cache, path, await fetch(path, { headers: { accept: "text/html" } }));
  const list = await save(LIST_PAGE);
  if (list === null) return false;
  const held = [...list.matchAll(TICKET_LINKS)].map(([, path]) => path);
  const isTicket = TICKET_PAGE.test(opened);
  const kept = new Set([LIST_PAGE, opened, ...held]);
  const paths = async () => (await cache.keys()).map(({ url }) => new URL(url).pathname);
  for (const path of await paths()) if (!ASSET.test(path) && !kept.has(path)) await cache.delete(path);
  for (const path of new Set([...(isTicket ? [opened] : []), ...held.slice(0, SAVED_AHEAD)])) await save(path);
  for (const path of await paths()) {
    const page = ASSET.test(path) ? "" : await (await cache.match(path))?.text();
    for (const [, asset] of page?.matchAll(ASSET_LINKS) ?? []) kept.add(asset);
  }
  for (const path of await paths()) if (ASSET.test(path) && !kept.has(path)) await cache.delete(path);
  return !isTicket || (await cache.match(opened)) !== undefined;
}

/** @param {string} path */
const copyOf = (path) => caches.match(path, { cacheName: COPIES, ignoreVary: true });

/**
 * Responds from the network, or else with a copy.
 * @param {Request} request
 * @param {URL} url
 */
async function navigate(request, url) {
  const loading = fetch(request).catch(() => null);
  const copy = url.search ? undefined : await copyOf(url.pathname);
  if (!copy) return (await loading) ?? (await copyOf(LIST_PAGE)) ?? Response.error();
  /** @type {Promise<null>} */
  const slow = new Promise((resolve) => setTimeout(resolve, SLOW_MS, null));
  const response = await Promise.race([loading, slow]);
  return response && response.status < 500 && response.status !== 429 ? response : copy;
}

/** Renewals run one after the other, so that none deletes what another has just saved. */
let renewals = Promise.resolve(false);
/** Counts sign-outs. A renewal that was requested before one does not begin after it. */
let signOuts = 0;

ticketsWorker.addEventListener("install", () => ticketsWorker.skipWaiting());
ticketsWorker.addEventListener("activate", (/** @type {Lasting} */ event) => event.waitUntil(ticketsWorker.clients.claim()));
ticketsWorker.addEventListener("message", (/** @type {Lasting & MessageEvent<string>} */ event) => {
  const asked = signOuts;
  renewals = renewals.then(() => asked === signOuts && renewAll(event.data)).catch(() => false);
  event.waitUntil(renewals.then((isSaved) => event.ports[0]?.postMessage(isSaved)));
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
    event.respondWith(navigate(request, url));
  } else if (ASSET.test(url.pathname)) {
    // An asset's address changes with its content.
    event.respondWith(copyOf(url.pathname).then((copy) => copy ?? fetch(request)));
  }
});
