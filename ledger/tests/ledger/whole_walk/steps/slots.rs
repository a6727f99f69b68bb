//! Shows with slots, whose family tickets are sets.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{
    self, CategoryEdit, ChangeFields, Dates, Exchange, ExchangeStock, Issue, IssueItem, IssueStock, Party, Preference,
    PricedCategory,
};
use holdfast_ledger::entities::{Category, ClockChange, Holding, IssueMethod, NewClock, Show, Slot};
use holdfast_ledger::id::{CategoryId, ShowId};

use super::super::plan::{Sent, Topic, opening, step};
use super::super::world::{DAY_MS, HOUR_MS, World};
use super::{none, shows, whole};

pub const FAMILY: &str = "Family";
pub const FAMILY_SIZE: u32 = 2;
const SLOTS: [(&str, u32); 2] = [("Morning", 60), ("Noon", 180)];

pub const SLOTS_AND_SETS: Topic = Topic {
    name: "slots and sets",
    steps: &[
        opening("PutTaggedCategory", 6, |w| {
            let (staff, show, row) = w.own_show(|it| it.day_count() == 1)?;
            let is_missing = |(name, _): &(&str, _)| w.category(&row, |it| it.name == *name).is_none();
            let (name, after) = SLOTS.into_iter().find(is_missing)?;
            let slot = Some(Slot { after, minutes: 30, is_closed: false });
            let mut priced = PricedCategory { slot, ..shows::standing(w, name) };
            priced.new.prices.push((FAMILY.into(), whole(10)));
            priced.terms.push(none());
            priced.terms.last_mut()?.rules.tagged.set_of = Some(FAMILY_SIZE);
            Some((staff, priced.command(show, None, w.any([Dates::One, Dates::All]), w.state.meta().version)))
        }),
        step("Edit", 3, |w| {
            let (staff, show, row) = w.own_show(Show::is_timed)?;
            let (category, saved) = w.category(&row, is_slot)?;
            let edit = match w.below(4) {
                0 => CategoryEdit { slot: Some(w.any([None, Some((0, 30)), Some((90, 60))])), ..none() },
                _ => CategoryEdit { is_closed: Some(!saved.is_closed() && w.one_in(2)), ..none() },
            };
            let dates = w.any([Dates::One, Dates::All]);
            Some((staff, command::Edit::Category { show, category, version: None, dates, edit }.into_command()))
        }),
        step("ChangeTaggedShow", 2, new_start),
        step("PlaceParties", 8, |w| {
            let (show, row, category) = slot(w)?;
            let (quantity, price_names) = party(w);
            let preference = Preference::Categories(vec![category]);
            let parties = vec![Party { show, quantity, preference, price_max: None, price_names }];
            Some((w.person(|id, _| Some(id) != row.organiser)?.0, PlaceParties { parties, code: None }))
        }),
        step("IssueTickets", 3, |w| {
            let (show, row, category) = slot(w)?;
            let (quantity, mut names) = party(w);
            let stock = IssueStock::Best(Some(category));
            let items = (0..quantity).map(|_| IssueItem { stock, price_name: names.pop(), price_seen: None }).collect();
            let issue = Issue { show, items, method: IssueMethod::Cash, name: none(), email: None };
            Some((w.staff(row.organiser?)?, IssueTickets(Box::new(issue))))
        }),
        step("ExchangeTickets", 4, |w| {
            let (ticket, row) =
                w.ticket(|it| it.title.contains(FAMILY) && matches!(it.holding, Holding::Sold { .. }))?;
            let (show, order) = (row.show?, row.bought_by()?);
            let (to, _, category) = slot(w)?;
            let all = w.order_of(order).kept_lines().map(|line| line.ticket).collect();
            let tickets = if w.one_in(3) { vec![ticket] } else { all };
            let exchange = Exchange { tickets, to, stock: ExchangeStock::Best(category) };
            Some((w.staff(row.seller)?, ExchangeTickets { show, order, exchange, tagged: none() }))
        }),
        step("JoinWaitingList", 3, |w| {
            let (_, _, category) = slot(w)?;
            Some((w.account()?, JoinWaitingList { category, quantity: w.any([1, 2]) }))
        }),
    ],
};

fn is_slot(category: &Category) -> bool {
    category.slot.is_some()
}

/// Returns a slot of a published show, which may have begun.
fn slot(w: &World) -> Option<(ShowId, Show, CategoryId)> {
    let (id, show) = w.show(|it| it.is_listed() && it.last_entry_ends_ms() > Some(w.now_ms()))?;
    let (category, _) = w.category(&show, is_slot)?;
    Some((id, show, category))
}

/// Returns a quantity with its named prices: mostly whole families, with or without a single visitor.
fn party(w: &World) -> (u32, Vec<String>) {
    let named = w.any([0, FAMILY_SIZE, FAMILY_SIZE, FAMILY_SIZE, 1]);
    ((named + w.any([0, 0, 1])).max(1), vec![FAMILY.into(); named as usize])
}

/// Gives a show another start, mostly on the same day. The clocks may change between its slots.
fn new_start(w: &World) -> Sent {
    let (staff, show, row) = w.own_show(Show::is_timed)?;
    let (mut change, was_ms) = (Box::new(shows::unchanged(&row)), row.details.starts_ms);
    let starts_ms = w.any([was_ms - HOUR_MS, was_ms + HOUR_MS, was_ms + DAY_MS, w.now_ms() + 60_000]);
    change.date.details.starts_ms = starts_ms;
    change.date.extras.ends_ms = row.extras.ends_ms.map(|_| starts_ms + 5 * HOUR_MS);
    let jump = ClockChange { at_ms: starts_ms + 2 * HOUR_MS, forward_minutes: w.any([-60, 60]) };
    let tagged = ChangeFields { clock: Some(NewClock { change: w.maybe(jump), ..none() }), ..none() };
    Some((staff, ChangeTaggedShow { show, version: None, change, all_dates: false, tagged }))
}
