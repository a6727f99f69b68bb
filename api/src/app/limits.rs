//! Rate limits: how many requests one IP address or one account may send.
//!
//! Requests are counted per fixed window in a table of fixed size, indexed by a keyed hash. So memory does not grow
//! with the number of addresses, and nobody can target another client's slot. In return, clients whose hashes share a
//! slot share its budget. Each service has a separate budget, so that neither many clients behind one address nor one
//! service can use up another's. Loopback is not limited by default, because demos, imports and benchmarks use it. Only
//! guesses are counted there, and requests that a proxy has forwarded.

use std::hash::{BuildHasher, Hash, RandomState};
use std::net::IpAddr;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_ledger::command::Service;
use http::{HeaderMap, HeaderValue};
use tokio::time::Instant;

use crate::wire::error::ApiError;
use crate::wire::headers::{RATE_LIMIT, RATE_LIMIT_POLICY};

/// Number of slots in each table, which takes 512 KiB.
const SLOTS: usize = 1 << 16;

/// The minimum processing time of an address per window, so that a low request limit still allows a few heavy ones.
const PROCESSING_MS_MIN: u32 = 5_000;

/// The address that a connection came from. The server adds it to requests. A request without one is not limited by
/// address.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Peer(pub IpAddr);

impl Peer {
    /// Returns the prefix of the address that belongs to one ISP customer.
    pub fn network(&self) -> [u8; 8] {
        network(self.0)
    }
}

/// The holder of a budget and of a share. Gates, staff and sellers' programs often use the audience's network, so each
/// kind has its own at every address. Anybody can create more of them, so single ones have none.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Client {
    pub network: [u8; 8],
    pub kind: ClientKind,
    /// Whether it works for an organiser whom an operator has approved, and so has [`RateLimits::approved`].
    pub is_approved: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ClientKind {
    Visitor,
    Gate,
    Staff,
    SellerKey,
}

impl From<Peer> for Client {
    fn from(peer: Peer) -> Client {
        Client { network: peer.network(), kind: ClientKind::Visitor, is_approved: false }
    }
}

/// A number of requests in a number of seconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quota {
    pub requests: u32,
    pub window_s: u32,
}

impl Quota {
    /// Returns the quota with the higher rate. Of equal rates, it is the one that allows more requests at once.
    fn higher(self, other: Quota) -> Quota {
        let weight = |one: Quota, two: Quota| (u64::from(one.requests) * u64::from(two.window_s.max(1)), one.requests);
        if weight(self, other) > weight(other, self) { self } else { other }
    }
}

/// The limits of each kind.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RateLimits {
    /// All requests of one address; an IPv6 address counts with its /64.
    pub per_address: Quota,
    /// Writes of one account.
    pub per_account: Quota,
    /// Replaces both of the above for the staff and keys of approved organisers, unless their rate is higher.
    pub approved: Quota,
    /// Sign-ups, sign-ins and requests for emails of one address.
    pub credentials: Quota,
    /// Tokens of anonymous waiting rooms for one address.
    pub room_tokens: Quota,
    /// Wrong passwords for one account from all addresses, and as many emails requested for it.
    pub guesses: Quota,
    /// Tickets and seats that one account sends in bulk.
    pub bulk_rows: Quota,
    /// The mean processing time that an address may use for each request of `per_address`, in milliseconds.
    pub processing_ms_per_request: u32,
    /// All requests of one service, from all addresses. They do not count against an address.
    pub per_service: Quota,
    /// Whether to limit loopback as well.
    pub limit_loopback: bool,
}

impl Default for RateLimits {
    fn default() -> RateLimits {
        RateLimits {
            per_address: Quota { requests: 6_000, window_s: 60 },
            per_account: Quota { requests: 1_200, window_s: 60 },
            approved: Quota { requests: 300_000, window_s: 60 },
            credentials: Quota { requests: 60, window_s: 60 },
            room_tokens: Quota { requests: 300, window_s: 60 },
            guesses: Quota { requests: 30, window_s: 300 },
            bulk_rows: Quota { requests: 100_000, window_s: 60 },
            processing_ms_per_request: 4,
            per_service: Quota { requests: 60_000, window_s: 60 },
            limit_loopback: false,
        }
    }
}

/// What remains of a budget.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Budget {
    name: &'static str,
    counted: &'static str,
    quota: Quota,
    pub left: u32,
    /// Seconds until the budget is full again.
    pub reset_s: u32,
    pub exceeded: bool,
}

impl Budget {
    /// Returns the 429 that names the limit, if it is exceeded.
    pub fn check(&self) -> Result<(), ApiError> {
        if !self.exceeded {
            return Ok(());
        }
        let Quota { requests: max, window_s } = self.quota;
        let error = ApiError::rate_limited(self.reset_s.into()).member("limit", &self.name).member("max", &max);
        Err(error.detail(format!("The limit is {max} {} in {window_s} seconds", self.counted)))
    }

