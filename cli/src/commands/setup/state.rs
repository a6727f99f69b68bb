//! What `setup` remembers between its runs, and one run with its lock and its steps.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::ErrorKind;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};

use rustix::fs::{FlockOperation, flock};
use serde::{Deserialize, Serialize};

use super::host::{self, refused};
use super::machines::Machines;
use super::paths;
use super::render::{Part, Readers};
use crate::failure::{Exit, Failure};
use crate::terminal;

/// How long a run waits for another one, such as the timer's, in seconds.
const LOCK_WAIT_S: u64 = 30;

/// Work of several steps, which has to end before other work begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Task {
    Found,
    Restore,
    /// Only release 0.7.0 begins and finishes it.
    TakeOver,
    Join,
    Admit,
    Alone,
    Adopt,
    Undo,
}

impl Task {
    fn command(self) -> &'static str {
        match self {
            Task::Found | Task::TakeOver | Task::Adopt => "holdfast setup",
            Task::Restore => "holdfast setup --restore",
            Task::Join => "holdfast setup join FILE",
            Task::Admit => "holdfast setup admit",
            Task::Alone => "holdfast setup alone",
            Task::Undo => "holdfast setup undo",
        }
    }
}

/// The machines that `admit` is to add.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Invited {
    /// The shop's machines afterwards.
    pub machines: Machines,
    pub newcomers: Vec<Ipv4Addr>,
    /// The node that is replaced, if there is one.
    pub in_place_of: Option<u64>,
    /// The digest of the `shop.toml` in the invitation.
    pub digest: String,
    /// The instance ids of the nodes that have joined with another invitation. Each `join` makes a new id.
    #[serde(default)]
    pub outdated: Vec<String>,
    pub file: PathBuf,
}

/// What a restore is to restore.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Restoring {
    pub store: String,
    pub cluster: String,
    /// The value of `--until`. `None`: the end.
    pub until: Option<String>,
}

/// A ledger that was moved aside, with all that `undo` needs to run it again.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Former {
    /// Its directory.
    pub ledger: String,
    /// In milliseconds since the Unix epoch.
    pub moved_ms: u64,
    /// The copies of its keys, its certificates and its `shop.toml`, by the paths of the originals.
    pub copies: BTreeMap<String, String>,
    /// `None`: it was set up by hand.
    pub machines: Option<Machines>,
    pub registered: BTreeMap<String, String>,
    /// Whether `undo` has moved it aside, so that `redo` puts it back.
    pub is_undone: bool,
    /// Whether this machine has joined a shop since. The way back then ends with its admission.
    #[serde(default)]
    pub is_before_join: bool,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct State {
    /// `None`: this machine has never been part of a shop.
    pub machines: Option<Machines>,
    /// Whether nginx serves port 443.
    pub is_open: bool,
    /// During [`Task::Undo`], whether that is a `redo`.
    pub is_restored: bool,
    pub invited: Option<Invited>,
    /// The last restore that has begun.
    pub restoring: Option<Restoring>,
    /// The ledger that `undo` would put back, and the one that an unfinished `undo` is putting back.
    pub former: Option<Former>,
    pub returning: Option<Former>,
    /// The unfinished task, its steps that have ended, and the one that has begun.
    pub task: Option<Task>,
    pub done: BTreeSet<String>,
    pub begun: Option<String>,
    /// For each generated file, the digests of the contents that may be replaced without a question.
    pub written: BTreeMap<String, BTreeSet<String>>,
    /// For each part, the digest of the files with which it was started.
    pub running: BTreeMap<Part, String>,
    /// For Stripe, the mail server and the store, the digest of the settings that have passed their check.
    pub checked: BTreeMap<String, String>,
    /// For each service, the id of the key that the cluster was given. A key that is retired is not given again.
    pub registered: BTreeMap<String, String>,
}

impl State {
    /// Ends the way back of a `join` once this machine is a member. `admit` runs on another machine, so it cannot.
    fn note_admission(&mut self, is_member: bool) {
        if is_member && self.task.is_none() {
            self.former.take_if(|former| former.is_before_join);
        }
    }

    /// Names the unfinished task, and the ways out of it.
    fn unfinished(&self) -> Option<String> {
        let (command, way_back) = match self.task? {
            Task::Undo if self.is_restored => ("holdfast setup redo", self.former.as_ref().map(|_| "undo")),
            Task::Undo => (Task::Undo.command(), self.former.as_ref().map(|_| "redo")),
            task => (task.command(), (task == Task::Restore).then_some("undo")),
        };
        let step = self.begun.as_ref().map(|step| format!(" at \"{step}\"")).unwrap_or_default();
        let way_back = way_back.map(|word| format!(", or go back with `holdfast setup {word}`")).unwrap_or_default();
        Some(format!("`{command}` has stopped{step}: run it again first{way_back}"))
    }
}

pub struct Run {
    pub state: State,
    /// Whether the answer to all questions is yes.
    says_yes: bool,
    _lock: File,
}

