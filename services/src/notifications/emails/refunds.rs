//! Emails about returned money: refunds, refund requests and lost disputes.
//!
//! A refund has its own events, and its emails name its tickets and amount. The events of its
//! order and payment then cause emails only for money that was returned directly at the provider.
//!
//! A seller who sends tickets also hears of refusals, cancellations and refunds of a part, because they decide none.

use holdfast_events::wire::Price;
use holdfast_events::wire::refunds::{Refund, RefundChannel, RefundHold, RefundReason, RefundState};
use holdfast_events::wire::types::{self, DisputeStatus, OrderStatus, PaymentStatus, RefundAnswer, RefundStatus};
use holdfast_ledger::entities::{self, ARRIVED_LATE};
use holdfast_model::refunds::RefundView;

use super::prelude::*;

const REFUNDED: Template = Template::limited_if_free("refunded", "free-refunds").telling_buyer(ToBuyer::Refund);
const PARTLY_REFUNDED: Template = Template::unlimited("partly-refunded");
const REFUND_FAILED: Template = Template::unlimited("refund-failed");
const REFUND_WAITS: Template = Template::unlimited("refund-waits");
const CHARGED_BACK: Template = Template::unlimited("charged-back");
const REFUND_ASKED: Template = Template::limited_if_free("refund-asked", "refunds");
const REFUND_REFUSED: Template =
    Template::limited_if_free("refund-refused", "free-refusals").telling_buyer(ToBuyer::Refund);
const SALE_REFUNDED: Template = Template::limited_if_free("sale-refunded", "free-sales");
pub(super) const TEMPLATES: &[Template] = &[
    REFUNDED,
    PARTLY_REFUNDED,
    REFUND_FAILED,
    REFUND_WAITS,
    CHARGED_BACK,
    REFUND_ASKED,
    REFUND_REFUSED,
    SALE_REFUNDED,
];

/// Returns the refunds of an order; none if the ledger does not have it.
async fn refunds_of(mailer: &Mailer, order: OrderId) -> Result<Vec<RefundView>, HandlerError> {
    Ok(read_order(&mailer.api, order).await?.map(|order| order.refunds).unwrap_or_default())
}

/// Returns whether a refund's own event reports a change of the order. Events from before cluster version 8 do not
/// name their refund.
fn reports(refunds: &[RefundView], order_version: u64) -> bool {
    let mut own = refunds.iter().filter(|it| !is_providers(it.reason, it.channel));
    own.any(|it| it.order_version == Some(order_version) && is_news(it.amount_minor, it.version))
}

/// Returns whether money went back at the provider, and for no ticket. The order's event reports that.
fn is_providers(reason: RefundReason, channel: RefundChannel) -> bool {
    reason == RefundReason::Provider && entities::RefundChannel::from(channel).is_providers_own()
}

/// A refund that ends without moving money is reported only if its tickets were free.
fn is_news(amount_minor: u64, version: u64) -> bool {
    amount_minor > 0 || version == 0
}

/// Returns whether the buyer's bank has taken back an order's money, or a part of it.
pub(super) async fn has_chargeback(mailer: &Mailer, order: OrderId) -> Result<bool, HandlerError> {
    let Some(back) = read_order(&mailer.api, order).await? else { return Ok(false) };
    Ok(back.charged_back || back.refunds.iter().any(|it| it.channel == RefundChannel::Dispute && it.amount_minor > 0))
}

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let id = OrderId(about.entity);
    match received.kind() {
        (EventType::RefundRequested, Body::Refund(refund)) if refund.status == RefundState::Owed => {
            tell_if_uncovered(mailer, about, refund).await
        }
        (EventType::RefundRequested | EventType::RefundUpdated, Body::Refund(refund)) => {
            of_refund(mailer, about, refund).await
        }
        (EventType::OrderRefunded, Body::Order(body)) => of_order(mailer, about, body).await,
        // Only the events of the request and of its decisions have this field.
        (EventType::OrderUpdated, Body::Order(body)) => match body.refund_request.as_ref().map(|it| it.answer) {
            Some(None) => tell_of_request(mailer, about, id).await,
            Some(Some(RefundAnswer::Refused)) => {
                let request = read_order(&mailer.api, id).await?.and_then(|order| order.refund_request);
                let tickets = request.map(|request| request.refused_ticket_ids).unwrap_or_default();
                let told = mailer.tell_buyer(id, |order| refund_refused(about, order, &tickets)).await;
                told.and(tell_senders(mailer, id, Some(&tickets), |purchase| sale_stands(about, purchase)).await)
            }
            _ => Ok(()),
        },
        (EventType::PaymentUpdated, Body::Payment(payment)) if payment.failure.as_deref() == Some(ARRIVED_LATE) => {
            mailer.tell_buyer(payment.order_id, |order| late_money(about, payment, order.purchase())).await
        }
        (EventType::PaymentUpdated, Body::Payment(payment)) => {
            let Some(content) = of_payment(payment) else { return Ok(()) };
            let is_lost = payment.dispute == Some(DisputeStatus::Lost);
            if !is_lost && !refunds_of(mailer, payment.order_id).await?.is_empty() {
                return Ok(());
            }
            mailer.tell_buyer(payment.order_id, |order| content(about, order.purchase())).await
        }
        _ => Ok(()),
    }
}

