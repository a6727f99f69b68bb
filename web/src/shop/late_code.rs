//! A code that a buyer enters at the checkout. It orders the same tickets again, in place of the unpaid order.

use std::collections::BTreeMap;

use axum::extract::Path;
use axum::response::Response;
use holdfast_events::wire::types::OrderStatus;
use holdfast_language::t;
use serde_json::{Value, json};

use super::orders::{found, shown};
use super::own_order::own_order;
use super::placing;
use super::room::admission::Admission;
use super::shows::code::{BuyersShow, CODE};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::money::AmountExt;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Line, Order, Show};
use crate::ui::visit::{Visit, go};

/// Returns whether a code could apply to an order of an organised show, and a new order would replace it.
pub fn takes_code(order: &Order) -> bool {
    let is_plain = |line: &Line| line.category.category_id.is_some() && !line.resale && line.discount.is_none();
    !order.from_waiting_list && !order.hold && order.bank_transfer.is_none() && order.tickets.iter().all(is_plain)
}

/// Returns whether the discount with which a show was read lowers a line's price.
fn is_lowered(show: &Show, line: &Line) -> bool {
    let category = show.categories().iter().find(|category| Some(category.id) == line.category.category_id);
    let Some(category) = category.filter(|category| category.discounted_price.is_some()) else { return false };
    let is_step = |name: &String| category.prices.iter().any(|named| named.is_step() && named.name == *name);
    line.category.price_name.as_ref().is_none_or(is_step)
}

/// Returns the route and the body that order the same tickets, at no higher price. Standing tickets cannot be named, so
/// it asks for a number in each of their categories. Until the raise, so it does for the seats that come with them.
fn same_tickets(visit: &Visit, show: &Show, order: &Order) -> (String, Value) {
    let price = |line: &Line| line.price.plain(show.currency.code());
    let seat =
        |line: &Line| json!({ "ticketId": line.id, "maxPrice": price(line), "priceName": line.category.price_name });
    let is_named = |line: &&Line| line.seat.seat.is_some() && (visit.is_raised || order.has_seats());
    let (seats, counted): (Vec<&Line>, Vec<&Line>) = order.tickets.iter().partition(is_named);
    let mut categories: BTreeMap<_, Vec<&Line>> = BTreeMap::new();
    for line in counted {
        categories.entry(line.category.category_id).or_default().push(line);
    }
    let party = |(category, lines): (_, Vec<&Line>)| {
        let dearest = lines.iter().copied().max_by_key(|line| line.price.minor(show.currency));
        let names: Vec<_> = lines.iter().filter_map(|line| line.category.price_name.as_ref()).collect();
        json!({ "quantity": lines.len(), "categoryId": category, "maxPrice": dearest.map(price), "priceNames": names })
    };
    placing::request(
        &show.id.to_string(),
        seats.into_iter().map(seat).collect(),
        categories.into_iter().map(party).collect(),
    )
}

fn after_turn() -> PageError {
    PageError::field(CODE, "invalid", t!("order-code-after-turn"))
}

async fn order_again(visit: &Visit, order: &Order, form: &Form) -> Result<Response, PageError> {
    // A second tap finds the order cancelled, and its key then leads to the order of the first.
    let is_unpaid = matches!(order.status, OrderStatus::Created | OrderStatus::Cancelled);
    let show = order.tickets.first().and_then(|line| line.seat.show_id);
    let Some(show) = show.filter(|_| is_unpaid && takes_code(order)) else {
        return Ok(go(&format!("/orders/{}", order.id)));
    };
    // This comes first, because the show's pages remember a valid code.
    let plain = visit.api.show(show).await?;
    if order.is_open() && plain.closed.is_none() && Admission::read(visit, &plain).await.needs_pass {
        return Err(after_turn());
    }
    let BuyersShow { show, code } = BuyersShow::with_code(visit, &show.to_string(), form.get(CODE).into()).await?;
    if !code.problem.is_empty() {
        return Err(PageError::field(CODE, "invalid", code.problem));
    }
    if !order.tickets.iter().any(|line| is_lowered(&show, line)) {
        // The buyer chooses a price that the code opens on the show's page.
        let opens_price =
            show.categories().iter().flat_map(|category| &category.prices).any(|named| named.needs_code());
        return match opens_price {
            true => {
                Ok(go(&(show.path() + &query(&[(CODE, &code.valid), ("tickets", &order.tickets.len().to_string())]))))
            }
            false => Err(PageError::field(CODE, "invalid", t!("order-code-lowers-nothing"))),
        };
    }
    let (path, mut body) = same_tickets(visit, &show, order);
    body[CODE] = code.valid.into();
    let placed = placing::replacing(visit, &path, body, &form.key_for(&[CODE])).await?;
    let is_lost = |new: &Order, line: &Line| line.seat.seat.is_some() && new.tickets.iter().all(|it| it.id != line.id);
    Ok(placed.lead_on(|new| if order.tickets.iter().any(|line| is_lost(new, line)) { "?done=other-seats" } else { "" }))
}

/// `POST /orders/{id}/code`: if the new order is rejected, the buyer keeps this one.
pub async fn apply(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let ordered = order_again(&visit, &own_order(&visit, &id).await?, &form).await;
    match ordered.map_err(|error| if error.code() == "pass_required" { after_turn() } else { error }) {
        Err(error) if error.is_correctable() => {
            let mut page = found(&visit, &id, "").await?;
            let is_dearer = ["price_changed", "above_max_price", "price_not_available"].contains(&error.code());
            page.reject_code(if is_dearer {
                t!("order-code-after-price-change").into()
            } else {
                refusal_message(&error)
            });
            shown(error.status, &page)
        }
        result => result,
    }
}