fn state_file() -> PathBuf {
    Path::new(paths::OWN).join("state.json")
}

impl Run {
    pub async fn start(says_yes: bool) -> Result<Run, Failure> {
        host::check()?;
        host::make_directory(Path::new(paths::OWN), 0o700)?;
        let lock = File::open(paths::OWN).map_err(host::failed(paths::OWN))?;
        let take = async || {
            let taken = flock(&lock, FlockOperation::NonBlockingLockExclusive);
            taken.map_err(|_| Failure::cannot_start("another `holdfast setup` runs on this machine"))
        };
        host::until(LOCK_WAIT_S, take).await?;
        let corrupt = |error| Failure::new(Exit::Damaged, format!("{}: {error}", state_file().display()));
        let mut state: State = match std::fs::read(state_file()) {
            Ok(json) => serde_json::from_slice(&json).map_err(corrupt)?,
            Err(error) if error.kind() == ErrorKind::NotFound => State::default(),
            Err(error) => return Err(host::failed(state_file())(error)),
        };
        state.note_admission(host::cluster_in(paths::DATA).is_some());
        Ok(Run { state, says_yes, _lock: lock })
    }

    pub fn save(&self) -> Result<(), Failure> {
        let json = serde_json::to_vec_pretty(&self.state).expect("the state is plain JSON");
        host::write(state_file(), &json, Readers::Nobody)
    }

    pub fn machines(&self) -> Result<Machines, Failure> {
        self.state.machines.clone().ok_or_else(|| refused("this machine has no shop yet: run `holdfast setup` first"))
    }

    pub fn confirm(&self, question: &str) -> Result<(), Failure> {
        if self.says_yes { Ok(()) } else { terminal::confirm(question, "--yes") }
    }

    /// Does the same for a question that scripts of earlier releases do not expect.
    pub fn confirm_at_terminal(&self, question: &str) -> Result<(), Failure> {
        if terminal::has_person() { self.confirm(question) } else { Ok(()) }
    }

    /// Fails if a task is unfinished.
    pub fn check_idle(&self) -> Result<(), Failure> {
        self.state.unfinished().map_or(Ok(()), |message| Err(refused(message)))
    }

    /// Records the beginning of a task, together with all changes of the state.
    pub fn begin(&mut self, task: Task) -> Result<(), Failure> {
        self.state.task = Some(task);
        self.state.done.clear();
        self.save()?;
        host::checkpoint("after the beginning");
        Ok(())
    }

    pub fn finish(&mut self) -> Result<(), Failure> {
        self.state.task = None;
        self.state.done.clear();
        self.save()?;
        host::checkpoint("after the end");
        Ok(())
    }

    /// Runs a step that changes only what is not yet as it should be.
    pub async fn step(
        &mut self,
        name: &str,
        work: impl AsyncFnOnce(&mut Run) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        say!("{name}");
        self.state.begun = Some(name.into());
        self.save()?;
        work(self).await?;
        host::checkpoint(&format!("in: {name}"));
        self.state.begun = None;
        if self.state.task.is_some() {
            self.state.done.insert(name.into());
        }
        self.save()?;
        host::checkpoint(&format!("after: {name}"));
        Ok(())
    }

    /// Runs a step of a task, unless it has ended before.
    pub async fn once(
        &mut self,
        name: &str,
        work: impl AsyncFnOnce(&mut Run) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        if self.state.done.contains(name) { Ok(()) } else { self.step(name, work).await }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_former(task: Option<Task>, is_before_join: bool) -> State {
        // Release 0.7.0 has written these fields.
        let former = r#"{"ledger":"/a","moved_ms":1,"copies":{},"machines":null,"registered":{},"is_undone":false}"#;
        let former = Former { is_before_join, ..serde_json::from_str(former).unwrap() };
        State { task, former: Some(former), ..State::default() }
    }

    #[test]
    fn an_admission_ends_only_the_way_back_of_a_join() {
        let stays = |task, is_before_join, is_member| {
            let mut state = with_former(task, is_before_join);
            state.note_admission(is_member);
            state.former.is_some()
        };
        assert!(!stays(None, true, true));
        assert!(stays(None, true, false), "the machine still waits");
        assert!(stays(Some(Task::Join), true, true), "the ledger has not been moved yet");
        assert!(stays(None, false, true), "a restore has moved it");
    }

    #[test]
    fn an_unfinished_undo_or_redo_names_the_other_as_its_way_back() {
        let mut state = with_former(Some(Task::Undo), false);
        let words =
            |state: &State| state.unfinished().unwrap().split('`').skip(1).step_by(2).collect::<Vec<_>>().join(";");
        assert_eq!(words(&state), "holdfast setup undo;holdfast setup redo");
        state.is_restored = true;
        assert_eq!(words(&state), "holdfast setup redo;holdfast setup undo");
        state.former = None;
        assert_eq!(words(&state), "holdfast setup redo");
    }
}
