// A gate's search for guests: by the ledger, or without a network in the list.

import { namedDays, place, price, screenOf } from "./gate-result.js";
import { isUsed, list, listed, remember, voidReason } from "./gate-store.js";
import { connection, fetchPage, replace, request } from "./gate-sync.js";
import { t } from "./texts.js";

/** The most tickets that a lookup without a network lists. An order has no more. */
const FOUND_MAX = 100;

/**
 * Keeps the admissions and the void codes that a search finds, without their addresses.
 * @param {string} query
 */
async function rememberGuests(query) {
  const response = await request(`guests${query}`);
  /** @type {(import("./gate-store.js").Ticket & { email?: string })[]} */
  const guests = response?.ok ? response.body : [];
  remember(guests.filter((guest) => guest.reason || guest.admittedAt).map((guest) => ({ ...guest, email: undefined })));
}

/**
 * Returns the words of a name, without case and accents.
 * @param {string} text
 */
const nameWords = (text) => text.normalize("NFKD").replace(/[\p{M}'’]/gu, "").toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];

/**
 * Looks up guests. The list has no addresses, so without a network it finds only names and order numbers.
 * @param {string} search
 * @param {(code: import("./gate-store.js").Code) => void} letIn
 */
export async function lookUp(search, letIn) {
  const query = `?q=${encodeURIComponent(search)}`;
  const [html] = connection.isOnline ? await Promise.all([fetchPage(query), rememberGuests(query)]) : [];
  if (html) return replace("gate-guests", html);
  const number = search.trim().replace(/^#?0*/, "").toUpperCase();
  const wanted = nameWords(search);
  /** @param {string[]} words */
  const isNamed = (words) => wanted.length > 0 && wanted.every((start) => words.some((word) => word.startsWith(start)));
  const tickets = [...list.tickets.values()].filter((ticket) => ticket.orderNumber.replace(/^0*/, "") === number || isNamed(nameWords(ticket.name ?? "")));
  const rows = tickets.slice(0, FOUND_MAX).map((ticket) => {
    const { ticketId, orderId, issue } = ticket;
    const reason = voidReason(ticket) || (isUsed(listed(ticketId)) && "admitted");
    const action = reason ? screenOf({ admitted: false, reason }).heading : t("let-in");
    const textContent = `${action}: ${[ticket.name, place(ticket), namedDays(ticket), price(ticket)].filter(Boolean).join(" · ")}`;
    const button = Object.assign(document.createElement("button"), { className: "button plain wide", textContent });
    button.addEventListener("click", () => letIn({ ticketId, orderId, issue }));
    const row = document.createElement("p");
    row.append(button);
    return row;
  });
  const more = tickets.length > FOUND_MAX ? t("door-there-more-type-more") : "";
  document.getElementById("gate-guests")?.replaceChildren(...rows, rows.length > 0 ? more : t("door-nobody-found-without-network"));
}
