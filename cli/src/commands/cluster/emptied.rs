//! Finds the members at whose addresses an empty node waits, as after the loss of a disk.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_raft::membership_plan::{MemberState, Plan};
use serde_json::Value;

use crate::node::operator::{NOT_READY, WaitingView};
use crate::operator_client::{OperatorArgs, Operators};

const TIMEOUT: Duration = Duration::from_secs(1);

/// The ids of such members, each with the operator address of the waiting node if `--operator` lists it.
pub type Emptied = BTreeMap<u64, Option<String>>;

pub async fn find(reach: &OperatorArgs, plan: &Plan) -> Emptied {
    let Ok(operators) = Operators::with_timeout(reach, TIMEOUT) else { return Emptied::new() };
    let away = plan.members.iter().filter(|member| !member.live);
    let found = join_all(away.map(async |member| {
        let (address, waits) = tokio::join!(operator_address(&operators, member), says_it_waits(member));
        (address.is_some() || waits.unwrap_or(false)).then_some((member.node_id, address))
    }));
    found.await.into_iter().flatten().collect()
}

async fn operator_address(operators: &Operators, member: &MemberState) -> Option<String> {
    let found = join_all(operators.addresses.iter().map(async |address| {
        let waiting = operators.request_at::<WaitingView>(address, "/cluster/waiting", None::<&Value>).await.ok()?;
        (waiting.peer_addr == member.peer_addr).then(|| address.clone())
    }));
    found.await.into_iter().flatten().next()
}

async fn says_it_waits(member: &MemberState) -> reqwest::Result<bool> {
    let http = reqwest::Client::builder().timeout(TIMEOUT).no_proxy().tls_certs_only([]).build()?;
    let mut response = http.get(format!("http://{}/readyz", member.http_addr)).send().await?;
    Ok(response.chunk().await?.is_some_and(|body| body == NOT_READY))
}
