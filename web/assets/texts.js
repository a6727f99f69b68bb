// The messages of the page's language. A gate's page has them, and the server puts them into the script of all others.

/** @type {Record<string, Record<number, string>>} */
const TEXTS = JSON.parse(document.getElementById("texts")?.dataset.json ?? "{}");

/**
 * Returns a message with its variables.
 * @param {string} id
 * @param {Record<string, string | number>} [values]
 */
export function t(id, values = {}) {
  const [forms, { lang }, count] = [TEXTS[id] ?? {}, document.documentElement, Number(values.count ?? 0)];
  const plural = (/** @type {number} */ number) => new Intl.PluralRules(lang).select(number);
  const text = forms[count] ?? forms[Object.keys(forms).map(Number).findLast((other) => plural(other) === plural(count)) ?? 0];
  return (text ?? id).replace(/\{\$(\w+)\}/g, (_, name) => values[name]?.toLocaleString(lang) ?? "");
}

/**
 * `Stalls, row A, seats 1, 2`
 * @param {string | undefined} section
 * @param {string | undefined} row
 * @param {string[]} labels
 */
export function seatsLabel(section, row, labels) {
  const values = { section: section ?? "", row: row ?? "", seats: labels.join(", "), count: labels.length };
  if (row && section) return labels.length ? t("place-section-row-seats", values) : t("place-section-row", values);
  if (row) return labels.length ? t("place-row-seats", values) : t("place-row", values);
  if (!labels.length) return values.section;
  return section ? t("place-section-seats", values) : t("place-seats", values);
}
