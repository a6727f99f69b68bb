//! The accountant's file for a period, and its totals.

use askama::Template;
use axum::extract::Query;
use axum::response::Response;
use holdfast_events::wire::name;
use holdfast_events::wire::time::{parse_rfc3339, rfc3339};
use holdfast_intake::moment::Zone;
use holdfast_intake::text::guard_formula;
use holdfast_ledger::entities::TaxRate;
use holdfast_model::amounts::percent;
use holdfast_model::bookings::{BookingKindView, BookingTotalView, BookingView, MethodView};
use http::{StatusCode, Uri};
use serde::Deserialize;

use super::csv_file::{self, CsvRows};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::FormState;
use crate::ui::money::{self, Amount, AmountExt};
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::{Seat, order_number};
use crate::ui::visit::Visit;

pub fn routes() -> PageRoutes {
    PageRoutes::default().page("/sell/accounts", Load::Exempt, show).page("/sell/accounts.csv", Load::Exempt, file)
}

/// A period as the visitor has typed it. Both days belong to it, and an empty one sets no limit.
#[derive(Default, Deserialize)]
#[serde(default)]
struct TypedPeriod {
    from: String,
    to: String,
    zone: String,
}

/// A period as the API takes it.
struct Period {
    zone: Zone,
    /// In RFC 3339, or empty, like the next field.
    from: String,
    until: String,
}

impl TypedPeriod {
    /// Reads the query. The default zone is the commonest among the seller's shows with sales, or the oldest of these.
    async fn of(visit: &Visit, uri: &Uri) -> TypedPeriod {
        let mut typed: TypedPeriod = Query::try_from_uri(uri).map(|Query(typed)| typed).unwrap_or_default();
        if typed.zone.trim().is_empty() {
            let shows = visit.api.get("/api/sales/shows?limit=100").uncounted().json::<Vec<Seat>>().await;
            let zones: Vec<String> = shows.unwrap_or_default().iter().filter_map(|show| show.zone_name()).collect();
            let commonest = zones.iter().max_by_key(|zone| zones.iter().filter(|other| other == zone).count());
            typed.zone = commonest.map_or("UTC", String::as_str).into();
        }
        typed
    }

    fn read(&self) -> Result<Period, PageError> {
        let zone = Zone::read(&self.zone).map_err(|error| PageError::field("zone", error.code, &error.message))?;
        let bounds = |field: &str, text: &str| {
            let bounds = (!text.trim().is_empty()).then(|| zone.day_bounds(text)).transpose();
            bounds.map_err(|error| PageError::field(field, error.code, &error.message))
        };
        let from_ms = bounds("from", &self.from)?.map(|(start_ms, _)| start_ms);
        let until_ms = bounds("to", &self.to)?.map(|(_, end_ms)| end_ms);
        if from_ms.zip(until_ms).is_some_and(|(from_ms, until_ms)| until_ms <= from_ms) {
            return Err(PageError::field("to", "invalid", "The period ends before it begins"));
        }
        let [from, until] =
            [from_ms, until_ms].map(|ms| ms.map(|ms| rfc3339(ms).as_str().to_string()).unwrap_or_default());
        Ok(Period { zone, from, until })
    }

    fn pairs(&self) -> [(&str, &str); 3] {
        [("from", self.from.as_str()), ("to", self.to.as_str()), ("zone", self.zone.as_str())]
    }
}

/// One row of a table of totals.
struct Sum {
    label: String,
    /// Net, tax and gross.
    minor: [i64; 3],
}

/// The totals of one currency.
struct CurrencyTotals {
    currency: String,
    by_rate: Vec<Sum>,
    by_method: Vec<Sum>,
    all: Sum,
}

impl CurrencyTotals {
    /// Adds up rows of one currency. There is at least one.
    fn of(rows: &[BookingTotalView]) -> CurrencyTotals {
        let by_method: Vec<&BookingTotalView> = rows.iter().collect();
        let mut by_rate = by_method.clone();
        by_rate.sort_by_key(|row| row.tax_rate.parse::<TaxRate>().ok());
        let sums = |rows: &[&BookingTotalView], label: &dyn Fn(&BookingTotalView) -> String| {
            let mut sums: Vec<Sum> = Vec::new();
            for &row in rows {
                let (label, minor) = (label(row), [row.net_minor, row.tax_minor, row.gross_minor]);
                match sums.iter_mut().find(|sum| sum.label == label) {
                    Some(sum) => sum.minor = [0, 1, 2].map(|at| sum.minor[at].saturating_add(minor[at])),
                    None => sums.push(Sum { label, minor }),
                }
            }
            sums
        };
        CurrencyTotals {
            currency: rows[0].currency.to_string(),
            by_rate: sums(&by_rate, &|row| percent(&row.tax_rate)),
            by_method: sums(&by_method, &|row| method_label(row.method).into()),
            all: sums(&by_method, &|_| "Total".into()).remove(0),
        }
    }

