//! Turns the steps of a walk into entries, with the ids that the ledger has created so far.

use std::collections::BTreeMap;

use holdfast_ledger::command::{
    Actor, Batch, Command, IdempotencyKey, ListingChange, NewTicket, Seen, Service, Submitted, Wanted,
};
use holdfast_ledger::entities::{Fence, Policy, SignedIn, TicketDetails};
use holdfast_ledger::id::{Id, OrderId, PaymentId, PlaceId, RequestId, TicketId, UserId};
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_ledger::outcome::{Applied, Reply};
use holdfast_ledger::version::{FIRST, Version};

use super::{Ask, Does, NOON_MS, Says, See, Step};

/// Knows the ids that the ledger has created, and their owners.
#[derive(Debug, Clone, Default)]
pub struct Walker {
    /// The version of the cluster.
    version: Version,
    clock_ms: u64,
    users: Vec<SignedIn>,
    /// The epoch under which a password is checked now, as far as the walker has seen.
    epochs: BTreeMap<UserId, u32>,
    tickets: Vec<(TicketId, UserId)>,
    orders: Vec<(OrderId, UserId)>,
    /// The first ticket of each order.
    ordered: Vec<(OrderId, TicketId)>,
    payments: Vec<(PaymentId, OrderId)>,
    /// Locked tickets, in the order of their locks.
    locked: Vec<TicketId>,
    places: Vec<(PlaceId, (TicketId, UserId))>,
    keyed: Option<Submitted>,
    requests: Vec<(RequestId, UserId)>,
}

impl Walker {
    /// Returns a walker in a cluster at version 1.
    pub fn new() -> Walker {
        Walker::at(FIRST)
    }

    /// Returns a walker in a cluster at `version`.
    pub fn at(version: Version) -> Walker {
        Walker { version, clock_ms: NOON_MS, ..Walker::default() }
    }

    /// Returns the entry that begins every walk: the policy, the version, and four people.
    pub fn opening(&self, policy: &Policy) -> Vec<Batch> {
        let signed_up = |who: &str| Submitted {
            actor: Actor::Anonymous,
            idempotency: None,
            command: sign_up(format!("{who}@example.com")),
        };
        let people = ["a", "b", "c", "d"].map(signed_up);
        let raise = Command::RaiseVersion { to: self.version, certificate: None };
        let raise = (self.version > FIRST).then(|| system(raise));
        let commands = std::iter::once(system(Command::SetPolicy(policy.clone()))).chain(raise).chain(people).collect();
        vec![Batch { time_ms: NOON_MS, commands }]
    }

    /// Returns the entry of `step`.
    pub fn batch(&mut self, step: &Step) -> Batch {
        self.clock_ms = self.clock_ms.saturating_add_signed(step.clock_ms);
        Batch { time_ms: self.clock_ms, commands: step.asks.iter().map(|ask| self.submitted(ask)).collect() }
    }

    /// Learns the new ids from the outcomes of `batch`.
    pub fn learn(&mut self, batch: &Batch, applied: &Applied) {
        for (submitted, outcome) in batch.commands.iter().zip(&applied.outcomes) {
            let user = submitted.actor.user();
            if submitted.idempotency.is_some() {
                self.keyed = Some(submitted.clone());
            }
            match (&outcome.settled, &submitted.command) {
                (Ok(Reply::SignedIn { user, session, epoch }), _) => {
                    let signed_in = SignedIn { user: *user, session: *session, epoch: *epoch };
                    self.epochs.insert(*user, *epoch);
                    match self.users.iter_mut().find(|known| known.user == *user) {
                        Some(known) => *known = signed_in,
                        None => self.users.push(signed_in),
                    }
                }
                (Ok(Reply::Request { user, request, .. }), _) => remember(&mut self.requests, *request, *user),
                (
                    Ok(Reply::Done),
                    Command::BanUser { user } | Command::EraseUser { user } | Command::ResetPassword { user, .. },
                ) => {
                    *self.epochs.entry(*user).or_default() += 1;
                }
                (Ok(Reply::Ticket { ticket, .. }), _) => remember(&mut self.tickets, *ticket, user.expect("a seller")),
                (Ok(Reply::Tickets(created)), _) => {
                    self.tickets.extend(created.iter().flatten().map(|(id, _)| (*id, user.expect("a seller"))));
                }
                (Ok(Reply::Order { .. }), Command::ReleaseLock { .. } | Command::RefuseRefund { .. }) => (),
                (Ok(Reply::Order { order, .. }), Command::PlaceOrder { tickets }) => {
                    remember(&mut self.orders, *order, user.expect("a buyer"));
                    remember(&mut self.ordered, *order, tickets[0].ticket);
                    self.locked.extend(tickets.iter().map(|wanted| wanted.ticket));
                }
                (Ok(Reply::Place { place, ticket, .. }), _) => {
                    remember(&mut self.places, *place, (*ticket, user.expect("a buyer")));
                }
                (Ok(Reply::Order { order, .. }), _) => remember(&mut self.orders, *order, user.expect("a buyer")),
                (Ok(Reply::Payment { payment, order }), _) => remember(&mut self.payments, *payment, *order),
                _ => (),
            }
        }
    }