/// Writes to a buyer whose tickets are void while their money waits for the seller's balance, which can take weeks. After a
/// cancellation, its notice has told them.
async fn tell_if_uncovered(mailer: &Mailer, about: About<'_>, refund: &Refund) -> Result<(), HandlerError> {
    let takes_tickets = entities::RefundReason::from(refund.reason).takes_tickets_back();
    if !takes_tickets || refund.reason == RefundReason::Cancellation || refund.channel != RefundChannel::Ledger {
        return Ok(());
    }
    let listed = refunds_of(mailer, refund.order_id).await?;
    if !listed.iter().any(|it| (it.id, it.waits_for) == (refund.id, Some(RefundHold::Cover))) {
        return Ok(());
    }
    let tickets: Vec<TicketId> = refund.tickets.iter().map(|ticket| ticket.id).collect();
    mailer.tell_buyer(refund.order_id, |order| refund_waits(about, refund, order.purchase_of(&tickets))).await
}

/// The cancellation notice has already named the sum, so its refund is reported only if it fails.
async fn of_refund(mailer: &Mailer, about: About<'_>, refund: &Refund) -> Result<(), HandlerError> {
    let amount_minor = refund.amount.minor(refund.currency).unwrap_or_default();
    let tickets: Vec<TicketId> = refund.tickets.iter().map(|ticket| ticket.id).collect();
    if refund.status == RefundState::Done && is_news(amount_minor, refund.version) {
        let (id, tickets) = (refund.order_id, Some(tickets.as_slice()));
        match refund.reason {
            RefundReason::Cancellation
                if !matches!(refund.channel, RefundChannel::Manual | RefundChannel::BoxOffice) =>
            {
                tell_senders(mailer, id, tickets, |purchase| sale_cancelled(about, purchase)).await?;
            }
            RefundReason::Amount if amount_minor > 0 => {
                tell_senders(mailer, id, tickets, |purchase| sale_partly_refunded(about, purchase)).await?;
            }
            _ => {}
        }
    }
    let is_news = match refund.status {
        _ if refund.channel == RefundChannel::BoxOffice => false,
        RefundState::Done if refund.channel == RefundChannel::Manual => true,
        RefundState::Done if refund.reason == RefundReason::Cancellation => false,
        RefundState::Done if is_providers(refund.reason, refund.channel) => false,
        // Other money can have settled a refund by the time that a restored ledger finds it.
        RefundState::Done if matches!(refund.reason, RefundReason::Amount | RefundReason::Provider) => amount_minor > 0,
        RefundState::Done => is_news(amount_minor, refund.version),
        RefundState::Failed => !refund.failure.as_deref().is_some_and(entities::awaits_decision),
        RefundState::Owed | RefundState::Requested | RefundState::Pending => false,
    };
    if !is_news {
        return Ok(());
    }
    let Some(order) = mailer.order(refund.order_id).await? else { return Ok(()) };

    let takes_tickets = entities::RefundReason::from(refund.reason).takes_tickets_back();
    let content = mailer.locale(&order.language).await?.with(|| {
        let purchase = order.purchase_of(&tickets);
        match refund.status {
            RefundState::Failed => {
                refund_failed(about, purchase).line(t!("refund"), money(refund.amount, refund.currency))
            }
            _ => refund_done(about, refund, purchase, tickets.len() < order.ticket_ids().len()),
        }
    });
    let told = mailer.send(order.user_id, &content).await;
    if refund.status == RefundState::Failed || !takes_tickets {
        return told;
    }
    told.and(tell_sellers_of(mailer, &order, &tickets, |purchase| sale_refunded(about, purchase)).await)
}

