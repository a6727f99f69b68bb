//! The email with all of a user's tickets. It follows "Find my tickets", a corrected address, or an operator's request.

use serde::Deserialize;

use super::prelude::*;

/// A stranger can use up this allowance, but only with emails whose link opens all tickets of the address.
const RESENT: Template = Template::limited("tickets-resent", "resent");
pub(super) const TEMPLATES: &[Template] = &[RESENT];

const REQUESTED: &str = "You receive this because somebody asked us to send the tickets of this address, or gave it for \
    their tickets. If it was not you, you can ignore this email.";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct HeldTicket {
    ticket_id: TicketId,
}

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    if received.kind().0 != EventType::UserTicketsRequested {
        return Ok(());
    }
    let user = UserId(about.entity);
    let held = mailer.api.get::<Vec<HeldTicket>>(&format!("/api/services/users/{user}/tickets?upcoming=true")).await;
    let tickets: Vec<TicketId> = found(held)?.into_iter().flatten().map(|held| held.ticket_id).collect();
    let Some(purchase) = mailer.tickets(&tickets).await? else {
        let content = EmailContent::new(RESENT, about, "Your tickets and orders".into(), REQUESTED)
            .says("The link leads to the orders of this address.")
            .leads_in(about, "Show your orders", "/orders");
        return mailer.send(user, &content).await;
    };
    let content = EmailContent::new(RESENT, about, format!("Your tickets: {}", purchase.event), REQUESTED)
        .says("Here are your tickets again. Use these codes, because a corrected address can replace earlier ones.")
        .says("The link also leads to the other tickets that were ordered with this address as a guest.")
        .lists(purchase)
        .leads_in(about, "Show your tickets", "/my/tickets");
    mailer.send_with_tickets(user, content, &tickets, None).await
}
