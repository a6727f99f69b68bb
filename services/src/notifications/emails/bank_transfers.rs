//! Emails about a bank transfer: the payment request, its reminder, the order's end, and money that goes back.
//!
//! The shop cannot see whether a buyer has sent money, so none says that they have paid nothing. Each is written from the
//! order as it is then, and is skipped if a later change has made it untrue. None is limited, because a buyer needs a
//! confirmed address, and staff an operator's permission.

use holdfast_events::bank_reference::in_groups;
use holdfast_events::wire::bank_transfers::{BankStep, BankTransfer};
use holdfast_events::wire::news::NewsKind;
use holdfast_events::wire::refunds::Refund;
use holdfast_events::wire::types::{CancelReason, OrderStatus};
use holdfast_model::times::ms;

use super::prelude::*;
use crate::notifications::receipts;
use crate::notifications::shows::read_show;

const REQUESTED: Template = Template::unlimited("bank-requested");
const RESCHEDULED: Template = Template::unlimited("bank-rescheduled");
const OVERDUE: Template = Template::unlimited("bank-overdue");
const SALE_OVERDUE: Template = Template::unlimited("bank-sale-overdue");
const ENDED: Template = Template::unlimited("bank-ended");
const MONEY_RECORDED: Template = Template::unlimited("bank-money-recorded");
const REPAID: Template = Template::unlimited("bank-repaid");
const VOIDED: Template = Template::unlimited("bank-voided");
const ACCOUNT_CHANGED: Template = Template::unlimited("bank-account-changed");
pub(super) const TEMPLATES: &[Template] =
    &[REQUESTED, RESCHEDULED, OVERDUE, SALE_OVERDUE, ENDED, MONEY_RECORDED, REPAID, VOIDED, ACCOUNT_CHANGED];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (event_type, body) = match received.kind() {
        (EventType::UserNotified, Body::User(user))
            if user.news.is_some_and(|it| it.kind == NewsKind::BankAccountChanged) =>
        {
            return mailer.send(user.id, &account_changed(about)).await;
        }
        (event_type, Body::Order(body)) => (event_type, body),
        _ => return Ok(()),
    };
    let Some(transfer) = &body.bank_transfer else { return Ok(()) };
    let step = match (event_type, transfer.step) {
        (EventType::OrderUpdated, Some(step)) => Some(step),
        (EventType::OrderCancelled, _) => None,
        _ => return Ok(()),
    };
    let Some(order) = mailer.order(body.id).await? else { return Ok(()) };
    let locale = mailer.locale(&order.language).await?;
    let content = match step {
        Some(step @ (BankStep::MoneyRecorded | BankStep::Repaid)) => {
            locale.with(|| money_back(about, &order, step, transfer))
        }
        Some(step) => locale.scope(ask_to_pay(mailer, about, &order, step, transfer)).await?,
        None => locale.scope(ended(mailer, about, &order, body.reason)).await?,
    };
    let Some(content) = content else { return Ok(()) };
    let told = mailer.send(order.user_id, &content).await;
    match step {
        Some(BankStep::Overdue) => {
            told.and(mailer.tell_sellers_of(&order, |_, purchase| sale_overdue(about, transfer, purchase)).await)
        }
        _ => told,
    }
}

/// Returns an email with the payment request, unless the order no longer waits or the event's date to pay is outdated.
async fn ask_to_pay(
    mailer: &Mailer,
    about: About<'_>,
    order: &Order,
    step: BankStep,
    event: &BankTransfer,
) -> Result<Option<EmailContent>, HandlerError> {
    let Some(request) = receipts::payment_request(&mailer.api, order.id).await? else { return Ok(None) };
    let now = &request.bank_transfer;
    let purchase = order.purchase();
    let event_name = &purchase.event;
    let (template, subject, news) = match step {
        _ if ms(request.expires_at) <= mailer.api.now_s() * 1_000 => return Ok(None),
        BankStep::Requested => {
            (REQUESTED, t!("email-bank-request-event", event = event_name), t!("email-thank-order").into())
        }
        _ if ms(now.pay_by) != event.pay_by.ms => return Ok(None),
        BankStep::Rescheduled => {
            (RESCHEDULED, t!("email-bank-rescheduled-event", event = event_name), t!("email-bank-rescheduled").into())
        }
        _ => (
            OVERDUE,
            t!("email-bank-overdue-event", event = event_name),
            t!("bank-overdue", time = order.time_at_venue(request.expires_at)),
        ),
    };
    let content =
        EmailContent::new(template, about, subject, t!(BUYER)).about_order(about, t!("email-show-the-order"), purchase);
    let Some(account) = &now.account else { return Ok(Some(content.says(t!("bank-do-not-pay-now")))) };
    let content = content.says(news).says([t!("bank-please-transfer"), t!("email-bank-attached")].join(" "));
    let content = if step == BankStep::Overdue { content } else { content.says(t!("bank-tickets-follow")) };
    let content = content
        .says(t!("bank-guarantee"))
        .line(t!("bank-holder"), &account.holder)
        .line(t!("bank-iban"), in_groups(&account.iban));
    let content = account.note.iter().fold(content, |content, note| content.line(t!("note"), note));
    let content = content
        .line(t!("bank-reference"), in_groups(&now.reference))
        .line(t!("bank-pay-by"), order.time_at_venue(now.pay_by));
    Ok(Some(receipts::with_request(content, request)))
}

