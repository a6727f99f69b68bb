//! Forms behind a proxy.

use holdfast_ledger::entities::ShopSetting;
use holdfast_testkit::client::{PASSWORD, new_email};
use holdfast_testkit::network;
use holdfast_testkit::world::{World, with_flags};

const PUBLIC_URL: &str = "https://tickets.example";

#[tokio::test(start_paused = true)]
async fn a_form_at_the_wrong_address_names_the_right_one() {
    let url = World::shared().await.with(with_flags([(ShopSetting::PublicUrl, PUBLIC_URL)]));
    let form = [("email", new_email()), ("password", PASSWORD.to_string()), ("csrf", String::new())];
    let sent = network::send(network::HTTP.post(format!("{url}/auth/signin")).header("origin", &url).form(&form)).await;
    assert_eq!(sent.status(), 403);
    let page = sent.text().await.unwrap();
    assert!(page.contains("This service is to be reached at https://tickets.example"), "{page}");
}
