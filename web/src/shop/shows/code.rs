//! A show as a buyer sees it, with the prices that their code opens or lowers.
//!
//! A code comes from a link, or from the field on the show's page. A cookie for the show's pages keeps a valid one, so it
//! outlives the seat map, a sign-in and the waiting room. The links to other dates carry it.
//!
//! An order on these pages replaces the buyer's unpaid one, so that one counts against no limit of a price or a code.

use std::sync::Arc;

use axum::extract::Query;
use cookie::time::Duration;
use holdfast_api::for_pages::cookies;
use holdfast_language::t;
use holdfast_ledger::entities::Permission;
use holdfast_model::prices::PriceClosed;
use http::{StatusCode, Uri};
use percent_encoding::percent_decode_str;

use crate::client::api::{encoded, query, read_or_stale};
use crate::client::error::PageError;
use crate::ui::views::{Category, Closed, NamedPrice, Show};
use crate::ui::visit::Visit;

/// The name of the code in queries and forms.
pub const CODE: &str = "code";
/// The query for the prices of an order that replaces the buyer's unpaid one.
const REPLACING: (&str, &str) = ("replace", "true");
const COOKIE: &str = "holdfast_code";
const WRONG: &str = "event-code-not-valid-event";
const TOO_MANY: &str = "event-too-many-wrong-codes";

/// The buyer's code.
#[derive(Default)]
pub struct Code {
    /// Empty unless it opens a price, or gives a discount.
    pub valid: String,
    /// Why the code that was given opens nothing; empty if it does, or if none was given.
    pub problem: &'static str,
}

pub struct BuyersShow {
    pub show: Show,
    pub code: Code,
}

/// Returns the code in the form that was sent, in the URL, or in the cookie. An empty one in the URL removes it.
pub fn given(visit: &Visit) -> String {
    let find = |pairs: &[(String, String)]| pairs.iter().find(|(name, _)| name == CODE).map(|(_, code)| code.clone());
    let in_url = || {
        let uri: Uri = visit.path.parse().ok()?;
        let Query(pairs) = Query::<Vec<(String, String)>>::try_from_uri(&uri).ok()?;
        find(&pairs)
    };
    let in_cookie = || Some(percent_decode_str(visit.api.cookie(COOKIE)?).decode_utf8().ok()?.into_owned());
    let code = visit.sent.get().and_then(|fields| find(fields)).or_else(in_url).or_else(in_cookie);
    code.unwrap_or_default().trim().to_string()
}

/// Keeps a code for the pages below `path` until the browser is closed. An empty one deletes the cookie.
pub fn remember(visit: &Visit, path: String, code: &str) {
    let value = encoded(code);
    if visit.api.cookie(COOKIE).unwrap_or_default() == value {
        return;
    }
    let cookie = cookies::build(COOKIE, &value).path(path).secure(visit.pages.app.is_https());
    let cookie = if code.is_empty() { cookie.max_age(Duration::ZERO) } else { cookie };
    visit.api.set_cookie(cookies::to_header(cookie).expect("an encoded text is a header value"));
}

impl BuyersShow {
    /// Reads a show with the visitor's code.
    pub async fn read(visit: &Visit, id: &str) -> Result<BuyersShow, PageError> {
        BuyersShow::with_code(visit, id, given(visit)).await
    }

