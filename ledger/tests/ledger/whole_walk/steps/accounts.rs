//! People change their accounts, buy as guests, and are banned or erased.

use holdfast_ledger::command::Actor;
use holdfast_ledger::command::Command::*;
use holdfast_ledger::entities::{ApiVersion, OrderStatus, Purpose, Request, Roles, Scopes, User};
use holdfast_ledger::id::{ApiKeyId, RequestId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;

use super::super::plan::{Sent, Topic, opening, step};
use super::super::world::World;
use super::{none, only_if};

pub const ACCOUNTS: Topic = Topic {
    name: "accounts",
    steps: &[
        step("SignOut RefreshSession", 1, |w| {
            let (actor, user) = w.person(|_, _| true)?;
            w.one_of(actor, [SignOut { session: w.session(user)?.session }, RefreshSession])
        }),
        step("ChangeEmail", 2, |w| Some((w.account()?, ChangeEmail { email: w.email() }))),
        step("CorrectEmail", 2, |w| Some((w.operator(), CorrectEmail { user: w.user(|_| true)?.0, email: w.email() }))),
        step("ChangePassword", 1, |w| Some((w.account()?, ChangePassword { password_hash: "other".into() }))),
        step("RequestReset RequestTickets ResendTickets", 2, |w| {
            let (user, _) = w.user(|_| true)?;
            w.one_of(w.operator(), [RequestReset { user }, RequestTickets { user }, ResendTickets { user }])
        }),
        step("ResetPassword", 2, |w| {
            let (user, request) = request(w, Purpose::Reset)?;
            Some((Actor::Anonymous, ResetPassword { user, request, password_hash: "new".into() }))
        }),
        step("RequestVerification VerifyEmail", 2, verify),
        step("SetRoles", 1, |w| {
            let roles = Roles { seller: !w.one_in(4), operator_read: true, operator_admin: w.one_in(2) };
            Some((w.operator(), SetRoles { user: w.user(|it| it.guest.is_none())?.0, roles }))
        }),
        step("CreateApiKey", 2, |w| {
            let scopes = Scopes { read: true, sell: true, buy: true };
            Some((w.account()?, CreateApiKey { name: "Till".into(), scopes, token_hash: [7; 32].into() }))
        }),
        step("RevokeApiKey PinApiKey", 1, |w| {
            let row = w.key(Table::ApiKeys)?;
            let key = ApiKeyId(row.last());
            let pin = PinApiKey { key, version: w.maybe(ApiVersion::V0_3), tagged: none() };
            w.one_of(w.actor(UserId(row.first()))?, [RevokeApiKey { key }, pin])
        }),
        step("SetSalesSummary", 2, |w| Some((w.account()?, SetSalesSummary { daily: !w.one_in(4) }))),
    ],
};

pub const GUESTS: Topic = Topic {
    name: "guests",
    steps: &[
        opening("BeginGuest", 2, begin_guest),
        step("SetGuestEmail", 1, |w| Some((w.person(|_, it| is_guest(it))?.0, SetGuestEmail { email: w.email() }))),
        step("SetOrderEmail", 4, |w| {
            let has_guest = |user| w.person(|id, it| id == user && is_guest(it)).is_some();
            let (order, row) = w.order(|it| !matches!(it.status, OrderStatus::Cancelled(_)) && has_guest(it.user))?;
            Some((w.actor(row.user)?, SetOrderEmail { order, email: w.email(), tagged: none() }))
        }),
        step("ResumeGuest", 3, resume_guest),
        step("OpenOrders", 2, |w| {
            let (order, row) = w.order(|it| query::user(&w.state, it.user).unwrap().is_some_and(|it| is_guest(&it)))?;
            let visitor = w.person(|_, it| is_guest(it)).and_then(|(actor, _)| w.maybe(actor));
            let command =
                OpenOrders { email: w.email_of(row.user)?, orders: vec![order], agent: none(), tagged: none() };
            Some((visitor.unwrap_or(Actor::Anonymous), command))
        }),
        step("ClaimGuest", 2, |w| {
            let (guest, _) = w.person(|_, it| it.guest.is_some_and(|guest| guest.proven.is_some()))?;
            Some((guest, ClaimGuest { password_hash: w.maybe("hash".into()) }))
        }),
        step("RequestVerification VerifyEmail", 3, verify),
        step("CollectGuestOrders", 2, |w| {
            Some((w.person(|_, it| it.verified && !is_guest(it))?.0, CollectGuestOrders))
        }),
    ],
};

pub const ERASURES: Topic = Topic {
    name: "erasures",
    steps: &[
        step("EraseUser", 2, |w| {
            let (user, _) = w.user(|_| true)?;
            Some((w.actor(user).unwrap_or(w.operator()), EraseUser { user }))
        }),
        step("EraseGuest", 1, |w| Some((w.operator(), EraseGuest { user: w.user(is_guest)?.0 }))),
        step("BanUser", 1, |w| Some((w.operator(), BanUser { user: w.user(|it| !it.banned)?.0 }))),
        step("UnbanUser", 3, |w| Some((w.operator(), UnbanUser { user: w.user(|it| it.banned)?.0 }))),
    ],
};

fn is_guest(user: &User) -> bool {
    user.guest.is_some()
}

fn request(w: &World, purpose: Purpose) -> Option<(UserId, RequestId)> {
    let (key, _) = w.pick(Table::Requests, |it: &Request| it.purpose == purpose)?;
    Some((UserId(key.first()), RequestId(key.last())))
}

pub fn verify(w: &World) -> Sent {
    match request(w, Purpose::Verify) {
        Some((user, request)) => Some((Actor::Anonymous, VerifyEmail { user, request })),
        None => Some((w.person(|_, it| !it.verified && !is_guest(it))?.0, RequestVerification)),
    }
}

/// Opens the link in a guest's email.
fn resume_guest(w: &World) -> Sent {
    let (user, _) = w.user(is_guest)?;
    Some((Actor::Anonymous, ResumeGuest { user, email: w.email_of(user)?, agent: none() }))
}

pub fn begin_guest(w: &World) -> Sent {
    only_if(w.count(Table::Users, |it: &User| is_guest(it) && !it.erased && it.sessions > 0) < 2)?;
    Some((Actor::Anonymous, BeginGuest { agent: none() }))
}