    fn user(&self, number: u8) -> SignedIn {
        self.users[usize::from(number) % self.users.len()]
    }

    /// Returns the actor of a request about something that belongs to `owner`.
    fn by(&self, number: Option<u8>, owner: UserId) -> Actor {
        let owner = || self.users.iter().find(|known| known.user == owner).copied();
        Actor::User(number.map(|number| self.user(number)).or_else(owner).unwrap_or(self.users[0]))
    }

    fn ticket(&self, number: u8) -> (TicketId, UserId) {
        back(&self.tickets, number).unwrap_or((TicketId(nothing()), UserId(nothing())))
    }

    fn order(&self, number: u8) -> (OrderId, UserId) {
        back(&self.orders, number).unwrap_or((OrderId(nothing()), UserId(nothing())))
    }

    fn submitted(&self, ask: &Ask) -> Submitted {
        let plain = |actor, command| Submitted { actor, idempotency: None, command };
        // The hash covers the request and not the command, because the ids in it depend on the division into entries.
        let request_hash =
            format!("{ask:?}").bytes().fold(0, |hash, byte| hash * 31 % 1_000_000_007 + u128::from(byte));
        let keyed = |actor, command, key: &Option<u8>| {
            let idempotency = key.map(|key| IdempotencyKey { key: format!("key {key}"), request_hash });
            Submitted { actor, idempotency, command }
        };
        match ask {
            Ask::SignUp { .. } | Ask::SignIn { .. } | Ask::SignOut { .. } => self.of_user(ask),
            Ask::Account { user, does } => plain(Actor::User(self.user(*user)), account(*does)),
            Ask::Forgot { user } => plain(Actor::Anonymous, Command::RequestReset { user: self.user(*user).user }),
            Ask::Mail { request, reset } => plain(Actor::Anonymous, self.mail(*request, *reset)),
            Ask::Ban { user } => system(Command::BanUser { user: self.user(*user).user }),
            Ask::Unban { user } => system(Command::UnbanUser { user: self.user(*user).user }),
            Ask::Erase { user } => system(Command::EraseUser { user: self.user(*user).user }),
            Ask::Sell { .. } | Ask::Edit { .. } | Ask::Schedule { .. } | Ask::Withdraw { .. } => self.of_seller(ask),
            Ask::Revise { .. } | Ask::Relist { .. } => self.of_seller(ask),
            Ask::Together { .. } | Ask::ChangeListing { .. } | Ask::Bar { .. } => self.of_listing(ask),
            Ask::Order { user, tickets, seen, key } => {
                let seen = match *seen {
                    See::Nothing => Seen::Nothing,
                    See::Price(price) => Seen::Price(tens(price)),
                    See::PriceMax(price) => Seen::PriceMax(tens(price)),
                    See::Version(version) => Seen::Version(u64::from(version)),
                };
                let tickets = tickets.iter().map(|ticket| Wanted { ticket: self.ticket(*ticket).0, seen }).collect();
                keyed(Actor::User(self.user(*user)), Command::PlaceOrder { tickets }, key)
            }
            Ask::Cancel { by, order, version, key } => {
                let (order, buyer) = self.order(*order);
                keyed(self.by(*by, buyer), Command::CancelOrder { order, version: version.map(u64::from) }, key)
            }
            Ask::Extend { by, order } => {
                let (order, buyer) = self.order(*order);
                plain(self.by(*by, buyer), Command::ExtendLock { order })
            }
            Ask::Pay { by, order, key } => {
                let (order, buyer) = self.order(*order);
                keyed(self.by(*by, buyer), Command::BeginPayment { order, token: "tok_visa".into() }, key)
            }
            Ask::Bank { payment, says } => plain(Actor::Service(Service::Payments), self.bank(*payment, *says)),
            Ask::Join { .. } | Ask::Leave { .. } | Ask::Take { .. } | Ask::Watch { .. } => self.of_waiting(ask),
            Ask::Release { order } => system(Command::ReleaseLock { order: self.order(*order).0 }),
            Ask::Refund { order } => system(Command::RequestRefund { order: self.order(*order).0 }),
            Ask::MoneyBack { by, order } => {
                let (order, buyer) = self.order(*order);
                plain(self.by(*by, buyer), Command::AskRefund { order, reason: "We are ill".into() })
            }
            Ask::RefuseRefund { order } => {
                system(Command::RefuseRefund { order: self.order(*order).0, reason: "It takes place".into() })
            }
            Ask::Admit { by, order } => self.admission(*by, *order),
            Ask::Again => self.keyed.clone().unwrap_or_else(|| system(Command::Tick)),
            Ask::Tick => system(Command::Tick),
        }
    }