    /// Writes the headers of draft-ietf-httpapi-ratelimit-headers.
    pub fn write(&self, headers: &mut HeaderMap) {
        let policy = format!("\"{}\";q={};w={}", self.name, self.quota.requests, self.quota.window_s);
        let limit = format!("\"{}\";r={};t={}", self.name, self.left, self.reset_s);
        headers.insert(RATE_LIMIT_POLICY, HeaderValue::try_from(policy).expect("names and digits are a header value"));
        headers.insert(RATE_LIMIT, HeaderValue::try_from(limit).expect("names and digits are a header value"));
    }
}

/// One kind of budget: a window number and a count in each slot.
struct Table {
    name: &'static str,
    /// The unit of the quota, for messages.
    counted: &'static str,
    quota: Quota,
    slots: Box<[AtomicU64]>,
}

fn empty_slots() -> Box<[AtomicU64]> {
    (0..SLOTS).map(|_| AtomicU64::new(0)).collect()
}

impl Table {
    fn new(name: &'static str, counted: &'static str, quota: Quota) -> Table {
        let quota = Quota { requests: quota.requests, window_s: quota.window_s.max(1) };
        Table { name, counted, quota, slots: empty_slots() }
    }

    /// Takes `amount` from the budget of `hash` at `now_s`, seconds since any fixed start. The budget is exceeded if
    /// nothing was left before, so an amount of 0 only checks it.
    fn take(&self, hash: u64, amount: u32, now_s: u64) -> Budget {
        let window = now_s / u64::from(self.quota.window_s) + 1;
        let slot = &self.slots[hash as usize % SLOTS];
        let count_in = |value: u64| if value >> 32 == window { value as u32 } else { 0 };
        let next = |value| Some(window << 32 | u64::from(count_in(value).saturating_add(amount)));
        let before = slot.try_update(Ordering::Relaxed, Ordering::Relaxed, next).map_or(0, count_in);
        Budget {
            name: self.name,
            counted: self.counted,
            quota: self.quota,
            left: self.quota.requests.saturating_sub(before.saturating_add(amount)),
            reset_s: self.quota.window_s - (now_s % u64::from(self.quota.window_s)) as u32,
            exceeded: before >= self.quota.requests,
        }
    }
}

/// The budgets that an operator's approval raises.
struct Tier {
    per_address: Table,
    per_account: Table,
    processing: Table,
}

impl Tier {
    fn new(per_address: Quota, per_account: Quota, processing_ms_per_request: u32) -> Tier {
        let processing_ms = per_address.requests.saturating_mul(processing_ms_per_request);
        let processing = Quota { requests: processing_ms.max(PROCESSING_MS_MIN), ..per_address };
        Tier {
            per_address: Table::new("address", "requests from one address", per_address),
            per_account: Table::new("account", "writes of one account", per_account),
            processing: Table::new("processing", "milliseconds of processing for one address", processing),
        }
    }
}

/// Counts requests.
pub struct Limiter {
    started: Instant,
    keys: RandomState,
    limit_loopback: bool,
    usual: Tier,
    approved: Tier,
    credentials: Table,
    room_tokens: Table,
    guesses: Table,
    /// The whole hash of the last wrong code in each slot, so that a new code is never mistaken for a repeated one.
    wrong_codes: Box<[AtomicU64]>,
    bulk_rows: Table,
    emails: Table,
    per_service: Table,
}

impl Limiter {
    pub fn new(limits: RateLimits) -> Limiter {
        let raised = |usual: Quota| usual.higher(limits.approved);
        Limiter {
            started: Instant::now(),
            keys: RandomState::new(),
            limit_loopback: limits.limit_loopback,
            usual: Tier::new(limits.per_address, limits.per_account, limits.processing_ms_per_request),
            approved: Tier::new(
                raised(limits.per_address),
                raised(limits.per_account),
                limits.processing_ms_per_request,
            ),
            credentials: Table::new(
                "credentials",
                "sign-ins, sign-ups and guests from one address",
                limits.credentials,
            ),
            room_tokens: Table::new("room_tokens", "places in waiting rooms for one address", limits.room_tokens),
            guesses: Table::new("guesses", "attempts for one account", limits.guesses),
            wrong_codes: empty_slots(),
            bulk_rows: Table::new("bulk", "tickets and seats sent in bulk by one account", limits.bulk_rows),
            // The cluster sets its size.
            emails: Table::new(
                "emails",
                "requests for emails from one address",
                Quota { requests: u32::MAX, window_s: 3_600 },
            ),
            per_service: Table::new("service", "requests of one service", limits.per_service),
        }
    }

    /// Returns whether requests from this address are limited at all.
    pub fn applies_to(&self, peer: Option<Peer>) -> bool {
        peer.is_some_and(|peer| self.limit_loopback || !peer.0.to_canonical().is_loopback())
    }

    /// Counts a request of an address.
    pub fn address(&self, client: impl Into<Client>) -> Budget {
        let client = client.into();
        self.tier(client).per_address.take(self.keys.hash_one(client), 1, self.now_s())
    }

