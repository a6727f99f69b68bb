//! The seller's sales: their totals by event, each of them, and all as a file.
//!
//! Refunded amounts do not count as earnings. The totals are the ledger's counters.

use std::borrow::Cow;

use askama::Template;
use axum::response::Response;
use holdfast_events::wire::refunds::RefundState;
use holdfast_events::wire::types::OrderStatus;
use holdfast_intake::text::guard_formula;
use holdfast_model::deliveries::DeliveriesView;
use holdfast_model::sales::{CauseView, SaleView};
use http::Uri;

use super::sales_totals::Totals;
use crate::client::api::{cursor_of, query};
use crate::client::error::PageError;
use crate::seller::csv_file::{self, CsvRows};
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::{self, Amount, AmountExt};
use crate::ui::views::order_number;
use crate::ui::visit::Visit;
use crate::ui::when::{Moment, MomentExt};

/// Rows of one page.
const ROWS: &str = "50";

type Sale = SaleView<'static>;

trait SaleExt {
    fn price(&self) -> String;
    /// Returns the sum that the buyer got back, if any.
    fn refunded(&self) -> Option<String>;
    fn order_number(&self) -> String;
    /// Returns the page of its order in an organised show, or else that of its ticket.
    fn page(&self) -> String;
    fn minor(&self, amount: &Amount) -> u64;
    /// Returns the state in one word.
    fn state(&self) -> &'static str;
    fn is_refunded(&self) -> bool;
    fn has_failed_refund(&self) -> bool;
    /// Returns whether the buyer has resold the ticket, and was refunded for it.
    fn is_resold(&self) -> bool;
    /// Returns whether the seller can put the ticket on sale again. A dispute that was lost before cluster version 4
    /// has not freed it.
    fn is_free(&self) -> bool;
    /// Returns whether the authorisation was cancelled before the capture.
    fn has_lapsed(&self) -> bool;
    /// Returns whether it has ended because its money never arrived.
    fn is_unpaid(&self) -> bool;
    /// Returns its cells in the file.
    fn record(&self) -> Vec<String>;
}

impl SaleExt for Sale {
    fn price(&self) -> String {
        self.price.shown(self.currency.code())
    }

    fn refunded(&self) -> Option<String> {
        let refunded = self.ticket_refunded.as_ref()?;
        (self.minor(refunded) > 0).then(|| refunded.shown(self.currency.code()))
    }

    fn order_number(&self) -> String {
        order_number(&self.order_id.to_string())
    }

    fn page(&self) -> String {
        match self.seat.show_id.filter(|_| self.organised) {
            Some(show) => format!("/sell/shows/{show}/orders/{}", self.order_id),
            None => format!("/tickets/{}", self.ticket_id),
        }
    }

    fn minor(&self, amount: &Amount) -> u64 {
        amount.minor(self.currency).unwrap_or_default()
    }

    fn state(&self) -> &'static str {
        match self.order_status {
            _ if self.has_failed_refund() => "refund failed",
            _ if self.is_resold() => "resold",
            OrderStatus::Complete if self.is_refunded() => "refunded",
            OrderStatus::Complete if self.refunded().is_some() => "partly refunded",
            OrderStatus::Complete => "sold",
            OrderStatus::Refunded => "refunded",
            OrderStatus::Created | OrderStatus::AwaitingPayment | OrderStatus::Cancelled => "not paid",
        }
    }

    fn is_refunded(&self) -> bool {
        self.is_free() || self.charged_back
    }

    fn has_failed_refund(&self) -> bool {
        self.open_refund == Some(RefundState::Failed)
    }

    fn is_resold(&self) -> bool {
        self.refunds.iter().any(|refund| refund.cause == CauseView::Resale)
    }

    fn is_free(&self) -> bool {
        self.order_status == OrderStatus::Refunded || self.returned
    }

    fn is_unpaid(&self) -> bool {
        self.refunds.iter().any(|refund| refund.cause == CauseView::NotCaptured)
    }

    fn has_lapsed(&self) -> bool {
        self.order_status == OrderStatus::Cancelled
    }

    fn record(&self) -> Vec<String> {
        // An authorisation that was cancelled before the capture has brought nothing.
        let is_paid = matches!(self.order_status, OrderStatus::Complete | OrderStatus::Refunded);
        let paid_minor = if is_paid { self.minor(&self.price) } else { 0 };
        let earned_minor = self.earned.as_ref().map_or(0, |earned| self.minor(earned)).min(paid_minor);
        let text = |text: &Option<Cow<str>>| guard_formula(text.as_deref().unwrap_or_default()).into_owned();
        vec![
            text(&self.seat.event_name),
            self.seat.starts_plain().unwrap_or_default(),
            text(&self.seat.venue),
            text(&self.seat.section),
            text(&self.seat.row),
            text(&self.seat.seat),
            guard_formula(&self.title).into_owned(),
            self.price.plain(self.currency.code()),
            money::digits(earned_minor, self.currency.code()),
            money::digits(paid_minor - earned_minor, self.currency.code()),
            self.currency.to_string(),
            self.state().to_string(),
            self.sold_at.as_ref().map_or("", Moment::iso).to_string(),
            self.order_number(),
            self.seat.show_id.map(|id| id.to_string()).unwrap_or_default(),
            if self.resale { "yes" } else { "no" }.into(),
        ]
    }
}

struct SaleRows;

impl CsvRows for SaleRows {
    type Item = Sale;
    const COLUMNS: &'static [&'static str] = &[
        "event", "starts", "venue", "section", "row", "seat", "title", "price", "earned", "refunded", "currency",
        "state", "sold", "order", "show_id", "resale",
    ];

    fn rows(&mut self, sale: &Sale) -> Vec<Vec<String>> {
        vec![sale.record()]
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
    let list = csv_file::List { path: "/api/sales", filter: Vec::new() };
    csv_file::download(&visit.api, list, SaleRows, "attachment; filename=\"sales.csv\"").await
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
