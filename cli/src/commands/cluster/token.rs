//! `holdfast cluster token`: makes a token with which one node may join.

use clap::Args;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::node::operator::TokenView;
use crate::operator_client::{OperatorArgs, Operators};

#[derive(Debug, Args)]
pub struct TokenArgs {
    #[command(flatten)]
    pub reach: OperatorArgs,
}

pub async fn run(args: &TokenArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let (address, token) = fetch(&operators).await?;
    match args.reach.json {
        true => say!("{}", json!({ "join": address, "token": token.token, "good_for_s": token.good_for_s })),
        false => say!("--join {address} --join-token {} (once, within {} min)", token.token, token.good_for_s / 60),
    }
    Ok(())
}

/// Returns a new token of the first reachable node, with that node's address: no other node knows the token.
pub async fn fetch(operators: &Operators) -> Result<(String, TokenView), Failure> {
    let mut last = None;
    for address in &operators.addresses {
        match operators.request_at(address, "/cluster/join-token", Some(&Value::Null)).await {
            Ok(token) => return Ok((address.clone(), token)),
            Err(problem) => last = last.or(Some(problem)),
        }
    }
    Err(last.expect("clap gives at least the default"))
}
