//! Forms behind a proxy.

use holdfast_api::Settings;

use crate::client::{PASSWORD, new_email};
use crate::server::{World, settings};

const PUBLIC_URL: &str = "https://tickets.example";

#[tokio::test]
async fn a_form_at_the_wrong_address_names_the_right_one() {
    let url = World::shared().with(Settings { public_url: PUBLIC_URL.into(), ..settings() });
    let http = reqwest::Client::new();
    let form = [("email", new_email()), ("password", PASSWORD.to_string()), ("csrf", String::new())];
    let sent = http.post(format!("{url}/auth/signin")).header("origin", &url).form(&form).send().await.unwrap();
    assert_eq!(sent.status(), 403);
    let page = sent.text().await.unwrap();
    assert!(page.contains("This service is to be reached at https://tickets.example"), "{page}");
}
