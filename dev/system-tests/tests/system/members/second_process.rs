//! Accidental duplicates: a node that is started twice, and a cluster that is bootstrapped twice.

use std::fs;
use std::process::Command;

use holdfast_cli::node::operator::StatusView;
use holdfast_cli::testbed::cluster::Cluster;

use super::{ask, done, id, log, readyz, until};
use crate::support::{Load, TestDir, cluster, holdfast, holdfast_beside, text};

#[tokio::test(flavor = "multi_thread")]
async fn the_copy_of_a_running_node_exits_and_names_both_addresses() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let copy = dir.path().join("copy");
    assert_eq!(cluster.stop(2).expect("stops"), Some(0));
    assert!(Command::new("cp").arg("-a").arg(&cluster.members[2].data).arg(&copy).status().expect("cp").success());
    cluster.restart(2).expect("starts");
    cluster.wait_for_voters().await.expect("all vote");
    let original = cluster.status().await.remove(2).and_then(|status| status.peer_addr).expect("its address");

    let (data, any) = (copy.to_str().expect("a path of text"), "127.0.0.1:0");
    let second = holdfast_beside(&["serve", "--data", data, "--http", any, "--peer", any, "--operator", any]).await;
    let output = text(&second.stderr);
    let line = output.lines().find(|line| line.starts_with("holdfast: ")).unwrap_or_default();
    assert_eq!(second.status.code(), Some(6), "{output}");
    assert!(
        line.contains(&format!("started twice: the cluster has it at {original}, and this process at 127.")),
        "{output}"
    );

    let load = Load::start(&cluster, 3, 200).await;
    load.wait_for(5).await;
    load.end(&cluster).await;
    cluster.wait_for_voters().await.expect("all three still vote");
    assert!(done(&cluster, 0, &["status"]).to_string().contains(&original));
    for node in 0..3 {
        let log = log(&cluster, node);
        assert!(!log.contains("panicked") && !log.contains("behind its acknowledgements"), "{log}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn bootstrap_on_an_emptied_disk_does_not_become_a_second_shop() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let old = id(&cluster, 0).await.to_string();
    cluster.kill(0);
    fs::remove_dir_all(&cluster.members[0].data).expect("emptied");
    cluster.restart(0).expect("starts with --bootstrap");
    let is_second = |all: &[Option<StatusView>]| all[0].as_ref().is_some_and(|it| it.second_cluster && !it.ready);
    cluster.wait_for("it notices its old cluster", is_second).await.expect("it notices");
    assert_eq!(readyz(&cluster, 0).await, 503);
    let advice = format!("--in-place-of {old}");
    until("its log says what to do", async || log(&cluster, 0).contains(&advice)).await;
    assert!(log(&cluster, 0).matches("peer refused").count() <= 2, "{}", log(&cluster, 0));
    let (_, status) = ask(&cluster, 0, &["status"]);
    assert_eq!(status["problems"][0]["kind"], "second_cluster", "{status}");
    assert_two_clusters(&cluster);

    // The advice works.
    cluster.kill(0);
    let heir = cluster.grow(Vec::new()).expect("starts");
    done(&cluster, 1, &["add", &cluster.members[heir].operator.to_string(), "--in-place-of", &old]);
}

fn assert_two_clusters(cluster: &Cluster) {
    let all: Vec<String> = cluster.members.iter().map(|member| member.operator.to_string()).collect();
    for (command, exit) in
        [(&["cluster", "status"][..], 7), (&["cluster", "remove", "1"], 7), (&["top", "--once"], 7), (&["verify"], 1)]
    {
        let output = holdfast(&[command, &["--operator", &all.join(",")]].concat());
        let printed = text(&output.stderr);
        assert_eq!(output.status.code(), Some(exit), "{command:?}: {printed}");
        assert!(
            printed.contains("different clusters") && all.iter().all(|address| printed.contains(address)),
            "{printed}"
        );
    }
}
