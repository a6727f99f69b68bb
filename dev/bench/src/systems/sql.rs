//! The statements of the rival: one for each request, so that each is one transaction and one round trip. The driver
//! prepares each once a connection.
//!
//! Here PostgreSQL is spared what a shop would need on top: foreign keys, sessions, events, and a record of each change.
//! [`holds`](super::holds) has the work that is equal on both sides.

use sqlx_core::query::{Query, query};
use sqlx_postgres::{PgArguments, Postgres};

use crate::work::{PAGE_TICKETS, PRICE};

/// Makes the tables.
pub const SCHEMA: [&str; 6] = [
    "CREATE TABLE tickets (
        id bigint PRIMARY KEY, title text NOT NULL, price bigint NOT NULL,
        holder bigint, held_until timestamptz, sold boolean NOT NULL DEFAULT false
    ) WITH (fillfactor = 70)",
    "CREATE TABLE orders (
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, ticket bigint NOT NULL, buyer bigint NOT NULL,
        price bigint NOT NULL, expires_at timestamptz NOT NULL, paid boolean NOT NULL DEFAULT false
    ) WITH (fillfactor = 70)",
    "CREATE TABLE payments (
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, order_id bigint NOT NULL, token text NOT NULL,
        amount bigint NOT NULL
    )",
    "CREATE TABLE counters (id bigint PRIMARY KEY, price bigint NOT NULL, free bigint NOT NULL) WITH (fillfactor = 10)",
    "CREATE TABLE runs (
        id bigint PRIMARY KEY, show bigint NOT NULL, rank bigint NOT NULL, price bigint NOT NULL,
        first_free bigint NOT NULL, free bigint NOT NULL, has_pair boolean NOT NULL DEFAULT true
    ) WITH (fillfactor = 20)",
    "CREATE INDEX runs_with_pair ON runs (show, rank) WHERE has_pair",
];

pub type Statement = Query<'static, Postgres, PgArguments>;

/// Puts tickets on sale.
pub fn put_on_sale(first: i64, count: i64) -> Statement {
    const SQL: &str = "INSERT INTO tickets (id, title, price)
        SELECT id, 'Bench', $3 FROM generate_series($1::bigint, $1::bigint + $2::bigint - 1) AS id";
    query::<Postgres>(SQL).bind(first).bind(count).bind(PRICE)
}

/// Locks a ticket at its price if nobody holds it. One row with the order's id, or none.
pub fn lock(ticket: i64, buyer: i64) -> Statement {
    const SQL: &str = "WITH held AS (
            UPDATE tickets SET holder = $2, held_until = now() + interval '15 minutes'
            WHERE id = $1 AND price = $3 AND NOT sold AND (held_until IS NULL OR held_until < now())
            RETURNING id, price, held_until
        )
        INSERT INTO orders (ticket, buyer, price, expires_at) SELECT id, $2, price, held_until FROM held
        RETURNING id";
    query::<Postgres>(SQL).bind(ticket).bind(buyer).bind(PRICE)
}

/// Pays for an order. One row with the payment's id, or none if the lock is over.
pub fn pay(order: i64, token: String) -> Statement {
    const SQL: &str = "WITH bought AS (
            UPDATE orders SET paid = true WHERE id = $1 AND NOT paid AND expires_at > now() RETURNING id, ticket, price
        ), handed_over AS (
            UPDATE tickets SET sold = true FROM bought WHERE tickets.id = bought.ticket
        )
        INSERT INTO payments (order_id, token, amount) SELECT id, $2, price FROM bought RETURNING id";
    query::<Postgres>(SQL).bind(order).bind(token)
}

/// Reads one ticket: title, price, and whether it is taken.
pub fn ticket(ticket: i64) -> Statement {
    const SQL: &str = "SELECT id, title, price, sold OR coalesce(held_until > now(), false) FROM tickets WHERE id = $1";
    query::<Postgres>(SQL).bind(ticket)
}

/// Reads the newest tickets that can be bought.
pub fn page() -> Statement {
    const SQL: &str = "SELECT id, title, price, false FROM tickets
        WHERE NOT sold AND (held_until IS NULL OR held_until < now()) ORDER BY id DESC LIMIT $1";
    query::<Postgres>(SQL).bind(PAGE_TICKETS as i64)
}

/// Counts the orders, and the holds that are confirmed.
pub fn orders() -> Statement {
    query("SELECT (SELECT count(*) FROM orders) + (SELECT count(*) FROM holds WHERE confirmed)")
}

/// Counts the standbys that follow the server and that a commit may wait for.
pub fn standbys() -> Statement {
    query(
        "SELECT count(DISTINCT application_name) FROM pg_stat_replication
        WHERE state = 'streaming' AND sync_state = 'quorum'",
    )
}
