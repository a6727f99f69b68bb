//! Held tickets and transfers, as the API returns them.

use holdfast_model::days::days_label;
use holdfast_model::display::kind_with_days;
use holdfast_model::times::VenueTime;
use holdfast_model::transfers::{OfferedTicket, TransferView};

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::held::Held;
use crate::ui::ticket_actions::HeldActionsExt;
use crate::ui::visit::Visit;

/// A ticket's name and seat.
pub type Named = OfferedTicket<'static>;

pub trait NamedExt {
    fn event(&self) -> &str;
    /// Returns the seat, or the title of a ticket without one, with its days.
    fn place(&self) -> String;
    /// Returns whether both are for one event, which a list then names once.
    fn shares_event(&self, other: &Named) -> bool;
    /// Returns the page that shows the ticket to its holder.
    fn page(&self) -> String;
}

impl NamedExt for Named {
    fn event(&self) -> &str {
        self.seat.event_name.as_deref().unwrap_or(&self.title)
    }

    fn place(&self) -> String {
        let (place, admits) = (self.seat.place(), &self.seat.admits);
        let name = if place.is_empty() { &*self.title } else { &place };
        kind_with_days(name, &days_label(&admits.day_times), admits.is_add_on())
    }

    fn shares_event(&self, other: &Named) -> bool {
        (self.event(), &self.seat.starts_at, &self.seat.venue)
            == (other.event(), &other.seat.starts_at, &other.seat.venue)
    }

    fn page(&self) -> String {
        format!("/my/tickets/{}", self.ticket_id)
    }
}

pub trait HeldTransfersExt {
    /// Returns the ticket as a transfer names it.
    fn named(&self) -> Named;
    /// Reads one ticket; `None` if the visitor does not hold it.
    async fn read(visit: &Visit, id: &str) -> Result<Option<Held>, PageError>;
    /// Reads the visitor's tickets of the same order and event that can be sent, with this one.
    async fn companions(&self, visit: &Visit) -> Result<Vec<Held>, PageError>;
}

impl HeldTransfersExt for Held {
    fn named(&self) -> Named {
        Named { ticket_id: self.ticket_id, title: self.title.clone(), seat: self.seat.clone() }
    }

    async fn read(visit: &Visit, id: &str) -> Result<Option<Held>, PageError> {
        visit.buyer()?;
        match visit.api.get(format!("/api/users/me/tickets/{}", encoded(id))).json().await {
            Ok(held) => Ok(Some(held)),
            Err(error) if error.code() == "ticket_not_found" => Ok(None),
            Err(error) => Err(error),
        }
    }

    async fn companions(&self, visit: &Visit) -> Result<Vec<Held>, PageError> {
        let held: Vec<Held> = visit.api.get(format!("/api/orders/{}/tickets", self.order_id)).json().await?;
        let fits = |other: &Held| other.why_not_send().is_none() && other.named().shares_event(&self.named());
        Ok(held.into_iter().filter(fits).collect())
    }
}

/// A transfer.
pub type Transfer = TransferView<'static>;

pub trait TransferExt {
    /// Returns the expiry in the time zone of the first ticket's venue.
    fn expires(&self) -> VenueTime;
    /// Returns the page that shows its tickets to their holder.
    fn tickets_page(&self) -> String;
    /// Returns the tickets in runs of one event.
    fn events(&self) -> Vec<&[Named]>;
}

impl TransferExt for Transfer {
    fn expires(&self) -> VenueTime {
        self.tickets.first().map(|first| first.seat.clone()).unwrap_or_default().at_venue(&self.expires_at)
    }

    fn tickets_page(&self) -> String {
        self.tickets.first().map_or("/my/tickets".into(), Named::page)
    }

    fn events(&self) -> Vec<&[Named]> {
        self.tickets.chunk_by(Named::shares_event).collect()
    }
}
