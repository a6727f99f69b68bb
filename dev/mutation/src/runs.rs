//! Runs of the rewritten programs, each in a process of its own, and the log that lets a later call reuse them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::Write;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::thread::sleep;
use std::time::Duration;

use wait4::Wait4;

use crate::cases::{self, Case};
use crate::{Result, read, write};

/// The CPU time of a case without a mutation, at most.
const UNCHANGED_CPU_S_MAX: u64 = 60;
/// A mutant may take this many times the CPU time of its case, and [`SPARE_CPU_S`] more.
const SLOWDOWN_MAX: f64 = 5.0;
const SPARE_CPU_S: u64 = 10;
/// A deadlock takes no CPU time. It is ended after this many times the limit, by the clock.
const WAITING_FACTOR: u64 = 20;
const MEMORY_KIB_MAX: u64 = 6 << 20;
const POLLS_PER_S: u64 = 100;
/// The signals of an abort, which a failed allocation and a stack overflow cause too, and of the limit on CPU time.
const SIGABRT: i32 = 6;
const SIGXCPU: i32 = 24;

/// The result of one case, with or without a mutation.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Run {
    /// The position of the case in the plan.
    pub case: usize,
    /// The hash of the trace. Empty for a test, or if the process did not finish.
    pub trace: String,
    /// The check that failed. `None` if the run passed.
    pub noticed_by: Option<String>,
    pub cpu_s: f64,
    /// The sites that the run reached. Empty for a mutant.
    pub reached: BTreeSet<u32>,
}

/// The mutation of a run, and the key of its case.
type Key = (Option<u32>, u64);

/// The runs of all cases.
pub struct Runs<'a> {
    cases: &'a [Case],
    /// The key of each case in the log.
    keys: Vec<u64>,
    dir: PathBuf,
    log: File,
    /// The runs of earlier calls.
    known: BTreeMap<Key, Run>,
}

