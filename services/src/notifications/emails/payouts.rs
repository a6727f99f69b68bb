//! Emails about a seller's payouts and disputes, and about tickets that their seller sends.

use std::collections::BTreeMap;

use holdfast_events::wire::news::{NewsKind, UserNews};
use holdfast_language::Locale;
use holdfast_model::display;
use holdfast_model::payouts::PayoutTermsView;
use holdfast_model::times::ms;

use super::prelude::*;
use super::refunds::has_chargeback;
use crate::notifications::orders::Sending;

const PAYOUT: Template = Template::unlimited("payout");
const DELIVERY: Template = Template::unlimited("delivery");
pub(super) const TEMPLATES: &[Template] = &[PAYOUT, DELIVERY];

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
        NewsKind::PayoutByHand => email(&format!("{} will be paid by hand", money(news.amount?, news.currency?)))
            .says("Our payment provider cannot transfer this currency for the shop. Your money stays due.")
            .says("Tell the shop's operator where to send it."),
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
    let locale = if reader == order.user_id { mailer.locale(&order.language).await? } else { Locale::english() };
    let is_lost = kind == NewsKind::DeliveryDisputeClosed && has_chargeback(mailer, order.id).await?;
    Ok(locale.with(|| match kind {
        NewsKind::DeliveryDisputed | NewsKind::DeliveryDisputeClosed => dispute(about, reader, kind, &order, is_lost),
        _ => delivery_of(about, reader, kind, &order),
    }))
}

/// Returns the email to a seller about the start or the end of a dispute.
fn dispute(about: About<'_>, seller: UserId, kind: NewsKind, order: &Order, is_lost: bool) -> Option<EmailContent> {
    let purchase = order.sales().remove(&seller)?;
    let sends_tickets = order.deliveries(seller, |sending| !sending.is_off).is_some();
    let email = |subject: &str| EmailContent::new(DELIVERY, about, format!("{subject}: {}", purchase.event), SELLER);
    let content = match (kind, sends_tickets) {
        (NewsKind::DeliveryDisputed, true) => email("The payment is disputed")
            .says("The buyer disputes this payment with their bank. Your money is held until the bank has decided.")
            .says(
                "If you have not sent the tickets, wait until we ask you again. If you have, give the shop your proof.",
            ),
        (NewsKind::DeliveryDisputed, false) => email("The payment is disputed")
            .says("The buyer disputes this payment with their bank, which may take the money back.")
            .says("Give the shop your evidence soon, such as the time at which these tickets were admitted."),
        _ if is_lost => email("The dispute is lost")
            .says("The buyer's bank has decided the dispute for the buyer, and has taken money back.")
            .says("Your statement shows how much of it was yours."),
        _ => email("The dispute is won").says("The buyer's bank has decided the dispute, and has taken no money back."),
    };
    let content = match kind == NewsKind::DeliveryDisputeClosed && sends_tickets {
        true => content.says("If tickets are still to be sent, another email asks you for them."),
        false => content,
    };
    Some(content.lists(purchase).leads("Show your sales", format!("{}/sell/sales", about.site)))
}