    fn of_user(&self, ask: &Ask) -> Submitted {
        let (actor, command) = match ask {
            Ask::SignUp { address } => (Actor::Anonymous, sign_up(email(*address))),
            Ask::SignIn { user, stale } => {
                let user = self.user(*user).user;
                let epoch = self.epochs[&user];
                let epoch = if *stale { epoch.saturating_sub(1) } else { epoch };
                (Actor::Anonymous, Command::SignIn { user, epoch, agent: String::new() })
            }
            Ask::SignOut { user } => {
                let signed_in = self.user(*user);
                (Actor::User(signed_in), Command::SignOut { session: signed_in.session })
            }
            other => unreachable!("{other:?} is not about one's own account"),
        };
        Submitted { actor, idempotency: None, command }
    }

    fn of_waiting(&self, ask: &Ask) -> Submitted {
        let place = |number: u8| back(&self.places, number).map_or((TicketId(nothing()), UserId(nothing())), |at| at.1);
        let (actor, command) = match ask {
            Ask::Join { user, locked } => {
                let ticket = back(&self.locked, *locked).unwrap_or(TicketId(nothing()));
                (Actor::User(self.user(*user)), Command::JoinLine { ticket })
            }
            Ask::Leave { by, place: number } => {
                let (ticket, user) = place(*number);
                (self.by(*by, user), Command::LeaveLine { ticket })
            }
            Ask::Take { place: number } => {
                let (ticket, user) = place(*number);
                (self.by(None, user), Command::PlaceOrder { tickets: vec![Wanted { ticket, seen: Seen::Nothing }] })
            }
            Ask::Watch { user, ticket, watch } => {
                let ticket = self.ticket(*ticket).0;
                let command = if *watch { Command::WatchTicket { ticket } } else { Command::UnwatchTicket { ticket } };
                (Actor::User(self.user(*user)), command)
            }
            other => unreachable!("{other:?} is not about waiting"),
        };
        Submitted { actor, idempotency: None, command }
    }

    fn of_seller(&self, ask: &Ask) -> Submitted {
        let (actor, command) = match ask {
            Ask::Sell { user, price, euro, sale_ends, external } => {
                let currency = if *euro { "EUR".parse().expect("a currency") } else { Currency::USD };
                let sale_ends_ms = sale_ends.then_some(NOON_MS + 10 * 60_000);
                let new = NewTicket {
                    title: "A seat".into(),
                    price: tens(*price),
                    currency,
                    external_id: external.map(|number| format!("seat {number}")),
                    details: TicketDetails { sale_ends_ms, ..TicketDetails::default() },
                };
                (Actor::User(self.user(*user)), Command::CreateTicket(new))
            }
            Ask::Edit { by, ticket, price, version } => {
                let (ticket, seller) = self.ticket(*ticket);
                let (title, price, version) = ("A seat".into(), tens(*price), version.map(u64::from));
                (self.by(*by, seller), Command::EditTicket { ticket, title, price, version, details: None })
            }
            Ask::Schedule { by, ticket, price } => {
                let (ticket, seller) = self.ticket(*ticket);
                (self.by(*by, seller), Command::SchedulePrice { ticket, price: price.map(tens) })
            }
            Ask::Withdraw { by, ticket } => {
                let (ticket, seller) = self.ticket(*ticket);
                (self.by(*by, seller), Command::WithdrawTicket { ticket })
            }
            Ask::Revise { by, ticket, title, price, version } => {
                let (ticket, seller) = self.ticket(*ticket);
                let title = title.map(|number| ["A seat", "A good seat"][usize::from(number)].to_string());
                let (price, version) = (price.map(tens), version.map(u64::from));
                let revise = Command::ReviseTicket { ticket, title, price, details: None, timing: None, version };
                (self.by(*by, seller), revise)
            }
            Ask::Relist { by, ticket, price } => {
                let (ticket, seller) = self.ticket(*ticket);
                (self.by(*by, seller), Command::RelistTicket { ticket, price: price.map(tens) })
            }
            other => unreachable!("{other:?} is not a seller's"),
        };
        Submitted { actor, idempotency: None, command }
    }

