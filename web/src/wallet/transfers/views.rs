//! Held tickets and transfers, as the API returns them.

use holdfast_api::for_pages::{Role, Status};
use serde::Deserialize;

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::ticket_actions::Actions;
use crate::ui::views::Seat;
use crate::ui::visit::Visit;
use crate::ui::when::{Moment, VenueTime};

/// A ticket's name and seat.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Named {
    pub ticket_id: String,
    pub title: String,
    #[serde(flatten)]
    pub seat: Seat,
}

impl Named {
    pub fn event(&self) -> &str {
        self.seat.event_name.as_deref().unwrap_or(&self.title)
    }

    /// Returns the seat, or the title of a ticket without one.
    pub fn place(&self) -> String {
        Some(self.seat.place()).filter(|place| !place.is_empty()).unwrap_or_else(|| self.title.clone())
    }

    /// Returns whether both are for one event, which a list then names once.
    pub fn shares_event(&self, other: &Named) -> bool {
        (self.event(), &self.seat.starts_at, &self.seat.venue)
            == (other.event(), &other.seat.starts_at, &other.seat.venue)
    }

    /// Returns the page that shows the ticket to its holder.
    pub fn page(&self) -> String {
        format!("/my/tickets/{}", self.ticket_id)
    }
}

/// A ticket that the visitor holds.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Held {
    pub order_id: String,
    pub currency: String,
    #[serde(flatten)]
    pub actions: Actions,
    #[serde(flatten)]
    pub ticket: Named,
}

impl Held {
    /// Reads one ticket; `None` if the visitor does not hold it.
    pub async fn read(visit: &Visit, id: &str) -> Result<Option<Held>, PageError> {
        visit.buyer()?;
        match visit.api.get(format!("/api/users/me/tickets/{}", encoded(id))).json().await {
            Ok(held) => Ok(Some(held)),
            Err(error) if error.code() == "ticket_not_found" => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Reads the visitor's tickets of the same order and event that can be sent, with this one.
    pub async fn companions(&self, visit: &Visit) -> Result<Vec<Named>, PageError> {
        let held: Vec<Held> = visit.api.get(format!("/api/orders/{}/tickets", self.order_id)).json().await?;
        let fits = |other: &Held| other.actions.why_not_send().is_none() && other.ticket.shares_event(&self.ticket);
        Ok(held.into_iter().filter(fits).map(|other| other.ticket).collect())
    }
}

/// A transfer.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Transfer {
    pub id: String,
    pub status: Status,
    pub role: Option<Role>,
    pub expires_at: Moment,
    pub tickets: Vec<Named>,
    pub email: Option<String>,
    pub link: Option<String>,
}

impl Transfer {
    /// Returns `ticket` or `2 tickets`.
    pub fn count(&self) -> String {
        if self.tickets.len() == 1 { "ticket".into() } else { format!("{} tickets", self.tickets.len()) }
    }

    /// Returns the expiry in the time zone of the first ticket's venue.
    pub fn expires(&self) -> VenueTime {
        self.tickets.first().map(|first| first.seat.clone()).unwrap_or_default().at_venue(&self.expires_at)
    }

    /// Returns the page that shows its tickets to their holder.
    pub fn tickets_page(&self) -> String {
        self.tickets.first().map_or("/my/tickets".into(), Named::page)
    }

    /// Returns the tickets in runs of one event.
    pub fn events(&self) -> Vec<&[Named]> {
        self.tickets.chunk_by(Named::shares_event).collect()
    }
}
