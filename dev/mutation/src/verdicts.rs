//! The verdict on each mutation: the case that catches it, if any.
//!
//! A run is deterministic, so a mutation cannot change a case that does not reach it. Each case therefore runs once
//! without a mutation, and a mutation runs only on the cases that reached it, until the first one fails.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::sync::Mutex;
use std::thread;

use crate::Result;
use crate::cases::{Case, Stage};
use crate::copy::FILE_SITES_MAX;
use crate::runs::Run;
use crate::site::Site;

pub struct Plan {
    pub cases: Vec<Case>,
    /// The number of seeds on which a mutation runs at most.
    pub tries: usize,
    /// The same for the walk's seeds.
    pub walk_tries: usize,
    /// A mutation gets no further test once those before it take this long without it.
    pub tests_cpu_s: f64,
    /// The beginnings of the places that are mutated.
    pub only: Vec<String>,
    pub jobs: NonZeroUsize,
}

impl Plan {
    pub fn covers(&self, site: &Site) -> bool {
        self.only.is_empty() || self.only.iter().any(|only| site.place().starts_with(only))
    }
}

/// The runs without a mutation.
pub struct Baseline {
    pub passed: Vec<Run>,
    /// Cases that fail without a mutation. They count for nothing.
    pub failed: Vec<String>,
    pub cpu_s: f64,
}

impl Baseline {
    pub fn of(plan: &Plan, run: &(impl Fn(usize) -> Result<Run> + Sync)) -> Result<Baseline> {
        eprintln!("running {} cases without a mutation", plan.cases.len());
        let runs = in_parallel(plan.jobs, (0..plan.cases.len()).collect(), run)?;
        let cpu_s = runs.iter().map(|run| run.cpu_s).sum();
        let (passed, failed): (Vec<_>, Vec<_>) = runs.into_iter().partition(|run| run.noticed_by.is_none());
        if passed.iter().all(|run| run.reached.is_empty()) {
            return Err("no case passes and reaches a site: is the program a build of the copy?".into());
        }
        Ok(Baseline { passed, failed: failed.iter().map(|run| plan.cases[run.case].name.clone()).collect(), cpu_s })
    }
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Verdict {
    /// The case that fails, and its check. All cases before it pass.
    pub caught: Option<(usize, String)>,
    /// The cases of each stage, up to that one.
    pub tried: [Tried; Stage::ALL.len()],
    pub cpu_s: f64,
}

/// The numbers of one stage's cases.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Tried {
    pub reaching: usize,
    /// Those that were run with the mutation, and pass.
    pub passed: usize,
    /// Those of them whose trace differs from that without the mutation.
    pub changed: usize,
}

impl Verdict {
    pub fn at(&self, stage: Stage) -> Tried {
        self.tried[stage as usize]
    }

    /// Returns the stage of the case that fails.
    pub fn stage(&self, cases: &[Case]) -> Option<Stage> {
        self.caught.as_ref().map(|(case, _)| cases[*case].stage)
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
        let by = verdict.caught.as_ref().map_or("nothing", |(case, _)| &plan.cases[*case].name);
        eprintln!("{} {}: noticed by {by} ({:.1} s)", site.kind.name(), site.place(), verdict.cpu_s);
        Ok((site, verdict))
    })
}

fn judge(mutation: u32, cases: &[Run], plan: &Plan, run: &impl Fn(u32, &Run) -> Result<Run>) -> Result<Verdict> {
    let mut verdict = Verdict::default();
    for stage in Stage::ALL {
        let reaching = cases.iter().filter(|it| plan.cases[it.case].stage == stage && it.reached.contains(&mutation));
        let reaching = likeliest_first(mutation, stage, reaching.collect());
        let tried = &mut verdict.tried[stage as usize];
        tried.reaching = reaching.len();
        let mut spent_s = 0.0;
        for unchanged in reaching {
            let is_spent = match stage {
                Stage::Seeds => tried.passed >= plan.tries,
                Stage::Walk => tried.passed >= plan.walk_tries,
                Stage::Tests => spent_s >= plan.tests_cpu_s,
            };
            if is_spent {
                break;
            }
            let mutant = run(mutation, unchanged)?;
            verdict.cpu_s += mutant.cpu_s;
            if let Some(by) = mutant.noticed_by {
                return Ok(Verdict { caught: Some((unchanged.case, by)), ..verdict });
            }
            spent_s += unchanged.cpu_s;
            tried.passed += 1;
            tried.changed += usize::from(mutant.trace != unchanged.trace);
        }
    }
    Ok(verdict)
}

