// Maps open whole, and zoom by tap, pinch, the wheel with Ctrl, buttons and the keys + and −.
//
//   .map-scroll     scrolls its one SVG, whose attribute `width` is its full size
//   [data-zoom=N]   a button that zooms the map of its .map by this factor

/** Below this part of their full size, seats are too small to hit. A tap then zooms in, and ticks nothing. */
const TICKABLE = 24 / 36;
const ZOOM_MAX = 1.5;
/** A mouse that moves further than this with its button down drags the map, in pixels. */
const DRAG_MIN = 5;

/** @param {Element} map */
const drawingOf = (map) => /** @type {SVGSVGElement} */ (map.firstElementChild);

/** @param {Element} map */
const scaleOf = (map) => drawingOf(map).getBoundingClientRect().width / Number(drawingOf(map).getAttribute("width"));

/**
 * Zooms around a point of the screen, by default the map's middle. Returns whether the size has changed.
 * @param {Element} map
 * @param {number} factor
 * @param {{clientX: number, clientY: number}} [point]
 */
function zoomMap(map, factor, point) {
  const drawing = drawingOf(map);
  const [frame, before] = [map.getBoundingClientRect(), drawing.getBoundingClientRect()];
  const [x, y] = point ? [point.clientX, point.clientY] : [frame.x + frame.width / 2, frame.y + frame.height / 2];
  const [width, height] = ["width", "height"].map((side) => Number(drawing.getAttribute(side)));
  const whole = Math.min(1, frame.width / width, Number.parseFloat(getComputedStyle(map).maxHeight) / height);
  const scale = Math.max(whole, Math.min(ZOOM_MAX, scaleOf(map) * factor));
  drawing.style.width = `${Math.floor(width * scale)}px`;
  const after = drawing.getBoundingClientRect();
  map.scrollBy(after.x + ((x - before.x) * after.width) / before.width - x, after.y + ((y - before.y) * after.height) / before.height - y);
  map.classList.toggle("far", map.matches(".seats") && scale < TICKABLE);
  keepRowNames(map);
  return Math.abs(after.width - before.width) >= 1;
}

/**
 * @param {HTMLElement} map
 * @param {MouseEvent} [point]
 */
const zoomToSeats = (map, point) => map.matches(".far") && zoomMap(map, 1 / scaleOf(map), point);

/**
 * Repeats the rows' names in a margin at the left edge once they have left the view. Seats scroll behind that margin.
 * @param {Element} map
 */
function keepRowNames(map) {
  const drawing = drawingOf(map);
  const { x: origin, height } = drawing.viewBox.baseVal;
  const left = (map.getBoundingClientRect().x - drawing.getBoundingClientRect().x) / scaleOf(map) + origin;
  const rows = [...map.querySelectorAll("[data-row]")].flatMap((row) => {
    const names = [.../** @type {NodeListOf<SVGTextElement>} */ (row.querySelectorAll(".row-name"))];
    return names.length && names[0].textContent ? [{ row, name: names[0], x: Math.min(...names.map((name) => Number(name.getAttribute("x")))) }] : [];
  });
  if (!rows.length || !Number.isFinite(left)) return;
  const width = Math.max(...rows.map(({ name }) => name.getComputedTextLength())) + 12;
  const cornerOf = (/** @type {Element} */ part) => /** @type {SVGGElement} */ (part).transform.baseVal[0].matrix;
  const names = rows.filter(({ x }) => x < left + width).flatMap(({ row, name }) => {
    const seats = [...row.querySelectorAll(".place-mark")].map(cornerOf).sort((one, other) => one.e - other.e);
    const seat = seats.find((corner) => corner.e + 36 > left + width);
    return seat ? [svgElement("text", { x: width / 2, y: cornerOf(row).f + seat.f + 23 }, name.textContent ?? "")] : [];
  });
  // The ground stays the same element, because a pinch that began on it would end with it.
  const margin = drawing.querySelector(".row-margin") ?? drawing.appendChild(svgElement("g", { class: "row-margin", "aria-hidden": "true" }, svgElement("rect", { x: -1, height })));
  for (const name of margin.querySelectorAll("text")) name.remove();
  const isNeeded = names.length > 0 && rows.some(({ x }) => x < left + 4);
  margin.setAttribute("transform", `translate(${left} 0)`);
  margin.firstElementChild?.setAttribute("width", String(isNeeded ? width + 1 : 0));
  if (isNeeded) margin.append(...names);
}

