//! What the commands about seasons share. Since version 12 of the cluster.

mod blocks;
pub(crate) mod cards;
mod late;
mod messages;
pub(crate) mod renewals;
pub(crate) mod rows;

use crate::entities::{Order, Permission, Season, coming_dates};
use crate::entry::{Caller, Entry, Stop};
use crate::id::{SeasonId, TicketId};
use crate::outcome::{Refusal, SeasonRefusal};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

impl From<SeasonRefusal> for Stop {
    fn from(refusal: SeasonRefusal) -> Stop {
        Stop::Refused(Refusal::Season(refusal))
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn season(&self, id: SeasonId) -> Result<Option<Season>, StoreError> {
        self.state.row(Table::Seasons, id.as_bytes())
    }

    /// Returns a season, if the caller may do this for its organiser.
    pub fn permitted_season(&mut self, caller: &Caller, id: SeasonId, permission: Permission) -> Result<Season, Stop> {
        caller.user()?;
        let season = self.season(id)?.ok_or(SeasonRefusal::NotFound)?;
        self.permit(caller, season.organiser, permission)?;
        Ok(season)
    }

    /// Returns the positions of a season's dates that have neither begun nor been cancelled, the earliest first.
    pub fn coming_dates(&mut self, season: &Season) -> Result<Vec<usize>, StoreError> {
        let now_ms = self.now_ms();
        let starts_ms = season.dates.iter().map(|id| Ok(self.show_required(*id)?.coming_ms(now_ms)));
        Ok(coming_dates(&starts_ms.collect::<Result<Vec<_>, StoreError>>()?))
    }

    /// Returns those of an order's tickets whose shows have not begun.
    pub fn coming_tickets(&self, order: &Order) -> Result<Vec<TicketId>, StoreError> {
        let lines = order.lines.iter().zip(self.tickets_of(order)?);
        let coming = lines.filter(|(_, ticket)| ticket.details.starts_ms > Some(self.now_ms()));
        Ok(coming.map(|(line, _)| line.ticket).collect())
    }
}
