//! The receipt of a paid order: who sold, what was paid, and what was refunded.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use serde::Deserialize;

use crate::client::api::{encoded, read_or_stale};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::held::ShowFacts;
use crate::ui::money::Amount;
use crate::ui::views::Order;
use crate::ui::visit::Visit;
use crate::ui::when::Moment;

/// The refunds in an order's JSON. Those from before cluster version 6 are only in the order's sum.
#[derive(Deserialize)]
struct Refunds {
    #[serde(default)]
    refunds: Vec<Refund>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Refund {
    status: String,
    amount: Amount,
    created_at: Moment,
}

impl Refund {
    fn words(&self) -> &'static str {
        match self.status.as_str() {
            "done" => "Refund",
            "failed" => "Refund, delayed",
            _ => "Refund, on its way",
        }
    }
}

#[derive(Template)]
#[template(path = "receipt.html")]
struct ReceiptPage {
    chrome: Chrome,
    order: Order,
    refunds: Vec<Refund>,
    /// Each once.
    sellers: Vec<String>,
    buyer: String,
    shop: String,
}

/// `GET /orders/{id}/receipt`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let buyer = visit.buyer()?.email.clone();
    let (response, paused) = read_or_stale(&visit.api, &format!("/api/orders/{}", encoded(&id)), &[]).await;
    let response = response?;
    let (order, Refunds { refunds }): (Order, _) = (response.json()?, response.json()?);
    if !order.is_complete() && !order.is_refunded() {
        return Err(PageError::no_page());
    }
    let (sellers, shop) = (sellers(&visit, &order).await?, visit.brand.name.clone());
    ok(&ReceiptPage { chrome: Chrome::new(&visit, "orders").paused(paused), order, refunds, sellers, buyer, shop })
}

/// Returns the sellers' public names. Only an organiser can give one: an account's address is private.
async fn sellers(visit: &Visit, order: &Order) -> Result<Vec<String>, PageError> {
    let mut shows: Vec<Option<&String>> = order.tickets.iter().map(|line| line.seat.show_id.as_ref()).collect();
    shows.sort();
    shows.dedup();
    let mut sellers = Vec::new();
    for show in shows {
        let show = match show {
            Some(id) => Some(ShowFacts::read(&visit.api, id).await?),
            None => None,
        };
        sellers.push(match show.filter(|show| show.organiser_id.is_some()) {
            Some(show) => show.organiser_name.unwrap_or_else(|| format!("The organiser of {}", show.name)),
            None => "An independent seller".into(),
        });
    }
    sellers.sort();
    sellers.dedup();
    Ok(sellers)
}
