//! What a lone node learns from its store: that its own disk has gone back, that it was replaced, and that its backup is
//! broken.

use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_cli::testbed::cluster::Cluster;
use serde_json::json;

use super::archive::ArchivingNode;
use super::{output_of, sell, str_of};
use crate::support::{WAIT, holdfast, http, plan, program, text, until};

impl ArchivingNode {
    /// Returns a stopped node whose data directory is from before its last sale, and that ticket.
    async fn rolled_back() -> (ArchivingNode, String) {
        let mut node = ArchivingNode::open("100").await;
        let (data, snapshot) = (node.cluster.members[0].data.clone(), node.dir.path().join("snapshot"));
        node.cluster.stop_all();
        assert!(Command::new("cp").arg("-a").args([&data, &snapshot]).status().unwrap().success());
        node.start().await;
        let (ticket, _) = node.sell("anna").await;
        node.cluster.stop_all();
        fs::remove_dir_all(&data).unwrap();
        fs::rename(snapshot, data).unwrap();
        (node, ticket)
    }

    async fn start(&mut self) {
        self.cluster.restart(0).unwrap();
        until("it is ready", async || self.status_of("/readyz").await == Some(200)).await;
    }

    async fn status_of(&self, path: &str) -> Option<u16> {
        Some(http(WAIT).get(format!("{}{path}", self.cluster.urls()[0])).send().await.ok()?.status().as_u16())
    }

