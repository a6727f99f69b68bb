//! The page on which buyers choose seats, and their order. A buyer who loses a race finds the nearest seats ticked.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::{IntoResponse, Response};
use holdfast_language::t;
use http::request::Parts;
use http::{StatusCode, Uri};

use super::code::{BuyersShow, CODE, Code};
use super::groups::lines_of;
use super::in_background;
use super::kept::KeptChoice;
use super::kinds::{Kind, NAMED, SEEN_DISCOUNT, STANDARD, check_discount, quantity_of, standing_parties};
use super::loss::Loss;
use super::map::SeatMap;
use super::offer::Offer;
use super::plan_cache::PlanCache;
use super::refusal;
use super::seat_prices::{PRICE, SeatPrices, lacks_price, order_lines};
use super::stock_cache::StockCache;
use super::unpaid::{self, Released};
use super::view::View;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::room::admission::Admission;
use crate::shop::{guest, placing};
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money;
use crate::ui::refusal_message::refusal_message;
use crate::ui::steps::STEPS;
use crate::ui::views::{Listing, Show};
use crate::ui::visit::{Visit, go, sign_in_to};

#[derive(Template)]
#[template(path = "show_seats.html")]
struct SeatMapPage {
    chrome: Chrome,
    show: Show,
    map: SeatMap,
    code: Code,
    seat_prices: SeatPrices,
    /// The standing tickets and add-ons that the buyer has chosen on the show's page.
    offers: Vec<Offer>,
    form_state: FormState,
    released: Vec<Released>,
    /// The seats are ticked, and the page asks for their prices.
    asks_prices: bool,
    admission: Admission,
    alert: String,
    key: String,
}

impl SeatMapPage {
    fn money_pattern(&self) -> String {
        money::pattern(self.show.currency.code())
    }

    fn most(&self, offer: &Offer, kind: &Kind) -> usize {
        offer.most(&self.show, kind)
    }

    fn count(&self, offer: &Offer, kind: &Kind) -> usize {
        self.form_state.value(&kind.field).parse().unwrap_or(0).min(self.most(offer, kind))
    }
}

async fn page_of(visit: &Visit, id: &str, uri: &Uri) -> Result<SeatMapPage, PageError> {
    let Query(view) = Query::<View>::try_from_uri(uri).unwrap_or_default();
    let BuyersShow { mut show, code } = BuyersShow::read(visit, id).await?;
    unpaid::free_own(visit, &mut show);
    let kept = KeptChoice::read(visit, &show);
    let view = View { choice: kept.0.clone(), ..view };
    let chosen = show.categories().iter().filter(|it| !it.seated && kept.quantity_in(&it.id.to_string()) > 0);
    let offers = chosen.map(|category| Offer::new(&show, category, 1, &[])).collect();
    let mut map = if show.is_organised() {
        SeatMap::of_plan(visit, &show, view).await?
    } else {
        let stock = visit.pages.cache::<StockCache>().get(visit, &show).await?;
        let venue = visit.pages.cache::<PlanCache>().open_venue(visit, show.id).await;
        SeatMap::of_tickets(&show, stock.untaken().into_iter().filter(|it| !visit.is(&it.user_id)), venue, view)?
    };

    let admission = Admission::read(visit, &show).await;
    map.is_open &= !admission.needs_pass;
    let chrome = Chrome::new(visit, "home");
    let (seat_prices, alert) = (SeatPrices::of(&show), code.problem.to_string());
    let (form_state, released) = (kept.form_state(), unpaid::released(visit, &show.id.to_string()).await?);
    Ok(SeatMapPage {
        chrome,
        show,
        map,
        code,
        seat_prices,
        offers,
        form_state,
        released,
        asks_prices: false,
        admission,
        alert,
        key: fresh_key(),
    })
}

/// `GET /shows/{id}/seats`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let mut shown = page_of(&visit, &id, &uri).await?;
    let brought = shown.map.view.tickets();
    shown.map.tick(&visit, brought).await;
    shown.seat_prices.list(&visit, &shown.map.ticked, &shown.form_state).await;
    ok(&shown)
}

/// `POST /shows/{id}/seats`
pub async fn hold(parts: Parts, visit: Visit, Path(id): Path<String>, form: Form) -> Response {
    let uri = parts.uri.clone();
    let is_in_background = in_background::is_sent(&form);
    let response = match guest::lost_tickets(&visit, &ticked(&form)).await {
        Some(error) => rejected(&visit, &id, &uri, &form, error).await.into_response(),
        None => guest::if_needed(parts, visit, form, |visit, form| hold_ticked(visit, id, uri, form)).await,
    };
    if is_in_background { in_background::for_script(response) } else { response }
}

/// Returns the ticked seats of a form, each with the price that was shown.
fn seats(form: &Form) -> String {
    form.form_state().all("seat").collect::<Vec<_>>().join(" ")
}

/// Returns the ids of the ticked seats.
fn ticked(form: &Form) -> Vec<String> {
    lines_of(&seats(form)).into_iter().map(|(ticket, _)| ticket.to_string()).collect()
}

