//! Emails to people who follow one ticket: its new price, their turn in its line, and its withdrawal.

use holdfast_events::wire::Price;
use holdfast_events::wire::types::{self, LeftReason, PlaceStatus, TicketStatus};
use holdfast_model::services::UnsubscribeLink;
use holdfast_model::tickets::TicketView;

use super::prelude::*;
use crate::notifications::orders::offered;

const PRICE_CHANGED: Template = Template::limited("price-changed", "reminders");
const OFFER: Template = Template::limited("offer", "offers");
const LINE_CLOSED: Template = Template::limited("line-closed", "reminders");
pub(super) const TEMPLATES: &[Template] = &[PRICE_CHANGED, OFFER, LINE_CLOSED];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    match received.kind() {
        // Only loose tickets have watchers. A category's ticket changes its price with each lock at a discount.
        (EventType::TicketUpdated, Body::Ticket(ticket)) if ticket.category_id.is_some() => Ok(()),
        // After any later change the price's version is lower than the ticket's.
        (EventType::TicketUpdated, Body::Ticket(ticket))
            if ticket.price_version == about.version && ticket.details_version != Some(about.version) =>
        {
            tell_watchers(mailer, received, about, ticket.price).await
        }
        (EventType::LineOffered, Body::Place(place)) => {
            mailer.locale_of(place.user_id, None).await?.scope(offer(mailer, about, place)).await
        }
        (EventType::LineLeft, Body::Place(place)) if place.reason == Some(LeftReason::Closed) => {
            mailer.locale_of(place.user_id, None).await?.scope(line_closed(mailer, about, place)).await
        }
        _ => Ok(()),
    }
}

/// Writes to each watcher of the ticket. If one email fails temporarily, the event is redelivered, and those who have
/// theirs are skipped.
async fn tell_watchers(
    mailer: &Mailer,
    received: &Received,
    about: About<'_>,
    price: Price,
) -> Result<(), HandlerError> {
    let ticket = TicketId(about.entity);
    let path = format!("/api/services/tickets/{ticket}/watchers");
    let (mut cursor, mut changed, mut told) = (None::<String>, None::<TicketView>, Ok(()));
    loop {
        let page = found(mailer.api.page::<UserId>(&path, cursor.as_deref()).await)?;
        let Some((watchers, next)) = page else { return Ok(()) };
        // Most tickets have no watchers, so the ticket is looked up only if there is one.
        if changed.is_none() && !watchers.is_empty() {
            debounce(received)?;
            let view = read_ticket(&mailer.api, ticket).await?;
            let Some(mut view) = view.filter(|view| view.price_version <= about.version) else { return Ok(()) };
            view.price = price;
            changed = Some(view);
        }
        for watcher in watchers {
            let Some(view) = &changed else { break };
            let content = mailer.locale_of(watcher, None).await?.with(|| price_changed(about, ticket, view));
            told = told.and(tell_watcher(mailer, watcher, ticket, content).await);
        }
        match next {
            Some(next) => cursor = Some(next),
            None => return told,
        }
    }
}

async fn tell_watcher(
    mailer: &Mailer,
    watcher: UserId,
    ticket: TicketId,
    mut content: EmailContent,
) -> Result<(), HandlerError> {
    let link = mailer.api.get::<UnsubscribeLink>(&format!("/api/services/users/{watcher}/watches/{ticket}")).await;
    if let Some(link) = found(link)? {
        content.unsubscribe = Some(Unsubscribe::OneClick(link.url));
    }
    mailer.send(watcher, &content.with_reader(watcher)).await
}

fn price_changed(about: About<'_>, ticket: TicketId, view: &TicketView<'static>) -> EmailContent {
    let subject =
        t!("email-now-price-event", price = money(view.price, view.currency), event = view.details().event_and_day());
    let reason = t!("email-watch-ticket-can-stop");
    let content = EmailContent::new(PRICE_CHANGED, about, subject, reason).says(t!("email-price-ticket-watch-changed"));
    about_ticket(content, t!("email-show-the-ticket"), ticket, view)
}

async fn offer(mailer: &Mailer, about: About<'_>, place: &types::Place) -> Result<(), HandlerError> {
    // Once the offer has expired, the next in line has it.
    let until = place.offered_until.filter(|until| until.ms > mailer.api.now_s() * 1_000);
    let Some(until) = until.filter(|_| place.status == PlaceStatus::Offered) else { return Ok(()) };
    let Some(view) = read_ticket(&mailer.api, place.ticket_id).await? else { return Ok(()) };
    let span = duration(until.ms.saturating_sub(about.time_ms));
    let reason = t!("email-in-line-ticket-can");
    let content =
        EmailContent::new(OFFER, about, t!("email-turn-event", event = view.details().event_and_day()), reason)
            .says(t!("email-ticket-waiting-free-again", duration = span))
            .says(t!("email-after-offered-next-in"));
    mailer.send(place.user_id, &about_ticket(content, t!("buy-it"), place.ticket_id, &view)).await
}

/// Most lines end with a sale, which those in line expect.
async fn line_closed(mailer: &Mailer, about: About<'_>, place: &types::Place) -> Result<(), HandlerError> {
    let view = read_ticket(&mailer.api, place.ticket_id).await?;
    let Some(view) = view.filter(|view| view.status == TicketStatus::Withdrawn) else { return Ok(()) };
    let subject = t!("email-line-closed-event", event = view.details().event_and_day());
    let content = EmailContent::new(LINE_CLOSED, about, subject, t!("email-line-closed-reason"))
        .says(t!("email-line-closed"))
        .lists(offered(&[&view]))
        .leads(t!("email-show-the-ticket"), format!("{}/tickets/{}", about.site, place.ticket_id));
    mailer.send(place.user_id, &content).await
}

/// Ends the email with a ticket and a link to its page, where the recipient can also stop such emails.
fn about_ticket(
    content: EmailContent,
    label: &'static str,
    ticket: TicketId,
    view: &TicketView<'static>,
) -> EmailContent {
    let url = format!("{}/tickets/{ticket}", content.site);
    EmailContent { unsubscribe: Some(Unsubscribe::Page(url.clone())), ..content }
        .lists(offered(&[view]))
        .leads(label, url)
}
