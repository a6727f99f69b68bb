//! The email to an address from which a correction has taken tickets. It does not name the new address.

use holdfast_events::order_number::order_number;

use super::prelude::*;

const MOVED: Template = Template::limited("tickets-moved", "moved");
pub(super) const TEMPLATES: &[Template] = &[MOVED];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::UserTicketsMoved, Body::User(user)) = received.kind() else { return Ok(()) };
    let reason = "You receive this because this address was given for these tickets.";
    let mut content = EmailContent::new(MOVED, about, "Tickets have moved to another address".into(), reason)
        .says("The buyer or the organiser has corrected the address for tickets that we had sent to you. The codes in that email no longer work.")
        .says("If you did not buy them, there is nothing to do. If they are yours and you did not ask for this, contact the organiser.");
    if let Some(id) = user.order_id
        && let Some(order) = mailer.order(id).await?
    {
        content = content
            .says("Your other orders have not changed.")
            .line("Event", order.purchase().event)
            .line("Order number", order_number(&id.to_string()));
    }
    mailer.send(user.id, &content).await
}
