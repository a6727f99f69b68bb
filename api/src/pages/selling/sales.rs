//! The seller's sales: their totals by event, each of them, and all as a file.
//!
//! Money that went back to a buyer is not earned. The API names each ticket's share of a refund. Below version 6 of the
//! cluster it knows only the order's sum, which is then taken from the order's tickets in turn.

use std::collections::BTreeMap;

use askama::Template;
use axum::response::{IntoResponse, Response};
use holdfast_events::wire::types::OrderStatus;
use holdfast_intake::text::guard_formula;
use http::{Uri, header};
use serde::Deserialize;

use crate::pages::api::{Api, cursor_of, query};
use crate::pages::chrome::{Chrome, ok};
use crate::pages::error::PageError;
use crate::pages::money::{self, Amount, Count};
use crate::pages::views::{Seat, order_number};
use crate::pages::visit::Visit;
use crate::pages::when::{Moment, VenueTime};

/// Rows of one page.
const ROWS: &str = "50";
/// Pages of 100 sales that the totals and the file are made of.
const PAGES_MAX: usize = 50;
/// Events in the list of totals. The file has all.
const EVENTS_MAX: usize = 50;
const MONTHS_MAX: usize = 24;
/// Excel needs the byte order mark to read a file as UTF-8.
const BYTE_ORDER_MARK: &str = "\u{feff}";
const COLUMNS: [&str; 14] = [
    "event", "starts", "venue", "section", "row", "seat", "title", "price", "earned", "refunded", "currency", "state",
    "sold", "order",
];

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Sale {
    ticket_id: String,
    order_id: String,
    title: String,
    price: Amount,
    currency: String,
    sold_at: Option<Moment>,
    order_status: OrderStatus,
    /// The sum for the whole order.
    refunded: Option<Amount>,
    /// This ticket's share of it.
    ticket_refunded: Option<Amount>,
    /// The buyer's bank has returned the money after a dispute.
    #[serde(default)]
    charged_back: bool,
    #[serde(flatten)]
    seat: Seat,
}

impl Sale {
    fn price(&self) -> String {
        self.price.shown(&self.currency)
    }

    /// Returns the sum that the buyer got back, if any.
    fn refunded(&self) -> Option<String> {
        let refunded = self.ticket_refunded.as_ref().or(self.refunded.as_ref())?;
        (self.minor(refunded) > 0).then(|| refunded.shown(&self.currency))
    }

    fn order_number(&self) -> String {
        order_number(&self.order_id)
    }

    /// Returns the event's name, or the ticket's title where it has none.
    fn event(&self) -> &str {
        self.seat.event_name.as_deref().unwrap_or(&self.title)
    }

    fn minor(&self, amount: &Amount) -> u64 {
        amount.minor(&self.currency).unwrap_or_default()
    }

    /// Returns the state in one word.
    fn state(&self) -> &'static str {
        match self.order_status {
            OrderStatus::Complete if self.charged_back => "refunded",
            OrderStatus::Complete if self.refunded().is_some() => "partly refunded",
            OrderStatus::Complete => "sold",
            OrderStatus::Refunded => "refunded",
            OrderStatus::Created | OrderStatus::AwaitingPayment | OrderStatus::Cancelled => "not paid",
        }
    }

    fn is_refunded(&self) -> bool {
        self.order_status == OrderStatus::Refunded || self.charged_back
    }

    /// Returns whether the seller can put the ticket on sale again. Before version 4 of the cluster, a lost dispute
    /// does not free it.
    fn is_free(&self) -> bool {
        self.order_status == OrderStatus::Refunded
    }

    /// Returns whether the bank ended the payment before the money was taken.
    fn has_lapsed(&self) -> bool {
        self.order_status == OrderStatus::Cancelled
    }

    /// Returns its cells in the file.
    fn record(&self, earning: &Earning) -> [String; 14] {
        let text = |text: &Option<String>| guard_formula(text.as_deref().unwrap_or_default()).into_owned();
        [
            text(&self.seat.event_name),
            self.seat.starts_plain().unwrap_or_default(),
            text(&self.seat.venue),
            text(&self.seat.section),
            text(&self.seat.row),
            text(&self.seat.seat),
            guard_formula(&self.title).into_owned(),
            self.price.plain(&self.currency),
            money::digits(earning.earned_minor, &self.currency),
            money::digits(earning.refunded_minor, &self.currency),
            self.currency.clone(),
            self.state().to_string(),
            self.sold_at.as_ref().map_or("", Moment::iso).to_string(),
            self.order_number(),
        ]
    }
}

