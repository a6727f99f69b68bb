//! `holdfast keys list`: shows each signing key with the node that has it, and the keys of the services.
//!
//! The ledger does not record whose a key is, so every address is queried for its own keys. A key belongs to no member
//! only if all members have responded, and none has named it.

use std::collections::{BTreeMap, BTreeSet};

use comfy_table::{Table, presets};
use futures_util::future::join_all;
use holdfast_events::wire::time::rfc3339;
use serde_json::{Value, json};

use super::RESPONSE_TIMEOUT;
use crate::commands::cluster::show;
use crate::failure::Failure;
use crate::node::keys::views::{KeyView, KeysView};
use crate::node::operator::StatusView;
use crate::operator_client::{OperatorArgs, Operators};

const NO_BODY: Option<&Value> = None;

/// The keys of the members that have responded, by their ids, and the members that have not.
struct Owners {
    views: BTreeMap<u64, KeysView>,
    missing: BTreeSet<u64>,
}

impl Owners {
    fn new(members: &BTreeSet<u64>, mut views: BTreeMap<u64, KeysView>) -> Owners {
        // A removed node may still run.
        views.retain(|node_id, _| members.contains(node_id));
        let missing = members.iter().copied().filter(|node_id| !views.contains_key(node_id)).collect();
        Owners { views, missing }
    }

    /// Returns the member that has a key, and the key's use there.
    fn find(&self, key_id: &str) -> Option<(u64, String)> {
        self.views.iter().find_map(|(&node_id, view)| {
            let state = if view.signing == key_id {
                format!("signs at node {node_id}")
            } else if let Some(next) = view.next.as_ref().filter(|next| next.key_id == key_id) {
                format!("signs at node {node_id} in {} s", next.signs_in_s)
            } else {
                let old = view.replaced.iter().find(|old| old.key_id == key_id)?;
                format!("signed at node {node_id}; retires in {} min", old.retires_in_s.div_ceil(60))
            };
            Some((node_id, state))
        })
    }

    /// Returns whether a key is still valid, although it certainly belongs to no member.
    fn is_orphaned(&self, key: &KeyView) -> bool {
        key.retired_ms.is_none() && self.missing.is_empty() && self.find(&key.key_id).is_none()
    }

    fn describe(&self, key: &KeyView) -> String {
        match self.find(&key.key_id) {
            _ if key.retired_ms.is_some() => "retired: its tickets and emailed links stay valid".to_string(),
            Some((_, state)) => state,
            None if self.is_orphaned(key) => "of no member".to_string(),
            None => format!("of {}, or of no member", show::nodes(&self.missing)),
        }
    }
}

async fn read(reach: &OperatorArgs) -> Result<(KeysView, Owners), Failure> {
    let operators = Operators::with_timeout(reach, RESPONSE_TIMEOUT)?;
    // The members are read after the keys, so a node that has just joined is among them if its key is listed.
    let (address, view) = operators.request_first::<KeysView>("/keys", NO_BODY).await?;
    let status: StatusView = operators.request_at(address, "/cluster/status", NO_BODY).await?;
    let members: BTreeSet<u64> = status.members.iter().map(|member| member.node_id).collect();
    let others = operators.addresses.iter().filter(|other| *other != address);
    let others = join_all(others.map(|other| keys_at(&operators, other))).await;
    let owners = Owners::new(&members, others.into_iter().flatten().chain([(status.node_id, view.clone())]).collect());
    Ok((view, owners))
}

/// Describes what the retirement of a key would end; `None` if no valid key has this id.
pub async fn loss(reach: &OperatorArgs, key_id: &str) -> Result<Option<String>, Failure> {
    let (view, owners) = read(reach).await?;
    let of_service = view.service_keys.iter().find(|key| key.key_id == key_id).map(|key| {
        format!("Each instance of the {} service that has this key stops, until it gets a new one.", key.service)
    });
    let of_node = view.keys.iter().find(|key| key.key_id == key_id && key.retired_ms.is_none()).map(|key| {
        format!("The users of this key ({}) are signed out, also guests in the checkout.", owners.describe(key))
    });
    Ok(of_service.or(of_node))
}

