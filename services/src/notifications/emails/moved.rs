//! The email to an address from which a correction has taken tickets. It does not name the new address.

use holdfast_events::order_number::order_number;
use holdfast_events::wire::types::User;

use super::prelude::*;

const MOVED: Template = Template::limited("tickets-moved", "moved");
pub(super) const TEMPLATES: &[Template] = &[MOVED];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::UserTicketsMoved, Body::User(user)) = received.kind() else { return Ok(()) };
    mailer.locale_of(user.id, user.order_id).await?.scope(tell(mailer, about, user)).await
}

async fn tell(mailer: &Mailer, about: About<'_>, user: &User) -> Result<(), HandlerError> {
    let reason = t!("email-address-given-tickets");
    let mut content = EmailContent::new(MOVED, about, t!("email-tickets-moved-another-address").into(), reason)
        .says(t!("email-buyer-or-organiser-corrected"))
        .says(t!("email-if-did-not-buy"));
    if let Some(id) = user.order_id
        && let Some(order) = mailer.order(id).await?
    {
        content = content
            .says(t!("email-other-orders-not-changed"))
            .line(t!("event"), order.purchase().event)
            .line(t!("order-number-order-number"), order_number(&id.to_string()));
    }
    mailer.send(user.id, &content).await
}
