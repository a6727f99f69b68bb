// Shows dates and prices on another site, in front of each link to this shop that has the attribute `data-holdfast`.
// It is a classic script that runs in other people's pages, so it declares no global name and writes no HTML.

/**
 * @typedef {{ path: string, title: string, detail: string, status: string, price: string }} Row
 * @typedef {{ language: string, rows: Row[], note: string }} Listing
 */

(() => {
  const POLL_MS = 30_000;
  const BACKOFF_MS_MAX = 480_000;
  const TIMEOUT_MS = 15_000;
  // The site's font and colours stay.
  const STYLE = `
    .holdfast-rows { list-style: none; margin: 1em 0; padding: 0; }
    .holdfast-rows > li { display: block; margin: 0; padding: 0; border-bottom: 1px solid color-mix(in srgb, currentColor 25%, transparent); }
    .holdfast-rows a { display: flex; flex-wrap: wrap; align-items: baseline; gap: 0.25em 1em; padding: 0.75em 0; text-decoration: none; }
    .holdfast-main { flex: 1 1 10em; min-width: 0; overflow-wrap: anywhere; }
    .holdfast-title { display: block; font-weight: bold; text-decoration: underline; }
    .holdfast-detail { display: block; }
    .holdfast-status { padding: 0 0.6em; border: 1px solid; border-radius: 1em; }
    .holdfast-price { margin-inline-start: auto; font-weight: bold; }`;
  const shop = new URL(/** @type {HTMLScriptElement} */ (document.currentScript).src).origin;

  /**
   * Returns an element with a class of the stylesheet. Strings become text.
   * @param {string} tag
   * @param {string} name
   * @param {(Node | string)[]} content
   */
  function element(tag, name, ...content) {
    const made = document.createElement(tag);
    made.className = `holdfast-${name}`;
    made.append(...content);
    return made;
  }

  /**
   * Returns a row as a link that has the code of the site's own link.
   * @param {Row} row
   * @param {HTMLAnchorElement} link
   */
  function item(row, link) {
    // The space separates the texts for a screen reader, and without the stylesheet.
    const text = (/** @type {keyof Row} */ name) => (row[name] ? [element("span", name, row[name]), " "] : []);
    const main = element("span", "main", ...text("title"), ...text("detail"));
    const anchor = element("a", "link", main, ...text("status"), ...text("price"));
    const code = new URL(link.href).searchParams.get("code");
    anchor.setAttribute("href", shop + row.path + (code ? `?${new URLSearchParams({ code })}` : ""));
    if (link.target) anchor.setAttribute("target", link.target);
    return element("li", "row", anchor);
  }

  /**
   * Puts the rows in front of the link, in place of the former ones.
   * @param {HTMLElement} box
   * @param {Listing} listing
   * @param {HTMLAnchorElement} link
   */
  function show(box, listing, link) {
    const list = element("ul", "rows", ...listing.rows.map((row) => item(row, link)));
    const content = listing.note ? element("p", "note", listing.note) : list;
    box.lang = listing.language;
    link.before(box);
    box.replaceChildren(content);
  }

  /**
   * Returns the listing of a link as JSON, or nothing after an error.
   * @param {HTMLAnchorElement} link
   */
  async function load(link) {
    const language = encodeURIComponent(link.closest("[lang]")?.getAttribute("lang") || "und");
    try {
      const response = await fetch(`${shop}/embed/${language}${link.pathname}`, { credentials: "omit", signal: AbortSignal.timeout(TIMEOUT_MS) });
      return response.ok ? await response.text() : "";
    } catch {
      return "";
    }
  }

  /**
   * Keeps the rows of a link current. After an error only the link remains, because old rows could offer what is sold.
   * @param {HTMLAnchorElement} link
   */
  async function follow(link) {
    const box = element("div", "list");
    let shown = "";
    let waitMs = POLL_MS;
    while (link.isConnected) {
      const json = await load(link);
      if (json !== shown) {
        // The keyboard's focus keeps its position.
        const focused = [...box.querySelectorAll("a")].indexOf(/** @type {HTMLAnchorElement} */ (document.activeElement));
        if (json) show(box, JSON.parse(json), link);
        else box.remove();
        if (focused >= 0) ((json && box.querySelectorAll("a")[focused]) || link).focus({ preventScroll: true });
        shown = json;
      }
      waitMs = json ? POLL_MS : Math.min(2 * waitMs, BACKOFF_MS_MAX);
      // Visitors who were rejected together do not return together.
      await new Promise((resolve) => setTimeout(resolve, json ? waitMs : waitMs * (0.5 + Math.random() / 2)));
      if (document.hidden) await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
    }
    box.remove();
  }

  function start() {
    const links = /** @type {NodeListOf<HTMLAnchorElement & { holdfast?: true }>} */ (document.querySelectorAll("a[data-holdfast]"));
    // A page with several snippets runs this script once for each.
    const fresh = [...links].filter((link) => link.origin === shop && !link.holdfast);
    for (const link of fresh) {
      link.holdfast = true;
      // Site builders put a snippet into a frame. The shop does not open there, and a sandbox forbids `_top`.
      if (window.top !== window) link.target ||= "_blank";
      // A page that restores its saved HTML brings old rows.
      if (link.previousElementSibling?.matches(".holdfast-list")) link.previousElementSibling.remove();
      follow(link);
    }
    // A Content-Security-Policy allows such a sheet. A browser without them shows a plain list.
    if (fresh.length === 0 || !document.adoptedStyleSheets) return;
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(STYLE);
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  }

  if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", start);
  else start();
})();
