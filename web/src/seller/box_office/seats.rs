//! The seats of one section, as the counter offers them: the free ones, and those that are kept back.

use std::collections::BTreeSet;

use serde::Deserialize;

use crate::client::api::Api;
use crate::client::error::PageError;
use crate::ui::money::AmountExt;
use crate::ui::steps;
use crate::ui::views::{Category, Show, Ticket, seat_label};

/// Pages of 100 segments of the section that are read.
const SEGMENT_PAGES_MAX: usize = 20;
/// Pages of 100 kept seats of the show that are read.
const KEPT_PAGES_MAX: usize = 50;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Segment {
    section: String,
    row: String,
    category_id: String,
    seats: Vec<PlanSeat>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct PlanSeat {
    label: String,
    ticket_id: String,
    free: bool,
}

pub struct Seat {
    pub label: String,
    /// `TICKET:CATEGORY`
    pub value: String,
    pub is_kept: bool,
    /// It is locked or sold.
    pub is_taken: bool,
    /// An aisle or a gap lies between it and the seat before.
    pub follows_gap: bool,
}

/// Seats of one row and category.
pub struct Row {
    /// `Row C · Stalls, €58.00`
    pub name: String,
    pub category: String,
    pub minor: u64,
    /// The [amounts](steps::amounts) of its category's next tickets.
    pub amounts: String,
    pub seats: Vec<Seat>,
}

pub struct Section {
    pub name: String,
    pub rows: Vec<Row>,
    /// Seats of the section, or kept ones, are missing.
    pub is_cut: bool,
}

impl Section {
    pub async fn read(api: &Api, show: &Show, name: &str) -> Result<Section, PageError> {
        let (seats, tickets) = (format!("/api{}/seats", show.path()), format!("/api{}/tickets", show.path()));
        let (segments, has_all_seats) = api.rows::<Segment>(&seats, &[("section", name)], SEGMENT_PAGES_MAX).await?;
        let (kept, has_all_kept) = api.rows::<Ticket>(&tickets, &[("status", "withdrawn")], KEPT_PAGES_MAX).await?;
        let kept: BTreeSet<String> = kept.into_iter().map(|ticket| ticket.id).collect();
        let mut rows: Vec<Row> = Vec::new();
        for segment in segments.into_iter().filter(|segment| segment.section == name) {
            let Some(category) = show.categories.iter().find(|it| it.id == segment.category_id) else { continue };
            let seats = segment.seats.into_iter().map(|PlanSeat { label, ticket_id, free }| {
                let is_kept = !free && kept.contains(&ticket_id);
                let value = format!("{ticket_id}:{}", category.id);
                Seat { label, value, is_kept, is_taken: !free && !is_kept, follows_gap: false }
            });
            let price = format!("{}, {}", category.name, show.price(category.current_amount()));
            let name = match segment.row.as_str() {
                "" => price,
                row => format!("{} · {price}", seat_label(None, Some(row), None)),
            };
            if let Some(last) = rows.last_mut().filter(|last| last.name == name) {
                last.seats.extend(seats.enumerate().map(|(at, seat)| Seat { follows_gap: at == 0, ..seat }));
                continue;
            }
            let minor = category.current_amount().minor_in(&show.currency).unwrap_or_default();
            let amounts = steps::amounts(show, category);
            rows.push(Row { name, category: category.id.clone(), minor, amounts, seats: seats.collect() });
        }
        Ok(Section { name: name.into(), rows, is_cut: !has_all_seats || !has_all_kept })
    }

    pub fn has(&self, category: &Category) -> bool {
        self.rows.iter().any(|row| row.category == category.id)
    }
}
