//! Scheduled backups: the leader makes them, and another voter drills them.
//!
//! A drill reads and checks a whole backup, and needs one processor all the time. So it runs as a separate process with
//! the lowest priority and a time limit, on a voter that does not lead. [`turns`] tells which one.
//!
//! Backups may come faster than drills end, so each drill takes the newest backup. Its result is stored beside the
//! backups, where all nodes read it.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use holdfast_raft::node::Node;
use rustix::process::{Pid, setpriority_process};
use tokio::io::AsyncReadExt as _;
use tokio::process::{Child, Command};

use super::turns::{self, Silence};
use crate::backup::create;
use crate::backup::marks;
use crate::backup::prune::{UNFINISHED, prune};
use crate::backup::source::Source;
use crate::backup::store::Store;
use crate::failure::{Exit, Failure};

/// How long a node waits at most before it makes the first backup of a store.
const FIRST_WAIT: Duration = Duration::from_secs(600);
/// How long a drill may take.
const DRILL_MAX: Duration = Duration::from_secs(3_600);
/// The lowest priority that a process can have.
const LAST: i32 = 19;
/// The longest time between two looks at new backups and the results of their drills.
const RESULT_INTERVAL: Duration = Duration::from_secs(60);
/// This program. An upgrade may have replaced its file since it started.
const PROGRAM: &str = "/proc/self/exe";
/// The names of the folders into which drills restore begin like this.
const SCRATCH: &str = "drill-";
/// The time between two updates of the metric for a running backup.
const LOOK_INTERVAL: Duration = Duration::from_secs(1);

/// The schedule of backups.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Schedule {
    pub to: String,
    pub interval: Duration,
    /// How many good backups are kept; `None`: all.
    pub keep: Option<usize>,
}

/// Makes backups, or drills them, until it is dropped. Drills restore into a folder below `data`.
pub async fn run(node: Node, schedule: Schedule, data: PathBuf) {
    remove_scratch(&data);
    show(None);
    tokio::join!(make(&node, &schedule), check(&node, &schedule, &data));
}

/// Makes a backup whenever this node leads and the newest one is old. So restarts and new leaders delay none. Never
/// ends.
async fn make(node: &Node, schedule: &Schedule) {
    let (started, mut tried, mut newest) = (Instant::now(), None::<Instant>, None);
    loop {
        tokio::time::sleep(schedule.interval.min(RESULT_INTERVAL)).await;
        let status = node.status();
        let has_tried = tried.is_some_and(|tried| tried.elapsed() < schedule.interval);
        if has_tried || status.leader != Some(status.node_id) {
            continue;
        }
        look_for_newest(schedule, &mut newest).await;
        let is_due = match newest {
            Some(made) => now().saturating_sub(made) >= schedule.interval,
            // An early first backup shows whether the settings are right.
            None => started.elapsed() >= schedule.interval.min(FIRST_WAIT),
        };
        if is_due {
            tried = Some(Instant::now());
            back_up(node, schedule).await;
        }
    }
}

/// Reads when the newest backup was made. `newest` stays if the store cannot be read: a backup would fail too, and the
/// next attempt would be an interval later.
async fn look_for_newest(schedule: &Schedule, newest: &mut Option<Duration>) {
    let found = async { Store::open(&schedule.to, false)?.newest_made().await };
    let Ok(found) = found.await else { return };
    *newest = found;
    if let Some(made) = found {
        metrics::gauge!("holdfast_backup_timestamp_seconds").set(made.as_secs_f64());
    }
}

/// Returns the time since the Unix epoch.
fn now() -> Duration {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default()
}

/// Drills backups when it is this node's turn, and publishes the results of all nodes. Never ends.
async fn check(node: &Node, schedule: &Schedule, data: &Path) {
    let mut due = Instant::now() + schedule.interval;
    // The last backup that this node has drilled itself.
    let mut drilled = None;
    let mut silence = Silence::from_now();
    loop {
        tokio::time::sleep(schedule.interval.min(RESULT_INTERVAL)).await;
        let is_due = Instant::now() >= due;
        if is_due {
            due = Instant::now() + schedule.interval;
        }
        let is_its_turn = match turns::before(&node.status()) {
            None => false,
            Some(0) => true,
            Some(before) => silence.lasts(&schedule.to).await >= (schedule.interval + DRILL_MAX) * before,
        };
        if is_its_turn {
            drill(node, schedule, data, &mut drilled, is_due).await;
        }
        if let Err(failure) = show_last_drill(schedule).await {
            // It looks again later. If the store is away, the next backup reports it.
            tracing::debug!(%failure, "the results of drills cannot be read");
        }
    }
}

