//! The seller's sales: their totals by event, each of them, and all as a file.
//!
//! Refunded amounts do not count as earnings. Since cluster version 6, the totals are the ledger's counters. Before,
//! they are added up from the sales, and an order's refund is taken from its tickets in turn.

use std::borrow::Cow;
use std::collections::BTreeMap;

use askama::Template;
use axum::response::Response;
use holdfast_api::model::deliveries::DeliveriesView;
use holdfast_api::model::sales::{CauseView, SaleView};
use holdfast_events::wire::types::OrderStatus;
use holdfast_intake::text::guard_formula;
use holdfast_ledger::id::OrderId;
use http::Uri;

use super::sales_totals::{Total, Totals};
use crate::client::api::{Api, cursor_of, query};
use crate::client::error::PageError;
use crate::seller::csv_file::{self, CsvRows};
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::{self, Amount, AmountExt};
use crate::ui::views::{SeatExt, order_number};
use crate::ui::visit::Visit;
use crate::ui::when::{Moment, MomentExt};

/// Rows of one page.
const ROWS: &str = "50";
/// Pages of 100 sales that the totals are made of, below cluster version 6.
const PAGES_MAX: usize = 50;

type Sale = SaleView<'static>;

trait SaleExt {
    fn price(&self) -> String;
    /// Returns the sum that the buyer got back, if any.
    fn refunded(&self) -> Option<String>;
    fn order_number(&self) -> String;
    /// Returns the page of its order in an organised show, if the cluster has such pages, or else that of its ticket.
    fn page(&self, has_order_pages: bool) -> String;
    /// Returns the event's name, or the ticket's title where it has none.
    fn event(&self) -> &str;
    fn minor(&self, amount: &Amount) -> u64;
    /// Returns the state in one word.
    fn state(&self) -> &'static str;
    fn is_refunded(&self) -> bool;
    /// Returns whether the buyer has resold the ticket, and was refunded for it.
    fn is_resold(&self) -> bool;
    /// Returns whether the seller can put the ticket on sale again. Before cluster version 4, a lost dispute does not
    /// free it.
    fn is_free(&self) -> bool;
    /// Returns whether the authorisation was cancelled before the capture.
    fn has_lapsed(&self) -> bool;
    /// Returns its cells in the file.
    fn record(&self, earning: &Earning) -> Vec<String>;
}

impl SaleExt for Sale {
    fn price(&self) -> String {
        self.price.shown(self.currency.code())
    }

    fn refunded(&self) -> Option<String> {
        let refunded = self.ticket_refunded.as_ref().or(self.refunded.as_ref().filter(|_| self.earned.is_none()))?;
        (self.minor(refunded) > 0).then(|| refunded.shown(self.currency.code()))
    }

    fn order_number(&self) -> String {
        order_number(&self.order_id.to_string())
    }

    fn page(&self, has_order_pages: bool) -> String {
        match self.seat.show_id.filter(|_| self.organised && has_order_pages) {
            Some(show) => format!("/sell/shows/{show}/orders/{}", self.order_id),
            None => format!("/tickets/{}", self.ticket_id),
        }
    }

    fn event(&self) -> &str {
        self.seat.event_name.as_deref().unwrap_or(&self.title)
    }

    fn minor(&self, amount: &Amount) -> u64 {
        amount.minor(self.currency).unwrap_or_default()
    }

    fn state(&self) -> &'static str {
        match self.order_status {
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

    fn is_resold(&self) -> bool {
        self.refunds.iter().any(|refund| refund.cause == CauseView::Resale)
    }

    fn is_free(&self) -> bool {
        self.order_status == OrderStatus::Refunded || self.returned
    }

    fn has_lapsed(&self) -> bool {
        self.order_status == OrderStatus::Cancelled
    }

    fn record(&self, earning: &Earning) -> Vec<String> {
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
            money::digits(earning.earned_minor, self.currency.code()),
            money::digits(earning.refunded_minor, self.currency.code()),
            self.currency.to_string(),
            self.state().to_string(),
            self.sold_at.as_ref().map_or("", Moment::iso).to_string(),
            self.order_number(),
            self.seat.show_id.map(|id| id.to_string()).unwrap_or_default(),
            if self.resale { "yes" } else { "no" }.into(),
        ]
    }
}

