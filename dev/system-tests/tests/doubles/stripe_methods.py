"""Stripe's payment methods, and the lists of them that a payment intent takes.

Each method's rules are at https://docs.stripe.com/payments/NAME, and in the table of
https://docs.stripe.com/payments/payment-methods/payment-method-support.
"""

from typing import NamedTuple

Params = dict[str, str]

# The parameter under which a request carries the version of its header.
VERSION = "Stripe-Version"
# https://docs.stripe.com/changelog/dahlia/2026-07-29/allowed-payment-method-types-parameter
ALLOWED_SINCE = "2026-07-29"
# https://docs.stripe.com/changelog/endive/2026-09-30/removes-the-payment-method-types-parameter-from-payment-intents-and-setup-intents
ENDIVE = "2026-09-30"


class Method(NamedTuple):
    can_hold: bool
    # Empty: all.
    currencies: str
    # None: no limit is documented.
    refund_days: int | None
    # The buyer confirms in an app, so the intent has no page to redirect to.
    is_in_app: bool = False


METHODS = {
    "card": Method(True, "", None),
    "paypal": Method(True, "eur gbp usd chf czk dkk nok pln sek aud cad", 180),
    "klarna": Method(True, "eur gbp usd chf czk dkk nok pln sek aud cad", 180),
    "revolut_pay": Method(True, "eur gbp dkk pln ron huf", 180),
    "satispay": Method(True, "eur", 180),
    "mobilepay": Method(True, "dkk eur nok sek", None),
    "ideal": Method(False, "eur", 180),
    "bancontact": Method(False, "eur", 180),
    "eps": Method(False, "eur", 180),
    "p24": Method(False, "eur pln", 180),
    "twint": Method(False, "chf", 180),
    "wero": Method(False, "eur", 730),
    "bizum": Method(False, "eur", 395, is_in_app=True),
    "mb_way": Method(False, "eur", 365, is_in_app=True),
}


class Unfit(Exception):
    """A parameter that Stripe rejects, and its message."""

    def __init__(self, param: str, message: str) -> None:
        super().__init__(message)
        self.param = param


def listed(params: Params, name: str) -> list[str]:
    return [method for method in params.get(f"{name}[]", "").split(",") if method]


def holds(params: Params, method: str) -> bool:
    """https://docs.stripe.com/payments/place-a-hold-on-a-payment-method"""
    own = params.get(f"payment_method_options[{method}][capture_method]")
    return "manual" in (own, params.get("capture_method"))


def offered(params: Params, inactive: list[str]) -> list[str]:
    """Returns the methods of a new intent. An allowed one that does not fit is dropped."""
    version, currency = params.get(VERSION, ""), params["currency"].lower()
    allowed = listed(params, "allowed_payment_method_types")
    fixed = listed(params, "payment_method_types")
    if allowed and (version < ALLOWED_SINCE or fixed):
        raise Unfit("allowed_payment_method_types", "Received unknown parameter.")
    if fixed and version >= ENDIVE:
        raise Unfit("payment_method_types", "Received unknown parameter.")
    for name in allowed + fixed:
        if name not in METHODS:
            raise Unfit("allowed_payment_method_types", f"Invalid method: {name}.")
    for name, method in METHODS.items():
        option = f"payment_method_options[{name}][capture_method]"
        if option in params and not method.can_hold:
            raise Unfit(option, "Received unknown parameter.")

    def fits(name: str) -> bool:
        method = METHODS[name]
        takes = not method.currencies or currency in method.currencies.split()
        is_excluded = holds(params, name) and not method.can_hold
        return takes and not is_excluded and name not in inactive

    if not all(fits(name) for name in fixed):
        raise Unfit("payment_method_types", "A method does not fit this payment.")
    return [name for name in allowed or fixed or ["card"] if fits(name)]
