//! What seasons add to the checks of a payment that arrives after its lock has expired.

use super::rows::price_key;
use crate::entities::{Order, OrderSeason};
use crate::entry::Entry;
use crate::id::TicketId;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

impl<S: Write> Entry<'_, S> {
    /// Returns whether an expired order takes no seat that somebody else can still renew, and whether its season, if it
    /// has one, still sells its seats.
    pub fn seasons_allow(&mut self, order: &Order) -> Result<bool, StoreError> {
        let mut open = self.open_renewals(&order.shows)?;
        if let Some(own) = order.season() {
            if !self.sells_again(order, own)? {
                return Ok(false);
            }
            let holders = own.renews.and(open.get(&own.id).copied());
            open.retain(|_, others| Some(*others) != holders);
        }
        let tickets: Vec<TicketId> = order.lines.iter().map(|line| line.ticket).collect();
        Ok(self.renewable_among(&open, &tickets)?.is_empty())
    }

    /// Returns whether a season has the dates and the prices of an expired order, within their limits, and whether its
    /// seats are not renewed by another.
    fn sells_again(&self, order: &Order, own: &OrderSeason) -> Result<bool, StoreError> {
        let Some(season) = self.season(own.id)? else { return Ok(false) };
        for (at, seat) in own.seats.iter().enumerate() {
            let Some(price) = season.prices.iter().find(|price| price.id == seat.price) else { return Ok(false) };
            let has_share = |(line, date): (usize, _)| {
                let date = season.dates.iter().position(|other| other == date);
                date.is_some_and(|date| season.share_minor(price, date) == order.lines[line].price_minor)
            };
            let taken: u32 = self.state.row(Table::SeasonPrices, &price_key(own.id, price.id))?.unwrap_or(0);
            let wanted = own.seats.iter().filter(|other| other.price == price.id).count() as u32;
            let renewed = own.renews.zip(seat.renews).map_or(Ok(None), |seat| self.state.renewal_of(own.id, seat))?;
            let fits = price.rules.limit.is_none_or(|limit| taken + wanted <= limit);
            if !fits || renewed.is_some() || !own.lines_of(at).zip(&own.dates).all(has_share) {
                return Ok(false);
            }
        }
        Ok(true)
    }
}