async fn of_order(mailer: &Mailer, about: About<'_>, body: &types::Order) -> Result<(), HandlerError> {
    let order = read_order(&mailer.api, body.id).await?;
    let (refunds, charged_back) = order.map(|order| (order.refunds, order.charged_back)).unwrap_or_default();
    let has_own_email = match body.refund {
        Some(refund) => !is_providers(refund.reason, refund.channel),
        None => reports(&refunds, about.version),
    };
    let mut reasons = refunds.iter().map(|refund| refund.reason);
    let keeps_tickets = !reasons.any(|reason| entities::RefundReason::from(reason).takes_tickets_back());
    match (body.status, body.refunded) {
        _ if has_own_email => Ok(()),
        (OrderStatus::Complete, Some(sum)) => {
            let told = mailer.tell_buyer(body.id, |order| partly_refunded(about, order, sum, keeps_tickets)).await;
            told.and(tell_senders(mailer, body.id, None, |purchase| sale_partly_refunded(about, purchase)).await)
        }
        (OrderStatus::Refunded, _) => {
            let told = mailer.tell_sellers(body.id, |purchase| sale_refunded(about, purchase)).await;
            if refunds.is_empty() || charged_back {
                return told;
            }
            told.and(mailer.tell_buyer(body.id, |order| refunded(about, order.purchase())).await)
        }
        _ => Ok(()),
    }
}

/// Writes to the sellers who have not decided on a request yet.
async fn tell_of_request(mailer: &Mailer, about: About<'_>, id: OrderId) -> Result<(), HandlerError> {
    let request = read_order(&mailer.api, id).await?.and_then(|order| order.refund_request);
    let Some(request) = request.filter(|request| !request.open_ticket_ids.is_empty()) else { return Ok(()) };
    let Some(order) = mailer.order(id).await? else { return Ok(()) };
    let content = |purchase| refund_asked(about, purchase, request.reason.as_deref());
    tell_sellers_of(mailer, &order, &request.open_ticket_ids, content).await
}

/// Writes to the sellers of some tickets of an order, each about their own.
async fn tell_sellers_of(
    mailer: &Mailer,
    order: &Order,
    tickets: &[TicketId],
    content: impl Fn(Purchase) -> EmailContent + Send,
) -> Result<(), HandlerError> {
    let (is_one, mut told) = (order.sellers().len() == 1, Ok(()));
    for (seller, purchase) in order.sales_of(tickets) {
        let content = content(purchase);
        let content = if is_one { content } else { content.with_reader(seller) };
        told = told.and(mailer.send(seller, &content).await);
    }
    told
}

/// Writes to the sellers who send some of these tickets, or any of the order. The buyer's email may have the same
/// template, so each name ends with its reader.
async fn tell_senders(
    mailer: &Mailer,
    order: OrderId,
    tickets: Option<&[TicketId]>,
    content: impl Fn(Purchase) -> EmailContent + Send,
) -> Result<(), HandlerError> {
    let Some(order) = Order::read_if_sent(&mailer.api, order).await? else { return Ok(()) };
    let (mut sent, mut told) = (order.sent_by_sellers(), Ok(()));
    sent.retain(|ticket| tickets.is_none_or(|tickets| tickets.contains(ticket)));
    for (seller, purchase) in order.sales_of(&sent) {
        let content = content(purchase).with_reader(seller);
        told = told.and(mailer.send(seller, &content).await);
    }
    told
}