/// Removes what a drill left behind when its node was killed.
fn remove_scratch(data: &Path) {
    let entries = std::fs::read_dir(data).into_iter().flatten().flatten();
    for folder in entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(SCRATCH)) {
        let _ = std::fs::remove_dir_all(folder.path());
    }
}

/// Shows the result for the newest backup that any node has drilled.
async fn show_last_drill(schedule: &Schedule) -> Result<(), Failure> {
    let store = Store::open(&schedule.to, false)?;
    // The next backup comes an interval later, and its drill may begin again on another node.
    show(marks::last_drilled(&store, (schedule.interval + DRILL_MAX) * 2).await?);
    Ok(())
}

/// Shows the result of a drill. Without one it shows NaN, which is neither good nor bad for alerts.
fn show(holds: Option<bool>) {
    let shown = holds.map_or(f64::NAN, |holds| if holds { 1.0 } else { 0.0 });
    metrics::gauge!("holdfast_backup_drill_holds").set(shown);
}

/// Ends when this node leads and another voter drills.
async fn begins_to_lead(node: &Node) {
    loop {
        let status = node.status();
        if status.leader == Some(status.node_id) && turns::before(&status).is_none() {
            return;
        }
        tokio::time::sleep(LOOK_INTERVAL).await;
    }
}

/// Makes a backup and removes old ones.
async fn back_up(node: &Node, schedule: &Schedule) {
    let began = Instant::now();
    let mut made = std::pin::pin!(once(node, &schedule.to));
    let mut told = schedule.interval;
    let made = loop {
        match tokio::time::timeout(LOOK_INTERVAL, &mut made).await {
            Ok(made) => break made,
            Err(_) => metrics::gauge!("holdfast_backup_running_seconds").set(began.elapsed().as_secs_f64()),
        }
        if began.elapsed() > told {
            let (minutes, interval) = (began.elapsed().as_secs() / 60, schedule.interval);
            tracing::warn!(
                "a backup is under way for {minutes} min, which is longer than the {interval:?} between two"
            );
            told += schedule.interval.max(LOOK_INTERVAL);
        }
    };
    metrics::gauge!("holdfast_backup_running_seconds").set(0.0);
    match made {
        Ok(name) => {
            metrics::gauge!("holdfast_backup_timestamp_seconds").set(now().as_secs_f64());
            metrics::gauge!("holdfast_backup_seconds").set(began.elapsed().as_secs_f64());
            tracing::info!(backup = %name, seconds = began.elapsed().as_secs(), "the state is backed up");
            tidy(schedule, &name).await;
        }
        Err(failure) => {
            metrics::counter!("holdfast_backups_failed_total").increment(1);
            tracing::error!(%failure, "the scheduled backup failed");
        }
    }
}

async fn once(node: &Node, to: &str) -> Result<String, Failure> {
    let store = Store::open(to, true)?;
    let backup = node.backup().await.map_err(|error| Failure::failed(format!("no snapshot: {error}")))?;
    let (manifest, _) = create::copy(&Source::Here(backup), &store).await?;
    Ok(manifest.name())
}

/// Removes old backups, after the backup `made`. After an error, the next run removes the rest.
async fn tidy(schedule: &Schedule, made: &str) {
    let Some(keep) = schedule.keep else { return };
    let pruned = async {
        let store = Store::open(&schedule.to, false)?;
        // Names tell the age only within one cluster. Beside later ones of another, this backup would go first.
        if let Some(later) = store.names().await?.pop().filter(|newest| newest.as_str() > made) {
            let message = format!("{} has a later one, {later}: if it is another cluster's, move it away", schedule.to);
            return Err(Failure::failed(message));
        }
        prune(&store, keep, UNFINISHED, false).await
    };
    match pruned.await {
        Ok(pruned) => tracing::debug!(removed = pruned.removed.len(), "old backups are removed"),
        Err(failure) => tracing::warn!(%failure, "old backups stay"),
    }
}

