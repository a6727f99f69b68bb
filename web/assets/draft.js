// Leads Back from the steps of a new event to its draft. The first form would be empty, and create a second draft.

const NEW_SHOW = "/sell/shows/new";
const DRAFT = "draft";

/** @param {PageTransitionEvent} event */
export function followDraft({ persisted }) {
  const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const created = `${location.pathname}${location.search}`.match(/^(\/sell\/shows\/\w+)(\/stock|\?done=created)$/);
  try {
    if (created && document.referrer.startsWith(location.origin + NEW_SHOW)) sessionStorage.setItem(DRAFT, created[1]);
    if (location.pathname !== NEW_SHOW) return;
    const draft = sessionStorage.getItem(DRAFT);
    if (!persisted && visit?.type !== "back_forward") sessionStorage.removeItem(DRAFT);
    else if (draft) location.replace(`${draft}/edit?step=next`);
  } catch {
    // The browser keeps nothing for this site.
  }
}
