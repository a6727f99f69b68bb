//! A member drains before it is removed, and can be named by its address.

use holdfast_cli::testbed::cluster::Cluster;
use holdfast_measure::process::Guarded;
use rustix::process::{Pid, Signal, kill_process};

use super::{done, has_problem, id, readyz, refused, until, voters};
use crate::support::{TestDir, WAIT, holdfast_beside, http, plan, program, text};

#[tokio::test(flavor = "multi_thread")]
async fn a_member_fails_its_readiness_check_and_still_serves_before_its_removal() {
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 3);
    plan.flags.extend(["--drain-s", "4"].map(str::to_string));
    let cluster = Cluster::start(plan).await.expect("the cluster forms");
    let (address, operator) = (cluster.members[2].http.to_string(), cluster.members[0].operator.to_string());
    let tickets =
        async || http(WAIT).get(format!("http://{address}/api/tickets")).send().await.expect("a response").status();

    let remove = ["cluster", "remove", &address, "--operator", &operator];
    let (removed, ()) = tokio::join!(holdfast_beside(&remove), async {
        until("it is not ready", async || readyz(&cluster, 2).await == 503).await;
        assert_eq!(tickets().await, 200, "it serves what the load balancer still sends");
    });
    assert!(removed.status.success(), "{}", text(&removed.stderr));
    assert!(text(&removed.stdout).contains("drains for 4s"), "{}", text(&removed.stdout));
    assert_eq!(voters(&cluster, 0), 2);
    until("it serves no more", async || tickets().await == 503).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stopping_voter_is_shown_and_is_neither_a_spare_nor_a_successor() {
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 3);
    plan.flags.extend(["--drain-s", "60"].map(str::to_string));
    let cluster = Cluster::start(plan).await.expect("the cluster forms");
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let [stopping, other] = [1, 2].map(|next| (leader + next) % 3);
    let (stopping_id, other_id) = (id(&cluster, stopping).await, id(&cluster, other).await);
    let pid = cluster.members[stopping].pid().and_then(|pid| Pid::from_raw(pid as i32)).expect("it runs");
    kill_process(pid, Signal::TERM).expect("the signal is sent");

    until("it is shown, and is no spare", async || {
        let status = done(&cluster, other, &["status"]);
        let warns = status["outlook"].as_str().is_some_and(|it| it.contains("is stopping or receives no entries"));
        has_problem(&status, stopping_id, "draining") && status["before"]["faults_tolerated_now"] == 0 && warns
    })
    .await;
    refused(&cluster, other, &["transfer", &stopping_id.to_string()], "draining");
    refused(&cluster, other, &["remove", &other_id.to_string()], "quorum_lost");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_comes_back_empty_or_removed_gets_true_advice() {
    let dir = TestDir::new();
    let mut cluster = Cluster::start(plan(dir.path(), 3)).await.expect("the cluster forms");
    let [first, second, third] = [0, 1, 2].map(|at| cluster.members[at].operator.to_string());
    let lost = id(&cluster, 2).await.to_string();
    cluster.kill(2);
    let (http, peer) = (cluster.members[2].http.to_string(), cluster.members[2].peer.to_string());
    let data = dir.path().join("empty").display().to_string();
    let serve = ["serve", "--data", &data, "--http", &http, "--peer", &peer, "--operator", &third];
    let _empty = Guarded::start(&program(), &program(), serve, &[], &dir.path().join("empty.log")).expect("it starts");
    until("the status names the empty node", async || {
        let status = holdfast_beside(&["cluster", "status", "--operator", &first]).await;
        text(&status.stdout).contains(&format!("--in-place-of {lost}"))
    })
    .await;
    done(&cluster, 0, &["add", &third, "--in-place-of", &lost]);
    until("it votes", async || done(&cluster, 0, &["status"])["before"]["faults_tolerated_now"] == 1).await;

    done(&cluster, 0, &["remove", &id(&cluster, 1).await.to_string()]);
    until("the rejection names the removal", async || {
        let added = holdfast_beside(&["cluster", "add", &second, "--operator", &first]).await;
        text(&added.stderr).contains("was removed from this cluster")
    })
    .await;
}
