//! The ledger's record decides which events are skipped.

use super::*;

async fn emails_with(cluster: &str, lineage: u16, done: Value) -> usize {
    let routes = Routes::with_buyer("Hamlet");
    let view =
        json!({ "cluster": cluster, "lineage": lineage, "consumers": [["Emails", { "done": done, "emails": [] }]] });
    routes.set("GET /api/services/progress", 200, view);
    let (post, mut running) = started(&routes).await;
    running.publish(&Event { seq: 5, ..confirmed() }).await;
    running.has_handled_all().await;
    running.end().await;
    post.names().len()
}

#[tokio::test]
async fn only_a_finished_event_of_the_same_ledger_is_skipped() {
    assert_eq!(emails_with("c1", 0, json!([[1, 9]])).await, 0);
    assert_eq!(emails_with("c1", 0, json!([[1, 4], [6, 9]])).await, 1, "it still waited");
    assert_eq!(emails_with("c1", 1, json!([[1, 9]])).await, 1, "a restore has issued its number again");
    assert_eq!(emails_with("c2", 0, json!([[1, 9]])).await, 1);
}