fn sale_overdue(about: About<'_>, transfer: &BankTransfer, purchase: Purchase) -> EmailContent {
    EmailContent::new(SALE_OVERDUE, about, format!("A bank transfer is overdue: {}", purchase.event), SELLER)
        .says("The date to pay for this order has passed, and you have not confirmed its money. The buyer is reminded.")
        .says("Look for the reference on your bank statement, or give the buyer more time. Otherwise the order ends within three days.")
        .lists(purchase)
        .line("Reference", in_groups(&transfer.reference))
        .leads("Show the bank transfer", format!("{}/sell/bank-transfers?q={}", about.site, transfer.reference))
}

/// Returns the email about the end of the lock, unless late money has bought the tickets since.
async fn ended(
    mailer: &Mailer,
    about: About<'_>,
    order: &Order,
    reason: Option<CancelReason>,
) -> Result<Option<EmailContent>, HandlerError> {
    if order.is_issued() {
        return Ok(None);
    }
    let show = match order.show() {
        Some(show) => read_show(&mailer.api, show).await?,
        None => None,
    };
    let (cause, advice) = match reason {
        _ if show.is_some_and(|show| show.is_cancelled()) => {
            (Some(t!("order-this-event-is-cancelled")), t!("bank-do-not-pay"))
        }
        Some(CancelReason::Expired) => (Some(t!("order-expired")), t!("bank-do-not-pay-late")),
        _ => (None, t!("bank-do-not-pay")),
    };
    let end = cause.map(holdfast_language::sentence).into_iter().chain([t!("bank-ended").into()]);
    let purchase = order.purchase();
    let content = EmailContent::new(ENDED, about, t!("email-bank-ended-event", event = purchase.event), t!(BUYER));
    let content = content.says(Vec::from_iter(end).join(" ")).says(advice);
    Ok(Some(content.about_order(about, t!("email-show-the-order"), purchase)))
}

/// Returns the email about money that has bought nothing, unless staff have changed its amount or confirmed the order.
fn money_back(about: About<'_>, order: &Order, step: BankStep, event: &BankTransfer) -> Option<EmailContent> {
    let now = order.bank_transfer.as_ref()?;
    let minor = |amount: Option<holdfast_events::wire::Price>| amount.and_then(|it| it.minor(order.currency));
    let (template, news) = match (step, now.repayment_due) {
        (BankStep::Repaid, _) => (REPAID, t!("bank-money-repaid", amount = money(now.repaid?, order.currency))),
        _ if order.status == OrderStatus::Complete || minor(now.repayment_due) != minor(event.repayment_due) => {
            return None;
        }
        (_, Some(due)) => {
            let news = t!("bank-money-due", amount = money(due, order.currency));
            (MONEY_RECORDED, format!("{news} {}", t!("email-bank-replaces-amount")))
        }
        (_, None) => (MONEY_RECORDED, t!("email-bank-money-corrected").into()),
    };
    let purchase = order.purchase();
    let content = EmailContent::new(template, about, t!("email-bank-money-event", event = purchase.event), t!(BUYER));
    Some(content.says(news).about_order(about, t!("email-show-the-order"), purchase))
}

/// Returns the email about a confirmation that staff have taken back, with its credit note.
pub(super) fn voided(about: About<'_>, _: &Refund, purchase: Purchase) -> EmailContent {
    EmailContent::new(VOIDED, about, t!("email-bank-ended-event", event = purchase.event), t!(BUYER))
        .says(t!("bank-voided"))
        .says(t!("bank-do-not-pay"))
        .about_money(about, t!("email-show-the-order"), purchase)
}

/// Completes a move or a message for the buyer of an order that waited for its bank transfer. Returns `None` if the order
/// has ended since.
pub(super) async fn with_deadline(
    mailer: &Mailer,
    content: EmailContent,
    id: OrderId,
) -> Result<Option<EmailContent>, HandlerError> {
    let Some(order) = mailer.order(id).await? else { return Ok(None) };
    Ok(match (order.status, &order.bank_transfer) {
        (OrderStatus::Cancelled | OrderStatus::Refunded, _) => None,
        (OrderStatus::Created, Some(transfer)) if transfer.account.is_some() => {
            Some(content.says(t!("email-bank-still-waits", time = order.time_at_venue(transfer.pay_by))))
        }
        (OrderStatus::Created, _) => Some(content.says(t!("bank-do-not-pay-now"))),
        _ => Some(content),
    })
}

fn account_changed(about: About<'_>) -> EmailContent {
    EmailContent::new(ACCOUNT_CHANGED, about, "Your bank account for transfers was changed".into(), SELLER)
        .says("The account to which your buyers transfer was set, changed or removed. Orders that wait for a transfer follow it.")
        .says("If that was not you, correct the account, change your password and tell the shop at once.")
        .leads("Show the bank account", format!("{}/sell/bank-account", about.site))
}
