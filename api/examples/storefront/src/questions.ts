// The questions that a show asks at the checkout, once for the order or once for each ticket.

import type { Schemas } from "./api";
import { h } from "./ui";

type Answer = Schemas["Answer"];
const fieldName = ({ questionId, ticketId }: Answer) => `answer-${questionId}-${ticketId ?? ""}`;

export function questionField(answer: Answer, order: Schemas["Order"]) {
  const { kind, label, options, required } = answer.question;
  const common = { name: fieldName(answer), required };
  const ticket = order.tickets.findIndex((line) => line.id === answer.ticketId);
  const text = `${ticket < 0 ? "" : `Ticket ${ticket + 1}: `}${label}${required ? "" : " (optional)"}`;
  if (kind === "tick") return h("label", { className: "box" }, h("input", { ...common, type: "checkbox", checked: !!answer.value }), ` ${text}`);
  if (kind !== "choice") return h("label", {}, text, h("input", { ...common, value: `${answer.value ?? ""}` }));
  const choices = ["", ...(options ?? [])].map((value) => h("option", { value, selected: value === answer.value }, value));
  return h("label", {}, text, h("select", common, ...choices));
}

export function readAnswer(answer: Answer, fields: FormData): Schemas["NewAnswer"] {
  const typed = fields.get(fieldName(answer));
  const value = answer.question.kind === "tick" ? typed !== null : `${typed ?? ""}`;
  return { questionId: answer.questionId, ticketId: answer.ticketId, value };
}
