//! `SetDeployment`: records the cluster's payment provider, and whether its events go to a broker.
//!
//! The payments service and the cluster itself can only move towards real money and a broker, so a process with the
//! wrong flags takes nothing back. An operator sets any value. One who sets the sandbox lets the nodes take
//! payments again.
//!
//! Story: "settings decide for the whole cluster".

use crate::entities::{Deployment, Provider};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::Reply;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    provider: Option<Provider>,
    relays_events: Option<bool>,
) -> Decided {
    caller.operator_or_payments()?;
    let before = entry.state.deployment()?;
    let may_lower = caller.user().is_ok();
    let after = Deployment {
        provider: provider.filter(|new| may_lower || *new > before.provider).unwrap_or(before.provider),
        relays_events: relays_events.filter(|new| may_lower || *new).unwrap_or(before.relays_events),
        payments_elsewhere: before.payments_elsewhere && !(may_lower && provider == Some(Provider::Sandbox)),
        ..before.clone()
    };
    if after == before {
        return unchanged();
    }
    entry.state.put(Table::Deployment, &[], &after)?;
    Ok(Reply::Done)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Command};
    use crate::entities::Service;
    use crate::market::Market;

    #[test]
    fn a_service_cannot_take_the_cluster_back_to_play_money() {
        let mut market = Market::newest();
        for provider in [Provider::StripeLive, Provider::Sandbox] {
            market.ask(
                &Actor::Service(Service::Payments),
                Command::SetDeployment { provider: Some(provider), relays_events: None },
            );
            assert_eq!(market.state.deployment().unwrap().provider, Provider::StripeLive);
        }
    }
}
