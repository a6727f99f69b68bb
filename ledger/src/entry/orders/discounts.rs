//! Applies the code of a discount to an order, and counts its uses. Since version 10 of the cluster.
//!
//! A discount only lowers the price that a line locks. So refunds, resales, tax, fees and payouts need no rule for it. A
//! use belongs to the ticket, and comes back when that leaves its buyer.
//!
//! Since version 11, a ticket that would also be free at the standard price gets that one, and so uses up no early bird.
//!
//! Stories: "a discount lowers the locked price", "a use of a code follows its ticket", "a late payment takes its code
//! again", "the box office takes a code", "a free pass uses up no early bird".

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::card_amounts::{self, NotChargeable};
use crate::entities::{CodeId, DiscountCode, LineDiscount, Order, Ticket};
use crate::entry::{Entry, Stop};
use crate::id::{CategoryId, ShowId};
use crate::money::Currency;
use crate::outcome::{DiscountRefusal, Refusal};
use crate::query::{self, KnownCode};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The price of a line of an order that is not locked yet.
pub(crate) struct Quote {
    /// `None` for a loose ticket and for a resale.
    category: Option<CategoryId>,
    price_name: Option<String>,
    pub price_minor: u64,
    pub discount: Option<LineDiscount>,
    /// The title at the standard price, if the discount has made that price replace a step.
    pub standard_title: Option<String>,
}

impl Quote {
    pub fn new(category: Option<CategoryId>, price_name: Option<String>, price_minor: u64) -> Quote {
        Quote { category, price_name, price_minor, discount: None, standard_title: None }
    }
}

/// Checks that a buyer can be charged what a discount leaves of an order.
pub(crate) fn check_chargeable(quotes: &[Quote], currency: Currency) -> Result<(), Refusal> {
    let total_minor = quotes.iter().map(|quote| quote.price_minor).sum();
    if total_minor == 0 || quotes.iter().all(|quote| quote.discount.is_none()) {
        return Ok(());
    }
    match card_amounts::check(currency, total_minor) {
        Err(NotChargeable::BelowMinimum(currency, minimum_minor)) => {
            Err(DiscountRefusal::TotalTooSmall { minimum_minor, currency }.into())
        }
        _ => Ok(()),
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns the quote of one ticket at a price that its category has.
    pub fn quote(&mut self, category: CategoryId, price_name: Option<String>) -> Result<Quote, StoreError> {
        let price_minor = self.category_required(category)?.price_of(price_name.as_deref());
        Ok(Quote::new(Some(category), price_name, price_minor.unwrap_or_default()))
    }

    /// Returns the code of a discount for this show.
    pub fn known_code(&mut self, show: ShowId, code: &str) -> Result<Option<KnownCode>, StoreError> {
        let show = self.show_required(show)?.clone();
        query::known_code(self.state, &show, code)
    }

    /// Lowers the quotes that a code is for, the dearest first, as far as its limit allows. It writes nothing.
    pub fn apply_code(&mut self, code: Option<&str>, quotes: &mut [Quote]) -> Result<(), Stop> {
        let Some(code) = code.filter(|_| self.has(Feature::Discounts)) else { return Ok(()) };
        let mut dearest_first: Vec<&mut Quote> = quotes.iter_mut().collect();
        dearest_first.sort_by_key(|quote| Reverse(quote.price_minor));
        let mut codes: BTreeMap<ShowId, Option<KnownCode>> = BTreeMap::new();
        let mut used: BTreeMap<CodeId, u32> = BTreeMap::new();
        for quote in dearest_first {
            let Some(category) = quote.category else { continue };
            let show = self.category_required(category)?.show;
            if let std::collections::btree_map::Entry::Vacant(vacant) = codes.entry(show) {
                vacant.insert(self.known_code(show, code)?);
            }
            let Some(KnownCode { id, discount, taken }) = &codes[&show] else { continue };
            let currency = self.show_required(show)?.currency;
            let lowered = discount.lowered(self.category_required(category)?, quote.price_name.as_deref(), currency);
            let Some(lowered_minor) = lowered else { continue };
            discount.check(*taken, self.now_ms()).map_err(Refusal::from)?;
            let uses = used.entry(*id).or_default();
            if discount.left(*taken + *uses) != Some(0) {
                *uses += 1;
                let is_always_free = discount.lowered(self.category_required(category)?, None, currency) == Some(0);
                if is_always_free
                    && self.has(Feature::FreePasses)
                    && let Some((title, standard_minor)) = self.terms(category, None)?
                {
                    (quote.standard_title, quote.price_minor) = (Some(title), standard_minor);
                }
                let price_before_minor = std::mem::replace(&mut quote.price_minor, lowered_minor);
                quote.discount = Some(LineDiscount { code: *id, name: discount.name.clone(), price_before_minor });
            }
        }
        Ok(())
    }

    /// Returns whether the limits of an expired order's codes allow its sale. `tickets` has one ticket for each line.
    pub(super) fn codes_allow(&mut self, order: &Order, tickets: &[Ticket]) -> Result<bool, StoreError> {
        let mut wanted: BTreeMap<_, u32> = BTreeMap::new();
        for (at, ticket) in tickets.iter().enumerate() {
            if let Some(discount) = order.discount_at(at) {
                *wanted.entry((ticket.seller, discount.code)).or_default() += 1;
            }
        }
        for ((organiser, id), quantity) in wanted {
            let KnownCode { discount, taken, .. } = self.state.code_required(organiser, id)?;
            if discount.left(taken).is_some_and(|left| left < quantity) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Changes the number of tickets that have a code.
    pub fn count_use(&mut self, id: CodeId, count: impl FnOnce(&mut u32)) -> Result<(), StoreError> {
        let key = keys::discount_code(id);
        let mut code: DiscountCode = self.state.row_required(Table::DiscountCodes, &key)?;
        count(&mut code.taken);
        self.state.put(Table::DiscountCodes, &key, &code)
    }
}
