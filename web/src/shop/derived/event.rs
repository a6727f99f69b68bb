//! The tickets of an event that a path names by its name and start.

use crate::client::api::{Api, query, read_or_stale};
use crate::client::error::PageError;
use crate::ui::views::{SeatExt, Ticket};

/// Pages of 100 of a seller's tickets that are searched.
const OWN_PAGES_MAX: usize = 50;

/// The tickets on sale under one name.
pub struct Named {
    /// Those of the start that was asked for.
    pub tickets: Vec<Ticket>,
    pub other_dates: Vec<Ticket>,
    /// The name has more tickets than one response.
    pub is_cut: bool,
}

pub async fn on_sale(api: &Api, name: &str, start: &str) -> Result<Named, PageError> {
    let response = read_or_stale(api, "/api/tickets", &[("event", name.trim())]).await?;
    let all: Vec<Ticket> = response.json()?;
    let (tickets, other_dates) = all.into_iter().partition(|ticket| ticket.seat.is_for(name, start));
    Ok(Named { tickets, other_dates, is_cut: response.next_cursor().is_some() })
}

/// Returns the tickets that buyers hold, or none if they cannot be read.
pub async fn held(api: &Api, name: &str, start: &str) -> Vec<Ticket> {
    let asked = query(&[("event", name.trim()), ("held", "true")]);
    let mut tickets: Vec<Ticket> = api.get(format!("/api/tickets{asked}")).uncounted().json().await.unwrap_or_default();
    tickets.retain(|ticket| ticket.is_held() && ticket.seat.is_for(name, start));
    tickets
}

/// Returns the visitor's own tickets, whatever their status.
pub async fn own(api: &Api, name: &str, start: &str) -> Result<Vec<Ticket>, PageError> {
    let (mut tickets, _) = api.rows::<Ticket>("/api/tickets", &[("seller", "me")], OWN_PAGES_MAX).await?;
    tickets.retain(|ticket| ticket.seat.is_for(name, start));
    Ok(tickets)
}
