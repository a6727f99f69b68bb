//! Finds a smaller schedule that fails in the same way.
//!
//! Every candidate is run. The first ones lack halves, quarters and so on of the faults, the next ones single faults.
//! The last ones have fewer clients that do less, a plainer cluster, a shorter run and shorter faults. A candidate that
//! still fails in the same class is kept. The rounds repeat as long as they help.
//!
//! A schedule that passes may still give two different runs. Then every candidate is run twice.

use std::collections::BTreeSet;
use std::path::Path;

use crate::finding::Class;
use crate::schedule::{Load, Schedule};
use crate::view;

use super::{describe, explain_divergence, run, transcript_of, write};

/// Number of seeds for a schedule with fewer faults.
const SEEDS: u64 = 3;
/// The time before the first fault that is left to the clients, in milliseconds.
const LEAD_MS: u64 = 1_000;

struct Shrinker {
    class: Class,
    best: Schedule,
    /// The hashes of the schedules that have been run. Later rounds propose many of them again.
    tried: BTreeSet<u64>,
    runs: u32,
    /// Maximum number of candidates.
    runs_max: u32,
}

impl Shrinker {
    /// Keeps the candidate if it fails in the same class.
    fn try_out(&mut self, candidate: Schedule) -> bool {
        if self.runs >= self.runs_max || candidate.check().is_err() || !self.tried.insert(candidate.hash()) {
            return false;
        }
        self.runs += 1;
        let keeps = match self.class {
            Class::Divergence => diverges(&candidate),
            class => run(&candidate, false).class == class,
        };
        if keeps {
            let size = |it: &Schedule| (it.faults.len(), it.duration_ms, it.workload.buyers);
            let (faults, duration_ms, buyers) = size(&candidate);
            if size(&candidate) != size(&self.best) {
                eprintln!("{:>4} runs: {faults} faults, {duration_ms} ms, {buyers} buyers", self.runs);
            }
            self.best = candidate;
        }
        keeps
    }

    /// Tries a candidate under its own seed and a few others: without some faults, a rare failure may need another
    /// seed.
    fn try_seeds(&mut self, candidate: Schedule) -> bool {
        let seed = candidate.seed;
        (0..SEEDS).any(|by| self.try_out(Schedule { seed: seed.wrapping_add(by), ..candidate.clone() }))
    }

    /// Removes sequences of `length` faults wherever the failure remains.
    fn leave_out(&mut self, length: usize) {
        let mut at = 0;
        while at < self.best.faults.len() && self.runs < self.runs_max {
            let mut candidate = self.best.clone();
            let end = (at + length).min(candidate.faults.len());
            candidate.faults.drain(at..end);
            if !self.try_seeds(candidate) {
                at += length;
            }
        }
    }

    fn shorten(&mut self) {
        for part in [4, 2] {
            let faults_end_ms = self.best.faults.iter().map(|fault| fault.at_ms + fault.for_ms).max().unwrap_or(0);
            let least_ms = (faults_end_ms + 1_000).max(1_000);
            let duration_ms = least_ms.max(self.best.duration_ms / part).min(self.best.duration_ms);
            self.try_out(Schedule { duration_ms, ..self.best.clone() });
        }
    }

    fn fewer_clients(&mut self) {
        for buyers in [1, 2, self.best.workload.buyers / 2] {
            let mut candidate = self.best.clone();
            candidate.workload.buyers = buyers;
            if buyers < self.best.workload.buyers && self.try_out(candidate) {
                break;
            }
        }
    }

    /// Moves the faults towards the start, so that the run can end earlier.
    fn start_earlier(&mut self) {
        let first_ms = self.best.faults.iter().map(|fault| fault.at_ms).min().unwrap_or(0);
        let by_ms = first_ms.saturating_sub(LEAD_MS);
        let mut candidate = self.best.clone();
        candidate.faults.iter_mut().for_each(|fault| fault.at_ms -= by_ms);
        candidate.duration_ms -= by_ms;
        self.try_out(candidate);
    }

