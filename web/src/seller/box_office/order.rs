//! One order of a show, as its staff see it, and what they do with it.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::price::{self, Expected};
use holdfast_language::Locale;
use holdfast_ledger::id::TicketId;
use holdfast_ledger::money::Currency;
use http::Uri;
use serde_json::json;

use super::shows::read_show;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::held::Held;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{BankTransferExt, IssuedExt, Line, Order, OrderExt, OrderRefundsExt, RefundExt, Show};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;
use crate::wallet::my_tickets::pdf_of;

/// The ids of the show and the order.
pub type Ids = (String, String);

/// Returns the path of an order, below `/api` and `/sell`.
pub fn path((show, order): &Ids) -> String {
    format!("/shows/{}/orders/{}", encoded(show), encoded(order))
}

#[derive(Template)]
#[template(path = "box_order.html")]
struct OrderPage {
    chrome: Chrome,
    show: Show,
    order: Order,
    form_state: FormState,
    key: String,
    notice: &'static str,
    alert: String,
}

impl OrderPage {
    async fn read(visit: &Visit, ids: &Ids) -> Result<OrderPage, PageError> {
        let show = read_show(visit, &ids.0).await?;
        let order = visit.api.get(format!("/api{}", path(ids))).json().await?;
        let (chrome, form_state, key) = (Chrome::new(visit, back_office::ORDERS), FormState::default(), fresh_key());
        Ok(OrderPage { chrome, show, order, form_state, key, notice: "", alert: String::new() })
    }

    fn has_valid_tickets(&self) -> bool {
        self.order.is_complete() && !self.order.unrefunded_tickets().is_empty() && !self.show.is_cancelled()
    }

    /// Returns the number of seats that a refund would take off sale.
    fn seats(&self) -> usize {
        self.order.unrefunded_tickets().iter().filter(|line| line.seat.seat.is_some()).count()
    }

    /// Only the one ticket of an order is ticked in advance.
    fn is_ticked(&self, line: &Line) -> bool {
        self.order.tickets.len() == 1 || self.form_state.has("ticket", &line.id.to_string())
    }

    fn refundable_minor(&self, line: &Line) -> u64 {
        line.refundable.unwrap_or(line.price).minor(self.order.currency).unwrap_or_default()
    }

    /// Returns whether transferred money has to go back. That is no refund, so it cannot be withdrawn.
    fn has_transferred_money(&self) -> bool {
        self.order.bank_transfer.as_ref().is_some_and(|transfer| transfer.repayment_due.is_some())
    }

    fn can_relist(&self, line: &Line) -> bool {
        line.off_sale && self.order.may_refund && !self.show.is_cancelled()
    }

    fn notice_of(&self, done: &str) -> &'static str {
        match done {
            "refund" if self.order.tickets.iter().any(|line| line.off_sale) => {
                "The tickets are no longer valid. Seats that are marked “Off sale” stay so until you put them on sale."
            }
            "refund" if self.order.method.is_some() => "The tickets are no longer valid, and can be sold again.",
            "refund" => "The tickets are no longer valid. They can be sold again when the refund has arrived.",
            "amount" if self.order.method.is_some() => "The repayment is recorded.",
            "amount" => "The refund is on its way.",
            "exchange" if self.order.email.is_some() => {
                "The tickets are exchanged. The new ones are on their way to the buyer."
            }
            "exchange" => "The tickets are exchanged. Print the new ones, because the old codes no longer work.",
            "name" => "The name is saved.",
            "relist" => "The seat goes on sale again.",
            "repaid" => "The repayment is recorded.",
            "requested" => "The payment request is on its way to the customer.",
            "rescheduled" => "The new date is saved, and on its way to the buyer.",
            "confirmed" => "The payment is confirmed, and the tickets are on their way to the buyer.",
            "confirmed-before" => "This order was confirmed already. If its money has come twice, return it once.",
            "released" => "The order has ended, and the buyer is told not to pay.",
            "received" => "The amount is recorded.",
            "unpaid" if self.order.is_voided() => "The confirmation is void.",
            "unpaid" => "The invoice is cancelled.",
            "withdrawn" => "The refund is withdrawn.",
            "email" | "resend" => "The tickets are on their way to the buyer’s address.",
            _ => "",
        }
    }
}

/// `GET /sell/shows/{id}/orders/{order}`
pub async fn show(visit: Visit, Path(ids): Path<Ids>, uri: Uri) -> Result<Response, PageError> {
    let order = OrderPage::read(&visit, &ids).await?;
    let done = uri.query().and_then(|query| query.strip_prefix("done=")).unwrap_or_default();
    ok(&OrderPage { notice: order.notice_of(done), ..order })
}

/// `GET /sell/shows/{id}/orders/{order}/tickets.pdf`: the tickets in their order's language.
pub async fn pdf(visit: Visit, Path(ids): Path<Ids>) -> Result<Response, PageError> {
    visit.signed_in()?;
    let mut tickets: Vec<Held> = visit.api.get(format!("/api{}/tickets", path(&ids))).json().await?;
    tickets.retain(|ticket| ticket.token.is_some());
    let order: Order = visit.api.get(format!("/api{}", path(&ids))).uncounted().json().await?;
    let language = order.language.as_ref().or(visit.brand.languages.first());
    Locale::of(language.map_or("en", String::as_str)).scope(pdf_of(&visit, tickets)).await
}

