//! The page of an organised show: a number for each kind of ticket, the seat map and one button. The ledger chooses the
//! best seats, unless the buyer ticks some. A party that does not fit can join a category's waiting list.

use askama::Template;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_language::t;
use http::request::Parts;
use serde_json::json;
use xxhash_rust::xxh3::xxh3_64;

use super::code::{BuyersShow, Code};
use super::dates;
use super::heading::{Heading, quantities};
use super::kept::KeptChoice;
use super::kinds::{Kind, PRICE_CHANGED, category_id, choice, party_max, quantity};
use super::map::SeatMap;
use super::month::Month;
use super::offer::{Offer, best_seats};
use super::refusal;
use super::seat_map;
use super::seat_prices::SeatPrices;
use super::times::Times;
use super::unpaid::{self, Released};
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::guest;
use crate::shop::room::admission::Admission;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::{self, AmountExt};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Closed, Order, Show, Waiting, discount_json};
use crate::ui::visit::{Visit, go, sign_in_to};

#[derive(Template)]
#[template(path = "show_organised.html")]
pub struct OrganisedPage {
    chrome: Chrome,
    heading: Heading,
    show: Show,
    wanted: usize,
    offers: Vec<Offer>,
    code: Code,
    /// The other days, with timed entry.
    month: Option<Month>,
    times: Times,

    seat_prices: SeatPrices,
    map: Option<SeatMap>,
    /// The id of the category that is chosen.
    chosen: String,
    /// The visitor's places on the show's waiting lists.
    waiting: Vec<Waiting>,
    is_organiser: bool,
    admission: Admission,
    kept: KeptChoice,
    /// The same choice, by its fields.
    form_state: FormState,
    released: Vec<Released>,
    alert: String,
    key: String,
}

impl OrganisedPage {
    fn quantities(&self) -> Vec<(usize, bool)> {
        quantities(self.wanted, party_max(&self.show))
    }

    /// Returns how many tickets of a kind the visitor can order.
    fn most(&self, offer: &Offer, kind: &Kind) -> usize {
        if self.is_open() { offer.most(&self.show, kind) } else { 0 }
    }

    fn is_first_add_on(&self, offer: &Offer) -> bool {
        self.offers.iter().find(|other| other.is_add_on).is_some_and(|first| first.id == offer.id)
    }

    /// Returns the number that was chosen. In a new form, a single line has the whole party, and several all have 0.
    fn count(&self, offer: &Offer, kind: &Kind) -> usize {
        let tickets = self.offers.iter().filter(|offer| !offer.is_add_on);
        let lines = tickets.flat_map(|offer| offer.kinds.iter().filter(|kind| self.most(offer, kind) > 0));
        let is_new = self.alert.is_empty() && self.kept.has_no_tickets();
        let is_single = lines.count() == 1 && kind.is_for_all && self.is_chosen(offer) && is_new;
        let default = if is_single { self.wanted } else { 0 };
        self.form_state.value(&kind.field).parse().unwrap_or(default).min(self.most(offer, kind))
    }

    /// Returns whether this day's times are over, and the calendar has other days.
    fn leads_to_other_days(&self) -> bool {
        self.month.is_some() && self.show.closed == Some(Closed::Ended)
    }

    fn includes_tax(&self) -> bool {
        self.show.categories().iter().any(|category| !category.tax_rate().is_empty())
    }

    fn colour(&self, offer: &Offer) -> Option<usize> {
        self.map.as_ref()?.colour(&offer.id)
    }

    fn money_pattern(&self) -> String {
        money::pattern(self.show.currency.code())
    }

    /// Returns a value that changes with the offers, so that an open page replaces their form.
    fn state(&self) -> u64 {
        let offers = self.offers.iter().map(|offer| {
            let kinds: Vec<_> = offer.kinds.iter().map(|kind| (kind.is_open(), &kind.steps)).collect();
            format!("{} {} {:?} {kinds:?}", offer.value, offer.ticket_ids, offer.shortage)
        });
        let discount = discount_json(&self.show).unwrap_or_default();
        let released: String = self.released.iter().map(|order| order.id.as_str()).collect();
        xxh3_64(format!("{} {}{discount}{released}", self.is_open(), offers.collect::<String>()).as_bytes())
    }

    fn is_chosen(&self, offer: &Offer) -> bool {
        offer.id == self.chosen
    }

