//! The receipt of a paid order: who sold, what was paid, and what was refunded. An order whose whole price has
//! [numbered receipts](super::documents) shows those instead.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_events::wire::refunds::RefundState;
use holdfast_language::t;
use holdfast_model::refunds::RefundView;
use holdfast_model::whole_order::OrderEmail;

use crate::client::api::{encoded, read_or_stale};
use crate::client::error::PageError;
use crate::shop::own_order::own_order;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::AmountExt;
use crate::ui::views::Order;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

#[derive(Template)]
#[template(path = "receipt.html")]
struct ReceiptPage {
    chrome: Chrome,
    order: Order,
    /// Each once.
    sellers: Vec<String>,
    buyer: String,
    shop: String,
}

impl ReceiptPage {
    fn label(&self, refund: &RefundView) -> &'static str {
        match refund.status {
            RefundState::Done => t!("refund"),
            RefundState::Failed => t!("refund-delayed"),
            RefundState::Owed | RefundState::Requested | RefundState::Pending => t!("receipt-refund-on-its-way"),
        }
    }
}

/// `GET /orders/{id}/receipt`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    visit.buyer()?;
    let documents = super::documents::read(&visit, &id).await?;
    let order = own_order(&visit, &id).await?;
    let sales = documents.iter().filter(|document| document.cause.is_none());
    let covered_minor: u64 = sales.filter_map(|sale| sale.gross.minor(sale.currency)).sum();
    if covered_minor > 0 && order.total.minor(order.currency) == Some(covered_minor) {
        return super::documents::show(visit, Path(id), http::Uri::default()).await;
    }
    if !order.is_complete() && !order.is_refunded() || order.is_voided() {
        return Err(PageError::no_page());
    }
    let address = read_or_stale(&visit.api, &format!("/api/orders/{}/email", encoded(&id)), &[]).await?;
    let buyer = address.json::<OrderEmail>()?.email;
    let (sellers, shop) = (sellers(&visit, &order).await?, visit.brand.name.clone());
    ok(&ReceiptPage { chrome: Chrome::new(&visit, "orders"), order, sellers, buyer, shop })
}

/// Returns the sellers' public names. Only an organiser can give one: an account's address is private.
async fn sellers(visit: &Visit, order: &Order) -> Result<Vec<String>, PageError> {
    let mut shows: Vec<_> = order.tickets.iter().map(|line| line.seat.show_id).collect();
    shows.sort();
    shows.dedup();
    let mut sellers = Vec::new();
    for show in shows {
        let show = match show {
            Some(id) => Some(visit.api.show_uncounted(id).await?),
            None => None,
        };
        sellers.push(match show.filter(|show| show.organiser_id.is_some()) {
            Some(show) => {
                show.organiser_name.map_or_else(|| t!("receipt-the-organiser-of-name", name = show.name), String::from)
            }
            None => t!("receipt-an-independent-seller").into(),
        });
    }
    sellers.sort();
    sellers.dedup();
    Ok(sellers)
}
