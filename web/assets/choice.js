// Keeps a buyer's choice in the URL, from which the server fills in the form. So it survives Back, a sign-in and a code.
//
//   #order[data-choice=PATH]  the form with the choice, for the show whose page has this path
//   form[data-with-choice]    a form that leads to that page

/** The fields with numbers of tickets, and those with seats and their prices. */
const NUMBER = /^(standard|named)-/;
const SEAT = /^(seat$|price-)/;

const orderForm = () => /** @type {HTMLFormElement | null} */ (document.querySelector("#order[data-choice]"));

/**
 * Puts the form's choice in place of an earlier one. A number that the form lacks stays, such as that of a sold-out category.
 * @param {HTMLFormElement} form
 * @param {URLSearchParams | FormData} fields
 */
function writeChoice(form, fields) {
  const isReplaced = (/** @type {string} */ name) => SEAT.test(name) || (NUMBER.test(name) && form.elements.namedItem(name));
  for (const name of [...fields.keys()].filter(isReplaced)) fields.delete(name);
  for (const [name, value] of new FormData(form)) {
    if (SEAT.test(name) || (NUMBER.test(name) && Number(value) > 0)) fields.append(name, String(value));
  }
}

/**
 * Returns a URL with the choice, if it leads to the show's page or its map, also after a sign-in.
 * @param {HTMLFormElement} form
 * @param {string} href
 * @returns {string}
 */
function withChoice(form, href) {
  const url = new URL(href, location.href);
  const next = url.pathname.startsWith("/auth/") && url.searchParams.get("next");
  const { choice: show } = form.dataset;
  // A shop with one show has its page at the front.
  const isOfShow = [show, `${show}/seats`].includes(url.pathname) || (url.pathname === "/" && location.pathname === "/");
  if (url.origin !== location.origin || !(next || isOfShow)) return href;
  if (next) url.searchParams.set("next", withChoice(form, next));
  else writeChoice(form, url.searchParams);
  return url.pathname + url.search + url.hash;
}

/** @param {Event} event */
function keepInUrl({ target }) {
  const form = orderForm();
  if (!form || (target !== form && /** @type {HTMLInputElement} */ (target).form !== form)) return;
  try {
    history.replaceState(history.state, "", withChoice(form, location.href));
  } catch {
    // Safari limits how often a page may do this. The next change writes the whole choice.
  }
}

/** Begins to keep the choice. */
export function keepChoice() {
  for (const name of ["input", "change", "submit"]) document.addEventListener(name, keepInUrl);
  document.addEventListener("click", ({ target }) => {
    const [form, link] = [orderForm(), /** @type {Element} */ (target).closest("a[href]:not([href^='#'], .promise a)")];
    if (form && link) link.setAttribute("href", withChoice(form, link.getAttribute("href") ?? ""));
  });
  document.addEventListener("formdata", (event) => {
    const form = orderForm();
    if (form && /** @type {Element} */ (event.target).matches("[data-with-choice]")) writeChoice(form, /** @type {FormDataEvent} */ (event).formData);
  });
}
