//! The sample of mutations, and the verdict on each.
//!
//! A run is deterministic, so a mutation cannot change a case that does not reach it. Each case therefore runs once
//! without a mutation, and a mutation runs only on the cases that reached it, until the first one fails.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroUsize;
use std::sync::Mutex;
use std::thread;

use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::Result;
use crate::cases::Case;
use crate::runs::Run;
use crate::site::Site;

pub struct Plan {
    /// The number of mutations.
    pub sample: usize,
    pub sample_seed: u64,
    /// Seeds come first.
    pub cases: Vec<Case>,
    /// The number of seeds on which a mutation runs at most.
    pub tries: usize,
    /// The beginning of the places from which the sample is drawn.
    pub only: String,
    pub jobs: NonZeroUsize,
}

/// The runs without a mutation.
pub struct Baseline {
    pub passed: Vec<Run>,
    /// Cases that fail without a mutation. They count for nothing.
    pub failed: Vec<String>,
    /// The sites that any of the passed runs reached.
    pub reached: BTreeSet<u32>,
}

impl Baseline {
    pub fn of(plan: &Plan, run: &(impl Fn(usize) -> Result<Run> + Sync)) -> Result<Baseline> {
        eprintln!("running {} cases without a mutation", plan.cases.len());
        let runs = in_parallel(plan.jobs, (0..plan.cases.len()).collect(), run)?;
        let (mut passed, failed): (Vec<_>, Vec<_>) = runs.into_iter().partition(|run| run.noticed_by.is_none());
        if passed.iter().all(|run| run.reached.is_empty()) {
            return Err("no case passes and reaches a site: is the program a build of the copy?".into());
        }
        // Seeds keep their order, and the fastest tests come first.
        passed.sort_by_key(|run| (!plan.cases[run.case].is_seed()).then_some((run.cpu_s * 1_000.0) as u64));
        let reached = passed.iter().flat_map(|run| &run.reached).copied().collect();
        Ok(Baseline { passed, failed: failed.iter().map(|run| plan.cases[run.case].name()).collect(), reached })
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// A case fails, and all before it pass.
    Caught { case: usize, by: String },
    /// All tried cases pass. Of the `reached` cases, `changed` have another trace than without the mutation.
    Passed { reached: usize, changed: usize },
}

impl Verdict {
    /// Returns the case that fails.
    pub fn caught_by(&self) -> Option<usize> {
        match self {
            Verdict::Caught { case, .. } => Some(*case),
            Verdict::Passed { .. } => None,
        }
    }
}

/// Runs each of these mutations.
pub fn judge_all<'a>(
    mutations: Vec<&'a Site>,
    baseline: &Baseline,
    plan: &Plan,
    run: &(impl Fn(u32, &Run) -> Result<Run> + Sync),
) -> Result<Vec<(&'a Site, Verdict)>> {
    in_parallel(plan.jobs, mutations, &|site| {
        let verdict = judge(site.number, &baseline.passed, plan, run)?;
        eprintln!("{} {}: {verdict:?}", site.kind.name(), site.place());
        Ok((site, verdict))
    })
}

/// Returns the first mutations in a random order. The order depends on their code and not on their numbers, so a
/// sample keeps most of its mutations when other code changes. Seeds get only those that they reach, because they do
/// not run the code for real disks, networks and providers.
pub fn sample<'a>(sites: &'a [Site], reached: &BTreeSet<u32>, plan: &Plan) -> Vec<&'a Site> {
    let has_seeds = plan.cases.iter().any(Case::is_seed);
    let mut repeats = BTreeMap::new();
    let mut drawn = Vec::new();
    for site in sites.iter().filter(|site| site.is_mutation()) {
        let code = format!("{} {} {}", site.file, site.kind.name(), site.text);
        let repeat = repeats.entry(code.clone()).and_modify(|repeat| *repeat += 1).or_insert(0);
        if (!has_seeds || reached.contains(&site.number)) && site.place().starts_with(&plan.only) {
            drawn.push((xxh3_64_with_seed(format!("{code} {repeat}").as_bytes(), plan.sample_seed), site));
        }
    }
    drawn.sort_by_key(|(rank, _)| *rank);
    drawn.into_iter().take(plan.sample).map(|(_, site)| site).collect()
}