/// No email has the buyer's address, because that can still be corrected.
fn delivery_of(about: About<'_>, reader: UserId, kind: NewsKind, order: &Order) -> Option<EmailContent> {
    const SEND: &str =
        "Send these tickets to the buyer, and then mark them as sent. Your sales have the buyer's current address.";
    let wanted = |Sending { deadline, is_sent, is_off }: Sending| match kind {
        NewsKind::DeliverySent => is_sent,
        NewsKind::DeliveryReaddressed => !is_off && (is_sent || ms(deadline) > about.time_ms),
        NewsKind::DeliveryMissed => !is_sent && ms(deadline) <= about.time_ms,
        NewsKind::DeliveryStopped => !is_sent && is_off,
        NewsKind::DeliveryPostponed | NewsKind::DeliveryMerged => !is_off,
        _ => !is_sent && !is_off && ms(deadline) > about.time_ms,
    };
    let (purchase, deadline) = order.deliveries(reader, wanted)?;
    let reason = if reader == order.user_id { t!(BUYER) } else { SELLER };
    let email = |subject: &str| EmailContent::new(DELIVERY, about, format!("{subject}: {}", purchase.event), reason);
    let until = format!("You have until {deadline}. After that, the buyer is refunded.");
    let content = match kind {
        NewsKind::DeliverySent => email(t!("email-sent-to-you"))
            .says(t!("email-seller-says-they-sent"))
            .says(t!("email-if-nothing-arrived-ask")),
        NewsKind::DeliveryMissed if reader == order.user_id => {
            email(t!("email-not-sent-in-time")).says(t!("email-seller-not-sent-tickets"))
        }
        NewsKind::DeliveryMissed => email(t!("email-not-sent-in-time"))
            .says("You have not marked these tickets as sent, so the buyer is refunded. Do not send them now."),
        NewsKind::DeliveryAwaited => email("Send your tickets").says(SEND).says(until),
        NewsKind::DeliveryReminder => email("Reminder to send your tickets").says(SEND).says(until),
        NewsKind::DeliveryReaddressed => {
            email("The buyer's address was corrected").says(SEND).says("Send them also if you have sent them before.")
        }
        NewsKind::DeliveryStopped => email("Do not send your tickets")
            .says("This sale is off: the buyer gets their money back, or their payment has failed. You are not paid for it.")
            .says("If you have sent the tickets already, tell the shop."),
        NewsKind::DeliveryPostponed => email("The event is postponed")
            .says("The shop has given these tickets the event's new date, and has told their buyer.")
            .says("The deadline for unsent tickets and the day on which you are paid follow that date."),
        NewsKind::DeliveryMerged => email("The event is merged with another")
            .says("The shop had two pages for this event. These tickets now have the other's name, venue and date.")
            .says("Their buyer is told. The deadline for unsent tickets and the day on which you are paid follow that date.")
            .says("If this is not the event of your tickets, tell the shop at once."),
        _ => return None,
    };
    Some(match reader == order.user_id {
        true => content.about_order(about, t!("email-show-the-order"), purchase),
        false => content.lists(purchase).leads("Show your sales", format!("{}/sell/sales", about.site)),
    })
}

/// Tells the buyer in their confirmation which tickets have no code.
pub(super) fn with_deadline(content: EmailContent, order: &Order) -> EmailContent {
    let Some((purchase, deadline)) = order.deliveries(order.user_id, |_| true) else { return content };
    content
        .says(t!("email-seller-sends-tickets-address", event = purchase.event))
        .says(t!("email-if-they-not-done", deadline))
}

/// How a seller is paid for their part of an order.
pub(super) struct SaleTerms {
    sentence: String,
    is_paid_out: bool,
}

/// Returns how each seller of an order is paid. A shop without payouts says so only to sellers of loose tickets,
/// because its organiser is usually its operator.
pub(super) async fn terms(mailer: &Mailer, order: &Order) -> Result<BTreeMap<UserId, SaleTerms>, HandlerError> {
    let mut all = BTreeMap::new();
    for seller in order.sellers() {
        let terms = found(mailer.api.get::<PayoutTermsView>(&format!("/api/services/users/{seller}/terms")).await)?;
        let terms =
            terms.filter(|it| order.pays(seller) && !it.own && (it.enabled || order.has_loose_ticket_of(seller)));
        all.extend(terms.map(|it| {
            let sentence = display::payout_terms(it.enabled, &it.fee_percent, it.delay_days);
            (seller, SaleTerms { sentence, is_paid_out: it.enabled })
        }));
    }
    Ok(all)
}

/// Tells a seller in the email about their sale when to send their tickets, and how they are paid.
pub(super) fn with_next_steps(
    mut content: EmailContent,
    about: About<'_>,
    (order, seller): (&Order, UserId),
    terms: Option<&SaleTerms>,
) -> EmailContent {
    if order.deliveries(seller, |_| true).is_some() {
        content =
            content.says("Send them only when our next email asks you to. Until then, the payment can still fail.");
    }
    let Some(terms) = terms else { return content };
    content = content.says(terms.sentence.as_str());
    if !terms.is_paid_out {
        return content;
    }
    content
        .says("Your payouts show your balance. Connect your bank account there, if you have not done so.")
        .leads("Show your payouts", format!("{}/sell/payouts", about.site))
}
