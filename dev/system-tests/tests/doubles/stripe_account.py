"""One Stripe account: payment intents, charges, refunds, disputes and events.

The rules are those of https://docs.stripe.com/payments/paymentintents/lifecycle, https://docs.stripe.com/refunds,
https://docs.stripe.com/disputes and https://docs.stripe.com/testing. A card that is not in those lists pays.
"""

import hashlib
import hmac
import json
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable
from typing import Any

import stripe_methods
import stripe_money
from stripe_methods import METHODS

Thing = dict[str, Any]
Params = dict[str, str]

HOUR = 3_600
DECLINES = {
    "chargeDeclined": "generic_decline",
    "chargeDeclinedInsufficientFunds": "insufficient_funds",
    "chargeDeclinedLostCard": "lost_card",
    "chargeDeclinedStolenCard": "stolen_card",
    "chargeDeclinedFraudulent": "fraudulent",
}
# 3-D Secure: the buyer has to go to their bank.
ASKS = ("authenticationRequired", "threeDSecure2Required")
# A webhook that is not answered with 2xx comes again, so often, after pauses that double from a second.
ATTEMPTS_MAX = 7


class Refused(Exception):
    """An error as an answer. `saved`: a repeat of the key gets it again, as the request had begun to be carried out."""

    def __init__(
        self,
        status: int,
        kind: str,
        code: str | None,
        message: str,
        saved: bool = True,
        **more: Any,
    ) -> None:
        super().__init__(message)
        self.status, self.saved = status, saved
        self.headers: dict[str, str] = {}
        error = {"type": kind, "code": code, "message": message, **more}
        self.body: Thing = {
            "error": {name: value for name, value in error.items() if value is not None}
        }


def invalid(code: str | None, message: str, param: str | None = None) -> Refused:
    """A parameter that fails its check: nothing was begun, and nothing is saved under the key."""
    return Refused(
        400, "invalid_request_error", code, message, saved=False, param=param
    )


def unexpected(intent: Thing, what: str) -> Refused:
    message = f"This PaymentIntent could not be {what} because it has a status of {intent['status']}."
    return Refused(
        400, "invalid_request_error", "payment_intent_unexpected_state", message
    )


def metadata(params: Params) -> Params:
    return {
        name[9:-1]: value
        for name, value in params.items()
        if name.startswith("metadata[")
    }