impl CsvRows for Earnings {
    type Item = Sale;
    const COLUMNS: &'static [&'static str] = &[
        "event", "starts", "venue", "section", "row", "seat", "title", "price", "earned", "refunded", "currency",
        "state", "sold", "order", "show_id", "resale",
    ];

    fn rows(&mut self, sale: &Sale) -> Vec<Vec<String>> {
        vec![sale.record(&self.of(sale))]
    }
}

/// The two parts of a ticket's price, in the currency's smallest unit.
struct Earning {
    earned_minor: u64,
    refunded_minor: u64,
    /// The ticket is sold, and cost nothing.
    is_free: bool,
}

/// Computes the earnings of each sale, in order.
#[derive(Default)]
struct Earnings {
    /// For sales that the ledger has not recorded: the part of each order's refund that no ticket has taken yet.
    refunds: BTreeMap<OrderId, u64>,
}

impl Earnings {
    fn of(&mut self, sale: &Sale) -> Earning {
        let price_minor = sale.minor(&sale.price);
        let (paid_minor, refunded_minor) = match (sale.order_status, &sale.earned, &sale.refunded) {
            // The authorisation was cancelled before the capture.
            (OrderStatus::Created | OrderStatus::AwaitingPayment | OrderStatus::Cancelled, ..) => (0, 0),
            (_, Some(earned), _) => (price_minor, price_minor.saturating_sub(sale.minor(earned))),
            _ if sale.is_refunded() => (price_minor, price_minor),
            (.., None) => (price_minor, 0),
            (.., Some(refunded)) => {
                let left = self.refunds.entry(sale.order_id).or_insert(sale.minor(refunded));
                let taken = price_minor.min(*left);
                *left -= taken;
                (price_minor, taken)
            }
        };
        let is_free = price_minor == 0 && sale.order_status == OrderStatus::Complete;
        Earning { earned_minor: paid_minor - refunded_minor, refunded_minor, is_free }
    }
}

impl Total {
    fn of(sale: &Sale) -> Total {
        let (name, starts, currency) = (sale.event().to_string(), sale.seat.starts(), sale.currency.to_string());
        Total { name, starts, currency, tickets: 0, earned_minor: 0, refunded_minor: 0, resold_minor: 0 }
    }

    fn add(&mut self, earning: &Earning) {
        self.tickets += i64::from(earning.earned_minor > 0 || earning.is_free);
        self.earned_minor = self.earned_minor.saturating_add_unsigned(earning.earned_minor);
        self.refunded_minor = self.refunded_minor.saturating_add_unsigned(earning.refunded_minor);
    }
}

/// Adds up the sales that have the same key, in the order of the keys.
fn totals<'a, K: Ord>(sales: &'a [Sale], key: impl Fn(&'a Sale) -> K) -> Vec<Total> {
    named_totals(sales, key, Total::of)
}

