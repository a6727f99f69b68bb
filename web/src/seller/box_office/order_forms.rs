//! The forms of an order's page that staff have. Operators have those that refund or send the tickets, at their own address.

use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::id::TicketId;
use serde_json::{Value, json};

use super::order::{saved, warning};
use super::order_path::{FOR_OPERATORS, FOR_STAFF, OrderPath};
use super::order_stakes::Stake;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::refund_form::ticked;
use crate::ui::form::Form;
use crate::ui::refusal_message::if_request_ended;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::{Line, Order};
use crate::ui::visit::{Visit, go};
use crate::ui::{price, shown};

pub fn routes() -> PageRoutes {
    let of_both = |routes: PageRoutes, page| {
        routes
            .form(page, "/refund", Load::Exempt, refund_tickets)
            .form(page, "/refund-amount", Load::Exempt, refund_amount)
            .form(page, "/grant-refund", Load::Exempt, grant_request)
            .form(page, "/refuse-refund", Load::Exempt, refuse_request)
            .form(page, "/resend", Load::Exempt, resend)
    };
    [FOR_STAFF, FOR_OPERATORS]
        .into_iter()
        .fold(PageRoutes::default(), of_both)
        .form(FOR_STAFF, "/relist", Load::Exempt, relist)
        .form(FOR_STAFF, "/repaid", Load::Exempt, record_repaid)
        .form(FOR_STAFF, "/unpaid", Load::Exempt, record_unpaid)
        .form(FOR_STAFF, "/withdraw-refunds", Load::Exempt, withdraw_refunds)
        .form(FOR_STAFF, "/email", Load::Exempt, correct_email)
        .form(FOR_STAFF, "/name", Load::Exempt, correct_name)
}

pub(super) async fn read(visit: &Visit, at: &OrderPath) -> Result<Order, PageError> {
    visit.signed_in()?;
    visit.api.get(at.api()).uncounted().json().await
}

/// Sends a form. Its key turns a double click into one action.
pub(super) async fn send(visit: &Visit, path: String, form: &Form, body: Value) -> Result<(), PageError> {
    visit.signed_in()?;
    let key = form.key_for(&["ticket", "amount", "reason"]);
    visit.api.post(path, body).once(&key).send().await.map(drop)
}

