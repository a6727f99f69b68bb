// An order, from its lock to its tickets. The page follows from the order's state, so it survives any reload.

import { renderSVG } from "uqr";
import { api, hasCode, type Schemas, send, sleep } from "./api";
import { mountCard } from "./card";
import { questionField, readAnswer } from "./questions";
import { form, h, money, notify, render, time } from "./ui";

const readOrder = (id: string) => send(() => api.GET("/api/orders/{id}", { params: { path: { id } } }));
const readPayment = (id: string) => send(() => api.GET("/api/payments/{id}", { params: { path: { id } } }));

/** Shows an order. `toBank` is false after a page load, because the buyer may just have come from their bank. */
export async function orderPage(id: string, toBank = false): Promise<void> {
  let order = await readOrder(id);
  while (order.status === "awaiting:payment" && order.paymentId) {
    const href = (await readPayment(order.paymentId)).nextAction?.url;
    if (href && toBank) return location.assign(href);
    render("Waiting for your bank", href ? h("a", { href }, "Confirm the payment, if you have not yet") : "");
    await sleep(2);
    order = await readOrder(id);
  }
  if (order.status === "complete") return ticketsPage(id);
  if (order.status !== "created") return render("This order has ended", h("p", {}, "Its tickets are no longer yours."));
  if (order.paymentId && (await readPayment(order.paymentId)).failure) notify("The payment failed. Try another card.");
  await checkoutPage(order);
}

async function checkoutPage(order: Schemas["Order"]) {
  const { id, currency } = order;
  const asked = await send(() => api.GET("/api/orders/{id}/answers", { params: { path: { id } } }));
  let cardToken: (() => Promise<string>) | undefined;
  const pay = async (fields: FormData) => {
    const returnUrl = new URL(`?order=${id}`, location.href).href;
    const answers = asked.length ? asked.map((answer) => readAnswer(answer, fields)) : undefined;
    const body = { orderId: id, email: `${fields.get("email")}`, token: await cardToken?.(), returnUrl, answers };
    try {
      await send((header) => api.POST("/api/payments", { params: { header }, body }));
    } catch (error) {
      notify(error);
      // The form stays for another card, unless the order has changed.
      if (!hasCode(error, "ticket_changed") && (await readOrder(id)).status === "created") return;
    }
    await orderPage(id, true);
  };
  const release = () =>
    send((header) => api.DELETE("/api/orders/{id}", { params: { path: { id }, header } })).then(() => location.assign("."), notify);
  const email = h("input", { name: "email", type: "email", required: true, autocomplete: "email" });
  const card = h("div", { id: "card" });
  const questions = asked.map((answer) => questionField(answer, order));
  const checkout = form(`Pay ${money(order.total, currency)}`, pay, h("label", {}, "Email", email), ...questions, card);
  const lines = order.tickets.map((line) => h("p", { className: "box" }, ...describe(line), money(line.price, currency)));
  const releasing = h("button", { type: "button", onclick: release }, "Release the tickets");
  render("Checkout", h("p", {}, `Locked for you until ${time(order.expiresAt)}.`), ...lines, checkout, releasing);
  checkout.inert = true;
  if (order.total > 0) cardToken = await mountCard(card, order);
  checkout.inert = false;
}

async function ticketsPage(id: string) {
  const tickets = await send(() => api.GET("/api/orders/{id}/tickets", { params: { path: { id } } }));
  const qr = (code: string) => h("img", { alt: "QR code", src: `data:image/svg+xml,${encodeURIComponent(renderSVG(code, { border: 4 }))}` });
  const box = (ticket: Schemas["BoughtTicket"]) =>
    h("div", { className: "box" }, ...describe(ticket), ...(ticket.code ? [qr(ticket.code), h("code", {}, ticket.code)] : []));
  render("Your tickets", ...tickets.map(box));
}

function describe({ title, startsAt, timeZone, row, seat }: Schemas["SeatView"] & { title: string }) {
  const details = [row && `row ${row}`, seat && `seat ${seat}`, startsAt && time(startsAt, timeZone)];
  return [h("strong", {}, title), h("small", {}, details.filter(Boolean).join(" · "))];
}
