//! The rules of the sale as one JSON object: the ledger's policy, its quotas, and who may sell.

use axum::Json;
use axum::extract::State;
use axum::extract::rejection::JsonRejection;
use holdfast_ledger::command::{Actor, Command, Edit, Submitted};
use holdfast_ledger::entities::{Operation, Policy, Quotas, VisitorQuotas};
use holdfast_ledger::query;
use holdfast_model::organisers::SellersName;
use holdfast_raft::node::{Consistency, Node};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::audit::AuditActor;
use super::members::Rejected;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rules {
    #[serde(flatten)]
    policy: Policy,
    #[serde(flatten)]
    quotas: Quotas,
    #[serde(flatten)]
    visitors: VisitorQuotas,
    /// `None` while a new shop has not chosen.
    sellers: Option<SellersName>,
}

/// `GET /cluster/policy`
pub async fn get(State(node): State<Node>) -> Result<Json<Rules>, Rejected> {
    let rules = node.read(Consistency::Linearizable, |state| {
        Ok(Rules {
            policy: state.meta().policy.clone(),
            quotas: state.quotas()?,
            visitors: query::visitor_quotas(state)?,
            sellers: (!state.is_choice_of_sellers_open()?).then_some(state.sellers()?.into()),
        })
    });
    Ok(Json(rules.await?))
}

/// `PUT /cluster/policy`: changes the rules in the body and keeps the others.
pub async fn put(
    State(node): State<Node>,
    by: AuditActor,
    body: Result<Json<Value>, JsonRejection>,
) -> Result<Json<Rules>, Rejected> {
    let Json(changes) = body?;
    let Json(current) = get(State(node.clone())).await?;
    let rules = changed(&current, changes).map_err(|message| Rejected::malformed(&message))?;
    let mut commands = vec![Command::SetPolicy(rules.policy.clone())];
    commands.extend((rules.quotas != current.quotas).then_some(Command::SetQuotas(rules.quotas)));
    commands.extend((rules.visitors != current.visitors).then_some(Command::SetVisitorQuotas(rules.visitors)));
    if rules.sellers != current.sellers {
        let sellers = Some(rules.sellers.ok_or_else(|| Rejected::malformed("sellers: anybody or approved"))?.into());
        let edit = Edit::ShowPolicy { approval_required: None, shows_per_organiser_max: None, sellers };
        commands.push(Command::Edit { edit: Box::new(edit), tagged: Default::default() });
    }
    // Older data could take some of these commands, and reject the rest.
    if !node.is_servable() {
        return Err(Rejected::for_good("this node does not serve yet: see `holdfast cluster status`"));
    }
    by.asks(&node, Operation::SetPolicy, None).await?;
    for command in commands {
        let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?;
        if let Err(refusal) = response.outcome.settled {
            return Err(Rejected::malformed(&format!("the ledger rejects this: {}", refusal.code())));
        }
    }
    Ok(Json(rules))
}

/// Returns `current` with the fields of `changes`.
fn changed(current: &Rules, changes: Value) -> Result<Rules, String> {
    let Value::Object(changes) = changes else {
        return Err("a JSON object of policy fields is expected".into());
    };
    let mut merged = serde_json::to_value(current).map_err(|error| error.to_string())?;
    for (name, value) in changes {
        match merged.get_mut(&name) {
            Some(slot) => *slot = value,
            None => return Err(format!("{name}: no such rule")),
        }
    }
    serde_json::from_value(merged).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_policy_change_keeps_other_fields() {
        let rules =
            changed(&Rules::default(), json!({ "locks_per_user_max": 7, "tickets_per_seller_max": 9 })).unwrap();
        assert_eq!(rules.policy, Policy { locks_per_user_max: 7, ..Policy::default() });
        assert_eq!(rules.quotas, Quotas { tickets_per_seller_max: Some(9), ..Quotas::default() });
        assert_eq!(changed(&rules, json!({ "tickets_per_seller_max": null })).unwrap().quotas, Quotas::default());
        assert!(changed(&rules, json!({ "lock_ttl": 7 })).unwrap_err().contains("lock_ttl"));
        assert!(changed(&rules, json!({ "lock_ttl_ms": -7 })).is_err());
        assert!(changed(&rules, json!([])).is_err());
    }
}
