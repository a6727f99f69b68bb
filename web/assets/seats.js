// The choice of tickets on a show's page: the sum on its button, and a seat map that is live and moves by arrow keys.
//
//   form#order[data-money]   the format of sums: the currency around `#`, two separators and the number of decimals
//     input[data-button]     an offer, with the words of the button #hold. data-tickets: the seats that it names.
//     select[data-minor]     a number of tickets at this price. With an offer, the others cost its own data-minor.
//     #hold-seats, #chosen   the button and the list of the seats that are ticked; #seat-lost reports one that was taken
//     template[data-prices]  the choice of price for a seat of this category
//   input[name=seat]         a seat, inside [data-section], [data-row], [data-minor] and [data-category]
//     [data-label]           one that was ticked on another page; [data-off]: one that is not on sale to this visitor
//   [data-free=URL]          seats whose state is polled; data-plan identifies them
//   [data-centre]            a map that starts scrolled to its middle, or to the ticked seats

/** The time between polls, and its limit after failures, in milliseconds. */
const POLL_MS = 3_000;
const POLL_MS_MAX = 60_000;
/** @type {Record<string, [number, number]>} */
const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/**
 * @param {string} [condition]
 * @param {ParentNode} [within]
 */
const seatInputs = (condition = "", within = document) => [
  .../** @type {NodeListOf<HTMLInputElement>} */ (within.querySelectorAll(`input[name=seat]${condition}`)),
];

/**
 * Returns a data attribute of the nearest element around a seat that has it.
 * @param {Element} seat
 * @param {string} name
 */
const seatData = (seat, name) => seat.closest(`[data-${name}]`)?.getAttribute(`data-${name}`) ?? "";

/**
 * `Stalls, row C, seat 8`
 * @param {HTMLInputElement} seat
 */
function seatName(seat) {
  const [row, label] = [seatData(seat, "row"), seat.dataset.label ?? seat.closest("g")?.textContent];
  return [seatData(seat, "section"), row && `row ${row}`, `seat ${label}`].filter(Boolean).join(", ");
}

/**
 * Formats an amount in minor units as the server does.
 * @param {HTMLFormElement} form
 * @param {number} minor
 */
export function formatSum(form, minor) {
  const [around, group, decimal, decimals] = (form.dataset.money ?? "").split("|");
  const digits = String(minor).padStart(Number(decimals) + 1, "0");
  const point = digits.length - Number(decimals);
  const whole = digits.slice(0, point).replace(/\B(?=(\d{3})+$)/g, group);
  return around.replace("#", () => (point < digits.length ? whole + decimal + digits.slice(point) : whole));
}

/**
 * `Hold 2 seats for €116.00`
 * @param {HTMLFormElement} form
 * @param {string} noun
 * @param {number[]} prices
 */
function holdWords(form, noun, prices) {
  const sum = prices.reduce((all, price) => all + price, 0);
  if (!prices.length) return `Choose your ${noun}s`;
  return `Hold ${prices.length} ${noun}${prices.length === 1 ? "" : "s"}${sum ? ` for ${formatSum(form, sum)}` : ""}`;
}

/**
 * Returns the price of each of a party's tickets of one kind. It rises where the party passes a limit.
 * @param {HTMLElement} kind
 * @param {number} count
 */
function amounts(kind, count) {
  return Array.from({ length: count }, (_, at) => Number(kind.dataset.steps?.split(" ")[at] || kind.dataset.minor));
}

/**
 * Returns the words of the button for the chosen offer, or for the numbers of each kind of ticket.
 * @param {HTMLFormElement} form
 * @param {HTMLInputElement | null} offer
 */
function offerWords(form, offer) {
  if (offer && !offer.dataset.minor) return offer.dataset.button;
  const kinds = offer ? offer.closest("label")?.nextElementSibling : form.querySelector(".kinds");
  if (!kinds) return undefined;
  const prices = [...kinds.querySelectorAll("select")].flatMap((kind) => amounts(kind, Number(kind.value)));
  if (!offer) return holdWords(form, "ticket", prices);
  const standard = Number(new FormData(form).get("tickets")) - prices.length;
  if (standard < 0) return offer.dataset.button;
  return holdWords(form, offer.dataset.tickets ? "seat" : "ticket", [...prices, ...amounts(offer, standard)]);
}

/**
 * Returns a new line for a ticked seat, with a choice of prices if its category has one.
 * @param {HTMLFormElement} form
 * @param {HTMLInputElement} seat
 * @param {string} ticket
 */
function seatLine(form, seat, ticket) {
  const line = document.createElement("li");
  line.dataset.seat = ticket;
  const prices = /** @type {HTMLTemplateElement | null} */ (form.querySelector(`[data-prices="${seatData(seat, "category")}"]`));
  const choice = prices && document.importNode(prices.content, true).querySelector("select");
  choice?.setAttribute("name", `price-${ticket}`);
  choice?.setAttribute("aria-label", `Price of ${seatName(seat)}`);
  const name = Object.assign(document.createElement("bdi"), { textContent: seatName(seat) });
  line.append(name, " ", choice ?? formatSum(form, Number(seatData(seat, "minor"))));
  return line;
}

/**
 * Lists the ticked seats, and returns their prices. A line stays while its seat is ticked, so it keeps its price and the focus.
 * @param {HTMLFormElement} form
 * @param {HTMLInputElement[]} ticked
 */
