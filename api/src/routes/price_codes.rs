//! The codes of prices and discounts: what a reader may see of a category, and the limit on wrong codes.

use std::borrow::Cow;
use std::hash::Hash;

use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Command, Party};
use holdfast_ledger::compat::{OrderItems, OrderRequest};
use holdfast_ledger::entities::{Category, CategoryPrice, Discount, Permission, PriceAccess, Show, TaxRate};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::limits::PRICE_CODE_CHARS_MAX;
use holdfast_ledger::query::{self, KnownCode};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::entry::EntryView;
use holdfast_model::prices::{CurrentPriceView, NamedPriceView};
use holdfast_model::shows::CategoryView;
use holdfast_raft::node::Consistency;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::limits::Peer;
use crate::app::{App, Ledger};
use crate::extract::Limited;
use crate::extract::session::Caller;
use crate::routes::door::entry_window::zone_of;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw};

#[derive(Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct CodeQuery {
    /// Also returns the prices and categories that have this code, or its discount. Wrong codes are limited by address,
    /// unless the caller may list the organiser's codes.
    pub code: Option<String>,
}

impl CodeQuery {
    /// Returns the code, after it was counted against the address if it is wrong.
    pub async fn checked(
        &self,
        app: &App,
        caller: Option<&Caller>,
        limited: Limited,
        show: ShowId,
    ) -> Result<Option<&str>, ApiError> {
        let Some(code) = self.code.as_deref().map(str::trim).filter(|code| !code.is_empty()) else { return Ok(None) };
        count_guess(app, caller, limited, code, &[], |_| Ok(vec![show])).await?;
        Ok(Some(code).filter(|code| code.chars().count() <= PRICE_CODE_CHARS_MAX))
    }
}

