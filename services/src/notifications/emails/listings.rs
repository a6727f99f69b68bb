//! Emails to a seller whose tickets an operator has withdrawn, or allows again.

use holdfast_events::wire::news::{NewsKind, UserNews};
use holdfast_events::wire::types::TicketStatus;
use holdfast_model::listings::ListingView;
use holdfast_model::tickets::TicketView;

use super::prelude::*;
use crate::notifications::orders::offered;

const LISTING: Template = Template::unlimited("listing");
pub(super) const TEMPLATES: &[Template] = &[LISTING];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::UserNotified, Body::User(user)) = received.kind() else { return Ok(()) };
    let Some(UserNews { kind, ticket_id: Some(ticket), .. }) = user.news else { return Ok(()) };
    let listing = found(mailer.api.get::<ListingView<'static>>(&format!("/api/tickets/{ticket}/listing")).await)?;
    match listing.and_then(|listing| email(about, kind, ticket, &listing.tickets)) {
        Some(content) => mailer.send(user.id, &content).await,
        None => Ok(()),
    }
}

/// Returns `None` if the operator has decided otherwise since, which has its own email, or if the tickets are sold.
fn email(about: About<'_>, kind: NewsKind, named: TicketId, listing: &[TicketView<'static>]) -> Option<EmailContent> {
    let reason = listing.iter().find(|ticket| ticket.id == named)?.withdrawal_reason.as_deref();
    let is_meant = |ticket: &&TicketView<'static>| {
        let is_kept = ticket.status == TicketStatus::Available;
        ticket.withdrawal_reason.as_deref() == reason && ticket.status != TicketStatus::Sold && !is_kept
    };
    let tickets: Vec<_> = listing.iter().filter(is_meant).collect();
    let purchase = (!tickets.is_empty()).then(|| offered(&tickets))?;
    let email = |subject: &str| EmailContent::new(LISTING, about, format!("{subject}: {}", purchase.event), SELLER);
    let content = match (kind, reason) {
        (NewsKind::TicketsWithdrawn, Some(reason)) => email("The shop has withdrawn your tickets")
            .says("The shop has taken these tickets off sale, for this reason:")
            .quotes(reason)
            .says("A buyer who holds one may still pay for it. If you disagree, tell the shop."),
        (NewsKind::TicketsAllowed, None) => email("You can sell your tickets again")
            .says("The shop allows these tickets again. They stay off sale until you put them on sale."),
        _ => return None,
    };
    Some(content.lists(purchase).leads("Show the listing", format!("{}/tickets/{named}/listing", about.site)))
}
