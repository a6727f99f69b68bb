//! An early refusal is the one that apply gives, for every sender and form of an order.

use std::collections::BTreeSet;

use holdfast_ledger::command::{
    Actor, Batch, Command, IdempotencyKey, Issue, IssueFields, IssueItem, IssueStock, Seen, StaffOrder, Submitted,
    Wanted, WantedSeat,
};
use holdfast_ledger::compat::{OrderItems, OrderRequest};
use holdfast_ledger::entities::{IssueMethod, KeyHolder, Scopes};
use holdfast_ledger::id::{CategoryId, TicketId};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::state::State;

use super::Shop;

/// A show whose first seat is locked, whose second is sold, whose third is free, and whose floor is on hold.
struct Rush {
    shop: Shop,
    seats: Vec<TicketId>,
    senders: Vec<(&'static str, Actor)>,
}

fn order(items: OrderItems, replaces: bool) -> Command {
    OrderRequest { items, code: None, replaces, has_standard_prices: false }.into_command()
}

fn chosen(tickets: &[TicketId]) -> OrderItems<'static> {
    let seat = |id: &TicketId| WantedSeat { wanted: Wanted { ticket: *id, seen: Seen::Nothing }, price_name: None };
    OrderItems::Seats(tickets.iter().map(seat).collect())
}

fn items(stock: &[IssueStock]) -> Vec<IssueItem> {
    stock.iter().map(|stock| IssueItem { stock: *stock, price_name: None, price_seen: None }).collect()
}

impl Shop {
    fn key_of(&mut self, owner: &Actor) -> Actor {
        let scopes = Scopes { read: true, sell: true, buy: true };
        let create = Command::CreateApiKey { name: "Server".into(), scopes, token_hash: [1; 32].into() };
        let Reply::ApiKey { key } = self.must(owner, create) else { panic!("no key") };
        Actor::ApiKey(KeyHolder { user: owner.user().expect("a user"), key })
    }

    fn sale(&self, stock: &[IssueStock], email: Option<&str>) -> Command {
        let email = email.map(String::from);
        let issue =
            Issue { show: self.show, items: items(stock), method: IssueMethod::Cash, name: "Ada".into(), email };
        Command::IssueTickets(Box::new(issue))
    }

    /// Returns a hold that replaces those with the same external id, if it has one.
    fn hold(&self, stock: &[IssueStock], external_id: Option<&str>) -> Command {
        let order = StaffOrder { show: self.show, items: items(stock), method: None, name: String::new(), email: None };
        let replaces = external_id.map(|_| ());
        let tagged = IssueFields { external_id: external_id.map(String::from), replaces, ..IssueFields::default() };
        Command::IssueOrHold { order: Box::new(order), tagged }
    }
}

impl Rush {
    fn new() -> Rush {
        let mut shop = Shop::with_show(10, 2);
        shop.sell(Command::AddSeats { show: shop.show, segments: vec![shop.segment(1, 3, None, None)] });
        let row = query::segment(&shop.state, shop.show, 0).unwrap().expect("a segment");
        let seats: Vec<TicketId> = row.seats.seats.iter().map(|(_, ticket)| *ticket).collect();
        let [winner, loser] = ["winner", "loser"].map(|name| shop.sign_up(name));
        shop.must(&winner, order(chosen(&seats[..1]), false));
        shop.sell(shop.sale(&[IssueStock::Seat(seats[1])], None));
        shop.sell(shop.hold(&[IssueStock::Best(Some(shop.standing)); 2], Some("basket")));
        let seller = shop.seller.clone();
        let stranger = KeyHolder { user: loser.user().expect("a user"), key: Default::default() };
        let senders = vec![
            ("loser's key", shop.key_of(&loser)),
            ("seller's key", shop.key_of(&seller)),
            ("unknown key", Actor::ApiKey(stranger)),
            ("winner", winner),
            ("loser", loser),
            ("seller", seller),
        ];
        Rush { shop, seats, senders }
    }

