"""How Stripe counts money, and what it refuses to charge.

Sources: https://docs.stripe.com/currencies#special-cases and #minimum-and-maximum-charge-amounts.
"""


def codes(text: str) -> frozenset[str]:
    return frozenset(text.split())


ZERO_DECIMAL = codes("bif clp djf gnf jpy kmf krw mga pyg rwf vnd vuv xaf xof xpf")
# The last digit of these has to be 0. The newest version of the page no longer has the sentence.
THREE_DECIMAL = codes("bhd jod kwd omr tnd")
# Written with two decimals, which have to be 00.
WHOLE_UNITS = frozenset(("isk", "ugx"))
TWO_DECIMAL = codes("""
    aed afn all amd ang aoa ars aud awg azn bam bbd bdt bgn bmd bnd bob brl bsd btn bwp byn bzd cad cdf chf cny cop crc
    cve czk dkk dop dzd egp etb eur fjd fkp gbp gel ghs gip gmd gtq gyd hkd hnl htg huf idr ils inr jmd kes kgs khr kyd
    kzt lak lbp lkr lrd lsl mad mdl mkd mmk mnt mop mur mvr mwk mxn myr mzn nad ngn nio nok npr nzd pab pen pgk php pkr
    pln qar ron rsd rub sar sbd scr sek sgd shp sle sos srd std svc szl thb tjs top try ttd twd tzs uah usd uyu uzs wst
    xcd xcg yer zar zmw
    """)
CURRENCIES = ZERO_DECIMAL | THREE_DECIMAL | WHOLE_UNITS | TWO_DECIMAL
MINIMUM = {
    **dict.fromkeys(
        codes(
            "usd ars aud brl cad chf cop eur idr ils inr jpy krw nzd php rub sgd zar"
        ),
        50,
    ),
    **dict.fromkeys(codes("aed myr pln ron"), 200),
    **dict.fromkeys(codes("nok sek"), 300),
    **dict.fromkeys(codes("mxn thb"), 1_000),
    "czk": 1_500,
    "dkk": 250,
    "gbp": 30,
    "hkd": 400,
    "huf": 17_500,
}
MAXIMUM = 999_999_999_999


def shown(amount: int, currency: str) -> str:
    """Returns the amount as the buyer's statement has it."""
    decimals = 0 if currency in ZERO_DECIMAL else 3 if currency in THREE_DECIMAL else 2
    return f"{amount / 10**decimals:,.{decimals}f} {currency.upper()}"


def is_whole(units: int, currency: str) -> bool:
    """Returns whether the currency has such an amount, in a charge or in a refund."""
    step = 100 if currency in WHOLE_UNITS else 10 if currency in THREE_DECIMAL else 1
    return units % step == 0


def refusal(amount: str, currency: str) -> tuple[str | None, str, str] | None:
    """Code, message and parameter, where Stripe refuses to charge that."""
    if currency not in CURRENCIES:
        return None, f"Invalid currency: {currency}", "currency"
    if not amount.isdigit() or int(amount) < 1:
        return "parameter_invalid_integer", "Invalid positive integer", "amount"
    units = int(amount)
    if not is_whole(units, currency):
        return (
            "invalid_charge_amount",
            f"{units} cannot be charged in {currency}",
            "amount",
        )
    if units < MINIMUM.get(currency, 1):
        return (
            "amount_too_small",
            f"Amount must be at least {shown(MINIMUM[currency], currency)}",
            "amount",
        )
    if units > MAXIMUM:
        return "amount_too_large", f"Amount must be no more than {MAXIMUM}", "amount"
    return None
