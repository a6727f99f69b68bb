"""Signs in, pages, buys and checks a ticket with a client that was generated from the OpenAPI document.

Usage: buy.py URL. The generated package `holdfast_client` must be on the path.
"""

from __future__ import annotations

import sys
from http import HTTPStatus

from holdfast_client.api.orders import get_orders_id, get_users_me_tickets, post_orders
from holdfast_client.api.payments import post_payments
from holdfast_client.api.tickets import get_tickets, get_tickets_verify, post_tickets
from holdfast_client.api.users import post_users_signin, post_users_signup
from holdfast_client.client import AuthenticatedClient, Client
from holdfast_client.models import (
    Account,
    Credentials,
    NewOrder,
    NewPayment,
    NewTicket,
    Order,
    Payment,
    Problem,
    Ticket,
    TicketCheck,
)

TICKETS = 5
PASSWORD = "passw0rd"


def signed_in(url: str, email: str) -> AuthenticatedClient:
    """Creates an account, signs in, and returns a client with the session's token."""
    nobody = Client(base_url=url)
    credentials = Credentials(email=email, password=PASSWORD, with_token=True)
    created = post_users_signup.sync(client=nobody, body=credentials)
    account = post_users_signin.sync(client=nobody, body=credentials)
    assert isinstance(created, Account) and isinstance(account, Account), (created, account)
    assert isinstance(account.token, str), account
    return AuthenticatedClient(base_url=url, token=account.token)


def all_tickets(client: AuthenticatedClient) -> list[Ticket]:
    """Reads the list in pages of two."""
    tickets: list[Ticket] = []
    answer = get_tickets.sync_detailed(client=client, limit="2")
    while True:
        assert answer.status_code == HTTPStatus.OK and isinstance(answer.parsed, list), answer
        tickets += answer.parsed
        cursor = answer.headers.get("X-Next-Cursor")
        if cursor is None:
            return tickets
        answer = get_tickets.sync_detailed(client=client, limit="2", cursor=cursor)


def main(url: str) -> None:
    seller, buyer = (signed_in(url, f"{name}@example.com") for name in ("seller", "buyer"))
    for seat in range(TICKETS):
        created = post_tickets.sync(client=seller, body=NewTicket(title=f"Seat {seat}", price=19.99))
        assert isinstance(created, Ticket), created
    tickets = all_tickets(buyer)
    assert [ticket.title for ticket in tickets] == [f"Seat {seat}" for seat in range(TICKETS)], tickets
    wanted = NewOrder(ticket_id=tickets[2].id, price=tickets[2].price)
    order = post_orders.sync(client=buyer, body=wanted, idempotency_key="once")
    assert isinstance(order, Order), order
    payment = post_payments.sync(client=buyer, body=NewPayment(token="tok_visa", order_id=order.id))
    assert isinstance(payment, Payment), payment
    bought = get_orders_id.sync(order.id, client=buyer)
    assert isinstance(bought, Order) and bought.status == "complete", bought
    taken = post_orders.sync(client=signed_in(url, "late@example.com"), body=wanted)
    assert isinstance(taken, Problem) and taken.errors[0].code == "ticket_sold", taken
    held = get_users_me_tickets.sync(client=buyer)
    assert isinstance(held, list) and len(held) == 1, held
    for token, is_valid in ((held[0].token, True), ("no ticket", False)):
        check = get_tickets_verify.sync(client=Client(base_url=url), token=token)
        assert isinstance(check, TicketCheck) and check.valid == is_valid, check
    print(f"bought {tickets[2].title}")


if __name__ == "__main__":
    main(sys.argv[1])
