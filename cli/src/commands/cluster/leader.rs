//! The query to the leader that all commands begin with.

use holdfast_raft::membership_plan::{Change, Plan};

use crate::failure::Failure;
use crate::node::operator::Asked;
use crate::operator_client::Operators;

/// Returns the leader's plan for a change, or the state of the members if there is none.
pub async fn planned(operators: &Operators, change: Option<Change>) -> Result<Plan, Failure> {
    operators.query("/cluster/plan", &Asked { change, basis: None }).await
}