/// `has_others`: the order has further tickets.
fn refund_done(about: About<'_>, refund: &Refund, purchase: Purchase, has_others: bool) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    let (template, heading, tickets) = match refund.reason {
        RefundReason::Amount => (PARTLY_REFUNDED, t!("partly-refunded"), t!("email-refund-does-not-affect")),
        RefundReason::Provider => (REFUNDED, t!("refunded"), t!("email-earlier-refund-had-not")),
        RefundReason::Resale => (REFUNDED, t!("refunded"), t!("email-money-ticket-resold")),
        _ if has_others => (REFUNDED, t!("refunded"), t!("email-tickets-no-longer-valid-others")),
        _ => (REFUNDED, t!("refunded"), t!("email-tickets-no-longer-valid")),
    };
    let money = match refund.amount.minor(refund.currency) == Some(0) {
        true => t!("email-taken-tickets-back-no").to_string(),
        false if refund.channel == RefundChannel::Manual => {
            t!("email-bank-did-not-take", amount)
        }
        false => t!("email-given-back-bank-may", amount),
    };
    let content = EmailContent::new(template, about, format!("{heading}: {}", purchase.event), t!(BUYER))
        .says(money)
        .says(tickets)
        .about_money(about, t!("email-show-the-order"), purchase)
        .line(t!("refund"), amount);
    // A refund of money may name no tickets.
    EmailContent { is_free: content.is_free && refund.amount.minor(refund.currency) == Some(0), ..content }
}

fn refund_asked(about: About<'_>, purchase: Purchase, reason: Option<&str>) -> EmailContent {
    let mut content = EmailContent::new(REFUND_ASKED, about, format!("Refund request: {}", purchase.event), SELLER)
        .says("The buyer of these tickets asks for the money back, and waits for your answer.");
    if let Some(reason) = reason {
        content = content.says("Their reason:").quotes(reason);
    }
    content.lists(purchase).leads("Answer the request", format!("{}/refund-requests", about.site))
}

/// A dispute changes the payment again after its refund, and the buyer already has an email about that. Once the seller
/// has won the dispute, a refund is reported.
fn of_payment(payment: &types::Payment) -> Option<fn(About<'_>, Purchase) -> EmailContent> {
    match (payment.status, payment.refund, payment.dispute) {
        (PaymentStatus::Refunded, _, None | Some(DisputeStatus::Won)) => Some(refunded),
        // A part that was refunded before is recorded again after the failure.
        (_, Some(RefundStatus::Failed), None) if payment.refunded.is_some() => None,
        (_, Some(RefundStatus::Failed), None) => Some(refund_failed),
        (PaymentStatus::Captured, _, Some(DisputeStatus::Lost)) => Some(charged_back),
        _ => None,
    }
}

fn refunded(about: About<'_>, purchase: Purchase) -> EmailContent {
    EmailContent::new(REFUNDED, about, t!("refunded-event", event = purchase.event), t!(BUYER))
        .says(t!("email-given-back-bank-may", amount = purchase.total))
        .says(t!("email-tickets-no-longer-valid"))
        .about_money(about, t!("email-show-the-order"), purchase)
}

/// Returns the email about money that came too late for its order. No receipt belongs to it.
fn late_money(about: About<'_>, payment: &types::Payment, purchase: Purchase) -> EmailContent {
    let amount = money(payment.amount, payment.currency);
    let content = match payment.status {
        PaymentStatus::Refunded => {
            EmailContent::new(REFUNDED, about, t!("refunded-event", event = purchase.event), t!(BUYER))
                .says(t!("email-payment-came-too-late"))
                .says(t!("email-given-back-bank-may", amount))
        }
        _ => {
            EmailContent::new(REFUND_FAILED, about, t!("email-refund-delayed-event", event = purchase.event), t!(BUYER))
                .says(t!("email-payment-came-too-late"))
                .says(t!("email-tried-give-money-back"))
                .says(t!("email-late-refund-contact"))
        }
    };
    content.about_order(about, t!("email-show-the-order"), purchase)
}

/// `sum`: all refunds so far. `keeps_tickets`: none of them is for a ticket.
fn partly_refunded(about: About<'_>, order: &Order, sum: Price, keeps_tickets: bool) -> EmailContent {
    let (purchase, sum) = (order.purchase(), money(sum, order.currency));
    EmailContent::new(PARTLY_REFUNDED, about, t!("email-partly-refunded-event", event = purchase.event), t!(BUYER))
        .says(t!("email-given-back-bank-may-take", sum, total = purchase.total))
        .says(if keeps_tickets { t!("email-your-tickets-stay-valid") } else { t!("email-order-shows-which-tickets") })
        .about_money(about, t!("email-show-the-order"), purchase)
}