pub async fn run(reach: &OperatorArgs) -> Result<(), Failure> {
    let (view, owners) = read(reach).await?;
    if reach.json {
        say!("{}", to_json(&view, &owners));
    } else {
        print(&view, &owners);
    }
    Ok(())
}

/// Returns the id and the keys of the node at an address; `None` if it does not respond with both.
async fn keys_at(operators: &Operators, address: &str) -> Option<(u64, KeysView)> {
    let status: StatusView = operators.request_at(address, "/cluster/status", NO_BODY).await.ok()?;
    Some((status.node_id, operators.request_at(address, "/keys", NO_BODY).await.ok()?))
}

fn to_json(view: &KeysView, owners: &Owners) -> Value {
    let mut all = json!(view);
    for (at, key) in view.keys.iter().enumerate() {
        all["keys"][at]["node_id"] = json!(owners.find(&key.key_id).map(|(node_id, _)| node_id));
        all["keys"][at]["orphaned"] = json!(owners.is_orphaned(key));
    }
    all["missing_members"] = json!(owners.missing);
    all
}

fn print(view: &KeysView, owners: &Owners) {
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED).set_header(["key", "state"]);
    for key in &view.keys {
        table.add_row([key.key_id.clone(), owners.describe(key)]);
    }
    for key in &view.service_keys {
        let state = format!("of the {} service, since {}", key.service, rfc3339(key.registered_ms).as_str());
        table.add_row([key.key_id.clone(), state]);
    }
    say!("{table}");
    if !owners.missing.is_empty() {
        say!(
            "The keys of {} are not known. Name every member in --operator, and start or remove those that are down.",
            show::nodes(&owners.missing)
        );
    } else if view.keys.iter().any(|key| owners.is_orphaned(key)) {
        say!(
            "A key of no member stays valid until you run `holdfast keys retire KEY`. That signs out those who still \
             have a session with it, so choose a time without a sale. Tickets and emailed links stay valid."
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::keys::views::{NextView, ReplacedView};

    fn signing(key_id: &str) -> KeysView {
        KeysView {
            signing: key_id.into(),
            next: None,
            replaced: Vec::new(),
            keys: Vec::new(),
            service_keys: Vec::new(),
        }
    }

    fn key(key_id: &str) -> KeyView {
        KeyView { key_id: key_id.into(), registered_ms: 0, retired_ms: None }
    }

    #[test]
    fn a_key_is_of_no_member_only_if_all_members_have_responded() {
        let rotating = KeysView {
            next: Some(NextView { key_id: "next".into(), signs_in_s: 9 }),
            replaced: vec![ReplacedView { key_id: "old".into(), retires_in_s: 61 }],
            ..signing("two")
        };
        let views = BTreeMap::from([(1, signing("one")), (2, rotating), (3, signing("removed"))]);
        let all = Owners::new(&[1, 2].into(), views.clone());
        for (key_id, state) in [
            ("one", "signs at node 1"),
            ("two", "signs at node 2"),
            ("next", "signs at node 2 in 9 s"),
            ("old", "signed at node 2; retires in 2 min"),
            ("removed", "of no member"),
        ] {
            assert_eq!(all.describe(&key(key_id)), state);
            assert_eq!(all.is_orphaned(&key(key_id)), key_id == "removed");
        }
        assert!(!all.is_orphaned(&KeyView { retired_ms: Some(1), ..key("removed") }));

        let some = Owners::new(&[1, 2, 4].into(), views);
        assert_eq!(some.describe(&key("removed")), "of node 4, or of no member");
        assert!(!some.is_orphaned(&key("removed")));
    }
}
