//! The email with all of a user's tickets. It follows "Find my tickets", a corrected address, or an operator's request.
//! Staff send only those of one order.

use holdfast_model::passes::PassView;

use super::prelude::*;

/// A stranger can use up this allowance, but only with emails whose link opens all tickets of the address.
const RESENT: Template = Template::limited("tickets-resent", "resent");
pub(super) const TEMPLATES: &[Template] = &[RESENT];

const REQUESTED: &str = "email-somebody-asked-us-send";

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::UserTicketsRequested, Body::User(user)) = received.kind() else { return Ok(()) };
    let order = user.news.and_then(|news| news.order_id);
    mailer.locale_of(user.id, None).await?.scope(resend(mailer, about, user.id, order)).await
}

async fn resend(mailer: &Mailer, about: About<'_>, user: UserId, order: Option<OrderId>) -> Result<(), HandlerError> {
    let begin = |subject| EmailContent::new(RESENT, about, subject, t!(REQUESTED));
    if let Some(order) = order
        && let Some(content) = super::seasons::resent(mailer, begin, about, (user, order)).await?
    {
        return mailer.send(user, &content).await;
    }
    let held = mailer.api.get::<Vec<PassView>>(&format!("/api/services/users/{user}/tickets?upcoming=true")).await;
    let held = found(held)?.into_iter().flatten().filter(|held| order.is_none_or(|order| held.order_id == order));
    let tickets: Vec<TicketId> = held.map(|held| held.ticket_id).collect();
    let opens = order.map_or(Opens::All, Opens::order);
    let Some(purchase) = mailer.tickets(&tickets).await? else {
        let content = begin(t!("email-your-tickets-and-orders").into());
        let content = if order.is_none() { content.says(t!("email-link-leads-orders-address")) } else { content };
        let content = content.leads_in(about, t!("email-show-your-orders"), "/orders", opens);
        return mailer.send(user, &content).await;
    };
    let content = begin(t!("email-your-tickets-event", event = purchase.event))
        .says(t!("email-here-tickets-again-use"))
        .lists(purchase)
        .leads_in(about, t!("email-show-your-tickets"), "/my/tickets", opens);
    mailer.send(user, &mailer.with_tickets(user, content, &tickets, None).await?.with_cards()).await
}
