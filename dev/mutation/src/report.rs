//! The results as Markdown.

use std::collections::{BTreeMap, BTreeSet};

use crate::cases::{Case, Stage};
use crate::site::Site;
use crate::verdicts::{Baseline, Plan, Tried, Verdict};

/// The rows of a sample's tables, each with the beginnings of its paths.
const AREAS: [(&str, &[&str]); 7] = [
    ("Raft", &["raft/"]),
    ("relay", &["events/relay/"]),
    ("payments", &["services/src/payments/"]),
    ("**these three**", &["raft/", "events/relay/", "services/src/payments/"]),
    ("notifications, and the services' client", &["services/src/notifications/", "services/src/client/"]),
    ("ledger", &["ledger/"]),
    ("**all**", &[""]),
];
const CODE_CHARS_MAX: usize = 70;

fn describe(verdict: &Verdict, cases: &[Case]) -> String {
    let Some((case, by)) = &verdict.caught else {
        let [walk, tests] = [Stage::Walk, Stage::Tests].map(|stage| verdict.at(stage));
        let of = |tried: Tried| format!("{} of {}", tried.passed, tried.reaching);
        return format!("**nothing**: {} walks and {} tests pass", of(walk), of(tests));
    };
    match &cases[*case] {
        case if case.is_simulated || by == "timeout" => format!("{by} at {}", case.name),
        case => case.name.clone(),
    }
}

/// Returns what became of a removal that no seed has noticed.
fn in_seeds(verdict: &Verdict) -> String {
    match verdict.at(Stage::Seeds) {
        Tried { reaching: 0, .. } => "not reached".into(),
        Tried { reaching, passed, changed } => format!("{reaching} reach it, {passed} pass, {changed} differ"),
    }
}

/// Returns the number of cases that pass without a mutation, and the names of those that do not.
pub fn baseline(baseline: &Baseline, cases: &[Case]) -> String {
    let count = |stage| baseline.passed.iter().filter(|run| cases[run.case].stage == stage).count();
    let [seeds, walks, tests] = Stage::ALL.map(count);
    let mut text = format!("{seeds} seeds, {walks} walks and {tests} tests pass without a removal.\n");
    if !baseline.failed.is_empty() {
        text += &format!("**These fail or take too long, and are left out: {}.**\n", baseline.failed.join(", "));
    }
    text
}

/// Returns the table of the steps of the safety arguments.
pub fn steps(steps: &[(&Site, &str)], verdicts: &[(&Site, Verdict)], cases: &[Case]) -> String {
    let mut text = String::from("| number | step | file | its removal is noticed by |\n|---|---|---|---|\n");
    for ((site, step), (_, verdict)) in steps.iter().zip(verdicts) {
        text += &format!("| {} | {step} | {} | {} |\n", site.number, site.file, describe(verdict, cases));
    }
    let count = |stage| verdicts.iter().filter(|(_, verdict)| verdict.stage(cases) == Some(stage)).count();
    let [seeds, _, tests] = Stage::ALL.map(count);
    text + &format!("\nOf {} steps, seeds need {seeds}, and tests {tests} more.\n", steps.len())
}

/// A sample with its verdicts.
pub struct Sample<'a> {
    pub plan: &'a Plan,
    pub baseline: &'a Baseline,
    /// The sites from which it was drawn.
    pub sites: &'a [&'a Site],
    pub verdicts: &'a [(&'a Site, Verdict)],
    /// The reason for each number of a removal that was judged to be equivalent.
    pub equivalent: BTreeMap<u32, &'a str>,
}