    /// Removes parts of the workload that the failure does not need.
    fn simpler_work(&mut self) {
        let simpler: [fn(&mut Load); 13] = [
            |work| work.pressing = None,
            |work| work.box_office = None,
            |work| work.trading = None,
            |work| work.shows = None,
            |work| work.operator_ms = 0,
            |work| work.reading_ms = 0,
            |work| (work.after_sale_ms, work.refund_requests_percent) = (0, 0),
            |work| (work.bulk, work.waiting_percent) = (0, 0),
            |work| work.declined_percent = 0,
            |work| work.at_once_percent = 0,
            |work| work.redirected_percent = 0,
            |work| (work.cancelled_percent, work.abandoned_percent) = (0, 0),
            |work| (work.bulk, work.tickets) = (0, 1.max(work.tickets / 4)),
        ];
        for simplify in simpler {
            let mut candidate = self.best.clone();
            simplify(&mut candidate.workload);
            self.try_out(candidate);
        }
    }

    /// Removes the speeds of single links and disks, and each knob, that the failure does not need.
    fn simpler_cluster(&mut self) {
        let mut candidate = self.best.clone();
        candidate.cluster.links.clear();
        self.try_out(candidate);
        let mut candidate = self.best.clone();
        candidate.cluster.disks.clear();
        self.try_out(candidate);
        for knob in self.best.cluster.knobs.0.clone().into_keys() {
            let mut candidate = self.best.clone();
            candidate.cluster.knobs.0.remove(&knob);
            self.try_out(candidate);
        }
    }

    /// Halves the durations of faults as often as the failure remains.
    fn shorter_faults(&mut self) {
        for at in 0..self.best.faults.len() {
            while self.runs < self.runs_max {
                let mut candidate = self.best.clone();
                candidate.faults[at].for_ms = (candidate.faults[at].for_ms / 2).max(1);
                if !self.try_out(candidate) {
                    break;
                }
            }
        }
    }

    /// Runs one round of all reductions.
    fn round(&mut self) {
        let mut length = self.best.faults.len();
        while length > 0 {
            self.leave_out(length);
            length /= 2;
        }
        self.start_earlier();
        self.shorten();
        self.fewer_clients();
        self.simpler_work();
        self.simpler_cluster();
    }
}

fn diverges(schedule: &Schedule) -> bool {
    let first = run(schedule, false).trace.hash;
    run(schedule, false).trace.hash != first
}

/// Shrinks a failing schedule with at most `runs_max` candidates, and writes it to `out`, with the transcript of its
/// run alongside it.
pub fn shrink(schedule: &Schedule, out: &Path, runs_max: u32) -> Result<Class, String> {
    let class = match run(schedule, false).class {
        Class::Passed if diverges(schedule) => Class::Divergence,
        Class::Passed => return Err("this schedule passes: there is nothing to shrink".into()),
        class => class,
    };
    let mut shrinker = Shrinker { class, best: schedule.clone(), tried: [schedule.hash()].into(), runs: 0, runs_max };
    loop {
        let before = shrinker.best.clone();
        shrinker.round();
        if shrinker.best == before || shrinker.runs >= runs_max {
            break;
        }
    }
    shrinker.shorter_faults();
    write(out, &shrinker.best.to_text())?;
    let report = run(&shrinker.best, true);
    let story = transcript_of(out);
    write(&story, &view::transcript(&view::scene(&shrinker.best, &report)))?;
    describe(&shrinker.best, &report);
    if class == Class::Divergence {
        explain_divergence(&shrinker.best);
    }
    let (left, all) = (shrinker.best.faults.len(), schedule.faults.len());
    println!("written: {} ({left} faults of {all}, {} runs)", out.display(), shrinker.runs);
    println!("written: {}", story.display());
    Ok(class)
}