    fn of_listing(&self, ask: &Ask) -> Submitted {
        let tagged = Default::default();
        let (actor, command) = match *ask {
            Ask::Together { user, count, split } => {
                let new = NewTicket {
                    title: "A seat".into(),
                    price: tens(1),
                    currency: Currency::USD,
                    external_id: None,
                    details: TicketDetails::default(),
                };
                let tickets = vec![(new, Default::default(), Default::default()); count.into()];
                (Actor::User(self.user(user)), Command::ListTogether { tickets, split, tagged })
            }
            Ask::ChangeListing { by, ticket, split, on_sale } => {
                let (ticket, seller) = self.ticket(ticket);
                let change = ListingChange { split, on_sale, ..Default::default() };
                (self.by(by, seller), Command::ChangeListing { ticket, change })
            }
            Ask::Bar { ticket, with_listing, barred: true } => {
                let ticket = self.ticket(ticket).0;
                (Actor::System, Command::BarTickets { ticket, with_listing, reason: "Forged".into(), tagged })
            }
            Ask::Bar { ticket, with_listing, .. } => {
                (Actor::System, Command::UnbarTickets { ticket: self.ticket(ticket).0, with_listing, tagged })
            }
            _ => unreachable!("{ask:?} is not about a listing"),
        };
        Submitted { actor, idempotency: None, command }
    }

    fn admission(&self, by: Option<u8>, order: u8) -> Submitted {
        let (order, ticket) = back(&self.ordered, order).unwrap_or((OrderId(nothing()), TicketId(nothing())));
        let seller = self.tickets.iter().find(|(known, _)| *known == ticket).map(|(_, seller)| *seller);
        let actor = self.by(by, seller.unwrap_or(UserId(nothing())));
        let command = Command::AdmitTicket { ticket, order, gate: "North".into() };
        Submitted { actor, idempotency: None, command }
    }

    fn mail(&self, request: u8, reset: bool) -> Command {
        let (request, user) = back(&self.requests, request).unwrap_or((RequestId(nothing()), self.users[0].user));
        match reset {
            true => Command::ResetPassword { user, request, password_hash: "$argon2id$y".into() },
            false => Command::VerifyEmail { user, request },
        }
    }

    fn bank(&self, number: u8, says: Says) -> Command {
        let (payment, order) = back(&self.payments, number).unwrap_or((PaymentId(nothing()), OrderId(nothing())));
        match says {
            Says::Intent(number) => Command::RecordIntent { payment, intent_id: format!("pi_{number}") },
            Says::Authorized { stale } => {
                let ordinal = u32::from_be_bytes(order.as_bytes()[8..].try_into().expect("four bytes"));
                let index = if stale { order.0.log_index() - order.0.log_index().min(1) } else { order.0.log_index() };
                Command::RecordAuthorized { payment, fence: Fence { index, ordinal } }
            }
            Says::Declined => Command::RecordDeclined { payment, failure: "card_declined".into() },
            Says::Captured => Command::RecordCaptured { payment },
            Says::CaptureFailed => Command::RecordCaptureFailed { payment, failure: "bank_error".into() },
            Says::Voided => Command::RecordVoided { payment },
            Says::Refunded => Command::RecordRefunded { payment },
            Says::RefundPending => Command::RecordRefundPending { payment },
            Says::RefundFailed => Command::RecordRefundFailed { payment, failure: "lost_card".into() },
            Says::RefundedOutside(fives) => {
                Command::RecordExternalRefund { payment, amount_refunded_minor: u64::from(fives) * 500 }
            }
            Says::Disputed(status) => Command::RecordDispute { payment, status },
            Says::AuthorizationCancelled => Command::RecordAuthorizationCancelled { payment },
            Says::Retry => Command::RetryCapture { payment },
        }
    }
}

fn account(does: Does) -> Command {
    match does {
        Does::Refresh => Command::RefreshSession,
        Does::Email(address) => Command::ChangeEmail { email: email(address) },
        Does::Password => Command::ChangePassword { password_hash: "$argon2id$z".into() },
        Does::Verify => Command::RequestVerification,
    }
}

fn email(address: u8) -> String {
    format!("{}@Example.com", ["A", "b", "e", "f"][usize::from(address)])
}

fn sign_up(email: String) -> Command {
    Command::SignUp { email, password_hash: "$argon2id$x".into(), agent: String::new() }
}

fn system(command: Command) -> Submitted {
    Submitted { actor: Actor::System, idempotency: None, command }
}

/// Returns ten units of the currency for each number: `2` → 20.
fn tens(tens: u8) -> Decimal {
    Decimal { digits: u64::from(tens) * 10, decimals: 0 }
}

/// Returns an id that does not exist.
fn nothing() -> Id {
    Id::from_bytes([0xff; 12])
}

/// Returns the `number`-th newest, starting again after the oldest.
fn back<T: Copy>(things: &[T], number: u8) -> Option<T> {
    (!things.is_empty()).then(|| things[things.len() - 1 - usize::from(number) % things.len()])
}

fn remember<K: PartialEq, V>(known: &mut Vec<(K, V)>, new: K, of: V) {
    if known.iter().all(|(known, _)| *known != new) {
        known.push((new, of));
    }
}