/// Locks the ticked seats as one order. `uri` has the query of the map's view. Without JavaScript, a seat that has a
/// choice of prices comes without one, and the response asks for it.
async fn hold_ticked(visit: Visit, id: String, uri: Uri, form: Form) -> Result<Response, PageError> {
    if visit.is_anonymous() {
        let Query(view) = Query::<View>::try_from_uri(&uri).unwrap_or_default();
        let query = view.query_with(&KeptChoice::of(&form).0);
        return Ok(go(&sign_in_to(&format!("/shows/{}/seats{query}", encoded(&id)))));
    }
    visit.begin_purchase();
    let seats = seats(&form);
    if !form.get("has-prices").is_empty() && lacks_price(&form, &seats) {
        let ticked = ticked(&form);
        let mut prices = SeatPrices::of(&BuyersShow::read(&visit, &id).await?.show);
        prices.list(&visit, &ticked, &form.form_state()).await;
        if prices.lines.iter().any(|line| form.get(&format!("{PRICE}{}", line.ticket_id)).is_empty()) {
            let mut shown = page_of(&visit, &id, &uri).await?;
            shown.map.tick(&visit, ticked).await;
            (shown.seat_prices, shown.asks_prices) = (prices, true);
            return ok(&shown);
        }
    }
    if !form.get(SEEN_DISCOUNT).is_empty()
        && let Err(error) = check_discount(&BuyersShow::read(&visit, &id).await?.show, &form)
    {
        return rejected(&visit, &id, &uri, &form, error).await;
    }
    match lock(&visit, &id, &form, &seats).await {
        Err(error) if error.is_correctable() => rejected(&visit, &id, &uri, &form, error).await,
        result => result,
    }
}

/// Orders the ticked seats with the form's standing tickets and add-ons, and leads to the checkout.
async fn lock(visit: &Visit, id: &str, form: &Form, seats: &str) -> Result<Response, PageError> {
    if seats.is_empty() {
        return Err(PageError::bad("required", t!("event-choose-at-least-one-seat")));
    }
    let (parties, parties_pass_limit) = standing_parties(visit, id, form).await?;
    if !parties.is_empty() && !visit.is_raised {
        return Err(PageError::bad("seats_alone", t!("event-seats-alone-for-now")));
    }
    unpaid::check_released(visit, id, form).await?;
    let (lines, passes_limit) = order_lines(visit, form, seats).await;
    let (path, mut body) = placing::request(id, lines, parties);
    body[CODE] = form.get(CODE).into();
    let key = form.key_for(&["seat", PRICE, STEPS, CODE, STANDARD, NAMED]);
    let query = if passes_limit || parties_pass_limit { "?done=next-price" } else { "" };
    Ok(placing::replacing(visit, &path, body, &key).await?.lead_on(|_| query))
}

/// Responds with the map and the reason why its form was rejected.
async fn rejected(visit: &Visit, id: &str, uri: &Uri, form: &Form, error: PageError) -> Result<Response, PageError> {
    let lost = error.member("ticketId").unwrap_or_default();
    let is_lost = ["ticket_reserved", "ticket_sold", "ticket_withdrawn"].contains(&error.code());
    let loss = Loss { wanted: ticked(form), lost };
    if is_lost && let Some(changes) = in_background::changes(visit, id, uri, form, &loss).await {
        return Ok(changes);
    }
    let mut shown = match page_of(visit, id, uri).await {
        // The last seats of an open show are gone, and its map with them.
        Err(missing) if is_lost && missing.status == StatusCode::NOT_FOUND => {
            return Ok(go(&format!("/shows/{}", encoded(id))));
        }
        shown => shown?,
    };
    shown.map.ticked = ticked(form);
    shown.alert = if is_lost && shown.map.is_open {
        let suggestion = shown.map.suggest(visit, &shown.show, &loss).await?;
        shown.map.ticked = suggestion.ticked;
        suggestion.alert
    } else if error.code() == "split_not_allowed" {
        // Every rule allows all free tickets of its listing.
        let listing = Listing::read(&visit.api, &loss.lost).await?;
        shown.map.ticked.extend(listing.free().into_iter().map(|ticket| ticket.id));
        format!("{} {}", refusal_message(&error), t!("listing-others-are-ticked"))
    } else if error.code() == "price_not_available" && !shown.code.problem.is_empty() {
        shown.code.problem.into()
    } else if ["price_changed", "above_max_price"].contains(&error.code()) {
        t!("event-price-changed-meanwhile-nothing-held").into()
    } else if let Some(message) = refusal::of_category(&shown.show, form, &error) {
        message
    } else if let (Some(count), Some(0)) = (error.member_as::<u64>("max"), error.member_as::<u64>("held")) {
        match quantity_of(form.fields(), "") {
            0 => t!("event-choose-at-most-count-seats", count),
            _ => t!("event-limit-counts-seats-and-standing", count),
        }
    } else {
        refusal_message(&error)
    };
    let ticked = std::mem::take(&mut shown.map.ticked);
    shown.map.tick(visit, ticked).await;
    shown.seat_prices.list(visit, &shown.map.ticked, &form.form_state()).await;
    page(error.status, &shown)
}
