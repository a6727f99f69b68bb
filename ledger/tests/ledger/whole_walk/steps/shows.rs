//! Organisers create shows, and change their dates, prices and seats.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{
    self, CategoryEdit, ChangeFields, DateDetails, Dates, MoveTerms, NewCategory, NewPicture, NewSegment,
    PlannedSegment, PriceEdit, PriceTerms, PricedCategory, SegmentPoints, ShowChange,
};
use holdfast_ledger::entities::{
    Picture, Point, PriceFields, PriceRules, Show, ShowDetails, ShowExtras, ShowFields, ShowStatus, TaxRate,
    VenuePicture,
};
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Feature;

use super::super::plan::{Sent, Topic, step};
use super::super::world::{DAY_MS, HOUR_MS, World, is_alive};
use super::sale::CODE;
use super::{none, only_if, price, whole};

pub const CHANGED_SHOWS: Topic = Topic {
    name: "changed shows",
    steps: &[
        step("ChangeShow ReviseShow MoveShow ChangeTaggedShow", 5, change),
        step("CancelShow", 2, |w| {
            let (show, row) = w.show(|it| it.status == ShowStatus::Published)?;
            only_if(w.state.meta().tickets_sold > 2)?;
            let staff = row.organiser.and_then(|organiser| w.staff(organiser));
            Some((staff.filter(|_| !w.one_in(3)).unwrap_or(w.operator()), CancelShow { show, message: none() }))
        }),
        step("MessageBuyers", 1, |w| {
            let (staff, show, _) = w.own_show(|it| it.status == ShowStatus::Published)?;
            Some((staff, MessageBuyers { show, message: "Bring a coat.".into() }))
        }),
        step("DeleteShow", 1, |w| {
            let (staff, show, _) = w.own_show(|it| it.status == ShowStatus::Draft)?;
            Some((staff, DeleteShow { show }))
        }),
        step("PutPicture PutVenuePicture", 1, |w| {
            let (staff, show, _) = w.own_show(|_| true)?;
            let picture = w.maybe(NewPicture { large: Picture(vec![1]), small: Picture(vec![2]) });
            let venue = w.maybe(VenuePicture { picture: Picture(vec![3]), width: 4, height: 3 });
            w.one_of(staff, [PutPicture { show, picture }, PutVenuePicture { show, picture: venue }])
        }),
    ],
};

pub const PRICES_AND_SEATS: Topic = Topic {
    name: "prices and seats",
    steps: &[
        step("PutCategory PutPricedCategory PutCategoryOnDates PutTaggedCategory", 4, |w| {
            let (staff, show, row) = w.own_show(|_| true)?;
            let (id, category) = w.category(&row, |_| true)?;
            let priced = priced(w, &category.name, category.capacity().is_some());
            let priced = PricedCategory { days: category.days, add_on: category.add_on, slot: category.slot, ..priced };
            let dates = w.any([Dates::One, Dates::One, Dates::All, Dates::Overwritten]);
            Some((staff, priced.command(show, Some(id), dates, w.state.meta().version)))
        }),
        step("Edit", 4, edit_category),
        step("DeleteCategory", 1, |w| {
            let (staff, show, row) = w.own_show(|_| true)?;
            let (category, _) = w.category(&row, |it| it.stock.locked + it.stock.sold == 0 || w.is_careless)?;
            Some((staff, DeleteCategory { show, category, all_dates: w.one_in(3) }))
        }),
        step("MoveSeats", 4, |w| {
            let (staff, show, row) = w.own_show(|_| true)?;
            let (category, _) = w.category(&row, |it| it.capacity().is_none())?;
            let segments = vec![w.below(row.segments as usize) as u32];
            Some((staff, MoveSeats { show, category, segments, tagged: none() }))
        }),
        step("PlaceSeats", 1, |w| {
            let (staff, show, _) = w.own_show(|_| true)?;
            let points = (0..w.any([0, 3])).map(|at| Point { x: at * Point::SEAT, y: 0 }).collect();
            Some((staff, PlaceSeats { show, segments: vec![SegmentPoints { number: 0, points }] }))
        }),
        step("KeepSeat WithdrawTicket", 4, |w| {
            let (ticket, row) = w.ticket(|it| it.is_planned_seat())?;
            w.one_of(w.staff(row.seller)?, [KeepSeat { ticket, tagged: none() }, WithdrawTicket { ticket }])
        }),
    ],
};

