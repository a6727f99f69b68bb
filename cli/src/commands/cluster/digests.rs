//! Compares the digests of `shop.toml` that the nodes report.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use serde_json::Value;

use crate::operator_client::{OperatorArgs, Operators};

const TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the operator addresses by their digests. Nodes that `holdfast setup` has not made report none.
pub async fn read(reach: &OperatorArgs) -> BTreeMap<String, Vec<String>> {
    let mut digests: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let Ok(operators) = Operators::with_timeout(reach, TIMEOUT) else { return digests };
    let query = |address| operators.request_at::<String>(address, "/cluster/digest", None::<&Value>);
    let reports = join_all(operators.addresses.iter().map(|address| query(address))).await;
    for (address, digest) in operators.addresses.iter().zip(reports) {
        digest.into_iter().for_each(|digest| digests.entry(digest).or_default().push(address.clone()));
    }
    digests
}

/// Names the machines with each file, if they differ.
pub fn describe(digests: &BTreeMap<String, Vec<String>>) -> Option<String> {
    let each: Vec<String> = digests.iter().map(|(digest, at)| format!("{digest} at {}", at.join(" and "))).collect();
    let remedy = "Give all machines the same file, and run `holdfast setup` on one after the other.";
    (each.len() > 1).then(|| format!("shop.toml differs: {}. {remedy}", each.join("; ")))
}
