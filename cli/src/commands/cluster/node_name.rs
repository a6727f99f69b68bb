//! A member as an operator names it: by its id, or by an address that `holdfast cluster status` shows.

use std::collections::BTreeSet;
use std::str::FromStr;

use holdfast_raft::membership_plan::Plan;

use super::leader::planned;
use super::show;
use crate::addresses::ListenAddress;
use crate::failure::Failure;
use crate::operator_client::Operators;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NodeName {
    Id(u64),
    /// Its address for peers or for clients.
    Address(ListenAddress),
}

impl FromStr for NodeName {
    type Err = String;

    fn from_str(typed: &str) -> Result<NodeName, String> {
        let unknown = |_| "neither a node's id nor a HOST:PORT that `holdfast cluster status` shows".to_string();
        typed.trim().parse().map(NodeName::Id).or_else(|_| typed.parse().map(NodeName::Address).map_err(unknown))
    }
}

impl NodeName {
    /// Returns the member's id. An address is looked up at the leader.
    pub async fn id(&self, operators: &Operators) -> Result<u64, Failure> {
        match self {
            NodeName::Id(id) => Ok(*id),
            NodeName::Address(address) => member_at(&planned(operators, None).await?, address),
        }
    }
}

fn member_at(plan: &Plan, address: &ListenAddress) -> Result<u64, Failure> {
    let is_it = |recorded: &str| recorded.parse().as_ref() == Ok(address);
    let there = plan.members.iter().filter(|member| is_it(&member.peer_addr) || is_it(&member.http_addr));
    let ids: BTreeSet<u64> = there.map(|member| member.node_id).collect();
    match ids.first() {
        Some(id) if ids.len() == 1 => Ok(*id),
        Some(_) => Err(Failure::usage(format!("{address}: {} are there: name one by its id", show::nodes(&ids)))),
        None => Err(Failure::refused(
            "not_a_member".into(),
            format!("no member has the address {address} for peers or clients: see `holdfast cluster status`"),
        )),
    }
}

#[cfg(test)]
mod tests {
    use holdfast_raft::membership_plan::View;
    use holdfast_raft::types::NodeRecord;

    use super::*;

    #[test]
    fn an_address_names_the_one_member_that_has_it() {
        let node = |id, peer: &str, http: &str| {
            (id, NodeRecord { peer_addr: peer.into(), http_addr: http.into(), ..NodeRecord::default() })
        };
        let nodes = [node(1, "127.0.0.1:4000", "a:3000"), node(5, "b:4000", "b:3000"), node(9, "b:4000", "b:3001")];
        let plan = View { nodes: nodes.into(), ..View::default() }.plan(None, 0);
        let found = |typed: &str| member_at(&plan, &typed.parse().unwrap()).map_err(|failure| failure.message);
        assert_eq!((found("localhost:4000"), found("http://a:3000/"), found("b:3001")), (Ok(1), Ok(1), Ok(9)));
        assert!(found("b:4000").unwrap_err().contains("nodes 5 and 9"));
        assert!(found("c:4000").unwrap_err().contains("no member"));
        assert_eq!("4000".parse(), Ok(NodeName::Id(4000)));
        assert!("node".parse::<NodeName>().unwrap_err().contains("neither"));
    }
}
