//! Requests that come through a proxy: who is limited, and which writes are attributed to our own pages.

use holdfast_api::{Quota, RateLimits, Settings, TrustedProxies};
use holdfast_testkit::client::{Client, PASSWORD, new_email, nobody};
use holdfast_testkit::world::{World, settings};
use serde_json::json;

const PUBLIC_URL: &str = "https://tickets.example";

/// Starts a server that trusts a proxy on this machine, and allows each address `requests`.
async fn behind_a_proxy(requests: u32) -> String {
    let few = Quota { requests, window_s: 3_600 };
    World::shared().await.with(Settings {
        trusted_proxies: TrustedProxies::parse(&["127.0.0.1".into()]).unwrap(),
        rate_limits: RateLimits { per_address: few, ..RateLimits::default() },
        ..settings()
    })
}

#[tokio::test(start_paused = true)]
async fn each_visitor_behind_a_trusted_proxy_has_a_budget() {
    let url = behind_a_proxy(3).await;
    let visitor = |address: &str| Client::anonymous(&url).with("x-forwarded-for", address);
    for _ in 0..3 {
        visitor("198.51.100.7").get("/api/tickets").await.is(200);
    }
    visitor("198.51.100.7").get("/api/tickets").await.is(429);
    visitor("198.51.100.8").get("/api/tickets").await.is(200);
    visitor("6.6.6.6, 198.51.100.7").get("/api/tickets").await.is(429);
    Client::anonymous(&url).with("forwarded", "for=198.51.100.7").get("/api/tickets").await.is(429);
}

#[tokio::test(start_paused = true)]
async fn visitors_whom_the_proxy_does_not_name_clearly_share_a_budget() {
    let url = behind_a_proxy(3).await;
    // The proxy writes one of the headers, and passes the visitor's own on.
    let unclear = Client::anonymous(&url).with("x-forwarded-for", "198.51.100.7").with("forwarded", "for=6.6.6.6");
    let unreadable = Client::anonymous(&url).with("x-forwarded-for", "198.51.100.8, unknown");
    for mut visitor in [unclear.clone(), unreadable.clone(), unclear.clone()] {
        visitor.get("/api/tickets").await.is(200);
    }
    for mut visitor in [unclear, unreadable] {
        visitor.get("/api/tickets").await.is(429);
    }
    Client::anonymous(&url).with("x-forwarded-for", "198.51.100.7").get("/api/tickets").await.is(200);
    Client::anonymous(&url).get("/api/tickets").await.is(200);
}

#[tokio::test(start_paused = true)]
async fn nobody_else_names_a_visitor() {
    let few = Quota { requests: 2, window_s: 3_600 };
    let rate_limits = RateLimits { per_address: few, limit_loopback: true, ..RateLimits::default() };
    let url = World::shared().await.with(Settings { rate_limits, ..settings() });
    for number in 0..2 {
        Client::anonymous(&url)
            .with("x-forwarded-for", format!("198.51.100.{number}"))
            .get("/api/tickets")
            .await
            .is(200);
    }
    Client::anonymous(&url).with("x-forwarded-for", "198.51.100.9").get("/api/tickets").await.is(429);
}

#[tokio::test(start_paused = true)]
async fn visitors_behind_an_unlisted_proxy_on_this_machine_share_a_budget() {
    let rate_limits = RateLimits { credentials: Quota { requests: 2, window_s: 3_600 }, ..RateLimits::default() };
    let url = World::shared().await.with(Settings { rate_limits, ..settings() });
    for (header, value, status) in [
        ("x-forwarded-for", "198.51.100.7", 201),
        ("forwarded", "for=198.51.100.8", 201),
        ("x-forwarded-for", "127.0.0.1", 429),
        ("x-real-ip", "198.51.100.9", 429),
    ] {
        Client::anonymous(&url).with(header, value).post("/api/users/guest", json!({})).await.is(status);
    }
    Client::anonymous(&url).post("/api/users/guest", json!({})).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn passwords_are_not_guessed_through_a_proxy_on_this_machine() {
    let email = new_email();
    nobody().post("/api/users/signup", json!({ "email": email, "password": PASSWORD })).await.is(201);
    let mut statuses = Vec::new();
    for number in 0..40 {
        let guess = json!({ "email": email, "password": format!("guess {number}") });
        let mut visitor = nobody().with("x-forwarded-for", "198.51.100.7");
        statuses.push(visitor.post("/api/users/signin", guess).await.status);
    }
    assert_eq!(statuses.iter().filter(|status| **status == 400).count(), 30, "{statuses:?}");
    assert_eq!(statuses.iter().filter(|status| **status == 429).count(), 10, "{statuses:?}");
}

#[tokio::test(start_paused = true)]
async fn a_browser_vouches_for_our_own_pages() {
    let user = Client::new().await.with("sec-fetch-site", "same-origin");
    let ticket = || json!({ "title": "x", "price": 1 });
    // A proxy adds `Referrer-Policy: no-referrer`, or does not pass `Host` on.
    for origin in ["null", PUBLIC_URL] {
        user.with("origin", origin).post("/api/tickets", ticket()).await.is(201);
    }
}

#[tokio::test(start_paused = true)]
async fn a_trusted_proxy_names_the_host() {
    let url = behind_a_proxy(100).await;
    let user = Client::signed_up(&url).await.with("origin", PUBLIC_URL);
    let ticket = || json!({ "title": "x", "price": 1 });
    assert_eq!(user.clone().post("/api/tickets", ticket()).await.is(403).code(), "cross_site");
    user.with("x-forwarded-host", "tickets.example").post("/api/tickets", ticket()).await.is(201);
    let elsewhere = Client::new().await.with("origin", PUBLIC_URL);
    elsewhere.with("x-forwarded-host", "tickets.example").post("/api/tickets", ticket()).await.is(403);
}

#[tokio::test(start_paused = true)]
async fn the_password_of_a_proxy_is_not_ours() {
    let user = Client::new().await.with("authorization", "Basic dTpw");
    assert!(user.clone().get("/api/users/currentuser").await.is(200).body["currentUser"].is_object());
    let ticket = || json!({ "title": "x", "price": 1 });
    user.clone().post("/api/tickets", ticket()).await.is(201);
    user.with("origin", "https://evil.example").post("/api/tickets", ticket()).await.is(403);
}