/// Sends a form that acts only on the tickets and the amount that its page has shown.
pub(super) async fn send_as_shown(
    visit: &Visit,
    (at, stake): (&OrderPath, Stake<'_>),
    path: String,
    form: &Form,
    body: Value,
) -> Result<(), PageError> {
    shown::check_until_raised(visit, form, &body, Box::pin(stake.read(visit, at))).await?;
    send(visit, path, form, shown::expecting(visit, form, body)).await
}

/// Fails if one of these tickets has a warning that the form did not show.
pub(super) fn check_warned(form: &Form, lines: &[&Line]) -> Result<(), PageError> {
    if lines.iter().all(|line| warning(line).is_none() || form.get("warned").contains(&line.id.to_string())) {
        return Ok(());
    }
    Err(PageError::conflict("ticket_in_use", "Nothing was refunded: a ticket was used or passed on meanwhile"))
}

/// Puts the seats among these tickets, which are void by now, on sale again if the form says so. A used seat is taken.
async fn relist_if_ticked(visit: &Visit, at: &OrderPath, form: &Form, before: &[&Line]) {
    if form.get("relist").is_empty() {
        return;
    }
    // If a request fails, the tickets stay void, and the page offers the seats again.
    let Ok(order) = read(visit, at).await else { return };
    let is_unused = |id: TicketId| before.iter().any(|line| line.id == id && line.admitted_at.is_none());
    let seats: Vec<TicketId> =
        order.tickets.iter().filter(|it| it.off_sale && is_unused(it.id)).map(|it| it.id).collect();
    if !seats.is_empty() {
        let _ = visit.api.post(format!("{}/relist", at.api()), json!({ "ticketIds": seats })).uncounted().send().await;
    }
}

async fn refund_ticked(visit: &Visit, at: &OrderPath, form: &Form) -> Result<(), PageError> {
    let (order, ticked) = (read(visit, at).await?, ticked(form)?);
    let mut lines = order.unrefunded_tickets();
    lines.retain(|line| ticked.contains(&line.id.to_string().as_str()));
    check_warned(form, &lines)?;
    send_as_shown(visit, (at, Stake::Left), format!("{}/refund", at.api()), form, json!({ "ticketIds": ticked }))
        .await?;
    relist_if_ticked(visit, at, form, &lines).await;
    Ok(())
}

async fn refund_tickets(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let done = refund_ticked(&visit, &at, &form).await;
    at.respond(&visit, &form, done.map(|()| "refund")).await
}

async fn refund_typed(visit: &Visit, at: &OrderPath, form: &Form) -> Result<(), PageError> {
    let order = read(visit, at).await?;
    let amount = price::amount(form, "amount", order.currency)?;
    check_warned(form, &order.unrefunded_tickets())?;
    let body = json!({ "amount": amount.plain() });
    send_as_shown(visit, (at, Stake::Left), format!("{}/refund", at.api()), form, body).await
}

async fn refund_amount(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let done = refund_typed(&visit, &at, &form).await;
    at.respond(&visit, &form, done.map(|()| "amount")).await
}

async fn grant(visit: &Visit, at: &OrderPath, form: &Form) -> Result<(), PageError> {
    let order = read(visit, at).await?;
    let mut lines = order.unrefunded_tickets();
    lines.retain(|line| order.open_request().is_some_and(|request| request.open_ticket_ids.contains(&line.id)));
    check_warned(form, &lines)?;
    let path = format!("/api/refund-requests/{}/grant", order.id);
    send_as_shown(visit, (at, Stake::Request), path, form, json!({})).await.map_err(if_request_ended)?;
    relist_if_ticked(visit, at, form, &lines).await;
    Ok(())
}

async fn grant_request(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let done = grant(&visit, &at, &form).await;
    at.respond(&visit, &form, done.map(|()| "refund")).await
}

async fn refuse_request(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let path = match at.show {
        Some(_) => format!("/api/refund-requests/{}/refuse", encoded(&at.order)),
        None => format!("{}/refuse-refund", at.api()),
    };
    let body = json!({ "reason": form.get("reason") });
    let done = send_as_shown(&visit, (&at, Stake::Request), path, &form, body).await.map_err(if_request_ended);
    at.respond(&visit, &form, done.map(|()| "refused")).await
}

async fn relist(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let body = json!({ "ticketIds": [form.get("ticket")] });
    let done = visit.api.post(format!("{}/relist", at.api()), body).send().await;
    at.respond(&visit, &form, done.map(|_| "relist")).await
}

/// Leads back to the list of repayments, if the form is on it.
async fn record_repaid(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let done = send_as_shown(&visit, (&at, Stake::Due), format!("{}/repaid", at.api()), &form, json!({})).await;
    if let Some(show) = at.show.as_deref().filter(|_| done.is_ok() && form.get("from") == "list") {
        return Ok(go(&format!("/sell/shows/{}/orders?repayment=due&done=repaid", encoded(show))));
    }
    at.respond(&visit, &form, done.map(|()| "repaid")).await
}

async fn record_unpaid(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let order = read(&visit, &at).await?;
    let done = send_as_shown(&visit, (&at, Stake::Whole), format!("{}/unpaid", at.api()), &form, json!({})).await;
    if done.is_ok() {
        relist_if_ticked(&visit, &at, &form, &order.unrefunded_tickets()).await;
    }
    at.respond(&visit, &form, done.map(|()| "unpaid")).await
}

async fn withdraw_refunds(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let body = json!({ "reason": form.get("reason") });
    let done = send_as_shown(&visit, (&at, Stake::Due), format!("{}/withdraw-refunds", at.api()), &form, body).await;
    at.respond(&visit, &form, done.map(|()| "withdrawn")).await
}

async fn correct_email(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let (body, key) = (json!({ "email": form.get("email") }), form.key_for(&["email"]));
    let edits = form.edits(&saved(&read(&visit, &at).await?, "email"));
    let response = edits.send(visit.api.put(format!("{}/email", at.api()), body).once(&key)).await;
    let corrected = response.and_then(|response| response.json::<Order>());
    let is_same = |order: Order| order.email.is_some_and(|email| email.eq_ignore_ascii_case(form.get("before")));
    at.respond(&visit, &form, corrected.map(|order| if is_same(order) { "same-email" } else { "email" })).await
}

async fn correct_name(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    let name = format!("/api/orders/{}/name", encoded(&at.order));
    let edits = form.edits(&saved(&read(&visit, &at).await?, "name"));
    let done = edits.send(visit.api.put(name, json!({ "name": edits.form.get("name") }))).await;
    at.respond(&visit, &form, done.map(|_| "name")).await
}

async fn resend(visit: Visit, Path(at): Path<OrderPath>, form: Form) -> Result<Response, PageError> {
    if !read(&visit, &at).await?.has_valid_tickets() {
        return at.respond(&visit, &form, Ok("resend")).await;
    }
    let done = visit.api.post(format!("{}/resend", at.api()), json!({})).once(form.get("key")).send().await;
    at.respond(&visit, &form, done.map(|_| "resend")).await
}
