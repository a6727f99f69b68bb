//! The categories and seats of a show, as a plan is compared with them or copied from them.

use holdfast_intake::plan::{Offer, Plan, Segment, ShowCategory, Stock};
use holdfast_ledger::command::PricedCategory;
use holdfast_ledger::entities::{Category, Shift, Show, Slot, StockClass};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{CATEGORIES_PER_SHOW_MAX, PAGE_ROWS_MAX};
use holdfast_ledger::query::{self, SegmentView};
use holdfast_raft::node::Consistency;

use crate::app::{App, Ledger};
use crate::routes::shows::slots::later_minutes;
use crate::wire::error::ApiError;

pub struct ShowStock {
    pub stock: Stock,
    /// The first categories of the stock, which exist in the ledger.
    pub existing: Vec<(CategoryId, Category)>,
    /// The remaining categories of the stock, if it has adopted those of another show.
    pub copied: Option<Vec<PricedCategory>>,
    pub show: Show,
    /// The log index of the read.
    pub index: u64,
}

impl ShowStock {
    /// Reads this node's state, which is at least as new as the `show` that it has just returned.
    pub async fn read(app: &App, id: ShowId, show: &Show) -> Result<ShowStock, ApiError> {
        let seen = app.read(Consistency::Stale, |state| query::categories(state, show)).await?;
        let (existing, mut segments, mut after) = (seen.value, Vec::new(), None);
        loop {
            let page =
                app.read(Consistency::Stale, |state| query::segments(state, id, None, after.as_ref(), PAGE_ROWS_MAX));
            let page = page.await?.value;
            segments.extend(page.rows.into_iter().map(|view| segment_of(view, &existing)));
            after = page.next;
            if after.is_none() {
                break;
            }
            // A stadium has dozens of pages. Yield between them, so that buyers are served.
            tokio::task::yield_now().await;
        }
        let categories = existing.iter().map(|(_, category)| summary(category)).collect();
        let stock = Stock { currency: show.currency, categories, segments };
        Ok(ShowStock { stock, existing, copied: None, show: show.clone(), index: seen.index })
    }

    /// Marks the seats that the organiser keeps back, whoever holds them.
    pub async fn mark_kept(&mut self, app: &App, id: ShowId) -> Result<(), ApiError> {
        for class in [StockClass::Withdrawn, StockClass::Locked, StockClass::Sold] {
            let mut after = None;
            loop {
                let read = |state: &Ledger| match class {
                    StockClass::Sold => query::kept_sold_seats(state, id, after.as_ref(), PAGE_ROWS_MAX),
                    _ => query::tickets_of_show(state, id, class, 0, after.as_ref(), PAGE_ROWS_MAX),
                };
                let page = app.read(Consistency::Stale, read).await?.value;
                let kept = page.rows.iter().filter(|(_, ticket)| ticket.is_kept_back());
                for seat in kept.filter_map(|(_, ticket)| ticket.allocation?.seat) {
                    if let Ok(at) = self.stock.segments.binary_search_by_key(&seat.segment, number_of) {
                        self.stock.segments[at].kept |= 1 << seat.position;
                    }
                }
                after = page.next;
                if after.is_none() {
                    break;
                }
                tokio::task::yield_now().await;
            }
        }
        Ok(())
    }

    pub fn seats(&self) -> usize {
        self.stock.segments.iter().map(|segment| segment.seats.len()).sum()
    }

    /// Copies the categories of another show that this one lacks, and returns that show's plan. A category of the same
    /// name keeps its own prices. Slots keep their time on the clock, so those before this show's start are left out.
    pub fn adopt(&mut self, other: ShowStock, is_other_event: bool) -> Result<Plan, ApiError> {
        let own: Vec<String> = self.stock.categories.iter().map(|category| normalised(&category.name)).collect();
        let later = later_minutes(&other.show, &self.show).into();
        let here = |category: &Category| match category.slot {
            None => Some(category.clone()),
            Some(slot) => {
                let slot = Slot { is_closed: false, ..slot.with_later_start(later)? };
                Some(Category { slot: Some(slot), ..category.clone() })
            }
        };
        let lacking = other.existing.iter().filter_map(|(_, category)| here(category));
        let lacking: Vec<Category> = lacking.filter(|category| !own.contains(&normalised(&category.name))).collect();
        let (currency, invalid) =
            (self.stock.currency, |message| ApiError::bad_field("fromShowId", "invalid", message));
        if let Some(category) = lacking.first().filter(|_| other.stock.currency != currency) {
            let (other, name) = (other.stock.currency, &category.name);
            return Err(invalid(format!(
                "That show sells in {other}. Add the category “{name}” with its price in {currency} first"
            )));
        }
        if own.len() + lacking.len() > CATEGORIES_PER_SHOW_MAX {
            return Err(invalid(format!("A show has at most {CATEGORIES_PER_SHOW_MAX} categories")));
        }
        self.stock.categories.extend(lacking.iter().map(summary));
        self.copied =
            Some(lacking.iter().map(|category| copied(category, &other.show, &self.show, is_other_event)).collect());
        Ok(Plan { segments: other.stock.segments, ..Plan::default() })
    }
}

/// Returns a category of one show for another. Fixed periods move as far as the start of the sale does. For another
/// event without a sale of its own, they move with the start.
fn copied(category: &Category, from: &Show, to: &Show, is_other_event: bool) -> PricedCategory {
    let (start, sale) = from.shifts_to(to);
    let fixed = match (from.details.sale_starts_ms, to.details.sale_starts_ms) {
        _ if is_other_event && sale.from_ms == sale.to_ms => start,
        (None, Some(to_ms)) => Shift { from_ms: from.created_ms.min(to_ms), to_ms },
        _ => sale,
    };
    let inherited = to.tagged.tax_rate.filter(|_| category.tax_rate == from.tax_rate());
    let priced = PricedCategory::copy_of(category, to.currency).moved(start, fixed);
    PricedCategory { tax_rate: inherited.unwrap_or(category.tax_rate), ..priced }
}

fn summary(category: &Category) -> ShowCategory {
    ShowCategory {
        name: category.name.clone(),
        price_minor: category.price_minor,
        is_standing: category.capacity().is_some(),
    }
}

/// Returns the number in the ledger of a segment of a show's stock.
pub fn number_of(segment: &Segment) -> u32 {
    segment.line as u32 - 1
}

/// A segment's line is its position in the show's plan, from 1.
fn segment_of(SegmentView { number, segment, seats }: SegmentView, categories: &[(CategoryId, Category)]) -> Segment {
    let category = categories.iter().find(|(id, _)| *id == segment.category).map(|(_, category)| category.name.clone());
    Segment {
        line: u64::from(number) + 1,
        section: seats.section,
        row: seats.row,
        seats: seats.seats.into_iter().map(|(label, _)| label).collect(),
        offer: Offer { category, price_minor: None, rank: Some(segment.rank) },
        best: Some(segment.best.into()),
        middle: seats.placement.middle,
        points: seats.placement.points,
        kept: 0,
    }
}