    fn tables(&self) -> [(&'static str, &[Sum]); 2] {
        [("Tax rate", self.by_rate.as_slice()), ("Method", self.by_method.as_slice())]
    }

    fn all_amounts(&self) -> [String; 3] {
        self.amounts(&self.all)
    }

    fn amounts(&self, sum: &Sum) -> [String; 3] {
        let shown = |minor: i64| money::of_minor(minor.unsigned_abs(), &self.currency);
        sum.minor.map(|minor| format!("{}{}", if minor < 0 { "−" } else { "" }, shown(minor)))
    }
}

fn method_label(method: MethodView) -> &'static str {
    match method {
        MethodView::Card => "Card, online",
        MethodView::Cash => "Cash",
        MethodView::Terminal => "Card terminal",
        MethodView::External => "Bank transfer, or your own payment provider",
        MethodView::Invoice => "Invoice",
        MethodView::Complimentary => "Complimentary",
        MethodView::Free => "Free",
        MethodView::Manual => "Refunds paid in another way",
        MethodView::Unknown => "Other",
    }
}

#[derive(Template)]
#[template(path = "accounts.html")]
struct AccountsPage {
    chrome: Chrome,
    form_state: FormState,
    totals: Vec<CurrencyTotals>,
    /// The URL of the period's file.
    file: String,
}

/// `GET /sell/accounts`: shows the totals of a period, at first of this month.
async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let mut typed = TypedPeriod::of(&visit, &uri).await;
    let now = Zone::read(&typed.zone).ok().and_then(|zone| zone.field(visit.now_ms()));
    if let Some(now) = now.filter(|_| uri.query().is_none()) {
        (typed.from, typed.to) = (format!("{}01", &now[..8]), now[..10].to_string());
    }
    let (mut form_state, file) =
        (FormState::of(&typed.pairs()), visit.named(&format!("/sell/accounts.csv{}", query(&typed.pairs()))));
    let (status, rows) = match typed.read() {
        Ok(period) => {
            let asked = query(&[("from", period.from.as_str()), ("until", period.until.as_str())]);
            let rows: Vec<BookingTotalView> =
                visit.api.get(format!("/api/sales/bookings/totals{asked}")).json().await?;
            (StatusCode::OK, rows)
        }
        Err(error) => {
            form_state.add_error(&error);
            (error.status, Vec::new())
        }
    };
    let totals = rows.chunk_by(|one, other| one.currency == other.currency).map(CurrencyTotals::of).collect();
    page(status, &AccountsPage { chrome: Chrome::new(&visit, back_office::REPORTS), form_state, totals, file })
}

/// The rows of the accountant's file, with dates in a zone. Refunds have negative amounts.
struct BookingRows(Zone);

impl CsvRows for BookingRows {
    type Item = BookingView;
    const COLUMNS: &'static [&'static str] = &[
        "date",
        "time",
        "kind",
        "cause",
        "resale",
        "show",
        "show_id",
        "starts",
        "category",
        "price_name",
        "title",
        "seat",
        "method",
        "currency",
        "net",
        "tax_rate",
        "tax",
        "gross",
        "receipt",
        "order",
        "provider_id",
        "provider_refund_id",
        "discount",
        "external_id",
    ];

    fn rows(&mut self, booking: &BookingView) -> Vec<Vec<String>> {
        let booked = parse_rfc3339(booking.booked_at.as_str()).and_then(|ms| self.0.field(ms)).unwrap_or_default();
        let (date, time) = booked.split_once('T').unwrap_or_default();
        let text = |text: Option<&str>| guard_formula(text.unwrap_or_default()).into_owned();
        let amount = |amount: &Amount| {
            let is_negative = booking.kind == BookingKindView::Refund && amount.minor(booking.currency) != Some(0);
            format!("{}{}", if is_negative { "-" } else { "" }, amount.plain(booking.currency.code()))
        };
        let mut rows = Vec::with_capacity(booking.lines.len());
        for line in &booking.lines {
            rows.push(vec![
                date.into(),
                time.into(),
                name(booking.kind),
                booking.cause.map(name).unwrap_or_default(),
                if line.resale { "yes" } else { "no" }.into(),
                text(line.seat.event_name.as_deref()),
                line.seat.show_id.map(|id| id.to_string()).unwrap_or_default(),
                line.seat.starts_plain().unwrap_or_default(),
                text(line.category.as_deref()),
                text(line.price_name.as_deref()),
                text(Some(line.title.as_str())),
                text(Some(line.seat.place().as_str())),
                name(booking.method),
                booking.currency.to_string(),
                amount(&line.net),
                line.tax_rate.clone(),
                amount(&line.tax),
                amount(&line.gross),
                booking.receipt.clone().unwrap_or_default(),
                order_number(&booking.order_id.to_string()),
                text(booking.provider_id.as_deref()),
                text(booking.provider_refund_id.as_deref()),
                text(line.discount.as_deref()),
                text(booking.external_id.as_deref()),
            ]);
        }
        rows
    }
}

/// `GET /sell/accounts.csv`: returns a row for each ticket of each sale and each refund in a period.
async fn file(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let Period { zone, from, until } = TypedPeriod::of(&visit, &uri).await.read()?;
    let list = csv_file::List { path: "/api/sales/bookings".into(), filter: vec![("from", from), ("until", until)] };
    csv_file::download(&visit.api, list, BookingRows(zone), "attachment; filename=\"accounts.csv\"").await
}
