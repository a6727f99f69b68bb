//! Finds the tickets of a season order on all coming dates, and locks them. Buyers and staff share these rules.
//!
//! Story: "a season follows seats by their labels".

use std::collections::BTreeMap;

use crate::best_available::shortage;
use crate::command::{SeasonOrder, SeasonPlace};
use crate::commands::box_office::issue_tickets::{check_published, has_room, released};
use crate::entities::{
    Holding, IssueMethod, OrderFields, OrderSeason, PriceAccess, Season, SeasonPrice, SeasonSeat, Ticket,
};
use crate::entry::orders::locks::Pick;
use crate::entry::seasons::renewals::{HeldSeat, labels_of};
use crate::entry::seasons::rows::{price_key, seat_digest};
use crate::entry::shows::title;
use crate::entry::{Entry, Stop};
use crate::id::{CategoryId, OrderId, ShowId, TicketId, UserId};
use crate::identity::normalised;
use crate::limits::ORDER_TICKETS_MAX;
use crate::outcome::{Field, Refusal, SeasonField, SeasonRefusal};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::has_duplicates;

/// A season order that has passed the checks of its stock and its prices.
pub(super) struct Choice<'a> {
    season: &'a Season,
    /// The positions of the coming dates.
    coming: Vec<usize>,
    /// One for each seat.
    prices: Vec<&'a SeasonPrice>,
    /// For each line, its category and the ticket of its seat. Standing tickets are chosen by the lock.
    lines: Vec<(CategoryId, Option<(TicketId, Ticket)>)>,
    pub own: OrderSeason,
}

/// Returns the positions of the dates that are sold, and their shows.
pub(super) fn dates_on_sale<S: Write>(
    entry: &mut Entry<S>,
    season: &Season,
) -> Result<(Vec<usize>, Vec<ShowId>), Stop> {
    let coming = entry.coming_dates(season)?;
    let dates: Vec<ShowId> = coming.iter().map(|at| season.dates[*at]).collect();
    for date in &dates {
        let show = entry.show_required(*date)?.clone();
        check_published(entry, *date, &show)?;
    }
    if dates.is_empty() { Err(SeasonRefusal::Over.into()) } else { Ok((coming, dates)) }
}

