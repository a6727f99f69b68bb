//! The list of a show's orders: all, those that a search finds, or those that the box office has to repay.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use http::Uri;
use serde::Deserialize;

use super::read_show;
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money;
use crate::ui::views::OrderRefundsExt;
use crate::ui::views::{IssuedExt, Order, OrderExt, Show};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

const ROWS: &str = "50";

#[derive(Template)]
#[template(path = "box_orders.html")]
struct OrdersPage {
    chrome: Chrome,
    show: Show,
    search: String,
    only_due: bool,
    orders: Vec<Order>,
    next: Option<String>,
    notice: &'static str,
}

impl OrdersPage {
    /// Returns what the orders on this page are owed.
    fn due(&self) -> String {
        money::of_minor(self.orders.iter().map(Order::due_minor).sum(), &self.show.currency)
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Position {
    q: String,
    repayment: String,
    cursor: String,
    done: String,
}

/// `GET /sell/shows/{id}/orders`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let show = read_show(&visit, &id).await?;
    let Query(at) = Query::<Position>::try_from_uri(&uri).unwrap_or_default();
    let only_due = at.repayment == "due";
    let filter = if only_due { ("repayment", "due") } else { ("q", at.q.trim()) };
    let path = format!("{}/orders", show.path());
    let asked = query(&[filter, ("cursor", &at.cursor), ("limit", ROWS)]);
    let response = visit.api.get(format!("/api{path}{asked}")).send().await?;
    ok(&OrdersPage {
        chrome: Chrome::new(&visit, "sell"),
        show,
        search: at.q.trim().into(),
        only_due,
        orders: response.json()?,
        next: response.next_cursor().map(|cursor| format!("/sell{path}{}", query(&[filter, ("cursor", &cursor)]))),
        notice: if at.done == "repaid" { "The repayment is recorded." } else { "" },
    })
}