    /// Returns whether the visitor can order now.
    fn is_open(&self) -> bool {
        self.show.closed.is_none() && !self.is_organiser && !self.needs_sign_in() && !self.admission.needs_pass
    }

    /// Returns whether the page leads to the waiting room.
    fn offers_room(&self) -> bool {
        self.admission.offers_room(&self.show) && !self.is_organiser && !self.needs_sign_in()
    }

    /// Returns the URL of the sign-in that leads back to this choice.
    fn sign_in(&self) -> String {
        sign_in_to(&self.kept.on_page(&self.show.path(), self.wanted))
    }

    fn needs_sign_in(&self) -> bool {
        self.show.needs_verified_account() && self.chrome.account().is_none()
    }

    fn can_order(&self) -> bool {
        self.offers.iter().any(|offer| offer.kinds.iter().any(|kind| self.most(offer, kind) > 0))
    }

    /// Returns the categories whose waiting list the visitor can join.
    fn waitable(&self) -> Vec<&Offer> {
        let is_joined = |offer: &Offer| self.waiting.iter().any(|place| Ok(place.category_id) == offer.id.parse());
        self.offers.iter().filter(|offer| offer.can_wait && !is_joined(offer)).collect()
    }
}

/// Returns the page for a party of `tickets`; 0 if the visitor has not chosen.
pub async fn page_of(visit: &Visit, read: BuyersShow, tickets: usize) -> OrganisedPage {
    let BuyersShow { mut show, code } = read;
    unpaid::free_own(visit, &mut show);
    let kept = KeptChoice::read(visit, &show);
    let times = Times::for_buyer(&show, &kept.time(&show), visit.now_ms());
    if show.is_timed() {
        show.categories = Some(show.categories().iter().filter(|it| times.offers(&show, it)).cloned().collect());
    }
    // The page works without the other days.
    let has_days = show.is_timed() && show.other_dates != Some(false) && !show.is_draft() && !show.is_cancelled();
    let month = if has_days { dates::month(visit, &show, &code.valid).await.ok() } else { None };
    let admitting = || show.categories().iter().filter(|category| !category.is_add_on());
    let is_for_one = show.discount.as_ref().is_some_and(|discount| discount.left == Some(1))
        || admitting().map(|category| category.largest_group).max() == Some(1)
        || admitting().all(|category| category.capacity <= 1);
    let chosen = admitting().map(|category| kept.quantity_in(&category.id.to_string())).fold(0, usize::saturating_add);
    let wanted = [chosen, tickets].into_iter().find(|count| *count > 0).unwrap_or(if is_for_one { 1 } else { 2 });
    let wanted = wanted.min(party_max(&show));
    let stocked = show.categories().iter().filter(|category| category.capacity > 0);
    let best = best_seats(visit, &show, wanted, &code.valid).await;
    let mut offers: Vec<Offer> = stocked.map(|category| Offer::new(&show, category, wanted, &best)).collect();
    offers.sort_by_key(|offer| offer.is_add_on);
    // Without the map, the page still sells the best seats.
    let mut map = match show.seats() > 0 && !show.is_cancelled() {
        true => SeatMap::of_plan(visit, &show, kept.view()).await.ok(),
        false => None,
    };
    let (mut seat_prices, form_state) = (SeatPrices::of(&show), kept.form_state());
    if let Some(map) = &mut map {
        map.tick(visit, kept.view().tickets()).await;
        seat_prices.list(visit, &map.ticked, &form_state).await;
    }
    let fitting = || offers.iter().filter(|offer| offer.shortage.is_none() && !offer.by_name_only && !offer.is_add_on);
    // A buyer with a code has come for its price.
    let has_code = |kind: &Kind| (kind.needs_code || !kind.discounted.is_empty()) && kind.is_open();
    let first = fitting().find(|offer| offer.kinds.iter().any(has_code));
    let first = first.or_else(|| fitting().next());
    let has_waiting = visit.account().is_some() && show.categories().iter().any(|category| category.waiting > 0);
    let mut waiting = if has_waiting { visit.api.waiting_places().await } else { Vec::new() };
    waiting.retain(|place| place.show_id == show.id);
    let mut shown = OrganisedPage {
        chrome: Chrome::new(visit, "home"),
        heading: Heading::of(visit, &show, &code.valid).await,
        wanted,
        chosen: first.map(|offer| offer.id.clone()).unwrap_or_default(),
        offers,
        code,
        month,
        times,

        seat_prices,
        map,
        waiting,
        is_organiser: visit.may_for(show.organiser_id, holdfast_ledger::entities::Permission::View),
        admission: Admission::read(visit, &show).await,
        // The order asks again if they cannot be read.
        released: unpaid::released(visit, &show.id.to_string()).await.unwrap_or_default(),
        show,
        kept,
        form_state,
        alert: String::new(),
        key: fresh_key(),
    };
    let is_open = shown.is_open();
    if let Some(map) = &mut shown.map {
        map.is_open = is_open;
    }
    shown
}

