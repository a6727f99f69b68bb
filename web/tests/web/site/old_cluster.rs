//! The pages of a cluster that is still at an old version.

use holdfast_testkit::client::Client;
use holdfast_testkit::old_cluster::at_version;
use serde_json::json;

#[tokio::test(start_paused = true)]
async fn money_is_asked_back_by_email_and_tickets_are_checked_alone() {
    let (node, url) = at_version(1).await;
    let (mut seller, mut buyer) = (Client::signed_up(&url).await, Client::signed_up(&url).await);
    let ticket = seller.ticket("20").await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let asked = buyer.post(&format!("/api/orders/{order}/refund-request"), json!({})).await.is(409);
    assert_eq!(asked.code(), "version_too_low");
    let admitted = seller.post(&format!("/api/tickets/{ticket}/admit"), json!({ "orderId": order })).await.is(409);
    assert_eq!(admitted.code(), "version_too_low");

    let signed = buyer.get(&format!("/api/orders/{order}/tickets")).await.is(200).body;
    let token = signed[0]["token"].as_str().expect("a signed ticket");
    assert!(signed[0].get("code").is_none(), "a node of an older build cannot check a code");
    buyer.get(signed[0]["qr"].as_str().expect("an image")).await.is(200);
    // The response of a page may set a cookie, so each page has its own client.
    let checked = seller.clone().get(&format!("/verify?token={token}")).await.is(200);
    assert!(checked.text.contains("Checking does not use a ticket up"), "{}", checked.text);
    let page = buyer.clone().get(&format!("/orders/{order}")).await.is(200);
    assert!(page.text.contains("and name the order <strong>"), "{}", page.text);
    assert!(!page.text.contains("refund-request"), "{}", page.text);
    node.shutdown().await;
}
