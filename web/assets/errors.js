// Brings an error into view, with the label of its field.

/**
 * Shows the first error in a part of the page. One at a field goes before one about the whole form, and gets the focus.
 * @param {ParentNode} [part]
 * @returns {Element | undefined}
 */
export function revealError(part = document) {
  const first = (/** @type {string} */ selector) => [...part.querySelectorAll(`#main :is(${selector})`)].find((it) => !it.closest("[hidden]"));
  const error = first(".error") ?? first("[role=alert]");
  if (!error) return;
  for (let fold = error.closest("details"); fold; fold = fold.parentElement?.closest("details") ?? null) fold.open = true;
  const field = /** @type {HTMLElement | null} */ (error.id ? document.querySelector(`[aria-describedby~="${CSS.escape(error.id)}"]`) : null);
  field?.focus({ preventScroll: true });
  const whole = error.closest(".field") ?? error;
  whole.scrollIntoView({ block: whole.clientHeight > innerHeight / 2 ? "start" : "center" });
  return error;
}
