//! One ticket, as buyers see it: its price, its state, and what can be done about it.

use askama::Template;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_language::t;
use holdfast_model::labels::in_one_line;
use holdfast_model::tickets::Watching;
use http::request::Parts;
use http::{StatusCode, Uri};
use serde_json::{Value, json};

use super::own_order::own_order;
use super::shows::groups::order_of;
use super::sign::{self, Origin, PendingAction};
use super::together::Together;
use super::{guest, nearest};
use crate::client::api::{encoded, read_or_stale};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::{Amount, AmountExt};
use crate::ui::price::PriceText;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Change, Order, Place, Ticket, merged_into};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

#[derive(Template)]
#[template(path = "ticket.html")]
struct TicketPage {
    chrome: Chrome,
    ticket: Ticket,
    /// The reason why an action was rejected. Empty if nothing was rejected.
    alert: String,
    /// The result of the last form; empty without one.
    notice: &'static str,
    key: String,
    mine: bool,
    /// It is a free seat that needs a code, or may have a better price on its event's page.
    has_price_rules: bool,
    together: Together,
    /// The path of the event into which its own was merged, if it has stayed behind unsold.
    merged_into: Option<String>,
    /// The visitor's own order that holds or has bought it.
    order: Option<Order>,
    place: Option<Place>,
    /// Other tickets of the event, if this one cannot be bought now.
    near: Vec<Ticket>,
    watching: bool,
    history: Vec<Change>,
    /// The form for the next price, as it was typed.
    form_state: FormState,
    price_text: PriceText,
}

impl TicketPage {
    /// Returns date, place and price in one line, for messengers that show a shared link.
    fn shared(&self) -> String {
        let ticket = &self.ticket;
        let starts = ticket.starts().map(|starts| starts.text).unwrap_or_default();
        let price = if ticket.is_on_sale() || ticket.is_held() { ticket.price() } else { ticket.state().into() };
        in_one_line(&[starts, ticket.event(), ticket.place(), price])
    }
}

const ON_SALE: &str = "ticket-on-sale";

/// `GET /tickets/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let notice = match uri.query() {
        Some("done=created" | "done=relisted") => t!(ON_SALE),
        Some("done=saved") => t!("ticket-your-changes-are-saved"),
        Some("done=joined") => t!("ticket-you-are-in-line"),
        Some("done=left") => t!("ticket-left-line"),
        Some("done=watching") => t!("ticket-will-email-when-price"),
        Some("done=unwatched") => t!("ticket-will-hear-no-more"),
        Some("done=withdrawn") => t!("ticket-off-sale-or"),
        Some("done=price") => t!("ticket-new-price-set"),
        _ => "",
    };
    let mut shown = found(&visit, &id, String::new(), notice).await?;
    if shown.ticket.sale_ended && notice == t!(ON_SALE) {
        shown.notice = t!("ticket-your-ticket-is-saved");
    }
    ok(&shown)
}

/// Returns whether a free seat's category is hidden, or sells at a price with a period or a limit now.
async fn has_price_rules(visit: &Visit, ticket: &Ticket) -> bool {
    let (Some(show), Some(id)) = (ticket.seat.show_id, &ticket.category_id) else { return false };
    if !ticket.is_available() || ticket.resale_of.is_some() {
        return false;
    }
    let Ok(show) = visit.api.show(show).await else { return false };
    let category = show.category(id);
    category.is_none_or(|category| !category.sells_standard() || category.open_prices().any(|named| named.has_rules()))
}

async fn found(visit: &Visit, id: &str, alert: String, notice: &'static str) -> Result<TicketPage, PageError> {
    let path = format!("/api/tickets/{}", encoded(id));
    let ticket: Ticket = read_or_stale(&visit.api, &path, &[]).await?.json()?;
    // The rest is optional: the page works without it.
    let history = visit.api.get(format!("{path}/history")).json().await.unwrap_or_default();
    let signed_in = visit.viewer.is_some();
    let mine = visit.may(&ticket.user_id, holdfast_ledger::entities::Permission::Shows);
    let (mut order, mut place, mut watching) = (None, None, false);
    if signed_in && !mine {
        if let Some(order_id) = &ticket.order_id {
            order = own_order(visit, order_id).await.ok();
        }
        let found = visit.api.get(format!("{path}/line")).json::<Place>().await.ok();
        place = found.filter(Place::is_in_line);
        let found = visit.api.get(format!("{path}/watch")).json::<Watching>().await;
        watching = found.is_ok_and(|found| found.watching);
    }
    let is_lost = !mine && order.is_none() && !ticket.is_on_sale() && !place.as_ref().is_some_and(Place::is_offered);
    let near = if is_lost { nearest::found(visit, &ticket).await } else { Vec::new() };
    let has_price_rules = has_price_rules(visit, &ticket).await;
    Ok(TicketPage {
        chrome: Chrome::new(visit, "home"),
        has_price_rules,
        together: Together::of(visit, &ticket).await,
        merged_into: merged_into(&visit.api, &ticket).await,
        ticket,
        alert,
        notice,
        key: fresh_key(),
        mine,
        order,
        place,
        near,
        watching,
        history,
        form_state: FormState::default(),
        price_text: PriceText::default(),
    })
}

#[derive(Template)]
#[template(path = "price_changed.html")]
struct PriceChangedPage {
    chrome: Chrome,
    ticket: Ticket,
    old: String,
    new: String,
    new_plain: String,
    key: String,
}

