// The payment provider's own form. What the buyer types goes from its frame to the provider, and our form sends the token that comes back.

import { revealError } from "./errors.js";
import { t } from "./texts.js";

/** The languages of Stripe's form: https://docs.stripe.com/js/appendix/supported_locales */
const STRIPE_LOCALES =
  "ar bg cs da de el en en-GB es es-419 et fi fil fr fr-CA he hr hu id it ja ko lt lv ms mt nb nl pl pt pt-BR ro ru sk sl sv th tr vi zh zh-HK zh-TW".split(" ");

/** Returns the page's language as Stripe has it. For one that it lacks, Stripe takes the browser's. */
function stripeLocale() {
  const { lang } = document.documentElement;
  return [lang, lang.split("-")[0]].find((tag) => STRIPE_LOCALES.includes(tag)) ?? "auto";
}

/**
 * Puts the provider's form into the page.
 * @param {HTMLFormElement} form
 */
export function cardForm(form) {
  const place = /** @type {HTMLElement} */ (form.querySelector("[data-card-field]"));
  if (place.childElementCount) return;
  const token = /** @type {HTMLInputElement} */ (form.querySelector("input[name=token]"));
  /** @param {string} message */
  const tell = (message) => {
    const isSent = form.hasAttribute("aria-busy");
    form.removeAttribute("aria-busy");
    const wrong = /** @type {HTMLElement} */ (form.querySelector("#card-error"));
    Object.assign(wrong, { textContent: message, hidden: false });
    if (isSent) revealError(form);
  };
  /** @type {any} */
  const { Stripe } = window;
  if (!Stripe) {
    if (document.readyState === "complete") tell(t("order-payment-provider-card-form-does"));
    else addEventListener("load", () => cardForm(form), { once: true });
    return;
  }
  const { card, amount, currency, methods = "card" } = form.dataset;
  const provider = Stripe(card, { locale: stripeLocale() });
  const elements = provider.elements({
    mode: "payment",
    amount: Number(amount),
    currency,
    allowedPaymentMethodTypes: methods.split(" "),
    appearance: { theme: matchMedia("(prefers-color-scheme: dark)").matches ? "night" : "stripe" },
  });
  const field = elements.create("payment");
  field.mount(place);
  field.on?.("loaderror", () => tell(t("order-payment-provider-card-form-does")));
  // A token is that of what was typed before.
  field.on?.("change", () => { token.value = ""; });
  form.addEventListener("submit", async (event) => {
    if (token.value) return;
    event.preventDefault();
    event.stopPropagation();
    if (form.hasAttribute("aria-busy")) return;
    form.setAttribute("aria-busy", "true");
    form.querySelector("#card-error")?.setAttribute("hidden", "");
    try {
      const { error: unfit } = await elements.submit();
      if (unfit) return tell(unfit.message);
      const made = await provider.createConfirmationToken({ elements });
      if (made.error) return tell(made.error.message);
      token.value = made.confirmationToken.id;
    } catch {
      return tell(t("order-payment-provider-does-not"));
    }
    form.removeAttribute("aria-busy");
    // Not before this submission is over: a form that is being sent cannot be sent.
    setTimeout(() => form.requestSubmit());
  });
}
