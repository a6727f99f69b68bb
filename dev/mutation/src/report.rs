//! The results as Markdown.

use crate::cases::Case;
use crate::site::Site;
use crate::verdicts::{Baseline, Verdict};

fn describe(verdict: &Verdict, cases: &[Case]) -> String {
    match verdict {
        Verdict::Caught { case, by } if cases[*case].is_seed() => format!("{by} at {}", cases[*case].name()),
        Verdict::Caught { case, .. } => cases[*case].name(),
        Verdict::Passed { reached, changed: 0 } => format!("**survives** {reached} cases"),
        Verdict::Passed { reached, changed } => format!("**survives** {reached} cases, and changes {changed} traces"),
    }
}

/// Returns the number of cases that pass without a mutation, and the names of those that fail.
pub fn baseline(baseline: &Baseline) -> String {
    let mut text = format!("{} cases pass without a mutation.\n", baseline.passed.len());
    if !baseline.failed.is_empty() {
        text += &format!("**These fail, and are left out: {}.**\n", baseline.failed.join(", "));
    }
    text
}

/// Returns the table of the steps of the safety arguments.
pub fn steps(steps: &[(&Site, &str)], verdicts: &[(&Site, Verdict)], cases: &[Case]) -> String {
    let mut text = String::from("| number | step | file | its removal is caught by |\n|---|---|---|---|\n");
    for ((site, step), (_, verdict)) in steps.iter().zip(verdicts) {
        text += &format!("| {} | {step} | {} | {} |\n", site.number, site.file, describe(verdict, cases));
    }
    let catchers = verdicts.iter().filter_map(|(_, verdict)| Some(&cases[verdict.caught_by()?]));
    let (seeds, tests): (Vec<_>, Vec<_>) = catchers.partition(|case| case.is_seed());
    text + &format!("\nOf {} steps, seeds need {}, and tests {} more.\n", steps.len(), seeds.len(), tests.len())
}
