//! Bank transfers for staff: the search for a line of the statement, the forms on an order's page, and the counter's
//! order for a customer who pays later.

use std::collections::BTreeSet;

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_events::bank_reference::{orders_in, reference};
use holdfast_intake::moment;
use holdfast_language::Locale;
use holdfast_model::bank_transfers::OwnBankAccountView;
use http::{StatusCode, Uri};
use serde::Deserialize;
use serde_json::{Value, json};

use super::order::settled;
use super::order_path::{Ids, path};
use super::shows::read_show;
use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::seller::organiser::bank_account;
use crate::shop::bank_transfer::pdf_or;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::Form;
use crate::ui::views::{Order, Show};
use crate::ui::visit::{Visit, go};
use crate::ui::{back_office, money, price, shown, time_field};

const LIST: &str = "/api/organisers/me/bank-transfers";
const ROWS: &str = "50";
/// The most references that one search takes.
const REFERENCES_MAX: usize = 100;
/// The number of references that fit one search of the API.
const REFERENCES_PER_CALL: usize = 10;
/// The longest search that the API takes, in characters.
const SEARCH_CHARS_MAX: usize = 300;
/// The value of the counter's button.
pub const METHOD: &str = "bank_transfer";
/// The field with the amount on the statement. The script of the counter would fill in one that is named `total`.
const ARRIVED: &str = "arrived";
const PAY_BY: &str = "payBy";
const PAID_AGAIN: &str = "paidAgain";
const LARGE_AMOUNT: &str = "largeAmount";

#[derive(Template)]
#[template(path = "box_bank_transfers.html")]
struct TransfersPage {
    chrome: Chrome,
    account: OwnBankAccountView,
    search: String,
    /// Without a search: whether it lists the sold and the ended ones too.
    lists_all: bool,
    orders: Vec<Order>,
    /// The references in the search that no order has.
    unknown: Vec<String>,
    next: Option<String>,
    /// Why the search was rejected.
    alert: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Search {
    q: String,
    all: String,
    cursor: String,
}

/// Returns one of the sorted `readings` for each reference in a text. By chance, check digits can also fit the beginning
/// of a reference, or the reference with the text after it.
fn longest(readings: &[String]) -> Vec<String> {
    let is_begun = |at: &usize| readings.get(at + 1).is_some_and(|next| next.starts_with(&readings[*at]));
    (0..readings.len()).filter(|at| !is_begun(at)).map(|at| readings[at].clone()).collect()
}

/// Returns the orders that have these references.
async fn with_references(visit: &Visit, references: &[String]) -> Result<Vec<Order>, PageError> {
    let mut orders: Vec<Order> = Vec::new();
    for some in references.chunks(REFERENCES_PER_CALL) {
        let found = visit.api.get(format!("{LIST}{}", query(&[("q", &some.join(" "))])));
        orders.extend(found.json::<Vec<Order>>().await?);
    }
    orders.sort_by_key(|order| order.id);
    orders.dedup_by_key(|order| order.id);
    Ok(orders)
}

/// `GET /sell/bank-transfers`
pub async fn find(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let Query(Search { q, all, cursor }) = Query::try_from_uri(&uri).unwrap_or_default();
    let search = q.trim();
    let readings = Vec::from_iter(BTreeSet::from_iter(orders_in(search).into_iter().map(reference)));
    let references = longest(&readings);
    let (mut orders, mut next, mut alert) = (Vec::new(), None, String::new());
    if references.len() > REFERENCES_MAX {
        alert = format!("This has {} references. Search for at most {REFERENCES_MAX} at a time.", references.len());
    } else if !references.is_empty() {
        orders = with_references(&visit, &readings).await?;
    } else if search.chars().count() > SEARCH_CHARS_MAX {
        alert = format!(
            "This has no correct reference. Search for a name or an order number, in at most {SEARCH_CHARS_MAX} characters."
        );
    } else {
        let open = if search.is_empty() && all.is_empty() { "true" } else { "" };
        let asked = query(&[("q", search), ("open", open), ("cursor", &cursor), ("limit", ROWS)]);
        let response = visit.api.get(format!("{LIST}{asked}")).send().await?;
        next = response.next_cursor().map(|cursor| query(&[("q", search), ("all", &all), ("cursor", &cursor)]));
        orders = response.json()?;
    }
    let is_found = |wanted: &String| orders.iter().any(|order| wanted.starts_with(&reference(order.id)));
    let unknown = references.into_iter().filter(|it| alert.is_empty() && !is_found(it)).collect();
    let status = if alert.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let transfers = TransfersPage {
        chrome: Chrome::new(&visit, back_office::ORDERS),
        account: bank_account::of_workplace(&visit).await,
        lists_all: !all.is_empty(),
        next: next.map(|next| visit.named(&format!("/sell/bank-transfers{next}"))),
        search: search.into(),
        orders,
        unknown,
        alert,
    };
    page(status, &transfers)
}

async fn read_order(visit: &Visit, ids: &Ids) -> Result<Order, PageError> {
    visit.signed_in()?;
    visit.api.get(format!("/api{}", path(ids))).uncounted().json().await
}

/// Returns whether staff have ticked a box that the cluster reads.
fn is_ticked(visit: &Visit, form: &Form, field: &str) -> bool {
    visit.is_raised && !form.get(field).is_empty()
}

/// Returns what staff do about an amount that is not the order's total.
fn other_amount(order: &Order, arrived_minor: u64) -> String {
    let total_minor = order.total.minor(order.currency).unwrap_or_default();
    let difference = money::of_minor(total_minor.abs_diff(arrived_minor), order.currency.code());
    match arrived_minor < total_minor {
        true => format!(
            "That is {difference} too little. Ask the buyer for the rest, and confirm {} once it has arrived",
            order.total()
        ),
        false => format!("That is {difference} too much. Confirm {}, and return the rest yourself", order.total()),
    }
}

async fn confirm_amount(visit: &Visit, ids: &Ids, form: &Form) -> Result<&'static str, PageError> {
    let order = read_order(visit, ids).await?;
    if order.is_complete() {
        return Ok("confirmed-before");
    }
    let arrived = price::amount(form, ARRIVED, order.currency)?;
    let mut body = json!({ "orderId": order.id, "method": "external", "total": arrived.plain() });
    body[PAID_AGAIN] = is_ticked(visit, form, PAID_AGAIN).into();
    let error = match visit.api.post(format!("/api/shows/{}/issue", encoded(&ids.0)), body).send().await {
        Ok(_) => return Ok("confirmed"),
        Err(error) => error,
    };
    let reason = match error.code() {
        "counter_price_changed" => {
            return Err(PageError::field(ARRIVED, "invalid", &other_amount(&order, arrived.minor)));
        }
        "order_expired" => "The order has run out, and its tickets are no longer free. Record the money, and return it",
        "sale_ended" => "The event is over, so the money buys nothing. Record it, and return it",
        "repayment_due" => "This money is recorded as going back. Set that amount to 0 before you confirm the order",
        "already_repaid" => "Money for this order was returned. Confirm it only if the buyer has paid again since",
        _ => return Err(error),
    };
    Err(PageError::bad("not_confirmed", reason))
}