fn tax_rate(w: &World) -> TaxRate {
    w.any([TaxRate(7_000), TaxRate(19_000)])
}

/// Creates a show if none is coming, and sometimes a second one, which is mostly another date of the first.
pub fn create(w: &World) -> Sent {
    let is_coming = |it: &Show| {
        is_alive(it) && it.details.starts_ms > w.now_ms() && it.organiser.is_some_and(|it| w.session(it).is_some())
    };
    let coming = w.count(Table::Shows, is_coming);
    only_if(coming == 0 || (coming == 1 && w.one_in(6)))?;
    let first = w.show(is_coming).map(|(_, show)| show).filter(|_| !w.one_in(4));
    let organiser = match &first {
        Some(first) => w.staff(first.organiser?)?,
        None => w.account()?,
    };
    let starts_ms = w.now_ms() + w.any([2, 10, 40]) * DAY_MS + w.below(9) as u64 * HOUR_MS;
    let details = ShowDetails {
        name: "Gala".into(),
        venue: "Hall".into(),
        starts_ms,
        tickets_per_buyer_max: w.any([None, Some(3), Some(5)]),
        refunds_end_ms: w.maybe(starts_ms - DAY_MS),
        ..none()
    };
    let extras = ShowExtras { ends_ms: w.maybe(starts_ms + 2 * HOUR_MS), ..none() };
    let production = first.and_then(|first| first.production());
    let date = Box::new(DateDetails { details: details.clone(), extras, production });
    let currency = w.currency;
    let tagged = ShowFields { tax_rate: Some(tax_rate(w)), ..none() };
    let tagged = CreateTaggedDate { date: date.clone(), currency, tagged };
    w.one_of(organiser, [CreateShow { details: Box::new(details), currency }, CreateDate { date, currency }, tagged])
}

fn priced(w: &World, name: &str, is_standing: bool) -> PricedCategory {
    let prices = vec![("Free".into(), whole(0)), ("Early".into(), whole(10))];
    let capacity = is_standing.then_some(w.any([2, 4, 4, 6]));
    let mut priced = PricedCategory::plain(NewCategory {
        name: name.into(),
        price: price(w),
        prices,
        capacity,
        by_name_only: false,
    });
    if w.has(Feature::PriceRules) {
        let rules = PriceRules {
            until_ms: w.one_in(3).then_some(w.now_ms() + HOUR_MS),
            limit: w.maybe(w.any([1, 2, 3])),
            code: w.one_in(4).then(|| CODE.into()),
            ..none()
        };
        priced.terms[1] = PriceTerms { rules, previous_name: None };
        priced.tax_rate = w.maybe(tax_rate(w)).unwrap_or_default();
    }
    if w.has(Feature::PriceMeanings) {
        priced.terms[0].rules.tagged = PriceFields { by_name_only: w.maybe(()), ..none() };
    }
    priced
}

pub fn standing(w: &World, name: &str) -> PricedCategory {
    priced(w, name, true)
}

pub fn add_category(w: &World) -> Sent {
    let (staff, show, row) = w.own_show(|it| it.categories.len() < 3)?;
    let is_missing = |name: &&str| w.category(&row, |it| it.name == *name).is_none();
    let name = ["Stalls", "Floor", "Circle"].into_iter().find(is_missing)?;
    let priced = priced(w, name, name == "Floor");
    match w.one_in(5) {
        true => Some((staff, PutCategory { show, category: None, new: priced.new })),
        false => Some((staff, priced.command(show, None, Dates::One, w.state.meta().version))),
    }
}

