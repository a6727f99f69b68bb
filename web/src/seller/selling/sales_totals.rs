//! The totals of a seller's statement: of all sales, of each event, and of each month.

use std::collections::BTreeMap;

use holdfast_model::times::VenueTime;
use serde::Deserialize;

use crate::client::api::Api;
use crate::client::error::PageError;
use crate::ui::money::{self, Count};
use crate::ui::views::Seat;
use crate::ui::when::{Moment, MomentExt};

/// Events in the list of totals. The file has all.
const EVENTS_MAX: usize = 50;
const MONTHS_MAX: usize = 24;
/// The days that are read, each in each currency.
const DAYS_MAX: usize = 1_000;

/// The sum of several sales of one currency. A month's numbers are negative if it has more refunds than sales.
pub(super) struct Total {
    pub name: String,
    pub starts: Option<VenueTime>,
    pub currency: String,
    /// Excluding those that were fully refunded. A resold ticket counts once.
    pub tickets: i64,
    pub earned_minor: i64,
    /// Excluding `resold_minor`.
    pub refunded_minor: i64,
    /// The money that has passed from new buyers to resellers.
    pub resold_minor: i64,
}

impl Total {
    pub fn tickets(&self) -> Count {
        Count(self.tickets.max(0).unsigned_abs())
    }

    pub fn earned(&self) -> String {
        let sign = if self.earned_minor < 0 { "−" } else { "" };
        format!("{sign}{}", money::of_minor(self.earned_minor.unsigned_abs(), &self.currency))
    }

    /// Returns the sum that buyers got back. `None`: nothing.
    pub fn refunded(&self) -> Option<String> {
        (self.refunded_minor > 0).then(|| money::of_minor(self.refunded_minor.unsigned_abs(), &self.currency))
    }

    /// Returns the sum of the resales. `None`: nothing.
    pub fn resold(&self) -> Option<String> {
        (self.resold_minor > 0).then(|| money::of_minor(self.resold_minor.unsigned_abs(), &self.currency))
    }
}

/// One row of the ledger's counters.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Row {
    from: Option<Moment>,
    currency: String,
    sales: i64,
    sales_refunded: i64,
    earned_minor: i64,
    refunded_minor: i64,
    #[serde(default)]
    sales_replaced: i64,
    #[serde(default)]
    resale_refunded_minor: i64,
    #[serde(flatten)]
    show: Seat,
}

impl From<Row> for Total {
    fn from(row: Row) -> Total {
        let (tickets, resold_minor) = (row.sales - row.sales_refunded - row.sales_replaced, row.resale_refunded_minor);
        let refunded_minor = row.refunded_minor.saturating_sub(resold_minor);
        let Row { from, currency, earned_minor, show, .. } = row;
        let name = from.as_ref().map(Moment::month).or(show.event_name.as_deref().map(str::to_string));
        let name = name.unwrap_or_else(|| "Tickets without an event and date".into());
        Total { name, starts: show.starts(), currency, tickets, earned_minor, refunded_minor, resold_minor }
    }
}

#[derive(Default)]
pub(super) struct Totals {
    /// One for each currency.
    pub all: Vec<Total>,
    pub events: Vec<Total>,
    pub months: Vec<Total>,
    /// More events than these have sales.
    pub lacks_events: bool,
    /// Earlier months than these have sales.
    pub lacks_months: bool,
}

impl Totals {
    /// Reads the ledger's counters.
    pub async fn read(api: &Api) -> Result<Totals, PageError> {
        let all: Vec<Row> = api.get("/api/sales/totals").uncounted().json().await?;
        let (mut lacks_events, mut lacks_days) = (false, false);
        let events = api.rows::<Row>("/api/sales/shows", &[], "", EVENTS_MAX).await?.noting(&mut lacks_events);
        let days = api.rows::<Row>("/api/sales/days", &[], "", DAYS_MAX).await?.noting(&mut lacks_days);
        let [all, events] = [all, events].map(|rows| rows.into_iter().map(Total::from).collect());
        let mut months = months(days, lacks_days);
        let lacks_months = lacks_days || months.len() > MONTHS_MAX;
        months.truncate(MONTHS_MAX);
        Ok(Totals { all, events, months, lacks_events, lacks_months })
    }
}

/// Adds up days, which come newest first. If earlier ones are missing, the oldest month is incomplete and left out.
fn months(days: Vec<Row>, is_cut: bool) -> Vec<Total> {
    let month_of = |day: &Row| day.from.as_ref().and_then(|from| from.iso().get(..7)).unwrap_or_default().to_string();
    let incomplete = days.last().filter(|_| is_cut).map(month_of);
    let mut months: BTreeMap<(String, String), Total> = BTreeMap::new();
    for day in days.into_iter().filter(|day| Some(month_of(day)) != incomplete) {
        let (key, day) = ((month_of(&day), day.currency.clone()), Total::from(day));
        let add = |month: &mut Total| {
            month.tickets += day.tickets;
            month.earned_minor = month.earned_minor.saturating_add(day.earned_minor);
            month.refunded_minor = month.refunded_minor.saturating_add(day.refunded_minor);
            month.resold_minor = month.resold_minor.saturating_add(day.resold_minor);
        };
        months.entry(key).and_modify(add).or_insert(day);
    }
    months.into_values().rev().collect()
}