/// `POST /tickets/{id}/buy`: locks the ticket, or a group of its listing, at the price that was shown.
pub async fn buy(parts: Parts, visit: Visit, Path(id): Path<String>, form: Form) -> Response {
    if let Some(error) = guest::lost_tickets(&visit, std::slice::from_ref(&id)).await {
        return rejected(&visit, &id, &error).await.into_response();
    }
    guest::if_needed(parts, visit, form, |visit, form| lock(visit, id, form)).await
}

/// Locks a ticket. Visitors who cannot be guests are asked to sign in first.
pub async fn lock(visit: Visit, id: String, form: Form) -> Result<Response, PageError> {
    if visit.is_anonymous() {
        return sign::before(&visit, visit.page(), PendingAction::new(Origin::Ticket(id), &form));
    }
    visit.buyer()?;
    let seats = form.get("seats");
    let body = if seats.is_empty() { json!({ "ticketId": id, "price": form.get("price") }) } else { order_of(seats) };
    let error = match super::placing::adding(&visit, "/api/orders", body, form.get("key")).await {
        Ok(placed) => return Ok(placed.lead_on(|_| "")),
        Err(error) => error,
    };
    match error.code() {
        "price_changed" if seats.is_empty() => price_changed(&visit, &id, &form, &error).await,
        "price_changed" => {
            page(error.status, &found(&visit, &id, t!("event-price-changed-meanwhile-nothing-held").into(), "").await?)
        }
        _ if error.is_correctable() => rejected(&visit, &id, &error).await,
        _ => Err(error),
    }
}

/// Responds with the ticket's page and the reason why it was not locked.
async fn rejected(visit: &Visit, id: &str, error: &PageError) -> Result<Response, PageError> {
    page(error.status, &found(visit, id, refusal_message(error), "").await?)
}

/// Returns the ticket's page with the question whether the buyer accepts the new price.
async fn price_changed(visit: &Visit, id: &str, form: &Form, error: &PageError) -> Result<Response, PageError> {
    let ticket: Ticket = visit.api.get(format!("/api/tickets/{}", encoded(id))).json().await?;
    let amount = |name: &str| -> Option<Amount> { serde_json::from_str(&error.member(name)?).ok() };
    let new = amount("price").unwrap_or(ticket.price);
    let old = amount("seenPrice").map_or_else(|| form.get("price").to_string(), |old| old.shown(&ticket.currency));
    let (new_plain, new) = (new.plain(&ticket.currency), new.shown(&ticket.currency));
    let chrome = Chrome::new(visit, "home");
    page(StatusCode::CONFLICT, &PriceChangedPage { chrome, ticket, old, new, new_plain, key: fresh_key() })
}

/// `POST /tickets/{id}/join`: a place in the line. Visitors who are not signed in are asked to do that first.
pub async fn join(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return sign::before(&visit, visit.page(), PendingAction::new(Origin::Line(id), &form));
    }
    visit.signed_in()?;
    let joined = visit.api.post(format!("/api/tickets/{}/line", encoded(&id)), json!({})).send().await;
    settled(&visit, &id, joined.map(|_| "joined")).await
}

/// `POST /tickets/{id}/leave`
pub async fn leave(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let left = match visit.api.delete(format!("/api/tickets/{}/line", encoded(&id))).send().await {
        // The form was sent twice.
        Err(error) if error.code() == "place_not_found" => Ok("left"),
        left => left.map(|_| "left"),
    };
    settled(&visit, &id, left).await
}

/// `POST /tickets/{id}/watch`: an email when the price changes.
pub async fn watch(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let watched = visit.api.post(format!("/api/tickets/{}/watch", encoded(&id)), Value::Null).send().await;
    settled(&visit, &id, watched.map(|_| "watching")).await
}

/// `POST /tickets/{id}/unwatch`
pub async fn unwatch(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let unwatched = visit.api.delete(format!("/api/tickets/{}/watch", encoded(&id))).send().await;
    settled(&visit, &id, unwatched.map(|_| "unwatched")).await
}

/// Leads back to the ticket, with the result of the action or the reason why it was rejected.
pub async fn settled(visit: &Visit, id: &str, done: Result<&str, PageError>) -> Result<Response, PageError> {
    match done {
        Ok(done) => Ok(go(&format!("/tickets/{}?done={done}", encoded(id)))),
        Err(error) if error.is_correctable() => {
            let shown = found(visit, id, refusal_message(&error), "").await?;
            page(error.status, &shown)
        }
        Err(error) => Err(error),
    }
}

/// Returns the ticket's page with the next price in words, and the question whether it is right.
pub async fn asked_price(visit: &Visit, id: &str, form: &Form, price_text: PriceText) -> Result<Response, PageError> {
    let shown = found(visit, id, String::new(), "").await?;
    ok(&TicketPage { form_state: form.form_state(), price_text, ..shown })
}

/// Returns the ticket's page after an invalid next price, with the error next to the field.
pub async fn refused_price(visit: &Visit, id: &str, form: &Form, error: &PageError) -> Result<Response, PageError> {
    let mut shown = found(visit, id, String::new(), "").await?;
    shown.form_state = form.refused(error);
    shown.alert = shown.form_state.errors_beside(&["price"]).first().map(|error| error.to_string()).unwrap_or_default();
    page(error.status, &shown)
}
