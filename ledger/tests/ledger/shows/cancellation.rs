//! Jobs at a size that takes many entries, with transferred and resold tickets.

use std::collections::BTreeMap;

use holdfast_ledger::command::{Actor, Command, RefundResult, Seen, Wanted};
use holdfast_ledger::entities::{JobKind, JobStage, OrderStatus, Recipient, RefundStatus};
use holdfast_ledger::event::EventBody;
use holdfast_ledger::id::{OrderId, PaymentId, TicketId, UserId};
use holdfast_ledger::limits::{JOB_ROWS_PER_ENTRY_MAX, PAGE_ROWS_MAX};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query::{self, Page};
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::MemoryStore;

use super::{Shop, dollars, gala};

/// Each buys two tickets for 20 dollars each.
const BUYERS: usize = 70;

struct Sold {
    shop: Shop,
    orders: Vec<(Actor, OrderId, PaymentId)>,
    /// The cents that each person has paid and not got back. Holders of transferred tickets have 0.
    stakes: BTreeMap<UserId, u64>,
}

impl Sold {
    fn buy(&mut self, buyer: &Actor, lock: Command, is_captured: bool) {
        let Reply::Order { order, .. } = self.shop.must(buyer, lock) else { panic!("no order") };
        let begun = self.shop.must(buyer, Command::BeginPayment { order, token: "tok_visa".into() });
        let Reply::Payment { payment, .. } = begun else { panic!("no payment") };
        let row = self.shop.order(order);
        self.shop.must(&Actor::System, Command::RecordAuthorized { payment, fence: row.fence });
        if is_captured {
            self.shop.must(&Actor::System, Command::RecordCaptured { payment });
        }
        *self.stakes.entry(row.user).or_default() += row.total_minor();
        self.orders.push((buyer.clone(), order, payment));
    }

    fn first_ticket(&self, buyer: usize) -> (Actor, TicketId) {
        let (actor, order, _) = &self.orders[buyer];
        (actor.clone(), self.shop.order(*order).lines[0].ticket)
    }

    fn transfer(&mut self, buyer: usize, to: Option<&str>) {
        let (sender, ticket) = self.first_ticket(buyer);
        let offered = self.shop.must(&sender, Command::OfferTransfer { tickets: vec![ticket], email: None });
        let Reply::Transfer { transfer } = offered else { panic!("no transfer") };
        if let Some(friend) = to.map(|name| self.shop.sign_up(name)) {
            self.shop.must(&friend, Command::AcceptTransfer { transfer });
            self.stakes.insert(friend.user().unwrap(), 0);
        }
    }

    /// Lists a ticket, and returns the command that locks the listing.
    fn list(&mut self, buyer: usize, price: u64) -> Command {
        let (reseller, ticket) = self.first_ticket(buyer);
        let listed = self.shop.must(&reseller, Command::ListResale { ticket, price: dollars(price) });
        let Reply::Ticket { ticket, .. } = listed else { panic!("no listing") };
        Command::PlaceOrder { tickets: vec![Wanted { ticket, seen: Seen::Nothing }] }
    }

    /// Sells the tickets. The last buyers' are passed on in every way, so that a job reaches them late.
    fn open() -> Sold {
        let mut sold = Sold { shop: Shop::with_show(8, 200), orders: Vec::new(), stakes: BTreeMap::new() };
        let lock = Command::PlaceBestOrder(sold.shop.party(sold.shop.standing, 2));
        for number in 0..BUYERS {
            let buyer = sold.shop.sign_up(&format!("buyer{number}"));
            sold.buy(&buyer, lock.clone(), number != 3);
        }
        sold.buy(&sold.orders[0].0.clone(), lock, true);
        sold.transfer(60, Some("friend"));
        sold.transfer(61, None);
        sold.list(62, 20);
        let (lock, late) = (sold.list(63, 20), sold.shop.sign_up("late"));
        sold.shop.must(&late, lock);
        for (reseller, price, is_captured) in [(64, 15, true), (65, 20, true), (66, 12, false)] {
            let (lock, buyer) = (sold.list(reseller, price), sold.shop.sign_up(&format!("second{reseller}")));
            sold.buy(&buyer, lock, is_captured);
            let back_minor = if is_captured { price * 100 } else { 0 };
            *sold.stakes.get_mut(&sold.orders[reseller].0.user().unwrap()).unwrap() -= back_minor;
        }
        sold
    }

