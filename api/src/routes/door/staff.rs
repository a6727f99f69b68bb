//! Authorisation at a door: the seller, or staff with the token of one of its gates.
//!
//! Each request reads the gate, so revocation takes effect
//! immediately. The ledger checks the revocation again when it applies a scan.

use std::convert::Infallible;

use axum::extract::FromRequestParts;
use holdfast_ledger::command::{Actor, Scanner};
use holdfast_ledger::entities::{Door, DoorCounts, Gate, GateFields, Permission, Show, Ticket};
use holdfast_ledger::id::{GateId, ShowId};
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::request::Parts;

use crate::app::{App, Ledger};
use crate::extract::gate_token::{self, GATE_TOKEN};
use crate::extract::session::Caller;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;

/// The credentials of a door request. A gate token has priority over a session.
pub enum Credentials {
    Token(String),
    Session(Result<Caller, ApiError>),
}

impl FromRequestParts<App> for Credentials {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Credentials, Infallible> {
        Ok(match parts.headers.get(GATE_TOKEN) {
            Some(token) => Credentials::Token(token.to_str().unwrap_or_default().trim().into()),
            None => Credentials::Session(Caller::from_request_parts(parts, app).await),
        })
    }
}

/// Somebody who may use a door.
pub struct Staff {
    pub door: Door,
    pub show: Show,
    /// `None` for the seller.
    pub gate: Option<(GateId, Gate)>,
    pub actor: Actor,
    /// Whether they may find orders, and so see all answers.
    pub finds_orders: bool,
    /// Whether they may list the organiser's discount codes.
    pub sees_codes: bool,
}

impl Staff {
    /// Returns whether they list and admit a ticket of their door. Add-ons need a gate that names them.
    pub fn takes(&self, ticket: &Ticket) -> bool {
        self.gate.as_ref().map_or(&GateFields::default(), |(_, gate)| &gate.tagged).takes(ticket)
    }

    /// Returns the door's counters and the number of tickets that are expected. A gate that names categories counts
    /// its own admissions, and the tickets of those categories.
    pub fn counts(&self, state: &Ledger) -> Result<(DoorCounts, u32), StoreError> {
        let (counts, expected) = query::door_counts(state, self.door, &self.show)?;
        let Some((id, Gate { tagged: GateFields { categories: Some(named), .. }, .. })) = &self.gate else {
            return Ok((counts, expected));
        };
        let categories = query::categories(state, &self.show)?;
        let expected = categories.iter().filter(|(id, _)| named.contains(id)).map(|(_, it)| it.stock.sold).sum();
        let admitted = query::gate(state, *id)?.map_or(0, |gate| gate.admitted);
        Ok((DoorCounts { admitted, ..counts }, expected))
    }

    pub fn scanner(&self) -> Scanner {
        match &self.gate {
            Some((id, _)) => Scanner::Gate(*id),
            None => Scanner::Account { show: Some(self.door.show), gate: String::new() },
        }
    }
}

impl Credentials {
    /// Checks the credentials for the show whose id is in the path. The read is linearizable, so later reads of the
    /// request need not contact the leader.
    pub async fn check(self, app: &App, show: &str) -> Result<Staff, ApiError> {
        self.read(app, show, false).await
    }

    /// Like [`Credentials::check`], but passes a replaced link too. The ledger decides what that may still record.
    pub async fn check_or_replaced(self, app: &App, show: &str) -> Result<Staff, ApiError> {
        self.read(app, show, true).await
    }

    async fn read(self, app: &App, show: &str, passes_replaced: bool) -> Result<Staff, ApiError> {
        let seen = match self {
            Credentials::Token(token) => {
                let show = path_id(show, "id")?;
                app.read(Consistency::Linearizable, |state| at_gate(state, show, &token)).await?
            }
            Credentials::Session(caller) => {
                let caller = caller?;
                let show = path_id(show, "id")?;
                app.read(Consistency::Linearizable, |state| signed_in(state, show, &caller)).await?
            }
        };
        let staff = seen.value.map_err(|refusal| refused(&refusal, seen.now_ms).log_index(seen.index))?;
        if !passes_replaced && staff.gate.as_ref().is_some_and(|(_, gate)| gate.revoked_ms.is_some()) {
            let replaced = ApiError::forbidden("gate_revoked", "This gate's link was replaced");
            return Err(replaced.member("replaced", &true).log_index(seen.index));
        }
        Ok(staff)
    }
}

fn signed_in(state: &Ledger, show: ShowId, caller: &Caller) -> Result<Result<Staff, Refusal>, StoreError> {
    let door = query::door_of_user(state, caller.principal(), show)?;
    let permitted = query::permit(state, caller.principal(), door.seller, Permission::Door)?;
    let show = permitted.and(query::show_of_door(state, door)?);
    let finds_orders = query::may(state, caller.principal(), door.seller, Permission::FindOrders)?;
    let sees_codes = caller.sees_codes() && query::may(state, caller.principal(), door.seller, Permission::Shows)?;
    Ok(show.map(|show| Staff { door, show, gate: None, actor: caller.actor(), finds_orders, sees_codes }))
}

/// Passes a replaced link too.
fn at_gate(state: &Ledger, show: ShowId, text: &str) -> Result<Result<Staff, Refusal>, StoreError> {
    let found = gate_token::find(state, text)?.filter(|(_, gate)| gate.door.show == show);
    let (Some((id, gate)), Some(show)) = (found, query::show(state, show)?) else {
        return Ok(Err(Refusal::GateNotFound));
    };
    if !query::gate_uploads(state, &gate)? {
        return Ok(Err(Refusal::GateRevoked));
    }
    Ok(Ok(Staff {
        door: gate.door,
        show,
        gate: Some((id, gate)),
        actor: Actor::Anonymous,
        finds_orders: false,
        sees_codes: false,
    }))
}
