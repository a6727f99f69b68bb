//! An order's page: the lock with its countdown, the state of its payment, and the bought tickets.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_api::app::card_form::CardForm;
use holdfast_events::wire::types::{CancelReason, OrderStatus, PaymentStatus, RefundStatus};
use holdfast_language::t;
use holdfast_ledger::entities::PaymentMethod;
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_model::bank_transfers::{BankObstacleName, BankOfferView, PaymentRequestView};
use holdfast_model::bookings::ReceiptView;
use holdfast_model::listings::RemarksView;
use holdfast_model::orders::lines::Counted;
use holdfast_model::questions::KindName;
use holdfast_model::seasons::RenewalView;
use holdfast_model::whole_order::{OrderEmail, WholeOrder};
use holdfast_printing::receipt::Receipt;
use http::{StatusCode, Uri};
use serde::Deserialize;
use serde_json::json;

use super::bank_transfer::{self, obstacle_text};
use super::changed_lines::{self, ChangedLine};
use super::checkout::Checkout;
use super::placing::IN_THE_WAY;
use super::questions::{self, Field};
use super::test_cards::{TestCard, test_cards};
use crate::client::api::{encoded, read_or_stale};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::held::Held;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Change, Order, Payment, Unchanged, event_page};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

/// The query that makes the order's page redirect to the bank's.
pub const TO_BANK: &str = "to=bank";
/// The seconds after which a page looks again at an attempt that has outlived its order.
const OPEN_ATTEMPT_S: u64 = 5;

#[derive(Template)]
#[template(path = "order.html")]
pub(super) struct OrderPage {
    chrome: Chrome,
    pub(super) order: Order,
    payment: Option<Payment>,
    /// The payments whose money has bought nothing, and goes back.
    late_payments: Vec<Payment>,
    /// A bank is processing a payment that a restore has lost.
    awaits_lost_payment: bool,
    /// If the order has ended and may be charged: whether money may still come, or has only to go back.
    is_payment_open: bool,
    /// The total in the units that the provider's card form expects.
    card_amount: u64,
    /// The ways in which it can be paid, by their names in the API.
    methods: Vec<String>,
    questions: Vec<Field>,
    includes_tax: bool,
    /// An expired order of the buyer, which its open payment may still complete.
    pending_order_id: Option<OrderId>,
    bought: Vec<Held>,
    renewals: Vec<RenewalView>,
    history: Vec<Change>,
    receipts: Vec<Receipt>,
    form_state: FormState,
    alert: String,
    notice: &'static str,
    /// The buyer has tried to place another order, which this one prevents.
    is_in_the_way: bool,
    takes_payments: bool,
    /// What a request for a bank transfer would get. `None` if the organiser offers none.
    bank_offer: Option<BankOfferView>,
    pub(super) has_chosen_transfer: bool,
    /// Present while the order waits for a bank transfer.
    payment_request: Option<Receipt>,
    cards: Vec<TestCard>,
    /// The provider's own form in their place.
    card_form: Option<CardForm>,
    key: String,
    /// The number of seconds after which browsers without our script reload the page.
    refresh_s: Option<u64>,
    /// Whether the page redirects to the bank's, even in browsers without our script.
    leads_on: bool,
    /// The buyer has just confirmed this payment at their bank, and the result is pending.
    has_answered: bool,
    /// The rule for refunds, in words.
    refund_rule: String,
    email: OrderEmail,
    checkout: Checkout,
}

/// A ticket in the rejection `ticket_changed`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ChangedTicket<T> {
    ticket_id: TicketId,
    before: T,
    after: T,
}

impl OrderPage {
    /// Shows a rejected form as it was sent, below an alert unless that is empty.
    pub(super) fn reject(&mut self, form_state: FormState, alert: String) {
        (self.form_state, self.alert) = (form_state, alert);
    }

    /// Marks the changed tickets that a rejection has reported. The order no longer has them.
    pub(super) fn mark_changes(&mut self, error: &PageError) {
        for changed in error.member_as::<Vec<ChangedTicket<Unchanged>>>("changes").unwrap_or_default() {
            if let Some(line) = self.order.tickets.iter_mut().find(|line| line.id == changed.ticket_id) {
                line.was = Some(changed.before);
            }
        }
        let remarks = error.member_as::<Vec<ChangedTicket<RemarksView<'static>>>>("changes").unwrap_or_default();
        for changed in remarks.into_iter().filter(|changed| changed.before != changed.after) {
            if let Some(line) = self.order.tickets.iter_mut().find(|line| line.id == changed.ticket_id) {
                line.remarks_were = Some(changed.before);
            }
        }
    }

