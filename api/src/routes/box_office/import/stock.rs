//! The categories and seats of a date, as far as a list of sales needs them.

use holdfast_intake::sales::{DateSales, House, HouseCategory, Sale};
use holdfast_ledger::entities::Show;
use holdfast_ledger::id::ShowId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;

use super::places::Places;
use crate::app::{App, Ledger};
use crate::wire::error::ApiError;

/// The seats of up to this many tickets are looked up one by one, without reading the plan.
const SHORT_TICKETS_MAX: usize = 200;

/// The places of a date, and how many of each category are free.
pub struct Stock {
    pub house: House,
    pub free: Places,
}

/// Returns the rows and labels that a short list names. `None` if it needs the whole plan.
fn labels(house: &House, date: &DateSales, has_place_columns: bool) -> Option<Vec<(String, String)>> {
    let all = date.sales.iter().chain(&date.other_reading).chain(date.usual_readings.iter().flatten());
    let sales: Vec<&Sale> = all.take(SHORT_TICKETS_MAX + 1).collect();
    let needs_plan =
        sales.len() > SHORT_TICKETS_MAX || (has_place_columns && sales.iter().any(|it| house.lacks_seat(it)));
    (!needs_plan).then(|| House::labels_of(sales.into_iter()))
}

impl Stock {
    /// With `has_place_columns`, unread columns are compared with the plan if a ticket lacks its seat.
    pub async fn read(
        app: &App,
        (id, show): (ShowId, &Show),
        sales: &DateSales,
        has_place_columns: bool,
    ) -> Result<Stock, ApiError> {
        let categories = app.read(Consistency::Stale, |state| query::categories(state, show)).await?.value;
        let free = Places::new(show, &categories);
        let described = categories.into_iter().map(|(id, category)| HouseCategory {
            id,
            is_standing: category.capacity().is_some(),
            is_add_on: category.is_add_on(),
            name: category.name,
            prices: category.prices.into_iter().map(|price| price.name).collect(),
        });
        let (mut house, mut after) = (House::new(described.collect()), None);
        if let Some(labels) = labels(&house, sales, has_place_columns) {
            let read = |state: &Ledger| query::seats_labelled(state, id, &labels);
            if let Some(seats) = app.read(Consistency::Stale, read).await?.value {
                for seat in seats {
                    house.add_seat(seat.labels.each_ref().map(String::as_str), seat.ticket, seat.category);
                }
                return Ok(Stock { house, free });
            }
        }
        loop {
            let read = |state: &Ledger| query::segments(state, id, None, after.as_ref(), PAGE_ROWS_MAX);
            let page = app.read(Consistency::Stale, read).await?.value;
            for view in &page.rows {
                for (label, ticket) in &view.seats.seats {
                    house.add_seat([&view.seats.section, &view.seats.row, label], *ticket, view.segment.category);
                }
            }
            after = page.next;
            if after.is_none() {
                return Ok(Stock { house, free });
            }
            tokio::task::yield_now().await;
        }
    }
}
