//! Leadership goes to the voter that the operator prefers.

use holdfast_cli::node::operator::StatusView;
use serde_json::json;

use super::{done, id, refused};
use crate::support::{TestDir, cluster};

#[tokio::test(flavor = "multi_thread")]
async fn leadership_returns_to_a_preferred_voter_after_its_restart() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let preferred = (leader + 1) % 3;
    let preferred_id = id(&cluster, preferred).await;
    let leads = |all: &[Option<StatusView>]| all[leader].as_ref().is_some_and(|it| it.leader == Some(preferred_id));
    refused(&cluster, leader, &["prefer", "999999"], "not_a_member");
    done(&cluster, leader, &["prefer", &cluster.members[preferred].http.to_string()]);
    cluster.wait_for("the preferred voter leads", leads).await.expect("it leads");
    assert_eq!(done(&cluster, leader, &["status"])["preferred"], json!([preferred_id]));

    cluster.stop(preferred).expect("it stops");
    cluster.wait_for_leader().await.expect("another leader");
    cluster.restart(preferred).expect("it starts");
    cluster.wait_for("it leads again", leads).await.expect("it leads again");
    assert_eq!(done(&cluster, leader, &["prefer", "--none"])["preferred"], json!([]));
}