    /// Begins a job, and runs it with a restart before each entry. Returns its notices.
    fn run(&mut self, command: Command) -> Vec<(UserId, JobKind, Recipient)> {
        let shop = &mut self.shop;
        let (mut seq, mut tickets_done) = (shop.state.meta().event_seq, 0);
        let Reply::ShowJob { job, .. } = shop.sell(command) else { panic!("no job") };
        loop {
            let row = query::show_job(&shop.state, shop.show, job).unwrap().unwrap();
            // The order of a step's last ticket has one more.
            assert!(row.tickets_done - tickets_done <= JOB_ROWS_PER_ENTRY_MAX as u32 + 1, "{row:?}");
            tickets_done = row.tickets_done;
            shop.check();
            if row.stage == JobStage::Done {
                break;
            }
            let stopped = std::mem::replace(&mut shop.state, State::open(MemoryStore::default()).unwrap());
            shop.state = State::open(stopped.into_store()).unwrap();
            assert!(shop.state.has_due());
            shop.must(&Actor::System, Command::Tick);
        }
        let mut notices = Vec::new();
        while seq < shop.state.meta().event_seq {
            for event in query::events(&shop.state, seq, PAGE_ROWS_MAX).unwrap().events {
                seq = event.seq;
                if let EventBody::Notice { user, kind, recipient, .. } = event.body {
                    notices.push((user, kind, recipient));
                }
            }
        }
        notices
    }

    /// Plays the payments service until no refund is requested.
    fn pay_refunds(&mut self) {
        let mut results =
            self.orders.iter().map(|(.., payment)| Command::RecordCaptured { payment: *payment }).collect();
        loop {
            self.shop.apply(Vec::into_iter(results).map(|result| (Actor::System, result)).collect());
            results = Vec::new();
            for (_, order, payment) in &self.orders {
                let refunds = query::refunds_of_order(&self.shop.state, *order, &self.shop.order(*order)).unwrap();
                for (refund, row) in refunds.into_iter().filter(|(_, row)| row.status == RefundStatus::Requested) {
                    let (payment, attempt, result) = (*payment, row.attempt, RefundResult::Done);
                    results.push(Command::RecordRefundResult { payment, refund, attempt, result });
                }
            }
            if results.is_empty() {
                return;
            }
        }
    }
}

#[test]
fn a_cancellation_returns_to_every_payer_what_they_paid() {
    let mut sold = Sold::open();
    let (show, mut dry_run, mut after) = (sold.shop.show, BTreeMap::<UserId, u64>::new(), None);
    loop {
        let Page { rows, next } = query::stakes(&sold.shop.state, show, after.as_ref(), 40).unwrap();
        for stake in rows {
            *dry_run.entry(stake.payer).or_default() += stake.refundable_minor;
            dry_run.entry(stake.holder.unwrap_or(stake.payer)).or_default();
        }
        let Some(next) = next else { break };
        after = Some(next);
    }
    assert_eq!(dry_run, sold.stakes);

    let notices = sold.run(Command::CancelShow { show, message: String::new() });
    let owed = |recipient: &Recipient| recipient.refunds.iter().map(|(_, minor)| minor).sum::<u64>();
    let told: Vec<_> = notices.iter().map(|(user, _, recipient)| (*user, owed(recipient))).collect();
    assert_eq!(told, sold.stakes.clone().into_iter().collect::<Vec<_>>(), "each is told once, with their sum");

    sold.pay_refunds();
    sold.shop.check();
    for (_, id, _) in &sold.orders {
        let order = sold.shop.order(*id);
        assert_eq!((order.status, order.refunded_minor), (OrderStatus::Refunded, order.total_minor()), "{order:?}");
    }
    let stock = sold.shop.availability(show).stock;
    assert_eq!((stock.locked, stock.sold), (0, 0));
}

#[test]
fn a_move_tells_each_payer_and_holder_once_and_a_reminder_only_holders() {
    let mut sold = Sold::open();
    let (show, mut details) = (sold.shop.show, gala(8));
    details.venue = "Arena".into();
    let reminder_ms = details.starts_ms - 86_400_000;
    let notices = sold.run(Command::ReviseShow { show, details, version: None });
    let told: Vec<_> = notices.iter().map(|(user, kind, _)| (*user, *kind)).collect();
    assert_eq!(told, sold.stakes.keys().map(|user| (*user, JobKind::Move)).collect::<Vec<_>>());

    // The payer of this order gives away their second ticket too.
    let (payer, order, _) = sold.orders[60].clone();
    let tickets = vec![sold.shop.order(order).lines[1].ticket];
    let offered = sold.shop.must(&payer, Command::OfferTransfer { tickets, email: None });
    let Reply::Transfer { transfer } = offered else { panic!("no transfer") };
    sold.shop.must(&sold.orders[0].0.clone(), Command::AcceptTransfer { transfer });
    sold.run(Command::MessageBuyers { show, message: "Hello".into() });
    sold.shop.now_ms = reminder_ms;
    sold.shop.must(&Actor::System, Command::Tick);
    while sold.shop.state.has_due() {
        sold.shop.must(&Actor::System, Command::Tick);
    }
    let jobs = query::show_jobs(&sold.shop.state, show).unwrap();
    let people = sold.stakes.len() as u32;
    let counts: Vec<_> = jobs.iter().map(|(_, job)| (job.kind, job.notices)).collect();
    assert_eq!(counts, [(JobKind::Move, people), (JobKind::Message, people), (JobKind::Reminder, people - 1)]);
}
