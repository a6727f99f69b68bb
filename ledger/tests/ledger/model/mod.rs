//! A deliberately simple second ledger: maps and loops, without indexes, counters or encoding. It decides every command
//! of a walk independently, by the same rules, and must agree with the real one in every outcome.
//!
//! One difference is on purpose: the model ends all due locks before each entry. The ledger ends those that a command
//! can see, and sweeps the rest afterwards. If both agree, a sweep never changes a decision.
//!
//! The model leaves out requests that a walk never makes. They concern bulk creation, details, time zones, notes,
//! face values, merges, faults on our side, keys, webhooks, the first operator and the outbox.

mod accounts;
mod after_sale;
mod line;
mod listings;
mod orders;
mod payments;
mod tickets;
pub mod trade;
mod users;

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::command::{Actor, Batch, Command, Service, Submitted};
use holdfast_ledger::entities::{
    Admission, CancelReason, Dispute, Holding, OrderStatus, PaymentStatus, PaymentStep, PlaceStatus, Policy, Purpose,
    Refund, RefundRequest, Roles, SignedIn, Split,
};
use holdfast_ledger::id::{OrderId, PaymentId, PlaceId, RequestId, SessionId, TicketId, UserId};
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_ledger::outcome::{Field, Outcome, Refusal, Reply, Settled};
use holdfast_ledger::version::{Feature, Version};

pub struct Account {
    /// The address, as the user wrote it. `None` after an erasure.
    pub email: Option<String>,
    pub verified: bool,
    /// Requested emails, with the time when each expires.
    pub requests: Vec<(RequestId, Purpose, u64)>,
    pub roles: Roles,
    pub banned: bool,
    pub erased: bool,
    pub epoch: u32,
    pub expiries_in_row: u32,
    pub cooldown_until_ms: u64,
    /// The duration of unpaid holds other than expired locks, and the end of the last unpaid hold.
    pub unpaid: (u64, u64),
    /// Oldest first, with the time when each expires.
    pub sessions: Vec<(SessionId, u64)>,
}

pub struct Ticket {
    pub version: u64,
    pub seller: UserId,
    pub title: String,
    /// The version at the last correction while a buyer had the ticket.
    pub details_version: u64,
    /// The version at the last change of the title since version 6 of the cluster. Without a seat, the title says what a
    /// ticket is for.
    pub retitled_version: u64,
    pub price_minor: u64,
    pub price_version: u64,
    pub price_next_minor: Option<u64>,
    pub currency: Currency,
    pub holding: Holding,
    pub withdrawn: bool,
    pub withdraw_at_release: bool,
    pub sale_ends_ms: Option<u64>,
    pub external_id: Option<String>,
    /// The order whose end took the ticket back from its buyer.
    pub refunded: Option<OrderId>,
    /// Whether this entry has ended its line.
    pub closing: bool,
    /// The tickets that were listed together with it, and their rule.
    pub listing: Option<(Vec<TicketId>, Split)>,
    /// Whether an operator has withdrawn it.
    pub barred: bool,
}

pub struct Order {
    pub version: u64,
    pub user: UserId,
    pub status: OrderStatus,
    /// The tickets and their locked prices.
    pub lines: Vec<(TicketId, u64)>,
    pub deadline_ms: u64,
    pub created_ms: u64,
    pub extensions: u32,
    pub grace_given: bool,
    pub payments: Vec<PaymentId>,
    /// The number of payments that were voided on the ledger's request, and use no attempt.
    pub excused: usize,
    /// The tickets whose title has changed unseen, with the title that the buyer saw and the current one.
    pub unseen: Vec<(TicketId, String, String)>,
    /// The versions of the tickets right after the lock.
    pub locked_versions: Vec<u64>,
    pub refunded_minor: u64,
}

pub struct Place {
    pub version: u64,
    pub ticket: TicketId,
    pub user: UserId,
    pub status: PlaceStatus,
}

pub struct Payment {
    pub version: u64,
    pub order: OrderId,
    pub status: PaymentStatus,
    pub next: Option<PaymentStep>,
    pub intent_id: Option<String>,
    pub refunded_minor: u64,
    pub refund: Option<Refund>,
    pub dispute: Option<Dispute>,
}

struct StoredAnswer {
    request_hash: u128,
    settled: Settled,
    index: u64,
    recorded_ms: u64,
}

