// The scanner and the camera of "Check a ticket". The camera sends each code like a typed one, and starts again on the page of the response.

import { hasCamera, readCodes } from "./camera.js";
import { followScanner } from "./gate-scanner.js";

/** The camera starts by itself for this long after the last ticket, in milliseconds. */
const RESTART_MS = 600_000;
/** This tab's key for the time and the text of the last code. */
const SCANNED = "scanned";

/**
 * @param {Element} button
 * @param {string} [inView]
 */
async function scan(button, inView) {
  const form = /** @type {HTMLFormElement} */ (button.closest("form"));
  /** @param {string} code */
  const send = (code) => {
    sessionStorage.setItem(SCANNED, `${Date.now()} ${code}`);
    /** @type {HTMLInputElement} */ (form.querySelector("input[name=token]")).value = code;
    form.requestSubmit();
    // The response replaces this page, so no further frame is read.
    return /** @type {Promise<void>} */ (new Promise(() => {}));
  };
  button.setAttribute("hidden", "");
  const video = /** @type {HTMLVideoElement} */ (form.querySelector("video"));
  await readCodes(video, send, inView).catch(() => form.querySelector("[data-no-camera]")?.removeAttribute("hidden"));
  button.removeAttribute("hidden");
}

followScanner(/** @type {HTMLInputElement} */ (document.getElementById("ticket-token")));
const button = document.querySelector("[data-scan]");
if (button && hasCamera()) {
  button.removeAttribute("hidden");
  button.addEventListener("click", () => scan(button));
  const [at, ...code] = (sessionStorage.getItem(SCANNED) ?? "").split(" ");
  if (at && Date.now() - Number(at) < RESTART_MS) scan(button, code.join(" "));
}
