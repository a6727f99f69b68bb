// The pages' script: countdowns on the server's clock, live changes, dialogs, local times. Every page is whole without it.
//
// It knows the templates by these marks alone:
//
//   [data-live=URL]         a part of the page with a stream of its changes. Its forms are sent in the background.
//     data-event            the name of the stream's events
//     data-version          the version that the part shows
//     data-costs            the price that the part shows, as a plain number. A form's hidden field `price` sends the one that
//                           the visitor saw, so that the service asks about another.
//   [data-availability=URL] a list with a stream of its tickets, from the log index [data-since]; in it [data-ticket], [data-version], [data-state], [data-price]
//   [data-turn=N]           the number of waiting lists and lines in which the visitor waits; one stream reports their changes
//   #paid                   the confirmation of a purchase: the page scrolls to its top when it appears
//   input[data-add-on]      the checkbox of an add-on in a refund form: it is ticked with the last ticket
//   form[data-asks]         is sent in the background outside of a live part as well
//   form[data-state]        is replaced when this value changes. Other forms keep their content while the page is open.
//   form[data-busy]         says these words while it is sent
//   [data-dialog]           a question in an answer, shown in a dialog; [data-close] in it closes the dialog
//   form#sign               the sign-in, as the answer to a form in the background: that form is sent again the plain way
//   a#bank-page             the page on which the bank asks the buyer: opened at once, and once only
//   form[data-card]         the provider's card form: the publishable key, with data-amount and data-currency. It has a hidden field
//                           `token`, a place for the provider's frame [data-card-field], and one for errors #card-error.
//   form#order              the choice of tickets, with the format of its sums in data-money; `picker.js` lists its marks
//   form[data-races]        an order whose ticked seats are sent in the background, and a loser gets only the changed seats
//   form[data-keeps]        a form whose input `answers.js` keeps
//   [data-left]             a countdown of so many seconds; with data-says, it is spoken
//   time[data-show]         a time in the visitor's zone, in the form `clock`, `day`, `full` or `venue`
//   input[data-price]       a price that is read while it is typed; beside it the fields `currency` and `said`, and [data-words]
//   [data-print], [data-copy=ID]  buttons that work with a script only, and are hidden without one
//   #main[data-answer]      content that answers a form, and that the page's address does not have
//   .error, [role=alert]    an error: the first one in the answer to a form is brought into view
//   [data-waits]            the page of an outage: it is asked for again until there is another
//   #pause, #waits          says that the service is away, and the words for it

import { keepAnswers, restoreAnswers } from "./answers.js";
import { cardForm } from "./card-form.js";
import { localTimes, say, startCountdowns, tick } from "./clocks.js";
import { followDraft } from "./draft.js";
import { revealError } from "./errors.js";
import { copyBuyerName, sayPrice, send, tickAddOns } from "./forms.js";
import { keepLive, wait, wake } from "./live.js";
import { describeChoice } from "./picker.js";
import { startSeats } from "./seats.js";
import { keepStyle } from "./styles.js";
import { fitMaps } from "./zoom.js";
import { t } from "./texts.js";

/** A tick that comes this late shows that the computer has slept, in milliseconds. Ticks of hidden tabs are late, too, but ask for nothing. */
const ASLEEP_MS = 10_000;

/** Adds what the page gains from a script, after each change of its content. */
function dress() {
  localTimes();
  startCountdowns();
  tick(wait);
  for (const form of /** @type {NodeListOf<HTMLFormElement>} */ (document.querySelectorAll("form[data-card]"))) cardForm(form);
  for (const element of document.querySelectorAll("[data-print], [data-copy], [data-waits]")) element.removeAttribute("hidden");
  fitMaps();
  describeChoice();
  restoreAnswers();
}

/** @param {MouseEvent} event */
async function press(event) {
  const button = /** @type {HTMLElement | null} */ (/** @type {Element} */ (event.target).closest("[data-print], [data-copy], [data-close]"));
  if (!button) return;
  if ("print" in button.dataset) print();
  const dialog = button.closest("dialog");
  if ("close" in button.dataset && dialog) {
    event.preventDefault();
    dialog.close();
  }
  if (button.dataset.copy) {
    await navigator.clipboard.writeText(document.getElementById(button.dataset.copy)?.textContent ?? "");
    button.textContent = t("copied");
    say(t("copied"));
  }
}

// The answer to a form has the form's address. From here on it has that of its page, so that it can be reloaded.
const page = /** @type {HTMLLinkElement | null} */ (document.querySelector("link[rel=canonical]"));
if (page) history.replaceState(null, "", page.href);

document.addEventListener("submit", send);
document.addEventListener("click", press);
document.addEventListener("input", sayPrice);
document.addEventListener("input", tickAddOns);
document.addEventListener("input", copyBuyerName);
document.addEventListener("input", keepAnswers);
document.addEventListener("shown", dress);
addEventListener("pageshow", followDraft);
startSeats();
dress();
if (document.querySelector("#main[data-answer]")) revealError();
let tickedMs = Date.now();
setInterval(() => {
  if (Date.now() - tickedMs > ASLEEP_MS) wake();
  tickedMs = Date.now();
  tick(wait);
}, 1000);
keepLive();
keepStyle();
