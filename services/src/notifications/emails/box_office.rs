//! Emails about money that the box office repays. No card gets it, and staff can name any address at no cost, so these
//! emails are limited.

use holdfast_events::wire::refunds::{IssueMethod, Refund, RefundChannel, RefundReason, RefundState};
use holdfast_ledger::id::RefundId;
use serde::Deserialize;

use super::prelude::*;

const REPAYMENT_DUE: Template = Template::limited("repayment-due", "repayments");
const INVOICE_CANCELLED: Template = Template::limited("invoice-cancelled", "repayments");
const REPAID: Template = Template::limited("repaid", "repayments");
pub(super) const TEMPLATES: &[Template] = &[REPAYMENT_DUE, INVOICE_CANCELLED, REPAID];

#[derive(Default, Deserialize)]
#[serde(default)]
struct Refunds {
    method: Option<IssueMethod>,
    refunds: Vec<ListedRefund>,
}

#[derive(Deserialize)]
struct ListedRefund {
    id: RefundId,
    status: RefundState,
    #[serde(default)]
    unpaid: bool,
}

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (EventType::RefundRequested | EventType::RefundUpdated, Body::Refund(refund)) = received.kind() else {
        return Ok(());
    };
    if refund.channel != RefundChannel::BoxOffice {
        return Ok(());
    }
    let order = found(mailer.api.get::<Refunds>(&format!("/api/services/orders/{}", refund.order_id)).await)?;
    let order = order.unwrap_or_default();
    let now = order.refunds.iter().find(|it| it.id == refund.id);
    let content = match refund.status {
        RefundState::Done if now.is_some_and(|it| it.unpaid) => invoice_cancelled,
        RefundState::Done => repaid,
        // A refund at the counter is owed and repaid in one step, and needs one email.
        _ if now.is_none_or(|it| it.status != RefundState::Owed) => return Ok(()),
        _ if order.method == Some(IssueMethod::Invoice) => invoice_due,
        _ => repayment_due,
    };
    let tickets: Vec<TicketId> = refund.tickets.iter().map(|ticket| ticket.id).collect();
    mailer.tell_buyer(refund.order_id, |order| content(about, refund, order.purchase_of(&tickets))).await
}

fn validity(refund: &Refund) -> &'static str {
    match refund.reason {
        RefundReason::Amount => "This refund does not affect your tickets.",
        _ => "These tickets are no longer valid.",
    }
}

fn repayment_due(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    due(
        about,
        refund,
        purchase,
        format!("You bought these tickets at the box office, so the organiser repays your {amount}."),
    )
}

fn invoice_due(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    due(
        about,
        refund,
        purchase,
        format!("You got these tickets on invoice. The organiser repays {amount} if it was paid."),
    )
}

fn due(about: About<'_>, refund: &Refund, purchase: Purchase, promise: String) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    EmailContent::new(REPAYMENT_DUE, about, format!("Your refund: {}", purchase.event), BUYER)
        .says(promise)
        .says("Please contact them, and name your order number.")
        .says(validity(refund))
        .about_order(about, "Show the order", purchase)
        .line("Refund", amount)
}

fn repaid(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    EmailContent::new(REPAID, about, format!("Refunded: {}", purchase.event), BUYER)
        .says(format!("The box office has recorded that it has repaid you {amount}."))
        .says(validity(refund))
        .about_money(about, "Show the order", purchase)
        .line("Refund", amount)
}

fn invoice_cancelled(about: About<'_>, refund: &Refund, purchase: Purchase) -> EmailContent {
    let amount = money(refund.amount, refund.currency);
    EmailContent::new(INVOICE_CANCELLED, about, format!("Invoice cancelled: {}", purchase.event), BUYER)
        .says(format!("The organiser has cancelled your unpaid invoice, so you do not have to pay {amount}."))
        .says("These tickets are no longer valid.")
        .about_money(about, "Show the order", purchase)
}
