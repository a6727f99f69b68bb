//! Tells a buyer how many tickets are left, if several categories each have enough but share a capacity.

use holdfast_ledger::command::{Command, Party, Preference};
use holdfast_ledger::compat::{OrderItems, OrderRequest};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;

use crate::app::{App, Ledger, RefusedCommand};
use crate::wire::error::ApiError;

/// The quantities of an order that names several categories.
pub struct Wanted {
    show: ShowId,
    quantities: Vec<(CategoryId, u32)>,
}

impl Wanted {
    pub fn of(command: &Command) -> Option<Wanted> {
        let (OrderItems::Parties(parties) | OrderItems::Mixed(_, parties)) = OrderRequest::of(command)?.items else {
            return None;
        };
        let quantity = |party: &Party| match &party.preference {
            Preference::Categories(ids) if ids.len() == 1 => Some((ids[0], party.quantity)),
            _ => None,
        };
        Some(Wanted { show: parties.get(1)?.show, quantities: parties.iter().map(quantity).collect::<Option<_>>()? })
    }
}

/// Returns the error of a rejected order, with `together` if a shared capacity is the reason.
pub async fn explained(app: &App, wanted: Option<Wanted>, refused: RefusedCommand) -> ApiError {
    let is_shortage = matches!(refused.refusal, Refusal::SoldOut { .. } | Refusal::AllHeld { .. });
    let error = ApiError::from(refused);
    let Some(Wanted { show, quantities }) = wanted.filter(|_| is_shortage) else { return error };
    let room = |state: &Ledger| match query::show(state, show)? {
        Some(show) => query::room_together(state, &show, &quantities),
        None => Ok(None),
    };
    let together = app.read(Consistency::Stale, room).await.ok().and_then(|read| read.value);
    match together {
        Some(together) => error.member("together", &together),
        None => error,
    }
}
