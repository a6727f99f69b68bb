//! The verdict on each mutation: the case that catches it, if any.
//!
//! A run is deterministic, so a mutation cannot change a case that does not reach it. Each case therefore runs once
//! without a mutation, and a mutation runs only on the cases that reached it, until the first one fails.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::sync::Mutex;
use std::thread;

use crate::Result;
use crate::cases::Case;
use crate::runs::Run;
use crate::site::Site;

pub struct Plan {
    /// Seeds come first.
    pub cases: Vec<Case>,
    /// The number of seeds on which a mutation runs at most.
    pub tries: usize,
    /// The beginning of the places whose steps are removed.
    pub only: String,
    pub jobs: NonZeroUsize,
}

/// The runs without a mutation.
pub struct Baseline {
    pub passed: Vec<Run>,
    /// Cases that fail without a mutation. They count for nothing.
    pub failed: Vec<String>,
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
        Ok(Baseline { passed, failed: failed.iter().map(|run| plan.cases[run.case].name()).collect() })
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

    fn plan() -> Plan {
        Plan {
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
        let baseline = Baseline::of(&plan(), &unchanged).expect("runs");
        assert_eq!(baseline.failed, ["seed 0"]);
        let fails = |_, run: &Run| {
            assert_eq!(run.case, 2);
            Ok(Run { noticed_by: Some("sales".into()), ..run.clone() })
        };
        assert_eq!(
            judge(7, &baseline.passed, &plan(), &fails).expect("runs"),
            Verdict::Caught { case: 2, by: "sales".into() }
        );
        let differs = |_, run: &Run| Ok(Run { trace: "x".repeat(run.case - 2), ..run.clone() });
        assert_eq!(
            judge(7, &baseline.passed, &plan(), &differs).expect("runs"),
            Verdict::Passed { reached: 2, changed: 1 }
        );
        assert_eq!(
            judge(7, &baseline.passed, &Plan { tries: 1, ..plan() }, &differs).expect("runs"),
            Verdict::Passed { reached: 1, changed: 0 }
        );
    }
}