/// Drills the newest backup, unless that was done, and stores the result for all nodes. `last`: the backup that this
/// node has drilled last. It complains about the store only if `is_due`.
async fn drill(node: &Node, schedule: &Schedule, data: &Path, last: &mut Option<String>, is_due: bool) {
    let newest = async {
        // The folder may not exist before the first backup.
        let store = Store::open(&schedule.to, true)?;
        let Some(name) = store.names().await?.pop() else { return Ok(None) };
        let is_new = last.as_ref() != Some(&name) && marks::drilled(&store, &name).await?.is_none();
        Ok::<_, Failure>(is_new.then_some((store, name)))
    };
    let (store, name) = match newest.await {
        Ok(Some(newest)) => newest,
        Ok(None) => return,
        Err(failure) if is_due => return tracing::warn!(%failure, "no backup can be drilled"),
        Err(_) => return,
    };
    *last = Some(name.clone());
    let scratch = data.join(format!("{SCRATCH}{:016x}", rand::random::<u64>()));
    let done = drill_apart(node, &schedule.to, &name, &scratch).await;
    let _ = std::fs::remove_dir_all(&scratch);
    if matches!(done, Ok(false)) {
        // Another voter drills this backup.
        *last = None;
        return;
    }
    if store.names().await.is_ok_and(|names| !names.contains(&name)) {
        // The leader has removed this backup meanwhile, so nothing can be said about it.
        return;
    }
    if let Err(failure) = &done
        && failure.exit != Exit::Failed
    {
        // The next backup is drilled again.
        return tracing::warn!(%failure, backup = name, "the backup cannot be drilled here");
    }
    show(Some(done.is_ok()));
    if let Err(failure) = marks::note_drilled(&store, &name, done.is_ok()).await {
        tracing::warn!(%failure, "the other nodes do not get the result of the drill");
    }
    match done {
        Ok(_) => tracing::info!(backup = name, "the backup can be restored"),
        Err(failure) => tracing::error!(%failure, backup = name, "the drill did not restore the backup"),
    }
}

/// Runs `holdfast backup drill` as a process of the lowest priority. Returns whether it came to its end: a node that
/// begins to lead stops it, so that all its processors are there for the buyers.
async fn drill_apart(node: &Node, from: &str, backup: &str, scratch: &Path) -> Result<bool, Failure> {
    let complain = |error: std::io::Error| Failure::cannot_start(format!("the drill: {error}"));
    std::fs::create_dir_all(scratch).map_err(complain)?;
    let child = Command::new(PROGRAM)
        .arg0("holdfast")
        .args(["backup", "drill", "--from", from, "--backup", backup, "--scratch"])
        .arg(scratch)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .map_err(complain)?;
    if let Some(id) = child.id() {
        // Without the right to do this, the drill runs with the usual priority.
        let _ = setpriority_process(Pid::from_raw(id as i32), LAST);
        // If memory runs out, the system ends the drill first.
        let _ = std::fs::write(format!("/proc/{id}/oom_score_adj"), "1000");
    }
    ended(child, DRILL_MAX, begins_to_lead(node)).await
}

