"""A stand-in for Stripe on loopback: no money moves, but everything is refused that Stripe refuses.

    python3 stripe.py --listen 127.0.0.1:0 [--webhook http://127.0.0.1:8421/webhooks/stripe]

It prints `ready: URL`. The rules and their sources are in the module of the account, and here, beside the code:

- limits of requests: https://docs.stripe.com/rate-limits
- idempotency keys: https://docs.stripe.com/api/idempotent_requests
- errors: https://docs.stripe.com/api/errors and https://docs.stripe.com/error-low-level

Tests change what happens by requests to /test/…, and answer for a buyer at /bank/{intent}/yes and /bank/{intent}/no.
"""

import argparse
import collections
import json
import threading
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import stripe_connect
import stripe_methods
import stripe_money
from stripe_account import HOUR, Account, Params, Refused, Thing

DAY = 24 * HOUR
Query = dict[str, list[str]]
Answer = tuple[int, Thing, dict[str, str]]


class Api:
    """The account's HTTP interface, layer by layer: who asks, how often, under which key, and only then what."""

    def __init__(self, account: Account, options: argparse.Namespace) -> None:
        self.account, self.options = account, options
        self.connect = stripe_connect.Connect(account)
        self.lock = threading.Lock()
        self.keys: dict[str, Thing] = {}
        self.faults: list[Params] = []
        # The endpoints for which the key has no permission.
        self.denied: list[str] = []
        # An outage begins after a request to this endpoint, and then rejects all requests.
        self.outage_after: str | None = None
        self.is_down = False
        # A fault with `hold` keeps its request in flight until a test releases it.
        self.holds, self.released = threading.Event(), threading.Event()
        self.log: list[Thing] = []
        self.arrivals: dict[str, collections.deque[float]] = collections.defaultdict(
            collections.deque
        )

    def answer(
        self, method: str, path: str, query: Query, params: Params, headers: Params
    ) -> Answer:
        endpoint, target = route(method, path.strip("/").split("/")[1:])
        key = headers.get("idempotency-key") if method == "POST" else None
        entry = {
            "at": round(self.account.now(), 3),
            "endpoint": endpoint,
            "target": target,
            "key": key,
            "query": query,
            "params": params,
        }
        replayed = False
        version = headers.get("stripe-version", "")
        params = {**params, stripe_methods.VERSION: version}
        try:
            secret = headers.get("authorization", "").removeprefix("Bearer ")
            if secret[:3] not in ("sk_", "rk_"):
                raise Refused(
                    401, "invalid_request_error", None, "No valid API key provided."
                )
            is_live = secret[3:8] == "live_"
            # https://docs.stripe.com/keys/restricted-api-keys
            # The permission is checked before the parameters. TruffleHog's analyzer of Stripe's keys relies on that:
            # https://github.com/trufflesecurity/trufflehog/blob/main/pkg/analyzer/analyzers/stripe/restricted.yaml
            if endpoint in self.denied:
                message = "The provided key does not have the required permissions."
                raise Refused(403, "invalid_request_error", None, message)
            if self.is_down:
                raise Refused(503, "api_error", None, "Stripe is unavailable.")
            if endpoint == self.outage_after:
                self.is_down = True
            self.limit(endpoint, target, is_live)
            if path.startswith("/v2/"):
                stripe_connect.check_headers(method, headers)
            if key is None:
                status, body, more = self.work(endpoint, target, query, params, is_live)
            else:
                (status, body, more), replayed = self.once(
                    key, endpoint, target, query, params, is_live
                )
        except Refused as refused:
            status, body, more = refused.status, refused.body, refused.headers
        with self.lock:
            self.log.append(
                {
                    **entry,
                    "status": status,
                    "code": body.get("error", {}).get("code"),
                    "replayed": replayed,
                }
            )
            # https://docs.stripe.com/api/request_ids
            more = {**more, "Request-Id": f"req_{len(self.log)}"}
        return (
            status,
            body,
            {**more, **({"Idempotent-Replayed": "true"} if replayed else {})},
        )

    def limit(self, endpoint: str, target: str | None, is_live: bool) -> None:
        """Comes before the keys: a request that is refused here has no effect."""
        account = self.options.account_rate or (100 if is_live else 25)
        counted = [
            ("all", 1, account, "global-rate"),
            (endpoint, 1, self.options.endpoint_rate, "endpoint-rate"),
        ]
        if target and endpoint in ("confirm", "capture", "cancel"):
            counted.append(
                (target, HOUR, self.options.updates_an_hour, "resource-specific")
            )
        now = self.account.now()
        with self.lock:
            for name, seconds, most, reason in counted:
                times = self.arrivals[name]
                while times and times[0] <= now - seconds:
                    times.popleft()
                if len(times) >= most:
                    refused = Refused(
                        429, "invalid_request_error", "rate_limit", "Too many requests."
                    )
                    refused.headers = {"Stripe-Rate-Limited-Reason": reason}
                    raise refused
            for name, *_ in counted:
                self.arrivals[name].append(now)

    def once(
        self,
        key: str,
        endpoint: str,
        target: str | None,
        query: Query,
        params: Params,
        is_live: bool,
    ) -> tuple[Answer, bool]:
        """The first answer to a key is the answer for a day, a 500 too. Other parameters under it are an error."""
        request = (endpoint, target, sorted(params.items()))
        with self.lock:
            known = self.keys.get(key)
            if known and known["at"] > self.account.now() - DAY:
                if known["request"] != request:
                    raise Refused(
                        400,
                        "idempotency_error",
                        None,
                        "Keys can only be used with the parameters they were first used with.",
                    )
                if known["answer"] is None:
                    raise Refused(
                        409,
                        "idempotency_error",
                        "idempotency_key_in_use",
                        "Another request with this key is under way.",
                    )
                return known["answer"], True
            self.keys[key] = known = {
                "at": self.account.now(),
                "request": request,
                "answer": None,
            }
        try:
            answer = self.work(endpoint, target, query, params, is_live)
        except Refused as refused:
            answer = refused.status, refused.body, refused.headers
            if not refused.saved:
                with self.lock:
                    del self.keys[key]
                return answer, False
        # As it is now, whatever becomes of the objects in it.
        known["answer"] = tuple(json.loads(json.dumps(answer)))
        return answer, False

    def work(
        self,
        endpoint: str,
        target: str | None,
        query: Query,
        params: Params,
        is_live: bool,
    ) -> Answer:
        account = self.account
        currency = account.intents.get(target or "", params).get("currency")
        fault = self.fault(endpoint, currency)
        if fault:
            time.sleep(float(fault.get("wait", 0)))
            if "hold" in fault:
                self.holds.set()
                self.released.wait()
        with account.lock:
            failure = None
            if fault and "status" in fault:
                status = int(fault["status"])
                kind = "api_error" if status >= 500 else "invalid_request_error"
                failure = Refused(
                    status,
                    kind,
                    fault.get("code"),
                    "An error that a test asked for.",
                    status not in (409, 429),
                )
            if failure and fault and fault.get("effect") != "1":
                raise failure
            if endpoint == "test_token":
                done = account.test_token(params, is_live)
            elif endpoint in ("create", "confirm", "capture", "cancel", "refund"):
                done = getattr(account, endpoint)(target, params, is_live)
            elif endpoint in ("create_account", "create_link", "transfer"):
                done = getattr(self.connect, endpoint)(params, is_live)
            else:
                done = self.read(endpoint, target, query)
            if failure:
                raise failure
            return 200, done, {}

    def fault(self, endpoint: str, currency: str | None) -> Params | None:
        with self.lock:
            for fault in self.faults:
                if fault["endpoint"] == endpoint and fault.get("currency") in (
                    None,
                    currency,
                ):
                    left = int(fault.get("times", 1)) - 1
                    fault["times"] = str(left)
                    if left <= 0:
                        self.faults.remove(fault)
                    return fault
        return None

    # ---- reading

    def read(self, endpoint: str, target: str | None, query: Query) -> Thing:
        account = self.account
        match endpoint:
            case "account":
                return dict(account.about)
            case "read_account":
                return self.connect.read_account(target, query.get("include[0]", []))
            case "read_transfer":
                return self.connect.read_transfer(target)
            case "balance":
                return self.connect.balance()
            case "list_transfers":
                return page(self.connect.listed(query), query)
            case "read":
                return self.expanded(account.intent(target), query)
            case "list":
                return page(
                    [self.expanded(row, query) for row in account.intents.values()],
                    query,
                )
            case "read_refund" if target in account.refunds:
                return dict(account.refunds[target or ""])
            case "read_transaction" if target in account.transactions:
                return dict(account.transactions[target or ""])
            case "list_refunds":
                of = query.get("payment_intent", [None])[0]
                return page(
                    [
                        row
                        for row in account.refunds.values()
                        if of in (None, row["payment_intent"])
                    ],
                    query,
                )
            case "list_disputes":
                # https://docs.stripe.com/api/disputes/list
                of = query.get("payment_intent", [None])[0]
                return page(
                    [
                        row
                        for row in account.disputes.values()
                        if of in (None, row["payment_intent"])
                    ],
                    query,
                )
            case "events":
                # Those of 30 days: https://docs.stripe.com/api/events/list
                wanted = query.get("types[]", [])
                oldest = account.now() - 30 * DAY
                return page(
                    [
                        row
                        for row in account.events
                        if row["created"] >= oldest
                        and (not wanted or row["type"] in wanted)
                    ],
                    query,
                )
        raise Refused(
            404,
            "invalid_request_error",
            "resource_missing",
            "There is no such thing.",
            saved=False,
        )

    def expanded(self, intent: Thing, query: Query) -> Thing:
        if any(name.startswith("expand") for name in query) and intent["latest_charge"]:
            return {
                **intent,
                "latest_charge": dict(self.account.charges[intent["latest_charge"]]),
            }
        return dict(intent)

    # ---- what a test does

    def test(self, what: str, params: Params) -> Any:
        """Does something outside of the API: in the Dashboard, at banks, or with the time."""
        account = self.account
        with account.lock:
            match what:
                case "fault":
                    self.faults.append(params)
                case "held":
                    return {"held": self.holds.is_set()}
                case "release":
                    self.released.set()
                case "outage":
                    self.outage_after, self.is_down = params.get("after"), False
                case "refund":
                    return account.refund(None, params)
                case "agree":
                    account.bank(params["payment_intent"], params.get("says", "yes"))
                case "token":
                    return account.new_token(params)
                case "inactive":
                    account.inactive = params["methods"].split(",")
                case "cancel":
                    return account.cancel(params["payment_intent"], {}, False)
                case "dispute":
                    account.dispute(params["payment_intent"], params.get("amount"))
                    if "status" in params:
                        account.decide(params["payment_intent"], params["status"])
                case "card":
                    account.issuers[params["payment_intent"]] = params["like"]
                case "settle":
                    account.settle(params["refund"], params["status"])
                case "heal":
                    self.faults.clear()
                case "books":
                    return {
                        name: [dict(row) for row in getattr(account, name).values()]
                        for name in ("intents", "refunds", "disputes")
                    }
                case "decide":
                    account.decide(params["payment_intent"], params["status"])
                case "disable":
                    account.about["charges_enabled"] = False
                case "balance":
                    account.balance = int(params["amount"])
                case "onboard":
                    self.connect.onboard(params["url"])
                case "restrict":
                    for connected in self.connect.accounts.values():
                        connected["status"] = "restricted"
                case "needs-card-payments":
                    self.connect.needs_card_payments = True
                case "delete-accounts":
                    self.connect.accounts.clear()
                case "currencies":
                    self.connect.currencies = params["names"].split(",")
                case "reverse":
                    self.connect.reverse(params["transfer"], int(params["amount"]))
                case "transfers":
                    return self.connect.transfers
                case "deny":
                    self.denied = params["endpoints"].split(",")
                case "slow-captures":
                    account.has_slow_captures = True
                case "exchange-rate":
                    account.exchange_rate = float(params["rate"])
                case "hide-challenges":
                    account.hides_challenges = True
                case "thin":
                    account.sends_thin_events = True
                case "webhook":
                    account.webhook = params["url"]
                case "clock":
                    account.ahead += float(params["hours"]) * HOUR
                case "requests":
                    return self.log
                case "events":
                    return account.answers
                case "statement":
                    return [statement(row) for row in account.intents.values()]
                case _:
                    return {"error": "no such thing"}
        return {"done": what}


