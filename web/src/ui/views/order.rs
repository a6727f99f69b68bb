//! Orders and payments, as the API returns them.

use holdfast_events::wire::refunds::{IssueMethod, RefundState};
use holdfast_events::wire::types::{CancelReason, OrderStatus, RefundStatus};
use holdfast_language::t;
use holdfast_model::labels::{in_one_line, seats_label};
use holdfast_model::orders::{LineView, OrderView};
use holdfast_model::payments::PaymentView;
use holdfast_model::refunds::RefundRequestView;
use holdfast_model::seen_ticket::SeenTicket;
use holdfast_model::times::VenueTime;

use super::{BankTransferExt, Counted, Seat, order_number, when_of};
use crate::ui::money::{self, Amount, AmountExt};
use crate::ui::when;
use crate::ui::when::MomentExt;
use std::collections::BTreeMap;

/// The usual maximum duration of an authorisation, in seconds.
const AUTHORISATION_USUAL_S: u64 = 30;

/// One ticket of an order, as it was locked.
pub type Line = LineView<'static>;

/// A ticket before a change.
pub type Unchanged = SeenTicket<'static>;

pub trait LineExt {
    /// Returns event and venue in one line, without the words of the title.
    fn event(&self) -> String;
    /// Returns what tells it apart from other tickets of its event: its own name, the seat and its kind.
    fn short_name(&self) -> String;
    /// `Discount: Speakers`. Empty without one.
    fn discount_label(&self) -> String;
    /// Returns what its title adds to the event's name and the seat, such as `Reduced`.
    fn kind(&self) -> String;
    /// Returns its title, without a category that only repeats the seat.
    fn name(&self) -> String;
    /// Says that its buyer has passed it on, or is reselling it.
    fn passed_on(&self) -> Option<&'static str>;
}

impl LineExt for Line {
    fn event(&self) -> String {
        self.seat.event_beside(&self.title)
    }

    fn short_name(&self) -> String {
        in_one_line(&[self.holder_name.as_deref().unwrap_or_default().into(), self.seat.place(), self.kind()])
    }

    fn discount_label(&self) -> String {
        self.discount.as_ref().map(|name| t!("discount-name", name)).unwrap_or_default()
    }

    fn kind(&self) -> String {
        self.seat.kind_in(&self.title, &self.category)
    }

    fn name(&self) -> String {
        self.seat.name_in(&self.title, &self.category)
    }

    fn passed_on(&self) -> Option<&'static str> {
        Some(match self.custody.as_deref()? {
            "transferred" => t!("order-ticket-transferred"),
            "listed" => t!("order-ticket-listed"),
            _ => t!("order-ticket-resold"),
        })
    }
}

/// Names tickets of one row and kind: `Stalls, row E, seats 9–10 · Reduced`.
pub fn row_label(lines: &[Line]) -> String {
    let Some(first) = lines.first() else { return String::new() };
    let labels: Vec<&str> = lines.iter().filter_map(|line| line.seat.seat.as_deref()).collect();
    let [section, row] = [&first.seat.section, &first.seat.row].map(|name| name.as_deref().unwrap_or_default());
    in_one_line(&[seats_label(section, row, &labels), first.kind()])
}

/// The buyer's refund request.
pub type RefundRequest = RefundRequestView<'static>;

pub trait RefundRequestExt {
    fn is_open(&self) -> bool;
    fn is_refused(&self) -> bool;
}

impl RefundRequestExt for RefundRequest {
    fn is_open(&self) -> bool {
        self.answer.is_none()
    }

    fn is_refused(&self) -> bool {
        self.answer.as_deref() == Some("refused")
    }
}

/// An order.
pub type Order = OrderView<'static>;

