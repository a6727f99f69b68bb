// The camera at the door. It uses the browser's own reader of codes, or else a library for QR codes, which is loaded only then.

/** The pause between two frames that are read, in milliseconds. */
const FRAME_MS = 120;
/** A code is reported again only after so many frames without it, so a ticket counts once however long it is held up. */
const ABSENT_FRAMES = 25;
/** The longer side of the frame that the library reads, in pixels. */
const SIDE_MAX = 1_280;
/** Our own format, and those in which other systems print the barcodes of imported tickets. */
const FORMATS = ["qr_code", "aztec", "data_matrix", "pdf417", "code_128", "code_39", "ean_13", "ean_8", "itf"];

/** @typedef {(video: HTMLVideoElement) => Promise<string | undefined>} Reader Rejects or returns nothing without a code. */

/** @returns {Promise<Reader>} */
async function reader() {
  const Detector = /** @type {any} */ (window).BarcodeDetector;
  // Some phones have the interface, and no formats.
  const supported = (await Detector?.getSupportedFormats?.()) ?? ["qr_code"];
  if (Detector && supported.includes("qr_code")) {
    const detector = new Detector({ formats: FORMATS.filter((format) => supported.includes(format)) });
    return async (video) => (await detector.detect(video))[0]?.rawValue;
  }
  const { decodeQR } = await import("./vendor/qr/decode.js");
  const canvas = document.createElement("canvas");
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d", { willReadFrequently: true }));
  return async (video) => {
    const scale = Math.min(1, SIDE_MAX / Math.max(video.videoWidth, video.videoHeight));
    const [width, height] = [Math.round(video.videoWidth * scale), Math.round(video.videoHeight * scale)];
    Object.assign(canvas, { width, height });
    context.drawImage(video, 0, 0, width, height);
    return decodeQR(context.getImageData(0, 0, width, height));
  };
}

/** Returns whether this page can have a camera. Browsers give one only to HTTPS and to localhost. */
export const hasCamera = () => Boolean(navigator.mediaDevices);

/**
 * Shows the camera in `video`, and reports each code that comes into view. Resolves when the system ends the camera,
 * and rejects if it cannot be started.
 * @param {HTMLVideoElement} video
 * @param {(code: string) => Promise<void>} onCode No frame is read until it resolves.
 * @param {string} [inView] A code that was reported by the page before.
 */
export async function readCodes(video, onCode, inView = "") {
  const read = await reader();
  const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: { ideal: SIDE_MAX } } });
  Object.assign(video, { srcObject: stream, hidden: false });
  let [last, absent] = [inView, 0];
  while (stream.getTracks().every((track) => track.readyState === "live")) {
    const code = await read(video).catch(() => undefined);
    if (code) {
      const isNew = code !== last || absent >= ABSENT_FRAMES;
      [last, absent] = [code, 0];
      if (isNew) await onCode(code);
    } else if (video.videoWidth > 0) {
      absent += 1;
    }
    await new Promise((resolve) => setTimeout(resolve, FRAME_MS));
  }
  Object.assign(video, { srcObject: null, hidden: true });
}
