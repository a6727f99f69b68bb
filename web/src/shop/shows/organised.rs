//! The page of an organised show: a quantity, one offer for each category, the seat map and one button. The ledger chooses
//! the best seats, unless the buyer ticks some. A party that no longer fits can join the category's waiting list.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::request::Parts;
use serde_json::json;
use xxhash_rust::xxh3::xxh3_64;

use super::groups::hold_words;
use super::heading::{Heading, quantities};
use super::map::{SeatMap, View};
use super::offer::{BestSeats, NAMED, Offer, concession_field, fingerprint};
use super::seat_map::hold_ticked;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::guest;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money;
use crate::ui::money::AmountExt;
use crate::ui::refusal_words::refusal_words;
use crate::ui::views::{Closed, Order, Show, Waiting, WaitingExt};
use crate::ui::visit::{Visit, go, sign_in_to};
use crate::ui::when::MomentExt;

/// The largest party that the ledger seats together.
const PARTY_MAX: usize = holdfast_ledger::limits::PARTY_MAX;
/// The field with the number of tickets at the standard price, in a form that has a number for each kind of ticket.
const STANDARD: &str = "standard";
const PRICE_CHANGED: &str = "The price has changed meanwhile. Nothing is held yet: these are the prices now";

#[derive(Template)]
#[template(path = "show_organised.html")]
pub struct OrganisedPage {
    chrome: Chrome,
    heading: Heading,
    show: Show,
    wanted: usize,
    offers: Vec<Offer>,
    map: Option<SeatMap>,
    /// The id of the category that is chosen.
    chosen: String,
    /// The visitor's places on the show's waiting lists.
    waiting: Vec<Waiting>,
    is_organiser: bool,
    /// The visitor has no pass from the show's waiting room.
    needs_pass: bool,
    /// The time until the sale starts, in seconds.
    opens_in_s: Option<u64>,
    /// The form, as it was sent.
    sheet: FormState,
    alert: String,
    key: String,
}

fn party_max(show: &Show) -> usize {
    show.tickets_per_buyer_max.unwrap_or(PARTY_MAX).clamp(1, PARTY_MAX)
}

impl OrganisedPage {
    fn quantities(&self) -> Vec<(usize, bool)> {
        quantities(self.wanted, party_max(&self.show))
    }

    /// Returns the fields that the form of the quantity keeps.
    fn kept(&self) -> Vec<(&str, &str)> {
        Vec::new()
    }

    /// Returns the numbers of tickets that can have a named price, each with whether it was sent in `field`.
    fn shares(&self, field: &str) -> Vec<(usize, bool)> {
        let sent = self.sheet.value(field).parse().unwrap_or(0);
        (0..=self.wanted).map(|number| (number, number == sent)).collect()
    }

    /// Returns the only offer if it has standing tickets of several kinds. The page then has a number for each kind.
    fn by_kind(&self) -> Option<&Offer> {
        let [only] = self.offers.as_slice() else { return None };
        (self.is_open() && !only.is_seated && !only.concessions.is_empty() && only.shortage.is_none()).then_some(only)
    }

    /// Returns the numbers that a kind of ticket can have, each with whether it is chosen.
    fn numbers(&self, field: &str) -> Vec<(usize, bool)> {
        let chosen = self.sheet.value(field).parse().unwrap_or(if field == STANDARD { self.wanted } else { 0 });
        let largest = self.show.categories.iter().map(|category| category.largest_group).max().unwrap_or_default();
        (0..=party_max(&self.show).min(largest)).map(|number| (number, number == chosen)).collect()
    }

    fn colour(&self, offer: &Offer) -> Option<usize> {
        self.map.as_ref()?.colour(&offer.id)
    }

    fn money_pattern(&self) -> String {
        money::pattern(&self.show.currency)
    }

    /// Returns a value that changes with the offers, so that an open page replaces their form.
    fn state(&self) -> u64 {
        let offers =
            self.offers.iter().map(|offer| format!("{} {} {:?}", offer.value, offer.ticket_ids, offer.shortage));
        xxh3_64(format!("{} {}", self.is_open(), offers.collect::<String>()).as_bytes())
    }

