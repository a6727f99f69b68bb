// The stylesheet of a page's own build. While a cluster is upgraded, the next request may reach a node of another build, which
// answers with its own stylesheet and marks it.

const STYLE_TRIES_MAX = 6;
const STYLE_PAUSE_MS = 500;

/**
 * Asks for the page's own stylesheet again while the present one is marked.
 * @param {number} [tries]
 */
export function keepStyle(tries = 1) {
  const link = /** @type {HTMLLinkElement | null} */ (document.querySelector("link[rel=stylesheet]"));
  const isMarked = getComputedStyle(document.documentElement).getPropertyValue("--other-build");
  if (!link || !isMarked || tries > STYLE_TRIES_MAX) return;
  const next = /** @type {HTMLLinkElement} */ (link.cloneNode());
  next.href = `${link.href.split("?")[0]}?${tries}`;
  next.addEventListener("load", () => {
    link.remove();
    setTimeout(keepStyle, STYLE_PAUSE_MS * 2 ** tries * Math.random(), tries + 1);
  });
  next.addEventListener("error", () => next.remove());
  link.after(next);
}
