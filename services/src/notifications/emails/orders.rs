//! Emails about the end of a lock: the confirmation with its tickets, the seller's notice, and a lock that has ended
//! unpaid.

use holdfast_events::wire::types::CancelReason;

use super::prelude::*;
use crate::notifications::shows::read_show;

const CONFIRMED: Template = Template::limited_if_free("confirmed", "free-tickets").telling_buyer(ToBuyer::Tickets);
const SALE: Template = Template::limited_if_free("sale", "free-sales");
const EXPIRED: Template = Template::limited("expired", "reminders");
const UNAVAILABLE: Template = Template::limited("unavailable", "reminders");
pub(super) const TEMPLATES: &[Template] = &[CONFIRMED, SALE, EXPIRED, UNAVAILABLE];

const RESERVED: &str = "email-if-bank-still-shows";
const MAY_HAVE_PAID: &str = "email-had-outage-checking-payments";

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (event_type, Body::Order(body)) = received.kind() else { return Ok(()) };
    let id = OrderId(about.entity);
    // The ledger was restored since the order was placed, and may have lost its payment.
    let is_restored = about.entity.lineage() < received.message.envelope.lineage;
    match (event_type, body.reason) {
        (EventType::OrderCompleted | EventType::OrderReinstated, _) => {
            let mailer = &mailer.confirming(id).await?;
            let Some(order) = mailer.order(id).await? else { return Ok(()) };
            let confirmed = mailer.locale(&order.language).await?.scope(confirm(mailer, about, &order)).await;
            if order.is_issued() {
                return confirmed;
            }
            let terms = super::payouts::terms(mailer, &order).await?;
            confirmed.and(
                mailer
                    .tell_sellers_of(&order, |seller, purchase| {
                        super::payouts::with_next_steps(
                            sale(about, purchase),
                            about,
                            (&order, seller),
                            terms.get(&seller),
                        )
                    })
                    .await,
            )
        }
        (EventType::OrderCancelled, _) if body.hold.is_some() || body.bank_transfer.is_some() => Ok(()),
        (EventType::OrderCancelled, Some(CancelReason::Expired)) => tell_end(mailer, about, is_restored, expired).await,
        (EventType::OrderCancelled, Some(CancelReason::Withdrawn)) => {
            tell_end(mailer, about, is_restored, unavailable).await
        }
        _ => Ok(()),
    }
}

/// Tells the buyer that their lock has ended. `email` gets the message that says why they may have paid all the same.
async fn tell_end(
    mailer: &Mailer,
    about: About<'_>,
    is_restored: bool,
    email: fn(About<'_>, Purchase, Option<&'static str>) -> EmailContent,
) -> Result<(), HandlerError> {
    let Some(order) = Order::read_unsold(&mailer.api, OrderId(about.entity)).await? else { return Ok(()) };
    let doubt = match is_restored {
        true => Some(MAY_HAVE_PAID),
        false => order.may_be_charged.then_some("email-payment-may-still-arrive"),
    };
    let content = mailer.locale(&order.language).await?.with(|| email(about, order.purchase(), doubt));
    mailer.send(order.user_id, &content).await
}

async fn confirm(mailer: &Mailer, about: About<'_>, order: &Order) -> Result<(), HandlerError> {
    let purchase = order.purchase();
    let thanks = match order.bank_transfer {
        Some(_) => t!("email-bank-confirmed"),
        None if purchase.is_free => t!("email-thank-order"),
        None => t!("email-thank-payment"),
    };
    let content =
        EmailContent::new(CONFIRMED, about, t!("email-your-tickets-event", event = purchase.event), t!(BUYER))
            .says(thanks)
            .about_money(about, t!("email-show-your-tickets"), purchase);
    let content = super::payouts::with_deadline(content, order);
    let content =
        if order.has_date() && !order.is_issued() { content.says(t!("order-terms-no-withdrawal")) } else { content };
    let content = mailer.with_tickets(order.user_id, content, &order.ticket_ids(), Some(order.id)).await?;
    let content = if order.season.is_some() { content.says(t!("season-one-card")).with_cards() } else { content };
    let lacks_answers = content.passes.iter().flatten().any(|pass| pass.lacks_answers);
    let content = if lacks_answers { content.says(t!("email-organiser-needs-answers")) } else { content };
    let show = match order.show() {
        Some(id) => read_show(&mailer.api, id).await.map(|show| show.map(|show| (id, show))),
        None => Ok(None),
    };
    // The notice of the cancellation may have been sent already, and has to stay the newest email.
    let show = match content.passes.as_ref().is_some_and(Vec::is_empty) {
        true => match show? {
            Some((_, show)) if show.is_cancelled() => return Ok(()),
            show => show,
        },
        // The tickets do not wait for a picture, so a failed request leaves it out.
        false => show.ok().flatten(),
    };
    let picture = show.as_ref().and_then(|(_, show)| show.picture.as_ref());
    let picture_url = picture.map(|paths| format!("{}{}", about.site, paths.small));
    let counted_for = order.sellers().pop_first();
    let content = EmailContent { picture_url, counted_for, shows: show.into_iter().collect(), ..content };
    mailer.send(order.user_id, &content).await
}

fn sale(about: About<'_>, purchase: Purchase) -> EmailContent {
    let state = if purchase.is_free { "taken, free of charge" } else { "sold and paid for" };
    let reason = "You receive this because you sell tickets with this address. In your account you can choose one \
        summary a day instead.";
    let content = EmailContent::new(SALE, about, format!("Sold: {}", purchase.event), reason)
        .says(format!("These tickets of yours are {state}."))
        .lists(purchase)
        .leads("Show your sales", format!("{}/sell/sales", about.site));
    EmailContent {
        is_in_summary: true,
        unsubscribe: Some(Unsubscribe::Page(format!("{}/account/emails", about.site))),
        ..content
    }
}

fn expired(about: About<'_>, purchase: Purchase, doubt: Option<&'static str>) -> EmailContent {
    let content =
        EmailContent::new(EXPIRED, about, t!("email-no-longer-held-event", event = purchase.event), t!(BUYER));
    let content = match (purchase.is_free, doubt) {
        (true, _) => content.says(t!("email-time-confirm-run-out")),
        (false, None) => content.says(t!("email-time-pay-run-out")).says(t!(RESERVED)),
        (false, Some(doubt)) => content.says(t!("email-time-pay-run-out-tickets")).says(t!(doubt)),
    };
    content.about_order(about, t!("email-show-the-order"), purchase)
}

/// Returns the email about a lock that has ended with its seller's account or listing.
fn unavailable(about: About<'_>, purchase: Purchase, doubt: Option<&'static str>) -> EmailContent {
    let content =
        EmailContent::new(UNAVAILABLE, about, t!("email-no-longer-available-event", event = purchase.event), t!(BUYER))
            .says(t!("email-tickets-order-no-longer"));
    let content = match (purchase.is_free, doubt) {
        (true, _) => content,
        (false, None) => content.says([t!("email-you-have-paid-nothing"), t!(RESERVED)].join(" ")),
        (false, Some(doubt)) => content.says(t!(doubt)),
    };
    content.about_order(about, t!("email-show-the-order"), purchase)
}
