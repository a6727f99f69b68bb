//! Emails about transfers and resales: to the sender, the recipient and the reseller.

use holdfast_events::wire::types::{OfferEnd, Resale, Transfer};
use holdfast_ledger::id::ShowId;
use holdfast_model::services::TransferInvitation;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

use super::prelude::*;
use crate::notifications::shows::read_show;

/// Anybody with a ticket can name a stranger's address. Invitations have a group of their own, so that they cannot use
/// up the allowance for a guest's only link to their tickets.
const OFFERED: Template = Template::limited("transfer-offered", "invitations");
const RECEIVED: Template = Template::limited("transfer-received", "received");
const VOIDED: Template = Template::limited("transfer-voided", "received");
const ACCEPTED: Template = Template::limited("transfer-accepted", "transfers");
const EXPIRED: Template = Template::limited("transfer-expired", "transfers");
const LISTED: Template = Template::limited("resale-listed", "transfers");
const SOLD: Template = Template::unlimited("resale-sold");
const UNSOLD: Template = Template::limited("resale-ended", "transfers");
pub(super) const TEMPLATES: &[Template] = &[OFFERED, RECEIVED, VOIDED, ACCEPTED, EXPIRED, LISTED, SOLD, UNSOLD];

const INVITED: &str = "email-somebody-entered-address-if";
const RECIPIENT: &str = "email-accepted-tickets-address";
const SENDER: &str = "email-offered-tickets-somebody";
const RESELLER: &str = "email-listed-ticket-resale";

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    match received.kind() {
        (EventType::TransferOffered, Body::Transfer(transfer)) if transfer.by_email => {
            mailer.locale_of(transfer.sender_id, None).await?.scope(invite(mailer, about, transfer)).await
        }
        (EventType::TransferAccepted, Body::Transfer(transfer)) => {
            let Some(recipient) = transfer.recipient_id else { return Ok(()) };
            let told = mailer.locale_of(recipient, None).await?.scope(hand_over(mailer, about, transfer)).await;
            told.and(mailer.locale_of(transfer.sender_id, None).await?.scope(accepted(mailer, about, transfer)).await)
        }
        (EventType::TransferCancelled, Body::Transfer(transfer)) if transfer.reason == Some(OfferEnd::Expired) => {
            mailer.locale_of(transfer.sender_id, None).await?.scope(expired(mailer, about, transfer)).await
        }
        (EventType::TransferVoided, Body::Transfer(transfer)) => {
            let Some(recipient) = transfer.recipient_id else { return Ok(()) };
            mailer.locale_of(recipient, None).await?.scope(voided(mailer, about, transfer)).await
        }
        (EventType::ResaleListed, Body::Resale(resale)) => {
            mailer.locale_of(resale.user_id, Some(resale.order_id)).await?.scope(listed(mailer, about, resale)).await
        }
        (EventType::ResaleSold, Body::Resale(resale)) => {
            mailer.locale_of(resale.user_id, Some(resale.order_id)).await?.scope(sold(mailer, about, resale)).await
        }
        (EventType::ResaleEnded, Body::Resale(resale)) if resale.reason != Some(OfferEnd::Withdrawn) => {
            mailer.locale_of(resale.user_id, Some(resale.order_id)).await?.scope(unsold(mailer, about, resale)).await
        }
        _ => Ok(()),
    }
}

fn ids(transfer: &Transfer) -> Vec<TicketId> {
    transfer.tickets.iter().map(|ticket| ticket.id).collect()
}

fn page(ticket: TicketId) -> String {
    format!("/my/tickets/{ticket}")
}

/// Sends the link, unless the transfer has ended since.
async fn invite(mailer: &Mailer, about: About<'_>, transfer: &Transfer) -> Result<(), HandlerError> {
    let (path, tickets) = (format!("/api/services/transfers/{}", transfer.id), ids(transfer));
    let Some(invitation) = found(mailer.api.get::<TransferInvitation>(&path).await)? else { return Ok(()) };
    let Some(purchase) = mailer.tickets(&tickets).await? else { return Ok(()) };
    let unverified =
        invitation.unverified_sender_email.map(|address| t!("email-address-address-not-confirmed", address));
    let sender = invitation.sender_email.or(unverified).unwrap_or_else(|| t!("somebody").into());
    // The page fills in the address.
    let link = format!("{}&email={}", invitation.link, utf8_percent_encode(&invitation.email, NON_ALPHANUMERIC));
    let span = duration(transfer.expires_at.ms.saturating_sub(about.time_ms));
    let content =
        EmailContent::new(OFFERED, about, t!("email-tickets-for-you-event", event = purchase.event), t!(INVITED))
            .says(t!("email-offers-tickets-costs-nothing", sender, count = tickets.len()))
            .says(t!("email-link-works-once-whoever", duration = span))
            .lists(purchase)
            .leads(t!("email-see-the-offer"), link);
    mailer.send_to_address(&invitation.email, &content).await
}

/// Sends the recipient their codes, and tells the sender that theirs are void.
async fn hand_over(mailer: &Mailer, about: About<'_>, transfer: &Transfer) -> Result<(), HandlerError> {
    let tickets = ids(transfer);
    let Some((recipient, first)) = transfer.recipient_id.zip(tickets.first()) else { return Ok(()) };
    let Some(purchase) = mailer.tickets(&tickets).await? else { return Ok(()) };
    let to_recipient =
        EmailContent::new(RECEIVED, about, t!("email-your-tickets-event", event = purchase.event), t!(RECIPIENT))
            .says(t!("email-accepted-tickets-show-code", count = tickets.len()))
            .lists(purchase)
            .leads_in(about, t!("email-show-your-tickets"), &page(*first), Opens::tickets(&tickets));
    mailer.send_with_tickets(recipient, to_recipient, &tickets, None).await
}