impl<'a> Choice<'a> {
    /// Checks that every seat is free on every date, at a price that `access` may lock.
    pub fn new<S: Write>(
        entry: &mut Entry<S>,
        season: &'a Season,
        (coming, dates): (Vec<usize>, Vec<ShowId>),
        order: &SeasonOrder,
        access: PriceAccess,
    ) -> Result<Choice<'a>, Stop> {
        let max = ORDER_TICKETS_MAX / dates.len();
        if order.seats.len() > max {
            return Err(Refusal::TooManyTickets { max: max as u32 }.into());
        }
        let SeasonOrder { season: id, renews, seed, .. } = *order;
        let own = OrderSeason { id, name: season.name.clone(), dates, seats: Vec::new(), renews, seed };
        let mut choice = Choice { season, coming, prices: Vec::new(), lines: Vec::new(), own };
        order.seats.iter().try_for_each(|(place, price_name)| choice.add_seat(entry, *place, price_name))?;
        let digests: Vec<_> = choice.own.seats.iter().map(|seat| seat.labels.as_ref().map(seat_digest)).collect();
        if digests.is_empty() || has_duplicates(&Vec::from_iter(digests.iter().flatten())) {
            return Err(SeasonRefusal::Invalid(SeasonField::Seats).into());
        }
        choice.check_renewal(entry)?;
        for price in &choice.prices {
            let taken = entry.state.row(Table::SeasonPrices, &price_key(id, price.id))?.unwrap_or(0);
            let wanted = choice.prices.iter().filter(|other| other.id == price.id).count() as u32;
            price.named(taken).check(wanted, access).map_err(Refusal::from)?;
        }
        for date in choice.coming.clone() {
            let (show, mut standing) = (season.dates[date], BTreeMap::<CategoryId, u32>::new());
            for (((place, _), price), digest) in order.seats.iter().zip(&choice.prices).zip(&digests) {
                let row = entry.show_required(show)?;
                let category = season.categories[price.category].ids[date].filter(|id| row.has_category(*id));
                choice.lines.push(match (*place, digest) {
                    (SeasonPlace::Seat(named), Some(digest)) => {
                        let id = entry.ticket_in_plan(show, digest)?;
                        let (category, id) = category.zip(id).ok_or(not_in_season(named))?;
                        (category, Some((id, free_seat(entry, (category, id), named, access)?)))
                    }
                    _ => {
                        let category = category.ok_or(Refusal::CategoryNotFound)?;
                        *standing.entry(category).or_default() += 1;
                        (category, None)
                    }
                });
            }
            check_standing(entry, show, standing)?;
        }
        Ok(choice)
    }

    fn add_seat<S: Write>(&mut self, entry: &Entry<S>, place: SeasonPlace, price_name: &str) -> Result<(), Stop> {
        let season = self.season;
        let (category, labels) = match place {
            SeasonPlace::Seat(id) => {
                let is_own = |it: &Ticket| it.is_planned_seat() && it.show.is_some_and(|it| season.dates.contains(&it));
                let ticket = entry.ticket(id)?.filter(is_own).ok_or(Refusal::TicketNotFound { ticket: id })?;
                let category = ticket.allocation.and_then(|it| season.category_of(it.category));
                (category.ok_or(not_in_season(id))?, labels_of(&ticket))
            }
            SeasonPlace::Standing(id) => {
                let category = season.category_of(id).filter(|at| !season.categories[*at].is_seated);
                (category.ok_or(Refusal::CategoryNotFound)?, None)
            }
        };
        let price = season.prices.iter().find(|price| price.category == category && price.name == price_name);
        let price = price.ok_or(Refusal::Invalid { field: Field::PriceName })?;
        self.prices.push(price);
        self.own.seats.push(SeasonSeat {
            labels,
            price: price.id,
            price_name: price.name.clone(),
            renews: None,
            is_given_up: false,
            cards: Vec::new(),
            codes: Vec::new(),
        });
        Ok(())
    }

    /// Gives each seat of a renewal its seat of the earlier order. A standing place stays in its category, if the season
    /// has one of that name.
    fn check_renewal<S: Write>(&mut self, entry: &Entry<S>) -> Result<(), Stop> {
        let Some(id) = self.own.renews else { return Ok(()) };
        let renews = self.season.renews.ok_or(SeasonRefusal::NotRenewable)?;
        self.season.open_renewal(entry.now_ms()).ok_or(SeasonRefusal::RenewalOver)?;
        let earlier = entry.order(id)?.ok_or(SeasonRefusal::NotRenewable)?;
        let mut held = entry.state.held_seats(self.own.id, renews.holders, (id, &earlier))?;
        held.retain(|seat| seat.renewed_by.is_none());
        let named = |name: &str| self.season.categories.iter().position(|it| normalised(&it.name) == normalised(name));
        for (seat, price) in self.own.seats.iter_mut().zip(&self.prices) {
            let is_same = |old: &HeldSeat| match (&old.labels, &seat.labels) {
                (Some(old), Some(new)) => seat_digest(old) == seat_digest(new),
                (None, None) => named(&old.category).is_none_or(|category| category == price.category),
                _ => false,
            };
            let at = held.iter().position(is_same).ok_or(SeasonRefusal::NotRenewable)?;
            seat.renews = Some(held.remove(at).position);
        }
        Ok(())
    }

    /// Checks that nobody else can still renew a seat, unless staff have `confirmed` it.
    pub fn check_spares_renewals<S: Write>(
        &self,
        entry: &mut Entry<S>,
        order: &SeasonOrder,
        confirmed: &[TicketId],
    ) -> Result<(), Stop> {
        let mut open = entry.open_renewals(&self.own.dates)?;
        let own = order.renews.and(self.season.renews).map(|renews| renews.holders);
        open.retain(|_, holders| Some(*holders) != own);
        let unconfirmed = order.seats.iter().filter_map(|(place, _)| match place {
            SeasonPlace::Seat(id) if !confirmed.contains(id) => Some(*id),
            _ => None,
        });
        let seats = entry.renewable_among(&open, &unconfirmed.collect::<Vec<_>>())?;
        if seats.is_empty() { Ok(()) } else { Err(SeasonRefusal::Renewable { seats }.into()) }
    }

    pub fn check_total(&self, order: &SeasonOrder) -> Result<(), SeasonRefusal> {
        let total_minor = self.prices.iter().map(|price| self.season.price_minor(price, &self.coming)).sum();
        let currency = self.season.currency;
        match order.total.is_some_and(|seen| seen.compared_with(total_minor, currency).is_ne()) {
            true => Err(SeasonRefusal::TotalChanged { total_minor, currency }),
            false => Ok(()),
        }
    }

    /// Locks the tickets, for a buyer or else for staff who issue them with a `method`.
    pub fn lock<S: Write>(
        self,
        entry: &mut Entry<S>,
        user: UserId,
        method: Option<IssueMethod>,
    ) -> Result<OrderId, Stop> {
        let mut wanted = BTreeMap::<CategoryId, u32>::new();
        self.lines.iter().filter(|(_, seat)| seat.is_none()).for_each(|(id, _)| *wanted.entry(*id).or_default() += 1);
        let mut standing = BTreeMap::new();
        for (category, quantity) in wanted {
            standing.insert(category, entry.tickets_to_lock(category, quantity)?.into_iter());
        }
        let mut picks = Vec::with_capacity(self.lines.len());
        for (at, (category, seat)) in self.lines.into_iter().enumerate() {
            let (id, ticket) = match seat {
                Some((id, ticket)) if ticket.withdrawn => (id, released(entry, id, false)?),
                seat => seat.or_else(|| standing.get_mut(&category)?.next()).expect("each line has a ticket"),
            };
            let (price, date) = (self.prices[self.own.seat_of(at)], self.coming[self.own.date_of(at)]);
            let row = entry.cached.categories.required(entry.state, *category.as_bytes())?;
            let title = title(entry.cached.shows.required(entry.state, *row.show.as_bytes())?, row, Some(&price.name));
            let price_minor =
                if method == Some(IssueMethod::Complimentary) { 0 } else { self.season.share_minor(price, date) };
            picks.push(Pick { id, ticket, title, price_minor, price_id: None, discount: None });
        }
        let asked = picks.iter().take(if method.is_none() { self.own.seats.len() } else { 0 });
        let required_questions = entry.required_questions(asked.map(|pick| &pick.ticket))?;
        let tagged = OrderFields { required_questions, season: Some(Box::new(self.own)), ..OrderFields::default() };
        Ok(entry.lock_tagged(user, picks, entry.state.meta.policy.lock_ttl_ms, tagged)?)
    }
}

