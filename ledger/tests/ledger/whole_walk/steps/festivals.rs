//! Shows of several days, whose day tickets share a small capacity, and their add-ons.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{
    self, CategoryEdit, ChangeFields, Dates, Exchange, ExchangeFields, ExchangeStock, Issue, IssueItem, IssueStock,
    Party, Preference, PricedCategory,
};
use holdfast_ledger::entities::{Category, Days, Gate, GateFields, GateSecret, Holding, IssueMethod, Show};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::storage::tables::Table;

use super::super::plan::{Sent, Topic, opening, step};
use super::super::world::{HOUR_MS, World};
use super::{holders, none, only_if, shows};

const CATEGORIES: [(&str, &[u32]); 4] = [("Saturday", &[2]), ("Weekend", &[2, 3]), ("Friday", &[1]), ("Workshop", &[])];

pub const FESTIVALS: Topic = Topic {
    name: "festivals",
    steps: &[
        opening("ChangeTaggedShow", 4, |w| change(w, |it| it.capacity().is_none() || it.day_count() < 3)),
        opening("PutTaggedCategory", 6, |w| {
            let (staff, show, row) = w.own_show(|it| it.day_count() >= 3)?;
            let is_missing = |(name, _): &(&str, _)| w.category(&row, |it| it.name == *name).is_none();
            let (name, days) = CATEGORIES.into_iter().find(is_missing)?;
            let priced = PricedCategory { days: Days::of(days.iter().copied()), ..shows::standing(w, name) };
            Some((staff, priced.command(show, None, w.any([Dates::One, Dates::All]), w.state.meta().version)))
        }),
        step("ChangeTaggedShow", 2, |w| change(w, |_| true)),
        step("Edit", 2, |w| {
            let (staff, show, row) = w.own_show(|it| it.day_count() > 1)?;
            let (category, _) = w.category(&row, |it| it.capacity().is_some() && (it.taken() == 0 || w.is_careless))?;
            let days = Days::of((1..=3).filter(|_| w.one_in(2))).filter(|_| !w.one_in(4));
            let edit = CategoryEdit { days: Some(days), ..none() };
            let dates = w.any([Dates::One, Dates::All]);
            Some((staff, command::Edit::Category { show, category, version: None, dates, edit }.into_command()))
        }),
        step("Edit", 2, |w| {
            let (staff, show, row) = w.own_show(|it| it.day_count() > 1)?;
            let (category, _) = w.category(&row, Category::is_add_on)?;
            let soon_ms = (w.now_ms() + HOUR_MS) as i64 - row.details.starts_ms as i64;
            let edit = CategoryEdit {
                per_buyer_max: Some(w.any([None, Some(1), Some(1), Some(2)])),
                sale_end_offset_ms: Some(w.any([None, None, Some(soon_ms)])),
                ..none()
            };
            let dates = w.any([Dates::One, Dates::All]);
            Some((staff, command::Edit::Category { show, category, version: None, dates, edit }.into_command()))
        }),
        step("ExchangeTickets", 3, move_with_add_on),
        step("PlaceParties", 8, |w| {
            let (show, row) = festival(w)?;
            let party = |(category, quantity)| Party {
                show,
                quantity,
                preference: Preference::Categories(vec![category]),
                price_max: None,
                price_names: Vec::new(),
            };
            let (buyer, _) = w.person(|id, _| Some(id) != row.organiser)?;
            Some((buyer, PlaceParties { parties: lines(w, &row).into_iter().map(party).collect(), code: None }))
        }),
        step("IssueTickets", 2, |w| {
            let (show, row) = festival(w)?;
            let item =
                |category| IssueItem { stock: IssueStock::Best(Some(category)), price_name: None, price_seen: None };
            let items =
                lines(w, &row).into_iter().flat_map(|(id, quantity)| vec![item(id); quantity as usize]).collect();
            let issue = Issue { show, items, method: IssueMethod::Cash, name: none(), email: None };
            Some((w.staff(row.organiser?)?, IssueTickets(Box::new(issue))))
        }),
        step("ExchangeTickets", 3, |w| {
            let (ticket, row) = w.ticket(|it| it.is_standing() && matches!(it.holding, Holding::Sold { .. }))?;
            let (show, order) = (row.show?, row.bought_by()?);
            let (category, _) = w.category(&w.show_of(show)?, is_standing)?;
            let exchange = Exchange { tickets: vec![ticket], to: show, stock: ExchangeStock::Best(category) };
            Some((w.staff(row.seller)?, ExchangeTickets { show, order, exchange, tagged: none() }))
        }),
        step("JoinWaitingList", 5, |w| {
            let quantity = w.any([1, 1, 2, 3]);
            let (category, _) = w.category(&festival(w)?.1, |it| is_standing(it) && it.stock.free < quantity)?;
            Some((w.account()?, JoinWaitingList { category, quantity }))
        }),
        step("UploadScans", 2, holders::scans_of_several_days),
        step("UndoAdmission", 2, holders::undo_of_a_day),
        step("CreateTaggedGate", 1, |w| {
            let (show, row) = festival(w)?;
            only_if(w.count(Table::Gates, |it: &Gate| it.tagged.categories.is_some()) < 2)?;
            let (category, _) = w.category(&row, |it| it.is_add_on() || it.taken() > 0)?;
            let tagged = GateFields { categories: Some(vec![category]), successor: None };
            let gate = CreateTaggedGate { show, name: "Tent".into(), secret: GateSecret([6; 16]), tagged };
            Some((w.staff(row.organiser?)?, gate))
        }),
    ],
};