    fn changed_lines(&self) -> Vec<ChangedLine> {
        changed_lines::distinct(&self.order)
    }

    /// Returns whether the checkout shows the bank transfer in place of the cards.
    fn shows_transfer(&self) -> bool {
        self.bank_offer.is_some() && (self.has_chosen_transfer || !self.takes_payments)
    }

    pub(super) fn bank_obstacle(&self) -> Option<BankObstacleName> {
        self.bank_offer?.reason
    }

    /// Returns the time by which the buyer would have to transfer.
    fn offered_pay_by(&self) -> String {
        self.bank_offer.and_then(|offer| offer.pay_by).map(|time| self.order.at_venue(&time).text).unwrap_or_default()
    }

    /// Returns the form that changes the buyer's name, with the saved one.
    pub(super) fn saved_name(&self) -> FormState {
        FormState::of(&[("name", self.order.name.as_deref().unwrap_or_default())])
    }

    fn asks_buyer_name(&self) -> bool {
        self.questions.iter().any(|question| question.asked.is_buyer_name)
    }

    /// Returns the provider's card form, if the page shows it.
    fn shown_card_form(&self) -> Option<&CardForm> {
        self.card_form.as_ref().filter(|_| self.order.is_payable() && !self.shows_transfer())
    }

    pub(super) fn reject_code(&mut self, problem: String) {
        self.checkout.code_problem = problem;
    }

