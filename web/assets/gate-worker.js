// The service worker of gates. It opens a gate's page without a network, from the copy that gate-store.js has saved.

/** How long a page waits for the network before its copy is shown, in milliseconds. */
const TIMEOUT_MS = 4_000;

const worker = /** @type {any} */ (self);

/**
 * Returns a gate's page from the network, or its copy if the network fails, is slow, or the cluster is busy.
 * @param {Request} request
 */
async function page(request) {
  const path = new URL(request.url).pathname;
  const copy = await caches.match(path, { cacheName: `gate-${path}`, ignoreVary: true });
  if (!copy) return fetch(request);
  const timeout = new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS));
  const response = /** @type {Response | undefined} */ (await Promise.race([fetch(request).catch(() => undefined), timeout]));
  return response && response.status < 500 && response.status !== 429 ? response : copy;
}

/**
 * Returns a script or a stylesheet. Its address is a hash of its content, so any copy is current.
 * @param {Request} request
 */
const file = async (request) => (await caches.match(request, { ignoreVary: true })) ?? fetch(request);

worker.addEventListener("install", () => worker.skipWaiting());
worker.addEventListener("activate", (/** @type {any} */ event) => event.waitUntil(worker.clients.claim()));
worker.addEventListener("fetch", (/** @type {any} */ event) => {
  const request = /** @type {Request} */ (event.request);
  if (request.method !== "GET") return;
  if (request.mode === "navigate") event.respondWith(page(request));
  else if (new URL(request.url).pathname.startsWith("/assets/")) event.respondWith(file(request));
});
