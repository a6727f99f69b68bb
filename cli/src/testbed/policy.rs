//! Changes the ledger's policy through an operator listener, and restores it.

use std::time::Duration;

use reqwest::Method;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::operator_client::Operators;
use crate::testbed::cluster::Cluster;

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);
const LOCKS: &str = "locks_per_user_max";
const COOLDOWN: &str = "cooldown_after_expiries";

/// A change that can be undone.
pub struct PolicyChange {
    operators: Operators,
    before: Value,
}

impl PolicyChange {
    /// Lets each user of the operator's cluster hold at least `locks` tickets at a time, and turns the cool-down off.
    /// A benchmark pays for few of its locks, and on a slow machine their time adds up to that of a hoarder.
    pub async fn raise_locks(operator: &str, locks: u32) -> Result<PolicyChange, Failure> {
        PolicyChange::make(Operators::at(&[operator.to_string()], RESPONSE_TIMEOUT)?, locks).await
    }

    /// Does the same in a cluster that this process has started.
    pub async fn raise_locks_here(cluster: &Cluster, locks: u32) -> Result<PolicyChange, Failure> {
        let operator = cluster.members[0].operator.to_string();
        PolicyChange::make(Operators::started_here(&[operator], RESPONSE_TIMEOUT)?, locks).await
    }

    async fn make(operators: Operators, locks: u32) -> Result<PolicyChange, Failure> {
        let before = exchange(&operators, Method::GET, None).await?;
        let change = PolicyChange { operators, before };
        let current = change.before[LOCKS].as_u64().unwrap_or(0);
        change.put(json!({ LOCKS: current.max(u64::from(locks)), COOLDOWN: 0 })).await?;
        Ok(change)
    }

    /// Restores the limit and the cool-down.
    pub async fn undo(self) -> Result<(), Failure> {
        self.put(json!({ LOCKS: self.before[LOCKS], COOLDOWN: self.before[COOLDOWN] })).await
    }

    async fn put(&self, changes: Value) -> Result<(), Failure> {
        exchange(&self.operators, Method::PUT, Some(&changes)).await.map(|_| ())
    }
}

/// Lets anybody sell in a cluster that this process has started, also once it is live.
pub async fn let_anybody_sell(cluster: &Cluster) -> Result<(), Failure> {
    let operators = Operators::started_here(&[cluster.members[0].operator.to_string()], RESPONSE_TIMEOUT)?;
    // A benchmark may run release 0.7.0, which has no such rule and needs none.
    if exchange(&operators, Method::GET, None).await?.get("sellers").is_some() {
        exchange(&operators, Method::PUT, Some(&json!({ "sellers": "anybody" }))).await?;
    }
    Ok(())
}

async fn exchange(operators: &Operators, method: Method, body: Option<&Value>) -> Result<Value, Failure> {
    let address = &operators.addresses[0];
    let response = operators.exchange(method, address, "/cluster/policy", body).await;
    let (status, body) = response?;
    match status.is_success() {
        true => Ok(body),
        false => Err(Failure::failed(format!("--operator {address}: {}", body["error"].as_str().unwrap_or("refused")))),
    }
}