    fn is_chosen(&self, offer: &Offer) -> bool {
        offer.id == self.chosen
    }

    /// Returns whether the visitor can order now.
    fn is_open(&self) -> bool {
        self.show.closed.is_none() && !self.is_organiser && !self.needs_sign_in() && !self.needs_pass
    }

    /// Returns whether the page leads to the waiting room.
    fn offers_room(&self) -> bool {
        let has_tickets = self.show.counts.free.0 + self.show.counts.locked.0 > 0;
        let sells = matches!(self.show.closed, None | Some(Closed::NotStarted));
        self.needs_pass && has_tickets && sells && !self.is_organiser && !self.needs_sign_in()
    }

    fn needs_sign_in(&self) -> bool {
        self.show.requires_verified_account && self.chrome.account().is_none()
    }

    /// Returns the label of the button, if the party fits anywhere. It names a total only if there is one choice.
    fn button(&self) -> Option<String> {
        match self.offers.iter().filter(|offer| offer.shortage.is_none()).collect::<Vec<_>>().as_slice() {
            [] => None,
            [only] => Some(only.button.clone()),
            _ => Some(hold_words(self.wanted, false)),
        }
    }

    /// Returns the categories whose waiting list the visitor can join.
    fn waitable(&self) -> Vec<&Offer> {
        let is_joined = |offer: &Offer| self.waiting.iter().any(|place| Ok(place.category_id) == offer.id.parse());
        self.offers.iter().filter(|offer| offer.can_wait && !is_joined(offer)).collect()
    }
}

/// Returns the page for a party of `tickets`; 0 if the visitor has not chosen.
pub async fn page_of(visit: &Visit, show: Show, paused: bool, tickets: usize) -> OrganisedPage {
    let largest = show.categories.iter().map(|category| category.largest_group).max();
    let default = if largest == Some(1) { 1 } else { 2 };
    let wanted = if tickets == 0 { default } else { tickets }.min(party_max(&show));
    let stocked = show.categories.iter().filter(|category| category.capacity.0 > 0);
    let best = BestSeats::read(visit, &show, wanted).await;
    let offers: Vec<Offer> = stocked.map(|category| Offer::new(&show, category, wanted, &best)).collect();
    // Without the map, the page still sells the best seats.
    let map = match show.seats() > 0 && !show.is_cancelled() {
        true => SeatMap::of_plan(visit, &show, View::default()).await.ok(),
        false => None,
    };
    let first = offers.iter().find(|offer| offer.shortage.is_none() && !offer.by_name_only);
    let has_waiting = visit.account().is_some() && show.categories.iter().any(|category| category.waiting.0 > 0);
    let mut waiting = if has_waiting { Waiting::all(&visit.api).await } else { Vec::new() };
    waiting.retain(|place| Ok(place.show_id) == show.id.parse());
    let opens_ms = show.sale_starts_at.as_ref().filter(|_| show.closed == Some(Closed::NotStarted));
    let opens_ms = opens_ms.and_then(|start| start.ms());
    let mut shown = OrganisedPage {
        chrome: Chrome::new(visit, "home").paused(paused),
        heading: Heading::of(visit, &show).await,
        wanted,
        chosen: first.map(|offer| offer.id.clone()).unwrap_or_default(),
        offers,
        map,
        waiting,
        is_organiser: show.organiser_id.as_ref().is_some_and(|organiser| visit.is(organiser)),
        needs_pass: crate::shop::room::view::needs_pass(visit, &show).await,
        opens_in_s: opens_ms.map(|ms| ms.saturating_sub(visit.now_ms()) / 1_000 + 1),
        show,
        sheet: FormState::default(),
        alert: String::new(),
        key: fresh_key(),
    };
    let is_open = shown.is_open();
    if let Some(map) = &mut shown.map {
        map.is_open = is_open;
    }
    shown
}

