//! Bank transfers for staff: the search for a line of the statement, the forms on an order's page, and the counter's
//! order for a customer who pays later.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_api::model::bank_transfers::OwnBankAccountView;
use holdfast_events::bank_reference::{orders_in, reference};
use holdfast_intake::moment;
use holdfast_intake::price::{self, Expected, Price};
use holdfast_language::Locale;
use holdfast_ledger::money::Currency;
use http::Uri;
use serde::Deserialize;
use serde_json::{Value, json};

use super::order::{Ids, path, settled};
use super::shows::read_show;
use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::seller::organiser::bank_account;
use crate::shop::bank_transfer::pdf_or;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::form::Form;
use crate::ui::views::{BankTransferExt, IssuedExt, Order, OrderExt, SeatExt};
use crate::ui::visit::{Visit, go};
use crate::ui::{back_office, money, time_field};

const ROWS: &str = "50";
/// The longest line of a statement that is searched, in characters.
const LINE_CHARS_MAX: usize = 1_000;
/// The longest search that the API takes, in characters.
const SEARCH_CHARS_MAX: usize = 300;
/// The value of the counter's button.
pub const METHOD: &str = "bank_transfer";
/// The field with the amount on the statement. The script of the counter would fill in one that is named `total`.
const ARRIVED: &str = "arrived";
const PAY_BY: &str = "payBy";

#[derive(Template)]
#[template(path = "box_bank_transfers.html")]
struct TransfersPage {
    chrome: Chrome,
    account: OwnBankAccountView,
    search: String,
    /// Without a search: whether it lists the sold and the ended ones too.
    lists_all: bool,
    orders: Vec<Order>,
    next: Option<String>,
}

impl TransfersPage {
    /// Returns whether the search has a reference with the right check digits.
    fn has_reference(&self) -> bool {
        !orders_in(&self.search).is_empty()
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Search {
    q: String,
    all: String,
    cursor: String,
}

/// Returns a line of a statement within the length of the API's searches: its references if it has any, or its beginning.
fn shortened(line: &str) -> String {
    let references = Vec::from_iter(orders_in(line).into_iter().map(reference)).join(" ");
    let search = if references.is_empty() { line } else { &references };
    search.chars().take(SEARCH_CHARS_MAX).collect()
}

/// `GET /sell/bank-transfers`
pub async fn find(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let Query(Search { q, all, cursor }) = Query::try_from_uri(&uri).unwrap_or_default();
    let search: String = q.trim().chars().take(LINE_CHARS_MAX).collect();
    let open = if search.is_empty() && all.is_empty() { "true" } else { "" };
    let asked = query(&[("q", &shortened(&search)), ("open", open), ("cursor", &cursor), ("limit", ROWS)]);
    let response = visit.api.get(format!("/api/organisers/me/bank-transfers{asked}")).send().await?;
    let next = response.next_cursor().map(|cursor| query(&[("q", &search), ("all", &all), ("cursor", &cursor)]));
    ok(&TransfersPage {
        chrome: Chrome::new(&visit, back_office::ORDERS),
        account: bank_account::of_workplace(&visit).await,
        lists_all: !all.is_empty(),
        orders: response.json()?,
        next: next.map(|next| visit.named(&format!("/sell/bank-transfers{next}"))),
        search,
    })
}

async fn read_order(visit: &Visit, ids: &Ids) -> Result<Order, PageError> {
    visit.signed_in()?;
    visit.api.get(format!("/api{}", path(ids))).uncounted().json().await
}

fn amount_in(form: &Form, field: &str, currency: Currency) -> Result<Price, PageError> {
    let expected = Expected::chosen(currency);
    price::read(form.get(field), expected).map_err(|unread| PageError::field(field, unread.code, &unread.message))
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
    let arrived = amount_in(form, ARRIVED, order.currency)?;
    let body = json!({ "orderId": order.id, "method": "external", "total": arrived.plain() });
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
        _ => return Err(error),
    };
    Err(PageError::bad("not_confirmed", reason))
}

/// `POST /sell/shows/{id}/orders/{order}/confirm`
pub async fn confirm(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    settled(&visit, &ids, &form, confirm_amount(&visit, &ids, &form).await).await
}

/// Returns the body with a form's time to pay, if it has one.
async fn pay_by(visit: &Visit, show: &str, form: &Form) -> Result<Value, PageError> {
    let zone = read_show(visit, show).await?.as_seat().zone();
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

/// `POST /sell/shows/{id}/orders/{order}/received`
pub async fn record_money(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let done = match amount_in(&form, "amount", read_order(&visit, &ids).await?.currency) {
        Ok(it) => visit.api.post(format!("/api{}/received", path(&ids)), json!({ "amount": it.plain() })).send().await,
        Err(error) => Err(error),
    };
    settled(&visit, &ids, &form, done.map(|_| "received")).await
}

/// `GET /sell/shows/{id}/orders/{order}/payment-request.pdf`: the payment request in its order's language.
pub async fn pdf(visit: Visit, Path(ids): Path<Ids>) -> Result<Response, PageError> {
    let order = read_order(&visit, &ids).await?;
    let language = order.language.as_ref().or(visit.brand.languages.first());
    Locale::of(language.map_or("en", String::as_str))
        .scope(pdf_or(&visit, &ids.1, &format!("/sell{}", path(&ids))))
        .await
}

/// Holds the tickets of the counter's form, whose `body` would issue them, and sends the payment request. Both steps can
/// be repeated, so a form that is sent again continues.
pub async fn order_at_counter(visit: &Visit, show: &str, form: &Form, mut body: Value) -> Result<Response, PageError> {
    if let Some(field) = ["name", "email"].into_iter().find(|field| form.get(field).is_empty()) {
        return Err(PageError::field(field, "required", "A bank transfer needs the customer’s name and email"));
    }
    let pay_by = pay_by(visit, show, form).await?;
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
