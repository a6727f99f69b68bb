//! A loose ticket with those that were listed together with it.

use holdfast_language::t;
use holdfast_model::listings::ListingView;

use super::{Seat, Ticket};
use crate::client::api::{Api, encoded};
use crate::client::error::PageError;
use crate::ui::money::Amount;

pub struct Listing {
    /// The ticket by which it was asked for.
    pub named: Ticket,
    pub tickets: Vec<Ticket>,
    /// The numbers of its available tickets that one order can take.
    pub quantities: Vec<u32>,
    /// Like the next two, what its unsold tickets have in common.
    pub price: Option<Amount>,
    pub note: Option<String>,
    pub face_value: Option<Amount>,
    /// The same for the event, the section and the row.
    pub place: Seat,
}

impl Listing {
    pub fn api_path(ticket: &str) -> String {
        format!("/api/tickets/{}/listing", encoded(ticket))
    }

    pub async fn read(api: &Api, ticket: &str) -> Result<Listing, PageError> {
        let view: ListingView<'static> = api.get(Listing::api_path(ticket)).json().await?;
        let tickets: Vec<Ticket> = view.tickets.into_iter().map(Ticket::from).collect();
        let named =
            tickets.iter().find(|it| it.id.eq_ignore_ascii_case(ticket)).ok_or_else(PageError::no_page)?.clone();
        let ListingView {
            quantities, price, face_value, event_name, venue, starts_at, time_zone, section, row, ..
        } = view;
        let place = Seat { event_name, venue, starts_at, time_zone, section, row, ..Seat::default() };
        Ok(Listing { named, tickets, quantities, price, note: view.note.map(Into::into), face_value, place })
    }

    /// Returns the tickets that its rule counts as free.
    pub fn free(&self) -> Vec<Ticket> {
        let is_free = |ticket: &&Ticket| ticket.is_on_sale() && ticket.seat.show_id == self.named.seat.show_id;
        self.tickets.iter().filter(is_free).cloned().collect()
    }
}

/// Returns the page of the show into which that of a ticket on sale was merged. Nobody can buy such a ticket.
pub async fn merged_into(api: &Api, ticket: &Ticket) -> Option<String> {
    let show = ticket.seat.show_id.filter(|_| ticket.is_on_sale() && ticket.category_id.is_none())?;
    Some(format!("/shows/{}", api.show_uncounted(show).await.ok()?.merged_into_id?))
}

/// `1, 2 or 4`
pub fn quantities_label<T: ToString>(quantities: &[T]) -> String {
    match quantities {
        [] => String::new(),
        [only] => only.to_string(),
        [others @ .., last] => {
            let others = others.iter().map(T::to_string).collect::<Vec<_>>().join(", ");
            t!("listing-others-or-last", others, last = last.to_string())
        }
    }
}
