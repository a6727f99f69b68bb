//! The seller's sales: their totals by event, each of them, and all as a file.
//!
//! Refunded amounts do not count as earnings. The totals are the ledger's counters.

use std::borrow::Cow;

use askama::Template;
use axum::response::Response;
use holdfast_events::wire::types::OrderStatus;
use holdfast_intake::text::guard_formula;
use holdfast_model::deliveries::DeliveriesView;
use holdfast_model::sales::SaleView;
use http::Uri;

use super::sales_totals::Totals;
use crate::client::api::{cursor_of, query};
use crate::client::error::PageError;
use crate::seller::csv_file::{self, CsvRows};
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::{self, AmountExt};
use crate::ui::visit::Visit;
use crate::ui::when::{Moment, MomentExt};

/// Rows of one page.
const ROWS: &str = "50";

type Sale = SaleView<'static>;

struct SaleRows;

impl CsvRows for SaleRows {
    type Item = Sale;
    const COLUMNS: &'static [&'static str] = &[
        "event", "starts", "venue", "section", "row", "seat", "title", "price", "earned", "refunded", "currency",
        "state", "sold", "order", "show_id", "resale",
    ];

    fn rows(&mut self, sale: &Sale) -> Vec<Vec<String>> {
        vec![record(sale)]
    }
}

#[derive(Template)]
#[template(path = "sales.html")]
struct SalesPage {
    chrome: Chrome,
    /// Empty on later pages.
    totals: Totals,
    deliveries: Vec<DeliveriesView<'static>>,
    notice: &'static str,
    sales: Vec<Sale>,
    next: Option<String>,
}

/// `GET /sell/sales`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let cursor = cursor_of(&uri);
    let asked = query(&[("limit", ROWS), ("cursor", &cursor)]);
    let response = visit.api.get(format!("/api/sales{asked}")).send().await?;
    let next =
        response.next_cursor().map(|cursor| visit.named(&format!("/sell/sales{}", query(&[("cursor", &cursor)]))));
    let sales: Vec<Sale> = response.json()?;
    let totals = if cursor.is_empty() { Totals::read(&visit.api).await? } else { Totals::default() };
    let deliveries = visit.api.get("/api/sales/deliveries?limit=50").uncounted().json().await?;
    ok(&SalesPage {
        deliveries,
        notice: super::sale_actions::notice(&uri),
        chrome: Chrome::new(&visit, back_office::REPORTS),
        totals,
        sales,
        next,
    })
}

/// `GET /sell/sales.csv`: returns a line for each sale as it stands today, for a spreadsheet.
pub async fn file(visit: Visit) -> Result<Response, PageError> {
    visit.signed_in()?;
    let list = csv_file::List { path: "/api/sales".into(), filter: Vec::new() };
    csv_file::download(&visit.api, list, SaleRows, "attachment; filename=\"sales.csv\"").await
}

/// Returns its cells in the file.
fn record(sale: &Sale) -> Vec<String> {
    // An authorisation that was cancelled before the capture has brought nothing.
    let is_paid = matches!(sale.order_status, OrderStatus::Complete | OrderStatus::Refunded);
    let paid_minor = if is_paid { sale.minor(&sale.price) } else { 0 };
    let earned_minor = sale.earned.as_ref().map_or(0, |earned| sale.minor(earned)).min(paid_minor);
    let text = |text: &Option<Cow<str>>| guard_formula(text.as_deref().unwrap_or_default()).into_owned();
    vec![
        text(&sale.seat.event_name),
        sale.seat.starts_plain().unwrap_or_default(),
        text(&sale.seat.venue),
        text(&sale.seat.section),
        text(&sale.seat.row),
        text(&sale.seat.seat),
        guard_formula(&sale.title).into_owned(),
        sale.price.plain(sale.currency.code()),
        money::digits(earned_minor, sale.currency.code()),
        money::digits(paid_minor - earned_minor, sale.currency.code()),
        sale.currency.to_string(),
        sale.state().to_string(),
        sale.sold_at.as_ref().map_or("", Moment::iso).to_string(),
        sale.order_number(),
        sale.seat.show_id.map(|id| id.to_string()).unwrap_or_default(),
        if sale.resale { "yes" } else { "no" }.into(),
    ]
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    fn sale(event: &str, order: &str, refunded: u32) -> Sale {
        let sale = json!({
            "ticketId": "t", "orderId": order, "title": "Seat, 7", "price": 20, "currency": "USD", "orderStatus": "complete",
            "ticketRefunded": refunded, "earned": 20 - refunded, "eventName": event,
            "startsAt": "2031-07-26T02:10:00.000Z", "timeZone": "America/Los_Angeles",
        });
        sample::response(sale)
    }

    #[test]
    fn a_line_is_read_by_spreadsheets() {
        let sales = [sale("Cubs", "000000000000000100000000", 5)];
        let file = String::from_utf8(csv_file::lines(&mut SaleRows, &sales, true).unwrap()).unwrap();
        let wanted = r#"Cubs,2031-07-25 19:10,,,,,"Seat, 7",20.00,15.00,5.00,USD,partly refunded,,000001,,no"#;
        assert!(file.starts_with("\u{feff}event,") && file.ends_with(&format!("\r\n{wanted}\r\n")), "{file}");
    }

    #[test]
    fn a_name_like_a_formula_stays_text() {
        for (name, cell) in [
            ("=LOVE", "'=LOVE"),
            ("+44", "'+44"),
            ("@home", "'@home"),
            ("-B", "'-B"),
            ("'=x", "''=x"),
            ("a;=b", "\"a;=b\""),
        ] {
            let file = String::from_utf8(csv_file::lines(&mut SaleRows, &[sale(name, "a", 0)], true).unwrap()).unwrap();
            assert!(file.contains(&format!("\r\n{cell},")), "{file}");
        }
    }
}