/// Waits for the end of a drill's process. Kills it after `limit`, and when `leads` resolves. Returns whether it came
/// to its end.
///
/// # Errors [`Exit::Failed`] if the backup did not restore. After [`Exit::CannotStart`], nothing is known about the
/// backup.
async fn ended(mut child: Child, limit: Duration, leads: impl Future<Output = ()>) -> Result<bool, Failure> {
    let (mut stderr, mut said) = (child.stderr.take().expect("it is piped"), Vec::new());
    let ended = tokio::select! {
        biased;
        (_, ended) = async { tokio::join!(stderr.read_to_end(&mut said), child.wait()) } => {
            ended.map_err(|error| Failure::cannot_start(format!("the drill: {error}")))?
        }
        () = tokio::time::sleep(limit) => {
            let _ = child.kill().await;
            return Err(Failure::cannot_start(format!("the drill took longer than {limit:?}")));
        }
        () = leads => {
            let _ = child.kill().await;
            return Ok(false);
        }
    };
    let said = String::from_utf8_lossy(&said);
    let of_machine = [Exit::CannotStart, Exit::Unreachable, Exit::Storage, Exit::Newer].map(|exit| exit as i32);
    match ended.code() {
        Some(0) => Ok(true),
        Some(code) if !of_machine.contains(&code) => Err(Failure::failed(said)),
        Some(_) => Err(Failure::cannot_start(said)),
        None => Err(Failure::cannot_start("the drill was killed, perhaps because memory ran out")),
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use rustix::process::test_kill_process;

    use super::*;
    use crate::backup::manifest::{FORMAT, Manifest};

    const LONG: Duration = Duration::from_secs(600);

    /// Starts a process in place of a drill.
    fn process(script: &str) -> (Child, Pid) {
        let mut command = Command::new("sh");
        command.args(["-c", script]).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped());
        let child = command.kill_on_drop(true).spawn().unwrap();
        let pid = child.id().and_then(|id| Pid::from_raw(id as i32)).unwrap();
        (child, pid)
    }

    #[tokio::test]
    async fn a_drill_is_stopped_when_its_time_is_over_or_its_node_leads() {
        let (child, pid) = process("exec sleep 600");
        let late = ended(child, Duration::from_millis(50), pending()).await.unwrap_err();
        assert!(late.message.contains("longer than 50ms"), "{late}");
        assert_eq!(late.exit, Exit::CannotStart, "a slow machine says nothing about the backup");
        assert!(test_kill_process(pid).is_err(), "the process is gone");

        let (child, pid) = process("exec sleep 600");
        assert_eq!(ended(child, LONG, ready(())).await, Ok(false));
        assert!(test_kill_process(pid).is_err(), "the process is gone");
    }

    #[tokio::test]
    async fn a_drill_ends_with_its_result() {
        assert_eq!(ended(process("exit 0").0, LONG, pending()).await, Ok(true));
        let says_nothing = [3, 4, 5, 9].map(|code| (code, Exit::CannotStart));
        for (code, exit) in [(6, Exit::Failed), (1, Exit::Failed)].into_iter().chain(says_nothing) {
            let script = format!("echo this is why >&2; exit {code}");
            let failed = ended(process(&script).0, LONG, pending()).await.unwrap_err();
            assert_eq!((failed.exit, failed.message.as_str()), (exit, "this is why"));
        }
        let killed = ended(process("kill -9 $$").0, LONG, pending()).await.unwrap_err();
        assert_eq!(killed.exit, Exit::CannotStart);
    }

    /// Puts a backup without files into the store, and returns its name.
    async fn put(store: &Store, index: u64) -> String {
        let manifest = Manifest {
            format: FORMAT,
            version: "0".into(),
            cluster_id: "0".repeat(32),
            lineage: 0,
            cluster_version: None,
            term: 1,
            index,
            state_hash: "0".repeat(32),
            event_seq: 0,
            ledger_ms: 0,
            files: Vec::new(),
            digest: String::new(),
        };
        let manifest = manifest.sealed();
        store.put_manifest(&manifest).await.unwrap();
        manifest.name()
    }

    /// Changes the time of a file in the store.
    fn date(store: &Path, file: &str, time: SystemTime) {
        std::fs::File::options().append(true).open(store.join(file)).unwrap().set_modified(time).unwrap();
    }

    #[tokio::test]
    async fn a_store_that_is_away_makes_no_backup_due() {
        let dir = tempfile::tempdir().unwrap();
        let to = dir.path().join("store");
        let schedule = Schedule { to: to.to_str().unwrap().into(), interval: LONG, keep: None };
        let mut newest = None;
        look_for_newest(&schedule, &mut newest).await;
        assert_eq!(newest, None);
        let name = put(&Store::open(&schedule.to, true).unwrap(), 1).await;
        look_for_newest(&schedule, &mut newest).await;
        let made = newest.expect("a backup");
        std::fs::rename(&to, dir.path().join("away")).unwrap();
        look_for_newest(&schedule, &mut newest).await;
        assert_eq!(newest, Some(made));
        std::fs::rename(dir.path().join("away"), &to).unwrap();
        date(&to, &format!("backups/{name}.json"), SystemTime::now() + LONG);
        look_for_newest(&schedule, &mut newest).await;
        assert_eq!(newest, None, "its time is from a wrong clock");
    }

    #[tokio::test]
    async fn a_new_backup_is_not_removed_for_those_of_another_cluster() {
        let dir = tempfile::tempdir().unwrap();
        let schedule = Schedule { to: dir.path().to_str().unwrap().into(), interval: LONG, keep: Some(1) };
        let store = Store::open(&schedule.to, true).unwrap();
        let (made, later) = (put(&store, 1).await, put(&store, 2).await);
        tidy(&schedule, &made).await;
        assert_eq!(store.names().await.unwrap(), [made, later.clone()]);
        tidy(&schedule, &later).await;
        assert_eq!(store.names().await.unwrap(), [later]);
    }

    #[tokio::test]
    async fn an_old_good_drill_says_nothing_about_later_backups() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(dir.path().to_str().unwrap(), true).unwrap();
        assert_eq!(marks::last_drilled(&store, LONG).await, Ok(None));
        let drilled = put(&store, 1).await;
        for holds in [false, true] {
            marks::note_drilled(&store, &drilled, holds).await.unwrap();
            date(dir.path(), &format!("drills/{drilled}.json"), SystemTime::now() - LONG * 2);
            assert_eq!(marks::last_drilled(&store, LONG).await, Ok(Some(holds)));
        }
        put(&store, 2).await;
        assert_eq!(marks::last_drilled(&store, LONG * 3).await, Ok(Some(true)));
        assert_eq!(marks::last_drilled(&store, LONG).await, Ok(None));
    }

    #[test]
    fn folders_of_interrupted_drills_are_removed() {
        let data = tempfile::tempdir().unwrap();
        for folder in ["drill-0001/state", "log"] {
            std::fs::create_dir_all(data.path().join(folder)).unwrap();
        }
        remove_scratch(data.path());
        assert!(!data.path().join("drill-0001").exists() && data.path().join("log").exists());
    }
}
