"""Connected accounts, their links and transfers, with the rules of Stripe Connect."""

import json
from typing import Any

import stripe_methods
import stripe_money
from stripe_account import Account, Params, Refused, Thing, invalid, metadata

# https://docs.stripe.com/changelog/clover/2025-12-15/accounts-v2
ACCOUNTS_SINCE = "2025-12-15"
# The platform is in Germany: https://docs.stripe.com/connect/cross-border-payouts
REACHABLE = "us gb ca ch at be bg hr cy cz dk ee fi fr de gr hu ie it lv li lt lu mt nl no pl pt ro sk si es se"
LINK_SECONDS = 300


def at(body: Any, path: str) -> Any:
    for name in path.split("."):
        body = body.get(name) if isinstance(body, dict) else None
    return body


def require(holds: Any, code: str) -> None:
    if not holds:
        raise invalid(code, "The request is not valid.")


def check_headers(method: str, headers: Params) -> None:
    """For requests below /v2: https://docs.stripe.com/api-v2-overview"""
    require(headers.get("stripe-version", "") >= ACCOUNTS_SINCE, "not_found")
    is_json = headers.get("content-type") == "application/json"
    require(method == "GET" or is_json, "invalid_fields")


class Connect:
    def __init__(self, platform: Account) -> None:
        self.platform = platform
        self.accounts: dict[str, Thing] = {}
        self.links: dict[str, Thing] = {}
        self.transfers: list[Thing] = []
        self.needs_card_payments = False
        self.currencies = ["eur", "usd"]

    def create_account(self, params: Params, _: bool) -> Thing:
        """https://docs.stripe.com/api/v2/core/accounts/create"""
        body = json.loads(params["json"])
        country, wanted = at(body, "identity.country"), body.get("configuration")
        transfers = "recipient.capabilities.stripe_balance.stripe_transfers.requested"
        require(at(wanted, transfers), "invalid_fields")
        require("@" in body.get("contact_email", ""), "invalid_fields")
        require(body.get("dashboard") == "express", "invalid_fields")
        require(country, "identity_country_required")
        for collector in ("fees_collector", "losses_collector"):
            require(
                at(body, f"defaults.responsibilities.{collector}") == "application",
                "account_controller_express_dash_without_application_losses_or_fees",
            )
        require(
            country.lower() in REACHABLE.split(),
            "cross_border_connected_account_creation_not_allowed",
        )
        has_cards = at(wanted, "merchant.capabilities.card_payments.requested")
        require(
            has_cards or not self.needs_card_payments,
            "capability_not_available_without_other_capability",
        )
        account_id = self.platform.new_id("acct")
        self.accounts[account_id] = {"applied": sorted(wanted), "status": "restricted"}
        return self.read_account(account_id, [])

    def account(self, account_id: str | None, missing: str = "not_found") -> Thing:
        """Below /v1 the code is another: https://docs.stripe.com/error-codes#resource-missing"""
        require(account_id in self.accounts, missing)
        return self.accounts[account_id or ""]

    def read_account(self, account_id: str | None, include: list[str]) -> Thing:
        """What is not included is null: https://docs.stripe.com/api/v2/core/accounts/retrieve"""
        account = self.account(account_id)
        balance = {"stripe_transfers": {"status": account["status"]}}
        shown = {"recipient": {"capabilities": {"stripe_balance": balance}}}
        return {
            "id": account_id,
            "applied_configurations": account["applied"],
            "configuration": shown if "configuration.recipient" in include else None,
        }

    def create_link(self, params: Params, is_live: bool) -> Thing:
        """https://docs.stripe.com/connect/marketplace/tasks/onboard"""
        body = json.loads(params["json"])
        account = self.account(body.get("account"))
        flow = at(body, "use_case.account_onboarding") or {}
        require(at(body, "use_case.type") == "account_onboarding", "invalid_fields")
        # https://docs.stripe.com/api/v2/core/account-links/create
        if params[stripe_methods.VERSION] >= stripe_methods.ENDIVE:
            require("configurations" not in flow, "invalid_fields")
        else:
            require(
                sorted(flow.get("configurations", [])) == account["applied"],
                "configs_must_match_to_use_account_links",
            )
        # https://docs.stripe.com/connect/hosted-onboarding
        scheme = "https://" if is_live else "http"
        for name in ("refresh_url", "return_url"):
            require(flow.get(name, "").startswith(scheme), "invalid_fields")
        url = f"https://connect.example/{self.platform.new_id('link')}"
        ends = self.platform.now() + LINK_SECONDS
        self.links[url] = {"account": account, "ends": ends}
        return {"url": url}

    def onboard(self, url: str) -> None:
        """The seller enters their details. A link opens once, for five minutes."""
        link = self.links.pop(url, {"ends": 0})
        require(self.platform.now() < link["ends"], "link_expired")
        link["account"]["status"] = "active"

    def available(self, currency: str) -> int:
        """https://docs.stripe.com/connect/account-balances"""
        platform = self.platform
        if currency not in self.currencies:
            return 0
        if platform.balance is not None:
            return platform.balance

        def total(rows: Any, status: str | None) -> int:
            own = [row for row in rows if row.get("currency", currency) == currency]
            return sum(row["amount"] for row in own if row.get("status") == status)

        # Stripe keeps its fee, which is 1.5 % here.
        captured = total(platform.intents.values(), "succeeded") * 985 // 1000
        refunded = total(platform.refunds.values(), "succeeded")
        disputed = total(platform.disputes.values(), "lost")
        own = [row for row in self.transfers if row["currency"] == currency]
        sent = sum(row["amount"] - row["amount_reversed"] for row in own)
        return captured - refunded - disputed - sent

    def balance(self) -> Thing:
        """It has the currencies that the platform holds: https://docs.stripe.com/api/balance/balance_object"""
        rows = [
            {"amount": self.available(name), "currency": name}
            for name in self.currencies
        ]
        return {"object": "balance", "available": rows}

    def transfer(self, params: Params, _: bool) -> Thing:
        """https://docs.stripe.com/connect/separate-charges-and-transfers"""
        require({"amount", "currency"} <= params.keys(), "parameter_missing")
        require(params["amount"].isdecimal(), "parameter_invalid_integer")
        amount, currency = int(params["amount"]), params["currency"]
        require(amount and stripe_money.is_whole(amount, currency), "amount_invalid")
        # https://docs.stripe.com/connect/account-capabilities
        account = self.account(params.get("destination"), "resource_missing")
        if account["status"] != "active":
            code = "insufficient_capabilities_for_transfer"
            raise Refused(400, "invalid_request_error", code, "Not active.")
        if amount > self.available(currency):
            code = "balance_insufficient"
            raise Refused(400, "invalid_request_error", code, "Not enough money.")
        made = {
            "id": self.platform.new_id("tr"),
            "created": int(self.platform.now()),
            "amount": amount,
            "amount_reversed": 0,
            "reversals": {"object": "list", "data": [], "has_more": False},
            "currency": currency,
            "destination": params["destination"],
            "transfer_group": params.get("transfer_group"),
            "metadata": metadata(params),
        }
        self.transfers.append(made)
        self.platform.tell("transfer.created", made)
        return made

    def read_transfer(self, transfer_id: str | None) -> Thing:
        found = [row for row in self.transfers if row["id"] == transfer_id]
        require(found, "resource_missing")
        return found[0]

    def reverse(self, transfer_id: str, amount: int) -> None:
        """At most what is left of the transfer: https://docs.stripe.com/api/transfer_reversals/create"""
        row = self.read_transfer(transfer_id)
        require(0 < amount <= row["amount"] - row["amount_reversed"], "amount_invalid")
        row["amount_reversed"] += amount
        reversal = {"amount": amount, "created": int(self.platform.now())}
        row["reversals"]["data"].insert(0, reversal)
        self.platform.tell("transfer.reversed", row)

    def listed(self, query: dict[str, list[str]]) -> list[Thing]:
        """There is no search by metadata: https://docs.stripe.com/api/transfers/list"""
        filters = query.keys() - {"limit", "starting_after", "created[gte]"}
        require(filters <= {"destination", "transfer_group"}, "parameter_unknown")
        return [
            row
            for row in self.transfers
            if all(row[name] in query[name] for name in filters)
        ]