fn refund_waits(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    EmailContent::new(REFUND_WAITS, about, t!("email-your-refund-event", event = purchase.event), t!(BUYER))
        .says(format!("{} {}", t!("email-you-get-a-refund", amount), t!("order-refund-waits-for-seller")))
        .says(t!("email-tickets-no-longer-valid"))
        .about_order(about, t!("email-show-the-order"), purchase)
        .line(t!("refund"), amount)
}

fn refund_failed(about: About<'_>, purchase: Purchase) -> EmailContent {
    EmailContent::new(REFUND_FAILED, about, t!("email-refund-delayed-event", event = purchase.event), t!(BUYER))
        .says(t!("email-tried-give-money-back"))
        .says(t!("email-know-about-will-try"))
        .about_money(about, t!("email-show-the-order"), purchase)
}

/// Returns the email about a dispute that the buyer has won. Its name has no version, because later changes of the
/// payment need no further email.
fn charged_back(about: About<'_>, purchase: Purchase) -> EmailContent {
    EmailContent::new(CHARGED_BACK, about, t!("email-money-back-from-bank", event = purchase.event), t!(BUYER))
        .says(t!("email-disputed-payment-bank-given"))
        .says(t!("email-tickets-no-longer-valid"))
        .about_money(about, t!("email-show-the-order"), purchase)
        .named(format!("{}.{}", CHARGED_BACK.name, about.entity))
}

/// Without `tickets`, the refund of the whole order was rejected.
fn refund_refused(about: About<'_>, order: &Order, tickets: &[TicketId]) -> EmailContent {
    let purchase = if tickets.is_empty() { order.purchase() } else { order.purchase_of(tickets) };
    let rejected = if tickets.is_empty() {
        t!("email-asked-money-back-cannot")
    } else {
        t!("email-asked-money-back-cannot-refund")
    };
    let mut content =
        EmailContent::new(REFUND_REFUSED, about, t!("email-no-refund-event", event = purchase.event), t!(BUYER))
            .says(rejected);
    if let Some(reason) = order.refund_request.as_ref().and_then(|request| request.answer_reason.as_deref()) {
        content = content.says(t!("the-reason")).quotes(reason);
    }
    content.says(t!("email-your-tickets-stay-valid")).about_order(about, t!("email-show-the-order"), purchase)
}

fn sale_refunded(about: About<'_>, purchase: Purchase) -> EmailContent {
    EmailContent::new(SALE_REFUNDED, about, format!("Sale refunded: {}", purchase.event), SELLER)
        .says("The buyer of these tickets has got the money back.")
        .says("Your listings show whether the tickets are on sale again.")
        .lists(purchase)
        .leads("Show your listings", format!("{}/sell", about.site))
}

fn to_sender(template: Template, about: About<'_>, subject: &str, sentence: &str, purchase: Purchase) -> EmailContent {
    EmailContent::new(template, about, format!("{subject}: {}", purchase.event), SELLER)
        .says(sentence)
        .lists(purchase)
        .leads("Show your sales", format!("{}/sell/sales", about.site))
}

fn sale_stands(about: About<'_>, purchase: Purchase) -> EmailContent {
    let sentence = "The shop has refused the buyer's request for a refund, so the sale stands. Send the tickets if your sales still list them.";
    to_sender(REFUND_REFUSED, about, "Refund request refused", sentence, purchase)
}

fn sale_cancelled(about: About<'_>, purchase: Purchase) -> EmailContent {
    let sentence = "The event is cancelled, so the buyer has got the money back. Ask whoever has issued the tickets for your own refund.";
    to_sender(SALE_REFUNDED, about, "Sale refunded", sentence, purchase)
}

fn sale_partly_refunded(about: About<'_>, purchase: Purchase) -> EmailContent {
    let sentence =
        "A part of this order's money has gone back to the buyer. Your sales show whether any of it is yours.";
    to_sender(SALE_REFUNDED, about, "Sale partly refunded", sentence, purchase)
}