pub trait OrderExt {
    /// Returns the short number, for the telephone.
    fn number(&self) -> String;
    fn total(&self) -> String;
    /// Returns whether its total is 0, so that it has no payment.
    fn is_free(&self) -> bool;
    /// Returns the refunded sum, if there is one. The undoing of an import or of a confirmation is no refund.
    fn refunded(&self) -> Option<String>;
    /// Returns the buyer's refund request, if it is undecided.
    fn open_request(&self) -> Option<&RefundRequest>;
    /// Returns the buyer's refund request, if it was refused.
    fn refused_request(&self) -> Option<&RefundRequest>;
    /// Returns the state of the buyer's refund request, for lists. `None` if the order's own state is enough.
    fn request_label(&self) -> Option<&'static str>;
    /// Returns the part of the total that was not refunded.
    fn left(&self) -> String;
    fn currency_lower(&self) -> String;
    fn line_price(&self, line: &Line) -> String;
    /// `2 tickets · 1 add-on`
    fn counted(&self) -> String;
    /// `Hamlet · 2 tickets`, or the title of the only ticket.
    fn title(&self) -> String;
    /// Returns the seat of the first of several tickets that are all for one event. Pages name that event once.
    fn shared_event(&self) -> Option<&Seat>;
    /// Returns the start of its first ticket's show, or the days that its tickets for that show name.
    fn when(&self) -> Option<VenueTime>;
    /// Returns whether each ticket is for a seat.
    fn has_seats(&self) -> bool;
    /// Returns the places of all tickets, with the seats of one row together.
    fn places(&self) -> String;
    /// Returns each date with its tickets, if an exchange has given it several dates of a production.
    fn dates(&self) -> Vec<String>;
    /// Returns whether its tickets are locked, and no payment is in progress.
    fn is_open(&self) -> bool;
    /// Returns whether an authorisation is pending.
    fn is_with_bank(&self) -> bool;
    /// Returns whether the order is paid, and its tickets are the buyer's.
    fn is_complete(&self) -> bool;
    fn is_refunded(&self) -> bool;
    /// Returns whether the shows of all its tickets are cancelled.
    fn is_for_cancelled_shows(&self) -> bool;
    /// Returns whether a declined payment ended it.
    fn is_declined(&self) -> bool;
    /// Returns whether the lock is live, and its buyer is still at the checkout.
    fn is_payable(&self) -> bool;
    /// Returns whether the lock has expired, even if the ledger has not reclaimed it yet.
    fn is_over(&self) -> bool;
    /// Returns the seconds until a pending authorisation is treated as late.
    fn bank_has_s(&self, payment: Option<&Payment>) -> u64;
    fn countdown(&self) -> String;
    /// Returns the state in words, as its buyer reads it.
    fn state(&self) -> &'static str;
    /// Returns the state in words, as an operator reads it.
    fn state_at_desk(&self) -> &'static str;
    /// Returns the style class for the colour of the state.
    fn tone(&self) -> &'static str;
    /// Returns the style class for the colour of [`OrderExt::state_at_desk`].
    fn tone_at_desk(&self) -> &'static str;
}

impl OrderExt for Order {
    fn number(&self) -> String {
        order_number(&self.id.to_string())
    }

    fn total(&self) -> String {
        self.total.shown(self.currency.code())
    }

    fn is_free(&self) -> bool {
        self.total.minor(self.currency) == Some(0)
    }

    fn refunded(&self) -> Option<String> {
        let undone = self.refunds.iter().filter(|refund| refund.undoes_import || refund.unpaid && self.is_voided());
        let undone = undone.map(|refund| refund.amount_minor);
        let minor = self.refunded.as_ref()?.minor(self.currency)?.saturating_sub(undone.sum());
        (minor > 0).then(|| money::of_minor(minor, self.currency.code()))
    }

    fn open_request(&self) -> Option<&RefundRequest> {
        self.refund_request.as_ref().filter(|request| request.is_open())
    }

    fn refused_request(&self) -> Option<&RefundRequest> {
        self.refund_request.as_ref().filter(|request| request.is_refused())
    }

