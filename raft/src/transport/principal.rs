//! The holder of a certificate, by the URI among its names: `holdfast://<cluster>/<who>`.
//!
//! The cluster is its id in 32 hex digits. `<who>` is a node's id. For a node that has no id yet, it is `instance-` and
//! the id of the data directory in 32 hex digits. It is `any` for nodes that share a certificate, and `operator` for an
//! operator. The membership connects a node's id with its directory, so either identifies it.

use std::fmt;

use crate::types::NodeId;

const SCHEME: &str = "holdfast://";
const INSTANCE: &str = "instance-";

/// The holder of a certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Principal {
    pub cluster_id: u128,
    pub who: PrincipalKind,
}

/// The holder's part in the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PrincipalKind {
    Node(NodeId),
    /// The node with this data directory.
    Instance(u128),
    AnyNode,
    Operator,
}

impl Principal {
    /// Reads the URI.
    pub fn parse(uri: &str) -> Option<Principal> {
        let (cluster, who) = uri.strip_prefix(SCHEME)?.split_once('/')?;
        let who = match who {
            "any" => PrincipalKind::AnyNode,
            "operator" => PrincipalKind::Operator,
            who => match who.strip_prefix(INSTANCE) {
                Some(instance) => PrincipalKind::Instance(id_of(instance)?),
                None if who.bytes().all(|byte| byte.is_ascii_digit()) => PrincipalKind::Node(who.parse().ok()?),
                None => return None,
            },
        };
        Some(Principal { cluster_id: id_of(cluster)?, who })
    }

    /// Returns whether the holder may act as this node.
    pub fn may_be(&self, node_id: NodeId, instance: u128) -> bool {
        match self.who {
            PrincipalKind::Node(id) => id == node_id,
            PrincipalKind::Instance(id) => id == instance,
            PrincipalKind::AnyNode => true,
            PrincipalKind::Operator => false,
        }
    }
}

impl fmt::Display for Principal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{SCHEME}{:032x}/", self.cluster_id)?;
        match self.who {
            PrincipalKind::Node(id) => write!(f, "{id}"),
            PrincipalKind::Instance(id) => write!(f, "{INSTANCE}{id:032x}"),
            PrincipalKind::AnyNode => f.write_str("any"),
            PrincipalKind::Operator => f.write_str("operator"),
        }
    }
}

/// Parses an id of 128 bits from its 32 hex digits.
fn id_of(text: &str) -> Option<u128> {
    let is_hex = text.len() == 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_hex { u128::from_str_radix(text, 16).ok() } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_principal_is_read_as_it_is_written() {
        for who in
            [PrincipalKind::Node(7), PrincipalKind::Instance(0xab), PrincipalKind::AnyNode, PrincipalKind::Operator]
        {
            let principal = Principal { cluster_id: 0xc1, who };
            assert_eq!(Principal::parse(&principal.to_string()), Some(principal));
        }
        let cluster = format!("{:032x}", 0xc1);
        for bad in ["", "https://x/1", "holdfast://c1/1", "holdfast://"] {
            assert_eq!(Principal::parse(bad), None, "{bad}");
        }
        for who in ["", "-1", "+1", "1/2", "instance-1", "somebody", "99999999999999999999"] {
            assert_eq!(Principal::parse(&format!("holdfast://{cluster}/{who}")), None, "{who}");
        }
    }

    #[test]
    fn a_holder_can_only_speak_as_itself() {
        let may_be = |who| Principal { cluster_id: 1, who }.may_be(7, 70);
        assert!(
            may_be(PrincipalKind::Node(7)) && may_be(PrincipalKind::Instance(70)) && may_be(PrincipalKind::AnyNode)
        );
        assert!(
            !may_be(PrincipalKind::Node(8)) && !may_be(PrincipalKind::Instance(7)) && !may_be(PrincipalKind::Operator)
        );
    }
}