fn not_in_season(ticket: TicketId) -> SeasonRefusal {
    SeasonRefusal::SeatNotInSeason { ticket }
}

/// Returns a seat of one date, if it is free and in this category. Staff also get one that is kept back. A refusal has
/// the ticket that the order has `named`, which may be that of another date.
fn free_seat<S: Write>(
    entry: &mut Entry<S>,
    (category, id): (CategoryId, TicketId),
    named: TicketId,
    access: PriceAccess,
) -> Result<Ticket, Stop> {
    let is_same = |ticket: &Ticket| ticket.stock_allocation().is_some_and(|it| it.category == category);
    let ticket = entry.ticket_seen(id)?.filter(is_same).ok_or(not_in_season(named))?;
    let refusal = match ticket.holding {
        Holding::Locked { order } => {
            Refusal::TicketReserved { ticket: named, deadline_ms: entry.order_required(order)?.deadline_ms }
        }
        Holding::Offered { deadline_ms, .. } => Refusal::TicketReserved { ticket: named, deadline_ms },
        Holding::Sold { .. } => Refusal::TicketSold { ticket: named },
        Holding::Free if ticket.withdrawn && matches!(access, PriceAccess::Buyer { .. }) => {
            Refusal::TicketWithdrawn { ticket: named }
        }
        Holding::Free if !ticket.withdrawn && entry.category_required(category)?.is_promised() => {
            Refusal::AllHeld { largest: 0 }
        }
        Holding::Free => return Ok(ticket),
    };
    Err(refusal.into())
}

fn check_standing<S: Write>(entry: &mut Entry<S>, show: ShowId, wanted: BTreeMap<CategoryId, u32>) -> Result<(), Stop> {
    for (id, quantity) in &wanted {
        entry.check_days_ahead(*id)?;
        let category = entry.category_required(*id)?;
        if !has_room(category, *quantity) {
            return Err(shortage(*quantity, std::iter::once(category)).into());
        }
    }
    if wanted.is_empty() { Ok(()) } else { entry.check_days(show, wanted, &[]) }
}
