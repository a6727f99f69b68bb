//! Random sales of one show, with guests, waiting lists, moves, late payments and hostile commands between them. The
//! full scan runs after every entry.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::command::{Actor, Command, NewTicket, Party};
use holdfast_ledger::entities::{OrderStatus, TicketDetails};
use holdfast_ledger::id::{OrderId, PaymentId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::{Reply, Settled};
use holdfast_ledger::query;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use super::{STARTS_MS, Shop, category, dollars, gala, signed_in};
use crate::arbitrary::about_shows;

const LIMIT: u32 = 5;

/// A step: its kind, and two numbers that choose its actor, subject and values.
type Step = (u8, usize, usize);

struct Walk {
    shop: Shop,
    buyers: Vec<Actor>,
    orders: Vec<(Actor, OrderId)>,
    payments: Vec<(PaymentId, OrderId)>,
    loose: Vec<TicketId>,
}

/// Returns one of the last three items.
fn recent<T>(items: &[T], number: usize) -> Option<&T> {
    items.iter().rev().nth(number % items.len().clamp(1, 3))
}

fn loose_seat(number: usize) -> TicketDetails {
    let [event_name, row, seat] = ["Play".into(), "A".into(), (number % 3).to_string()].map(Some);
    let starts_ms = Some(STARTS_MS + (number / 3 % 2) as u64 * 60_000);
    TicketDetails { event_name, row, seat, starts_ms, ..TicketDetails::default() }
}

impl Walk {
    fn of_buyer(&self, (kind, first, second): Step) -> Option<(Actor, Command)> {
        let (shop, buyer) = (&self.shop, self.buyers[first % self.buyers.len()].clone());
        let (category, quantity) = ([shop.seated, shop.standing][second % 2], (second / 2 % 3 + 1) as u32);
        let of_order = |command: fn(OrderId) -> Command| {
            recent(&self.orders, first).map(|(owner, order)| (owner.clone(), command(*order)))
        };
        let command = match kind {
            0..=4 => Command::PlaceBestOrder(shop.party(category, quantity)),
            5 => Command::PlaceBestOrder(Party { price_names: vec!["Free".into()], ..shop.party(category, 1) }),
            6..=7 => Command::JoinWaitingList { category, quantity },
            8 => Command::LeaveWaitingList { category },
            9 => Command::SetGuestEmail { email: ["bob@example.com", "gus@example.com"][second % 2].into() },
            10 => return of_order(|order| Command::CancelOrder { order, version: None }),
            11 => return of_order(|order| Command::ConfirmOrder { order }),
            _ => return of_order(|order| Command::BeginPayment { order, token: "tok_visa".into() }),
        };
        Some((buyer, command))
    }

    fn of_provider(&self, (kind, first, second): Step) -> Option<(Actor, Command)> {
        let (payment, order) = *recent(&self.payments, first)?;
        let command = match kind {
            16..=19 => Command::RecordAuthorized { payment, fence: self.shop.order(order).fence },
            20..=21 => Command::RecordCaptured { payment },
            22 => Command::RecordVoided { payment },
            23 => Command::RecordRefundFailed { payment, failure: "lost_card".into() },
            _ => Command::RecordExternalRefund { payment, amount_refunded_minor: [333, 2_000, 4_000][second % 3] },
        };
        Some((Actor::System, command))
    }

    fn of_seller(&self, (kind, first, second): Step) -> Option<(Actor, Command)> {
        let (show, ticket) = (self.shop.show, recent(&self.loose, first).copied());
        let command = match kind {
            26 => {
                let new = category(Some(second as u32 % 8), 20 + first as u64 % 2);
                Command::PutCategory { show, category: Some(self.shop.standing), new }
            }
            27 => {
                let mut details = gala(LIMIT);
                details.starts_ms += second as u64 % 2 * 60_000;
                Command::ReviseShow { show, details, version: None }
            }
            28..=29 => {
                let (title, price, details) = ("Seat".into(), dollars(second as u64 % 3 + 1), loose_seat(second));
                Command::CreateTicket(NewTicket { title, price, currency: Currency::USD, external_id: None, details })
            }
            30 => {
                let details = Some(loose_seat(second));
                Command::ReviseTicket {
                    ticket: ticket?,
                    title: None,
                    price: None,
                    details,
                    timing: None,
                    version: None,
                }
            }
            31 => Command::WithdrawTicket { ticket: ticket? },
            _ => Command::RelistTicket { ticket: ticket?, price: None },
        };
        Some((self.shop.seller.clone(), command))
    }

    fn command(&mut self, step: Step) -> Option<(Actor, Command)> {
        match step.0 {
            0..=15 => self.of_buyer(step),
            16..=25 => self.of_provider(step),
            26..=32 => self.of_seller(step),
            33 => Some((Actor::Anonymous, Command::BeginGuest { agent: String::new() })),
            kind => {
                self.shop.now_ms += if kind == 34 && step.1.is_multiple_of(4) { 25 * 3_600_000 } else { 16 * 60_000 };
                Some((Actor::System, Command::Tick))
            }
        }
    }

    fn learn(&mut self, actor: Actor, settled: &Settled) {
        match settled {
            Ok(Reply::Order { order, version: 0 }) => self.orders.push((actor, *order)),
            Ok(Reply::Payment { payment, order }) if actor != Actor::System => self.payments.push((*payment, *order)),
            Ok(Reply::Ticket { ticket, version: 0 }) => self.loose.push(*ticket),
            Ok(reply @ Reply::SignedIn { .. }) => self.buyers.push(signed_in(reply)),
            _ => {}
        }
    }

    /// Checks the limit from the orders alone, and that no seat has two tickets.
    fn check(&self) {
        self.shop.check();
        let mut held: BTreeMap<UserId, usize> = BTreeMap::new();
        for (_, order) in query::orders(&self.shop.state, |_| true, None, 100).unwrap().rows {
            if order.status.holds_tickets() || order.status == OrderStatus::Complete {
                *held.entry(order.user).or_default() += order.lines.len();
            }
        }
        assert!(held.values().all(|tickets| *tickets <= LIMIT as usize), "{held:?}");
        assert_eq!(query::duplicate_seats(&self.shop.state, None, 1).unwrap().rows, []);
    }
}

fn open() -> Walk {
    let mut shop = Shop::with_show(LIMIT, 5);
    let segments = vec![shop.segment(1, 4, None, None), shop.segment(2, 3, None, None)];
    shop.sell(Command::AddSeats { show: shop.show, segments });
    let buyers = ["bob", "carol", "dave"].map(|name| shop.sign_up(name)).to_vec();
    Walk { shop, buyers, orders: Vec::new(), payments: Vec::new(), loose: Vec::new() }
}

fn seeded(cases: u32) -> TestRunner {
    let config = Config { cases, failure_persistence: None, max_shrink_iters: 100, ..Config::default() };
    TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha))
}

