//! The email about a sold ticket whose date, place or seat its seller has corrected, or an operator. The changes of
//! an organised show are in [`notices`](super::notices).

use holdfast_events::wire::types::TicketStatus;
use xxhash_rust::xxh3::xxh3_64;

use super::notices::{CANCELLED, MESSAGE, MOVED, REMINDER};
use super::prelude::*;

const CORRECTED: Template = Template::limited_if_free("corrected", "free-changes").telling_buyer(ToBuyer::Change);
pub(super) const TEMPLATES: &[Template] = &[CORRECTED, CANCELLED, MOVED, MESSAGE, REMINDER];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::TicketUpdated, Body::Ticket(ticket)) = received.kind() else { return Ok(()) };
    let is_corrected = ticket.details_version == Some(about.version) && ticket.status == TicketStatus::Sold;
    let Some(order) = ticket.order_id.filter(|_| is_corrected) else { return Ok(()) };
    debounce(received)?;
    // A later correction has its own event.
    let order = mailer.order(order).await?.filter(|order| order.details_version(ticket.id) <= about.version);
    let Some(order) = order else { return Ok(()) };
    let content = mailer.locale(&order.language).await?.with(|| corrected(about, &order));
    mailer.send_with_tickets(order.user_id, content, &order.ticket_ids(), Some(order.id)).await
}

/// Its name follows from the tickets' current state, so the events of all tickets of an order lead to one email. The
/// revision distinguishes a return to earlier details from a redelivery.
fn corrected(about: About<'_>, order: &Order) -> EmailContent {
    let state = xxh3_64(order.description().as_bytes()).wrapping_add(order.revision());
    let purchase = order.purchase();
    let content = EmailContent::new(CORRECTED, about, t!("changed-event", event = purchase.event), t!(BUYER))
        .says(t!("email-seller-changed-tickets"));
    let refund = order.changed_ticket_is_sent().map(|is_sent| match is_sent {
        true => t!("email-changed-ask-for-refund-sent").to_string(),
        false => t!("email-changed-ask-for-refund").to_string(),
    });
    let content = order.bought_as_label().into_iter().chain(refund).fold(content, EmailContent::says);
    content
        .says(t!("email-tickets-are-now"))
        .about_order(about, t!("email-show-your-tickets"), purchase)
        .named(format!("corrected.{}.{state:016x}", order.id))
}
