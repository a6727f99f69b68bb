//! A log entry while it is applied: its callers and their rights, earlier outcomes, and new ids.
//!
//! The caller's session was checked when the request arrived, but may be out of date. So the actor is checked against
//! the state again: an earlier ban or sign-out counts. Then come the idempotency key and the command.

pub(crate) mod accounts;
pub(crate) mod bookings;
pub(crate) mod box_office;
pub(crate) mod changes;
pub(crate) mod cluster;
pub(crate) mod door;
pub(crate) mod emit;
pub(crate) mod expected;
mod fill;
pub(crate) mod history;
pub(crate) mod idempotency;
mod key_scope;
pub(crate) mod listings;
pub(crate) mod orders;
pub(crate) mod organisers;
pub(crate) mod payments;
pub(crate) mod payouts;
pub(crate) mod questions;
pub(crate) mod refunds;
mod rollback;
pub(crate) mod rooms;
pub(crate) mod seasons;
pub(crate) mod shows;
pub(crate) mod tickets;
pub(crate) mod transfers;
pub(crate) mod words;

use std::collections::{BTreeMap, BTreeSet};

use crate::command::{Actor, Expected, Service};
use crate::entities::{ApiKey, KeyHolder, Language, Principal, Roles, Session, SignedIn, User, Workplace};
use crate::id::{Id, OrderId, SessionId, TicketId, UserId};
use crate::outcome::{Outcome, Refusal, Reply, Settled};
use crate::state::{Meta, State};
use crate::storage::event_row::EventRow;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::show_rows::ShowRows;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The reason why a command ends early: a refusal, or a failure of the store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Stop {
    Refused(Refusal),
    Store(StoreError),
}

impl From<Refusal> for Stop {
    fn from(refusal: Refusal) -> Stop {
        Stop::Refused(refusal)
    }
}

impl From<StoreError> for Stop {
    fn from(error: StoreError) -> Stop {
        Stop::Store(error)
    }
}

/// The result of a running command.
pub(crate) type Decided = Result<Reply, Stop>;

/// Returns the reply to a command that had nothing to change.
pub(crate) fn unchanged() -> Decided {
    Ok(Reply::Unchanged)
}

/// Separates refusals from failures of the store.
pub(crate) fn settle<T>(decided: Result<T, Stop>) -> Result<Result<T, Refusal>, StoreError> {
    match decided {
        Ok(reply) => Ok(Ok(reply)),
        Err(Stop::Refused(refusal)) => Ok(Err(refusal)),
        Err(Stop::Store(error)) => Err(error),
    }
}

/// The caller, after the check against the state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Caller {
    System,
    Anonymous,
    /// `session` is `None` for a program that acts by an API key.
    User {
        id: UserId,
        session: Option<SessionId>,
        roles: Roles,
        workplace: Workplace,
    },
    Service(Service),
}

impl Caller {
    /// Returns the calling user.
    pub fn user(&self) -> Result<UserId, Refusal> {
        match self {
            Caller::User { id, .. } => Ok(*id),
            Caller::Anonymous => Err(Refusal::NotSignedIn),
            Caller::System | Caller::Service(_) => Err(Refusal::Forbidden),
        }
    }

    /// Returns the calling user, with the organiser for whom they act.
    pub fn principal(&self) -> Result<Principal, Refusal> {
        let workplace = if let Caller::User { workplace, .. } = self { *workplace } else { Workplace::Chosen };
        Ok(Principal { user: self.user()?, workplace })
    }

    /// Returns the calling user and their session. A program with an API key has no session.
    pub fn session(&self) -> Result<(UserId, SessionId), Refusal> {
        match self {
            Caller::User { id, session: Some(session), .. } => Ok((*id, *session)),
            Caller::Anonymous => Err(Refusal::NotSignedIn),
            _ => Err(Refusal::Forbidden),
        }
    }

    /// Returns the calling user, if they may sell.
    pub fn seller(&self) -> Result<UserId, Refusal> {
        match self {
            Caller::User { id, roles, .. } if roles.seller => Ok(*id),
            Caller::User { .. } => Err(Refusal::Forbidden),
            _ => self.user(),
        }
    }

    /// Allows operators with the right to make changes, and the cluster itself.
    pub fn operator(&self) -> Result<(), Refusal> {
        self.allowed(matches!(self, Caller::System | Caller::User { roles: Roles { operator_admin: true, .. }, .. }))
    }