#[test]
fn random_sales_keep_every_counter_and_limit() {
    let entries = vec(vec((0..36u8, 0..60usize, 0..60usize), 1..4), 20..50);
    let met = std::cell::RefCell::new(BTreeSet::new());
    let walk = |entries: Vec<Vec<Step>>| {
        let mut walk = open();
        for steps in entries {
            let commands: Vec<_> = steps.into_iter().filter_map(|step| walk.command(step)).collect();
            for ((actor, _), settled) in commands.clone().into_iter().zip(walk.shop.apply(commands)) {
                met.borrow_mut().extend(settled.as_ref().err().map(|refusal| refusal.code()));
                walk.learn(actor, &settled);
            }
            walk.check();
        }
        Ok(())
    };
    seeded(40).run(&entries, walk).unwrap();
    for code in ["all_held", "buyer_limit", "capacity_too_low", "email_required", "seat_taken", "ticket_changed"] {
        assert!(met.borrow().contains(code), "no walk met {code}");
    }
}

#[test]
fn any_command_about_a_show_has_an_outcome() {
    let hostile = |commands: Vec<(bool, Command)>| {
        let Walk { mut shop, buyers, .. } = open();
        for (by_seller, command) in commands {
            let actor = if by_seller { shop.seller.clone() } else { buyers[0].clone() };
            let (rows_hash, events) = (shop.state.meta().rows_hash, shop.state.meta().event_seq);
            if shop.ask(&actor, command).is_err() && shop.state.meta().event_seq == events {
                assert_eq!(shop.state.meta().rows_hash, rows_hash, "a refusal changes nothing");
            }
        }
        shop.check();
        Ok(())
    };
    seeded(60).run(&vec((prop::bool::weighted(0.7), about_shows()), 30), hostile).unwrap();
}