/// `POST /sell/shows/{id}/orders/{order}/confirm`
pub async fn confirm(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    settled(&visit, &ids, &form, confirm_amount(&visit, &ids, &form).await).await
}

/// Returns whether a time to pay is still possible. It is at the latest the show's start.
pub fn has_time_to_pay(visit: &Visit, show: &Show) -> bool {
    show.as_seat().starts_ms() > Some(visit.now_ms())
}

/// Returns the body with a form's time to pay, if it has one.
async fn pay_by(visit: &Visit, show: &str, form: &Form) -> Result<Value, PageError> {
    let show = read_show(visit, show).await?;
    if !has_time_to_pay(visit, &show) {
        return Err(PageError::conflict("show_begun", "The event has begun, so no time is left for a bank transfer"));
    }
    let zone = show.as_seat().zone();
    let pay_by = time_field::read(form, PAY_BY, Some(&zone), None)?.and_then(moment::rfc3339);
    Ok(pay_by.map_or(json!({}), |time| json!({ PAY_BY: time })))
}

async fn request(visit: &Visit, order: &str, body: Value) -> Result<(), PageError> {
    visit.api.post(format!("/api/orders/{}/bank-transfer", encoded(order)), body).send().await.map(drop)
}

/// `POST /sell/shows/{id}/orders/{order}/pay-by`
pub async fn reschedule(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let done = match pay_by(&visit, &ids.0, &form).await {
        Ok(_) if form.get(PAY_BY).is_empty() => {
            Err(PageError::field(PAY_BY, "required", "Enter the new date and time"))
        }
        Ok(body) => request(&visit, &ids.1, body).await,
        Err(error) => Err(error),
    };
    settled(&visit, &ids, &form, done.map(|()| "rescheduled")).await
}

