//! The same walks with a box office, which holds, confirms and releases orders, and edits its categories meanwhile.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::command::{
    Actor, CategoryEdit, Command, Confirmation, Dates, Edit, Exchange, ExchangeStock, IssueFields, IssueItem,
    IssueStock, NewCategory, PriceEdit, RefundPart, StaffOrder,
};
use holdfast_ledger::entities::{CancelReason, Holding, IssueMethod, Order, OrderStatus};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{CategoryId, OrderId};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;

use super::{ENTRIES, Step, Walk, seeds};
use crate::shows::{category, dollars};
use crate::story::events_after;

const WALKS: u64 = 6;
const EXPIRED: OrderStatus = OrderStatus::Cancelled(CancelReason::Expired);

struct BoxOffice {
    walk: Walk,
    /// Two seated categories, and the standing one.
    categories: [CategoryId; 3],
    /// Each order as it was after the last entry.
    orders: BTreeMap<OrderId, Order>,
    /// The refusals, events and cases that the walk has met.
    met: BTreeSet<&'static str>,
}

impl BoxOffice {
    fn open(seed: u64) -> BoxOffice {
        let mut walk = Walk::open(seed);
        let shop = &mut walk.shop;
        let new = NewCategory { name: "Circle".into(), ..category(None, 30) };
        let Reply::Category { category, .. } = shop.sell(Command::PutCategory { show: shop.show, category: None, new })
        else {
            panic!("no category")
        };
        shop.sell(Command::AddSeats { show: shop.show, segments: vec![shop.segment(2, 3, None, None)] });
        let categories = [shop.seated, category, shop.standing];
        BoxOffice { walk, categories, orders: BTreeMap::new(), met: BTreeSet::new() }
    }

    fn recent_order(&mut self, fits: impl Fn(&Order) -> bool) -> Option<OrderId> {
        let fitting: Vec<_> = self.orders.iter().filter(|(_, order)| fits(order)).map(|(id, _)| *id).collect();
        self.walk.dice.recent(&fitting)
    }

    fn buyer(&mut self) -> (String, Option<String>, IssueFields) {
        let dice = &mut self.walk.dice;
        let mut one_of = |texts: [&str; 2]| dice.pick(&[None, Some(texts[0]), Some(texts[1])])?.map(String::from);
        let name = one_of(["Ada Lovelace", "Bob Miller"]).unwrap_or_default();
        let email = one_of(["bob@example.com", "ada@example.com"]);
        (name, email, IssueFields { external_id: one_of(["cart-1", "cart-2"]) })
    }

    fn hold(&mut self) -> Option<Command> {
        let (stock, quantity) = match self.walk.dice.below(4) {
            0 => (
                IssueStock::Seat(self.walk.any_ticket(|it| it.allocation.is_some() && it.holding == Holding::Free)?),
                1,
            ),
            _ => (IssueStock::Best(self.walk.dice.pick(&self.categories)), 1 + self.walk.dice.below(2)),
        };
        let items = vec![IssueItem { stock, price_name: None, price_seen: None }; quantity];
        let (name, email, tagged) = self.buyer();
        let order = Box::new(StaffOrder { show: self.walk.shop.show, items, method: None, name, email });
        Some(Command::IssueOrHold { order, tagged })
    }

    fn confirm(&mut self) -> Option<Command> {
        let is_late = self.walk.dice.below(2) == 0;
        let order = self.recent_order(|it| if is_late { it.status == EXPIRED } else { !it.is_sold() })?;
        let method = self.walk.dice.pick(&[IssueMethod::External, IssueMethod::Invoice])?;
        let (name, email, tagged) = self.buyer();
        let confirmation = Box::new(Confirmation { show: self.walk.shop.show, order, method, name, email });
        Some(Command::ConfirmHold { confirmation, tagged })
    }

    /// Returns the next step of a confirmed order. Most give its tickets back, so that the show does not stay sold out.
    fn after_confirmation(&mut self) -> Option<Command> {
        let show = self.walk.shop.show;
        let order = self.recent_order(|it| it.issued.is_some() && it.status == OrderStatus::Complete)?;
        Some(match self.walk.dice.below(6) {
            0..=1 => Command::RefundShowOrder { show, order, part: RefundPart::All },
            2 => Command::RecordRepaid { show, order },
            3..=4 => Command::RecordUnpaid { show, order, tagged: Default::default() },
            _ => {
                let tickets = vec![self.orders[&order].lines[0].ticket];
                let stock = ExchangeStock::Best(self.walk.dice.pick(&self.categories)?);
                let exchange = Exchange { tickets, to: show, stock };
                Command::ExchangeTickets { show, order, exchange, tagged: Default::default() }
            }
        })
    }