    fn commands(&self) -> Vec<(&'static str, Command)> {
        let shop = &self.shop;
        let [locked, sold, free] = self.seats[..] else { panic!("three seats") };
        let seats = |tickets: &[TicketId]| tickets.iter().copied().map(IssueStock::Seat).collect::<Vec<_>>();
        let parties = |categories: &[CategoryId]| {
            OrderItems::Parties(categories.iter().map(|category| shop.party(*category, 2)).collect())
        };
        let floor = IssueStock::Best(Some(shop.standing));
        vec![
            ("order locked and free", order(chosen(&[locked, free]), false)),
            ("order locked, replacing", order(chosen(&[locked, free]), true)),
            ("order sold and free", order(chosen(&[sold, free]), false)),
            ("order free and locked", order(chosen(&[free, locked]), false)),
            ("order locked twice", order(chosen(&[locked, locked]), false)),
            ("order floor", order(parties(&[shop.standing]), false)),
            ("order floor and stalls", order(parties(&[shop.standing, shop.seated]), true)),
            ("hold locked and free", shop.hold(&seats(&[locked, free]), None)),
            ("hold locked twice", shop.hold(&seats(&[locked, locked]), None)),
            ("hold locked and floor", shop.hold(&[IssueStock::Seat(locked), floor], None)),
            ("hold sold", shop.hold(&seats(&[sold]), None)),
            ("hold floor", shop.hold(&[floor], None)),
            ("hold floor for another basket", shop.hold(&[floor], Some("other"))),
            ("hold floor for the same basket", shop.hold(&[floor], Some("basket"))),
            ("hold best pair", shop.hold(&[IssueStock::Best(None); 2], None)),
            ("hold best single", shop.hold(&[IssueStock::Best(None)], None)),
            ("issue floor", shop.sale(&[floor], None)),
            ("issue floor to a bad address", shop.sale(&[floor], Some("nowhere"))),
        ]
    }

    /// Compares each early refusal with apply. Returns the senders and commands that have one.
    fn rejected_early(&self, key: Option<&str>) -> BTreeSet<(&'static str, &'static str)> {
        let mut rejected = BTreeSet::new();
        for (sender, actor) in &self.senders {
            for (name, command) in self.commands() {
                let idempotency = key.map(|key| IdempotencyKey { key: key.into(), request_hash: 0 });
                let submitted = Submitted { actor: actor.clone(), idempotency, command };
                let Some(refusal) = query::early_refusal(&self.shop.state, &submitted, self.shop.now_ms).unwrap()
                else {
                    continue;
                };
                let mut copy = State::open(self.shop.state.store().clone()).unwrap();
                let batch = Batch { time_ms: self.shop.now_ms, commands: vec![submitted] };
                let outcome = copy.apply(copy.meta().index + 1, &batch).unwrap().outcomes.remove(0);
                assert_eq!(outcome.settled, Err(refusal), "{sender}: {name}");
                let user = actor.user().expect("a user");
                assert!(key.is_none_or(|key| !query::is_remembered(&copy, user, key).unwrap()), "{sender}: {name}");
                rejected.insert((*sender, name));
            }
        }
        rejected
    }
}

#[test]
fn keys_pairs_and_holds_are_rejected_early_unless_an_idempotency_key_records_it() {
    let rush = Rush::new();
    let without_key = rush.rejected_early(None);
    let with_key = rush.rejected_early(Some("first"));
    let of_buyers = ["order locked and free", "order locked, replacing", "order floor", "order floor and stalls"];
    let of_staff =
        ["hold locked and free", "hold floor", "hold floor for another basket", "hold best pair", "issue floor"];
    for (senders, commands, recorded) in [
        (["loser", "loser's key"], &of_buyers[..], "order sold and free"),
        (["seller", "seller's key"], &of_staff[..], "hold sold"),
    ] {
        for sender in senders {
            for name in commands {
                assert!(
                    with_key.contains(&(sender, name)) && without_key.contains(&(sender, name)),
                    "{sender}: {name}"
                );
            }
            assert!(without_key.contains(&(sender, recorded)) && !with_key.contains(&(sender, recorded)), "{sender}");
        }
    }
}

#[test]
fn no_early_refusal_hides_one_that_comes_before_it() {
    let changes: [fn(&mut Shop); 4] = [
        |shop| shop.now_ms += shop.state.meta().policy.lock_ttl_ms,
        |shop| _ = shop.sell(Command::CancelShow { show: shop.show, message: String::new() }),
        |shop| _ = shop.must(&Actor::System, Command::BanUser { user: shop.seller.user().expect("a user") }),
        |shop| {
            let mut policy = shop.state.meta().policy.clone();
            policy.idempotency_keys_per_user_max = 1;
            shop.must(&Actor::System, Command::SetPolicy(policy));
            let submitted = Submitted {
                actor: shop.seller.clone(),
                idempotency: Some(IdempotencyKey { key: "first".into(), request_hash: 1 }),
                command: Command::PlaceOrder { tickets: Vec::new() },
            };
            let batch = Batch { time_ms: shop.now_ms, commands: vec![submitted] };
            shop.state.apply(shop.state.meta().index + 1, &batch).unwrap();
        },
    ];
    for change in changes {
        let mut rush = Rush::new();
        change(&mut rush.shop);
        for key in [None, Some("first"), Some("second"), Some("")] {
            rush.rejected_early(key);
        }
    }
}