async fn accepted(mailer: &Mailer, about: About<'_>, transfer: &Transfer) -> Result<(), HandlerError> {
    let tickets = ids(transfer);
    let Some(purchase) = mailer.tickets(&tickets).await? else { return Ok(()) };
    let to_sender =
        EmailContent::new(ACCEPTED, about, t!("email-transfer-accepted-event", event = purchase.event), t!(SENDER))
            .says(t!("email-link-used-accept-tickets", count = tickets.len()))
            .says(t!("email-new-holder-code-their"))
            .lists(purchase)
            .leads_in(about, t!("email-show-your-other-tickets"), "/my/tickets", Opens::tickets(&tickets));
    mailer.send(transfer.sender_id, &to_sender).await
}

/// Tells the sender about the tickets that are still theirs.
async fn expired(mailer: &Mailer, about: About<'_>, transfer: &Transfer) -> Result<(), HandlerError> {
    let kept = mailer.held(transfer.sender_id, &ids(transfer)).await?;
    let Some((purchase, first)) = mailer.tickets(&kept).await?.zip(kept.first()) else { return Ok(()) };
    let content = EmailContent::new(
        EXPIRED,
        about,
        t!("email-nobody-accepted-transfer-event", event = purchase.event),
        t!(SENDER),
    )
    .says(t!("email-link-expired-still-hold", count = kept.len()))
    .lists(purchase)
    .leads_in(about, t!("email-show-your-tickets"), &page(*first), Opens::tickets(&kept));
    mailer.send(transfer.sender_id, &content).await
}

async fn voided(mailer: &Mailer, about: About<'_>, transfer: &Transfer) -> Result<(), HandlerError> {
    let Some((holder, purchase)) = transfer.recipient_id.zip(mailer.tickets(&ids(transfer)).await?) else {
        return Ok(());
    };
    let content =
        EmailContent::new(VOIDED, about, t!("email-ticket-no-longer-valid", event = purchase.event), t!(RECIPIENT))
            .says(t!("email-person-who-bought-ticket"))
            .says(t!("email-code-no-longer-works"))
            .lists(purchase)
            .leads(t!("email-show-your-other-tickets"), format!("{}/my/tickets", about.site));
    mailer.send(holder, &content).await
}

async fn listed(mailer: &Mailer, about: About<'_>, resale: &Resale) -> Result<(), HandlerError> {
    let Some(purchase) = mailer.tickets(&[resale.ticket_id]).await? else { return Ok(()) };
    let price = money(resale.price, resale.currency);
    let content =
        EmailContent::new(LISTED, about, t!("email-listed-for-resale-event", event = purchase.event), t!(RESELLER))
            .says(t!("email-when-sells-refunded-card", price))
            .says(t!("email-code-does-not-work"))
            .lists(purchase)
            .leads_in(
                about,
                t!("email-show-the-listing"),
                &format!("{}/resell", page(resale.ticket_id)),
                Opens::order(resale.order_id),
            );
    mailer.send(resale.user_id, &content).await
}

/// Without a refund for the resale, another refund returns all the money, and has its own email.
async fn sold(mailer: &Mailer, about: About<'_>, resale: &Resale) -> Result<(), HandlerError> {
    let Some(refund) = resale.refund.map(|refund| money(refund, resale.currency)) else { return Ok(()) };
    let Some(purchase) = mailer.tickets(&[resale.ticket_id]).await? else { return Ok(()) };
    let content = EmailContent::new(SOLD, about, t!("email-ticket-sold-event", event = purchase.event), t!(RESELLER))
        .says(t!("email-refunding-card-paid", refund))
        .says(t!("email-buyer-code-their-own"))
        .lists(purchase)
        .leads_to_order(about, t!("email-show-the-order"), resale.order_id);
    mailer.send(resale.user_id, &content).await
}

/// Tells the reseller if their code works again. After a refund or a cancellation it does not.
async fn unsold(mailer: &Mailer, about: About<'_>, resale: &Resale) -> Result<(), HandlerError> {
    let kept = mailer.held(resale.user_id, &[resale.ticket_id]).await?;
    let Some(purchase) = mailer.tickets(&kept).await? else { return Ok(()) };
    let order = read_order(&mailer.api, resale.order_id).await?;
    let line = order.iter().flat_map(|order| &order.tickets).find(|line| line.id == resale.ticket_id);
    let is_used = line.is_some_and(|line| line.admitted_at.is_some());
    let why = match resale.reason {
        Some(OfferEnd::NotCaptured) => t!("email-buyer-payment-failed-listing"),
        Some(OfferEnd::Expired) => t!("email-nobody-bought-in-time"),
        _ if is_used => t!("email-ticket-used-at-door"),
        _ if forbids_resale(mailer, line.and_then(|line| line.seat.show_id)).await? => {
            t!("email-organiser-no-longer-allows")
        }
        _ => t!("email-listing-ended-payment-cannot"),
    };
    let content = EmailContent::new(UNSOLD, about, t!("email-ticket-not-resold", event = purchase.event), t!(RESELLER))
        .says(why)
        .says(if is_used { t!("email-nothing-is-refunded") } else { t!("email-ticket-still-yours-code") })
        .lists(purchase)
        .leads_in(about, t!("email-show-your-ticket"), &page(resale.ticket_id), Opens::order(resale.order_id));
    mailer.send(resale.user_id, &content).await
}

async fn forbids_resale(mailer: &Mailer, show: Option<ShowId>) -> Result<bool, HandlerError> {
    let Some(show) = show else { return Ok(false) };
    Ok(read_show(&mailer.api, show).await?.is_some_and(|show| !show.resale_allowed))
}
