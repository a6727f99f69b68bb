//! Emails about money that the box office repays. No card gets it, and staff can name any address at no cost, so these
//! emails are limited unless the seller is approved.

use holdfast_events::wire::refunds::{IssueMethod, Refund, RefundChannel, RefundReason, RefundState};

use super::prelude::*;

const REPAYMENT_DUE: Template = Template::limited("repayment-due", "repayments").telling_buyer(ToBuyer::Refund);
const INVOICE_CANCELLED: Template = Template::limited("invoice-cancelled", "repayments").telling_buyer(ToBuyer::Refund);
const REPAID: Template = Template::limited("repaid", "repayments").telling_buyer(ToBuyer::Refund);
pub(super) const TEMPLATES: &[Template] = &[REPAYMENT_DUE, INVOICE_CANCELLED, REPAID];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::RefundRequested | EventType::RefundUpdated, Body::Refund(refund)) = received.kind() else {
        return Ok(());
    };
    if refund.channel != RefundChannel::BoxOffice {
        return Ok(());
    }
    let Some(order) = read_order(&mailer.api, refund.order_id).await? else { return Ok(()) };
    let now = order.refunds.iter().find(|it| it.id == refund.id);
    let content = match refund.status {
        RefundState::Done if now.is_some_and(|it| it.unpaid) && order.bank_transfer.is_some() => {
            super::bank_transfers::voided
        }
        RefundState::Done if now.is_some_and(|it| it.unpaid) => invoice_cancelled,
        RefundState::Done => repaid,
        // A refund at the counter is owed and repaid in one step, and needs one email.
        _ if now.is_none_or(|it| it.status != RefundState::Owed) => return Ok(()),
        _ if order.method == Some(IssueMethod::Invoice) => invoice_due,
        _ if order.bank_transfer.is_some() => transfer_due,
        _ => repayment_due,
    };
    let tickets: Vec<TicketId> = refund.tickets.iter().map(|ticket| ticket.id).collect();
    mailer.tell_buyer(refund.order_id, |order| content(about, refund, order.purchase_of(&tickets))).await
}

fn validity(refund: &Refund) -> &'static str {
    match refund.reason {
        RefundReason::Amount => t!("email-refund-does-not-affect"),
        _ => t!("email-tickets-no-longer-valid"),
    }
}

fn repayment_due(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    due(about, refund, purchase, t!("email-bought-tickets-at-box", amount))
}

fn invoice_due(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    due(about, refund, purchase, t!("email-got-tickets-on-invoice", amount))
}

fn transfer_due(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    due(about, refund, purchase, t!("email-bank-organiser-repays", amount))
}

fn due(about: About<'_>, refund: &Refund, purchase: Purchase, promise: String) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    EmailContent::new(REPAYMENT_DUE, about, t!("email-your-refund-event", event = purchase.event), t!(BUYER))
        .says(promise)
        .says(t!("email-please-contact-them-name"))
        .says(validity(refund))
        .about_order(about, t!("email-show-the-order"), purchase)
        .line(t!("refund"), amount)
}

fn repaid(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    EmailContent::new(REPAID, about, t!("refunded-event", event = purchase.event), t!(BUYER))
        .says(t!("email-box-office-recorded-repaid", amount))
        .says(validity(refund))
        .about_money(about, t!("email-show-the-order"), purchase)
        .line(t!("refund"), amount)
}

fn invoice_cancelled(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    EmailContent::new(INVOICE_CANCELLED, about, t!("email-invoice-cancelled-event", event = purchase.event), t!(BUYER))
        .says(t!("email-organiser-cancelled-unpaid-invoice", amount))
        .says(t!("email-tickets-no-longer-valid"))
        .about_money(about, t!("email-show-the-order"), purchase)
}
