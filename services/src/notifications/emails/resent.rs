//! The email with all of a user's tickets. It follows "Find my tickets", a corrected address, or an operator's request.

use serde::Deserialize;

use super::prelude::*;

/// A stranger can use up this allowance, but only with emails whose link opens all tickets of the address.
const RESENT: Template = Template::limited("tickets-resent", "resent");
pub(super) const TEMPLATES: &[Template] = &[RESENT];

const REQUESTED: &str = "email-somebody-asked-us-send";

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
    mailer.locale_of(user, None).await?.scope(resend(mailer, about, user)).await
}

async fn resend(mailer: &Mailer, about: About<'_>, user: UserId) -> Result<(), HandlerError> {
    let held = mailer.api.get::<Vec<HeldTicket>>(&format!("/api/services/users/{user}/tickets?upcoming=true")).await;
    let tickets: Vec<TicketId> = found(held)?.into_iter().flatten().map(|held| held.ticket_id).collect();
    let Some(purchase) = mailer.tickets(&tickets).await? else {
        let content = EmailContent::new(RESENT, about, t!("email-your-tickets-and-orders").into(), t!(REQUESTED))
            .says(t!("email-link-leads-orders-address"))
            .leads_in(about, t!("email-show-your-orders"), "/orders", Opens::All);
        return mailer.send(user, &content).await;
    };
    let content =
        EmailContent::new(RESENT, about, t!("email-your-tickets-event", event = purchase.event), t!(REQUESTED))
            .says(t!("email-here-tickets-again-use"))
            .lists(purchase)
            .leads_in(about, t!("email-show-your-tickets"), "/my/tickets", Opens::All);
    mailer.send_with_tickets(user, content, &tickets, None).await
}
