//! The buyer's side of a bank transfer: the choice at the checkout, its obstacles, and the PDF of the payment request.

use axum::extract::Path;
use axum::response::Response;
use holdfast_language::{Message, message, t};
use holdfast_model::bank_transfers::{BankObstacleName, PaymentRequestView};
use serde_json::json;

use super::buyer_name;
use super::orders::{found, settled, shown};
use super::own_order::own_order;
use super::questions::{Sent, TEXT, TICK};
use super::shows::kinds::party_max;
use crate::client::api::{encoded, query, read_or_stale};
use crate::client::error::PageError;
use crate::ui::chrome::Chrome;
use crate::ui::downloads::pdf_of_documents;
use crate::ui::form::Form;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Show, event_page};
use crate::ui::visit::{Visit, go};

/// The query of a checkout that shows the form for a bank transfer.
pub const CHOSEN: &str = "pay=transfer";
/// The field with the person or firm who pays. A checkout that asks for the buyer's name has none.
const PAYER: &str = "payer";

/// Returns the sentence about an obstacle. `NotOffered` is named only in a shop without cards.
pub fn obstacle_text(obstacle: BankObstacleName) -> &'static str {
    match obstacle {
        BankObstacleName::NotOffered => t!("refusal-payments_off"),
        BankObstacleName::TooLate => t!("bank-too-late"),
        BankObstacleName::WaitingRoom => t!("bank-waiting-room"),
        BankObstacleName::OtherTickets => t!("bank-other-tickets"),
        BankObstacleName::ShareUsed => t!("bank-share-used"),
        BankObstacleName::Unverified => t!("bank-unverified"),
    }
}

/// Returns the sentences that the buyers of a shop without cards read before they lock tickets.
pub fn notes_before_lock(chrome: &Chrome, show: &Show) -> Vec<Message> {
    if chrome.visit.takes_cards() || !show.has_price() || show.closed.is_some() {
        return Vec::new();
    }
    let mut notes = match show.transfer_obstacle() {
        None => vec![message("bank-only-way")],
        Some(BankObstacleName::TooLate) => return vec![message("bank-too-late"), message("bank-ask-organiser")],
        Some(BankObstacleName::WaitingRoom) => {
            return vec![message("bank-waiting-room"), message("bank-ask-organiser")];
        }
        Some(_) => return vec![message("refusal-payments_off")],
    };
    let link = |url: String| format!("<a href=\"{url}\">");
    let way_out = match chrome.account() {
        None => Some(
            message("bank-sign-up-first").tag("link", link(chrome.sign_up())).tag("other_link", link(chrome.sign_in())),
        ),
        Some(viewer) if !viewer.is_verified => Some(message("bank-confirm-first").tag("link", link("/account".into()))),
        Some(_) => None,
    };
    notes.extend(way_out.into_iter().flat_map(|way_out| [message("bank-unverified"), way_out]));
    for category in show.categories() {
        let most = category.free.min(party_max(show) as u32);
        notes.extend(category.bank_transfers_left.filter(|left| *left < most).map(|left| match left {
            0 => message("bank-category-none").with("category", &*category.name),
            _ => message("bank-category-left").with("category", &*category.name).with("count", left),
        }));
    }
    notes
}

async fn send_request(visit: &Visit, id: &str, form: &Form) -> Result<(), PageError> {
    let sent = Sent::read(form)?;
    let mut body = json!({ "answers": sent.answers });
    if form.fields().iter().any(|(field, _)| field == PAYER) {
        let missing = || PageError::field(PAYER, "required", t!("bank-enter-payer"));
        body["name"] = Some(form.get(PAYER)).filter(|name| !name.is_empty()).ok_or_else(missing)?.into();
    }
    let key = form.key_for(&[PAYER, buyer_name::FIELD, TEXT, TICK]);
    let request = visit.api.post(format!("/api/orders/{}/bank-transfer", encoded(id)), body);
    request.once(&key).send().await.map(drop).map_err(|mut error| {
        error.field_errors.iter_mut().filter(|it| it.field == "name").for_each(|it| it.field = PAYER.into());
        sent.at_fields(error)
    })
}

/// `POST /orders/{id}/bank-transfer`
pub async fn request(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    match send_request(&visit, &id, &form).await {
        Ok(()) => Ok(go(&format!("/orders/{}", encoded(&id)))),
        Err(error) if error.is_correctable() => {
            let mut page = found(&visit, &id, "").await?;
            page.has_chosen_transfer = true;
            // Otherwise the page itself names the obstacle, or shows what has happened to the order.
            if page.order.is_payable() && page.bank_obstacle().is_none() {
                page.reject(form.refused(&error), refusal_message(&error));
                page.mark_changes(&error);
            }
            shown(error.status, &page)
        }
        Err(error) => Err(error),
    }
}

/// `POST /orders/{id}/sign-up`: a guest's lock cannot move to an account, and would keep its seats from their new one.
pub async fn release_and_sign_up(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let order = own_order(&visit, &id).await?;
    if order.bank_transfer.is_some() {
        return Ok(go(&format!("/orders/{}", order.id)));
    }
    if let Err(error) = visit.api.delete(format!("/api/orders/{}", order.id)).send().await {
        return settled(&visit, &id, Err(error)).await;
    }
    let show = order.tickets.first().and_then(|line| event_page(&line.seat)).unwrap_or("/".into());
    Ok(go(&format!("/auth/signup{}", query(&[("next", &format!("{show}?tickets={}", order.tickets.len()))]))))
}

/// `POST /orders/{id}/verification`: emails the link that confirms the buyer's address. Their lock stays.
pub async fn send_link(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    match visit.api.post("/api/users/me/verification", json!({})).send().await {
        Ok(_) => Ok(go(&format!("/orders/{}?done=link&{CHOSEN}", encoded(&id)))),
        Err(error) => settled(&visit, &id, Err(error)).await,
    }
}

/// `GET /orders/{id}/payment-request.pdf`. An order that no longer waits leads to its page, which says why.
pub async fn pdf(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    visit.buyer()?;
    pdf_or(&visit, &id, &format!("/orders/{}", encoded(&id))).await
}

/// Returns the PDF of an order's payment request in the current language, or else leads to `page`.
pub async fn pdf_or(visit: &Visit, order: &str, page: &str) -> Result<Response, PageError> {
    let request = match read_or_stale(&visit.api, &format!("/api/orders/{}/bank-transfer", encoded(order)), &[]).await {
        Err(error) if error.code() == "no_payment_request" => return Ok(go(page)),
        response => response?.json::<PaymentRequestView>()?.printed(),
    };
    pdf_of_documents(visit, &request.file_name(), vec![request]).await
}