/// Returns the sums like [`totals`], with `new` to name each of them by its first sale.
fn named_totals<'a, K: Ord>(
    sales: &'a [Sale],
    key: impl Fn(&'a Sale) -> K,
    new: impl Fn(&'a Sale) -> Total,
) -> Vec<Total> {
    let mut totals: BTreeMap<K, Total> = BTreeMap::new();
    let mut earnings = Earnings::default();
    for sale in sales {
        totals.entry(key(sale)).or_insert_with(|| new(sale)).add(&earnings.of(sale));
    }
    totals.into_values().collect()
}

/// Returns the totals of events, the latest evening first.
fn by_event(sales: &[Sale]) -> Vec<Total> {
    let start = |sale: &Sale| sale.seat.starts_at.as_ref().map(|starts| starts.iso().to_string());
    let mut events = totals(sales, |sale| (start(sale), sale.event(), sale.currency.code()));
    events.reverse();
    events
}

/// Returns the totals of months, the latest first. The time of an old sale may no longer be known.
fn by_month(sales: &[Sale]) -> Vec<Total> {
    let month =
        |sale: &Sale| sale.sold_at.as_ref().and_then(|sold| sold.iso().get(..7)).unwrap_or_default().to_string();
    let new = |sale: &Sale| {
        let name = sale.sold_at.as_ref().map_or("Earlier".into(), Moment::month);
        Total { name, starts: None, ..Total::of(sale) }
    };
    let mut months = named_totals(sales, |sale| (month(sale), sale.currency.code()), new);
    months.reverse();
    months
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
    let totals = match cursor.is_empty() {
        true => match Totals::read(&visit.api).await {
            Err(error) if error.code() == "sales_not_recorded" => added_up(&visit.api).await?,
            totals => totals?,
        },
        false => Totals::default(),
    };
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

/// Adds up the sales of a cluster that has no counters.
async fn added_up(api: &Api) -> Result<Totals, PageError> {
    let (sales, is_whole) = api.rows::<Sale>("/api/sales", &[], PAGES_MAX).await?;
    let all = totals(&sales, |sale| sale.currency.code());
    Ok(Totals { lacks_sales: !is_whole, ..Totals::new(all, by_event(&sales), by_month(&sales)) })
}

/// `GET /sell/sales.csv`: returns a line for each sale as it stands today, for a spreadsheet.
pub async fn file(visit: Visit) -> Result<Response, PageError> {
    visit.signed_in()?;
    let list = csv_file::List { path: "/api/sales", filter: Vec::new() };
    csv_file::download(&visit.api, list, Earnings::default(), "attachment; filename=\"sales.csv\"").await
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    fn sale(event: &str, order: &str, status: &str, refunded: Option<u32>) -> Sale {
        let sale = json!({
            "ticketId": "t", "orderId": order, "title": "Seat, 7", "price": 20, "currency": "USD", "orderStatus": status,
            "refunded": refunded, "eventName": event, "startsAt": "2031-07-26T02:10:00.000Z", "timeZone": "America/Los_Angeles",
        });
        sample::response(sale)
    }

    #[test]
    fn money_that_went_back_is_not_earned() {
        let sales = [
            sale("Cubs", "a", "complete", None),
            // 25 of the 40 dollars of one order.
            sale("Cubs", "b", "complete", Some(25)),
            sale("Mets", "b", "complete", Some(25)),
            sale("Mets", "c", "refunded", Some(20)),
            sale("Mets", "d", "cancelled", None),
            Sale { charged_back: true, ..sale("Reds", "e", "complete", None) },
        ];
        let told = |total: &Total| {
            let refunded = total.refunded().unwrap_or_default();
            format!("{}: {} for {}, {refunded} back", total.name, total.tickets(), total.earned())
        };
        let all: Vec<String> = totals(&sales, |sale| sale.currency.code()).iter().map(told).collect();
        assert_eq!(all, ["Cubs: 2 for $35.00, $65.00 back"]);
        let events: Vec<String> = by_event(&sales).iter().map(told).collect();
        assert_eq!(
            events,
            ["Reds: 0 for $0.00, $20.00 back", "Mets: 1 for $15.00, $25.00 back", "Cubs: 1 for $20.00, $20.00 back"]
        );
    }

    #[test]
    fn the_latest_month_comes_first() {
        let in_month = |sold_at: &str| {
            let sold_at = serde_json::from_value(json!(sold_at)).unwrap();
            Sale { sold_at: Some(sold_at), ..sale("Cubs", "a", "complete", None) }
        };
        let [june, july] = ["2031-06-30T23:00:00.000Z", "2031-07-01T01:00:00.000Z"].map(in_month);
        let sales = [june, july, in_month("2031-06-02T01:00:00.000Z"), sale("Cubs", "a", "complete", None)];
        let told = |total: &Total| format!("{}: {}", total.name, total.earned());
        let months: Vec<String> = by_month(&sales).iter().map(told).collect();
        assert_eq!(months, ["Jul 2031: $20.00", "Jun 2031: $40.00", "Earlier: $20.00"]);
    }

    #[test]
    fn a_line_is_read_by_spreadsheets() {
        let sales = [sale("Cubs", "000000000000000100000000", "complete", Some(5))];
        let file = String::from_utf8(csv_file::lines(&mut Earnings::default(), &sales, true).unwrap()).unwrap();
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
            let file = String::from_utf8(
                csv_file::lines(&mut Earnings::default(), &[sale(name, "a", "complete", None)], true).unwrap(),
            )
            .unwrap();
            assert!(file.contains(&format!("\r\n{cell},")), "{file}");
        }
    }
}
