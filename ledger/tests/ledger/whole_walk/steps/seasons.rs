//! Seasons over the coming dates, their orders and cards, and renewals of each other and of imported orders.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{DateDetails, NewSeason, NewSeasonPrice, SeasonIssue, SeasonOrder, SeasonPlace};
use holdfast_ledger::entities::{
    Category, Holders, Holding, IssueMethod, Order, OrderStatus, PriceRules, Renews, Season, Show,
};
use holdfast_ledger::id::{OrderId, SeasonId, ShowId, UserId};
use holdfast_ledger::query::{self, SeasonDates};
use holdfast_ledger::secret::Secret;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Feature;

use super::super::plan::{Sent, Topic, opening, step};
use super::super::world::{DAY_MS, HOUR_MS, World, is_alive};
use super::{none, only_if, shows, whole};

const PRICE: &str = "Adult";

pub const SEASONS: Topic = Topic {
    name: "seasons",
    steps: &[
        opening("CreateDate", 2, |w| {
            only_if(w.count(Table::Shows, |it: &Show| is_coming(w, it)) < 3)?;
            let (staff, _, first) = w.own_show(|it| is_coming(w, it))?;
            let mut date = DateDetails { production: first.production(), ..shows::unchanged(&first).date };
            (date.details.starts_ms, date.extras.ends_ms) = (first.details.starts_ms + w.any([1, 9]) * DAY_MS, None);
            Some((staff, CreateDate { date: Box::new(date), currency: w.currency }))
        }),
        step("PutSeason", 6, |w| put(w, only_if(w.raw_rows(Table::Seasons).len() < 3).map(|()| None)?)),
        step("PutSeason", 1, |w| put(w, Some(season(w)?))),
        step("DeleteSeason", 1, |w| {
            let SeasonDates { id, season, .. } = season(w)?;
            Some((w.staff(season.organiser)?, DeleteSeason { season: id, version: None, tagged: none() }))
        }),
        step("PlaceSeasonOrder", 8, |w| {
            let dates = season(w)?;
            let (buyer, _) = w.person(|id, _| id != dates.season.organiser)?;
            Some((
                buyer,
                PlaceSeasonOrder { order: order(w, &dates)?, code: None, replaces: w.one_in(3), tagged: none() },
            ))
        }),
        step("PlaceSeasonOrder", 6, |w| {
            let (payer, order) = renewal(w)?;
            Some((w.actor(payer)?, PlaceSeasonOrder { order, code: None, replaces: w.one_in(3), tagged: none() }))
        }),
        step("IssueSeason", 3, |w| {
            let order = w.maybe(()).and_then(|()| Some(renewal(w)?.1)).or_else(|| order(w, &season(w)?))?;
            let seat =
                |(place, _): &(SeasonPlace, _)| if let SeasonPlace::Seat(id) = *place { w.maybe(id) } else { None };
            let issue = SeasonIssue {
                method: w.any([IssueMethod::Cash, IssueMethod::Invoice, IssueMethod::Complimentary]),
                name: w.name(),
                email: w.maybe(w.email()),
                despite_renewal: order.seats.iter().filter_map(seat).collect(),
            };
            let organiser = query::season(&w.state, order.season, 0).unwrap()?.season.organiser;
            Some((w.staff(organiser)?, IssueSeason { order, issue: Box::new(issue), tagged: none() }))
        }),
        step("ReplaceCard", 2, |w| {
            let (order, row) = w.order(|it| it.season().is_some() && it.status == OrderStatus::Complete)?;
            let sender = w.actor(row.user).or_else(|| w.staff(w.ticket_of(row.lines[0].ticket).seller))?;
            Some((sender, ReplaceCard { order, seat: w.any([0, 0, 1]), tagged: none() }))
        }),
        step("MessageHolders", 1, |w| {
            let SeasonDates { id, season, .. } = season(w)?;
            let invites = season.renews.is_some() && w.one_in(2);
            Some((
                w.staff(season.organiser)?,
                MessageHolders { season: id, message: "Hello".into(), invites, tagged: none() },
            ))
        }),
    ],
};

