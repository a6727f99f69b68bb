// The page's side of tickets without a network. `tickets-worker.js` keeps the copies.
//
//   [data-keep]         the page shows tickets, or they have just changed: the copies are renewed
//   html[data-saved]    set here once that is done, and this page's ticket has a copy
//   html[data-offline]  set by the worker in its copies
//   .today              a bar that leads to a ticket, with the show's day in data-from and data-until

const TICKETS_WORKER = "/tickets-worker.js";
const TICKETS_CACHE = "holdfast-tickets";
const TODAY_INTERVAL_MS = 30_000;

export const isOfflineCopy = "offline" in document.documentElement.dataset;
let hasRenewedCopies = false;

/** Lets the worker renew its copies, once for each page. A browser without service workers has the PDF. */
async function renewCopies() {
  if (hasRenewedCopies || !document.querySelector("[data-keep]") || !navigator.serviceWorker) return;
  hasRenewedCopies = true;
  await navigator.serviceWorker.register(TICKETS_WORKER);
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = ({ data }) => document.documentElement.toggleAttribute("data-saved", data);
  (await navigator.serviceWorker.ready).active?.postMessage(location.pathname, [port2]);
}

/** Shows the bars of today's shows. The copy may be days old. */
function showToday() {
  for (const bar of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".today"))) {
    bar.hidden = Date.now() < Number(bar.dataset.from) || Date.now() >= Number(bar.dataset.until);
  }
}

/** Removes from a copy what is out of date or cannot be opened. */
async function dressCopy() {
  for (const stale of document.querySelectorAll("header .waiting, [data-turn]")) stale.remove();
  showToday();
  setInterval(showToday, TODAY_INTERVAL_MS);
  addEventListener("online", () => location.reload());
  for (const row of /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll("a.show-row"))) {
    if (!(await caches.match(row.pathname, { cacheName: TICKETS_CACHE }))) row.closest("li")?.classList.add("online-only");
  }
}

if (isOfflineCopy) dressCopy();
else {
  // Private windows may refuse a worker. The page then just does not say that it is saved.
  const renew = () => renewCopies().catch(() => {});
  document.addEventListener("shown", renew);
  renew();
}
