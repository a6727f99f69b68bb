//! The keys of the takings: running totals of sales and refunds, so that a statement's sums are exact at any size.
//!
//! Each sale and each refund is counted in five scopes. A key is the scope's number, its ids and time, and the
//! currency. Parts that a scope lacks are zero.

use crate::entities::Sale;
use crate::id::{ID_BYTES, ShowId, UserId};
use crate::money::Currency;
use crate::storage::keys;

const HOUR_MS: u64 = 60 * 60 * 1_000;
const DAY_MS: u64 = 24 * HOUR_MS;
/// Midnight is at the start of a quarter of an hour in every time zone.
const QUARTER_MS: u64 = HOUR_MS / 4;

const TIME_AT: usize = 1 + 2 * ID_BYTES;
const CURRENCY_AT: usize = TIME_AT + 8;

/// A key of `Takings`.
pub(crate) type TakingsKey = [u8; CURRENCY_AT + 3];

/// Whose sales a row counts. Tickets without a show have the id 0.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Scope {
    Seller(UserId),
    Show(UserId, ShowId),
    /// By the hour.
    ShowOverTime(UserId, ShowId),
    /// All sellers, by the quarter of an hour.
    Shop,
    /// By the day in UTC.
    SellerOverTime(UserId),
}

impl Scope {
    /// Returns the scopes in which a sale is counted.
    pub fn all_of(seller: UserId, sale: &Sale) -> [Scope; 5] {
        let show = sale.show.unwrap_or_default();
        [
            Scope::Seller(seller),
            Scope::Show(seller, show),
            Scope::ShowOverTime(seller, show),
            Scope::Shop,
            Scope::SellerOverTime(seller),
        ]
    }

    /// Returns the beginning of the scope's keys.
    pub fn prefix(self) -> Vec<u8> {
        let (number, seller, show) = match self {
            Scope::Seller(seller) => (0, seller, ShowId::default()),
            Scope::Show(seller, show) => (1, seller, show),
            Scope::ShowOverTime(seller, show) => (2, seller, show),
            Scope::Shop => (3, UserId::default(), ShowId::default()),
            Scope::SellerOverTime(seller) => (4, seller, ShowId::default()),
        };
        [&[number][..], &keys::pair(seller.0, show.0)].concat()
    }

    /// Returns the beginning of the keys of the bucket that contains `time_ms`.
    pub fn bucket(self, time_ms: u64) -> Vec<u8> {
        let from_ms = match self {
            Scope::Seller(_) | Scope::Show(..) => 0,
            Scope::ShowOverTime(..) => time_ms - time_ms % HOUR_MS,
            Scope::Shop => time_ms - time_ms % QUARTER_MS,
            Scope::SellerOverTime(_) => time_ms - time_ms % DAY_MS,
        };
        [&self.prefix()[..], &from_ms.to_be_bytes()].concat()
    }

    pub fn key(self, time_ms: u64, currency: Currency) -> TakingsKey {
        let key = [&self.bucket(time_ms)[..], currency.code().as_bytes()].concat();
        key.try_into().expect("a key has a fixed width")
    }
}

/// Returns the show, the start of the bucket and the currency in a key.
pub(crate) fn key_parts(key: &[u8]) -> Option<(Option<ShowId>, u64, Currency)> {
    let show = Some(ShowId(keys::id_at(key, 1 + ID_BYTES)?)).filter(|show| *show != ShowId::default());
    let currency = std::str::from_utf8(key.get(CURRENCY_AT..)?).ok()?.parse().ok()?;
    Some((show, keys::time_ms(key.get(TIME_AT..)?)?, currency))
}
