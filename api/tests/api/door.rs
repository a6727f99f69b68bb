//! Tests of cross-site protection: CSRF, forms, CORS, and the security headers of every response.

use holdfast_ledger::entities::ShopSetting;
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::{World, with_flags};
use serde_json::json;

const SHOP: &str = "https://shop.example";

fn nobody() -> Client {
    Client::anonymous(SHARED_URL)
}

/// Starts a server that trusts the scripts of [`SHOP`].
async fn open_to_the_shop() -> String {
    World::shared().await.with(with_flags([(ShopSetting::CorsOrigins, SHOP)]))
}

#[tokio::test(start_paused = true)]
async fn a_write_of_another_site_is_rejected_with_and_without_a_session() {
    let user = Client::new().await;
    let ticket = || json!({"title": "x", "price": 1});
    for (name, value) in [
        ("origin", "https://evil.example"),
        ("origin", "null"),
        ("origin", "http://127.0.0.1:1"),
        ("sec-fetch-site", "cross-site"),
    ] {
        let response = user.with(name, value).post("/api/tickets", ticket()).await.is(403);
        assert_eq!(response.code(), "cross_site", "{name}: {value}");
        // Signing a user in to another account is a forgery, too.
        let credentials = json!({"email": new_email(), "password": PASSWORD});
        nobody().with(name, value).post("/api/users/signup", credentials).await.is(403);
        user.with(name, value).get("/api/orders").await.is(200);
    }
    for (name, value) in [("origin", user.url.as_str()), ("sec-fetch-site", "same-origin"), ("sec-fetch-site", "none")]
    {
        user.with(name, value).post("/api/tickets", ticket()).await.is(201);
    }
    // The browser's `Sec-Fetch-Site` has priority over a proxy's `Host` and a hidden origin.
    for origin in ["null", "https://tickets.example"] {
        let behind_a_proxy = user.with("sec-fetch-site", "same-origin").with("origin", origin);
        behind_a_proxy.clone().post("/api/tickets", ticket()).await.is(201);
    }
    // A browser never sends a bearer token automatically.
    let token = user.cookie.as_ref().unwrap().strip_prefix("session=").unwrap().to_string();
    let bearer = nobody().with("authorization", format!("Bearer {token}"));
    bearer.with("origin", "https://evil.example").post("/api/tickets", ticket()).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn form_encodings_are_rejected_as_bodies() {
    let mut user = Client::new().await;
    for content_type in ["application/x-www-form-urlencoded", "text/plain", "multipart/form-data; boundary=x"] {
        let body = Some((content_type, br#"{"title": "x", "price": 1}"#.to_vec()));
        let response = user.send_raw("POST", "/api/tickets", body).await.is(415);
        assert_eq!(response.code(), "unsupported_media_type");
    }
}

#[tokio::test(start_paused = true)]
async fn only_listed_origins_may_use_the_cookie() {
    let url = open_to_the_shop().await;
    let mut shop = Client::signed_up(&url).await.with("origin", SHOP);
    let response = shop.post("/api/tickets", json!({"title": "x", "price": 1})).await.is(201);
    assert_eq!(response.header("access-control-allow-origin"), SHOP);
    assert_eq!(response.header("access-control-allow-credentials"), "true");
    for exposed in ["ETag", "Link", "RateLimit", "Retry-After"] {
        assert!(response.header("access-control-expose-headers").contains(exposed), "{exposed}");
    }
    assert!(response.header("vary").contains("Origin"));
    // Failures are readable as well.
    assert_eq!(shop.get("/api/tickets/zz").await.is(400).header("access-control-allow-origin"), SHOP);

    for origin in ["https://evil.example", "https://shop.example.evil.example", "http://shop.example", "null"] {
        let response = Client::anonymous(&url).with("origin", origin).get("/api/tickets").await.is(200);
        assert!(response.headers.get("access-control-allow-origin").is_none(), "{origin}");
        assert!(response.header("vary").contains("Origin"));
    }
    let closed = nobody().with("origin", SHOP).get("/api/tickets").await.is(200);
    assert!(closed.headers.get("access-control-allow-origin").is_none());
}

#[tokio::test(start_paused = true)]
async fn preflight_requests_are_answered() {
    let asking = |url: &str, origin: &str| {
        let client = Client::anonymous(url).with("origin", origin).with("access-control-request-method", "PUT");
        client.with("access-control-request-headers", "content-type,if-match,traceparent")
    };
    let url = open_to_the_shop().await;
    let response = asking(&url, SHOP).send("OPTIONS", "/api/tickets/zz", None).await.is(204);
    assert_eq!(response.header("access-control-allow-origin"), SHOP);
    assert!(response.header("access-control-allow-methods").contains("PUT"));
    assert_eq!(response.header("access-control-allow-headers"), "content-type,if-match,traceparent");
    asking(&url, "https://evil.example").send("OPTIONS", "/api/tickets/zz", None).await.is(404);
    asking(SHARED_URL, SHOP).send("OPTIONS", "/api/tickets/zz", None).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn every_answer_tells_browsers_to_be_careful() {
    for path in ["/api/tickets", "/api/tickets/zz", "/api/nothing"] {
        let response = nobody().get(path).await;
        assert_eq!(response.header("x-content-type-options"), "nosniff");
        assert!(response.header("content-security-policy").contains("default-src 'none'"));
        assert_eq!(response.header("referrer-policy"), "no-referrer");
        assert!(response.headers.get("strict-transport-security").is_none(), "there is no HTTPS here");
        assert!(!response.header("x-request-id").is_empty());
    }
    let https = World::shared().await.with(with_flags([(ShopSetting::PublicUrl, "https://tickets.example")]));
    let response = Client::anonymous(&https).get("/api/tickets").await;
    assert_eq!(response.header("strict-transport-security"), "max-age=31536000");
}

#[tokio::test(start_paused = true)]
async fn a_request_id_is_kept_where_it_is_harmless() {
    let id = |response: holdfast_testkit::client::TestResponse| response.header("x-request-id").to_string();
    assert_eq!(id(nobody().with("x-request-id", "a-b_c.1").get("/api/tickets").await), "a-b_c.1");
    for bad in ["a b", "<x>", "", &"x".repeat(65)] {
        let made = id(nobody().with("x-request-id", bad).get("/api/tickets").await);
        assert!(made != bad && made.len() == 20, "{made}");
    }
    assert_ne!(id(nobody().get("/api/tickets").await), id(nobody().get("/api/tickets").await));
}

#[tokio::test(start_paused = true)]
async fn a_listed_site_signs_in_by_a_cookie_of_its_own() {
    let url = open_to_the_shop().await;
    let credentials = json!({"email": new_email(), "password": PASSWORD});
    let mut shop = Client::anonymous(&url).with("origin", SHOP).with("sec-fetch-site", "cross-site");
    let signed_up = shop.post("/api/users/signup", credentials.clone()).await.is(201);
    let cookie = signed_up.header("set-cookie");
    assert!(cookie.ends_with("; HttpOnly; SameSite=None; Partitioned; Secure; Path=/"), "{cookie}");
    shop.post("/api/tickets", json!({"title": "x", "price": 1})).await.is(201);
    let signed_out = shop.post("/api/users/signout", json!({})).await.is(200);
    assert!(signed_out.header("set-cookie").contains("; Partitioned"), "else the browser keeps the cookie");
    // A page of this site gets the usual one.
    let here = Client::anonymous(&url).post("/api/users/signin", credentials).await.is(200);
    assert!(here.header("set-cookie").ends_with("; HttpOnly; SameSite=Lax; Path=/"), "{here:?}");
}