/// Responds with the show's page and the reason why its form was rejected.
async fn rejected(visit: &Visit, id: &str, form: &Form, error: PageError) -> Result<Response, PageError> {
    if !error.is_correctable() {
        return Err(error);
    }
    let mut shown = page_of(visit, BuyersShow::read(visit, id).await?, quantity(form)).await;
    if shown.offers.iter().any(|offer| offer.id == category_id(form) && offer.shortage.is_none() && !offer.is_add_on) {
        shown.chosen = category_id(form).to_string();
    }
    let alert = match error.code() {
        "above_max_price" => format!("{}.", t!(PRICE_CHANGED)),
        _ => refusal::of_category(&shown.show, form, &error).unwrap_or_else(|| refusal_message(&error)),
    };
    page(error.status, &OrganisedPage { alert, ..shown })
}

/// `POST /shows/{id}/best`: locks the ticked seats, or else the best of a category, at the prices that were shown.
pub async fn hold(parts: Parts, visit: Visit, Path(id): Path<String>, form: Form) -> Response {
    if !form.get("seat").is_empty() {
        return seat_map::hold(parts, visit, Path(id), form).await;
    }
    let chosen = match choice(&visit, &id, &form).await {
        Ok(chosen) => chosen,
        Err(error) => return rejected(&visit, &id, &form, error).await.into_response(),
    };
    if let Some(error) = guest::lost_parties(&visit, &id, &chosen.body).await {
        return rejected(&visit, &id, &form, error).await.into_response();
    }
    guest::if_needed(parts, visit, form, |visit, form| async move {
        if visit.is_anonymous() {
            return Ok(go(&sign_in_to(&KeptChoice::of(&form).on_page(visit.page(), quantity(&form)))));
        }
        match chosen.place(&visit, &form).await {
            Ok(placed) if chosen.passes_limit => Ok(placed.lead_on(|_| "?done=next-price")),
            Ok(placed) => {
                Ok(placed.lead_on(|order| if has_other_seats(order, &form) { "?done=other-seats" } else { "" }))
            }
            Err(error) => rejected(&visit, &id, &form, error).await,
        }
    })
    .await
}

/// Returns whether the ledger chose other seats than the offer named.
fn has_other_seats(order: &Order, form: &Form) -> bool {
    let is_wanted = |(category, shown): &(&str, &str)| {
        super::kinds::quantity_in(form, category) == shown.split_whitespace().count()
    };
    let shown = form.fields().iter().filter_map(|(name, ids)| Some((name.strip_prefix("shown-")?, ids.as_str())));
    let mut named = shown.filter(is_wanted).flat_map(|(_, ids)| ids.split_whitespace());
    named.any(|ticket| order.tickets.iter().all(|line| Ok(line.id) != ticket.parse()))
}

/// `POST /shows/{id}/wait`: joins the waiting list of a category.
pub async fn wait(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let body = json!({ "quantity": quantity(&form), "categoryId": category_id(&form) });
    match visit.api.post(format!("/api/shows/{}/waiting-list", encoded(&id)), body).send().await {
        Ok(_) => Ok(go(&format!("{}?tickets={}", visit.page(), quantity(&form)))),
        Err(error) => rejected(&visit, &id, &form, error).await,
    }
}

/// `POST /shows/{id}/leave`: leaves the show's waiting lists.
pub async fn leave(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    match visit.api.delete(format!("/api/shows/{}/waiting-list", encoded(&id))).send().await {
        Ok(_) => Ok(go(visit.page())),
        Err(error) => rejected(&visit, &id, &form, error).await,
    }
}