def route(method: str, words: list[str]) -> tuple[str, str | None]:
    match (method, words):
        case ("POST", ["payment_intents"]):
            return "create", None
        case ("GET", ["payment_intents"]):
            return "list", None
        case ("GET", ["payment_intents", target]):
            return "read", target
        case (
            "POST",
            ["payment_intents", target, ("confirm" | "capture" | "cancel") as step],
        ):
            return step, target
        case ("POST", ["test_helpers", "confirmation_tokens"]):
            return "test_token", None
        case ("POST", ["refunds"]):
            return "refund", None
        case ("GET", ["refunds"]):
            return "list_refunds", None
        case ("GET", ["refunds", target]):
            return "read_refund", target
        case ("GET", ["balance_transactions", target]):
            return "read_transaction", target
        case ("POST", ["core", "accounts"]):
            return "create_account", None
        case ("GET", ["core", "accounts", target]):
            return "read_account", target
        case ("POST", ["core", "account_links"]):
            return "create_link", None
        case (_, ["transfers"]):
            return "transfer" if method == "POST" else "list_transfers", None
        case ("GET", ["transfers", target]):
            return "read_transfer", target
        case ("GET", ["disputes"]):
            return "list_disputes", None
        case ("GET", [("events" | "account" | "balance") as what]):
            return what, None
    return "unknown", None


