//! API keys on the account page.

use holdfast_testkit::client::PASSWORD;
use serde_json::json;

use crate::browser::Browser;

const KEYS: &str = "/api/users/me/keys";

#[tokio::test(start_paused = true)]
async fn keys_are_created_pinned_and_revoked_on_the_account_page() {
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
    browser.submit("/account", &format!("/account/keys/{id}/version"), &[]).await.is(303);
    browser.get("/account").await.is(200).has("Its requests have the meaning of release 0.3").has("Unpin");
    browser.submit("/account", &format!("/account/keys/{id}/revoke"), &[]).await.is(303);
    assert_eq!(user.get(KEYS).await.is(200).body, json!([]));
}