/// The second ledger.
#[derive(Default)]
pub struct Model {
    pub now_ms: u64,
    /// The version to which the cluster was raised, or 0.
    version: Version,
    pub policy: Policy,
    pub users: BTreeMap<UserId, Account>,
    pub tickets: BTreeMap<TicketId, Ticket>,
    pub orders: BTreeMap<OrderId, Order>,
    pub payments: BTreeMap<PaymentId, Payment>,
    /// In the order of the line.
    pub places: BTreeMap<PlaceId, Place>,
    pub refund_requests: BTreeMap<OrderId, RefundRequest>,
    pub admissions: BTreeMap<TicketId, Admission>,
    watches: BTreeSet<(UserId, TicketId)>,
    keys: BTreeMap<(UserId, String), StoredAnswer>,
    /// The real ledger's outcome of the current command. The model takes only the ids of new entities from it.
    said: Option<Reply>,
}

impl Model {
    /// Returns the outcomes of `batch`, the entry at `index`. The ids of new entities come from `said`.
    pub fn apply(&mut self, index: u64, batch: &Batch, said: &[Outcome]) -> Vec<Outcome> {
        self.now_ms = self.now_ms.max(batch.time_ms);
        self.tickets.values_mut().for_each(|ticket| ticket.closing = false);
        self.end_due();
        let now_ms = self.now_ms;
        let ttl_ms = self.policy.idempotency_ttl_ms;
        self.keys.retain(|_, remembered| now_ms < remembered.recorded_ms + ttl_ms);
        let decide = |(submitted, said): (&Submitted, &Outcome)| {
            self.said = said.settled.as_ref().ok().cloned();
            self.answer(index, submitted)
        };
        batch.commands.iter().zip(said).map(decide).collect()
    }

    fn answer(&mut self, index: u64, submitted: &Submitted) -> Outcome {
        let fresh = |settled| Outcome { settled, decided_at: index, replayed: false };
        if let Actor::User(signed_in) = &submitted.actor
            && let Err(refusal) = self.check_signed_in(signed_in)
        {
            return self.earlier_answer(submitted).unwrap_or_else(|| fresh(Err(refusal)));
        }
        let key = submitted.actor.user().zip(submitted.idempotency.as_ref());
        if let Some((user, key)) = key
            && let Some(remembered) = self.keys.get(&(user, key.key.clone()))
        {
            if remembered.request_hash != key.request_hash {
                return fresh(Err(Refusal::IdempotencyKeyReused));
            }
            return Outcome { settled: remembered.settled.clone(), decided_at: remembered.index, replayed: true };
        }
        let settled = self.decide(&submitted.actor, &submitted.command);
        let try_again = match &settled {
            Err(Refusal::TicketReserved { .. } | Refusal::PaymentInProgress { .. }) => {
                self.version >= Feature::RetryableRefusals.since()
            }
            Err(Refusal::LineClosed { .. }) => self.version >= Feature::RetryableLineClosed.since(),
            Err(
                Refusal::Forbidden
                | Refusal::CoolingDown { .. }
                | Refusal::TooMany { .. }
                | Refusal::TooManyLocks { .. }
                | Refusal::TooManyTickets { .. },
            ) => true,
            _ => false,
        };
        if let Some((user, key)) = key
            && !try_again
        {
            let recorded_ms = self.now_ms;
            let remembered =
                StoredAnswer { request_hash: key.request_hash, settled: settled.clone(), index, recorded_ms };
            self.keys.insert((user, key.key.clone()), remembered);
        }
        fresh(settled)
    }

    /// Returns the outcome that moved the user's session to the current epoch, if they repeat that request under the old
    /// one.
    fn earlier_answer(&self, submitted: &Submitted) -> Option<Outcome> {
        let (Actor::User(old), Some(key)) = (&submitted.actor, &submitted.idempotency) else { return None };
        let remembered = self.keys.get(&(old.user, key.key.clone()))?;
        let Ok(Reply::SignedIn { user, session, epoch }) = remembered.settled else { return None };
        let is_same = remembered.request_hash == key.request_hash && (user, session) == (old.user, old.session);
        let holds = self.check_signed_in(&SignedIn { user, session, epoch }).is_ok();
        let told = || Outcome { settled: remembered.settled.clone(), decided_at: remembered.index, replayed: true };
        (is_same && holds).then(told)
    }

