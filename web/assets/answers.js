// Keeps the checkout's answers in this tab until the purchase, so that a reload or another order does not empty them.
//
//   form[data-keeps=SHOW]   the checkout
//     [data-question=ID]    the field of an answer. A new order has other tickets, so those of one question count in turn.
//     [name=email]          a guest's address, which is kept like an answer
//     .line                 a line of tickets in the steps of a new event, whose fields are kept in the same way

const ANSWERS = "answers";

/**
 * Returns the fields of the checkout, each with the key of its answer.
 * @returns {[string, HTMLInputElement][]}
 */
function answerFields() {
  const form = document.querySelector("form[data-keeps]");
  const fields = /** @type {HTMLInputElement[]} */ ([...(form?.querySelectorAll("[data-question], [name=email], .line :is(input, select)") ?? [])]);
  return fields.map((field) => {
    const turn = fields.filter((other) => other.dataset.question === field.dataset.question).indexOf(field);
    return [`${form?.getAttribute("data-keeps")} ${field.dataset.question ?? field.name} ${turn}`, field];
  });
}

/** @returns {Record<string, string>} */
const keptAnswers = () => JSON.parse(sessionStorage.getItem(ANSWERS) ?? "{}");

/** @param {Event} event */
export function keepAnswers({ target }) {
  const fields = answerFields();
  if (!fields.some(([, field]) => field === target)) return;
  const typed = fields.map(([key, field]) => [key, field.type === "checkbox" && !field.checked ? "" : field.value]);
  try {
    sessionStorage.setItem(ANSWERS, JSON.stringify({ ...keptAnswers(), ...Object.fromEntries(typed) }));
  } catch {
    // The browser keeps nothing for this site.
  }
}

/** Fills in the empty fields, or forgets the answers after the purchase. */
export function restoreAnswers() {
  try {
    if (document.getElementById("paid")) sessionStorage.removeItem(ANSWERS);
    for (const [key, field] of answerFields().filter(([key]) => keptAnswers()[key])) {
      if (field.type === "checkbox") field.checked = true;
      else field.value ||= keptAnswers()[key];
    }
  } catch {
    // The browser keeps nothing for this site.
  }
}
