// The camera at the door. It reads the code of a ticket, sends it like a typed one, and continues after the answer.

/** The time between two looks at the camera's picture, in milliseconds. */
const SCAN_MS = 250;
/** A ticket is checked again only after it was out of the picture for this long, in milliseconds. */
const SCAN_AGAIN_MS = 5_000;
/** The camera starts by itself for this long after the last ticket, in milliseconds. */
const SCAN_REST_MS = 600_000;
/** This tab's place for the last code and its time. */
const SCANNED = "scanned";

/** The browser's reader of codes; some have none. */
const codeReader = () => /** @type {any} */ (window).BarcodeDetector;

/** Returns the code that was read last, and how long ago, in milliseconds. */
function lastScan() {
  const [at, ...code] = (sessionStorage.getItem(SCANNED) ?? "").split(" ");
  return { code: code.join(" "), ageMs: at ? Date.now() - Number(at) : Infinity };
}

/** Offers the camera where the browser can read codes. Between two tickets, it starts by itself. */
export function offerCamera() {
  const button = document.querySelector("[data-scan][hidden]");
  if (!button || !codeReader() || !navigator.mediaDevices) return;
  button.removeAttribute("hidden");
  if (lastScan().ageMs < SCAN_REST_MS) scan(button);
}

/**
 * Reads the next ticket with the camera, and sends it.
 * @param {Element} button
 */
export async function scan(button) {
  const form = /** @type {HTMLFormElement} */ (button.closest("form"));
  const field = /** @type {HTMLInputElement} */ (form.querySelector("input[name=token]"));
  const video = /** @type {HTMLVideoElement} */ (form.querySelector("video"));
  // It runs already.
  if (video.srcObject) return;
  const detector = new (codeReader())({ formats: ["qr_code"] });
  const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment" } }).catch(() => null);
  if (!stream) {
    form.querySelector("[data-no-camera]")?.removeAttribute("hidden");
    return;
  }
  Object.assign(video, { srcObject: stream, hidden: false });
  const look = async () => {
    // There is no picture at first.
    const [found] = await detector.detect(video).catch(() => []);
    const code = found?.rawValue;
    const last = lastScan();
    if (code) sessionStorage.setItem(SCANNED, `${Date.now()} ${code}`);
    // A ticket counts once, however long it stays in the picture.
    if (!code || (code === last.code && last.ageMs < SCAN_AGAIN_MS)) {
      setTimeout(look, SCAN_MS);
      return;
    }
    field.value = code;
    form.requestSubmit();
  };
  look();
}