fn judge(mutation: u32, cases: &[Run], plan: &Plan, run: &impl Fn(u32, &Run) -> Result<Run>) -> Result<Verdict> {
    let (mut reached, mut changed) = (0, 0);
    for unchanged in cases.iter().filter(|unchanged| unchanged.reached.contains(&mutation)) {
        if reached >= plan.tries && plan.cases[unchanged.case].is_seed() {
            continue;
        }
        let mutant = run(mutation, unchanged)?;
        if let Some(by) = mutant.noticed_by {
            return Ok(Verdict::Caught { case: unchanged.case, by });
        }
        reached += 1;
        changed += usize::from(mutant.trace != unchanged.trace);
    }
    Ok(Verdict::Passed { reached, changed })
}

/// Returns the results of `work` in the order of the items. After an error, no further item is begun.
fn in_parallel<T: Send, R: Send>(
    jobs: NonZeroUsize,
    items: Vec<T>,
    work: &(impl Fn(T) -> Result<R> + Sync),
) -> Result<Vec<R>> {
    let (items, results) = (Mutex::new(items.into_iter().enumerate()), Mutex::new(BTreeMap::new()));
    let items = || items.lock().expect("taking an item does not panic");
    let next = || items().next();
    thread::scope(|scope| {
        for _ in 0..jobs.get() {
            scope.spawn(|| {
                while let Some((at, item)) = next() {
                    let result = work(item).inspect_err(|_| items().by_ref().for_each(drop));
                    results.lock().expect("storing a result does not panic").insert(at, result);
                }
            });
        }
    });
    results.into_inner().expect("storing a result does not panic").into_values().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::site::Kind;

    fn plan(sample: usize, sample_seed: u64) -> Plan {
        Plan {
            sample,
            sample_seed,
            cases: (0..4).map(|seed| Case::Seed { simulator: "sim".into(), seed }).collect(),
            tries: 4,
            only: String::new(),
            jobs: NonZeroUsize::new(2).expect("not zero"),
        }
    }

    #[test]
    fn a_mutation_runs_on_the_passing_seeds_that_reach_it_until_one_fails() {
        let unchanged = |case| {
            let reached = if case == 1 { [].into() } else { [7].into() };
            Ok(Run { case, noticed_by: (case == 0).then(|| "locks".into()), reached, ..Run::default() })
        };
        let baseline = Baseline::of(&plan(1, 1), &unchanged).expect("runs");
        assert_eq!(baseline.failed, ["seed 0"]);
        let fails = |_, run: &Run| {
            assert_eq!(run.case, 2);
            Ok(Run { noticed_by: Some("sales".into()), ..run.clone() })
        };
        assert_eq!(
            judge(7, &baseline.passed, &plan(1, 1), &fails).expect("runs"),
            Verdict::Caught { case: 2, by: "sales".into() }
        );
        let differs = |_, run: &Run| Ok(Run { trace: "x".repeat(run.case - 2), ..run.clone() });
        assert_eq!(
            judge(7, &baseline.passed, &plan(1, 1), &differs).expect("runs"),
            Verdict::Passed { reached: 2, changed: 1 }
        );
        assert_eq!(
            judge(7, &baseline.passed, &Plan { tries: 1, ..plan(1, 1) }, &differs).expect("runs"),
            Verdict::Passed { reached: 1, changed: 0 }
        );
    }

    #[test]
    fn a_sample_has_reached_mutations_and_survives_renumbering() {
        let drawn = |first: u32, plan: &Plan| {
            let site = |line: u32| Site {
                number: first + line,
                kind: if line < 10 { Kind::True } else { Kind::Drop },
                file: "raft/src/reads.rs".into(),
                line: line as usize,
                text: "sync();".into(),
            };
            let sites: Vec<Site> = (0..100).map(site).collect();
            sample(&sites, &(first..first + 50).collect(), plan).iter().map(|site| site.line).collect::<Vec<_>>()
        };
        let lines = drawn(0, &plan(20, 1));
        assert!(lines.len() == 20 && lines.iter().all(|line| (10..50).contains(line)), "{lines:?}");
        assert_eq!(drawn(1_000, &plan(30, 1))[..20], lines);
        assert_ne!(drawn(0, &plan(20, 2)), lines);
    }
}
