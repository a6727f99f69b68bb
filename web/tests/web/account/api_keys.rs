//! API keys on the account page.

use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::{ApiVersion, SignedIn};
use holdfast_testkit::client::PASSWORD;
use holdfast_testkit::world::World;
use serde_json::json;

use crate::browser::Browser;

const KEYS: &str = "/api/users/me/keys";

#[tokio::test(start_paused = true)]
async fn keys_are_created_unpinned_and_revoked_on_the_account_page() {
    let (browser, mut user) = Browser::with_client().await;
    user.until(KEYS, |response| response.status == 200).await;
    let nothing =
        browser.submit("/account", "/account/keys", &[("name", "Box office"), ("password", PASSWORD)]).await.is(400);
    nothing.has("Choose at least one").has("value=\"Box office\"");
    let made = browser
        .submit("/account", "/account/keys", &[("name", "Box office"), ("sell", "on"), ("password", PASSWORD)])
        .await
        .is(201);
    made.has("hfk_").has("Box office").has("Put tickets on sale and change them");
    let id = user.get(KEYS).await.is(200).body[0]["id"].as_str().expect("an id").to_string();
    let unpin = format!("/account/keys/{id}/version");
    browser.get("/account").await.is(200).has_not(&unpin);

    // An earlier release has pinned it.
    let session = user.get("/api/users/me/sessions").await.is(200).body[0]["id"].as_str().unwrap().parse().unwrap();
    let actor = Actor::User(SignedIn { user: user.user_id().await.parse().unwrap(), session, epoch: 0 });
    let version = Some(ApiVersion::V0_3);
    let pin = Command::PinApiKey { key: id.parse().unwrap(), version, tagged: Default::default() };
    assert!(World::shared().await.app().propose(actor, None, pin).await.unwrap().is_ok());
    browser.get("/account").await.is(200).has("so its requests are rejected");
    browser.submit("/account", &unpin, &[("version", "0.3")]).await.is(400);
    let unpinned = browser.submit("/account", &unpin, &[]).await.is(303).location;
    browser.get(&unpinned).await.is(200).has("The API key is unpinned").has_not(&unpin);
    browser.submit("/account", &format!("/account/keys/{id}/revoke"), &[]).await.is(303);
    assert_eq!(user.get(KEYS).await.is(200).body, json!([]));
}