impl Sample<'_> {
    pub fn report(&self) -> String {
        let missed = |site: &Site, verdict: &Verdict| verdict.caught.is_none() && !self.is_equivalent(site, verdict);
        let by_others =
            |_: &Site, verdict: &Verdict| verdict.stage(&self.plan.cases).is_some_and(|it| it != Stage::Seeds);
        [
            self.bounds(),
            self.noticed(),
            self.missed_by_seeds(),
            self.list("Noticed by nothing", &missed),
            self.list("Judged to be equivalent (model-labelled)", &|site, verdict| self.is_equivalent(site, verdict)),
            self.list("Noticed only by the walk or a test", &by_others),
        ]
        .join("\n")
    }

    /// Returns the sites that no seed reaches.
    pub fn unreached(&self) -> Vec<&Site> {
        let seeds = self.baseline.passed.iter().filter(|run| self.plan.cases[run.case].stage == Stage::Seeds);
        let reached: BTreeSet<u32> = seeds.flat_map(|run| run.reached.iter().copied()).collect();
        self.sites.iter().copied().filter(|site| !reached.contains(&site.number)).collect()
    }

    /// A case that notices a removal refutes the judgement.
    fn is_equivalent(&self, site: &Site, verdict: &Verdict) -> bool {
        verdict.caught.is_none() && self.equivalent.contains_key(&site.number)
    }

    /// Returns the verdicts on the removals in these paths that change behaviour.
    fn counted(&self, paths: &[&str]) -> Vec<&Verdict> {
        let counts = |(site, verdict): &&(&Site, Verdict)| is_in(site, paths) && !self.is_equivalent(site, verdict);
        self.verdicts.iter().filter(counts).map(|(_, verdict)| verdict).collect()
    }

    fn bounds(&self) -> String {
        let Plan { tries, walk_tries, tests_cpu_s, .. } = self.plan;
        let timed_out = |verdict: &&Verdict| verdict.caught.as_ref().is_some_and(|(_, by)| by == "timeout");
        let verdicts = || self.verdicts.iter().map(|(_, verdict)| verdict);
        format!(
            "Each removal ran on at most {tries} seeds, {walk_tries} walks and {tests_cpu_s} CPU seconds of tests.\n\
             {} were noticed by a timeout. The runs took {:.1} CPU minutes without a removal, and {:.1} with one.\n",
            verdicts().filter(timed_out).count(),
            self.baseline.cpu_s / 60.0,
            verdicts().map(|verdict| verdict.cpu_s).sum::<f64>() / 60.0,
        )
    }

    fn noticed(&self) -> String {
        let mut text = String::from(
            "| area | drawn | equivalent | seeds notice | then the walk | then tests | nothing | by seeds | by anything |\n\
             |---|---|---|---|---|---|---|---|---|\n",
        );
        for (area, paths) in AREAS {
            let drawn = self.verdicts.iter().filter(|(site, _)| is_in(site, paths)).count();
            let counted = self.counted(paths);
            let count = |stage| counted.iter().filter(|it| it.stage(&self.plan.cases) == Some(stage)).count();
            let [seeds, walk, tests] = Stage::ALL.map(count);
            let (all, noticed) = (counted.len(), seeds + walk + tests);
            text += &format!(
                "| {area} | {drawn} | {} | {seeds} | {walk} | {tests} | {} | {} | {} |\n",
                drawn - all,
                all - noticed,
                share(seeds, all),
                share(noticed, all)
            );
        }
        text + "\nThe shares leave out the equivalent removals, and have their 95 % intervals in brackets.\n"
    }

    fn missed_by_seeds(&self) -> String {
        let mut text = String::from(
            "| area | seeds miss | no seed reaches it | no trace differs | a trace differs, and no check rejects it \
             | seeds reach, of all possible removals |\n|---|---|---|---|---|---|\n",
        );
        let unreached = self.unreached();
        for (area, paths) in AREAS {
            let missed = self.counted(paths).into_iter().filter(|it| it.stage(&self.plan.cases) != Some(Stage::Seeds));
            let missed: Vec<Tried> = missed.map(|verdict| verdict.at(Stage::Seeds)).collect();
            let never = missed.iter().filter(|tried| tried.reaching == 0).count();
            let changed = missed.iter().filter(|tried| tried.changed > 0).count();
            let [all, far] = [self.sites, &unreached].map(|it| it.iter().filter(|site| is_in(site, paths)).count());
            let (missed, reached) = (missed.len(), all - far);
            let same = missed - never - changed;
            text += &format!("| {area} | {missed} | {never} | {same} | {changed} | {reached} of {all} |\n");
        }
        text
    }

    fn list(&self, title: &str, belongs: &dyn Fn(&Site, &Verdict) -> bool) -> String {
        let mut text = format!("### {title}\n\n| number | place | removal | seeds | result |\n|---|---|---|---|---|\n");
        for (site, verdict) in self.verdicts.iter().filter(|(site, verdict)| belongs(site, verdict)) {
            let result = match self.is_equivalent(site, verdict) {
                true => self.equivalent[&site.number].into(),
                false => describe(verdict, &self.plan.cases),
            };
            let code = format!("{:.CODE_CHARS_MAX$}", site.text).replace('|', "\\|");
            let (number, place, kind) = (site.number, site.place(), site.kind.name());
            text +=
                &format!("| {number} | {place} | {kind} `{}` | {} | {result} |\n", code.trim_end(), in_seeds(verdict));
        }
        text
    }
}

fn is_in(site: &Site, paths: &[&str]) -> bool {
    paths.iter().any(|path| site.file.starts_with(path))
}

/// Returns a share in percent, with Wilson's 95 % interval.
fn share(part: usize, all: usize) -> String {
    const Z: f64 = 1.96;
    if all == 0 {
        return String::new();
    }
    let (part, all) = (part as f64, all as f64);
    let spread = Z * (part * (all - part) / all + Z * Z / 4.0).sqrt();
    let [low, high] = [-spread, spread].map(|spread| 100.0 * (part + Z * Z / 2.0 + spread).abs() / (all + Z * Z));
    format!("{:.0} % ({low:.0} to {high:.0})", 100.0 * part / all)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rewrite::rewrite;
    use crate::runs::Run;
    use crate::verdicts::tests::plan;

    #[test]
    fn a_share_has_wilsons_interval() {
        assert_eq!([share(42, 100), share(0, 10)], ["42 % (33 to 52)", "0 % (0 to 28)"]);
    }

    #[test]
    fn only_an_equivalent_removal_that_nothing_notices_leaves_the_shares() {
        let sites = rewrite("raft/a.rs", "fn f() { a(); b(); c(); d(); }", 0).expect("valid code").sites;
        let sites: Vec<&Site> = sites.iter().collect();
        let mut changed = Verdict::default();
        changed.tried[0] = Tried { reaching: 3, passed: 2, changed: 1 };
        let caught = Verdict { caught: Some((0, "sales".into())), ..Verdict::default() };
        let verdicts: Vec<_> =
            sites.iter().copied().zip([caught, changed, Verdict::default(), Verdict::default()]).collect();
        let passed = vec![Run { reached: [0, 1].into(), ..Run::default() }];
        let baseline = Baseline { passed, failed: Vec::new(), cpu_s: 0.0 };
        let equivalent = [(0, "refuted"), (3, "no effect")].into();
        let report =
            Sample { plan: &plan(), baseline: &baseline, sites: &sites, verdicts: &verdicts, equivalent }.report();
        for row in ["| Raft | 4 | 1 | 1 | 0 | 0 | 2 | 33 % ", "| Raft | 2 | 1 | 0 | 1 | 2 of 4 |", "| no effect |"] {
            assert!(report.contains(row), "{row}\n{report}");
        }
        assert!(!report.contains("refuted"));
    }
}
