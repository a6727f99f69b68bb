//! One connection of `holdfast bench lock`, with one request in flight.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use bytes::Bytes;
use hdrhistogram::Histogram;
use holdfast_ledger::limits::LOCKS_PER_USER_MAX;
use holdfast_measure::http::{Sender, exchange};
use hyper::header::{HeaderName, HeaderValue};
use hyper::{Method, StatusCode, Uri};

use super::http::{Target, created_id, error_code};
use crate::client::Account;
use crate::failure::Failure;

/// Reconnections in a row before a connection gives up.
const RECONNECTS_MAX: u32 = 100;
const RECONNECT_PAUSE: Duration = Duration::from_millis(50);
/// The highest latency of the histogram, in microseconds.
const LATENCY_US_MAX: u64 = 60_000_000;

/// Figures of one connection, or of all.
pub struct Measured {
    /// Of locks that were granted, microseconds.
    pub latencies_us: Histogram<u64>,
    /// Everything else, by code.
    pub errors: BTreeMap<String, u64>,
}

impl Measured {
    pub fn new() -> Measured {
        let latencies_us = Histogram::new_with_max(LATENCY_US_MAX, 3).expect("the bounds are valid");
        Measured { latencies_us, errors: BTreeMap::new() }
    }

    pub fn add(&mut self, other: Measured) {
        self.latencies_us.add(other.latencies_us).expect("both have the same bounds");
        for (code, count) in other.errors {
            *self.errors.entry(code).or_default() += count;
        }
    }
}

/// A connection with its users and its tickets.
pub struct Connection {
    target: Target,
    /// One for each user; each locks a share of the tickets.
    sessions: Vec<HeaderValue>,
    tickets: Vec<String>,
    recycle: bool,
    idempotency_keys: bool,
}

impl Connection {
    pub fn new(
        target: Target,
        users: &[Account],
        tickets: &[String],
        recycle: bool,
        idempotency_keys: bool,
    ) -> Result<Connection, Failure> {
        let sessions = users.iter().map(session_of).collect::<Result<_, _>>()?;
        Ok(Connection { target, sessions, tickets: tickets.to_vec(), recycle, idempotency_keys })
    }

    /// Locks ticket after ticket until `until`. The flag is true if there were not enough tickets.
    pub async fn run(self, until: Instant) -> (Measured, bool) {
        let mut measured = Measured::new();
        let mut sender = None;
        let mut reconnects = 0;
        let mut turn = 0;
        while Instant::now() < until {
            if turn >= self.tickets.len() && !self.recycle {
                return (measured, true);
            }
            let Some(open) = &mut sender else {
                match self.target.connect().await {
                    Ok(open) => sender = Some(open),
                    Err(_) if reconnects < RECONNECTS_MAX => {
                        reconnects += 1;
                        *measured.errors.entry("no connection".into()).or_default() += 1;
                        tokio::time::sleep(RECONNECT_PAUSE).await;
                    }
                    Err(_) => return (measured, false),
                }
                continue;
            };
            match self.turn(open, turn, &mut measured).await {
                Ok(()) => reconnects = 0,
                Err(_) => {
                    *measured.errors.entry("connection lost".into()).or_default() += 1;
                    sender = None;
                }
            }
            turn += 1;
        }
        (measured, false)
    }

    /// Places one lock and measures it. Cancels it if tickets are used again.
    async fn turn(&self, sender: &mut Sender, turn: usize, measured: &mut Measured) -> Result<(), hyper::Error> {
        let position = turn % self.tickets.len();
        let (ticket, session) = (&self.tickets[position], &self.sessions[position / LOCKS_PER_USER_MAX as usize]);
        let body = Bytes::from(format!("{{\"ticketId\":\"{ticket}\"}}"));
        let mut request = self.target.request(Method::POST, Uri::from_static("/api/orders"), session, body);
        if self.idempotency_keys {
            let key = HeaderValue::try_from(format!("\"{ticket}-{turn}\"")).expect("hex digits make a header");
            request.headers_mut().insert(HeaderName::from_static("idempotency-key"), key);
        }
        let asked = Instant::now();
        let response = exchange(sender, request).await?;
        if response.status != StatusCode::CREATED {
            *measured.errors.entry(format!("{} {}", response.status.as_u16(), error_code(&response))).or_default() += 1;
            return Ok(());
        }
        measured.latencies_us.saturating_record(asked.elapsed().as_micros() as u64);
        if self.recycle
            && let Some(order) = created_id(&response)
            && let Ok(uri) = Uri::try_from(format!("/api/orders/{order}"))
        {
            let response = exchange(sender, self.target.request(Method::DELETE, uri, session, Bytes::new())).await?;
            if response.status != StatusCode::NO_CONTENT {
                let why = format!("cancel: {} {}", response.status.as_u16(), error_code(&response));
                *measured.errors.entry(why).or_default() += 1;
            }
        }
        Ok(())
    }
}

/// Returns an account's session, as a `Cookie` header.
pub fn session_of(account: &Account) -> Result<HeaderValue, Failure> {
    HeaderValue::from_str(&account.cookie()).map_err(|_| Failure::failed("session: not a header"))
}
