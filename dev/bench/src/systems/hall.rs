//! Best available in PostgreSQL, with one statement for each order. Buyers do not queue for one row lock, which is held
//! until the commit is durable.
//!
//! - **Standing tickets** are counted in many counters, and a buyer starts at their own. That is less work than
//!   `FOR UPDATE SKIP LOCKED` on one row for each ticket, which also changes an index.
//! - **Adjacent seats** come from a table of the runs of free seats. A partial index has the runs that still fit a pair,
//!   so a full row of seats costs nothing. A buyer takes the best run that is not locked (`FOR UPDATE SKIP LOCKED`), and
//!   shortens it. That changes no indexed column until the run is used up, so it is a heap-only update.
//!
//! PostgreSQL is spared the limit per buyer, the choice of the row's middle, and the release of expired locks.

use std::time::Duration;

use sqlx_core::error::Error;
use sqlx_core::query::query;
use sqlx_postgres::{PgConnection, PgRow, Postgres};

use super::sql::Statement;
use crate::work::{PRICE, ROW_SEATS, Work};

/// The counters of one show, so many that a buyer rarely waits for another.
pub const COUNTERS: i64 = 128;
/// Attempts of an order that finds every free run locked, and the backoff between them.
const SEATED_ATTEMPTS_MAX: i64 = 30_000;
const SEATED_BACKOFF: Duration = Duration::from_millis(1);

/// Returns the statements that prepare a show with `count` tickets. Its seats are the tickets from the id `show` on.
pub fn prepare(work: Work, show: i64, count: i64) -> Vec<Statement> {
    const STANDING: &str = "INSERT INTO counters (id, price, free)
        SELECT $1 + n, $3, ($2 + n) / $4 FROM generate_series(0, $4::bigint - 1) AS n";
    const SEATED: &str = "INSERT INTO runs (id, show, rank, price, first_free, free)
        SELECT $1 + n, $1, n, $3, $1 + n, $4 FROM generate_series(0, $2::bigint - 1, $4::bigint) AS n";
    let insert = |sql, size: i64| query::<Postgres>(sql).bind(show).bind(count).bind(PRICE).bind(size);
    match work {
        Work::Hold | Work::Standing => vec![insert(STANDING, COUNTERS), query("ANALYZE counters")],
        Work::Adjacent => vec![insert(SEATED, ROW_SEATS as i64), query("ANALYZE runs, tickets")],
        _ => Vec::new(),
    }
}

/// Locks two adjacent seats or one standing ticket. Returns a row with the order's id, or none if nothing is left.
pub async fn lock(connection: &mut PgConnection, seated: bool, show: i64, buyer: i64) -> Result<Option<PgRow>, Error> {
    for attempt in 0..if seated { SEATED_ATTEMPTS_MAX } else { COUNTERS } {
        let statement =
            if seated { adjacent(show, buyer) } else { standing(show + (buyer + attempt) % COUNTERS, buyer) };
        if let Some(order) = statement.fetch_optional(&mut *connection).await? {
            return Ok(Some(order));
        }
        if seated {
            tokio::time::sleep(SEATED_BACKOFF).await;
        }
    }
    Ok(None)
}

fn standing(counter: i64, buyer: i64) -> Statement {
    const SQL: &str = "WITH taken AS (
            UPDATE counters SET free = free - 1 WHERE id = $1 AND price <= $3 AND free > 0 RETURNING id, price
        )
        INSERT INTO orders (ticket, buyer, price, expires_at)
        SELECT id, $2, price, now() + interval '15 minutes' FROM taken RETURNING id";
    query::<Postgres>(SQL).bind(counter).bind(buyer).bind(PRICE)
}

fn adjacent(show: i64, buyer: i64) -> Statement {
    const SQL: &str = "WITH taken AS (
            UPDATE runs SET first_free = first_free + 2, free = free - 2, has_pair = free >= 4
            WHERE id = (
                SELECT id FROM runs WHERE show = $1 AND has_pair AND price <= $3
                ORDER BY rank LIMIT 1 FOR UPDATE SKIP LOCKED
            )
            RETURNING first_free - 2 AS seat, price
        ), held AS (
            UPDATE tickets SET holder = $2, held_until = now() + interval '15 minutes'
            FROM taken WHERE tickets.id IN (taken.seat, taken.seat + 1)
        )
        INSERT INTO orders (ticket, buyer, price, expires_at)
        SELECT seat, $2, 2 * price, now() + interval '15 minutes' FROM taken RETURNING id";
    query::<Postgres>(SQL).bind(show).bind(buyer).bind(PRICE)
}