function listSeats(form, ticked) {
  const tickets = ticked.map((seat) => seat.value.split("=")[0]);
  const lines = [.../** @type {NodeListOf<HTMLElement>} */ (form.querySelectorAll("#chosen li"))];
  for (const line of lines) if (!tickets.includes(line.dataset.seat ?? "")) line.remove();
  form.querySelector("#chosen")?.toggleAttribute("hidden", !ticked.length);
  return ticked.map((seat, at) => {
    const line = lines.find((other) => other.dataset.seat === tickets[at]) ?? seatLine(form, seat, tickets[at]);
    if (!line.isConnected) form.querySelector("#chosen ul")?.append(line);
    return Number(line.querySelector("select")?.selectedOptions[0]?.dataset.minor ?? seatData(seat, "minor"));
  });
}

/** Lets the buttons name the choice with its sum, lists the ticked seats, and marks those of the chosen offer. */
export function describeChoice() {
  const form = /** @type {HTMLFormElement | null} */ (document.getElementById("order"));
  if (!form) return;
  const offer = /** @type {HTMLInputElement | null} */ (form.querySelector("input[data-button]:checked"));
  const words = offerWords(form, offer);
  if (words) form.querySelector("#hold")?.replaceChildren(words);
  const ticked = seatInputs(":checked");
  const prices = listSeats(form, ticked);
  form.querySelector("#hold-seats")?.replaceChildren(holdWords(form, "seat", prices));
  const offered = ticked.length ? [] : (offer?.dataset.tickets ?? "").split(" ");
  for (const seat of seatInputs()) seat.closest("g")?.classList.toggle("offered", offered.includes(seat.value.split("=")[0]));
  keepTabStop();
}

/** Leaves one seat in the order of Tab, so that the map is one stop. Arrow keys reach the others. */
function keepTabStop() {
  const free = seatInputs(":enabled");
  const stop = free.find((seat) => seat === document.activeElement) ?? free.find((seat) => seat.checked) ?? free[0];
  for (const seat of seatInputs()) seat.tabIndex = seat === stop ? 0 : -1;
}

/**
 * Moves the focus to the next free seat in its row, or to the nearest in the next row that has one.
 * @param {KeyboardEvent} event
 */
function moveBetweenSeats(event) {
  const seat = /** @type {HTMLInputElement} */ (event.target);
  if (seat.name !== "seat" || seat.type !== "checkbox" || !ARROWS[event.key]) return;
  event.preventDefault();
  const [across, back] = ARROWS[event.key];
  const rows = [...document.querySelectorAll("[data-row]")].map((row) => seatInputs(":enabled", row)).filter((row) => row.length);
  const at = rows.findIndex((row) => row.includes(seat));
  const distance = (/** @type {Element} */ other) => Math.abs(other.getBoundingClientRect().x - seat.getBoundingClientRect().x);
  const next = back ? rows[at + back]?.sort((one, other) => distance(one) - distance(other))[0] : rows[at][rows[at].indexOf(seat) + across];
  next?.focus();
  keepTabStop();
}

/**
 * Shows which seats are free.
 * @param {string} free `1` or `0` for each seat.
 */
function showFreeSeats(free) {
  const seats = seatInputs(":not([data-label])");
  // The browser sends nothing of a disabled field, and the buyer's own order takes their seats.
  if (seats.length !== free.length || document.querySelector("#order[aria-busy]")) return;
  const lost = seats.filter((seat, at) => seat.checked && free[at] === "0");
  for (const [at, seat] of seats.entries()) seat.disabled = free[at] === "0" || "off" in seat.dataset;
  for (const seat of lost) seat.checked = false;
  if (!lost.length) return keepTabStop();
  const textContent = `Another buyer has just taken ${lost.map(seatName).join(" and ")}.`;
  Object.assign(document.getElementById("seat-lost") ?? {}, { textContent, hidden: false });
  document.getElementById("seat-lost")?.scrollIntoView({ block: "nearest" });
  describeChoice();
}

/**
 * Polls the seats while somebody can see them. Failures double the delay.
 * @param {number} delayMs
 */
function pollSeats(delayMs) {
  setTimeout(async () => {
    const map = /** @type {HTMLElement | null} */ (document.querySelector("[data-free]"));
    if (document.hidden || !map?.offsetParent) return pollSeats(POLL_MS);
    try {
      const response = await fetch(map.dataset.free ?? "", { signal: AbortSignal.timeout?.(POLL_MS_MAX) });
      if (!response.ok) throw new Error(response.statusText);
      const [plan, free] = (await response.text()).split(" ");
      if (plan === map.dataset.plan) showFreeSeats(free);
      pollSeats(POLL_MS);
    } catch {
      pollSeats(Math.min(POLL_MS_MAX, delayMs * 2));
    }
  }, delayMs * (0.75 + Math.random() / 2));
}

/** Begins to follow the visitor's choice and the seats. */
export function startSeats() {
  for (const map of document.querySelectorAll("[data-centre]")) {
    const ticked = map.querySelector(":checked")?.getBoundingClientRect();
    map.scrollLeft = ticked ? ticked.right - map.getBoundingClientRect().x - map.clientWidth / 2 : (map.scrollWidth - map.clientWidth) / 2;
  }
  document.addEventListener("keydown", moveBetweenSeats);
  document.addEventListener("change", describeChoice);
  document.addEventListener("click", ({ target }) => {
    // An offer replaces the ticked seats.
    if (!(/** @type {Element} */ (target).matches("input[data-button]"))) return;
    for (const seat of seatInputs(":checked")) seat.checked = false;
    describeChoice();
  });
  if (document.querySelector("[data-free]")) pollSeats(POLL_MS);
}
