//! Seeded walks that mix purchases, transfers, resales, refunds, admissions and cancellations.
//!
//! The full scan runs after every entry. The walk also keeps every code that was ever valid, and checks that at
//! most one of each seat is. At the end the provider settles all that is open, and the money must add up.

mod holds;

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::command::{Actor, Command, NewTicket, RefundPart, RefundResult, Scanner, Seen, Wanted};
use holdfast_ledger::entities::{
    Dispute, Holding, OrderRefund, OrderStatus, PaymentStatus, PaymentStep, RefundReason, RefundStatus, Ticket,
    TicketDetails,
};
use holdfast_ledger::id::{OrderId, PaymentId, RefundId, ShowId, TicketId, TransferId};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::validity::Code;

use super::{STARTS_MS, Shop, dollars, signed_in};

const WALKS: u64 = 24;
const ENTRIES: usize = 90;

/// Returns the seeds of so many walks, unless the variable `AFTER_SALE_WALKS` names another number.
fn seeds(walks: u64) -> std::ops::Range<u64> {
    0..std::env::var("AFTER_SALE_WALKS").map_or(walks, |walks| walks.parse().expect("a number"))
}

/// SplitMix64.
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) % bound.max(1) as u64) as usize
    }

    fn pick<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        items.get(self.below(items.len())).cloned()
    }

    /// Returns one of the last three items.
    fn recent<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        self.pick(&items[items.len().saturating_sub(3)..])
    }
}

struct Walk {
    shop: Shop,
    dice: Dice,
    /// The organised show and the open one.
    shows: [ShowId; 2],
    users: Vec<Actor>,
    tickets: BTreeSet<TicketId>,
    orders: Vec<OrderId>,
    payments: Vec<PaymentId>,
    transfers: Vec<(Actor, TransferId)>,
    /// Every code that was ever valid, by the first ticket of its seat.
    codes: BTreeMap<TicketId, Vec<Code>>,
    /// The first ticket of each listing's seat.
    seats: BTreeMap<TicketId, TicketId>,
    log: Vec<String>,
}

type Step = Option<(Actor, Command)>;

fn loose_seat(seat: usize) -> TicketDetails {
    let [event_name, row, seat] = ["Play".into(), "A".into(), (seat + 1).to_string()].map(Some);
    TicketDetails { event_name, row, seat, starts_ms: Some(STARTS_MS), ..TicketDetails::default() }
}

impl Walk {
    fn open(seed: u64) -> Walk {
        let mut shop = Shop::with_show(6, 3);
        shop.sell(Command::AddSeats { show: shop.show, segments: vec![shop.segment(1, 4, None, None)] });
        let mut tickets = BTreeSet::new();
        for seat in 0..3 {
            let (title, details) = ("Seat".into(), loose_seat(seat));
            let new = NewTicket { title, price: dollars(30), currency: Currency::USD, external_id: None, details };
            let Reply::Ticket { ticket, .. } = shop.sell(Command::CreateTicket(new)) else { panic!("no ticket") };
            tickets.insert(ticket);
        }
        let open = query::ticket(&shop.state, *tickets.first().unwrap()).unwrap().unwrap().show.unwrap();
        let mut users = ["bob", "carol", "dave"].map(|name| shop.sign_up(name)).to_vec();
        users.push(signed_in(&shop.must(&Actor::Anonymous, Command::BeginGuest { agent: String::new() })));
        shop.must(&users[3], Command::SetGuestEmail { email: "gus@example.com".into() });
        let (orders, payments, transfers, codes, seats, log) = Default::default();
        let (dice, shows) = (Dice(seed), [shop.show, open]);
        Walk { shop, dice, shows, users, tickets, orders, payments, transfers, codes, seats, log }
    }

    fn ticket(&self, id: TicketId) -> Ticket {
        query::ticket(&self.shop.state, id).unwrap().unwrap()
    }

    fn any_ticket(&mut self, fits: impl Fn(&Ticket) -> bool) -> Option<TicketId> {
        let fitting: Vec<_> = self.tickets.iter().copied().filter(|id| fits(&self.ticket(*id))).collect();
        self.dice.pick(&fitting)
    }

