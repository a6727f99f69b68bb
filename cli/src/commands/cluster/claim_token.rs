//! `holdfast cluster claim-token`: a new token for the first operator, or for one more administrator.

use clap::Args;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::node::operator::ClaimTokenView;
use crate::operator_client::{OperatorArgs, Operators};

#[derive(Debug, Args)]
pub struct ClaimTokenArgs {
    /// Make a token although the shop has an administrator; it is valid for an hour, and the audit log records it
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

pub async fn run(args: &ClaimTokenArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let path = if args.force { "/cluster/claim-token/force" } else { "/cluster/claim-token" };
    let given: ClaimTokenView = operators.request(path, &Value::Null).await?;
    match args.reach.json {
        true => say!("{}", json!({ "token": given.token })),
        false => {
            say!("{}", given.token);
            say!(
                "Sign in on the web page and enter it at /operator/claim. It works once, and earlier tokens no longer work."
            );
            if args.force {
                say!("Use it within an hour. Then remove the roles of those who have left, at /operator/users.");
            }
        }
    }
    Ok(())
}