    fn delivery_notes(&self) -> std::collections::BTreeSet<&'static str> {
        self.order.tickets.iter().filter_map(|line| line.seat.delivery_note()).collect()
    }

    /// Returns the reason for the last decline.
    pub(super) fn decline(&self) -> &'static str {
        let declined = self.payment.as_ref().filter(|payment| payment.status == PaymentStatus::Declined);
        declined.map_or("", Payment::reason)
    }

    /// Returns why no card can pay this price; empty if there is no such reason. The payment waits until the order
    /// ends.
    fn price_fault(&self) -> &'static str {
        let waits = self.payment.as_ref().filter(|payment| payment.status == PaymentStatus::Requested);
        waits.filter(|payment| payment.failure.is_some()).map_or("", Payment::reason)
    }

    /// Returns how many more cards the buyer may try, after a decline.
    fn attempts_left(&self) -> u32 {
        self.payment.as_ref().and_then(|payment| payment.attempts_left).unwrap_or_default()
    }

    /// Returns the URL at which the buyer confirms the payment.
    fn bank_page(&self) -> Option<&str> {
        let action = self.payment.as_ref()?.next_action.as_ref().filter(|_| !self.has_answered);
        action.map(|action| &*action.url)
    }

    /// Returns whether the buyer may have chosen a method that takes their money before the order is complete.
    fn may_take_at_once(&self) -> bool {
        self.methods.iter().filter_map(|name| PaymentMethod::named(name)).any(|method| !method.can_hold())
    }

    /// Returns whether a bank may have debited the buyer, although the last attempt has ended without money.
    fn may_be_debited(&self) -> bool {
        let has_failed = self.has_payment(PaymentStatus::Voided) || self.has_payment(PaymentStatus::Declined);
        has_failed && !self.payment.as_ref().is_some_and(Payment::is_late) && self.may_take_at_once()
    }

    /// Returns whether the buyer of an ended lock may have transferred money, because a restore can lose their request.
    fn may_have_transferred(&self) -> bool {
        let order = &self.order;
        self.checkout.offers_transfers && order.bank_transfer.is_none() && order.is_over() && !order.is_free()
    }

    fn is_cancelling(&self) -> bool {
        self.payment.as_ref().is_some_and(|payment| payment.cancelling)
    }

    /// Returns the payment that the buyer can give up, to pay in another way.
    fn waiting_payment(&self) -> Option<&Payment> {
        let payment = self.payment.as_ref()?;
        (payment.status == PaymentStatus::Requested && !payment.cancelling).then_some(payment)
    }

    /// Returns whether the order asks more than the buyer's name, which has a form of its own.
    fn has_questions(&self) -> bool {
        self.questions.iter().any(|question| !question.asked.is_buyer_name)
    }

    /// Returns the seconds until the pending authorisation is treated as late.
    fn bank_has_s(&self) -> u64 {
        self.order.bank_has_s(self.payment.as_ref())
    }

    /// Returns whether a ticket is not sent, and its seller is banned or erased.
    fn is_stranded(&self) -> bool {
        self.order.tickets.iter().any(|line| line.seller_gone)
    }

    fn counted(&self) -> Counted {
        Counted::of(self.bought.iter().map(|ticket| &ticket.seat))
    }

    fn has_only_add_ons(&self) -> bool {
        self.bought.iter().all(|ticket| ticket.seat.admits.is_add_on())
    }

    /// Returns whether the buyer has a code for one of the order's tickets.
    fn has_code(&self) -> bool {
        self.bought.iter().any(|ticket| ticket.qr.is_some())
    }

    /// Returns the notice that the show, date or seat of a paid ticket has changed since the sale. A move has its own.
    fn change_notice(&self) -> Option<&'static str> {
        let is_sent = self.order.changed_ticket_is_sent()?;
        Some(if is_sent { t!("order-sent-ticket-changed") } else { t!("order-date-venue-or-seat") })
    }

    /// Returns whether a calendar can have the order's event.
    fn has_date(&self) -> bool {
        self.order.tickets.iter().any(|line| line.seat.starts_at.is_some())
    }

    /// Returns the page on which the buyer looks for as many tickets again, if all were for one event.
    fn event_page(&self) -> Option<String> {
        if let Some(season) = &self.order.season {
            return Some(format!("/seasons/{}", season.id));
        }
        let mut events = self.order.tickets.iter().map(|line| event_page(&line.seat));
        let first = events.next()??;
        let is_many = self.order.tickets.len() > 1 || self.order.tickets[0].seat.show_id.is_some();
        let is_one = is_many && events.all(|other| other.as_ref() == Some(&first));
        is_one.then(|| format!("{first}?tickets={}", self.order.tickets.len()))
    }

    /// Returns the buyer's unpaid order for the same show, if they have cancelled this one. A code or a new choice does so.
    fn successor(&self) -> Option<&Order> {
        let show_of = |order: &Order| order.tickets.first()?.seat.show_id;
        let show = show_of(&self.order).filter(|_| self.order.reason == Some(CancelReason::Buyer))?;
        self.chrome
            .visit
            .reminders
            .unpaid
            .iter()
            .find(|other| other.id != self.order.id && show_of(other) == Some(show))
    }

    /// Returns the link by which the buyer asks for help with this order.
    fn help(&self) -> Option<String> {
        self.helper().help_with(&self.order.number())
    }

    /// Returns who helps with this order: its organiser, once they have confirmed an address, or else the shop.
    fn helper(&self) -> crate::ui::contacts::Contacts {
        let contact = self.checkout.profile.as_ref().and_then(|seller| seller.contact_email.as_deref());
        contact.map_or_else(|| self.chrome.contacts().clone(), crate::ui::contacts::Contacts::of_organiser)
    }

    /// Returns whether all money was refunded. The status of an order that was refunded before cluster version 2 does
    /// not show this, but its payment does.
    fn is_refunded(&self) -> bool {
        self.order.is_refunded() || (self.has_payment(PaymentStatus::Refunded) && self.order.refunds.is_empty())
    }

    /// Returns whether an order that cannot be paid any more has taken money, or may still take some. The ledger may not
    /// have ended it yet.
    fn may_be_charged(&self) -> bool {
        let has_money = self.awaits_lost_payment || !self.late_payments.is_empty();
        self.order.bank_transfer.is_none() && (self.order.may_be_charged || (self.order.is_open() && has_money))
    }

    fn has_payment(&self, status: PaymentStatus) -> bool {
        self.payment.as_ref().is_some_and(|payment| payment.status == status)
    }

    fn refund(&self) -> Option<RefundStatus> {
        // Refunds of single tickets have their own list.
        self.payment.as_ref()?.refund.filter(|_| self.order.refunds.is_empty() || self.order.is_refunded())
    }

    /// Returns whether a refund was requested, and the money has not arrived yet.
    fn awaits_refund(&self) -> bool {
        self.refund() == Some(RefundStatus::Pending) || self.order.is_all_refunding()
    }

    fn has_failed_refund(&self) -> bool {
        self.refund() == Some(RefundStatus::Failed)
    }

    fn has_failed_late_refund(&self) -> bool {
        self.late_payments.iter().any(|payment| payment.refund == Some(RefundStatus::Failed))
    }

    /// Returns whether the authorisation was cancelled after the order completed and before the capture.
    fn has_lapsed(&self) -> bool {
        self.order.is_declined() && self.has_payment(PaymentStatus::Voided)
    }
}

