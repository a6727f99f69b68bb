//! `holdfast cluster accept-clock`: lets a lone node follow a step of its clock.

use clap::Args;
use holdfast_events::wire::time::rfc3339;
use holdfast_raft::node::ClockStep;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::operator_client::{OperatorArgs, Operators};
use crate::terminal::Consent;

const PATH: &str = "/cluster/clock-step";

#[derive(Debug, Args)]
pub struct AcceptClockArgs {
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

pub async fn run(args: &AcceptClockArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let (_, step) = operators.request_first::<Option<ClockStep>>(PATH, None::<&Value>).await?;
    let result = match step {
        Some(step) => {
            let [from, to] = [step.ledger_ms, step.wall_ms].map(|ms| rfc3339(ms).as_str().to_string());
            let question = format!("Ledger time never goes back. Move it from {from} to {to}?");
            args.consent.ask(args.reach.json, &question)?;
            operators.request::<ClockStep>(PATH, &step).await?;
            format!("Ledger time has moved from {from} to {to}.")
        }
        None => "The node holds no step of its clock. Nothing was done.".into(),
    };
    match args.reach.json {
        true => say!("{}", json!({ "accepted": step })),
        false => say!("{result}"),
    }
    Ok(())
}
