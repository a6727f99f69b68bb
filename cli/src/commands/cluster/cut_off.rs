//! Finds the voters that run, although the leader does not reach them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_raft::membership_plan::Plan;
use serde_json::Value;

use crate::operator_client::{OperatorArgs, Operators};

/// A node waits two election timeouts for the others.
const TIMEOUT: Duration = Duration::from_secs(3);

/// The ids of such voters, each with a live voter that reaches it, if there is one.
pub type CutOff = BTreeMap<u64, Option<u64>>;

pub async fn find(reach: &OperatorArgs, plan: &Plan) -> CutOff {
    let Ok(operators) = Operators::with_timeout(reach, TIMEOUT) else { return CutOff::new() };
    let away = plan.members.iter().filter(|member| member.voter && !member.live);
    let found = join_all(away.map(async |member| {
        let path = format!("/cluster/reach/{}", member.node_id);
        let query =
            async |address: &String| operators.request_at::<BTreeSet<u64>>(address, &path, None::<&Value>).await;
        let reaching: BTreeSet<u64> =
            join_all(operators.addresses.iter().map(query)).await.into_iter().flatten().flatten().collect();
        let reaching: Vec<_> = plan.members.iter().filter(|other| reaching.contains(&other.node_id)).collect();
        let via = reaching.iter().find(|other| other.voter && other.live).map(|other| other.node_id);
        // One that responds to the leader counts as failed for another reason, such as its disk.
        (!reaching.is_empty() && reaching.iter().all(|other| !other.leads)).then_some((member.node_id, via))
    }));
    found.await.into_iter().flatten().collect()
}
