// Puts new content in place of old content without remaking the elements that both have. So the focus, typed text, opened
// details and the card provider's frame stay: a frame that is moved or remade is empty.

/**
 * An element of the new content is the old one if these attributes are the same. Forms keep their fields, so rows whose forms go to one
 * address need `data-ticket`. Otherwise a row would get the form of another.
 */
const NAMES = ["id", "role", "name", "action", "href", "aria-labelledby", "data-ticket"];
/** The visitor or this script sets these attributes, and no server. */
const OWN = ["open", "tabindex"];
/** Elements that lose something when they are remade. */
const KEPT = "form, iframe, details[open], :focus";

/**
 * @param {Node} node
 * @returns {string}
 */
function nameOf(node) {
  if (!(node instanceof Element)) return node.nodeName;
  const choice = node.matches("[type=radio], [type=checkbox]") ? node.getAttribute("value") : "";
  return [node.nodeName, choice, ...NAMES.map((name) => node.getAttribute(name))].join("\n");
}

/**
 * Finds the old node that a new one replaces, from `from` on.
 * @param {ChildNode | null} from
 * @param {Node} fresh
 * @param {Node[]} later The new content after `fresh`.
 * @returns {ChildNode | null}
 */
function find(from, fresh, later) {
  if (!(fresh instanceof Element)) return from?.nodeName === fresh.nodeName ? from : null;
  for (let at = from; at; at = at.nextSibling) {
    const name = nameOf(at);
    if (name === nameOf(fresh)) return at;
    const isKept = at instanceof Element && (at.matches(KEPT) || at.querySelector(KEPT));
    // Nodes before the found one are removed. This one must not be.
    if (isKept && later.some((other) => nameOf(other) === name)) return null;
  }
  return null;
}

/**
 * Leaves a form as it is, because the visitor may be filling it in. It proves its origin again, and can be sent where it could not.
 * Its key changes as well, unless nobody knows what became of the request that was sent with it.
 * @param {HTMLFormElement} old
 * @param {Element} fresh
 */
function renew(old, fresh) {
  for (const name of "unsure" in old.dataset ? ["csrf"] : ["csrf", "key"]) {
    const [field, other] = [old, fresh].map((form) => form.querySelector(`input[name=${name}]`));
    if (field && other) field.setAttribute("value", other.getAttribute("value") ?? "");
  }
  const buttons = fresh.querySelectorAll("button");
  old.querySelectorAll("button").forEach((button, number) => {
    button.disabled = buttons[number]?.disabled ?? false;
  });
}

/**
 * Makes an old node like the new one.
 * @param {Node} old
 * @param {Node} fresh
 * @param {string} [sent]
 */
function update(old, fresh, sent) {
  if (!(old instanceof Element && fresh instanceof Element)) {
    if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
    return;
  }
  const form = old.closest("form");
  const isSent = form !== null && form.getAttribute("action") === sent;
  if (old === form && !isSent && form.getAttribute("data-state") === fresh.getAttribute("data-state")) return renew(form, fresh);
  // The browser reads what is inside only without scripts.
  if (old.nodeName === "NOSCRIPT") return;
  for (const { name, value } of fresh.attributes) {
    if (!OWN.includes(name) && old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  for (const { name } of [...old.attributes]) {
    if (!OWN.includes(name) && !fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  const values = isSent && fresh.matches("input:not([type=file]), select, textarea") ? valuesOf(fresh) : {};
  if (!old.matches("[data-card-field]")) exchange(old, fresh, sent);
  Object.assign(old, values);
}

/**
 * Returns the properties of a field that its visitor can change.
 * @param {any} field
 */
function valuesOf(field) {
  return field.matches("[type=radio], [type=checkbox]") ? { checked: field.checked } : { value: field.value };
}

/**
 * Puts the content of `fresh` in place of that of `old`. An element with `data-stays` stays, as long as its parent does.
 * @param {Element} old
 * @param {Element} fresh It loses what is new in it.
 * @param {string} [sent] The address of the form that `fresh` answers. That form takes all that is new, also in its fields.
 */
export function exchange(old, fresh, sent) {
  const wanted = [...fresh.childNodes];
  let at = old.firstChild;
  /** @param {ChildNode | null} end */
  const removeUntil = (end) => {
    while (at && at !== end) {
      const next = at.nextSibling;
      if (!(at instanceof Element && at.matches("[data-stays]"))) at.remove();
      at = next;
    }
  };
  wanted.forEach((node, number) => {
    const found = find(at, node, wanted.slice(number + 1));
    if (!found) {
      old.insertBefore(node, at);
      return;
    }
    removeUntil(found);
    at = found.nextSibling;
    update(found, node, sent);
  });
  removeUntil(null);
}

/**
 * Makes a change. If it removes the element with the focus, the nearest part around it that is left gets the focus, so that the next
 * Tab does not begin at the top of the page.
 * @param {() => void} change
 */
export function keepFocus(change) {
  /** @type {Element[]} */
  const around = [];
  for (let at = document.activeElement; at && at !== document.body; at = at.parentElement) around.push(at);
  change();
  const left = around.find((element) => element.isConnected);
  if (document.activeElement !== document.body || !(left instanceof HTMLElement)) return;
  if (!left.hasAttribute("tabindex")) left.tabIndex = -1;
  left.focus({ preventScroll: true });
}