    /// Waits until the node has stopped selling. Returns the commands of the problem that has these words.
    async fn until_halted(&self, words: &str) -> Vec<String> {
        let (operator, mut line) = (self.cluster.members[0].operator.to_string(), None);
        until("the rollback is a problem", async || {
            let status = text(&holdfast(&["cluster", "status", "--operator", &operator]).stdout);
            line = status.lines().find(|line| line.contains(words)).map(String::from);
            line.is_some() && self.status_of("/healthz").await == Some(503)
        })
        .await;
        let write = http(WAIT).post(format!("{}/api/users/guest", self.cluster.urls()[0])).json(&json!({}));
        assert_eq!(write.send().await.unwrap().status(), 503);
        line.unwrap().split('`').filter_map(|part| part.strip_prefix("holdfast ")).map(String::from).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rolled_back_node_sells_nothing_and_names_the_command_that_brings_the_sales_back() {
    let (mut node, ticket) = ArchivingNode::rolled_back().await;
    let segments = node.segments();
    node.cluster.restart(0).unwrap();
    let commands = node.until_halted("return to a snapshot").await;
    node.cluster.stop_all();
    assert_eq!(node.segments(), segments);
    fs::remove_dir_all(&node.cluster.members[0].data).unwrap();
    output_of(&commands[0].split(' ').collect::<Vec<_>>(), 0);
    node.start().await;
    assert_eq!(node.status_of(&format!("/api/tickets/{ticket}")).await, Some(200));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rolled_back_node_sells_until_its_store_responds_and_can_give_the_sales_up() {
    let (mut node, _) = ArchivingNode::rolled_back().await;
    let (segments, away) = (node.segments(), node.dir.path().join("away"));
    fs::rename(&node.store, &away).unwrap();
    node.start().await;
    let tickets = [sell(&node.cluster, "ben").await, sell(&node.cluster, "carl").await];
    fs::rename(&away, &node.store).unwrap();
    let commands = node.until_halted("return to a snapshot").await;
    node.cluster.stop_all();
    assert_eq!(node.segments(), segments);
    assert_eq!(output_of(&commands[1].split(' ').collect::<Vec<_>>(), 0)["lineage"], 1);
    node.start().await;
    assert_eq!(node.status_of(&format!("/api/tickets/{}", tickets[1])).await, Some(200));
    node.sell("dora").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_was_cut_off_during_a_restore_stops_until_its_successor_is_pruned() {
    let mut node = ArchivingNode::open("100").await;
    node.sell("anna").await;
    let segments = node.segments();
    let (store, elsewhere) = (node.dir.path().join("out of reach"), node.dir.path().join("elsewhere"));
    fs::rename(&node.store, &store).unwrap();
    output_of(&["backup", "restore", "--from", str_of(&store), "--data", str_of(&elsewhere.join("node-1"))], 0);
    let mut restored = plan(&elsewhere, 1);
    restored.flags.extend(["--backup-to", str_of(&store)].map(str::to_string));
    let mut restored = Cluster::start(restored).await.unwrap();
    sell(&restored, "ben").await;
    sell(&node.cluster, "carl").await;

    symlink(&store, &node.store).unwrap();
    let [prune] = node.until_halted("has replaced this one").await.try_into().expect("no restore is advised");
    node.cluster.stop_all();
    let old = segments[0].parent().unwrap();
    assert!(node.segments().iter().filter(|file| file.starts_with(old)).eq(&segments), "it has uploaded nothing");
    restored.stop_all();
    restored.restart(0).unwrap();
    restored.wait_for_leader().await.unwrap();
    sell(&restored, "dora").await;
    restored.stop_all();

    fs::remove_file(&node.store).unwrap();
    node.cluster.restart(0).unwrap();
    node.until_halted("has replaced this one").await;
    node.cluster.stop_all();
    symlink(&store, &node.store).unwrap();
    output_of(&prune.split(' ').collect::<Vec<_>>(), 0);
    node.start().await;
    node.sell("erik").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quiet_node_rejects_a_restore_and_sells_beside_a_drill_and_a_rehearsal() {
    let mut node = ArchivingNode::open("100").await;
    let (data, copy) = (node.dir.path().join("restored"), node.dir.path().join("copy"));
    assert_eq!(node.backup(&["restore", "--data", str_of(&data)], 7)["error"]["code"], "still_live");
    assert!(!data.exists());
    node.backup(&["drill"], 0);
    output_of(
        &["backup", "create", "--to", str_of(&copy), "--operator", &node.cluster.members[0].operator.to_string()],
        0,
    );
    output_of(&["backup", "restore", "--from", str_of(&copy), "--data", str_of(&data)], 0);
    node.sell("anna").await;
    node.cluster.kill(0);
    node.start().await;
    node.sell("ben").await;
}

/// Returns the files and directories below a directory to which other users have some access.
fn open_below(directory: &Path) -> Vec<PathBuf> {
    let below = fs::read_dir(directory).into_iter().flatten().map(|entry| entry.unwrap().path());
    let is_open = |path: &PathBuf| fs::metadata(path).is_ok_and(|found| found.permissions().mode() & 0o077 != 0);
    below.flat_map(|path| open_below(&path).into_iter().chain(Some(path).filter(is_open))).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_ledger_and_its_backups_are_private_whatever_the_umask_and_the_directory() {
    let mut node = ArchivingNode::open("100").await;
    let (data, operator) = (node.cluster.members[0].data.clone(), node.cluster.members[0].operator);
    let [store, restored, metrics] = ["store", "restored", "drill.prom"].map(|name| node.dir.path().join(name));
    let script = r#"umask 0 && mkdir "$2" "$3" && "$0" backup create --operator "$1" --to "$2" &&
        "$0" backup restore --from "$2" --data "$3" && "$0" backup drill --from "$2" --metrics "$4""#;
    let mut shell = Command::new("sh");
    shell.args(["-c", script]).arg(program()).arg(operator.to_string()).args([&store, &restored, &metrics]);
    let ended = shell.output().unwrap();
    assert!(ended.status.success(), "{ended:?}");
    for directory in [&data, &node.store, &store, &restored] {
        assert_eq!(open_below(directory), [""; 0].map(PathBuf::from));
    }
    assert_eq!(fs::metadata(metrics).unwrap().permissions().mode() & 0o777, 0o644);

    // Release 0.7.0 has left its files open.
    node.cluster.stop_all();
    assert!(Command::new("chmod").args(["-R", "go+rX"]).args([&data, &node.store]).status().unwrap().success());
    node.start().await;
    node.sell("anna").await;
    let open = [open_below(&data), open_below(&node.store)].concat();
    for path in [data.join("log"), data.join("state-0"), node.store.join("blobs"), node.store.join("archive")] {
        assert!(path.is_dir() && !open.contains(&path), "{}", path.display());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_prune_asks_only_at_a_terminal() {
    let node = ArchivingNode::open("100").await;
    let listed = node.backup(&["list"], 0);
    let cluster = listed["details"][0]["cluster_id"].as_str().unwrap();
    let prune = ["backup", "prune", "--from", str_of(&node.store), "--cluster", cluster, "--keep", "0"];
    let at_terminal = format!("echo no | script -qec '{} {}' /dev/null", program().display(), prune.join(" "));
    let asked = Command::new("sh").args(["-c", &at_terminal]).output().unwrap();
    assert!(asked.status.code() == Some(7) && text(&asked.stdout).contains("1 of the 1 backups"), "{asked:?}");
    assert_eq!(node.backup(&["list"], 0)["backups"], listed["backups"]);
    assert!(text(&holdfast(&prune).stdout).contains("goes"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recovery_compares_only_other_directories_of_its_own_cluster() {
    let mut node = ArchivingNode::open("100").await;
    node.cluster.stop_all();
    let (old, new) = (&node.cluster.members[0].data, node.dir.path().join("new"));
    let restored = node.backup(&["restore", "--data", str_of(&new)], 0);
    let recover = |other| holdfast(&["cluster", "recover", "--data", str_of(&new), "--other", other]);
    let rejection = text(&recover(str_of(old)).stderr);
    let names = |id: &str| rejection.contains(restored[id].as_str().unwrap());
    assert!(names("cluster_id") && names("from_cluster_id") && !rejection.contains("recover from"), "{rejection}");
    assert!(text(&recover(str_of(&new)).stdout).contains("No other data directory was compared"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_whose_drill_has_failed_is_replaced_with_its_corrupt_files() {
    let mut node = ArchivingNode::open("100").await;
    node.sell("anna").await;
    node.cluster.stop_all();
    let future = holdfast(&["backup", "drill", "--from", str_of(&node.store), "--until", "2099-01-01T00:00:00Z"]);
    assert!(text(&future.stderr).contains("--until is in the future"), "{future:?}");
    node.backup(&["verify"], 0);
    fs::write(node.segments().pop().unwrap(), "corrupt").unwrap();
    node.backup(&["verify"], 6);
    for blob in fs::read_dir(node.store.join("blobs")).unwrap().flatten() {
        fs::write(blob.path(), vec![0; blob.metadata().unwrap().len() as usize]).unwrap();
    }
    node.backup(&["drill"], 6);
    assert!(node.backup(&["list"], 0)["reaches"].is_null());
    node.start().await;
    until("a restore is promised again", async || !node.backup(&["list"], 0)["reaches"].is_null()).await;
    node.cluster.stop_all();
    node.backup(&["restore", "--data", str_of(&node.dir.path().join("restored"))], 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_prune_that_fails_is_a_problem_until_one_succeeds() {
    let mut node = ArchivingNode::open("100").await;
    node.cluster.stop_all();
    // A prune removes nothing while it cannot read what a backup in progress needs.
    let mark = node.store.join("creating/0.json");
    fs::create_dir_all(mark.parent().unwrap()).unwrap();
    fs::write(&mark, "{").unwrap();
    node.cluster.members[0]
        .env
        .extend(["HOLDFAST_BACKUP_KEEP", "HOLDFAST_BACKUP_INTERVAL_S"].map(|name| (name, "1".into())));
    node.start().await;
    sell(&node.cluster, "anna").await;
    let operator = node.cluster.members[0].operator.to_string();
    let status = || text(&holdfast(&["cluster", "status", "--operator", &operator]).stdout);
    until("it is a problem", async || status().contains("old backups stay")).await;
    fs::remove_file(mark).unwrap();
    until("it has ended", async || !status().contains("PROBLEM")).await;
}