/// Returns the file of these sales (RFC 4180).
fn csv_of(sales: &[Sale]) -> Result<Vec<u8>, csv::Error> {
    let mut bytes = Vec::from(BYTE_ORDER_MARK);
    let mut builder = csv::WriterBuilder::new();
    // Spreadsheets in many locales split unquoted cells at semicolons. The writer quotes cells that contain the comment
    // character.
    builder.terminator(csv::Terminator::CRLF).comment(Some(b';'));
    let mut writer = builder.from_writer(&mut bytes);
    writer.write_record(COLUMNS)?;
    for (sale, earning) in sales.iter().zip(earnings(sales)) {
        writer.write_record(sale.record(&earning))?;
    }
    writer.flush()?;
    drop(writer);
    Ok(bytes)
}

/// The two parts of a ticket's price, in the currency's smallest unit.
struct Earning {
    earned_minor: u64,
    refunded_minor: u64,
    /// The ticket is sold, and cost nothing.
    is_free: bool,
}

/// Returns what each sale brought.
fn earnings(sales: &[Sale]) -> Vec<Earning> {
    // The part of each order's refund that no ticket has taken yet.
    let mut refunds: BTreeMap<&str, u64> = BTreeMap::new();
    let mut earnings = Vec::with_capacity(sales.len());
    for sale in sales {
        let price_minor = sale.minor(&sale.price);
        let (paid_minor, refunded_minor) = match sale.order_status {
            OrderStatus::Complete if !sale.charged_back => {
                let refund = sale.refunded.as_ref().map_or(0, |refunded| sale.minor(refunded));
                let left = refunds.entry(&sale.order_id).or_insert(refund);
                let share = sale.ticket_refunded.as_ref().map(|share| sale.minor(share));
                let taken = price_minor.min(share.unwrap_or(*left));
                *left = left.saturating_sub(taken);
                (price_minor, taken)
            }
            OrderStatus::Complete | OrderStatus::Refunded => (price_minor, price_minor),
            // The bank ended the payment before the money was taken.
            OrderStatus::Created | OrderStatus::AwaitingPayment | OrderStatus::Cancelled => (0, 0),
        };
        let is_free = price_minor == 0 && sale.order_status == OrderStatus::Complete;
        earnings.push(Earning { earned_minor: paid_minor - refunded_minor, refunded_minor, is_free });
    }
    earnings
}

/// The sum of several sales of one currency.
struct Total {
    name: String,
    starts: Option<VenueTime>,
    currency: String,
    /// Without those whose whole price went back.
    tickets: u64,
    earned_minor: u64,
    refunded_minor: u64,
}

impl Total {
    fn of(sale: &Sale) -> Total {
        let (name, starts, currency) = (sale.event().to_string(), sale.seat.starts(), sale.currency.clone());
        Total { name, starts, currency, tickets: 0, earned_minor: 0, refunded_minor: 0 }
    }

    fn add(&mut self, earning: &Earning) {
        self.tickets += u64::from(earning.earned_minor > 0 || earning.is_free);
        self.earned_minor = self.earned_minor.saturating_add(earning.earned_minor);
        self.refunded_minor = self.refunded_minor.saturating_add(earning.refunded_minor);
    }

    fn tickets(&self) -> Count {
        Count(self.tickets)
    }

