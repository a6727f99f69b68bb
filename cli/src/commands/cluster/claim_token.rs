//! `holdfast cluster claim-token`: a new token for the first operator.

use clap::Args;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::node::operator::ClaimTokenView;
use crate::operator_client::{OperatorArgs, Operators};

#[derive(Debug, Args)]
pub struct ClaimTokenArgs {
    #[command(flatten)]
    pub reach: OperatorArgs,
}

pub async fn run(args: &ClaimTokenArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let given: ClaimTokenView = operators.request("/cluster/claim-token", &Value::Null).await?;
    match args.reach.json {
        true => say!("{}", json!({ "token": given.token })),
        false => {
            say!("{}", given.token);
            say!(
                "Sign in on the web page and enter it at /operator/claim. It works once, and earlier tokens no longer work."
            );
        }
    }
    Ok(())
}
