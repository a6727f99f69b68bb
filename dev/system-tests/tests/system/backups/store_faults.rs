//! A store that hangs, disappears or is set up wrongly.

use std::fs;
use std::net::TcpListener;

use holdfast_cli::testbed::cluster::Cluster;

use super::{leader_metric, output_with, str_of, until};
use crate::support::s3::S3;
use crate::support::{TestDir, WAIT, cluster, holdfast, holdfast_with, http, plan, text};

const BACKUPS_FAIL: &str = "holdfast_problems{kind=\"backups_fail\"}";

/// Returns the variables for a store at `endpoint`, without `AWS_ALLOW_HTTP`.
fn variables(endpoint: &str) -> [(&'static str, &str); 3] {
    [("AWS_ENDPOINT", endpoint), ("AWS_ACCESS_KEY_ID", "key"), ("AWS_SECRET_ACCESS_KEY", "secret")]
}

#[tokio::test(flavor = "multi_thread")]
async fn a_store_that_hangs_is_reported_and_does_not_delay_a_stop() {
    let dir = TestDir::new();
    // The kernel accepts connections, and nobody reads them.
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port");
    let endpoint = format!("http://{}", silent.local_addr().expect("an address"));
    let mut cluster = cluster(dir.path(), 1).await;
    cluster.stop_all();
    let schedule =
        [("AWS_ALLOW_HTTP", "true"), ("HOLDFAST_BACKUP_TO", "s3://backups"), ("HOLDFAST_BACKUP_INTERVAL_S", "1")];
    let env = variables(&endpoint).into_iter().chain(schedule).map(|(name, value)| (name, value.to_string()));
    cluster.members[0].env.extend(env);
    cluster.restart(0).expect("starts again");
    cluster.wait_for_leader().await.expect("leads again");

    until("it counts as running", async || leader_metric(&cluster, "holdfast_backup_running_seconds").await > 1.0)
        .await;
    let log = cluster.members[0].log.clone();
    until("it times out", async || fs::read_to_string(&log).expect("a log").contains("did not respond within")).await;
    until("it is a problem", async || leader_metric(&cluster, BACKUPS_FAIL).await == 1.0).await;
    let status = holdfast(&["cluster", "status", "--operator", &cluster.members[0].operator.to_string()]);
    assert!(text(&status.stdout).contains("it cannot read the backup store"), "{status:?}");
    // The next request hangs now.
    assert_eq!(cluster.stop(0).expect("stops"), Some(0));
    assert!(fs::read_to_string(&log).expect("a log").contains("a backup has been running for"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scheduled_backup_fails_while_its_directory_is_gone() {
    let dir = TestDir::new();
    let (store, away) = (dir.path().join("store"), dir.path().join("away"));
    let mut plan = plan(&dir.path().join("nodes"), 1);
    plan.flags.extend(["--backup-to", str_of(&store), "--backup-interval-s", "1"].map(str::to_string));
    let mut cluster = Cluster::start(plan).await.expect("the cluster forms");
    until("the first backup", async || leader_metric(&cluster, "holdfast_backup_timestamp_seconds").await > 0.0).await;
    cluster.stop_all();

    // The machine starts without the disk, whose mount point is empty.
    fs::rename(&store, &away).expect("moved");
    fs::create_dir(&store).expect("created");
    cluster.restart(0).expect("starts again");
    cluster.wait_for_leader().await.expect("leads again");
    until("the backup fails", async || leader_metric(&cluster, "holdfast_backups_failed_total").await > 0.0).await;
    until("it is a problem", async || leader_metric(&cluster, BACKUPS_FAIL).await == 1.0).await;
    assert_eq!(fs::read_dir(&store).expect("lists").count(), 0, "nothing is written to the mount point");

    fs::rename(&away, &store).expect("mounted again");
    until("a backup succeeds", async || leader_metric(&cluster, "holdfast_backup_seconds").await > 0.0).await;
    until("the problem ends", async || leader_metric(&cluster, BACKUPS_FAIL).await == 0.0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bucket_that_lists_no_backup_is_a_problem() {
    let dir = TestDir::new();
    let s3 = S3::start(dir.path()).await;
    let mut cluster = cluster(&dir.path().join("nodes"), 1).await;
    cluster.stop_all();
    let env = s3.variables().into_iter().chain([("HOLDFAST_BACKUP_TO", "s3://unlisted")]);
    cluster.members[0].env.extend(env.map(|(name, value)| (name, value.to_string())));
    cluster.restart(0).expect("starts again");
    let operator = cluster.members[0].operator.to_string();
    let status = || text(&holdfast(&["cluster", "status", "--operator", &operator]).stdout);
    until("it is a problem", async || status().contains("does not list it")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn mistakes_in_the_settings_of_a_bucket_are_named() {
    let dir = TestDir::new();
    let s3 = S3::start(dir.path()).await;
    let list = |store: &str, variables: &[(&str, &str)], code| {
        output_with(&["backup", "list", "--from", store], variables, code)["error"]["message"].to_string()
    };
    assert!(list("s3://backups", &variables(&s3.url), 2).contains("AWS_ALLOW_HTTP"));
    assert!(list("s3://absent/shop", &s3.variables(), 3).contains("the bucket absent does not exist"));
    let mistyped = holdfast_with(&["backup", "list", "--from", "s3://backups/typo"], &s3.variables());
    assert!(text(&mistyped.stderr).contains("no backups in s3://backups/typo"), "{mistyped:?}");

    let data = dir.path().join("data");
    let doctor = ["doctor", "--json", "--bootstrap", "--data", str_of(&data), "--backup-to", "s3://absent/shop"];
    let listeners = ["--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--operator", "127.0.0.1:0"];
    let findings = text(&holdfast_with(&[&doctor[..], &listeners].concat(), &s3.variables()).stdout);
    assert!(
        findings.contains("the bucket absent does not exist") && findings.contains("create the bucket"),
        "{findings}"
    );
    assert!(!findings.contains("<Code>"), "{findings}");

    let doctor = [&doctor[..6], &["s3://backups/shop"], &listeners].concat();
    let warns = || text(&holdfast_with(&doctor, &s3.variables()).stdout).contains("keeps versions");
    assert!(!warns());
    let versioning = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    http(WAIT).put(format!("{}/backups?versioning", s3.url)).body(versioning).send().await.expect("a response");
    assert!(warns());
}