    fn request_label(&self) -> Option<&'static str> {
        let request = self.refund_request.as_ref().filter(|_| self.is_complete())?;
        match request.answer.as_deref() {
            None => Some(t!("order-refund-asked-for")),
            Some("granted") => Some(t!("refund-granted")),
            Some(_) => None,
        }
    }

    fn left(&self) -> String {
        let minor = |amount: &Amount| amount.minor(self.currency).unwrap_or_default();
        money::of_minor(
            minor(&self.total).saturating_sub(self.refunded.as_ref().map_or(0, minor)),
            self.currency.code(),
        )
    }

    fn currency_lower(&self) -> String {
        self.currency.code().to_ascii_lowercase()
    }

    fn line_price(&self, line: &Line) -> String {
        line.price.shown(self.currency.code())
    }

    fn counted(&self) -> String {
        Counted::of(self.tickets.iter().map(|line| &line.seat)).label()
    }

    fn title(&self) -> String {
        let [first, rest @ ..] = self.tickets.as_slice() else { return t!("order").into() };
        let count = self.tickets.len();
        match self.shared_event().and_then(|seat| seat.event_name.as_ref()) {
            _ if rest.is_empty() => first.name(),
            Some(event) => in_one_line(&[event.to_string(), self.counted()]),
            None if rest.iter().all(|line| line.title == first.title) => {
                t!("order-event-count-tickets", event = first.title, count)
            }
            None => t!("order-title-and-count-more", title = first.title, count = rest.len()),
        }
    }

    fn shared_event(&self) -> Option<&Seat> {
        let [first, rest @ ..] = self.tickets.as_slice() else { return None };
        let first = &first.seat;
        let is_alike = |Line { seat, .. }: &Line| {
            (&seat.event_name, &seat.venue, &seat.starts_at) == (&first.event_name, &first.venue, &first.starts_at)
        };
        (first.event_name.is_some() && !rest.is_empty() && rest.iter().all(is_alike)).then_some(first)
    }

    fn when(&self) -> Option<VenueTime> {
        let show = self.tickets.first()?.seat.show_id;
        when_of(&Vec::from_iter(self.tickets.iter().map(|line| &line.seat).filter(|seat| seat.show_id == show)))
    }

    fn has_seats(&self) -> bool {
        self.tickets.iter().all(|line| line.seat.seat.is_some())
    }

    fn places(&self) -> String {
        let row = |line: &Line| (line.seat.section.clone(), line.seat.row.clone(), line.kind());
        self.tickets.chunk_by(|one, other| row(one) == row(other)).map(row_label).collect::<Vec<_>>().join("; ")
    }

    fn dates(&self) -> Vec<String> {
        let mut dates = BTreeMap::<_, Vec<&Line>>::new();
        for line in self.tickets.iter().filter(|line| line.category.category_name.is_some()) {
            dates.entry(line.seat.starts_at.and_then(|at| at.ms())).or_default().push(line);
        }
        let label = |lines: &Vec<&Line>| {
            let starts = lines[0].seat.starts().map(|starts| starts.local).unwrap_or_default();
            let names: Vec<String> = lines.iter().map(|line| line.short_name()).collect();
            in_one_line(&[starts, names.join("; ")])
        };
        if dates.len() > 1 { dates.values().map(label).collect() } else { Vec::new() }
    }

    fn is_open(&self) -> bool {
        self.status == OrderStatus::Created
    }

    fn is_with_bank(&self) -> bool {
        self.status == OrderStatus::AwaitingPayment
    }

    fn is_complete(&self) -> bool {
        self.status == OrderStatus::Complete && !self.charged_back
    }

    fn is_refunded(&self) -> bool {
        self.status == OrderStatus::Refunded || self.charged_back
    }

    fn is_for_cancelled_shows(&self) -> bool {
        self.tickets.iter().all(|line| line.show_cancelled)
    }

    fn is_declined(&self) -> bool {
        self.reason == Some(CancelReason::PaymentFailed)
    }

    fn is_payable(&self) -> bool {
        self.is_open() && self.expires_in_seconds > 0 && self.bank_transfer.is_none()
    }

    fn is_over(&self) -> bool {
        self.is_open() && self.expires_in_seconds == 0 || self.reason == Some(CancelReason::Expired)
    }

    fn bank_has_s(&self, payment: Option<&Payment>) -> u64 {
        // Buyers take their time over a 3-D Secure challenge.
        let Some(payment) = payment.filter(|payment| payment.next_action.is_none()) else {
            return AUTHORISATION_USUAL_S;
        };
        let times = self.server_time.ms().zip(payment.created_at.ms());
        let age_ms = times.map_or(0, |(now_ms, asked_ms)| now_ms.saturating_sub(asked_ms));
        AUTHORISATION_USUAL_S.saturating_sub(age_ms / 1_000)
    }

    fn countdown(&self) -> String {
        when::countdown(self.expires_in_seconds)
    }

    fn state(&self) -> &'static str {
        match self.status {
            _ if self.charged_back => t!("order-refunded-by-the-bank"),
            _ if self.is_voided() => t!("ended"),
            _ if self.awaits_transfer() => t!("bank-waiting"),
            _ if self.refunds.iter().any(|refund| refund.unpaid) => t!("not-paid"),
            OrderStatus::Refunded if self.refunds.iter().any(|refund| refund.undoes_import) => t!("ended"),
            OrderStatus::Refunded
                if self.refunded.is_none() && self.refunds.iter().any(|it| it.withdrawn.is_some()) =>
            {
                t!("ended")
            }
            OrderStatus::Complete if self.awaits_capture => t!("order-payment-not-collected-yet"),
            OrderStatus::Created if self.expires_in_seconds == 0 => t!("ran-out"),
            OrderStatus::Created => t!("order-waiting-for-payment"),
            OrderStatus::AwaitingPayment => t!("order-waiting-for-the-bank"),
            OrderStatus::Complete if self.refunded().is_some() => t!("partly-refunded"),
            OrderStatus::Complete if self.is_free() => t!("confirmed"),
            OrderStatus::Complete if self.method == Some(IssueMethod::Invoice) => t!("on-invoice"),
            OrderStatus::Complete => t!("paid"),
            OrderStatus::Refunded => t!("refunded"),
            OrderStatus::Cancelled => match self.reason {
                Some(CancelReason::Buyer) => t!("order-cancelled-by-you"),
                Some(CancelReason::Expired) => t!("ran-out"),
                Some(CancelReason::PaymentFailed) => t!("payment-declined"),
                Some(CancelReason::Withdrawn) if self.is_for_cancelled_shows() => t!("order-this-event-is-cancelled"),
                Some(CancelReason::Withdrawn) => t!("order-ticket-taken-off-sale"),
                Some(CancelReason::Operator) if self.bank_transfer.is_some() => t!("order-cancelled"),
                Some(CancelReason::Operator) => t!("order-released-by-an-operator"),
                Some(CancelReason::Banned) | None => t!("order-cancelled"),
            },
        }
    }

    fn state_at_desk(&self) -> &'static str {
        match self.reason {
            _ if self.is_voided() => "Confirmation voided",
            _ if self.is_overdue() => "Overdue",
            _ if self.refunds.iter().any(|refund| refund.status == RefundState::Failed) => "Refund failed",
            Some(CancelReason::Operator) if self.bank_transfer.is_some() => "Released",
            Some(CancelReason::Buyer) if self.hold && self.bank_transfer.is_none() => "Released",
            Some(CancelReason::Buyer) => "Cancelled by the buyer",
            Some(CancelReason::Banned) => "Cancelled by a ban",
            _ => self.state(),
        }
    }

    fn tone_at_desk(&self) -> &'static str {
        if self.refunds.iter().any(|refund| refund.status == RefundState::Failed) { "bad" } else { self.tone() }
    }

    fn tone(&self) -> &'static str {
        match self.status {
            OrderStatus::Complete if self.charged_back => "off",
            OrderStatus::Complete if self.awaits_capture => "wait",
            OrderStatus::Complete => "good",
            OrderStatus::Created | OrderStatus::AwaitingPayment if !self.is_over() => "wait",
            OrderStatus::Created | OrderStatus::AwaitingPayment | OrderStatus::Cancelled | OrderStatus::Refunded => {
                "off"
            }
        }
    }
}