    fn edit(&mut self) -> Option<Command> {
        let (show, dice) = (self.walk.shop.show, &mut self.walk.dice);
        let category = dice.pick(&self.categories)?;
        let mut edit = CategoryEdit::default();
        match dice.below(6) {
            0 => {
                let segments = vec![dice.below(2) as u32];
                return Some(Command::MoveSeats { show, category, segments, tagged: Default::default() });
            }
            1 => edit.price = Some(dollars(20 + dice.below(20) as u64)),
            2 => edit.capacity = Some(Some(2 + dice.below(4) as u32)),
            _ => {
                let (name, limit) = (Some("Early".into()), Some(Some(1 + dice.below(3) as u32)));
                edit.prices = Some(vec![PriceEdit { name, price: Some(dollars(10)), limit, ..PriceEdit::default() }]);
            }
        }
        let edit = Box::new(Edit::Category { show, category, version: None, dates: Dates::One, edit });
        Some(Command::Edit { edit, tagged: Default::default() })
    }

    fn step(&mut self, entry: usize) -> Step {
        let command = match self.walk.dice.below(100) {
            0..=9 => self.hold()?,
            10..=18 => self.confirm()?,
            19..=21 => {
                let order = self.recent_order(Order::is_hold)?;
                Command::ReleaseHold { order, version: None, tagged: Default::default() }
            }
            22..=33 => self.after_confirmation()?,
            34..=39 => self.edit()?,
            40..=43 => {
                let payment = self.walk.dice.recent(&self.walk.payments)?;
                return Some((Actor::System, Command::RecordDeclined { payment, failure: "card_declined".into() }));
            }
            44..=49 => {
                self.walk.shop.now_ms += 16 * 60_000;
                return Some((Actor::System, Command::Tick));
            }
            _ => return self.walk.step(entry),
        };
        Some((self.walk.shop.seller.clone(), command))
    }

    fn apply(&mut self, commands: Vec<(Actor, Command)>) {
        let seq = self.walk.shop.state.meta().event_seq;
        self.met.extend(self.walk.apply(commands));
        for event in events_after(&self.walk.shop.state, seq).unwrap() {
            if event.event_type == EventType::OrderCreated {
                self.orders.insert(OrderId(event.entity), self.walk.shop.order(OrderId(event.entity)));
            }
        }
        self.check_orders();
        self.check_limits();
    }

    /// Checks that an order keeps its total, and that only an expired one comes back.
    fn check_orders(&mut self) {
        for (id, before) in &mut self.orders {
            let order = self.walk.shop.order(*id);
            assert_eq!(order.total_minor(), before.total_minor(), "{order:?} has lost its locked prices");
            let has_ended = matches!(before.status, OrderStatus::Cancelled(_)) && before.status != EXPIRED;
            assert!(!has_ended || order.status == before.status, "{before:?} has become {order:?}");
            let is_confirmed = order.issued.is_some() && before.issued.is_none();
            let cases = [
                (is_confirmed && !order.is_hold(), "a buyer's order is confirmed"),
                (is_confirmed && !order.attempts().is_empty(), "a declined order is confirmed"),
                (is_confirmed && before.status == EXPIRED, "an expired order is confirmed"),
                (is_confirmed && before.lines[0].ticket != order.lines[0].ticket, "standing tickets are replaced"),
                (
                    before.status == EXPIRED && !order.is_sold() && order.status != EXPIRED,
                    "an expired hold is released",
                ),
            ];
            self.met.extend(cases.into_iter().filter(|(is_met, _)| *is_met).map(|(_, case)| case));
            self.walk.tickets.extend(order.lines.iter().map(|line| line.ticket));
            *before = order;
        }
    }

    fn check_limits(&self) {
        for id in self.categories {
            let category = query::category(&self.walk.shop.state, id).unwrap().unwrap();
            let taken = category.stock.locked + category.stock.sold;
            assert!(category.capacity().is_none_or(|capacity| taken <= capacity), "{category:?}");
            let mut prices = category.prices.iter();
            assert!(prices.all(|price| price.rules.limit.is_none_or(|limit| price.taken <= limit)), "{category:?}");
        }
    }
}

#[test]
fn holds_and_their_confirmations_keep_stock_limits_and_tills() {
    let mut met = BTreeSet::new();
    for seed in seeds(WALKS) {
        eprintln!("seed {seed}");
        let mut office = BoxOffice::open(seed);
        for entry in 0..ENTRIES {
            let commands = (0..4).filter_map(|_| office.step(entry)).collect();
            office.apply(commands);
        }
        office.walk.cancel_and_settle();
        met.append(&mut office.met);
    }
    let cases = [
        "a buyer's order is confirmed",
        "a declined order is confirmed",
        "an expired order is confirmed",
        "standing tickets are replaced",
        "an expired hold is released",
    ];
    let others = ["order:exchanged", "order:refunded", "order_expired", "order_cancelled", "payment_in_progress"];
    for name in cases.into_iter().chain(others) {
        assert!(met.contains(name), "no walk met {name}");
    }
}