/// The parameter that Stripe adds to the URL when the buyer returns from their bank.
#[derive(Deserialize)]
struct FromBank {
    payment_intent: String,
}

/// `GET /orders/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let query = uri.query().unwrap_or_default();
    let asked = query.split('&').find(|pair| *pair != bank_transfer::CHOSEN).unwrap_or_default();
    let notice = match asked {
        "done=extended" => t!("order-you-have-more-time"),
        "done=cancelled" => t!("order-tickets-released-nothing-charged"),
        "done=address" => t!("order-address-corrected-tickets-on"),
        "done=link" => t!("bank-link-sent"),
        "done=card" => t!("season-card-is-replaced"),
        "done=name" => t!("order-your-name-is-saved"),
        "done=next-price" => t!("order-not-enough-tickets-were"),
        "done=other-seats" => {
            t!("order-best-seats-changed-while")
        }
        _ => "",
    };
    let mut order = found(&visit, &id, notice).await?;
    if asked == "done=cancelled" && (order.may_be_charged() || order.order.bank_transfer.is_some()) {
        order.notice = "";
    }
    order.has_chosen_transfer = query.split('&').any(|pair| pair == bank_transfer::CHOSEN);
    order.leads_on = asked == TO_BANK;
    order.is_in_the_way = asked == IN_THE_WAY;
    // The URL stays for the next attempt, whose bank has not been asked yet.
    let intent = order.payment.as_ref().and_then(|payment| payment.intent_id.as_deref());
    order.has_answered = Query::<FromBank>::try_from_uri(&uri).is_ok_and(|from| intent == Some(&from.payment_intent));
    shown(StatusCode::OK, &order)
}

/// Returns the order's page. If it has the provider's card form, its policy allows the form's files.
pub(super) fn shown(status: StatusCode, order: &OrderPage) -> Result<Response, PageError> {
    let mut response = page(status, order)?;
    if let Some(card_form) = order.shown_card_form() {
        response.extensions_mut().insert(card_form.policy());
    }
    Ok(response)
}