    fn refunds(&self, order: OrderId) -> Vec<(RefundId, OrderRefund)> {
        query::refunds_of_order(&self.shop.state, order, &self.shop.order(order)).unwrap()
    }

    fn payer(&self, order: OrderId) -> Option<Actor> {
        self.users.iter().find(|user| user.user() == Some(self.shop.order(order).user)).cloned()
    }

    fn buy(&mut self) -> Step {
        let user = self.dice.pick(&self.users)?;
        let resale_only = self.dice.below(3) > 0 && self.any_ticket(|it| it.is_listing() && !it.withdrawn).is_some();
        if !resale_only && self.dice.below(3) > 0 {
            let category = [self.shop.seated, self.shop.standing][self.dice.below(2)];
            return Some((user, Command::PlaceBestOrder(self.shop.party(category, 1 + self.dice.below(2) as u32))));
        }
        let ticket =
            self.any_ticket(|it| it.holding == Holding::Free && !it.withdrawn && it.is_listing() == resale_only)?;
        Some((user, Command::PlaceOrder { tickets: vec![Wanted { ticket, seen: Seen::Nothing }] }))
    }

    /// Returns the next step of an order that is not paid yet.
    fn pay(&mut self) -> Step {
        let is_new = |id: &OrderId| self.shop.order(*id).status == OrderStatus::Created;
        let order = self.dice.pick(&self.orders.iter().copied().filter(is_new).collect::<Vec<_>>())?;
        let command = match self.dice.below(8) {
            0 => Command::CancelOrder { order, version: None },
            _ => Command::BeginPayment { order, token: "tok_visa".into() },
        };
        Some((self.payer(order)?, command))
    }

    /// Returns the provider's result for a payment's open step.
    fn result(&mut self, id: PaymentId, fails: bool) -> Option<Command> {
        let payment = query::payment(&self.shop.state, id).unwrap().unwrap();
        Some(match payment.next? {
            PaymentStep::Authorize => Command::RecordAuthorized { payment: id, fence: payment.fence },
            PaymentStep::Capture if fails => Command::RecordAuthorizationCancelled { payment: id },
            PaymentStep::Capture => Command::RecordCaptured { payment: id },
            PaymentStep::Void => Command::RecordVoided { payment: id },
            PaymentStep::Refund => {
                let refunds = self.refunds(payment.order);
                let Some((refund, row)) = refunds.iter().find(|(_, it)| it.status == RefundStatus::Requested) else {
                    return Some(Command::RecordRefunded { payment: id });
                };
                let result = if fails { RefundResult::Failed("lost_card".into()) } else { RefundResult::Done };
                Command::RecordRefundResult { payment: id, refund: *refund, attempt: row.attempt, result }
            }
        })
    }

    fn open_payments(&self) -> Vec<PaymentId> {
        query::payments_open(&self.shop.state, None, 100).unwrap().rows.into_iter().map(|(id, _)| id).collect()
    }

    fn provider(&mut self) -> Step {
        let (payment, fails) = (self.dice.pick(&self.open_payments())?, self.dice.below(7) == 0);
        Some((Actor::System, self.result(payment, fails)?))
    }

    fn holder(&mut self) -> Step {
        let ticket = self.any_ticket(|it| matches!(it.holding, Holding::Sold { .. }) && !it.is_resold())?;
        let row = self.ticket(ticket);
        let (order, holder) = (row.bought_by()?, row.holder(&self.shop.order(row.bought_by()?)));
        let holder = self.users.iter().find(|user| user.user() == Some(holder))?.clone();
        let price = dollars(row.price_minor / 100 - self.dice.below(2) as u64);
        Some(match self.dice.below(12) {
            0..=2 => (holder, Command::OfferTransfer { tickets: vec![ticket], email: None }),
            3..=8 => (self.payer(order)?, Command::ListResale { ticket, price }),
            9 => (holder, Command::WithdrawResale { ticket }),
            10 => (self.payer(order)?, Command::AskTicketRefund { order, tickets: None, reason: String::new() }),
            _ => {
                let code = self.dice.pick(self.codes.get(self.seats.get(&ticket).unwrap_or(&ticket))?)?;
                let scanner = Scanner::Account { show: row.show, gate: String::new() };
                (self.shop.seller.clone(), Command::AdmitIssue { scanner, code, scan: None })
            }
        })
    }