/// Exchanges the tickets of an order that has an add-on, mostly for another date.
fn move_with_add_on(w: &World) -> Sent {
    let (add_on, row) = w.ticket(|it| it.is_add_on() && matches!(it.holding, Holding::Sold { .. }))?;
    let (show, order) = (row.show?, row.bought_by()?);
    let own = w.show_of(show)?;
    let is_other = |it: &Show| it.production() == own.production() && it.details.starts_ms != own.details.starts_ms;
    let (to, date) = w.show(|it| w.sells(it) && is_other(it)).unwrap_or((show, own.clone()));
    let (category, _) = w.category(&date, |it| !it.is_add_on() && it.stock.free > 0)?;
    let mut tickets: Vec<_> = w.order_of(order).kept_lines().map(|line| line.ticket).collect();
    tickets.retain(|it| *it != add_on || w.one_in(2));
    let exchange = Exchange { tickets, to, stock: ExchangeStock::Best(category) };
    let tagged = ExchangeFields { leaves_add_ons: w.one_in(4).then_some(()), ..none() };
    Some((w.staff(row.seller)?, ExchangeTickets { show, order, exchange, tagged }))
}

fn festival(w: &World) -> Option<(ShowId, Show)> {
    w.show(|it| w.sells(it) && it.day_count() > 1)
}

fn is_standing(category: &Category) -> bool {
    category.capacity().is_some()
}

/// Returns one or two standing categories with their quantities. Each alone has enough free tickets.
fn lines(w: &World, show: &Show) -> Vec<(CategoryId, u32)> {
    let line = |_| {
        let (id, category) = w.category(show, |it| is_standing(it) && it.stock.free > 0)?;
        Some((id, category.stock.free.min(w.any([1, 1, 2]))))
    };
    let mut lines: Vec<_> = (0..w.any([1, 2, 2])).filter_map(line).collect();
    lines.dedup_by_key(|(id, _)| *id);
    lines
}

/// Lets a show last three or four days, and mostly gives it a capacity.
fn change(w: &World, fits: fn(&Show) -> bool) -> Sent {
    let (staff, show, row) = w.own_show(fits)?;
    let mut change = Box::new(shows::unchanged(&row));
    change.date.extras.ends_ms = Some(row.details.starts_ms + 50 * HOUR_MS);
    let tagged = ChangeFields { capacity: Some(w.any([Some(2), Some(3), Some(4), Some(4), Some(6), None])), ..none() };
    Some((staff, ChangeTaggedShow { show, version: None, change, all_dates: w.one_in(3), tagged }))
}