    /// Allows operators with the right to make changes, the notifications service, and the cluster itself.
    pub fn operator_or_notifications(&self) -> Result<(), Refusal> {
        if *self == Caller::Service(Service::Notifications) { Ok(()) } else { self.operator() }
    }

    /// Allows operators with the right to make changes, the payments service, and the cluster itself.
    pub fn operator_or_payments(&self) -> Result<(), Refusal> {
        if *self == Caller::Service(Service::Payments) { Ok(()) } else { self.operator() }
    }

    /// Allows the payments service and the cluster itself.
    pub fn payments(&self) -> Result<(), Refusal> {
        self.allowed(matches!(self, Caller::System | Caller::Service(Service::Payments)))
    }

    pub fn system(&self) -> Result<(), Refusal> {
        self.allowed(*self == Caller::System)
    }

    fn allowed(&self, allowed: bool) -> Result<(), Refusal> {
        match self {
            _ if allowed => Ok(()),
            Caller::Anonymous => Err(Refusal::NotSignedIn),
            _ => Err(Refusal::Forbidden),
        }
    }
}

/// The entry that is being applied, on its state.
pub(crate) struct Entry<'a, S> {
    pub state: &'a mut State<S>,
    event_seq_before: u64,
    ids_minted: u32,
    /// The events that are not yet in a row of the outbox.
    pub events: Option<EventRow>,
    /// The users that this entry has read, and whether their rows have changed. Each row is written once, because
    /// commands change a user several times, and an entry often has many commands about one seller.
    users: BTreeMap<UserId, (User, bool)>,
    pub cached: ShowRows,
    /// Whether the current command's caller was allowed to act as a member of staff. The audit resets it.
    pub acts_as_staff: bool,
    /// Whether the current command's caller is a user without an operator's rights.
    pub is_by_user: bool,
    /// The tickets and the money that the current command's caller saw, if they have named them.
    pub expected: Option<Expected>,
    /// The current command's user and language, if its request names one that the shop has.
    pub reader: Option<(Option<UserId>, Language)>,
    /// Whether the events of orders and refunds ask for no email. Only an import sets it.
    pub is_silent: bool,
    /// Whether a new lock is for a party on a waiting list.
    pub is_serving: bool,
    /// The sold orders that have changed, and whose sellers' balances have not followed yet.
    pub touched: BTreeSet<OrderId>,
    /// The orders whose answers have to be counted again.
    recounted: BTreeSet<OrderId>,
    /// The free tickets that the current command has locked or sold, while renewals need to know them.
    pub taken_tickets: Option<Vec<TicketId>>,
    /// The order whose tickets are being sold, with its payer, so that its row is not read for each of them.
    completing: Option<(OrderId, UserId)>,
    /// The ledger time of the entry before this one.
    pub previous_ms: u64,
}