/// A payment.
pub type Payment = PaymentView<'static>;

pub trait PaymentExt {
    /// Returns the reason for a decline, as text for the buyer.
    fn reason(&self) -> &'static str;
    /// Returns whether its money came when the order could no longer be completed.
    fn is_late(&self) -> bool;
    /// Returns the state of the refund of such money, as text for the buyer.
    fn late_refund(&self) -> String;
}

impl PaymentExt for Payment {
    fn reason(&self) -> &'static str {
        decline_message(self.failure.as_deref().unwrap_or_default())
    }

    fn is_late(&self) -> bool {
        self.failure.as_deref() == Some("arrived_late")
    }

    fn late_refund(&self) -> String {
        let amount = self.amount.shown(self.currency.code());
        match self.refund {
            Some(RefundStatus::Failed) => {
                format!("{} {}", t!("email-tried-give-money-back"), t!("email-late-refund-contact"))
            }
            Some(RefundStatus::Pending) => t!("order-late-refund-pending", amount),
            _ => t!("order-went-back-card-paid", amount),
        }
    }
}

/// Returns the text for a provider's decline code. Lost, stolen and fraudulent cards read like a generic decline, as
/// <https://docs.stripe.com/declines/codes> asks.
pub fn decline_message(code: &str) -> &'static str {
    match code {
        "amount_too_small" => t!("order-price-below-least-card"),
        "amount_too_large" => t!("order-price-above-most-card"),
        "invalid_charge_amount" => t!("order-no-card-can-charged"),
        "card_not_supported" | "currency_not_supported" => t!("order-card-cannot-used-purchase"),
        "insufficient_funds" => t!("order-account-not-enough-money"),
        "expired_card" => t!("order-the-card-has-expired"),
        "expired_payment_method" => t!("order-way-to-pay-has-expired"),
        "incorrect_postal_code" | "incorrect_zip" => t!("order-postal-code-wrong"),
        "incorrect_cvc" | "invalid_cvc" => t!("order-security-code-wrong"),
        "issuer_not_available" | "try_again_later" => t!("order-bank-could-not-reached"),
        "processing_error" => t!("order-bank-could-not-process"),
        "card_velocity_exceeded" => t!("order-card-used-too-often"),
        "authentication_required" => t!("order-bank-wants-ask-which"),
        "authentication_failed" | "authentication_failure" | "payment_intent_authentication_failure" => {
            t!("order-were-not-confirmed-as")
        }
        "payment_method_customer_decline" => t!("order-cancelled-at-bank"),
        "payment_intent_payment_attempt_failed" => t!("order-unfinished-at-bank"),
        _ => t!("order-bank-gave-no-reason"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ui::views::sample;
    use serde_json::json;

    #[test]
    fn refunds_change_the_state_and_the_rest() {
        let read = |status: &str, refunded: Option<f64>| -> Order {
            let time = "2026-11-02T16:25:07.123Z";
            let order = json!({
                "id": "o", "userId": "u", "status": status, "version": 3, "expiresAt": time, "createdAt": time, "tickets": [],
                "total": 1250, "currency": "USD", "refunded": refunded, "expiresInSeconds": 0, "extensionsLeft": 0,
            });
            sample::response(order)
        };
        for (status, refunded, state, left) in [
            ("complete", None, "Paid", "$1,250.00"),
            ("complete", Some(5.5), "Partly refunded", "$1,244.50"),
            ("refunded", Some(1250.0), "Refunded", "$0.00"),
        ] {
            let order = read(status, refunded);
            assert_eq!((order.state(), order.left().as_str()), (state, left), "{status}");
        }
        assert_eq!(read("complete", Some(5.5)).refunded().as_deref(), Some("$5.50"));
        for status in ["complete", "refunded"] {
            let order = Order { charged_back: true, ..read(status, None) };
            assert_eq!((order.state(), order.tone()), ("Refunded by the bank", "off"), "{status}");
            assert!(order.is_refunded() && !order.is_complete(), "{status}");
        }
    }

    #[test]
    fn a_bank_is_late_after_half_a_minute_unless_it_asks_the_buyer() {
        let order = json!({
            "id": "o", "userId": "u", "status": "awaiting:payment", "version": 1, "tickets": [], "total": 20,
            "currency": "USD", "expiresInSeconds": 600, "extensionsLeft": 0, "createdAt": "2026-11-02T16:20:00.000Z",
            "expiresAt": "2026-11-02T16:35:00.000Z", "serverTime": "2026-11-02T16:25:00.000Z",
        });
        let order: Order = sample::response(order);
        for (asked_at, action, left_s) in [
            ("2026-11-02T16:25:00.000Z", json!(null), 30),
            ("2026-11-02T16:24:31.000Z", json!(null), 1),
            ("2026-11-02T16:24:30.000Z", json!(null), 0),
            ("2026-11-02T16:21:00.000Z", json!(null), 0),
            ("2026-11-02T16:21:00.000Z", json!({"url": "https://bank.example/"}), 30),
        ] {
            let payment = json!({"status": "requested", "createdAt": asked_at, "nextAction": action});
            let payment: Payment = sample::response(payment);
            assert_eq!(order.bank_has_s(Some(&payment)), left_s, "{asked_at}");
        }
    }

    #[test]
    fn a_category_is_named_only_where_it_adds_something() {
        let read = |lines: &[(&str, &str)]| -> Order {
            let line = |(category, seat): &(&str, &str)| {
                json!({
                    "id": "00000000000000070000000a", "title": format!("Hamlet, {category}"), "price": 32,
                    "eventName": "Hamlet", "section": "Stalls", "row": "E", "seat": seat,
                })
            };
            let time = "2026-11-02T16:25:07.123Z";
            sample::response(json!({
                "id": "o", "userId": "u", "status": "complete", "version": 3, "expiresAt": time, "createdAt": time,
                "tickets": lines.iter().map(line).collect::<Vec<_>>(), "total": 32, "currency": "GBP",
                "expiresInSeconds": 0, "extensionsLeft": 0,
            }))
        };
        let party = read(&[("Stalls A-F", "9"), ("Stalls A-F", "10"), ("Stalls A-F (Reduced)", "11")]);
        assert_eq!(party.places(), "Stalls, row E, seats 9–10; Stalls, row E, seat 11 · Reduced");
        let titles =
            ["Stalls A-F", "Stalls (Reduced)", "Stalls Premium"].map(|category| read(&[(category, "9")]).title());
        assert_eq!(titles, ["Hamlet", "Hamlet, Reduced", "Hamlet, Stalls Premium"]);
    }

    #[test]
    fn failed_and_impossible_approvals_have_different_words() {
        assert!(decline_message("authentication_required").ends_with("Try another card."));
        assert!(decline_message("authentication_failed").contains("not confirmed"));
        assert_eq!(decline_message("of_tomorrow"), "The bank gave no reason.");
    }

    /// <https://docs.stripe.com/changelog/dahlia/2026-08-26/adds-payment-method-error-codes>
    #[test]
    fn codes_for_all_methods_have_a_reason() {
        for (code, words) in [
            ("authentication_failure", "not confirmed"),
            ("expired_payment_method", "has expired"),
            ("incorrect_postal_code", "postal code"),
            ("incorrect_zip", "postal code"),
        ] {
            assert!(decline_message(code).contains(words), "{code}");
        }
    }

    #[test]
    fn a_suspect_card_reads_like_a_generic_decline() {
        for code in ["lost_card", "stolen_card", "fraudulent", "merchant_blacklist"] {
            assert_eq!(decline_message(code), decline_message("generic_decline"), "{code}");
        }
    }
}
