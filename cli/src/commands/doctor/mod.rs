//! `holdfast doctor`: lists everything that would stop a node from starting or serving, and how to fix it.
//!
//! It is read-only: it creates no directory and no key. It also works while the node is running.
//!
//! It deliberately does not read the stored ledger: `holdfast verify` does.

mod backups;
mod broker;
mod certificates;
mod cluster;
mod data_dir;
mod finding;
mod listeners;
mod machine;
mod peers;
mod visitors;

use std::io::IsTerminal;

use clap::Args;
use comfy_table::{Table, presets};

use crate::commands::serve::ServeArgs;
use crate::failure::{Exit, Failure};
use crate::node::settings::Resolved;
use finding::{Finding, State};

/// The width of the table where no terminal gives one, in columns.
const PIPED_WIDTH: u16 = 120;

/// List everything that would stop a node from starting or serving, and how to fix it
///
/// Takes the settings of `holdfast serve`: flags, variables, or the file of --config. The exit code is the one that the
/// node would exit with.
#[derive(Debug, Args)]
pub struct DoctorArgs {
    #[command(flatten)]
    node: ServeArgs,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
}

pub async fn run(args: DoctorArgs) -> Result<(), Failure> {
    let mut findings = Vec::new();
    match args.node.settings().and_then(|settings| settings.resolve()) {
        Ok(settings) => findings.extend(of_node(&settings).await),
        Err(failure) => {
            findings.push(Finding::failed("settings", &failure, "correct the flag, the variable or the file"))
        }
    }
    findings.extend(machine::check());
    let bad: Vec<&Finding> = findings.iter().filter(|finding| finding.state == State::Bad).collect();
    if args.json {
        say!("{}", serde_json::json!({ "ok": bad.is_empty(), "checks": findings }));
    } else {
        show(&findings);
    }
    match bad.first() {
        None => Ok(()),
        Some(first) => {
            let exit = first.exit.unwrap_or(Exit::Failed);
            Err(Failure::new(exit, format!("{} of {} checks fail; first, {}", bad.len(), findings.len(), first.check)))
        }
    }
}

async fn of_node(settings: &Resolved) -> Vec<Finding> {
    let runs = data_dir::is_used(&settings.data);
    let mut findings = vec![Finding::good("settings", "complete")];
    findings.extend(data_dir::check(&settings.data, runs));
    if let Err(failure) = crate::fonts::open(&settings.fonts) {
        findings.push(Finding::failed("fonts", &failure, "name a font file, or a directory with one"));
    }
    if let Some(directory) = settings.languages.as_deref().map(holdfast_language::Directory::read) {
        findings.push(match directory.tags().join(".ftl, ").as_str() {
            "" => Finding::warning("languages", "no file was read", "name each after its language, such as fr.ftl"),
            names => Finding::good("languages", format!("read {names}.ftl")),
        });
        let ignored = |error| Finding::warning("languages", error, "correct it; until then it is ignored");
        findings.extend(directory.errors.into_iter().map(ignored));
    }
    findings.extend(listeners::check(settings, runs));
    findings.extend(certificates::check(settings));
    findings.extend(cluster::check(settings).await);
    findings.extend(peers::check(settings, runs).await);
    if runs {
        findings.extend(visitors::check(settings).await);
    }
    findings.extend(broker::check(settings).await);
    findings.extend(backups::check(settings).await);
    findings
}

fn show(findings: &[Finding]) {
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED).set_header(["check", "", "found", "what to do"]);
    table.set_content_arrangement(comfy_table::ContentArrangement::Dynamic);
    if !std::io::stdout().is_terminal() || table.width().is_none() {
        table.set_width(PIPED_WIDTH);
    }
    for finding in findings {
        let state = match finding.state {
            State::Good => "ok",
            State::Warning => "look",
            State::Bad => "BAD",
        };
        table.add_row([finding.check, state, &finding.found, &finding.mend]);
    }
    say!("{table}");
}