def page(rows: list[Thing], query: Query) -> Thing:
    """The newest first: https://docs.stripe.com/api/pagination"""
    since = int(query.get("created[gte]", ["0"])[0])
    rows = [row for row in reversed(rows) if row["created"] >= since]
    after = query.get("starting_after", [""])[0]
    ids = [row["id"] for row in rows]
    rows = rows[ids.index(after) + 1 :] if after in ids else rows
    size = min(int(query.get("limit", ["10"])[0]), 100)
    return {"object": "list", "has_more": len(rows) > size, "data": rows[:size]}


def statement(intent: Thing) -> Thing:
    """A charge as the buyer sees it."""
    sees = stripe_money.shown(intent["amount"], intent["currency"])
    return {
        **intent["metadata"],
        "intent": intent["id"],
        "status": intent["status"],
        "buyer_sees": sees,
    }


class Door(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    # Head and body are sent apart, and the body would wait for the client's acknowledgement.
    disable_nagle_algorithm = True
    api: Api

    def do_GET(self) -> None:
        self.serve({})

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("content-length") or 0)).decode()
        lists = urllib.parse.parse_qs(body, keep_blank_values=True)
        form = {name: ",".join(values) for name, values in lists.items()}
        self.serve({"json": body} if self.path.startswith("/v2/") else form)

    def serve(self, params: Params) -> None:
        url = urllib.parse.urlparse(self.path)
        query = urllib.parse.parse_qs(url.query)
        words = url.path.strip("/").split("/")
        if words[0] == "test":
            try:
                once = {name: values[0] for name, values in query.items()}
                self.say(200, self.api.test(words[-1], {**once, **params}), {})
            except Refused as refused:
                self.say(refused.status, refused.body, {})
        elif words[0] == "bank":
            back = self.api.account.bank(words[1], words[2] if len(words) > 2 else "")
            links = {"yes": f"/bank/{words[1]}/yes", "no": f"/bank/{words[1]}/no"}
            self.say(303 if back else 200, links, {"Location": back} if back else {})
        else:
            headers = {name.lower(): value for name, value in self.headers.items()}
            self.say(*self.api.answer(self.command, url.path, query, params, headers))

    def say(self, status: int, body: Any, headers: dict[str, str]) -> None:
        text = json.dumps(body).encode()
        self.send_response(status)
        for name, value in {
            "Content-Type": "application/json",
            "Content-Length": str(len(text)),
            **headers,
        }.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_: Any) -> None:
        """Nothing: the log of requests is at /test/requests."""


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--listen", default="127.0.0.1:0", help="port 0: any free one")
    parser.add_argument("--webhook", help="where events are posted")
    parser.add_argument("--webhook-secret", default="whsec_test")
    parser.add_argument(
        "--endpoint-rate",
        type=int,
        default=25,
        help="requests a second to one endpoint",
    )
    parser.add_argument(
        "--account-rate",
        type=int,
        default=0,
        help="requests a second in all; by the key: 25 in test mode, 100 live",
    )
    parser.add_argument(
        "--updates-an-hour", type=int, default=1000, help="of one payment intent"
    )
    parser.add_argument(
        "--later",
        type=float,
        default=5,
        help="seconds until a refund that waits has gone on",
    )
    options = parser.parse_args()
    host, port = options.listen.rsplit(":", 1)
    ThreadingHTTPServer.request_queue_size = 128
    server = ThreadingHTTPServer((host, int(port)), Door)
    server.daemon_threads = True
    url = f"http://{host}:{server.server_port}"
    Door.api = Api(
        Account(url, options.webhook, options.webhook_secret, options.later), options
    )
    print(f"ready: {url}", flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