    fn earned(&self) -> String {
        money::of_minor(self.earned_minor, &self.currency)
    }

    /// Returns the sum that buyers got back. `None`: nothing.
    fn refunded(&self) -> Option<String> {
        (self.refunded_minor > 0).then(|| money::of_minor(self.refunded_minor, &self.currency))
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
    for (sale, earning) in sales.iter().zip(earnings(sales)) {
        totals.entry(key(sale)).or_insert_with(|| new(sale)).add(&earning);
    }
    totals.into_values().collect()
}

/// Returns the totals of events, the latest evening first.
fn by_event(sales: &[Sale]) -> Vec<Total> {
    let start = |sale: &Sale| sale.seat.starts_at.as_ref().map(|starts| starts.iso().to_string());
    let mut events = totals(sales, |sale| (start(sale), sale.event(), sale.currency.as_str()));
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
    let mut months = named_totals(sales, |sale| (month(sale), sale.currency.as_str()), new);
    months.reverse();
    months
}

#[derive(Template)]
#[template(path = "sales.html")]
struct SalesPage {
    chrome: Chrome,
    /// One for each currency; empty on later pages.
    totals: Vec<Total>,
    events: Vec<Total>,
    months: Vec<Total>,
    /// The totals are those of all sales.
    is_whole: bool,
    sales: Vec<Sale>,
    next: Option<String>,
}

/// `GET /sell/sales`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let cursor = cursor_of(&uri);
    let asked = query(&[("limit", ROWS), ("cursor", &cursor)]);
    let answer = visit.api.get(format!("/api/sales{asked}")).send().await?;
    let next = answer.next_cursor().map(|cursor| format!("/sell/sales{}", query(&[("cursor", &cursor)])));
    let sales: Vec<Sale> = answer.json()?;
    let (all, is_whole) = if cursor.is_empty() { all(&visit.api).await? } else { (Vec::new(), true) };
    let totals = totals(&all, |sale| sale.currency.as_str());
    let (mut events, mut months) = (by_event(&all), by_month(&all));
    events.truncate(EVENTS_MAX);
    months.truncate(MONTHS_MAX);
    ok(&SalesPage { chrome: Chrome::new(&visit, "sell"), totals, events, months, is_whole, sales, next })
}

/// `GET /sell/sales.csv`: a line for each sale, for a spreadsheet.
pub async fn file(visit: Visit) -> Result<Response, PageError> {
    visit.signed_in()?;
    let (sales, _) = all(&visit.api).await?;
    let text = csv_of(&sales).map_err(|_| PageError::ours())?;
    let headers = [
        (header::CONTENT_TYPE, "text/csv; charset=utf-8"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"sales.csv\""),
    ];
    Ok((headers, text).into_response())
}

/// Returns the seller's sales, and whether these are all of them.
async fn all(api: &Api) -> Result<(Vec<Sale>, bool), PageError> {
    api.rows("/api/sales", &[], PAGES_MAX).await
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn sale(event: &str, order: &str, status: &str, refunded: Option<u32>) -> Sale {
        let sale = json!({
            "ticketId": "t", "orderId": order, "title": "Seat, 7", "price": 20, "currency": "USD", "orderStatus": status,
            "refunded": refunded, "eventName": event, "startsAt": "2031-07-26T02:10:00.000Z", "timeZone": "America/Los_Angeles",
        });
        serde_json::from_value(sale).unwrap()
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
        let all: Vec<String> = totals(&sales, |sale| sale.currency.as_str()).iter().map(told).collect();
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
        let file = String::from_utf8(csv_of(&sales).unwrap()).unwrap();
        let wanted = r#"Cubs,2031-07-25 19:10,,,,,"Seat, 7",20.00,15.00,5.00,USD,partly refunded,,000001"#;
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
            let file = String::from_utf8(csv_of(&[sale(name, "a", "complete", None)]).unwrap()).unwrap();
            assert!(file.contains(&format!("\r\n{cell},")), "{file}");
        }
    }
}