impl<'a> Runs<'a> {
    /// Opens the log in `dir`, and removes the runs of other cases from it.
    pub fn open(dir: &Path, cases: &'a [Case]) -> Result<Runs<'a>> {
        let (path, keys) = (dir.join("runs.tsv"), cases::keys(cases)?);
        let mut known: BTreeMap<Key, Run> = read(&path).unwrap_or_default().lines().filter_map(from_line).collect();
        let current: BTreeSet<&u64> = keys.iter().collect();
        known.retain(|(_, key), _| current.contains(key));
        write(&path, known.iter().map(|(key, run)| to_line(*key, run)).collect::<String>().as_bytes())?;
        let log = File::options().append(true).open(&path).map_err(|error| format!("{}: {error}", path.display()))?;
        Ok(Runs { cases, keys, dir: dir.into(), log, known })
    }

    /// Runs a case without a mutation.
    pub fn unchanged(&self, case: usize) -> Result<Run> {
        self.run(None, case, UNCHANGED_CPU_S_MAX)
    }

    /// Runs the case of `unchanged` with a mutation.
    pub fn mutated(&self, mutation: u32, unchanged: &Run) -> Result<Run> {
        self.run(Some(mutation), unchanged.case, (unchanged.cpu_s * SLOWDOWN_MAX) as u64 + SPARE_CPU_S)
    }

    fn run(&self, mutation: Option<u32>, case: usize, cpu_s_max: u64) -> Result<Run> {
        if let Some(run) = self.known.get(&(mutation, self.keys[case])) {
            return Ok(Run { case, ..run.clone() });
        }
        let mut run = self.start(mutation, case, cpu_s_max)?;
        // Some tests use threads and the real clock. One that has failed by chance must not count.
        if mutation.is_some() && !self.cases[case].is_simulated && run.noticed_by.is_some() {
            let again = self.start(mutation, case, cpu_s_max)?;
            run = Run { cpu_s: run.cpu_s + again.cpu_s, ..again };
        }
        (&self.log).write_all(to_line((mutation, self.keys[case]), &run).as_bytes())?;
        Ok(run)
    }

    fn start(&self, mutation: Option<u32>, case: usize, cpu_s_max: u64) -> Result<Run> {
        let name = format!("run-{}-{case}", mutation.map_or("unchanged".into(), |number| number.to_string()));
        let [output, reached] = ["output", "reached"].map(|kind| self.dir.join(&name).with_extension(kind));
        let limits = format!("ulimit -c 0; ulimit -S -t {cpu_s_max}; ulimit -d {MEMORY_KIB_MAX}; exec \"$@\"");
        let Case { is_simulated, program, arguments, variables, dir, .. } = &self.cases[case];
        let mut command = Command::new("sh");
        command.args(["-c", &limits, "sh"]).arg(program).args(arguments).envs(variables.clone()).current_dir(dir);
        // Property tests have the cases of `make test`. No failure is shrunk, or left behind for the next run.
        command
            .env("PROPTEST_RNG_SEED", "1")
            .env("PROPTEST_MAX_SHRINK_ITERS", "0")
            .env("PROPTEST_DISABLE_FAILURE_PERSISTENCE", "1")
            .env("WALK_UNSHRUNK", "1")
            .env_remove("UPDATE_GOLDENFILES");
        File::create(&reached)?;
        command.stdout(File::create(&output)?).stderr(Stdio::null());
        match mutation {
            Some(number) => command.env("HOLDFAST_MUTATION", number.to_string()).env_remove("HOLDFAST_REACHED"),
            None => command.env("HOLDFAST_REACHED", &reached).env_remove("HOLDFAST_MUTATION"),
        };
        let (status, cpu_s) = wait(command, cpu_s_max * WAITING_FACTOR)?;
        let printed = if *is_simulated { Some(read(&output)?) } else { None };
        let run = outcome(status, printed.as_deref()).map_err(|error| format!("{name}: {error}"))?;
        let sites = read(&reached)?.lines().map(str::parse).collect::<std::result::Result<_, _>>()?;
        [output, reached].iter().try_for_each(fs::remove_file)?;
        Ok(Run { case, cpu_s, reached: sites, ..run })
    }
}

/// Runs a command, and returns its status and its CPU seconds. Kills it after `seconds`, and then returns no status.
fn wait(mut command: Command, seconds: u64) -> Result<(Option<ExitStatus>, f64)> {
    let cpu_s = |used: wait4::ResUse| (used.rusage.utime + used.rusage.stime).as_secs_f64();
    let mut child = command.spawn()?;
    for _ in 0..seconds * POLLS_PER_S {
        if let Some(used) = child.try_wait4()? {
            return Ok((Some(used.status), cpu_s(used)));
        }
        sleep(Duration::from_millis(1_000 / POLLS_PER_S));
    }
    child.kill()?;
    Ok((None, cpu_s(child.wait4()?)))
}

/// Reads a status, and the simulator's output. A process that somebody else has ended is an error, and notices nothing.
fn outcome(status: Option<ExitStatus>, output: Option<&str>) -> Result<Run> {
    let unfinished = |how: &str| Ok(Run { noticed_by: Some(how.into()), ..Run::default() });
    let Some(status) = status else { return unfinished("timeout") };
    let output = match (status.code(), status.signal(), output) {
        (Some(0), _, None) => return Ok(Run::default()),
        (Some(0 | 10..=12), _, Some(output)) => output,
        (Some(101), ..) | (_, Some(SIGABRT), _) => return unfinished("crash"),
        (_, Some(SIGXCPU), _) => return unfinished("timeout"),
        _ => return Err(format!("the program ended with {status}").into()),
    };
    let field = |name: &str| {
        output.lines().find_map(|line| line.strip_prefix(name)).ok_or(format!("the simulator printed no `{name}`"))
    };
    Ok(Run {
        trace: field("trace-hash: ")?.into(),
        noticed_by: if status.success() { None } else { Some(field("noticed by: ")?.into()) },
        ..Run::default()
    })
}

/// Returns a line of the log. Its last field shows that it is complete.
fn to_line((mutation, key): Key, run: &Run) -> String {
    let mutation = mutation.map(|number| number.to_string()).unwrap_or_default();
    let reached = run.reached.iter().map(u32::to_string).collect::<Vec<_>>().join(" ");
    let noticed_by = run.noticed_by.as_deref().unwrap_or_default();
    format!("{mutation}\t{key}\t{}\t{noticed_by}\t{}\t{reached}\tend\n", run.trace, run.cpu_s)
}

fn from_line(line: &str) -> Option<(Key, Run)> {
    let [mutation, key, trace, noticed_by, cpu_s, reached, "end"] = line.split('\t').collect::<Vec<_>>()[..] else {
        return None;
    };
    let run = Run {
        case: 0,
        trace: trace.into(),
        noticed_by: (!noticed_by.is_empty()).then(|| noticed_by.into()),
        cpu_s: cpu_s.parse().ok()?,
        reached: reached.split_whitespace().map(|site| site.parse().ok()).collect::<Option<_>>()?,
    };
    Some(((mutation.parse().ok(), key.parse().ok()?), run))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn noticed_by(script: &str, output: &str) -> Result<Option<String>> {
        let mut command = Command::new("sh");
        command.args(["-c", &format!("ulimit -c 0; {script}")]);
        Ok(outcome(wait(command, 60)?.0, Some(output))?.noticed_by)
    }

    #[test]
    fn a_failed_check_an_abort_and_a_timeout_count_as_caught() {
        let output = "trace-hash: 00ff (3 events)\nnoticed by: box office\n";
        for (script, by) in [("exit 12", "box office"), ("kill -ABRT $$", "crash"), ("kill -XCPU $$", "timeout")] {
            assert_eq!(noticed_by(script, output).expect("a result").as_deref(), Some(by));
        }
        assert_eq!(noticed_by("exit 0", output).expect("a result"), None);
    }

    #[test]
    fn a_killed_or_misused_simulator_is_no_result() {
        for script in ["kill -KILL $$", "exit 2", "exit 0"] {
            assert!(noticed_by(script, "").is_err(), "{script}");
        }
    }

    #[test]
    fn the_log_returns_whole_lines_only() {
        let run = Run { case: 0, trace: "00ff".into(), noticed_by: None, cpu_s: 1.5, reached: [7, 1_000].into() };
        let line = to_line((Some(9), 3), &run);
        assert_eq!(from_line(line.trim_end()), Some(((Some(9), 3), run)));
        assert_eq!(from_line(&line[..line.len() - 6]), None);
    }
}
