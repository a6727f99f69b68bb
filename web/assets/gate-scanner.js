// A handheld scanner is a keyboard that types a code and Enter. Its code is checked wherever the focus is.

/** The longest pause between two keys of a scanner, in milliseconds. */
const KEY_GAP_MS = 80;
/** The text of a scanner has a digit and at least five characters. */
const SCANNED = /^(?=.*\d).{5,}$/;

/** The last keys in another field that came at a scanner's speed, and that field's text before them. */
let burst = { text: "", before: "", lastMs: -Infinity };

/**
 * Takes a scanner's code out of another field at its Enter, and returns it. Only its speed tells it from a person's text.
 * @param {KeyboardEvent} event A character or Enter.
 * @param {HTMLInputElement} field
 */
function takeCode(event, field) {
  if (event.repeat || event.timeStamp - burst.lastMs > KEY_GAP_MS) burst = { text: "", before: field.value, lastMs: 0 };
  burst.lastMs = event.timeStamp;
  if (event.key !== "Enter") burst.text += event.key;
  if (event.key !== "Enter" || !SCANNED.test(burst.text)) return;
  field.value = burst.before;
  return burst.text;
}

/**
 * Leads a scanner's keys to the field for codes. Space and Enter still press the button that has the focus.
 * @param {HTMLInputElement} codeField
 */
export function followScanner(codeField) {
  document.addEventListener("keydown", (event) => {
    // Windows reports AltGr as Ctrl with Alt.
    const isText = event.key?.length === 1 && !event.metaKey && (!event.ctrlKey || event.altKey);
    if (event.target === codeField || (!isText && event.key !== "Enter")) return;
    if (event.target instanceof HTMLInputElement) {
      const code = takeCode(event, event.target);
      if (!code) return;
      event.preventDefault();
      codeField.value = code;
      codeField.focus();
      // Before iOS 16 there is no `requestSubmit`.
      codeField.form?.querySelector("button")?.click();
    } else if (isText && event.key !== " ") {
      codeField.value = "";
      codeField.focus();
    }
  });
}
