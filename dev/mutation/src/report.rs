//! The results as Markdown: the coverage of the cases, and the mutation score.

use std::collections::BTreeMap;

use crate::cases::Case;
use crate::score::{Baseline, Plan, Verdict};
use crate::site::Site;

/// The number of characters after which a site's code is cut off.
const CODE_CHARS_MAX: usize = 110;
/// The quantile of the normal distribution for an interval of 95 %.
const Z: f64 = 1.96;

fn describe(verdict: &Verdict, cases: &[Case]) -> String {
    match verdict {
        Verdict::Caught { case, by } if cases[*case].is_seed() => format!("{by} at {}", cases[*case].name()),
        Verdict::Caught { case, .. } => cases[*case].name(),
        Verdict::Passed { reached, changed: 0 } => format!("**survives** {reached} cases"),
        Verdict::Passed { reached, changed } => format!("**survives** {reached} cases, and changes {changed} traces"),
    }
}

/// Returns the table of the branches and mutations that the cases reach, by crate.
pub fn coverage(sites: &[Site], baseline: &Baseline) -> String {
    let mut text = format!("{} cases pass without a mutation.\n", baseline.passed.len());
    if !baseline.failed.is_empty() {
        text += &format!("**These fail, and are left out: {}.**\n", baseline.failed.join(", "));
    }
    text += "\n| code | branches taken | mutations reached |\n|---|---|---|\n";
    for (name, sites) in group(sites.iter(), |file| file.split("/src/").next().unwrap_or(file)) {
        let share = |counts: fn(&Site) -> bool| {
            let counted = sites.iter().filter(|site| counts(site));
            share(counted.clone().filter(|site| baseline.reached.contains(&site.number)).count(), counted.count())
        };
        text += &format!("| `{name}/` | {} | {} |\n", share(|site| site.kind.is_branch()), share(Site::is_mutation));
    }
    text
}

/// Returns the branches that no case took, by file.
pub fn untaken(sites: &[Site], baseline: &Baseline) -> String {
    let mut text = format!("# Branches that none of {} cases took\n", baseline.passed.len());
    for (file, branches) in group(sites.iter().filter(|site| site.kind.is_branch()), |file| file) {
        let untaken: Vec<_> = branches.iter().filter(|site| !baseline.reached.contains(&site.number)).collect();
        if !untaken.is_empty() {
            text += &format!("\n## {file}: {}\n\n", share(untaken.len(), branches.len()));
            text += "| line | never | code |\n|---|---|---|\n";
            text.extend(
                untaken.iter().map(|site| format!("| {} | {} | {} |\n", site.line, site.kind.name(), code(site))),
            );
        }
    }
    text
}

/// Returns the table of the sample, and the score.
pub fn score(verdicts: &[(&Site, Verdict)], plan: &Plan) -> String {
    let mut text = String::from("| number | place | mutation | code | caught by |\n|---|---|---|---|---|\n");
    let mut caught = 0;
    for (site, verdict) in verdicts {
        let (number, place, kind) = (site.number, site.place(), site.kind.name());
        text += &format!("| {number} | {place} | {kind} | {} | {} |\n", code(site), describe(verdict, &plan.cases));
        caught += usize::from(verdict.caught_by().is_some());
    }
    if !verdicts.is_empty() {
        let [least, most] = wilson(caught, verdicts.len()).map(|bound| bound * 100.0);
        let (score, sample) = (share(caught, verdicts.len()), plan.sample_seed);
        text += &format!("\nOf sample {sample}, {score} are caught; the 95 % interval is {least:.0} to {most:.0} %.\n");
    }
    if plan.tries < plan.cases.len() {
        text += &format!("Each mutation ran on at most {} seeds.\n", plan.tries);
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

fn group<'a>(sites: impl Iterator<Item = &'a Site>, key: fn(&str) -> &str) -> BTreeMap<&'a str, Vec<&'a Site>> {
    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    sites.for_each(|site| groups.entry(key(&site.file)).or_default().push(site));
    groups
}

fn share(part: usize, all: usize) -> String {
    if all == 0 { String::new() } else { format!("{part} of {all} ({:.0} %)", part as f64 * 100.0 / all as f64) }
}

/// Returns a site's code for a cell of a table.
fn code(site: &Site) -> String {
    let cut = if site.text.chars().count() > CODE_CHARS_MAX { "…" } else { "" };
    let text: String = site.text.chars().take(CODE_CHARS_MAX).collect();
    format!("`{}{cut}`", text.replace('|', "\\|").replace('`', "'"))
}

/// Returns Wilson's interval for a share.
fn wilson(part: usize, all: usize) -> [f64; 2] {
    let (part, all) = (part as f64, all as f64);
    let spread = Z * (part * (all - part) / all + Z * Z / 4.0).sqrt();
    [-spread, spread].map(|spread| ((part + Z * Z / 2.0 + spread) / (all + Z * Z)).max(0.0))
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroUsize;

    use super::*;
    use crate::site::Kind;

    fn site(number: u32, kind: Kind) -> Site {
        Site { number, kind, file: "raft/src/reads.rs".into(), line: 9, text: "a || b".into() }
    }

    #[test]
    fn a_mutation_that_changes_no_trace_counts_as_missed() {
        let site = site(1, Kind::Negate);
        let mut verdicts = vec![(&site, Verdict::Caught { case: 0, by: "locks".into() }); 8];
        verdicts.extend([0, 3].map(|changed| (&site, Verdict::Passed { reached: 3, changed })));
        let cases = (0..3).map(|seed| Case::Seed { simulator: "sim".into(), seed }).collect();
        let plan = Plan { sample: 10, sample_seed: 1, cases, tries: 3, only: String::new(), jobs: NonZeroUsize::MIN };
        let text = score(&verdicts, &plan);
        assert!(text.ends_with("8 of 10 (80 %) are caught; the 95 % interval is 49 to 94 %.\n"), "{text}");
    }

    #[test]
    fn a_branch_that_no_seed_took_is_listed() {
        let sites = [site(0, Kind::Negate), site(1, Kind::True), site(2, Kind::False)];
        let baseline = Baseline { passed: Vec::new(), failed: Vec::new(), reached: [0, 1].into() };
        assert!(untaken(&sites, &baseline).ends_with("|---|\n| 9 | false | `a \\|\\| b` |\n"));
        assert!(coverage(&sites, &baseline).ends_with("| `raft/` | 1 of 2 (50 %) | 1 of 1 (100 %) |\n"));
    }
}