fn is_coming(w: &World, show: &Show) -> bool {
    is_alive(show) && show.organiser.is_some() && show.coming_ms(w.now_ms()).is_some()
}

fn season(w: &World) -> Option<SeasonDates> {
    let (key, _) = w.find(Table::Seasons, |_, _: &Season| true)?;
    query::season(&w.state, SeasonId(key.last()), w.now_ms()).unwrap()
}

/// Creates or changes a season of some coming dates, with a price for each category that all of them have.
fn put(w: &World, old: Option<SeasonDates>) -> Sent {
    only_if(w.has(Feature::Seasons))?;
    let (staff, first, show) = w.own_show(|it| is_coming(w, it) && it.segments > 0)?;
    let mut dates = Vec::from_iter(w.rows::<Show>(Table::Shows).into_iter().map(|(key, it)| (ShowId(key.last()), it)));
    dates.retain(|(id, it)| {
        *id == first || (is_coming(w, it) && it.organiser == show.organiser && it.segments > 0 && !w.one_in(4))
    });
    let is_on_all =
        |name: &&str| dates.iter().all(|(_, date)| w.category(date, |it: &Category| it.name == *name).is_some());
    let prices = ["Stalls", "Floor"].into_iter().filter(is_on_all).map(|category| NewSeasonPrice {
        category: category.into(),
        name: PRICE.into(),
        total: whole(w.any([0, 100, 100, 250])),
        rules: PriceRules { limit: w.any([None, None, Some(3)]), ..none() },
    });
    let imported = w.find(Table::Orders, |_, it: &Order| it.is_imported()).map(|(_, it)| Holders::OfDate(it.shows[0]));
    let holders = w.any([imported, season(w).map(|it| Holders::OfSeason(it.id)), None]);
    let renews = holders.map(|holders| Renews { holders, until_ms: w.now_ms() + w.any([HOUR_MS, DAY_MS]) });
    let kept = old.as_ref().filter(|_| !w.one_in(4)).map(|old| old.season.dates.clone());
    let (prices, dates) = (prices.collect(), kept.unwrap_or_else(|| dates.iter().map(|(id, _)| *id).collect()));
    let new = Box::new(NewSeason { name: "2027".into(), dates, prices, renews });
    Some((staff, PutSeason { season: old.map(|old| old.id), version: None, new, tagged: none() }))
}

fn with_places(w: &World, season: SeasonId, places: Vec<SeasonPlace>, renews: Option<OrderId>) -> Box<SeasonOrder> {
    let seats = places.into_iter().map(|place| (place, PRICE.into())).collect();
    Box::new(SeasonOrder { season, seats, total: None, renews, seed: Secret(u128::from(w.roll()).to_be_bytes()) })
}

fn order(w: &World, SeasonDates { id, season, coming, .. }: &SeasonDates) -> Option<Box<SeasonOrder>> {
    let first = *coming.first()?;
    let place = |_| {
        let category = w.among(&season.categories)?;
        let (id, is_seated) = (category.ids[first]?, category.is_seated);
        let seat = || w.ticket(|it| it.holding == Holding::Free && it.allocation.is_some_and(|it| it.category == id));
        Some(if is_seated { SeasonPlace::Seat(seat()?.0) } else { SeasonPlace::Standing(id) })
    };
    Some(with_places(w, *id, (0..w.any([1, 1, 2])).filter_map(place).collect(), None))
}

/// Returns a renewal of some of an order's seats, with the payer of that order.
fn renewal(w: &World) -> Option<(UserId, Box<SeasonOrder>)> {
    let renewals = |id, order: &Order| query::renewals(&w.state, (OrderId(id), order), w.now_ms()).unwrap();
    let (key, order) = w.find(Table::Orders, |key, it| !renewals(key.last(), it).is_empty())?;
    let renewal = w.among(renewals(key.last(), &order))?;
    let places = renewal.seats.iter().filter(|_| !w.one_in(4));
    let places =
        places.filter_map(|(_, seat, category)| seat.map(SeasonPlace::Seat).or(category.map(SeasonPlace::Standing)));
    Some((order.user, with_places(w, renewal.season, places.collect(), Some(OrderId(key.last())))))
}