/**
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 * @param {(Node | string)[]} children
 */
function svgElement(tag, attributes, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children);
  return element;
}

/**
 * Keeps the map where it is when a tick changes the page above it. Safari has no scroll anchoring, which would do that.
 * @param {Element} map
 */
function anchorMap(map) {
  let top = Number.NaN;
  const measure = () => {
    top = map.getBoundingClientRect().top;
  };
  // At the click, the seat is ticked already.
  for (const type of ["pointerup", "keyup"]) map.addEventListener(type, measure);
  map.addEventListener("input", () => {
    scrollBy({ top: map.getBoundingClientRect().top - top || 0, behavior: "instant" });
    top = Number.NaN;
  });
}

/** @param {HTMLElement} map */
function followGestures(map) {
  let spread = 0;
  const pinch = (/** @type {TouchEvent} */ event) => {
    if (event.touches.length !== 2) return;
    const [one, other] = event.touches;
    const now = Math.hypot(one.clientX - other.clientX, one.clientY - other.clientY);
    const middle = { clientX: (one.clientX + other.clientX) / 2, clientY: (one.clientY + other.clientY) / 2 };
    if (event.type === "touchmove" && spread) zoomMap(map, now / spread, middle);
    spread = now;
    event.preventDefault();
  };
  map.addEventListener("touchstart", pinch, { passive: false });
  map.addEventListener("touchmove", pinch, { passive: false });
  // Browsers report a pinch on a touchpad as the wheel with Ctrl.
  const wheel = (/** @type {WheelEvent} */ event) => {
    if (!event.ctrlKey && !event.metaKey) return;
    zoomMap(map, 1.002 ** -event.deltaY, event);
    event.preventDefault();
  };
  map.addEventListener("wheel", wheel, { passive: false });
  let dragged = 0;
  map.addEventListener("mousedown", () => {
    dragged = 0;
  });
  map.addEventListener("mousemove", (event) => {
    if (event.buttons !== 1) return;
    dragged += Math.abs(event.movementX) + Math.abs(event.movementY);
    map.scrollBy(-event.movementX, -event.movementY);
  });
  // A click by keyboard has no count.
  map.addEventListener("click", (event) => (event.detail > 0 && dragged > DRAG_MIN ? event.preventDefault() : zoomToSeats(map, event)));
  map.addEventListener("scroll", () => keepRowNames(map), { passive: true });
  map.addEventListener("focusin", () => map.matches(":focus-visible") && zoomToSeats(map));
  map.addEventListener("keydown", ({ key, ctrlKey, metaKey }) => {
    if ("+=-".includes(key) && !ctrlKey && !metaKey) zoomMap(map, key === "-" ? 0.8 : 1.25);
  });
  for (const button of map.closest(".map")?.querySelectorAll("[data-zoom]") ?? []) {
    const factor = Number(button.getAttribute("data-zoom"));
    button.addEventListener("click", () => (factor > 1 && zoomToSeats(map)) || zoomMap(map, factor));
    button.parentElement?.removeAttribute("hidden");
  }
}

/** Shows each new map whole. One with ticked seats opens on those. */
export function fitMaps() {
  for (const map of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".map-scroll:not(.zooms)"))) {
    map.classList.add("zooms");
    followGestures(map);
    anchorMap(map);
    zoomMap(map, 0);
    const ticked = map.querySelector(":checked");
    if (ticked && zoomToSeats(map)) ticked.scrollIntoView({ block: "nearest", inline: "center" });
  }
}
