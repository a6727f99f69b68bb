// Shows dates and prices on another site, in front of each link to a shop that has the attribute `data-holdfast`.
// It is a classic script that runs in other people's pages, so it declares no global name and writes no HTML.
// A site may serve its own copy, so the shop's address comes from the link.

/**
 * @typedef {{ path: string, title: string, detail: string, status: string, price: string }} Row
 * @typedef {{ language: string, rows: Row[], note: string }} Listing
 * @typedef {{ href: string, box: HTMLElement, json: string }} Widget
 */

(() => {
  const POLL_MS = 30_000;
  const BACKOFF_MS_MAX = 480_000;
  const TIMEOUT_MS = 15_000;
  const SCAN_DELAY_MS = 50;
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
  /** @type {Map<HTMLAnchorElement, Widget>} */
  const widgets = new Map();
  /** @type {CSSStyleSheet | undefined} */
  let sheet;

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
    anchor.setAttribute("href", link.origin + row.path + (code ? `?${new URLSearchParams({ code })}` : ""));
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
      const response = await fetch(`${link.origin}/embed/${language}${link.pathname}`, { credentials: "omit", signal: AbortSignal.timeout(TIMEOUT_MS) });
      return response.ok ? await response.text() : "";
    } catch {
      return "";
    }
  }

  /**
   * Keeps the rows of a link current. After an error only the link remains, because old rows could offer what is sold.
   * @param {HTMLAnchorElement} link
   * @param {Widget} widget
   */
  async function follow(link, widget) {
    const { box } = widget;
    let waitMs = POLL_MS;
    while (widgets.get(link) === widget) {
      const json = await load(link);
      if (widgets.get(link) !== widget) return;
      if (json !== widget.json) {
        // The keyboard's focus keeps its position.
        const focused = [...box.querySelectorAll("a")].indexOf(/** @type {HTMLAnchorElement} */ (document.activeElement));
        if (json) show(box, JSON.parse(json), link);
        else box.remove();
        if (focused >= 0) ((json && box.querySelectorAll("a")[focused]) || link).focus({ preventScroll: true });
        widget.json = json;
      }
      waitMs = json ? POLL_MS : Math.min(2 * waitMs, BACKOFF_MS_MAX);
      // Visitors who were rejected together do not return together.
      await new Promise((resolve) => setTimeout(resolve, json ? waitMs : waitMs * (0.5 + Math.random() / 2)));
      if (document.hidden) await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
    }
  }

  /** Adds the stylesheet, in a way that a Content-Security-Policy allows. A browser without it shows a plain list. */
  function addStyle() {
    if (sheet || !document.adoptedStyleSheets) return;
    sheet = new CSSStyleSheet();
    sheet.replaceSync(STYLE);
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  }

  /** Gives each link of the page its widget, and ends those of links that are gone or lead elsewhere. */
  function scan() {
    const links = /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll("a[data-holdfast]"));
    const present = new Set(links);
    for (const [link, { href, box, json }] of widgets) {
      if (!present.has(link) || link.href !== href) {
        widgets.delete(link);
        box.remove();
      } else if (json && !box.isConnected) link.before(box);
    }
    for (const link of links) {
      if (widgets.has(link) || !/^https?:$/.test(link.protocol)) continue;
      // Site builders put a snippet into a frame. The shop does not open there, and a sandbox forbids `_top`.
      if (window.top !== window) link.target ||= "_blank";
      // A page that restores its saved HTML brings old rows.
      if (link.previousElementSibling?.matches(".holdfast-list")) link.previousElementSibling.remove();
      const widget = { href: link.href, box: element("div", "list"), json: "" };
      widgets.set(link, widget);
      addStyle();
      follow(link, widget);
    }
  }

  function start() {
    // A page with several snippets runs this script once for each.
    const page = /** @type {Document & { holdfast?: true }} */ (document);
    if (page.holdfast) return;
    page.holdfast = true;
    let isDue = false;
    new MutationObserver(() => {
      if (isDue) return;
      isDue = true;
      setTimeout(() => {
        isDue = false;
        scan();
      }, SCAN_DELAY_MS);
    }).observe(document, { subtree: true, childList: true, attributeFilter: ["href", "data-holdfast"] });
    scan();
  }

  if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", start);
  else start();
})();
