//! The email with the tickets of an order, after staff have exchanged some.

use holdfast_events::order_number::order_number;

use super::prelude::*;

const EXCHANGED: Template = Template::limited_if_free("tickets-exchanged", "free-exchanges");
pub(super) const TEMPLATES: &[Template] = &[EXCHANGED];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    if received.kind().0 != EventType::OrderExchanged {
        return Ok(());
    }
    let Some(order) = mailer.order(OrderId(about.entity)).await? else { return Ok(()) };
    mailer.locale(&order.language).await?.scope(send_tickets(mailer, about, order)).await
}

async fn send_tickets(mailer: &Mailer, about: About<'_>, order: Order) -> Result<(), HandlerError> {
    let held = mailer.held(order.buyer, &order.ticket_ids()).await?;
    let Some(tickets) = mailer.tickets(&held).await? else { return Ok(()) };
    let content =
        EmailContent::new(EXCHANGED, about, t!("email-your-new-tickets-event", event = tickets.event), t!(BUYER))
            .says(t!("email-box-office-exchanged-tickets"))
            .says(t!("email-tickets-order-now-nothing"))
            .lists(Purchase { is_free: order.purchase().is_free, ..tickets })
            .line(t!("order-number-order-number"), order_number(&order.id.to_string()))
            .leads_in(about, t!("email-show-your-tickets"), "/my/tickets");
    mailer.send_with_tickets(order.buyer, content, &held, None).await
}
