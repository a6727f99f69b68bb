//! The child process, which runs one target under the limits.
//!
//! There is no coverage instrumentation. Instead, an input joins the corpus if its outcome is of a new kind, such as an
//! error that no earlier input had.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::time::Duration;

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::Args;
use crate::mutate::mutate;
use crate::targets::{Outcome, Target};
use crate::watchdog::{Watchdog, cpu_time};

pub const HEADER: &str = "target                inputs   accepted   outcomes    CPU s   slowest ms";
/// The maximum number of inputs in the corpus.
const CORPUS_MAX: usize = 2_000;
/// The maximum size of an input in the corpus, in bytes. Larger ones would slow down all their descendants.
const KEPT_BYTES_MAX: usize = 8 << 10;

pub fn run(target: &Target, args: &Args) -> io::Result<()> {
    let seeds = (target.seeds)();
    let watchdog = Watchdog::start(Duration::from_secs(args.input_seconds));
    if let Some(file) = &args.replay {
        let input = fs::read(file)?;
        limit_process(args)?;
        let (outcome, spent) = watchdog.run(|| (target.run)(&input));
        println!("{}: {outcome:?} after {} ms", target.name, spent.as_millis());
        return Ok(());
    }
    fs::create_dir_all(&args.out)?;
    let (path, mut corpus, mut kinds) = (args.input_file(target), seeds.clone(), BTreeSet::new());
    let (file, mut rng) = (File::create(&path)?, SmallRng::seed_from_u64(args.seed));
    let (mut inputs, mut accepted, mut slowest) = (0, 0, Duration::ZERO);
    limit_process(args)?;
    while inputs < args.inputs && cpu_time().as_secs() < args.seconds {
        let seed = usize::try_from(inputs).ok().and_then(|at| seeds.get(at));
        // Half of the inputs descend directly from a valid one, so that they get past the first checks.
        let parents = if rng.random_bool(0.5) { &seeds } else { &corpus };
        let input = seed.cloned().unwrap_or_else(|| mutate(&mut rng, parents, target.tokens));
        file.write_all_at(&input, 0)?;
        file.set_len(input.len() as u64)?;
        let (outcome, spent) = watchdog.run(|| (target.run)(&input));
        assert!(seed.is_none() || outcome.is_ok(), "a seed is valid: {outcome:?}");
        (inputs, accepted, slowest) = (inputs + 1, accepted + u64::from(outcome.is_ok()), slowest.max(spent));
        if corpus.len() < CORPUS_MAX && input.len() <= KEPT_BYTES_MAX && kinds.insert(kind(&outcome)) {
            corpus.push(input);
        }
    }
    let (name, kinds, seconds, slowest) = (target.name, kinds.len(), cpu_time().as_secs_f64(), slowest.as_millis());
    println!("{name:18}{inputs:10}{accepted:11}{kinds:11}{seconds:9.1}{slowest:13}");
    fs::remove_file(path)
}

/// An allocation beyond the limit fails, which aborts the process.
fn limit_process(args: &Args) -> io::Result<()> {
    set_limit(Resource::Core, 0)?;
    set_limit(Resource::Data, args.memory_mb << 20)
}

fn set_limit(resource: Resource, value: u64) -> io::Result<()> {
    Ok(setrlimit(resource, Rlimit { current: Some(value), ..getrlimit(resource) })?)
}

/// Returns the words of an outcome without what it quotes from the input.
fn kind(outcome: &Outcome) -> String {
    let (Ok(text) | Err(text)) = outcome;
    let unquoted = text.split(['“', '”', '"', '`']).step_by(2);
    unquoted.flat_map(str::chars).filter(char::is_ascii_alphabetic).take(80).collect()
}
