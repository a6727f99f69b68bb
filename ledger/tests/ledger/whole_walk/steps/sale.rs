//! A shop opens and sells. Buyers wait for tickets, and payments go wrong.

use holdfast_ledger::command::Command::{self, *};
use holdfast_ledger::command::{Actor, OrderChoice, Party, PaymentFields, Preference, Seen, Wanted, WantedSeat};
use holdfast_ledger::compat::OrderRequest;
use holdfast_ledger::entities::{
    Category, Holding, LateMoney, OrderStatus, PaymentStatus, PaymentStep, Policy, Show, ShowStatus, Ticket, User,
};
use holdfast_ledger::id::{CategoryId, PaymentId, ShowId, TicketId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::{Feature, Version, Versions};

use super::super::plan::{Sent, Step, Topic, opening, step};
use super::super::provider::{self, PAYMENTS};
use super::super::world::{DAY_MS, World};
use super::{discounts, none, only_if, organisers, shows};

pub const CODE: &str = "FRIENDS";

pub const SALE: Topic = Topic {
    name: "sale",
    steps: &[
        opening("SetPolicy", 0, |w| only_if(w.state.meta().users == 0).and_then(|()| set_policy(w))),
        opening("SignUp", 2, |w| {
            only_if(w.count(Table::Users, |it: &User| it.guest.is_none() && !it.erased) < 4)?;
            let is_unused = |email: &String| query::user_by_email(&w.state, email).unwrap().is_none();
            let email = (0..4).map(|_| w.email()).find(is_unused)?;
            Some((Actor::Anonymous, SignUp { email, password_hash: "hash".into(), agent: none() }))
        }),
        opening("CreateShow CreateDate CreateTaggedDate", 2, shows::create),
        opening("PutCategory PutPricedCategory PutCategoryOnDates PutTaggedCategory", 6, shows::add_category),
        opening("AddSeats AddPlannedSeats", 4, shows::add_seats),
        opening("PublishShow", 4, |w| {
            let is_ready = |it: &Show| it.status == ShowStatus::Draft && it.categories.len() > 1 && it.segments > 0;
            let (staff, show, _) = w.own_show(is_ready)?;
            Some((staff, PublishShow { show }))
        }),
        step("SignIn", 3, |w| {
            let is_out = |id, it: &User| it.guest.is_none() && it.in_good_standing() && w.session(id).is_none();
            let (key, user) = w.find(Table::Users, |key, it| is_out(UserId(key.last()), it))?;
            Some((Actor::Anonymous, SignIn { user: UserId(key.last()), epoch: user.epoch, agent: none() }))
        }),
        step("ResumeGuest", 2, |w| {
            let (user, _) = w.user(|it| it.guest.is_some() && it.sessions == 0)?;
            Some((Actor::Anonymous, ResumeGuest { user, email: w.email_of(user)?, agent: none() }))
        }),
        step("SetGuestEmail", 4, |w| {
            let (guest, _) = w.person(|id, it| it.guest.is_some() && w.email_of(id).is_none())?;
            Some((guest, SetGuestEmail { email: w.email() }))
        }),
        step("PlaceBestOrder PlaceParties ReplaceOrder", 4, order_by_quantity),
        step("ReplaceOrder", 1, order_seat_and_standing),
        step("PlaceAtStandardPrices", 1, |w| {
            let (buyer, command) = if w.one_in(2) { order_by_quantity(w)? } else { order_seats(w, |_| true)? };
            let request = OrderRequest { has_standard_prices: true, ..OrderRequest::of(&command)? };
            Some((buyer, request.into_command()))
        }),
        step("PlaceOrder PlaceSeatOrder PlaceCodedSeats ReplaceOrder", 3, |w| order_seats(w, |_| true)),
        step("BeginPayment BeginTaggedPayment ConfirmOrder ConfirmAnsweredOrder", 9, pay),
        step("CancelOrder", 1, |w| {
            let (order, row) = w.order(|it| it.status == OrderStatus::Created && w.session(it.user).is_some())?;
            Some((w.actor(row.user)?, CancelOrder { order, version: w.maybe(row.version) }))
        }),
        step("RecordAuthorized RecordIntent RecordAuthorizedCharge RecordVoided", 12, |w| {
            serve(w, PaymentStep::Authorize)
        }),
        step("RecordCaptured", 8, |w| serve(w, PaymentStep::Capture)),
        step("RecordVoided RecordLateMoney", 3, |w| serve(w, PaymentStep::Void)),
        step(
            "RecordMovements RecordRefundResult RecordRefunded RecordRefundPending RecordRefundFailed \
             RecordProviderRefunds",
            7,
            |w| serve(w, PaymentStep::Refund),
        ),
        step("RetryUnfundedRefund", 2, |w| {
            let (payment, _) = w.payment(|it| provider::is_unfunded(w, it))?;
            Some((PAYMENTS, RetryUnfundedRefund { payment, tagged: none() }))
        }),
        step("RelistTicket", 2, |w| {
            let (ticket, row) = w.ticket(|it| {
                (it.withdrawn || it.withdraw_at_release) && it.is_in_stock() && is_for_coming_show(w, it)
            })?;
            let price = w.maybe(super::price(w)).filter(|_| row.allocation.is_none());
            Some((w.staff(row.seller)?, RelistTicket { ticket, price }))
        }),
        // The scan reads every stored event, so a short outbox makes a walk faster.
        step("AckOutbox", 3, |w| {
            let meta = w.state.meta();
            only_if(meta.event_seq > meta.outbox_acked + 30)?;
            let losses = meta.outbox_losses + u32::from(w.one_in(8));
            Some((Actor::System, AckOutbox { upto: meta.event_seq - w.any([0, 3]), losses }))
        }),
        step("Tick", 4, |w| only_if(w.state.has_due()).map(|()| (Actor::System, Tick))),
        step("Tick", 1, |w| jump(w, w.key(Table::Deadlines).and_then(|_| w.state.next_deadline_ms())?)),
        step("Tick", 1, |w| only_if(w.one_in(8)).and_then(|()| jump_to_any_deadline(w))),
        step("RaiseVersion", 1, |w| {
            let version = w.state.meta().version;
            only_if(version < Versions::SHIPPED.max && w.state.meta().orders_complete > 0)?;
            let to = version + 1 + w.below((Versions::SHIPPED.max - version).into()) as Version;
            Some((Actor::System, RaiseVersion { to, certificate: None }))
        }),
    ],
};

pub const TROUBLED_PAYMENTS: Topic = Topic {
    name: "troubled payments",
    steps: &[
        DECLINE,
        step("RecordVoided", 1, |w| Some((PAYMENTS, RecordVoided { payment: unpaid(w, PaymentStep::Authorize)? }))),
        step("RecordAction", 2, |w| {
            let url = "https://bank.example/challenge".into();
            Some((PAYMENTS, RecordAction { payment: unpaid(w, PaymentStep::Authorize)?, url }))
        }),
        step("RecordFault", 1, |w| {
            Some((PAYMENTS, RecordFault { payment: w.payment(|it| it.next.is_some())?.0, reason: "wrong key".into() }))
        }),
        step("RecordCaptureFailed", 3, |w| {
            Some((PAYMENTS, RecordCaptureFailed { payment: unpaid(w, PaymentStep::Capture)?, failure: "error".into() }))
        }),
        step("RetryCapture", 2, |w| {
            Some((w.operator(), RetryCapture { payment: w.payment(|it| it.status == PaymentStatus::CaptureFailed)?.0 }))
        }),
        step("RecordAuthorizationCancelled", 3, |w| {
            let failed = w.payment(|it| it.status == PaymentStatus::CaptureFailed).map(|(id, _)| id);
            Some((PAYMENTS, RecordAuthorizationCancelled { payment: failed.or(unpaid(w, PaymentStep::Capture))? }))
        }),
        step("RecordLateMoney", 3, |w| {
            let (payment, _) = w.payment(|it| it.next == Some(PaymentStep::Void) || it.tagged.late_money.is_some())?;
            let late = w.any([LateMoney::Refunded, LateMoney::Kept("lost_card".into())]);
            Some((PAYMENTS, RecordLateMoney { payment, late, tagged: none() }))
        }),
        // A bank takes the money of a payment that is to be voided.
        step("RecordLateMoney", 6, |w| {
            only_if(w.has(Feature::LateRefunds))?;
            let (payment, row) = w.payment(|it| it.next == Some(PaymentStep::Void) && it.intent_id.is_some())?;
            let charge = provider::Charge { order: row.order, amount_minor: row.amount_minor, ..Default::default() };
            w.provider.borrow_mut().charges.entry(row.intent_id.clone()?).or_insert(charge);
            Some((PAYMENTS, provider::serve(w, payment, &row, false)?))
        }),
        step("RecordLostMovements ReportLostCharge SettleLostCharge", 3, super::reports::serve_lost_charge),
        step("AbandonPayment", 3, |w| {
            let (payment, row) = w.payment(|it| it.next.is_some())?;
            Some((w.actor(row.user)?, AbandonPayment { payment, tagged: none() }))
        }),
        step("ExtendLock", 2, |w| {
            let (order, row) = w.order(|it| it.status == OrderStatus::Created)?;
            Some((w.actor(row.user)?, ExtendLock { order }))
        }),
        step("ReleaseLock", 1, |w| {
            Some((w.operator(), ReleaseLock { order: w.order(|it| it.status.holds_tickets())?.0 }))
        }),
        step("Tick", 2, |w| jump(w, w.order(|it| it.status == OrderStatus::AwaitingPayment)?.1.deadline_ms)),
    ],
};

pub const WAITING: Topic = Topic {
    name: "waiting",
    steps: &[
        step("JoinWaitingList", 6, |w| {
            let (_, show) = w.show(|it| w.sells(it) && it.organiser.is_some())?;
            let quantity = w.any([1, 1, 2, 3]);
            let (category, _) = w.category(&show, |it| it.largest_party() < quantity)?;
            Some((w.account()?, JoinWaitingList { category, quantity }))
        }),
        step("LeaveWaitingList", 1, |w| {
            let key = w.key(Table::WaitingByUser)?;
            Some((w.actor(UserId(key.first()))?, LeaveWaitingList { category: CategoryId(key.last()) }))
        }),
        step("JoinLine", 10, |w| {
            let is_held = |it: &Ticket| matches!(it.holding, Holding::Locked { .. } | Holding::Offered { .. });
            let (ticket, row) = w.ticket(|it| is_held(it) && (it.allocation.is_none() || it.is_listing()))?;
            Some((w.person(|id, _| id != row.seller)?.0, JoinLine { ticket }))
        }),
        step("LeaveLine", 1, |w| {
            let key = w.key(Table::PlacesByUser)?;
            Some((w.actor(UserId(key.first()))?, LeaveLine { ticket: TicketId(key.last()) }))
        }),
        step("PlaceOrder PlaceSeatOrder PlaceCodedSeats ReplaceOrder", 3, |w| {
            order_seats(w, |it| matches!(it.holding, Holding::Offered { .. }))
        }),
        step("WatchTicket", 2, |w| {
            let (ticket, _) = w.ticket(|it| it.allocation.is_none() && !it.withdrawn && it.bought_by().is_none())?;
            Some((w.account()?, WatchTicket { ticket }))
        }),
        step("UnwatchTicket UnwatchByLink", 1, |w| {
            let key = w.key(Table::WatchesByUser)?;
            let (user, ticket) = (UserId(key.first()), TicketId(key.last()));
            w.one_of(w.actor(user)?, [UnwatchTicket { ticket }, UnwatchByLink { user, ticket }])
        }),
    ],
};

pub const DECLINE: Step = step("RecordDeclined", 4, |w| {
    Some((PAYMENTS, RecordDeclined { payment: unpaid(w, PaymentStep::Authorize)?, failure: "declined".into() }))
});

/// Sets rules with which bounds are reached. Short sweeps let commands come between the parts of a job.
pub fn set_policy(w: &World) -> Sent {
    let policy = Policy {
        session_ttl_ms: 300 * DAY_MS,
        payment_attempts_max: w.any([1, 3, 3]),
        cooldown_after_expiries: w.any([0, 0, 3]),
        sweep_entries_max: w.any([1, 3, 1_000, 1_000]),
        history_per_entity_max: w.any([3, 200]),
        outbox_retention_ms: w.any([1, 1, 1, DAY_MS]),
        audit_rows_max: w.any([5, 1_000]),
        ..Policy::default()
    };
    Some((Actor::System, SetPolicy(policy)))
}

/// Moves the clock to a deadline, or to just before it. The leader's tick may come later than the next command.
pub fn jump(w: &World, deadline_ms: u64) -> Sent {
    w.clock_ms.set(w.now_ms().max(deadline_ms.saturating_sub(w.any([0, 0, 0, 1, 2_500]))));
    (!w.one_in(3)).then_some((Actor::System, Tick))
}

fn jump_to_any_deadline(w: &World) -> Sent {
    let tables = [
        Table::OffersByEnd,
        Table::ResalesClosing,
        Table::GuestsByEnd,
        Table::RequestsByEnd,
        Table::SummariesByEnd,
        Table::ShowReminders,
        Table::ShowsByStart,
        Table::EarningsByTime,
        Table::DeliveriesByTime,
    ];
    let keys = tables.into_iter().flat_map(|table| w.raw_rows(table));
    let times = keys.map(|(key, _)| u64::from_be_bytes(*key.first_chunk().expect("a time")));
    jump(w, w.among(times.filter(|time_ms| *time_ms > w.now_ms()))?)
}

pub fn price_name(w: &World, category: &Category) -> Option<String> {
    let name = w.among(&category.prices).map(|price| price.name.clone());
    name.filter(|_| w.one_in(3))
}

fn party(w: &World, show: ShowId, row: &Show) -> Option<Party> {
    let (id, category) = w.category(row, |it| it.stock.free > 0 || w.is_careless)?;
    let named = || Preference::Categories(vec![id]);
    let preference = w.any([named(), named(), Preference::Best, Preference::Cheapest]);
    let price_names = Vec::from_iter(price_name(w, &category));
    Some(Party { show, quantity: w.any([1, 1, 1, 2, 2, 3]), preference, price_max: None, price_names })
}

fn order_by_quantity(w: &World) -> Sent {
    let (show, row) = w.show(|it| w.sells(it) && it.organiser.is_some())?;
    let (buyer, _) = w.person(|id, _| Some(id) != row.organiser)?;
    let first = party(w, show, &row)?;
    let parties: Vec<_> = [first.clone()].into_iter().chain(party(w, show, &row).filter(|_| w.one_in(3))).collect();
    let code = discounts::code(w).or_else(|| w.maybe(CODE.into()));
    let replace = ReplaceOrder { choice: OrderChoice::Parties(parties.clone()), code: code.clone(), tagged: none() };
    w.one_of(buyer, [PlaceBestOrder(first), PlaceParties { parties, code }, replace])
}

fn order_seat_and_standing(w: &World) -> Sent {
    let is_free_seat =
        |it: &Ticket| it.holding == Holding::Free && !it.is_standing() && it.stock_allocation().is_some();
    let (ticket, row) = w.ticket(|it| is_free_seat(it) && is_for_coming_show(w, it))?;
    let show = row.show?;
    let (category, _) = w.category(&w.show_of(show)?, |it| it.capacity().is_some() || w.is_careless)?;
    let preference = Preference::Categories(vec![category]);
    let party = Party { show, quantity: w.any([1, 2]), preference, price_max: None, price_names: Vec::new() };
    let seat = WantedSeat { wanted: Wanted { ticket, seen: Seen::Nothing }, price_name: None };
    let choice = OrderChoice::Mixed(vec![seat], vec![party]);
    Some((w.person(|id, _| id != row.seller)?.0, ReplaceOrder { choice, code: discounts::code(w), tagged: none() }))
}

/// Returns whether a ticket has no show, or one that sells.
pub fn is_for_coming_show(w: &World, ticket: &Ticket) -> bool {
    ticket.show.and_then(|show| w.show_of(show)).is_none_or(|show| w.sells(&show))
}

/// Orders a ticket that fits, and sometimes a second one of any show and seller.
pub fn order_seats(w: &World, fits: fn(&Ticket) -> bool) -> Sent {
    let is_on_sale = |it: &Ticket| {
        matches!(it.holding, Holding::Free | Holding::Offered { .. })
            && !it.withdrawn
            && (!it.is_standing() || it.is_listing())
            && is_for_coming_show(w, it)
    };
    let (first, row) = w.ticket(|it| is_on_sale(it) && fits(it))?;
    let second = w.ticket(is_on_sale).map(|(id, _)| id).filter(|id| *id != first && w.one_in(2));
    let buyer = match row.holding {
        Holding::Offered { user, .. } => w.actor(user)?,
        _ => w.person(|id, _| id != row.seller)?.0,
    };
    let tickets: Vec<_> =
        [first].into_iter().chain(second).map(|ticket| Wanted { ticket, seen: Seen::Nothing }).collect();
    let mut seats: Vec<_> = tickets.iter().map(|it| WantedSeat { wanted: it.clone(), price_name: None }).collect();
    let category = row.stock_allocation().and_then(|it| query::category(&w.state, it.category).unwrap());
    seats[0].price_name = category.and_then(|category| price_name(w, &category));
    let code = discounts::code(w);
    let replace = ReplaceOrder { choice: OrderChoice::Seats(seats.clone()), code: code.clone(), tagged: none() };
    let coded = PlaceCodedSeats { seats: seats.clone(), code: code.unwrap_or(CODE.into()) };
    w.one_of(buyer, [PlaceOrder { tickets }, PlaceSeatOrder { seats }, coded, replace])
}

fn pay(w: &World) -> Sent {
    let (order, row) = w.order(|it| it.status == OrderStatus::Created && w.session(it.user).is_some())?;
    let answers = Some(organisers::answers(w, order, Some(row.user))).filter(|it| !it.is_empty() && !w.one_in(6));
    let return_url = (w.has(Feature::ReturnUrls) && w.one_in(4)).then(|| "https://shop.example/back".into());
    let command = match row.total_minor() {
        0 => Command::confirm_order(order, answers),
        _ => Command::begin_payment(order, "tok_visa".into(), PaymentFields { return_url, answers }),
    };
    Some((w.actor(row.user)?, command))
}

fn serve(w: &World, next: PaymentStep) -> Sent {
    let (payment, row) = w.payment(|it| it.next == Some(next))?;
    let fails = w.has(Feature::OrderRefunds) && w.one_in(5);
    Some((PAYMENTS, provider::serve(w, payment, &row, fails)?))
}

/// Returns a payment that waits for this step, and whose money the provider has not taken before a restore.
fn unpaid(w: &World, next: PaymentStep) -> Option<PaymentId> {
    let (id, row) = w.payment(|it| it.next == Some(next))?;
    provider::with_charge(w, id, &row, |_| ()).is_none().then_some(id)
}