/// Reads the member `code` of a body. A blank code is none.
pub fn read_code(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<String> {
    let code = errors.optional(raw, fields::text, "code", "Must be a string")?;
    errors.check_length(code.trim(), "code", PRICE_CODE_CHARS_MAX);
    Some(code.trim().to_string()).filter(|code| !code.is_empty())
}

/// Counts the code of an order against the address if it is wrong.
pub async fn check_order(app: &App, caller: &Caller, limited: Limited, command: &Command) -> Result<(), ApiError> {
    let Some(OrderRequest { code: Some(code), items, .. }) = OrderRequest::of(command) else { return Ok(()) };
    let parties: &[Party] = match &items {
        OrderItems::Parties(parties) | OrderItems::Mixed(_, parties) => parties,
        OrderItems::Seats(_) => &[],
    };
    count_guess(app, Some(caller), limited, code, parties, |state| query::shows_locked_by(state, command)).await
}

/// Returns a code with its discount, if that is for one of a show's categories.
pub fn discount_in(
    state: &Ledger,
    (show, categories): (&Show, &[(CategoryId, Category)]),
    code: &str,
) -> Result<Option<KnownCode>, StoreError> {
    let known = query::known_code(state, show, code)?;
    Ok(known.filter(|known| categories.iter().any(|(_, category)| known.discount.is_for_category(category))))
}

/// Returns whether a price of a show has this code, or one of its categories gets its discount. The categories that the
/// parties name are read first, so a right code seldom reads others.
fn has_code(state: &Ledger, show: &Show, code: &str, parties: &[Party]) -> Result<bool, StoreError> {
    let fits = code.chars().count() <= PRICE_CODE_CHARS_MAX;
    let known = query::known_code(state, show, code)?;
    let mut ids = show.categories.clone();
    ids.sort_by_key(|id| !parties.iter().any(|party| party.preference.concerns(id)));
    for id in ids {
        let Some(category) = query::category(state, id)? else { continue };
        if known.as_ref().is_some_and(|known| known.discount.is_for_category(&category))
            || fits && category.prices.iter().any(|price| price.has_code(Some(code)))
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Counts a code that one of the shows lacks. An address that has sent too many gets 429 for every code, because the
/// response would otherwise tell a right one from a wrong one. A caller who may list the codes has nothing to guess.
async fn count_guess(
    app: &App,
    caller: Option<&Caller>,
    Limited(peer): Limited,
    code: &str,
    parties: &[Party],
    shows: impl Fn(&Ledger) -> Result<Vec<ShowId>, StoreError> + Send + Sync,
) -> Result<(), ApiError> {
    let Some(peer) = peer else { return Ok(()) };
    let tried_in_vain = |state: &Ledger, shows: Vec<ShowId>| -> Result<Option<Vec<ShowId>>, StoreError> {
        for id in shows.iter().copied() {
            let Some(show) = query::show(state, id)? else { continue };
            if !has_code(state, &show, code, parties)? {
                return Ok(Some(shows));
            }
        }
        Ok(None)
    };
    let guess = |state: &Ledger| {
        let shows = shows(state)?;
        let is_known = caller.map_or(Ok(false), |caller| may_list_codes(state, caller, &shows))?;
        (!is_known).then(|| tried_in_vain(state, shows)).transpose()
    };
    let Some(shows) = app.read(Consistency::Stale, guess).await?.value else { return Ok(()) };
    take_guess(app, peer, shows.map(|shows| (shows, code)))
}

/// Counts a `wrong` code together with what it was tried for. Returns 429 if the address has sent too many.
pub fn take_guess(app: &App, peer: Peer, wrong: Option<impl Hash>) -> Result<(), ApiError> {
    let budget = app.limiter.price_codes(peer, wrong);
    if !budget.exceeded {
        return Ok(());
    }
    let error = ApiError::rate_limited(budget.reset_s.into()).member("limit", &"codes");
    Err(error.detail("Too many wrong codes were sent from this address"))
}

/// Returns whether the caller may list the codes of all these shows.
fn may_list_codes(state: &Ledger, caller: &Caller, shows: &[ShowId]) -> Result<bool, StoreError> {
    if !caller.sees_codes() || shows.is_empty() {
        return Ok(false);
    }
    for id in shows {
        let Some(organiser) = query::show(state, *id)?.and_then(|show| show.organiser) else { return Ok(false) };
        if !query::may(state, caller.principal(), organiser, Permission::Shows)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// The reader of a show's categories.
#[derive(Clone, Copy)]
pub struct Audience<'a> {
    /// The organiser's staff see every category and price.
    pub is_staff: bool,
    pub sees_codes: bool,
    pub code: Option<&'a str>,
    /// That of the code, while it can be used.
    pub discount: Option<&'a Discount>,
    pub now_ms: u64,
}

impl Audience<'_> {
    pub fn organiser(now_ms: u64) -> Audience<'static> {
        Audience { is_staff: true, sees_codes: true, code: None, discount: None, now_ms }
    }

    pub fn sees(&self, category: &Category) -> bool {
        self.is_staff || category.is_visible(self.code)
    }

    fn price<'a>(&self, category: &Category, price: &'a CategoryPrice, show: &Show) -> NamedPriceView<'a> {
        let access = PriceAccess::Buyer { now_ms: self.now_ms, code: self.code };
        let set_of = price.rules.tagged.set_of;
        let fewest = vec![Some(price.name.clone()); set_of.unwrap_or(1) as usize];
        NamedPriceView {
            name: Cow::from(&price.name),
            price: Price::new(price.price_minor, show.currency),
            set_of,
            set_price: set_of.map(|of| Price::new(price.price_minor * u64::from(of), show.currency)),
            from: price.rules.from_ms.map(rfc3339),
            until: price.rules.until_ms.map(rfc3339),
            follows_start: price.rules.follows_start(show.details.starts_ms),
            from_follows_start: price.rules.beginning_follows_start(show.details.starts_ms),
            by_name_only: price.rules.tagged.by_name_only.map(|()| true),
            automatic: category.is_step(price).then_some(true),
            limit: price.rules.limit,
            left: price.left(),
            needs_code: price.rules.code.is_some().then_some(true),
            code: price.rules.code.as_deref().filter(|_| self.sees_codes).map(Cow::from),
            closed: category.check_prices(&fewest, access).err().map(Into::into),
        }
    }

    /// `name` is that of a step, or `None` for the standard price.
    fn discounted(&self, category: &Category, name: Option<&str>, show: &Show) -> Option<Price> {
        Some(Price::new(self.discount?.lowered(category, name, show.currency)?, show.currency))
    }

    /// Returns the prices that the next tickets get, up to the first that has no limit.
    fn current_prices<'a>(&self, category: &'a Category, show: &Show) -> Vec<CurrentPriceView<'a>> {
        let step = |step: &'a CategoryPrice| CurrentPriceView {
            price: Price::new(step.price_minor, show.currency),
            discounted_price: self.discounted(category, Some(&step.name), show),
            name: Some(Cow::from(&step.name)),
            left: step.left(),
        };
        let mut prices: Vec<_> = category.open_steps(self.now_ms).into_iter().map(step).collect();
        prices.push(CurrentPriceView {
            price: Price::new(category.price_minor, show.currency),
            discounted_price: self.discounted(category, None, show),
            name: None,
            left: None,
        });
        prices.truncate(prices.iter().take_while(|price| price.left.is_some()).count() + 1);
        prices
    }

    /// Returns a category with the prices that the reader may see.
    pub fn category<'a>(&self, id: CategoryId, category: &'a Category, show: &Show) -> CategoryView<'a> {
        let prices = category.prices.iter().filter(|price| self.is_staff || price.is_visible(self.code));
        let mut current = self.current_prices(category, show).into_iter().filter(|_| !category.code_only);
        CategoryView {
            id,
            version: category.version,
            current_price: current.next(),
            next_prices: current.collect(),
            name: Cow::from(&category.name),
            seated: category.capacity().is_none(),
            price: Price::new(category.price_minor, show.currency),
            discounted_price: self.discounted(category, None, show).filter(|_| !category.code_only),
            prices: prices.map(|price| self.price(category, price, show)).collect(),
            capacity: category.capacity().unwrap_or(category.stock.live()),
            days: category.days.map(|days| days.numbers().collect()),
            entry: category.slot.map(|slot| EntryView::new(slot, &show.slot_span(slot), &zone_of(&show.details))),
            closed: category.is_closed().then_some(true),
            tickets_per_buyer_max: category.add_on.per_buyer_max,
            buyer_limit: None,
            sale_ends_at: category.add_on.sale_ends_ms(show).map(rfc3339),
            ended: show.has_stopped_selling(category, self.now_ms).then_some(true),
            free: category.stock.free,
            unsold: category.share.map(|share| share.unsold),
            bank_transfers_left: None,
            locked: category.stock.locked,
            sold: category.stock.sold,
            largest_group: category.largest_party(),
            waiting: category.waiting.iter().sum(),
            by_name_only: category.by_name_only.then_some(true),
            tax_rate: (category.tax_rate != TaxRate::ZERO).then(|| category.tax_rate.to_string()),
            code_only: category.code_only.then_some(true),
            kept_dates: Vec::new(),
        }
    }
}
