//! Shows at sizes and in orders that golden scripts cannot cover.

mod best_available;
mod cancellation;
mod contested;
mod discounts;
mod door;
mod email_search;
mod hostile;
mod order_search;
mod rooms;
mod rows;
mod seat_maps;
mod sections;
mod sizes;
mod trade_agreement;

use holdfast_ledger::command::{Actor, Batch, Command, NewCategory, NewSegment, Party, Preference, Submitted};
use holdfast_ledger::entities::{Order, Policy, ShowDetails, SignedIn};
use holdfast_ledger::id::{CategoryId, OrderId, ShowId};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_ledger::outcome::{Reply, Settled};
use holdfast_ledger::query;
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::MemoryStore;
use holdfast_ledger::version::{Version, Versions};

use crate::arbitrary::SHOW_INDEX;
use crate::walk::NOON_MS;

const STARTS_MS: u64 = NOON_MS + 100 * 86_400_000;

/// A ledger with a seller, and for most tests a published show with a seated and a standing category.
pub struct Shop {
    state: State<MemoryStore>,
    now_ms: u64,
    seller: Actor,
    show: ShowId,
    seated: CategoryId,
    standing: CategoryId,
}

fn dollars(digits: u64) -> Decimal {
    Decimal { digits, decimals: 0 }
}

fn gala(tickets_per_buyer_max: u32) -> Box<ShowDetails> {
    let (name, venue, tickets_per_buyer_max) = ("Gala".into(), "Hall".into(), Some(tickets_per_buyer_max));
    Box::new(ShowDetails { name, venue, starts_ms: STARTS_MS, tickets_per_buyer_max, ..ShowDetails::default() })
}

fn category(capacity: Option<u32>, price: u64) -> NewCategory {
    let name = if capacity.is_some() { "Floor" } else { "Stalls" }.into();
    NewCategory {
        name,
        price: dollars(price),
        prices: vec![("Free".into(), dollars(0))],
        capacity,
        by_name_only: false,
    }
}

impl Shop {
    /// Opens a shop without a show.
    fn at(version: Version) -> Shop {
        let state = State::open(MemoryStore::default()).expect("a store in memory");
        let (show, seated, standing) = Default::default();
        let mut shop = Shop { state, now_ms: NOON_MS, seller: Actor::Anonymous, show, seated, standing };
        shop.must(&Actor::System, Command::RaiseVersion { to: version, certificate: None });
        let policy =
            Policy { locks_per_user_max: 1_000, cooldown_after_expiries: 0, ..shop.state.meta().policy.clone() };
        shop.must(&Actor::System, Command::SetPolicy(policy));
        shop.seller = shop.sign_up("seller");
        shop
    }

    fn with_show(tickets_per_buyer_max: u32, capacity: u32) -> Shop {
        Shop::with_show_at(Versions::SHIPPED.max, tickets_per_buyer_max, capacity)
    }

    fn with_show_at(version: Version, tickets_per_buyer_max: u32, capacity: u32) -> Shop {
        let mut shop = Shop::at(version);
        let create = Command::CreateShow { details: gala(tickets_per_buyer_max), currency: Currency::USD };
        let Reply::Show { show, .. } = shop.sell(create) else { panic!("no show") };
        assert_eq!(show.0.log_index(), SHOW_INDEX);
        [shop.seated, shop.standing] = [category(None, 40), category(Some(capacity), 20)].map(|new| {
            let Reply::Category { category, .. } = shop.sell(Command::PutCategory { show, category: None, new }) else {
                panic!("no category")
            };
            category
        });
        shop.sell(Command::PublishShow { show });
        Shop { show, ..shop }
    }

    /// Applies the commands as one entry.
    fn apply(&mut self, commands: Vec<(Actor, Command)>) -> Vec<Settled> {
        let commands = commands.into_iter().map(|(actor, command)| Submitted { actor, idempotency: None, command });
        let batch = Batch { time_ms: self.now_ms, commands: commands.collect() };
        let applied = self.state.apply(self.state.meta().index + 1, &batch).expect("a store in memory");
        applied.outcomes.into_iter().map(|outcome| outcome.settled).collect()
    }

    fn ask(&mut self, actor: &Actor, command: Command) -> Settled {
        self.apply(vec![(actor.clone(), command)]).remove(0)
    }

    fn must(&mut self, actor: &Actor, command: Command) -> Reply {
        self.ask(actor, command).expect("the command succeeds")
    }

    fn sell(&mut self, command: Command) -> Reply {
        self.must(&self.seller.clone(), command)
    }

    fn sign_up(&mut self, name: &str) -> Actor {
        let (email, password_hash) = (format!("{name}@example.com"), "$argon2id$".into());
        signed_in(&self.must(&Actor::Anonymous, Command::SignUp { email, password_hash, agent: String::new() }))
    }

    fn segment(&self, row: usize, seats: usize, rank: Option<u32>, best: Option<u32>) -> NewSegment {
        let seats = (1..=seats).map(|seat| seat.to_string()).collect();
        NewSegment { category: self.seated, section: "Stalls".into(), row: row.to_string(), seats, rank, best }
    }

    fn party(&self, category: CategoryId, quantity: u32) -> Party {
        let preference = Preference::Categories(vec![category]);
        Party { show: self.show, quantity, preference, price_max: None, price_names: Vec::new() }
    }

    fn order(&self, id: OrderId) -> Order {
        query::order(&self.state, id).expect("a store in memory").expect("an order")
    }

    fn availability(&self, id: ShowId) -> query::Availability {
        let show = query::show(&self.state, id).expect("a store in memory").expect("a show");
        query::availability(&self.state, id, &show, self.now_ms).expect("a store in memory")
    }

    fn check(&self) {
        assert_eq!(check_invariants(&self.state), Ok(()));
    }
}

fn signed_in(reply: &Reply) -> Actor {
    let Reply::SignedIn { user, session, epoch } = *reply else { panic!("{reply:?}") };
    Actor::User(SignedIn { user, session, epoch })
}