    fn decide(&mut self, actor: &Actor, command: &Command) -> Settled {
        match command {
            Command::SignUp { email, .. } => self.sign_up(email),
            Command::SignIn { user, epoch, .. } => self.sign_in(*user, *epoch),
            Command::SignOut { session } => self.sign_out(actor, *session),
            Command::RefreshSession => self.refresh(actor),
            Command::ChangeEmail { email } => self.change_email(user(actor)?, email),
            Command::ChangePassword { .. } => self.change_password(actor),
            Command::RequestReset { user } => self.request_reset(*user),
            Command::RequestVerification => self.request_verification(user(actor)?),
            Command::ResetPassword { user, request, .. } => self.reset_password(*user, *request),
            Command::VerifyEmail { user, request } => self.verify_email(*user, *request),
            Command::BanUser { user } => self.ban(*user),
            Command::UnbanUser { user } => self.unban(*user),
            Command::EraseUser { user } => self.erase(*user),
            Command::CreateTicket(new) => self.create_ticket(seller(actor, self)?, new),
            Command::EditTicket { ticket, title, price, version, .. } => {
                self.edit_ticket(seller(actor, self)?, *ticket, title, *price, *version)
            }
            Command::ReviseTicket { ticket, title, price, version, .. } => {
                self.revise_ticket(user(actor)?, *ticket, title.as_deref(), *price, *version)
            }
            Command::RelistTicket { ticket, price } => self.relist_ticket(seller(actor, self)?, *ticket, *price),
            Command::SchedulePrice { ticket, price } => self.schedule_price(seller(actor, self)?, *ticket, *price),
            Command::WithdrawTicket { ticket } => self.withdraw_ticket(seller(actor, self)?, *ticket),
            Command::ListTogether { tickets, split, .. } => self.list_together(seller(actor, self)?, tickets, *split),
            Command::ChangeListing { ticket, change } => self.change_listing(user(actor)?, *ticket, change),
            Command::BarTickets { ticket, with_listing, .. } => self.bar(*ticket, *with_listing, true),
            Command::UnbarTickets { ticket, with_listing, .. } => self.bar(*ticket, *with_listing, false),
            Command::PlaceOrder { tickets } => self.place_order(user(actor)?, tickets),
            Command::CancelOrder { order, version } => self.cancel_order(user(actor)?, *order, *version),
            Command::ExtendLock { order } => self.extend_lock(user(actor)?, *order),
            Command::ReleaseLock { order } => self.release_lock(*order),
            Command::JoinLine { ticket } => self.join_line(user(actor)?, *ticket),
            Command::LeaveLine { ticket } => self.leave_line(user(actor)?, *ticket),
            Command::WatchTicket { ticket } => self.watch(user(actor)?, *ticket),
            Command::UnwatchTicket { ticket } => self.unwatch(user(actor)?, *ticket),
            Command::BeginPayment { order, .. } => self.begin_payment(user(actor)?, *order),
            Command::RequestRefund { order } => self.request_refund(*order),
            Command::AskRefund { order, reason } => self.ask_refund(user(actor)?, *order, reason),
            Command::RefuseRefund { order, reason } => self.refuse_refund(*order, reason),
            Command::AdmitTicket { ticket, order, gate } => self.admit(user(actor)?, *ticket, *order, gate),
            Command::Tick => Ok(Reply::Done),
            Command::SetPolicy(policy) => {
                self.policy = policy.clone();
                Ok(Reply::Done)
            }
            Command::RaiseVersion { to, .. } => {
                self.version = *to;
                Ok(Reply::Done)
            }
            bank => {
                assert!(matches!(actor, Actor::Service(Service::Payments)), "a walk asks nothing else");
                self.bank(bank)
            }
        }
    }
}

fn user(actor: &Actor) -> Result<UserId, Refusal> {
    actor.user().ok_or(Refusal::Forbidden)
}

fn seller(actor: &Actor, model: &Model) -> Result<UserId, Refusal> {
    let user = user(actor)?;
    if model.users[&user].roles.seller { Ok(user) } else { Err(Refusal::Forbidden) }
}

fn minor(price: Decimal, currency: Currency) -> Result<u64, Refusal> {
    price.to_minor(currency).ok().filter(|minor| *minor > 0).ok_or(Refusal::Invalid { field: Field::Price })
}

/// Returns the refusal of a request about an order that has ended.
fn over(order: OrderId, status: OrderStatus) -> Refusal {
    match status {
        OrderStatus::Complete => Refusal::OrderComplete { order },
        OrderStatus::Cancelled(CancelReason::Expired) => Refusal::OrderExpired { order },
        OrderStatus::Refunded => Refusal::OrderRefunded { order },
        _ => Refusal::OrderCancelled { order },
    }
}