/// Leads to the order's page, which reports what was `done`, or shows it with the reason why it was not.
pub(super) async fn settled(
    visit: &Visit,
    ids: &Ids,
    form: &Form,
    done: Result<&str, PageError>,
) -> Result<Response, PageError> {
    match done {
        Ok(done) => Ok(go(&format!("/sell{}?done={done}", path(ids)))),
        Err(error) if error.is_correctable() => {
            let (form_state, alert) = (form.refused(&error), refusal_message(&error));
            page(error.status, &OrderPage { form_state, alert, ..OrderPage::read(visit, ids).await? })
        }
        Err(error) => Err(error),
    }
}

/// Refunds the ticked tickets, and then puts their seats on sale again if the form asks for it.
async fn refund_ticked(visit: &Visit, ids: &Ids, form: &Form) -> Result<(), PageError> {
    let ticked = form.fields().iter().filter(|(field, _)| field == "ticket");
    let ticked: Vec<TicketId> = ticked.filter_map(|(_, id)| id.parse().ok()).collect();
    if ticked.is_empty() {
        return Err(PageError::bad("required", "Tick the tickets that you refund"));
    }
    let (api, key) = (format!("/api{}", path(ids)), form.key_for(&["ticket"]));
    let order: Order =
        visit.api.post(format!("{api}/refund"), json!({ "ticketIds": ticked })).once(&key).json().await?;
    relist_if_ticked(visit, ids, form, order.tickets.iter().filter(|line| ticked.contains(&line.id)).collect()).await;
    Ok(())
}

/// Puts the seats among these void tickets on sale again, if the form says so.
async fn relist_if_ticked(visit: &Visit, ids: &Ids, form: &Form, lines: Vec<&Line>) {
    let seats: Vec<TicketId> = lines.into_iter().filter(|line| line.off_sale).map(|line| line.id).collect();
    if !seats.is_empty() && !form.get("relist").is_empty() {
        // If this fails, the tickets stay void, and the page offers the seats again.
        let relist = format!("/api{}/relist", path(ids));
        let _ = visit.api.post(relist, json!({ "ticketIds": seats })).uncounted().send().await;
    }
}

/// `POST /sell/shows/{id}/orders/{order}/refund`
pub async fn refund_tickets(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let done = refund_ticked(&visit, &ids, &form).await;
    settled(&visit, &ids, &form, done.map(|()| "refund")).await
}

/// `POST /sell/shows/{id}/orders/{order}/refund-amount`
pub async fn refund_amount(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let currency = form.get("currency").parse().unwrap_or(Currency::USD);
    let (api, key) = (format!("/api{}/refund", path(&ids)), form.key_for(&["amount"]));
    let done = match price::read(form.get("amount"), Expected::chosen(currency)) {
        Ok(amount) => visit.api.post(api, json!({ "amount": amount.plain() })).once(&key).send().await,
        Err(unread) => Err(PageError::field("amount", unread.code, &unread.message)),
    };
    settled(&visit, &ids, &form, done.map(|_| "amount")).await
}

/// `POST /sell/shows/{id}/orders/{order}/relist`
pub async fn relist(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let body = json!({ "ticketIds": [form.get("ticket")] });
    let done = visit.api.post(format!("/api{}/relist", path(&ids)), body).send().await;
    settled(&visit, &ids, &form, done.map(|_| "relist")).await
}

/// `POST /sell/shows/{id}/orders/{order}/repaid`: leads back to the list of repayments, if the form is on it.
pub async fn record_repaid(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let done = visit.api.post(format!("/api{}/repaid", path(&ids)), json!({})).send().await;
    if done.is_ok() && form.get("from") == "list" {
        return Ok(go(&format!("/sell/shows/{}/orders?repayment=due&done=repaid", encoded(&ids.0))));
    }
    settled(&visit, &ids, &form, done.map(|_| "repaid")).await
}

/// `POST /sell/shows/{id}/orders/{order}/unpaid`
pub async fn record_unpaid(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let done: Result<Order, _> = visit.api.post(format!("/api{}/unpaid", path(&ids)), json!({})).json().await;
    if let Ok(order) = &done {
        relist_if_ticked(&visit, &ids, &form, order.tickets.iter().collect()).await;
    }
    settled(&visit, &ids, &form, done.map(|_| "unpaid")).await
}

/// `POST /sell/shows/{id}/orders/{order}/withdraw-refunds`
pub async fn withdraw_refunds(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let body = json!({ "reason": form.get("reason") });
    let done = visit.api.post(format!("/api{}/withdraw-refunds", path(&ids)), body).send().await;
    settled(&visit, &ids, &form, done.map(|_| "withdrawn")).await
}

/// `POST /sell/shows/{id}/orders/{order}/email`
pub async fn correct_email(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let (body, key) = (json!({ "email": form.get("email") }), form.key_for(&["email"]));
    let done = visit.api.put(format!("/api{}/email", path(&ids)), body).once(&key).send().await;
    settled(&visit, &ids, &form, done.map(|_| "email")).await
}

/// `POST /sell/shows/{id}/orders/{order}/name`
pub async fn correct_name(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let name = format!("/api/orders/{}/name", encoded(&ids.1));
    let done = visit.api.put(name, json!({ "name": form.get("name") })).send().await;
    settled(&visit, &ids, &form, done.map(|_| "name")).await
}

/// `POST /sell/shows/{id}/orders/{order}/resend`
pub async fn resend(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let done = visit.api.post(format!("/api{}/resend", path(&ids)), json!({})).once(form.get("key")).send().await;
    settled(&visit, &ids, &form, done.map(|_| "resend")).await
}
