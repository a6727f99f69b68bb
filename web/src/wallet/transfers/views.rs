//! Held tickets and transfers, as the API returns them.

use holdfast_model::transfers::TransferView;

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::held::Held;
use crate::ui::visit::Visit;

/// A transfer.
pub type Transfer = TransferView<'static>;

/// Reads one ticket; `None` if the visitor does not hold it.
pub async fn read_held(visit: &Visit, id: &str) -> Result<Option<Held>, PageError> {
    visit.buyer()?;
    match visit.api.get(format!("/api/users/me/tickets/{}", encoded(id))).json().await {
        Ok(held) => Ok(Some(held)),
        Err(error) if error.code() == "ticket_not_found" => Ok(None),
        Err(error) => Err(error),
    }
}

/// Reads the visitor's tickets of the same order and event that can be sent, with this one.
pub async fn companions(ticket: &Held, visit: &Visit) -> Result<Vec<Held>, PageError> {
    let held: Vec<Held> = visit.api.get(format!("/api/orders/{}/tickets", ticket.order_id)).json().await?;
    let fits = |other: &Held| other.cannot_send.is_none() && other.named().shares_event(&ticket.named());
    Ok(held.into_iter().filter(fits).collect())
}