    /// Counts a sign-up or sign-in of an address.
    pub fn credentials(&self, peer: Peer) -> Budget {
        self.credentials.take(self.keys.hash_one(network(peer.0)), 1, self.now_s())
    }

    /// Counts a token of an anonymous waiting room.
    pub fn room_tokens(&self, peer: Peer) -> Budget {
        self.room_tokens.take(self.keys.hash_one(network(peer.0)), 1, self.now_s())
    }

    /// Counts a write of an account.
    pub fn account(&self, client: Client, user: holdfast_ledger::id::UserId) -> Budget {
        self.tier(client).per_account.take(self.keys.hash_one(user), 1, self.now_s())
    }

    /// Counts a request of a service.
    pub fn service(&self, service: Service) -> Budget {
        self.per_service.take(self.keys.hash_one(service as u8), 1, self.now_s())
    }

    /// Counts attempts at an account's password.
    pub fn guesses(&self, guesser: impl Hash, attempts: u32) -> Budget {
        self.guesses.take(self.keys.hash_one(guesser), attempts, self.now_s())
    }

    /// Counts a wrong code of a price, unless the address has tried it in this window. `None` only checks the budget.
    pub fn price_codes(&self, peer: Peer, wrong: Option<impl Hash>) -> Budget {
        let window = self.now_s() / u64::from(self.guesses.quota.window_s);
        let hash = wrong.map(|code| self.keys.hash_one((peer.network(), window, code)));
        let is_new =
            hash.is_some_and(|hash| self.wrong_codes[hash as usize % SLOTS].swap(hash, Ordering::Relaxed) != hash);
        self.guesses(("price code", peer.network()), u32::from(is_new))
    }

    /// Counts the tickets or seats of a bulk request.
    pub fn bulk_rows(&self, user: holdfast_ledger::id::UserId, rows: usize) -> Budget {
        self.bulk_rows.take(self.keys.hash_one(user), u32::try_from(rows).unwrap_or(u32::MAX), self.now_s())
    }

    /// Counts the time that a request of an address has taken to process.
    pub fn processing(&self, client: impl Into<Client>, cost_ms: u32) -> Budget {
        let client = client.into();
        self.tier(client).processing.take(self.keys.hash_one(client), cost_ms, self.now_s())
    }

    /// Returns the milliseconds of processing that an address has in a window.
    pub fn processing_quota(&self) -> Quota {
        self.usual.processing.quota
    }

    /// Counts a request for an email, of which an address has `max` in an hour.
    pub fn emails(&self, peer: Peer, max: u32) -> Budget {
        let budget = self.emails.take(self.keys.hash_one(network(peer.0)), 1, self.now_s());
        let (used, quota) = (budget.quota.requests - budget.left, Quota { requests: max, ..budget.quota });
        Budget { quota, left: max.saturating_sub(used), exceeded: used > max, ..budget }
    }

    fn tier(&self, client: Client) -> &Tier {
        if client.is_approved { &self.approved } else { &self.usual }
    }

    fn now_s(&self) -> u64 {
        self.started.elapsed().as_secs()
    }
}

/// Returns the prefix of an address that belongs to one ISP customer.
fn network(address: IpAddr) -> [u8; 8] {
    match address.to_canonical() {
        IpAddr::V4(v4) => u64::from(v4.to_bits()).to_be_bytes(),
        IpAddr::V6(v6) => ((v6.to_bits() >> 64) as u64).to_be_bytes(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_budget_is_used_up_and_refills() {
        let table = Table::new("t", "things", Quota { requests: 2, window_s: 10 });
        assert_eq!((table.take(5, 1, 3).left, table.take(5, 1, 4).exceeded), (1, false));
        let over = table.take(5, 1, 9);
        assert!(over.exceeded && over.left == 0 && over.reset_s == 1);
        assert!(!table.take(6, 1, 9).exceeded, "another slot has its own budget");
        assert!(!table.take(5, 1, 10).exceeded, "the next window starts anew");
    }

    #[test]
    fn processing_time_is_a_budget_of_each_address() {
        let per_address = Quota { requests: 6_000, window_s: 3_600 };
        let limiter = Limiter::new(RateLimits { per_address, ..RateLimits::default() });
        let peer = Peer("10.0.0.1".parse().unwrap());
        assert_eq!(limiter.processing(peer, 23_999).left, 1);
        assert!(limiter.processing(peer, 0).check().is_ok() && limiter.processing(peer, 500).check().is_ok());
        assert_eq!(limiter.processing(peer, 0).check().unwrap_err().first().code, "rate_limited");
    }

    #[test]
    fn loopback_is_limited_only_when_asked() {
        let peer = |text: &str| Some(Peer(text.parse().unwrap()));
        let limiter = Limiter::new(RateLimits::default());
        assert!(!limiter.applies_to(peer("127.0.0.1")) && !limiter.applies_to(peer("::ffff:127.0.0.1")));
        assert!(limiter.applies_to(peer("10.0.0.1")) && !limiter.applies_to(None));
        assert_eq!(network("2001:db8::1".parse().unwrap()), network("2001:db8::2".parse().unwrap()));
    }
}