impl<'a, S: Write> Entry<'a, S> {
    pub fn new(state: &'a mut State<S>) -> Entry<'a, S> {
        let (event_seq_before, previous_ms) = (state.meta.event_seq, state.meta.now_ms);
        Entry {
            state,
            event_seq_before,
            ids_minted: 0,
            events: None,
            users: BTreeMap::new(),
            cached: ShowRows::new(),
            acts_as_staff: false,
            is_by_user: false,
            expected: None,
            reader: None,
            is_silent: false,
            is_serving: false,
            touched: BTreeSet::new(),
            recounted: BTreeSet::new(),
            taken_tickets: None,
            completing: None,
            previous_ms,
        }
    }

    /// Ends the entry: sweeps, and writes the last events, the changed shows and users, and the meta row. Returns the number of
    /// events.
    pub fn finish(mut self) -> Result<u32, StoreError> {
        self.sweep()?;
        self.write_answer_counts()?;
        self.write_events()?;
        self.write_shows()?;
        for (id, (user, changed)) in &self.users {
            if *changed {
                self.state.put(Table::Users, id.as_bytes(), user)?;
            }
        }
        self.state.write_meta()?;
        Ok((self.state.meta.event_seq - self.event_seq_before) as u32)
    }

    pub fn user(&mut self, id: UserId) -> Result<Option<User>, StoreError> {
        if let Some((user, _)) = self.users.get(&id) {
            return Ok(Some(user.clone()));
        }
        let user: Option<User> = self.state.row(Table::Users, id.as_bytes())?;
        if let Some(user) = &user {
            self.users.insert(id, (user.clone(), false));
        }
        Ok(user)
    }

    /// Returns a user that another row refers to.
    pub fn user_required(&mut self, id: UserId) -> Result<User, StoreError> {
        self.user(id)?.ok_or_else(|| corrupt(Table::Users, id.as_bytes(), "missing"))
    }

    /// Writes a user's counters, or fields for which `update_user` has already raised the version.
    pub fn put_user(&mut self, id: UserId, user: &User) {
        self.users.insert(id, (user.clone(), true));
    }

    pub fn meta(&mut self) -> &mut Meta {
        &mut self.state.meta
    }

    /// Returns whether the cluster's version has a feature.
    pub fn has(&self, feature: Feature) -> bool {
        feature.enabled(self.state.meta.version)
    }

    pub fn now_ms(&self) -> u64 {
        self.state.meta.now_ms
    }

    /// Returns a new id, unique in the lineage.
    pub fn mint(&mut self) -> Id {
        let id = Id::mint(self.state.meta.lineage, self.state.meta.index, self.ids_minted);
        self.ids_minted += 1;
        id
    }

    /// Returns the ordinal of this entry's next id.
    pub fn next_ordinal(&self) -> u32 {
        self.ids_minted
    }

    /// Returns the outcome of a refusal by this entry.
    pub fn refused(&self, refusal: Refusal) -> Outcome {
        self.outcome(Err(refusal))
    }

    /// Returns the outcome of a decision by this entry.
    pub fn outcome(&self, settled: Settled) -> Outcome {
        Outcome { settled, decided_at: self.state.meta.index, replayed: false }
    }

    /// Checks the actor against the state. An earlier ban or sign-out counts.
    pub fn check_actor(&mut self, actor: &Actor) -> Result<Caller, Stop> {
        match actor {
            Actor::System => Ok(Caller::System),
            Actor::Anonymous => Ok(Caller::Anonymous),
            Actor::Service(service) => Ok(Caller::Service(*service)),
            Actor::User(signed_in) => self.check_signed_in(signed_in, Workplace::Chosen),
            Actor::ForOrganiser { .. } if !self.has(Feature::NamedOrganisers) => {
                let (needs, version) = (Feature::NamedOrganisers.since(), self.state.meta.version);
                Err(Refusal::VersionTooLow { needs, version }.into())
            }
            Actor::ForOrganiser { signed_in, organiser } => {
                self.check_signed_in(signed_in, Workplace::Named(*organiser))
            }
            Actor::InLanguage { .. } if !self.has(Feature::Languages) => {
                Err(Refusal::VersionTooLow { needs: Feature::Languages.since(), version: self.state.meta.version }
                    .into())
            }
            Actor::InLanguage { signed_in: None, .. } => Ok(Caller::Anonymous),
            Actor::InLanguage { signed_in: Some(signed_in), organiser, .. } => {
                self.check_signed_in(signed_in, organiser.map_or(Workplace::Chosen, Workplace::Named))
            }
            Actor::ApiKey(holder) => self.check_key_holder(holder),
        }
    }

    /// Checks that a user's account and session are valid, and that they signed in under the current epoch.
    pub fn check_signed_in(&mut self, signed_in: &SignedIn, workplace: Workplace) -> Result<Caller, Stop> {
        let SignedIn { user: id, session, .. } = *signed_in;
        self.reclaim_user(id)?;
        let user: User = self.user(id)?.ok_or(Refusal::NotSignedIn)?;
        if user.banned {
            return Err(Refusal::Banned.into());
        }
        let row: Option<Session> = self.state.row(Table::Sessions, &keys::pair(id.0, session.0))?;
        if !row.is_some_and(|row| user.accepts(signed_in, &row, self.state.meta.version, self.now_ms())) {
            return Err(Refusal::NotSignedIn.into());
        }
        Ok(Caller::User { id, session: Some(session), roles: user.roles, workplace })
    }

    /// Checks a program's API key. The program acts for a user, but never as an operator.
    fn check_key_holder(&mut self, holder: &KeyHolder) -> Result<Caller, Stop> {
        let KeyHolder { user: id, key } = *holder;
        self.reclaim_user(id)?;
        let user: User = self.user(id)?.ok_or(Refusal::NotSignedIn)?;
        if user.banned {
            return Err(Refusal::Banned.into());
        }
        let row: Option<ApiKey> = self.state.row(Table::ApiKeys, &keys::pair(id.0, key.0))?;
        let workplace = row.ok_or(Refusal::NotSignedIn)?.workplace();
        let roles = Roles { seller: user.roles.seller, operator_read: false, operator_admin: false };
        Ok(Caller::User { id, session: None, roles, workplace })
    }
}
