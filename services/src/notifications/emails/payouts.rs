//! Emails about a seller's payouts, and about tickets that their seller sends.

use std::collections::BTreeMap;

use holdfast_events::wire::Time;
use holdfast_events::wire::news::{NewsKind, UserNews};
use holdfast_intake::display;
use holdfast_language::Locale;
use serde::Deserialize;

use super::prelude::*;

const PAYOUT: Template = Template::unlimited("payout");
const DELIVERY: Template = Template::unlimited("delivery");
pub(super) const TEMPLATES: &[Template] = &[PAYOUT, DELIVERY];

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct TermsView {
    enabled: bool,
    own: bool,
    fee_percent: String,
    delay_days: u32,
}

#[derive(Deserialize)]
struct ContactView {
    email: Option<String>,
}

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::UserNotified, Body::User(user)) = received.kind() else { return Ok(()) };
    let content = match user.news {
        Some(UserNews { kind, order_id: Some(order), .. }) => delivery(mailer, about, user.id, kind, order).await?,
        news => news.and_then(|news| payout(about, news)),
    };
    match content {
        Some(content) => mailer.send(user.id, &content).await,
        None => Ok(()),
    }
}

fn payout(about: About<'_>, news: UserNews) -> Option<EmailContent> {
    let email = |subject: &str| EmailContent::new(PAYOUT, about, subject.into(), SELLER);
    let content = match news.kind {
        NewsKind::PayoutAccountCreated => email("An account for your payouts was created")
            .says("Your money will go to the bank account that is entered for it at our payment provider.")
            .says("If you have not asked for this, change your password and tell the shop at once."),
        NewsKind::PayoutAccountRestricted => email("Your payout waits for your details")
            .says("Our payment provider needs more details before it pays you. Your money stays due."),
        NewsKind::PaidOut => email(&format!("Payout of {}", money(news.amount?, news.currency?)))
            .says("This money is on its way to you. Your bank may take a few days."),
        _ => return None,
    };
    Some(content.leads("Show your payouts", format!("{}/sell/payouts", about.site)))
}

async fn delivery(
    mailer: &Mailer,
    about: About<'_>,
    reader: UserId,
    kind: NewsKind,
    order: OrderId,
) -> Result<Option<EmailContent>, HandlerError> {
    let Some(order) = mailer.order(order).await? else { return Ok(None) };
    let locale = if reader == order.buyer { mailer.locale(&order.language).await? } else { Locale::english() };
    locale.scope(delivery_of(mailer, about, reader, kind, order)).await
}

async fn delivery_of(
    mailer: &Mailer,
    about: About<'_>,
    reader: UserId,
    kind: NewsKind,
    order: Order,
) -> Result<Option<EmailContent>, HandlerError> {
    let wanted = |deadline: Time, is_sent: bool| match kind {
        NewsKind::DeliverySent => is_sent,
        NewsKind::DeliveryReaddressed => is_sent || deadline.ms > about.time_ms,
        NewsKind::DeliveryMissed => !is_sent && deadline.ms <= about.time_ms,
        _ => !is_sent && deadline.ms > about.time_ms,
    };
    let Some((purchase, deadline)) = order.deliveries(reader, wanted) else { return Ok(None) };
    let reason = if reader == order.buyer { t!(BUYER) } else { SELLER };
    let email = |subject: &str| EmailContent::new(DELIVERY, about, format!("{subject}: {}", purchase.event), reason);
    let content = match kind {
        NewsKind::DeliverySent => email(t!("email-sent-to-you"))
            .says(t!("email-seller-says-they-sent"))
            .says(t!("email-if-nothing-arrived-ask")),
        NewsKind::DeliveryMissed if reader == order.buyer => {
            email(t!("email-not-sent-in-time")).says(t!("email-seller-not-sent-tickets"))
        }
        NewsKind::DeliveryMissed => email(t!("email-not-sent-in-time"))
            .says("You have not marked these tickets as sent, so the buyer is refunded. Do not send them now."),
        _ => {
            let buyer =
                found(mailer.api.get::<ContactView>(&format!("/api/services/users/{}/contact", order.buyer)).await)?;
            let Some(address) = buyer.and_then(|buyer| buyer.email) else { return Ok(None) };
            let send = format!("Send these tickets to {address}, and then mark them as sent.");
            if kind == NewsKind::DeliveryReaddressed {
                email("The buyer's address was corrected")
                    .says(send)
                    .says("Send them also if you have sent them before.")
            } else {
                email(if kind == NewsKind::DeliveryAwaited {
                    "Send your tickets"
                } else {
                    "Reminder to send your tickets"
                })
                .says(send)
                .says(format!("You have until {deadline}. After that, the buyer is refunded."))
            }
        }
    };
    Ok(Some(match reader == order.buyer {
        true => content.about_order(about, t!("email-show-the-order"), purchase),
        false => content.lists(purchase).leads("Show your sales", format!("{}/sell/sales", about.site)),
    }))
}

/// Tells the buyer in their confirmation which tickets have no code.
pub(super) fn with_deadline(content: EmailContent, order: &Order) -> EmailContent {
    let Some((purchase, deadline)) = order.deliveries(order.buyer, |_, _| true) else { return content };
    content
        .says(t!("email-seller-sends-tickets-address", event = purchase.event))
        .says(t!("email-if-they-not-done", deadline))
}

/// Returns how each seller of an order is paid. A shop without payouts says so only to sellers of loose tickets,
/// because its organiser is usually its operator.
pub(super) async fn terms(mailer: &Mailer, order: &Order) -> Result<BTreeMap<UserId, String>, HandlerError> {
    let mut sentences = BTreeMap::new();
    for (seller, purchase) in order.sales() {
        let terms = found(mailer.api.get::<TermsView>(&format!("/api/services/users/{seller}/terms")).await)?;
        let terms =
            terms.filter(|it| !purchase.is_free && !it.own && (it.enabled || order.has_loose_ticket_of(seller)));
        sentences.extend(terms.map(|it| (seller, display::payout_terms(it.enabled, &it.fee_percent, it.delay_days))));
    }
    Ok(sentences)
}
