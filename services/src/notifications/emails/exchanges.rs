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
    let held = mailer.held(order.buyer, &order.ticket_ids()).await?;
    let Some(tickets) = mailer.tickets(&held).await? else { return Ok(()) };
    let content = EmailContent::new(EXCHANGED, about, format!("Your new tickets: {}", tickets.event), BUYER)
        .says("The box office has exchanged tickets of your order. The codes of the old ones no longer work.")
        .says("These are the tickets that your order has now. Nothing was charged or refunded.")
        .lists(Purchase { is_free: order.purchase().is_free, ..tickets })
        .line("Order number", order_number(&order.id.to_string()))
        .leads_in(about, "Show your tickets", "/my/tickets");
    mailer.send_with_tickets(order.buyer, content, &held, None).await
}