    /// Reads a show with a code, which may be empty. The request counts against the visitor's address, because it tests
    /// the code.
    pub async fn with_code(visit: &Visit, id: &str, code: String) -> Result<BuyersShow, PageError> {
        let with_code = match code.is_empty() {
            true => None,
            false => Some(read_or_stale(&visit.api, &route(id), &[(CODE, &code), REPLACING]).await),
        };
        let is_limited = matches!(&with_code, Some(Err(error)) if error.status == StatusCode::TOO_MANY_REQUESTS);
        let mut show: Show = match with_code {
            Some(response) if !is_limited => response?.json()?,
            _ => without_code(visit, id).await?,
        };
        hide_closed(&mut show);
        open_presale(&mut show);
        for category in show.categories.iter_mut().flatten().filter(|category| !category.sells_standard()) {
            let lowest = category.open_prices().min_by_key(|named| named.price.minor(show.currency));
            category.price = lowest.map_or(category.price, |named| named.price);
        }
        let (is_valid, closed) = (takes_code(&show), show.discount.as_ref().and_then(|discount| discount.closed));
        let code = match (is_limited, is_valid) {
            (true, _) => {
                return Ok(BuyersShow { show, code: Code { valid: String::new(), problem: t!(TOO_MANY) } });
            }
            (false, true) => Code { valid: code, problem: "" },
            // The cookie stays, because the order that has the last use may still be released.
            (false, false) if closed == Some(PriceClosed::Limit) => {
                remember(visit, show.path(), &code);
                return Ok(BuyersShow { show, code: Code { valid: String::new(), problem: t!("event-code-used-up") } });
            }
            (false, false) if closed.is_some() => Code { valid: String::new(), problem: t!("event-code-has-ended") },
            (false, false) => Code { valid: String::new(), problem: if code.is_empty() { "" } else { t!(WRONG) } },
        };
        remember(visit, show.path(), &code.valid);
        Ok(BuyersShow { show, code })
    }
}

fn route(show: &str) -> String {
    format!("/api/shows/{}", encoded(show))
}

/// Reads a show without a code. It is the same for all visitors but those with an unpaid order, and its organiser's
/// staff, who also see a draft.
async fn without_code(visit: &Visit, id: &str) -> Result<Show, PageError> {
    if visit.method.is_safe() && visit.reminders.unpaid.is_empty() {
        let is_staff = |show: &Show| visit.may_for(show.organiser_id, Permission::View);
        match visit.shared(id, visit.public_api().show(id)).await {
            Ok(show) if !is_staff(&show) => return Ok(Arc::unwrap_or_clone(show)),
            Err(error) if error.status != StatusCode::NOT_FOUND || visit.is_anonymous() => return Err(error),
            _ => {}
        }
    }
    read_or_stale(&visit.api, &route(id), &[REPLACING]).await?.json()
}

/// Returns whether the code with which a show was read opens a price or gives a discount.
fn takes_code(show: &Show) -> bool {
    show.open_discount().is_some()
        || show.categories().iter().flat_map(|category| &category.prices).any(|named| named.needs_code())
}

/// Returns another date as a code opens it, or `None` if it opens nothing there. The code is valid for one date of the
/// production, so this is no guess.
pub async fn opened_by(visit: &Visit, date: &Show, code: &str) -> Option<Show> {
    if code.is_empty() {
        return None;
    }
    let path = route(&date.id.to_string()) + &query(&[(CODE, code), REPLACING]);
    let mut date: Show = visit.api.get(path).uncounted().json().await.ok()?;
    hide_closed(&mut date);
    open_presale(&mut date);
    lower_lowest_price(&mut date);
    takes_code(&date).then_some(date)
}

/// Gives a show the lowest price that anybody with its discount gets.
fn lower_lowest_price(show: &mut Show) {
    let for_all = show.categories().iter().filter(|category| category.by_name_only.is_none());
    let prices = for_all.filter_map(Category::discounted_amount).copied().chain(show.lowest_price);
    show.lowest_price = prices.min_by_key(|price| price.minor(show.currency));
}

/// Removes what needs another code. The API sends that to the organiser's staff, who are to see the buyers' page.
fn hide_closed(show: &mut Show) {
    let Some(categories) = &mut show.categories else { return };
    for category in categories.iter_mut() {
        category.prices.retain(|named| named.closed != Some(PriceClosed::Code));
    }
    categories.retain(|category| category.sells_standard() || !category.prices.is_empty());
}

/// Opens a show whose sale has not started, with only the prices and categories that its presale offers now.
fn open_presale(show: &mut Show) {
    let is_presale = |named: &NamedPrice| named.needs_code() && named.from.is_some();
    let has_presale = |category: &Category| category.open_prices().any(is_presale);
    if show.closed != Some(Closed::NotStarted) || !show.categories().iter().any(has_presale) {
        return;
    }
    let categories = show.categories.get_or_insert_default();
    categories.retain(has_presale);
    for category in categories {
        category.prices.retain(is_presale);
        category.code_only = Some(true);
    }
    (show.closed, show.waiting_room) = (None, false);
}
