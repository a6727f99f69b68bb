"""Follows docs/api/INVENTORY.md with a client that was generated from the OpenAPI document.

Usage: inventory.py URL EMAIL PASSWORD, for an approved organiser. The package `holdfast_client` must be on the path.
It prints `back up` and `restore` when the shop should do that, and continues after a line on its input.
"""

from __future__ import annotations

import json
import queue
import sys
import threading
import time
from collections.abc import Callable, Iterator
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from holdfast_client import models
from holdfast_client.api.box_office import (
    get_shows_id_orders,
    get_shows_id_orders_order_id_tickets,
    post_shows_id_issue,
    post_shows_id_orders_order_id_exchange,
)
from holdfast_client.api.orders import (
    delete_orders_id,
    get_orders_id,
    post_orders_id_extend,
)
from holdfast_client.api.organisers import (
    get_organisers_me_events,
    post_organisers_me_discounts,
)
from holdfast_client.api.shows import (
    get_shows,
    get_shows_id,
    get_shows_id_tickets,
    post_organisers_me_webhooks,
    post_shows,
    post_shows_id_categories,
    post_shows_id_move,
    post_shows_id_publish,
    post_shows_id_seats,
)
from holdfast_client.api.tickets import get_tickets_verify, post_sales_orders_id_refund
from holdfast_client.api.users import post_users_me_keys, post_users_signin
from holdfast_client.client import AuthenticatedClient, Client
from holdfast_client.types import UNSET, Response

WAIT_S = 60
FOLLOWED = [
    name for name in models.EventTypeName if name.startswith(("order:", "show:"))
]


def ok(response: Response[Any]) -> Any:
    assert response.status_code < HTTPStatus.MULTIPLE_CHOICES, response.content
    return response.parsed


def ask(step: str) -> None:
    """Lets the test do something to the shop."""
    print(step, flush=True)
    sys.stdin.readline()


def facts(entity: Any) -> tuple[Any, ...]:
    """Returns what a copy keeps of an order or a show, from the API or from an event."""
    if isinstance(entity, models.Show | models.ShowEventData):
        return entity.version, entity.starts_at, entity.sale_starts_at
    lines = [(line.id, line.show_id, line.price) for line in entity.tickets]
    return (
        entity.version,
        str(entity.status),
        entity.external_id,
        entity.refunded or 0,
        lines,
    )


def pages(
    read: Callable[..., Response[Any]], *path: str, **query: Any
) -> Iterator[Any]:
    cursor = UNSET
    while cursor is not None:
        response = read(*path, limit=2, cursor=cursor, **query)
        yield from ok(response)
        cursor = response.headers.get("X-Next-Cursor")


def load(server: AuthenticatedClient) -> dict[str, tuple[Any, ...]]:
    """Reads all shows, sold orders and open holds."""
    found = {}
    locked = models.GetShowsIdTicketsStatus.LOCKED
    for show in pages(
        get_shows.sync_detailed, client=server, seller=models.GetShowsSeller.ME
    ):
        found[show.id] = facts(show)
        for order in pages(get_shows_id_orders.sync_detailed, show.id, client=server):
            whole = (
                ok(get_orders_id.sync_detailed(order.id, client=server))
                if order.exchanged
                else order
            )
            found[order.id] = facts(whole)
        for ticket in pages(
            get_shows_id_tickets.sync_detailed, show.id, client=server, status=locked
        ):
            found[ticket.order_id] = facts(
                ok(get_orders_id.sync_detailed(ticket.order_id, client=server))
            )
    return found


class Copy:
    """The server's own orders and shows, by their ids."""

    def __init__(self, server: AuthenticatedClient) -> None:
        self.server = server
        self.entities: dict[str, tuple[Any, ...]] = {}
        self.reloads = 0

    def store(self, event: Any) -> None:
        if event.version > self.entities.get(event.subject, (-1,))[0]:
            self.entities[event.subject] = facts(event.data)

    def reload(self) -> None:
        self.entities = load(self.server)
        self.reloads += 1

    def catch_up(self) -> None:
        raise NotImplementedError

    def wait_until_equal(self) -> None:
        """Waits until the copy equals the ledger. A reload does not find holds that have ended."""
        deadline = time.monotonic() + WAIT_S
        while True:
            self.catch_up()
            live = {
                key: kept
                for key, kept in self.entities.items()
                if kept[1] != "cancelled"
            }
            ledger = load(self.server)
            if live == ledger:
                return
            assert time.monotonic() < deadline, (type(self).__name__, live, ledger)
            time.sleep(0.2)


class CursorCopy(Copy):
    cursor = UNSET

    def catch_up(self) -> None:
        while True:
            read = get_organisers_me_events.sync_detailed
            response = read(
                client=self.server, cursor=self.cursor, event_types=FOLLOWED
            )
            if response.status_code == HTTPStatus.GONE:
                self.cursor = ok(read(client=self.server, cursor="now")).cursor
                self.reload()
                continue
            page = ok(response)
            for event in page.events:
                self.store(event)
            self.cursor = page.cursor
            if not page.has_more:
                return