/// Puts those cases first that take the rarest branches of the mutation's file, and among tests the cheap ones.
///
/// The order of seeds does not depend on measured times, so their share is the same in every call.
fn likeliest_first(mutation: u32, stage: Stage, cases: Vec<&Run>) -> Vec<&Run> {
    let first = mutation - mutation % FILE_SITES_MAX;
    let file = first..first + FILE_SITES_MAX;
    let mut visitors = BTreeMap::<u32, f64>::new();
    for site in cases.iter().flat_map(|run| run.reached.range(file.clone())) {
        *visitors.entry(*site).or_default() += 1.0;
    }
    let promise = |run: &Run| {
        let rarity: f64 = run.reached.range(file.clone()).map(|site| 1.0 / visitors[site]).sum();
        if stage == Stage::Tests { rarity / run.cpu_s.max(0.01) } else { rarity }
    };
    let mut ranked: Vec<_> = cases.into_iter().map(|run| (promise(run), run)).collect();
    ranked.sort_by(|(one, _), (other, _)| other.total_cmp(one));
    ranked.into_iter().map(|(_, run)| run).collect()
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
pub mod tests {
    use super::*;

    /// Returns a plan of four seeds and two tests.
    pub fn plan() -> Plan {
        let mut cases: Vec<_> = (0..6).map(|seed| Case::seed("sim".as_ref(), seed)).collect();
        cases[4..].iter_mut().for_each(|case| case.stage = Stage::Tests);
        let jobs = NonZeroUsize::new(2).expect("not zero");
        Plan { cases, tries: 4, walk_tries: 0, tests_cpu_s: 10.0, only: Vec::new(), jobs }
    }

    /// Seed 0 fails, seed 1 reaches nothing, and seed 3 takes a branch that no other takes.
    fn baseline() -> Baseline {
        let unchanged = |case| {
            let reached = match case {
                1 => [].into(),
                3 => [7, 8].into(),
                _ => [7].into(),
            };
            Ok(Run { case, noticed_by: (case == 0).then(|| "locks".into()), reached, cpu_s: 1.0, ..Run::default() })
        };
        Baseline::of(&plan(), &unchanged).expect("runs")
    }

    #[test]
    fn a_mutation_runs_on_the_passing_seeds_that_reach_it_until_one_fails() {
        assert_eq!(baseline().failed, ["seed 0"]);
        let fails = |_, run: &Run| Ok(Run { noticed_by: Some("sales".into()), ..run.clone() });
        let verdict = judge(7, &baseline().passed, &plan(), &fails).expect("runs");
        assert_eq!((verdict.caught, verdict.cpu_s), (Some((3, "sales".into())), 1.0));
    }

    #[test]
    fn each_stage_ends_at_its_bound() {
        let differs = |_, run: &Run| Ok(Run { trace: "x".repeat(usize::from(run.case == 2)), ..run.clone() });
        let tried = |plan| {
            let verdict = judge(7, &baseline().passed, &plan, &differs).expect("runs");
            verdict.tried.map(|tried| (tried.reaching, tried.passed, tried.changed))
        };
        assert_eq!(tried(plan()), [(2, 2, 1), (0, 0, 0), (2, 2, 0)]);
        assert_eq!(tried(Plan { tries: 1, tests_cpu_s: 1.0, ..plan() }), [(2, 1, 0), (0, 0, 0), (2, 1, 0)]);
    }
}
