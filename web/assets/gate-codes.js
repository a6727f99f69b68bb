// Reads a ticket's code, and checks its signature without a network. The formats are those of
// api/src/app/ticket_code.rs and api/src/routes/signed_ticket/mod.rs.

/**
 * @typedef {import("./gate-store.js").Door} Door
 * @typedef {import("./gate-store.js").Code & { isSigned: (door: Door) => Promise<boolean>, names?: (key: Door["keys"][0]) => boolean }} ReadCode
 */

const BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
/** The lengths of the parts of a short code, in bytes. */
const [KEY_BYTES, SIGNATURE_BYTES, MASK_BYTES, ID_BYTES] = [3, 64, 3, 12];
/** A text with its signature, by a key that signs nothing else. */
const SAMPLE = {
  text: "holdfast",
  key: "3RACdo687lvgDZr0QDtwWrfl7ZBdCottpZaGWx9z9Zc",
  signature: "x3xqBwcsFCcIWoghI4yDP8L9Kh_g6uKhzgV72QdTAtFmL0LbcGFs9VCYx_XJqfnOce8g3Jd9GKJlpQ-knRwbCQ",
};

/** @param {string} text */
const utf8 = (text) => [...new TextEncoder().encode(text)];
/** @param {string} text */
const fromBase64url = (text) => Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (letter) => letter.charCodeAt(0));
/** @param {number[]} bytes */
const hex = (bytes) => bytes.map((byte) => byte.toString(16).padStart(2, "0")).join("");
/** @param {number[]} bytes */
const bigEndian = (bytes) => bytes.reduce((number, byte) => number * 256 + byte, 0);

/** @param {string} text */
function fromBase32(text) {
  const bits = [...text.toUpperCase()].map((letter) => BASE32.indexOf(letter).toString(2).padStart(5, "0")).join("");
  return (bits.match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2));
}

/**
 * Returns whether one of the keys has signed the bytes. Rejects in a browser without Ed25519.
 * @param {Door["keys"]} keys
 * @param {number[]} signature
 * @param {number[]} signed
 */
async function isSignedByAny(keys, signature, signed) {
  for (const { x } of keys) {
    const key = await crypto.subtle.importKey("raw", new Uint8Array(fromBase64url(x)), "Ed25519", false, ["verify"]);
    if (await crypto.subtle.verify("Ed25519", key, new Uint8Array(signature), new Uint8Array(signed))) return true;
  }
  return false;
}

/** Returns whether this browser verifies a known signature. Ed25519 came with iOS 17 and Chrome 137. */
export const canCheckSignatures = () =>
  isSignedByAny([{ kid: "", x: SAMPLE.key }], fromBase64url(SAMPLE.signature), utf8(SAMPLE.text)).catch(() => false);

/**
 * @param {string} text
 * @returns {ReadCode | undefined}
 */
function readShort(text) {
  const rest = fromBase32(text);
  const [keyStart, signature, mask] = [KEY_BYTES, SIGNATURE_BYTES, MASK_BYTES].map((length) => rest.splice(0, length));
  const present = [...bigEndian(mask).toString(2).padStart(2 * ID_BYTES, "0")];
  if (mask.length < MASK_BYTES || rest.length < present.filter((bit) => bit === "1").length) return;
  const ids = present.map((bit) => (bit === "1" ? (rest.shift() ?? 0) : 0));
  /** @param {Door["keys"][0]} key */
  const names = ({ kid }) => hex(fromBase64url(kid.slice(0, 4))) === hex(keyStart);
  /** @param {Door} door */
  const isSigned = ({ keys, issuer }) =>
    isSignedByAny(keys.filter(names), signature, [...utf8(`holdfast ticket code\0${issuer}\0`), ...ids, ...rest]);
  return { orderId: hex(ids.slice(0, ID_BYTES)), ticketId: hex(ids.slice(ID_BYTES)), issue: bigEndian(rest), isSigned, names };
}

/**
 * @param {string[]} parts The header, the claims and the signature of a compact JWS.
 * @returns {ReadCode}
 */
function readJws(parts) {
  const [header, claims] = parts.slice(0, 2).map((part) => JSON.parse(new TextDecoder().decode(new Uint8Array(fromBase64url(part)))));
  const signature = fromBase64url(parts[2]);
  /** @param {Door} door */
  const isSigned = async ({ keys, issuer }) => {
    const named = keys.filter(({ kid }) => kid === header.kid && claims.aud === `${issuer}/ticket`);
    return isSignedByAny(named, signature, utf8(`${parts[0]}.${parts[1]}`));
  };
  return { orderId: claims.order, ticketId: claims.ticket, issue: claims.issue ?? 0, isSigned };
}

/**
 * Reads a code or a signed ticket, alone or in the address that a QR code holds. Returns nothing for any other text.
 * @param {string} text
 * @returns {ReadCode | undefined}
 */
export function readCode(text) {
  const token = (text.split("token=").at(-1) ?? "").split(/[&#]/)[0].trim();
  if (/^[a-z2-7]+$/i.test(token)) return readShort(token);
  try {
    return token.split(".").length === 3 ? readJws(token.split(".")) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the hash by which the list knows the barcode of an imported ticket.
 * @param {string} showId
 * @param {string} text
 */
export async function barcodeHash(showId, text) {
  const digest = await crypto.subtle.digest("SHA-256", new Uint8Array(utf8(`${showId}:${text.trim()}`)));
  return hex([...new Uint8Array(digest, 0, 16)]);
}