    fn recipient(&mut self) -> Step {
        let (sender, transfer) = self.dice.recent(&self.transfers)?;
        Some(match self.dice.below(5) {
            0 => (sender, Command::CancelTransfer { transfer }),
            _ => (self.dice.pick(&self.users)?, Command::AcceptTransfer { transfer }),
        })
    }

    fn money_back(&mut self) -> Step {
        let payment = self.dice.pick(&self.payments)?;
        let order = query::payment(&self.shop.state, payment).unwrap()?.order;
        let ticket = self.dice.pick(&self.shop.order(order).lines)?.ticket;
        let command = match self.dice.below(9) {
            0..=1 => Command::RefundLines { order, part: RefundPart::Tickets(vec![ticket]) },
            2 => Command::RefundLines { order, part: RefundPart::Amount(dollars(7)) },
            3 => Command::RefundLines { order, part: RefundPart::All },
            4 => Command::RequestRefund { order },
            5 => Command::AnswerRefundRequest { order, grant: true, reason: String::new() },
            6 => Command::RecordExternalRefund { payment, amount_refunded_minor: 500 },
            _ => Command::RecordDispute {
                payment,
                status: self.dice.pick(&[Dispute::Opened, Dispute::Won, Dispute::Lost])?,
            },
        };
        Some((Actor::System, command))
    }

    fn seller(&mut self) -> Step {
        let command = match self.dice.below(3) {
            0 => {
                let (ticket, details) =
                    (self.any_ticket(|it| it.allocation.is_none())?, loose_seat(self.dice.below(5)));
                let details = Some(details);
                Command::ReviseTicket { ticket, title: None, price: None, details, timing: None, version: None }
            }
            _ => Command::RelistTicket { ticket: self.any_ticket(|it| it.withdrawn)?, price: None },
        };
        Some((self.shop.seller.clone(), command))
    }

    fn step(&mut self, entry: usize) -> Step {
        match self.dice.below(100) {
            0..=13 => self.buy(),
            14..=27 => self.pay(),
            28..=57 => self.provider(),
            58..=79 => self.holder(),
            80..=85 => self.recipient(),
            86..=92 => self.money_back(),
            93..=96 => self.seller(),
            97 => {
                self.shop.now_ms += [16 * 60_000, 16 * 60_000, 7 * 86_400_000][self.dice.below(3)];
                Some((Actor::System, Command::Tick))
            }
            _ if entry < ENTRIES * 2 / 3 => None,
            98 => Some((Actor::System, Command::BanUser { user: self.dice.pick(&self.users)?.user()? })),
            _ => Some((
                Actor::System,
                Command::CancelShow { show: self.dice.pick(&self.shows)?, message: String::new() },
            )),
        }
    }