class WebhookCopy(Copy):
    def __init__(self, server: AuthenticatedClient) -> None:
        super().__init__(server)
        self.lineage = 0
        self.received = received = queue.SimpleQueue()

        class Receiver(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                received.put(
                    json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                )
                self.send_response(HTTPStatus.NO_CONTENT)
                self.end_headers()

        listener = ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
        threading.Thread(target=listener.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{listener.server_port}/"

    def catch_up(self) -> None:
        while not self.received.empty():
            # A page has the same types as a webhook, and the generated code chooses among them.
            page = {"events": [self.received.get()], "cursor": "", "hasMore": False}
            event = models.OrganiserEventPage.from_dict(page).events[0]
            if event.lineage > self.lineage:
                self.lineage = event.lineage
                self.reload()
            if event.lineage == self.lineage:
                self.store(event)


def put_on_sale(
    server: AuthenticatedClient, day: str, production: Any = UNSET
) -> models.Show:
    """Publishes a date that only the server sells."""
    details = models.NewShow(
        name="Hamlet",
        venue="Old Vic",
        time_zone="UTC",
        currency="GBP",
        starts_at=f"{day}T19:30",
        sale_starts_at=f"{day}T19:25",
        resale_allowed=False,
        production_id=production,
    )
    show = ok(post_shows.sync_detailed(client=server, body=details))
    stalls = models.NewCategory(name="Stalls", price=40)
    category = ok(
        post_shows_id_categories.sync_detailed(show.id, client=server, body=stalls)
    )
    row = models.NewSegment(
        category_id=category.id, row="A", seats=[str(seat + 1) for seat in range(20)]
    )
    ok(
        post_shows_id_seats.sync_detailed(
            show.id, client=server, body=models.NewSeats(segments=[row])
        )
    )
    return ok(post_shows_id_publish.sync_detailed(show.id, client=server))


def main(url: str, email: str, password: str) -> None:
    credentials = models.Credentials(email=email, password=password, with_token=True)
    session = ok(
        post_users_signin.sync_detailed(client=Client(base_url=url), body=credentials)
    )
    staff = AuthenticatedClient(base_url=url, token=session.token)
    new_key = models.NewApiKey(
        name="Server", scopes=[models.KeyScope.SELL], password=password
    )
    key = ok(post_users_me_keys.sync_detailed(client=staff, body=new_key))
    # No connection is kept, because the restore would close it.
    server = AuthenticatedClient(
        base_url=url, token=key.token, headers={"Connection": "close"}
    )
    copies = by_cursor, by_webhook = CursorCopy(server), WebhookCopy(server)
    webhook = models.NewWebhook(url=by_webhook.url, event_types=FOLLOWED)
    ok(post_organisers_me_webhooks.sync_detailed(client=staff, body=webhook))

    friday = put_on_sale(server, "2091-04-13")
    sunday = put_on_sale(server, "2091-04-15", friday.production_id)
    discount = models.NewDiscount(name="Friends", percent=10, codes=["FRIENDS"])
    ok(post_organisers_me_discounts.sync_detailed(client=server, body=discount))

    def issue(key: str, **fields: Any) -> models.Order:
        body = models.NewIssue(**fields)
        return ok(
            post_shows_id_issue.sync_detailed(
                friday.id, client=server, body=body, idempotency_key=key
            )
        )

    def confirm(key: str, hold: models.Order) -> models.Order:
        return issue(
            key, order_id=hold.id, method=models.IssueMethod.EXTERNAL, total=hold.total
        )

    first = issue("hold-1", hold=True, quantity=2, external_id="cart-1")
    ok(post_orders_id_extend.sync_detailed(first.id, client=server))
    changed = issue(
        "change-1",
        hold=True,
        replace=True,
        quantity=3,
        external_id="cart-1",
        code="FRIENDS",
    )
    sold = confirm("20270104-000018", changed)
    given_up = issue("hold-2", hold=True, quantity=1, external_id="cart-2")
    ok(delete_orders_id.sync_detailed(given_up.id, client=server))
    late = issue("hold-3", hold=True, quantity=1, external_id="cart-3")

    target = models.ExchangeTarget(
        show_id=sunday.id, category_id=sunday.categories[0].id
    )
    exchange = models.Exchange(ticket_ids=[sold.tickets[0].id], to=target)
    ok(
        post_shows_id_orders_order_id_exchange.sync_detailed(
            friday.id, sold.id, client=staff, body=exchange
        )
    )
    move = models.Move(starts_at="2091-04-20T19:30", sale_follows_start=True)
    ok(post_shows_id_move.sync_detailed(friday.id, client=server, body=move))
    moved = ok(get_shows_id.sync_detailed(friday.id, client=server))
    assert f"{moved.sale_starts_at:%F %R}" == "2091-04-20 19:25", moved

    ask("back up")
    lost = confirm(
        "confirm-4", issue("hold-4", hold=True, quantity=1, external_id="cart-4")
    )
    for copy in copies:
        copy.wait_until_equal()
        assert lost.id in copy.entities
    ask("restore")
    assert confirm("confirm-3", late).version > 2**32
    for copy in copies:
        copy.wait_until_equal()

    read_codes = get_shows_id_orders_order_id_tickets.sync_detailed
    codes = [
        ticket.code for ticket in ok(read_codes(sunday.id, sold.id, client=server))
    ]

    def valid() -> list[bool]:
        return [
            ok(
                get_tickets_verify.sync_detailed(
                    client=Client(base_url=url), token=code
                )
            ).valid
            for code in codes
        ]

    assert valid() == [True] * 3
    ok(
        post_sales_orders_id_refund.sync_detailed(
            sold.id, client=server, idempotency_key="refund-1"
        )
    )
    assert valid() == [False] * 3
    for copy in copies:
        copy.wait_until_equal()
        assert copy.entities[sold.id][1:4] == ("refunded", "cart-1", 108), copy.entities
        assert (lost.id in copy.entities, copy.reloads) == (False, 1)
    print(f"the copies have {len(by_cursor.entities)} shows and orders")


if __name__ == "__main__":
    main(*sys.argv[1:])