fn quantity(form: &Form) -> usize {
    if form.get(STANDARD).is_empty() {
        return form.get("tickets").parse().unwrap_or_default();
    }
    let kinds = form.fields().iter().filter(|(name, _)| name == STANDARD || name.starts_with(NAMED));
    kinds.filter_map(|(_, count)| count.trim().parse().ok()).fold(0, usize::saturating_add)
}

fn category_id(form: &Form) -> &str {
    form.get("category").split('=').next().unwrap_or_default()
}

/// Responds with the show's page and the reason why its form was rejected.
async fn rejected(visit: &Visit, id: &str, form: &Form, error: PageError) -> Result<Response, PageError> {
    if !error.is_correctable() {
        return Err(error);
    }
    let (show, paused) = Show::read(&visit.api, id).await?;
    let mut shown = page_of(visit, show, paused, quantity(form)).await;
    if shown.offers.iter().any(|offer| offer.id == category_id(form) && offer.shortage.is_none()) {
        shown.chosen = category_id(form).to_string();
    }
    let alert = if error.code() == "above_max_price" { format!("{PRICE_CHANGED}.") } else { refusal_words(&error) };
    page(error.status, &OrganisedPage { alert, sheet: form.sheet(), ..shown })
}

/// `POST /shows/{id}/best`: locks the ticked seats, or else the best of a category, at the prices that were shown.
pub async fn hold(parts: Parts, visit: Visit, Path(id): Path<String>, form: Form) -> Response {
    let uri = parts.uri.clone();
    guest::if_needed(parts, visit, form, |visit, form| async move {
        if !form.get("seat").is_empty() {
            return hold_ticked(visit, id, uri, form).await;
        }
        if visit.is_anonymous() {
            return Ok(go(&sign_in_to(&format!("{}?tickets={}", visit.page(), quantity(&form)))));
        }
        match order(&visit, &id, &form).await {
            Ok(order) if has_other_seats(&order, &form) => Ok(go(&format!("/orders/{}?done=other-seats", order.id))),
            Ok(order) => Ok(go(&format!("/orders/{}", order.id))),
            Err(error) => rejected(&visit, &id, &form, error).await,
        }
    })
    .await
}

/// Returns whether the ledger chose other seats than the offer named.
fn has_other_seats(order: &Order, form: &Form) -> bool {
    let mut named = form.get(&format!("shown-{}", category_id(form))).split_whitespace();
    named.any(|ticket| order.tickets.iter().all(|line| Ok(line.id) != ticket.parse()))
}

async fn order(visit: &Visit, id: &str, form: &Form) -> Result<Order, PageError> {
    let path = format!("/api/shows/{}", encoded(id));
    let show: Show = visit.api.get(path.as_str()).uncounted().json().await?;
    let category = show.categories.iter().find(|category| category.id == category_id(form));
    let category = category.ok_or_else(|| PageError::bad("required", "Choose one of the categories"))?;
    if fingerprint(&show, category) != form.get("category") {
        return Err(PageError::bad("price_changed", PRICE_CHANGED));
    }
    let (mut names, mut highest) = (Vec::new(), &category.price);
    for (number, named) in category.prices.iter().enumerate() {
        let count: usize = form.get(&concession_field(category, number)).parse().unwrap_or_default();
        names.extend(std::iter::repeat_n(&named.name, count.min(PARTY_MAX + 1)));
        if count > 0 && named.price.minor_in(&show.currency) > highest.minor_in(&show.currency) {
            highest = &named.price;
        }
    }
    if !(1..=party_max(&show)).contains(&quantity(form)) {
        return Err(PageError::bad("invalid", &format!("Choose 1 to {} tickets", party_max(&show))));
    }
    if names.len() > quantity(form) {
        let message = format!("You chose {} prices for {} tickets", names.len(), quantity(form));
        return Err(PageError::bad("invalid", &message));
    }
    let body = json!({
        "quantity": quantity(form), "categoryId": category.id, "maxPrice": highest.plain(&show.currency), "priceNames": names,
    });
    visit.api.post(format!("{path}/orders"), body).once(&form.key_for(&["category", STANDARD, NAMED])).json().await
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