    /// Applies an entry and checks the state. Returns the codes of its refusals and the types of its events.
    fn apply(&mut self, commands: Vec<(Actor, Command)>) -> Vec<&'static str> {
        let (seq, mut met) = (self.shop.state.meta().event_seq, Vec::new());
        self.log.extend(commands.iter().map(|(actor, command)| format!("{:?}: {command:?}", actor.user())));
        for ((actor, command), settled) in commands.clone().into_iter().zip(self.shop.apply(commands)) {
            self.log.push(format!("  {settled:?}"));
            match (command, settled) {
                (Command::PlaceOrder { .. } | Command::PlaceBestOrder(_), Ok(Reply::Order { order, .. })) => {
                    self.orders.push(order);
                    self.tickets.extend(self.shop.order(order).lines.iter().map(|line| line.ticket));
                }
                (Command::BeginPayment { .. }, Ok(Reply::Payment { payment, .. })) => self.payments.push(payment),
                (Command::OfferTransfer { .. }, Ok(Reply::Transfer { transfer })) => {
                    self.transfers.push((actor, transfer))
                }
                (Command::ListResale { ticket, .. }, Ok(Reply::Ticket { ticket: listing, .. })) => {
                    self.seats.insert(listing, *self.seats.get(&ticket).unwrap_or(&ticket));
                    self.tickets.insert(listing);
                }
                (_, Err(refusal)) => met.push(refusal.code()),
                _ => {}
            }
        }
        assert_eq!(check_invariants(&self.shop.state), Ok(()));
        self.check_codes();
        let events = crate::story::events_after(&self.shop.state, seq).unwrap();
        met.extend(events.iter().map(|event| event.event_type.name()));
        met
    }

    fn check_codes(&mut self) {
        for ticket in &self.tickets {
            let Some((code, holder)) = query::valid_code(&self.shop.state, *ticket).unwrap() else { continue };
            let held = query::tickets_held(&self.shop.state, holder, self.shop.now_ms, None, 100).unwrap().rows;
            assert!(held.iter().flat_map(|order| &order.tickets).any(|it| it.code == code), "{code:?} is not listed");
            let codes = self.codes.entry(*self.seats.get(ticket).unwrap_or(ticket)).or_default();
            codes.extend(Some(code).filter(|code| !codes.contains(code)));
        }
        for codes in self.codes.values() {
            let valid = codes.iter().filter(|code| query::validity(&self.shop.state, **code).unwrap().is_ok());
            assert!(valid.count() <= 1, "a seat has several valid codes among {codes:?}");
        }
    }

    /// Cancels both shows, and lets the provider do all that is open. Every payer must then have their money back, or
    /// a failed refund must reserve it.
    fn cancel_and_settle(&mut self) {
        self.apply(self.shows.map(|show| (Actor::System, Command::CancelShow { show, message: String::new() })).into());
        for _ in 0..40 {
            let results = self.open_payments().into_iter().filter_map(|payment| self.result(payment, false));
            let commands: Vec<_> = results.map(|command| (Actor::System, command)).collect();
            if commands.is_empty() && !self.shop.state.has_due() {
                break;
            }
            self.apply([commands, vec![(Actor::System, Command::Tick)]].concat());
        }
        assert!(self.open_payments().is_empty() && !self.shop.state.has_due(), "the work never ends");
        for id in &self.payments {
            let payment = query::payment(&self.shop.state, *id).unwrap().unwrap();
            let refunds = self.refunds(payment.order);
            let failed = refunds.iter().filter(|(_, it)| it.status == RefundStatus::Failed);
            let failed_minor: u64 = failed.map(|(_, it)| it.amount_minor()).sum();
            let was_charged = matches!(payment.status, PaymentStatus::Captured | PaymentStatus::Refunded);
            let is_back = payment.refunded_minor + failed_minor >= payment.amount_minor || payment.refund.is_some();
            assert!(!was_charged || is_back || payment.dispute == Some(Dispute::Lost), "{payment:?} with {refunds:?}");
            let resold =
                refunds.iter().filter(|(_, it)| it.reason == RefundReason::Resale).flat_map(|(_, it)| &it.lines);
            resold
                .for_each(|line| assert!(self.ticket(line.ticket).is_resold(), "{line:?} was refunded without a sale"));
        }
        assert!(self.tickets.iter().all(|ticket| query::valid_code(&self.shop.state, *ticket).unwrap().is_none()));
    }
}

impl Drop for Walk {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("the last commands and results:\n{}", self.log[self.log.len().saturating_sub(40)..].join("\n"));
        }
    }
}

#[test]
fn transfers_resales_refunds_and_cancellations_keep_one_code_for_a_seat() {
    let mut met = BTreeSet::new();
    for seed in seeds(WALKS) {
        eprintln!("seed {seed}");
        let mut walk = Walk::open(seed);
        for entry in 0..ENTRIES {
            let commands = (0..4).filter_map(|_| walk.step(entry)).collect();
            met.extend(walk.apply(commands));
        }
        walk.cancel_and_settle();
    }
    let events = ["transfer:accepted", "transfer:cancelled", "transfer:voided", "resale:sold", "resale:ended"];
    let refusals = ["transfer_used", "ticket_transferred", "ticket_admitted", "ticket_resold", "charge_disputed"];
    for name in events.into_iter().chain(refusals) {
        assert!(met.contains(name), "no walk met {name}");
    }
}
