//! "Hold and confirm" in PostgreSQL, with one statement for each step.
//!
//! Each step does what Holdfast has to do for it. It returns the first result for a repeated idempotency key, stores its
//! own key, and adds an event about the order and one about its ticket to an outbox. Indexes find an order by its buyer,
//! and an open hold by its deadline. The stock is that of [standing tickets](super::hall).

use sqlx_core::error::Error;
use sqlx_core::query::query;
use sqlx_postgres::{PgConnection, PgRow, Postgres};

use super::hall::COUNTERS;
use super::sql::Statement;
use crate::work::PRICE;

/// Makes the tables.
pub const SCHEMA: [&str; 5] = [
    "CREATE TABLE holds (
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, counter bigint NOT NULL, buyer bigint NOT NULL,
        price bigint NOT NULL, expires_at timestamptz NOT NULL, confirmed boolean NOT NULL DEFAULT false
    )",
    "CREATE INDEX holds_by_buyer ON holds (buyer)",
    "CREATE INDEX holds_by_deadline ON holds (expires_at) WHERE NOT confirmed",
    r#"CREATE TABLE requests (key text COLLATE "C" PRIMARY KEY, hold bigint NOT NULL)"#,
    "CREATE TABLE events (
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, kind text NOT NULL, hold bigint NOT NULL,
        buyer bigint NOT NULL, price bigint NOT NULL, at timestamptz NOT NULL DEFAULT now()
    )",
];

/// Holds one ticket. Returns a row with the order's id, or none if nothing is left.
pub async fn hold(connection: &mut PgConnection, show: i64, buyer: i64, key: &str) -> Result<Option<PgRow>, Error> {
    const SQL: &str = "WITH earlier AS (
            SELECT hold FROM requests WHERE key = $4
        ), taken AS (
            UPDATE counters SET free = free - 1
            WHERE id = $1 AND price <= $3 AND free > 0 AND NOT EXISTS (SELECT FROM earlier) RETURNING id, price
        ), held AS (
            INSERT INTO holds (counter, buyer, price, expires_at)
            SELECT id, $2, price, now() + interval '15 minutes' FROM taken RETURNING id, buyer, price
        ), remembered AS (
            INSERT INTO requests (key, hold) SELECT $4, id FROM held
        ), emitted AS (
            INSERT INTO events (kind, hold, buyer, price)
            SELECT kind, id, buyer, price FROM held, (VALUES ('order:created'), ('ticket:updated')) AS kinds (kind)
        )
        SELECT id FROM held UNION ALL SELECT hold FROM earlier";
    for attempt in 0..COUNTERS {
        let statement = query::<Postgres>(SQL).bind(show + (buyer + attempt) % COUNTERS).bind(buyer).bind(PRICE);
        if let Some(order) = statement.bind(key).fetch_optional(&mut *connection).await? {
            return Ok(Some(order));
        }
    }
    Ok(None)
}

/// Confirms a hold. One row with the order's id, or none if the hold is over.
pub fn confirm(order: i64, key: String) -> Statement {
    const SQL: &str = "WITH earlier AS (
            SELECT hold FROM requests WHERE key = $2
        ), confirmed AS (
            UPDATE holds SET confirmed = true
            WHERE id = $1 AND NOT confirmed AND expires_at > now() AND NOT EXISTS (SELECT FROM earlier)
            RETURNING id, buyer, price
        ), remembered AS (
            INSERT INTO requests (key, hold) SELECT $2, id FROM confirmed
        ), emitted AS (
            INSERT INTO events (kind, hold, buyer, price)
            SELECT kind, id, buyer, price FROM confirmed, (VALUES ('order:completed'), ('ticket:updated')) AS kinds (kind)
        )
        SELECT id FROM confirmed UNION ALL SELECT hold FROM earlier";
    query::<Postgres>(SQL).bind(order).bind(key)
}