/// `POST /sell/shows/{id}/orders/{order}/request-to`: corrects the address of an order from the counter.
pub async fn correct_email(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let done = request(&visit, &ids.1, json!({ "email": form.get("email") })).await;
    settled(&visit, &ids, &form, done.map(|()| "requested")).await
}

/// `POST /sell/shows/{id}/orders/{order}/release`
pub async fn release(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let order = read_order(&visit, &ids).await?;
    let done = visit.api.delete(format!("/api/orders/{}", order.id)).send().await;
    settled(&visit, &ids, &form, done.map(|_| "released")).await
}

async fn record_amount(visit: &Visit, ids: &Ids, form: &Form) -> Result<&'static str, PageError> {
    let order = read_order(visit, ids).await?;
    let amount = price::amount(form, "amount", order.currency)?;
    let body = json!({ "amount": amount.plain(), LARGE_AMOUNT: is_ticked(visit, form, LARGE_AMOUNT) });
    shown::check_until_raised(visit, form, &body, std::future::ready(Ok(recorded(&order)))).await?;
    let recorded = visit.api.post(format!("/api{}/received", path(ids)), shown::expecting(visit, form, body));
    match recorded.once(&form.key_for(&["amount", LARGE_AMOUNT])).send().await {
        Ok(_) => Ok("received"),
        Err(error) if error.code() == "large_amount" => {
            let message = format!("That is far more than the order’s {}. Correct it, or tick the box", order.total());
            Err(PageError::field("amount", error.code(), &message))
        }
        Err(error) => Err(error),
    }
}

/// `POST /sell/shows/{id}/orders/{order}/received`
pub async fn record_money(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    settled(&visit, &ids, &form, record_amount(&visit, &ids, &form).await).await
}

/// Returns the field `shown` for all the money that staff have recorded for an ended order.
pub fn recorded(order: &Order) -> String {
    let amounts = order.bank_transfer.iter().flat_map(|transfer| [transfer.repayment_due, transfer.repaid]).flatten();
    shown::amount(amounts.filter_map(|amount| amount.minor(order.currency)).sum::<u64>(), order.currency)
}

/// `GET /sell/shows/{id}/orders/{order}/payment-request.pdf`: the payment request in its order's language.
pub async fn pdf(visit: Visit, Path(ids): Path<Ids>) -> Result<Response, PageError> {
    let order = read_order(&visit, &ids).await?;
    let language = order.language.as_ref().or(visit.brand.languages().first());
    Locale::of(language.map_or("en", String::as_str))
        .scope(pdf_or(&visit, &ids.1, &format!("/sell{}", path(&ids))))
        .await
}

/// Holds the tickets of the counter's form, whose `body` would issue them, and sends the payment request. Both steps can
/// be repeated, so a form that is sent again continues.
pub async fn order_at_counter(visit: &Visit, show: &str, form: &Form, mut body: Value) -> Result<Response, PageError> {
    let pay_by = pay_by(visit, show, form).await?;
    if let Some(field) = ["name", "email"].into_iter().find(|field| form.get(field).is_empty()) {
        return Err(PageError::field(field, "required", "A bank transfer needs the customer’s name and email"));
    }
    body.as_object_mut().and_then(|body| body.remove("method"));
    body["hold"] = true.into();
    let issue = visit.api.post(format!("/api/shows/{}/issue", encoded(show)), body);
    let order = issue.once(form.get("key")).json::<Order>().await?.id.to_string();
    let error = match request(visit, &order, pay_by).await {
        Ok(()) => return Ok(go(&format!("/sell{}?done=requested", path(&(show.into(), order))))),
        Err(error) if error.is_correctable() => error,
        Err(error) => return Err(error),
    };
    // The form comes back with a new key, and the hold would keep its seats. If this fails, the hold runs out.
    if read_order(visit, &(show.into(), order.clone())).await.is_ok_and(|held| held.bank_transfer.is_none()) {
        let _ = visit.api.delete(format!("/api/orders/{order}")).uncounted().send().await;
    }
    Err(match error.member("reason").as_deref() {
        Some("too_late") => {
            PageError::field(PAY_BY, "required", "The event starts within five days, so enter a time to pay")
        }
        _ => error,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reference_whose_beginning_has_the_same_check_digits_counts_once() {
        let readings = ["RF2300F3K9", "RF6200002H", "RF6200002HU3"].map(String::from);
        assert_eq!(longest(&readings), ["RF2300F3K9", "RF6200002HU3"]);
    }
}