pub fn add_seats(w: &World) -> Sent {
    let (staff, show, row) = w.own_show(|it| it.segments < 2)?;
    let (category, _) = w.category(&row, |it| it.capacity().is_none())?;
    let seats = ["1", "2", "3"].map(String::from).into();
    let row = (row.segments + 1).to_string();
    let segment = NewSegment { category, section: "Stalls".into(), row, seats, rank: None, best: None };
    let planned = PlannedSegment { kept: w.any([0, 1]), ..segment.clone().into() };
    w.one_of(staff, [AddSeats { show, segments: vec![segment] }, AddPlannedSeats { show, segments: vec![planned] }])
}

/// Returns a change that leaves the show as it is.
pub fn unchanged(show: &Show) -> ShowChange {
    let date = DateDetails { details: show.details.clone(), extras: show.extras.clone(), production: None };
    ShowChange { date, is_other_event: false, terms: None }
}

fn change(w: &World) -> Sent {
    let (staff, show, row) = w.own_show(|_| true)?;
    let mut change = unchanged(&row);
    let DateDetails { details, extras, .. } = &mut change.date;
    let mut tagged = ChangeFields::default();
    match w.below(12) {
        0..=3 => {
            details.starts_ms = w.any([details.starts_ms + HOUR_MS, details.starts_ms + DAY_MS, w.now_ms() + HOUR_MS]);
            let length_ms = if row.day_count() > 1 { w.any([30, 50, 50]) * HOUR_MS } else { HOUR_MS };
            extras.ends_ms = extras.ends_ms.map(|_| details.starts_ms + length_ms);
        }
        4 => (details.venue, tagged.is_correction) = (w.any(["Hall", "Barn"]).into(), w.maybe(())),
        5 => (details.name, change.is_other_event) = (w.any(["Gala", "Ball"]).into(), w.one_in(2)),
        6 => details.tickets_per_buyer_max = w.any([None, Some(2), Some(5)]),
        7 => details.resale_forbidden = !details.resale_forbidden,
        8 => details.transfers_end_ms = w.maybe(w.now_ms() + 60_000),
        9 => details.sale_starts_ms = w.maybe(w.now_ms() + 60_000),
        10 => details.verified_only = w.one_in(4),
        _ => tagged.tax_rate = Some(tax_rate(w)),
    }
    let details = Box::new(details.clone());
    let is_moved = details.starts_ms != row.details.starts_ms;
    let terms = MoveTerms { refunds_end_ms: w.maybe(w.now_ms() + HOUR_MS / 2), message: none() };
    let version = w.maybe(row.version);
    let older = match w.maybe(terms).filter(|_| is_moved) {
        Some(MoveTerms { refunds_end_ms, message }) => MoveShow { show, details, version, refunds_end_ms, message },
        None => ReviseShow { show, details, version },
    };
    let (change, all_dates) = (Box::new(change), w.one_in(3));
    let tagged = ChangeTaggedShow { show, version, change: change.clone(), all_dates, tagged };
    w.one_of(staff, [older, ChangeShow { show, version, change, all_dates }, tagged])
}

fn edit_category(w: &World) -> Sent {
    let (staff, show, row) = w.own_show(|_| true)?;
    let (category, saved) = w.category(&row, |_| true)?;
    let mut edit = CategoryEdit::default();
    match w.below(4) {
        0 => edit.price = Some(price(w)),
        1 => edit.capacity = Some(saved.capacity().map(|_| 1 + w.below(6) as u32)),
        2 => edit.name = Some(w.any(["Stalls", "Floor", "Circle", "Gallery"]).into()),
        _ => {
            let name = Some(w.any(["Early", "Student"]).into());
            let previous_name = w.maybe("Early".into());
            let limit = Some(w.maybe(w.any([1, 2, 3])));
            edit.prices = Some(vec![PriceEdit { name, previous_name, price: Some(whole(10)), limit, ..none() }]);
        }
    }
    let dates = w.any([Dates::One, Dates::All]);
    let edit = Box::new(command::Edit::Category { show, category, version: None, dates, edit });
    Some((staff, Edit { edit, tagged: none() }))
}
