//! `holdfast cluster version` and `raise`: shows the versions that the members support, and raises the cluster version.

use clap::Args;
use comfy_table::{Table, presets};
use holdfast_ledger::version::{SERVED_MIN, Version};
use holdfast_raft::raise::RaisePlan;
use serde_json::json;

use super::{refused, status};
use crate::failure::Failure;
use crate::node::operator::{Raise, Raised};
use crate::operator_client::{OperatorArgs, Operators};
use crate::terminal::Consent;

#[derive(Debug, Args)]
pub struct VersionArgs {
    #[command(flatten)]
    pub reach: OperatorArgs,
}

#[derive(Debug, Args)]
pub struct RaiseArgs {
    /// The new version [default: the highest that the leader's build supports; from older data, 11]
    #[arg(long, value_name = "VERSION")]
    to: Option<Version>,
    /// Only check whether it can be done
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

/// Shows the cluster's version and the versions that the members support.
pub async fn version(args: &VersionArgs) -> Result<(), Failure> {
    let plan = plan(&Operators::new(&args.reach)?, None).await?;
    if args.reach.json {
        say!("{}", json!(plan));
        return Ok(());
    }
    say!("The cluster is at version {}.", plan.version);
    say!("{}", builds(&plan));
    match &plan.refusal {
        None => say!("It can be raised to {}: `holdfast cluster raise`", plan.to),
        Some(refusal) => say!("It cannot be raised now: {refusal}"),
    }
    Ok(())
}

/// Raises the version, unless a member does not support it.
pub async fn raise(args: &RaiseArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let plan = plan(&operators, args.to).await?;
    if !args.reach.json {
        say!("{}", builds(&plan));
        say!("plan:    from version {} to {}; there is no way back", plan.version, plan.to);
    }
    if plan.version < SERVED_MIN {
        // These say why the nodes have not raised it: prices that change their meaning, or a backup that fails.
        status::problems(&args.reach).await.iter().for_each(|problem| say_aside!("PROBLEM: {}", problem.message));
    }
    if let Some(refusal) = &plan.refusal {
        return Err(refused(refusal));
    }
    let Raised { plan, last_old_entry } = match args.dry_run {
        true => Raised { plan, last_old_entry: None },
        false => {
            let question = "Older builds cannot read the ledger afterwards, but only a backup from before. Raise it?";
            args.consent.ask(args.reach.json, question)?;
            operators.request("/cluster/raise", &Raise { to: Some(plan.to), dry_run: false }).await?
        }
    };
    match (args.reach.json, args.dry_run) {
        (true, _) => say!("{}", json!({ "plan": plan, "done": !args.dry_run, "last_old_entry": last_old_entry })),
        (false, false) => say!("done: the cluster is at version {}", plan.version),
        (false, true) => say!("Nothing was done: this was --dry-run."),
    }
    if let Some(index) = last_old_entry.filter(|_| !args.reach.json) {
        say!("The old version ends with log entry {index}.");
        say!("From a store with a log archive, `holdfast backup restore --until {index}` restores that state.");
    }
    Ok(())
}

/// Returns the plan for a raise to `to`. During an upgrade, an old leader finds nothing to raise. The plan is then for
/// the version of the newer members, so that its refusal names the leader's build.
async fn plan(operators: &Operators, to: Option<Version>) -> Result<RaisePlan, Failure> {
    let plan: RaisePlan = operators.query("/cluster/raise", &Raise { to, dry_run: true }).await?;
    let newest = plan.members.iter().filter_map(|member| Some(member.build.as_ref()?.versions.max)).max();
    let other = match to {
        // The last release remains a way back.
        None if plan.version < SERVED_MIN => Some(SERVED_MIN),
        None if plan.to <= plan.version && newest > Some(plan.version) => newest,
        _ => return Ok(plan),
    };
    operators.query("/cluster/raise", &Raise { to: other, dry_run: true }).await
}

fn builds(plan: &RaisePlan) -> Table {
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED);
    table.set_header(["node", "live", "build", "knows"]);
    for member in &plan.members {
        let build = member.build.as_ref();
        table.add_row([
            member.node_id.to_string(),
            if member.live { "yes" } else { "NO" }.to_string(),
            build.map_or("–".to_string(), |build| build.name.clone()),
            build.map_or("–".to_string(), |build| build.versions.to_string()),
        ]);
    }
    table
}
