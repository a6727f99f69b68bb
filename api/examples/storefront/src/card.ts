// The card form. Holdfast gets only a token, and never the card's number.

import type { StripeConstructor } from "@stripe/stripe-js";
import { api, type Schemas, send } from "./api";
import { h } from "./ui";

declare const STRIPE_SCRIPT: string;
declare const Stripe: StripeConstructor;
const TEST_CARDS = { tok_visa: "Pays", tok_chargeDeclined: "Is declined", tok_3ds: "Asks for 3-D Secure" };

/** Puts Stripe's card form into `place`, or else the sandbox's test cards. Returns a function that gets the token. */
export async function mountCard(place: HTMLElement, { id, currency }: Schemas["Order"]): Promise<() => Promise<string>> {
  const { stripePublishableKey } = await send(() => api.GET("/api/branding"));
  if (!stripePublishableKey) {
    const cards = h("select", {}, ...Object.entries(TEST_CARDS).map(([value, name]) => h("option", { value }, name)));
    place.append(h("label", {}, "Test card", cards));
    return async () => cards.value;
  }
  await new Promise((onload, reject) => {
    const onerror = () => reject(new Error("The card form could not be loaded. Reload this page."));
    document.head.append(h("script", { src: STRIPE_SCRIPT, onload, onerror }));
  });
  const stripe = Stripe(stripePublishableKey);
  const { paymentMethods, cardAmount } = await send(() => api.GET("/api/orders/{id}/whole", { params: { path: { id } } }));
  // Stripe rejects a token whose form has other methods than the payment, or a `captureMethod`.
  const elements = stripe.elements({
    mode: "payment",
    amount: cardAmount,
    currency: currency.toLowerCase(),
    allowedPaymentMethodTypes: paymentMethods,
  });
  elements.create("payment").mount(place);
  return async () => {
    const submitted = await elements.submit();
    const created = submitted.error ? { error: submitted.error } : await stripe.createConfirmationToken({ elements });
    if (created.error) throw new Error(created.error.message);
    return created.confirmationToken.id;
  };
}