class Account:
    """The objects behind the API. Callers hold `lock`."""

    def __init__(
        self, url: str, webhook: str | None, secret: str, later: float
    ) -> None:
        self.url, self.webhook, self.secret, self.waits = (
            url,
            webhook,
            secret.encode(),
            later,
        )
        self.lock = threading.RLock()
        self.intents: dict[str, Thing] = {}
        self.charges: dict[str, Thing] = {}
        self.refunds: dict[str, Thing] = {}
        # By payment intent.
        self.disputes: dict[str, Thing] = {}
        # The test cards as which the refunds of these payment intents behave, instead of their own.
        self.issuers: dict[str, str] = {}
        # By payment intent: the parameters of its creation, and the method that it is paid with.
        self.asked: dict[str, Params] = {}
        self.methods: dict[str, str] = {}
        self.tokens: dict[str, Thing] = {}
        # The methods that are not activated in the Dashboard.
        self.inactive: list[str] = []
        self.events: list[Thing] = []
        self.answers: list[Thing] = []
        self.balance: int | None = None
        self.transactions: dict[str, Thing] = {}
        self.sends_thin_events = False
        # Whether the captures of other methods than cards wait for /bank/{intent}/yes.
        self.has_slow_captures = False
        # The worth of a charge's unit in the account's own currency, euros. None: no charge is converted.
        self.exchange_rate: float | None = None
        # No challenge has a URL, whatever the request says.
        self.hides_challenges = False
        # https://docs.stripe.com/api/accounts/object#account_object-charges_enabled
        self.about: Thing = {"id": "acct_1", "charges_enabled": True}
        self.ahead = 0.0
        self.made = 0

    def now(self) -> float:
        return time.time() + self.ahead

    def new_id(self, kind: str) -> str:
        self.made += 1
        # The letter keeps a run of digits shorter than a card number, which the shop would reject in a token.
        return f"{kind}_{int(self.now() * 1000):x}n{self.made:06}"

    def intent(self, intent_id: str | None) -> Thing:
        if intent_id not in self.intents:
            raise Refused(
                404,
                "invalid_request_error",
                "resource_missing",
                f"No such payment_intent: '{intent_id}'",
                saved=False,
            )
        return self.intents[intent_id]

    # ---- payment intents

    def create(self, _: str | None, params: Params, is_live: bool) -> Thing:
        currency, amount = params.get("currency", "").lower(), params.get("amount", "")
        refusal = stripe_money.refusal(amount, currency)
        if refusal:
            raise invalid(*refusal)
        # The minimum is that of the account's currency: https://github.com/stripe/stripe-python/issues/643
        rate = self.exchange_rate
        if rate and int(amount) * rate < stripe_money.MINIMUM["eur"]:
            message = "Amount must convert to at least 50 cents."
            raise invalid("amount_too_small", message, "amount")
        card = params.get("payment_method") or params.get(
            "payment_method_data[card][token]"
        )
        if card and is_live and card.startswith(("pm_card_", "tok_")):
            message = f"No such PaymentMethod: '{card}'; it exists in test mode, but a live mode key was used."
            raise invalid("resource_missing", message, "payment_method")
        # An id that is not of this account: https://docs.stripe.com/error-codes#resource-missing
        if card == "pm_missing":
            message = f"No such PaymentMethod: '{card}'"
            raise invalid("resource_missing", message, "payment_method")
        if card == "tok_missing":
            param = "payment_method_data[card][token]"
            raise invalid("resource_missing", f"No such token: '{card}'", param)
        try:
            methods = stripe_methods.offered(params, self.inactive)
        except stripe_methods.Unfit as unfit:
            raise invalid(None, str(unfit), unfit.param) from None
        if "confirmation_token" in params:
            message = "A confirmation token needs a confirmation."
            raise invalid(None, message, "confirmation_token")
        intent_id = self.new_id("pi")
        self.asked[intent_id], self.methods[intent_id] = params, "card"
        self.intents[intent_id] = {
            "id": intent_id,
            "object": "payment_intent",
            "amount": int(amount),
            "currency": currency,
            "created": int(self.now()),
            "livemode": is_live,
            "capture_method": params.get("capture_method", "automatic"),
            "payment_method_types": methods,
            "payment_method": card,
            "latest_charge": None,
            "last_payment_error": None,
            "next_action": None,
            "status": "requires_confirmation" if card else "requires_payment_method",
            "metadata": metadata(params),
        }
        self.tell("payment_intent.created", self.intents[intent_id])
        return dict(self.intents[intent_id])

    def new_token(self, params: Params) -> Thing:
        """Makes a confirmation token as the form does, for the method `type` out of its list `allowed`."""
        token_id = self.new_id("ctoken")
        self.tokens[token_id] = {"id": token_id, "created": self.now(), **params}
        return self.tokens[token_id]

    def test_token(self, params: Params, is_live: bool) -> Thing:
        """Makes a token without a form: https://docs.stripe.com/api/confirmation_tokens/test_create"""
        if is_live:
            raise invalid(None, "Test helpers take only a test key.")
        return self.new_token({"type": "card", "card": params["payment_method"]})

    def use_token(self, intent: Thing, token_id: str, back: str | None) -> None:
        """https://docs.stripe.com/payments/finalize-payments-on-the-server"""
        token, asked = self.tokens.get(token_id), self.asked[intent["id"]]
        if not token or token["created"] < self.now() - 12 * HOUR:
            message = "The confirmation token is unknown, used or expired."
            raise invalid(None, message, "confirmation_token")
        allowed = stripe_methods.listed(asked, "allowed_payment_method_types")
        if (
            sorted(token.get("allowed", ",".join(allowed)).split(","))
            != sorted(allowed)
            or token["type"] not in intent["payment_method_types"]
            or token.get("capture") != asked.get("capture_method")
        ):
            message = "The form had other options than the payment intent."
            raise invalid(None, message, "confirmation_token")
        # https://docs.stripe.com/payments/ideal/accept-a-payment
        if token["type"] != "card" and not back:
            raise invalid(None, "This method needs a return URL.", "return_url")
        del self.tokens[token_id]
        self.methods[intent["id"]] = token["type"]
        intent["payment_method"] = token.get("card", "pm_card_visa")

    def confirm(self, intent_id: str | None, params: Params, _: bool) -> Thing:
        intent, back = self.intent(intent_id), params.get("return_url")
        # An app's own scheme is allowed: https://docs.stripe.com/api/payment_intents/confirm
        if back is not None and not urllib.parse.urlparse(back).scheme:
            # https://docs.stripe.com/error-codes#url-invalid
            raise invalid(
                "url_invalid",
                "Invalid URL: an explicit scheme (such as https) must be provided.",
                "return_url",
            )
        if intent["status"] not in (
            "requires_confirmation",
            "requires_payment_method",
            "requires_action",
        ):
            raise unexpected(intent, "confirmed")
        if "confirmation_token" in params:
            self.use_token(intent, params["confirmation_token"], back)
        method = self.methods[intent["id"]]
        card = (
            (intent["payment_method"] or "")
            .removeprefix("pm_card_")
            .removeprefix("tok_")
            .removeprefix("visa_")
        )
        if card in DECLINES:
            declined = Refused(
                402,
                "card_error",
                "card_declined",
                "Your card was declined.",
                decline_code=DECLINES[card],
            )
            self.fail(intent, declined.body["error"])
            raise declined
        if method == "card" and card not in ASKS:
            self.authorise(intent)
            return dict(intent)
        if params.get("error_on_requires_action") == "true":
            # https://docs.stripe.com/payments/without-card-authentication
            declined = Refused(
                402,
                "card_error",
                "authentication_required",
                "This payment required an authentication action to complete.",
                decline_code="authentication_not_handled",
            )
            self.fail(intent, declined.body["error"])
            raise declined
        # https://docs.stripe.com/api/payment_intents/object#payment_intent_object-next_action
        page: Thing = {"type": "use_stripe_sdk", "use_stripe_sdk": {}}
        # A token implies `use_stripe_sdk`: https://docs.stripe.com/api/confirmation_tokens/object
        # A parameter overrides it: https://docs.stripe.com/payments/payment-element/migration-ct
        # With it, a card has no URL: https://github.com/stripe/stripe-dotnet/issues/2321
        implied = "true" if "confirmation_token" in params else "false"
        uses_sdk = method == "card" and params.get("use_stripe_sdk", implied) == "true"
        if METHODS[method].is_in_app:
            page = {"type": "await_authorization"}
        elif back and not (uses_sdk or self.hides_challenges):
            page = {
                "type": "redirect_to_url",
                "redirect_to_url": {
                    "url": f"{self.url}/bank/{intent_id}",
                    "return_url": back,
                },
            }
        intent.update(status="requires_action", next_action=page)
        self.tell("payment_intent.requires_action", intent)
        return dict(intent)

    def authorise(self, intent: Thing) -> None:
        charge_id = self.new_id("ch")
        self.charges[charge_id] = {
            "id": charge_id,
            "object": "charge",
            "payment_intent": intent["id"],
            "amount": intent["amount"],
            "currency": intent["currency"],
            "captured": False,
            "refunded": False,
            "amount_refunded": 0,
            "disputed": False,
            "metadata": dict(intent["metadata"]),
        }
        intent.update(
            status="requires_capture",
            next_action=None,
            latest_charge=charge_id,
            last_payment_error=None,
        )
        self.tell("payment_intent.amount_capturable_updated", intent)
        if not stripe_methods.holds(
            self.asked[intent["id"]], self.methods[intent["id"]]
        ):
            self.take(intent)

    def fail(self, intent: Thing, error: Thing) -> None:
        intent.update(
            status="requires_payment_method",
            payment_method=None,
            next_action=None,
            last_payment_error=error,
        )
        self.tell("payment_intent.payment_failed", intent)

    def capture(self, intent_id: str | None, _params: Params, _live: bool) -> Thing:
        intent = self.intent(intent_id)
        if intent["status"] != "requires_capture":
            raise unexpected(intent, "captured")
        # Only cards always skip `processing`: https://docs.stripe.com/payments/paymentintents/lifecycle
        if self.has_slow_captures and self.methods[intent["id"]] != "card":
            intent["status"] = "processing"
            self.tell("payment_intent.processing", intent)
        else:
            self.take(intent)
        return dict(intent)

    def take(self, intent: Thing) -> None:
        self.charges[intent["latest_charge"]]["captured"] = True
        intent["status"] = "succeeded"
        self.tell("payment_intent.succeeded", intent)
        if (intent["payment_method"] or "").endswith("_createDispute"):
            self.dispute(intent["id"])

    def cancel(self, intent_id: str | None, _params: Params, _live: bool) -> Thing:
        intent = self.intent(intent_id)
        if intent["status"] in ("processing", "succeeded", "canceled"):
            raise unexpected(intent, "canceled")
        if intent["latest_charge"]:
            self.charges[intent["latest_charge"]].update(
                refunded=True, amount_refunded=intent["amount"]
            )
        intent.update(status="canceled", next_action=None)
        self.tell("payment_intent.canceled", intent)
        return dict(intent)

    # ---- money that goes back

    def refund(self, _: str | None, params: Params, _live: bool = False) -> Thing:
        # https://docs.stripe.com/api/refunds/create: a refund needs a charge or a payment intent.
        if "payment_intent" not in params:
            raise invalid(None, "Provide one of payment_intent and charge.")
        intent = self.intent(params["payment_intent"])
        if intent["status"] != "succeeded":
            raise unexpected(intent, "refunded")
        charge = self.charges[intent["latest_charge"]]
        left = charge["amount"] - charge["amount_refunded"]
        # https://docs.stripe.com/api/refunds/create#create_refund-amount
        asked = params.get("amount")
        if asked is not None and not (asked.isdecimal() and int(asked) > 0):
            raise invalid(
                "parameter_invalid_integer", "Invalid positive integer.", "amount"
            )
        amount = int(asked or left)
        if not stripe_money.is_whole(amount, charge["currency"]):
            message = f"{amount} cannot be refunded in {charge['currency']}"
            raise invalid("invalid_charge_amount", message, "amount")
        # https://docs.stripe.com/metadata#data
        pairs = metadata(params).items()
        if len(pairs) > 50 or any(len(k) > 40 or len(v) > 500 for k, v in pairs):
            raise invalid(None, "The metadata is too large.", "metadata")
        # A won dispute bars no refund: https://docs.stripe.com/api/disputes/object (`is_charge_refundable`)
        dispute = self.disputes.get(intent["id"])
        if dispute and dispute["status"] != "won":
            raise Refused(
                400,
                "invalid_request_error",
                "charge_disputed",
                "This charge has been charged back.",
            )
        if left == 0:
            raise Refused(
                400,
                "invalid_request_error",
                "charge_already_refunded",
                "This charge has already been refunded.",
            )
        if amount > left:
            raise invalid(
                None, "The refund is greater than what is left of the charge.", "amount"
            )
        method = self.methods[intent["id"]]
        days = METHODS[method].refund_days
        if days and intent["created"] < self.now() - days * 24 * HOUR:
            raise invalid(None, f"This payment could be refunded for {days} days.")
        # Only a card's refund waits for the balance: https://docs.stripe.com/refunds
        if method != "card" and self.balance is not None and self.balance < amount:
            raise Refused(
                400,
                "invalid_request_error",
                "balance_insufficient",
                "The balance does not cover this refund.",
            )
        refund_id = self.new_id("re")
        card = self.issuers.get(intent["id"]) or intent["payment_method"] or ""
        self.refunds[refund_id] = refund = {
            "id": refund_id,
            "object": "refund",
            "amount": amount,
            "currency": charge["currency"],
            "charge": charge["id"],
            "payment_intent": intent["id"],
            "created": int(self.now()),
            "metadata": metadata(params),
            "status": "succeeded",
        }
        if self.balance is not None and self.balance < amount:
            # https://docs.stripe.com/refunds#refund-requests-with-insufficient-balance
            refund.update(status="pending", pending_reason="insufficient_funds")
        elif card.endswith("_slowRefund"):
            # No card of Stripe's: its refunds stay pending until a test settles them.
            refund.update(status="pending", pending_reason="processing")
        elif card.endswith("_pendingRefund"):
            refund.update(status="pending", pending_reason="processing")
            self.later(lambda: self.settle(refund_id, "succeeded"))
        elif card.endswith("_refundFail"):
            self.later(lambda: self.settle(refund_id, "failed"))
        charge["amount_refunded"] += amount
        charge["refunded"] = charge["amount_refunded"] == charge["amount"]
        self.tell("refund.created", refund)
        self.tell("charge.refunded", charge)
        return dict(refund)

    def settle(self, refund_id: str, status: str) -> None:
        """A refund goes on, or comes back to the account because the bank does not take it."""
        with self.lock:
            refund = self.refunds[refund_id]
            if refund["status"] == "failed":
                return
            refund.update(status=status, pending_reason=None)
            if status == "failed":
                # https://docs.stripe.com/refunds#failed-refunds
                refund["failure_reason"] = "expired_or_canceled_card"
                returned = refund["failure_balance_transaction"] = self.new_id("txn")
                self.transactions[returned] = {"created": int(self.now())}
                charge = self.charges[refund["charge"]]
                charge.update(
                    refunded=False,
                    amount_refunded=charge["amount_refunded"] - refund["amount"],
                )
            self.tell(
                "refund.failed" if status == "failed" else "refund.updated", refund
            )

    def dispute(self, intent_id: str, amount: str | None = None) -> None:
        """Opens the dispute of a charge, unless it has one.

        It may be about a part: https://docs.stripe.com/api/disputes/object#dispute_object-amount
        """
        charge = self.charges[self.intent(intent_id)["latest_charge"]]
        if intent_id in self.disputes:
            return
        charge["disputed"] = True
        self.disputes[intent_id] = {
            "id": self.new_id("du"),
            "object": "dispute",
            "amount": int(amount or charge["amount"]),
            "currency": charge["currency"],
            "charge": charge["id"],
            "payment_intent": intent_id,
            "created": int(self.now()),
            "status": "needs_response",
            "metadata": {},
        }
        self.tell("charge.dispute.created", self.disputes[intent_id])

    def decide(self, intent_id: str, status: str) -> None:
        """The bank decides a dispute: https://docs.stripe.com/disputes/how-disputes-work"""
        self.disputes[intent_id]["status"] = status
        self.tell("charge.dispute.closed", self.disputes[intent_id])

    def bank(self, intent_id: str, says: str) -> str | None:
        """The buyer answers at their bank, where `slow` pays with a delayed result. Returns where they go next, if anywhere."""
        with self.lock:
            intent = self.intents.get(intent_id)
            if (
                not intent
                or intent["status"] not in ("requires_action", "processing")
                or says not in ("yes", "no", "slow")
            ):
                return None
            redirect = (intent["next_action"] or {}).get("redirect_to_url") or {}
            back: str | None = redirect.get("return_url")
            if says == "yes" and intent["latest_charge"]:
                self.take(intent)
            elif says == "yes":
                self.authorise(intent)
            elif says == "slow":
                intent.update(status="processing", next_action=None)
                self.tell("payment_intent.processing", intent)
            else:
                code = "payment_intent_authentication_failure"
                self.fail(
                    intent,
                    {
                        "type": "invalid_request_error",
                        "code": code,
                        "message": "The buyer was not authenticated.",
                    },
                )
            # https://docs.stripe.com/payments/3d-secure/authentication-flow#manual-redirect
            return back and f"{back}{'&' if '?' in back else '?'}payment_intent={intent_id}"

    # ---- events

    def later(self, work: Callable[[], None]) -> None:
        timer = threading.Timer(self.waits, work)
        timer.daemon = True
        timer.start()

    def tell(self, kind: str, thing: Thing) -> None:
        event = {
            "id": self.new_id("evt"),
            "object": "event",
            "type": kind,
            "created": int(self.now()),
            "data": {"object": dict(thing)},
        }
        self.events.append(event)
        self.answers.append({"type": kind, "id": event["id"], "answers": []})
        if self.webhook:
            threading.Thread(
                target=self.send, args=(event, self.answers[-1]["answers"]), daemon=True
            ).start()

    def send(self, event: Thing, answers: list[int]) -> None:
        """Until it is answered with 2xx: https://docs.stripe.com/webhooks#automatic-retries"""
        if self.sends_thin_events:
            # https://docs.stripe.com/event-destinations#thin-events
            about = event["data"]["object"]
            event = {
                "id": event["id"],
                "object": "v2.core.event",
                "type": f"v1.{event['type']}",
                "related_object": {"id": about["id"], "type": about["object"]},
            }
        body = json.dumps(event).encode()
        for attempt in range(ATTEMPTS_MAX):
            at = int(time.time())
            signature = hmac.new(
                self.secret, b"%d." % at + body, hashlib.sha256
            ).hexdigest()
            headers = {
                "content-type": "application/json",
                "stripe-signature": f"t={at},v1={signature}",
            }
            request = urllib.request.Request(self.webhook or "", body, headers)
            try:
                with urllib.request.urlopen(request, timeout=10) as answer:
                    answers.append(answer.status)
                    return
            except urllib.error.HTTPError as error:
                answers.append(error.code)
            except OSError:
                answers.append(0)
            time.sleep(2**attempt)
