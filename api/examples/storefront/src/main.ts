// The list of shows, and the choice of tickets. The URL's query selects the page.

import { api, ensureSession, hasCode, type Schemas, send } from "./api";
import { orderPage } from "./order";
import { passRoom } from "./room";
import { form, h, money, notify, render, time } from "./ui";

const whenAndWhere = (show: Schemas["Show"]) => h("small", {}, `${time(show.startsAt, show.timeZone)} · ${show.venue ?? ""}`);
const ownOrders = async () => (localStorage.getItem("session") ? send(() => api.GET("/api/orders")).catch(() => []) : []);

async function listPage() {
  const shows = await send(() => api.GET("/api/shows", { params: { query: { limit: 50 } } }));
  const orders = (await ownOrders()).filter((order) => order.status !== "cancelled");
  const orderLink = ({ id, tickets }: Schemas["Order"]) =>
    h("a", { className: "box", href: `?order=${id}` }, `Your order: ${tickets[0]?.eventName}`);
  const showLink = (show: Schemas["Show"]) => {
    const price = show.lowestPrice == null ? "Not available" : `From ${money(show.lowestPrice, show.currency)}`;
    return h("a", { className: "box", href: `?show=${show.id}` }, h("strong", {}, show.name), whenAndWhere(show), price);
  };
  render("Shows", ...orders.map(orderLink), ...shows.filter((show) => show.kind === "organised").map(showLink));
}

/** Returns the prices that the ledger gives to the next tickets of a category: each applies to `left` of them. */
const prices = ({ currentPrice, nextPrices }: Schemas["Category"]) => (currentPrice ? [currentPrice, ...(nextPrices ?? [])] : []);

/** Returns the highest price that the buyer has seen for this number of tickets. The ledger compares it before a discount. */
function priceSeen(category: Schemas["Category"], quantity: number) {
  let covered = 0;
  for (const { price, left } of prices(category)) {
    covered += left ?? quantity;
    if (covered >= quantity) return price;
  }
  return category.currentPrice?.price;
}

/** Returns a sentence about the code with which a show was read. */
function aboutCode({ discount }: Schemas["Show"]) {
  if (!discount) return "This is not the code of a discount.";
  if (discount.closed) return `${discount.name} has ended, or is used up.`;
  return `${discount.name} applies${discount.left ? ` to at most ${discount.left} of your tickets` : ""}.`;
}

async function showPage(id: string, code?: string): Promise<void> {
  // A guest has one live order at a time.
  const live = (await ownOrders()).find(({ status }) => status === "created" || status === "awaiting:payment");
  if (live) return location.replace(`?order=${live.id}`);
  const read = () => send(() => api.GET("/api/shows/{id}", { params: { path: { id }, query: { code } } }));
  let show = await read();
  if (show.waitingRoom) show = await passRoom(show).then(read);
  const usable = show.discount && !show.discount.closed ? code : undefined;
  const categories = (show.categories ?? []).filter((category) => category.currentPrice && category.free > 0);
  if (show.closed || !categories.length) return render(show.name, whenAndWhere(show), h("p", {}, "No tickets are on sale now."));

  const lock = async (fields: FormData) => {
    const category = categories[Number(fields.get("category"))];
    const quantity = Number(fields.get("quantity"));
    const body = { categoryId: category.id, quantity, maxPrice: priceSeen(category, quantity), code: usable };
    await ensureSession();
    try {
      const order = await send((header) => api.POST("/api/shows/{id}/orders", { params: { path: { id }, header }, body }));
      location.assign(`?order=${order.id}`);
    } catch (error) {
      notify(error);
      if (hasCode(error, "above_max_price", "pass_required", "guest_has_order", "price_not_available")) await showPage(id, code);
    }
  };
  const choices = categories.map((category, index) => {
    const texts = prices(category).map(({ price, discountedPrice, name, left }) => [
      discountedPrice != null && `${money(discountedPrice, show.currency)} instead of`,
      money(price, show.currency),
      name,
      left && `(${left} left)`,
    ]);
    const radio = h("input", { type: "radio", name: "category", value: `${index}`, checked: index === 0 });
    const text = texts.map((words) => words.filter(Boolean).join(" ")).join(", then ");
    return h("label", { className: "box" }, radio, ` ${category.name}`, h("div", {}, text));
  });
  const quantity = h("input", { type: "number", name: "quantity", value: "2", min: "1", max: "10", required: true });
  const locking = form("Lock tickets", lock, ...choices, h("label", {}, "Tickets", quantity));
  const apply = (fields: FormData) => showPage(id, `${fields.get("code")}`.trim() || undefined);
  const codeField = h("label", {}, "Discount code", h("input", { name: "code", value: code ?? "", maxLength: 40 }));
  const coding = show.acceptsCodes ? form("Apply the code", apply, codeField) : "";
  render(show.name, whenAndWhere(show), coding, code ? h("p", {}, aboutCode(show)) : "", locking);
}

const query = new URLSearchParams(location.search);
const orderId = query.get("order");
const showId = query.get("show");
(orderId ? orderPage(orderId) : showId ? showPage(showId) : listPage()).catch(notify);
// The back button may restore a page as it was left, although the order has changed since.
addEventListener("pageshow", (event) => event.persisted && location.reload());