pub(super) async fn found(visit: &Visit, id: &str, notice: &'static str) -> Result<OrderPage, PageError> {
    visit.buyer()?;
    let whole = read_or_stale(&visit.api, &format!("/api/orders/{}/whole", encoded(id)), &[]).await;
    let WholeOrder {
        order,
        show,
        payment,
        late_payments,
        awaits_lost_payment,
        tickets: bought,
        mut history,
        receipts,
        email,
        payment_methods,
        card_amount,
        answers,
        pending_order_id,
        includes_tax,
        bank_offer,
        payment_request,
        renewals,
    } = whole?.json()?;
    if (order.undone_names().is_some() || order.is_voided()) && order.money_refunds().is_empty() {
        history.retain(|change| change.event != EventType::OrderRefunded.name());
    }
    let is_open =
        |it: &Payment| !it.is_late() && matches!(it.status, PaymentStatus::Requested | PaymentStatus::Authorized);
    let is_payment_open = awaits_lost_payment || late_payments.is_empty() || payment.as_ref().is_some_and(is_open);
    let refresh_s = match order.status {
        _ if order.bank_transfer.is_some() => None,
        OrderStatus::Created if order.expires_in_seconds > 0 => Some(order.expires_in_seconds + 1),
        OrderStatus::AwaitingPayment => Some(2),
        _ if order.may_be_charged && is_payment_open => Some(OPEN_ATTEMPT_S),
        OrderStatus::Created | OrderStatus::Complete | OrderStatus::Cancelled | OrderStatus::Refunded => None,
    };
    let (checkout, refund_rule) = Checkout::of(visit, &order, show);
    let takes_payments = visit.takes_cards();
    let payment_request = payment_request.as_ref().filter(|_| order.awaits_transfer()).map(PaymentRequestView::printed);
    let card_form = visit.card_form.clone().filter(|_| takes_payments && !order.is_free());
    let name = order.name.as_deref().unwrap_or_default();
    let form_state = FormState::of(&[("token", test_cards()[0].token), ("email", &email.email), ("name", name)]);
    Ok(OrderPage {
        methods: payment_methods,
        questions: questions::fields(answers),
        includes_tax,
        pending_order_id,
        is_in_the_way: false,
        email,
        refund_rule,
        checkout,
        chrome: Chrome::new(visit, "orders").of_order(&bought),
        order,
        payment,
        late_payments,
        awaits_lost_payment,
        is_payment_open,
        card_amount,
        bought,
        renewals,
        history,
        // The page names each document, and shows none of its lines.
        receipts: receipts
            .into_iter()
            .map(|it| ReceiptView { lines: Vec::new(), ..it }.in_current_language())
            .collect(),
        form_state,
        alert: String::new(),
        notice,
        takes_payments,
        bank_offer: bank_offer.filter(|offer| offer.reason != Some(BankObstacleName::NotOffered)),
        has_chosen_transfer: false,
        payment_request,
        cards: test_cards(),
        card_form,
        key: fresh_key(),
        refresh_s,
        leads_on: false,
        has_answered: false,
    })
}

/// `POST /orders/{id}/address`: corrects the address of a guest's order, which sends its tickets again.
pub async fn correct_address(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let path = format!("/api/orders/{}/email", encoded(&id));
    let saved: OrderEmail = visit.api.get(&path).json().await?;
    let corrected = match saved.email.eq_ignore_ascii_case(form.get("email")) {
        true => Err(PageError::field("email", "invalid", t!("order-address-change-first"))),
        false => visit.api.put(path, json!({ "email": form.get("email") })).send().await,
    };
    match corrected {
        Err(error) if error.is_correctable() && error.code() == "invalid" => {
            let mut order = found(&visit, &id, "").await?;
            order.form_state = form.refused(&error);
            shown(error.status, &order)
        }
        corrected => settled(&visit, &id, corrected.map(|_| "address")).await,
    }
}

/// `POST /orders/{id}/extend`
pub async fn extend(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let path = format!("/api/orders/{}/extend", encoded(&id));
    let done = visit.api.post(path, json!({})).once(form.get("key")).send().await;
    let choice = if form.get("pay").is_empty() { String::new() } else { format!("&{}", bank_transfer::CHOSEN) };
    let extended = format!("extended{choice}");
    settled(&visit, &id, done.map(|_| extended.as_str())).await
}

/// `POST /orders/{id}/cancel`
pub async fn cancel(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let done = visit.api.delete(format!("/api/orders/{}", encoded(&id))).send().await;
    settled(&visit, &id, done.map(|_| "cancelled")).await
}

/// `POST /orders/{id}/refund-request`: requests a refund.
pub async fn ask_refund(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    match super::refund_form::ask(&visit, &id, &form).await {
        // The page shows the state of the request.
        Ok(()) => Ok(go(&format!("/orders/{}", encoded(&id)))),
        Err(error) if error.is_correctable() => {
            let mut order = found(&visit, &id, "").await?;
            order.form_state = form.refused(&error);
            // An error about the reason is shown next to that field.
            if order.form_state.error("reason").is_empty() {
                order.alert = refusal_message(&error);
            }
            shown(error.status, &order)
        }
        Err(error) => Err(error),
    }
}

pub async fn settled(visit: &Visit, id: &str, done: Result<&str, PageError>) -> Result<Response, PageError> {
    match done {
        Ok(done) => Ok(go(&format!("/orders/{}?done={done}", encoded(id)))),
        Err(error) if error.is_correctable() => {
            let mut order = found(visit, id, "").await?;
            order.alert = refusal_message(&error);
            shown(error.status, &order)
        }
        Err(error) => Err(error),
    }
}
