//! Rows A1 to A13, X9 and X10 of `api/tests/COMPATIBILITY.md`: accounts and sessions.

use holdfast_api::Settings;
use holdfast_ledger::entities::ShopSetting;
use holdfast_testkit::client::{Client, PASSWORD, a_ticket_and_a_buyer, new_email};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::{World, settings, with_flags};
use serde_json::{Value, json};

fn nobody() -> Client {
    Client::anonymous(SHARED_URL)
}

#[tokio::test(start_paused = true)]
async fn a1_signup_returns_201_with_email_id_and_cookie() {
    let email = new_email();
    let response = nobody().post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201);
    assert_eq!(response.body, json!({"email": email, "id": response.id()}));
    assert_eq!(response.id().len(), 24);
    assert!(response.id().bytes().all(|byte| byte.is_ascii_hexdigit()));
    assert!(response.header("set-cookie").starts_with("session=ey"), "{response:?}");
}

#[tokio::test(start_paused = true)]
async fn a_token_in_the_body_signs_in_without_a_cookie() {
    let mut nobody = nobody();
    let credentials = json!({"email": new_email(), "password": PASSWORD, "withToken": true});
    let signed_up = nobody.post("/api/users/signup", credentials.clone()).await.is(201);
    let signed_in = nobody.post("/api/users/signin", credentials).await.is(200);
    for response in [&signed_up, &signed_in] {
        assert!(response.headers.get("set-cookie").is_none(), "{response:?}");
    }
    let token = signed_in.body["token"].as_str().unwrap();
    let user = nobody.with("authorization", format!("Bearer {token}")).with("origin", "https://shop.example");
    user.clone().post("/api/tickets", json!({"title": "x", "price": 1})).await.is(201);
    let refreshed = user.clone().post("/api/users/refresh", json!({})).await.is(200);
    assert!(refreshed.headers.get("set-cookie").is_none() && refreshed.body["token"].is_string(), "{refreshed:?}");
    let change = json!({"password": PASSWORD, "newPassword": "tr0ub4dor"});
    let changed = user.clone().put("/api/users/me/password", change).await.is(200);
    user.clone().get("/api/orders").await.is(401);
    let token = changed.body["token"].as_str().unwrap();
    nobody.with("authorization", format!("Bearer {token}")).get("/api/orders").await.is(200);
}

#[tokio::test(start_paused = true)]
async fn a_proxys_password_does_not_sign_out() {
    let user = Client::new().await;
    let behind = user.with("authorization", "Basic dTpw");
    behind.clone().get("/api/orders").await.is(200);
    user.with("authorization", "Digest username=\"u\"").get("/api/orders").await.is(200);
    // The browser adds such a header by itself, so it proves nothing about where a write comes from.
    let ticket = json!({"title": "x", "price": 1});
    let response = behind.with("origin", "https://evil.example").post("/api/tickets", ticket).await.is(403);
    assert_eq!(response.code(), "cross_site");
}

#[tokio::test(start_paused = true)]
async fn a_401_names_the_scheme_to_sign_in_with() {
    let somebodys = Client::new().await.ticket("20").await;
    let responses = [
        nobody().get("/api/orders").await,
        nobody().post("/api/users/refresh", json!({})).await,
        nobody().get("/api/operator/users").await,
        nobody().get("/api/services/payments").await,
        Client::new().await.delete(&format!("/api/tickets/{somebodys}")).await,
    ];
    for response in responses {
        assert_eq!(response.is(401).header("www-authenticate"), "Bearer");
    }
}

#[tokio::test(start_paused = true)]
async fn blanks_around_an_address_are_dropped() {
    let email = new_email();
    let body = |email: String| json!({"email": email, "password": PASSWORD});
    let response = nobody().post("/api/users/signup", body(format!(" {email}\u{a0}"))).await.is(201);
    assert_eq!(response.body["email"], json!(email));
    let mut user = nobody();
    user.post("/api/users/signin", body(format!("{email}\t"))).await.is(200);
    nobody().post("/api/users/reset", json!({"email": format!("\n{email}")})).await.is(202);
    let other = new_email();
    let changed = user.put("/api/users/me/email", body(format!("\u{2003}{other} "))).await.is(200);
    assert_eq!(changed.body["email"], json!(other));
}

#[tokio::test(start_paused = true)]
async fn a2_signup_with_a_bad_email_is_400_on_email() {
    for email in [json!("alskdflaskjfd"), json!(""), json!(null), json!(12), json!("a@b"), json!(["a@b.de"])] {
        let body = json!({"email": email, "password": PASSWORD});
        nobody().post("/api/users/signup", body).await.fails(400, "Email must be valid", Some("email"));
    }
}

#[tokio::test(start_paused = true)]
async fn a3_signup_with_a_bad_password_is_400_on_password() {
    let words = "Password must be between 4 and 20 characters";
    for password in [json!("p"), json!("   p   "), json!(null), json!(1234), json!("p".repeat(129))] {
        let body = json!({"email": new_email(), "password": password});
        nobody().post("/api/users/signup", body).await.fails(400, words, Some("password"));
    }
    let long = json!({"email": new_email(), "password": "p".repeat(128)});
    nobody().post("/api/users/signup", long).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn a2_a3_both_are_named_at_once() {
    let response = nobody().post("/api/users/signup", json!({})).await.is(400);
    let fields: Vec<_> = response.body["errors"].as_array().unwrap().iter().map(|error| &error["field"]).collect();
    assert_eq!(fields, ["email", "password"]);
}

#[tokio::test(start_paused = true)]
async fn a4_signup_with_a_used_email_is_400() {
    let email = new_email();
    let body = |email: &str| json!({"email": email, "password": PASSWORD});
    nobody().post("/api/users/signup", body(&email)).await.is(201);
    nobody().post("/api/users/signup", body(&email)).await.fails(400, "Email in use", None);
    let shouted = email.to_uppercase();
    let response = nobody().post("/api/users/signup", body(&shouted)).await.fails(400, "Email in use", None);
    assert_eq!(response.code(), "email_in_use");
}

#[tokio::test(start_paused = true)]
async fn a5_no_answer_holds_the_password_or_its_hash() {
    let mut user = Client::new().await;
    for path in ["/api/users/currentuser", "/api/orders", "/api/tickets?seller=me"] {
        let response = user.get(path).await.is(200);
        assert!(!response.text.contains("argon2") && !response.text.contains("assword"), "{response:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a6_signin_returns_200_with_email_id_and_cookie() {
    let email = new_email();
    let body = json!({"email": email, "password": PASSWORD});
    let id = nobody().post("/api/users/signup", body.clone()).await.is(201).id();
    let mut client = nobody();
    let response = client.post("/api/users/signin", body).await.is(200);
    assert_eq!(response.body, json!({"email": email, "id": id}));
    assert!(response.header("set-cookie").contains("session="));
    assert_eq!(client.get("/api/users/currentuser").await.body["currentUser"]["id"], json!(id));
}

#[tokio::test(start_paused = true)]
async fn a7_signin_with_a_bad_email_is_400() {
    let body = json!({"email": "nope", "password": PASSWORD});
    nobody().post("/api/users/signin", body).await.fails(400, "Email must be valid", Some("email"));
}

#[tokio::test(start_paused = true)]
async fn a8_signin_without_a_password_is_400() {
    for password in [json!(""), json!("   "), json!(null)] {
        let body = json!({"email": "test@test.com", "password": password});
        nobody().post("/api/users/signin", body).await.fails(400, "You must supply a password", Some("password"));
    }
}

#[tokio::test(start_paused = true)]
async fn a9_a10_unknown_email_and_wrong_password_get_the_same_answer() {
    let email = new_email();
    nobody().post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201);
    let wrong = nobody().post("/api/users/signin", json!({"email": email, "password": "wrong"})).await;
    let unknown = nobody().post("/api/users/signin", json!({"email": new_email(), "password": "wrong"})).await;
    let body = |mut response: holdfast_testkit::client::TestResponse| {
        response.body["requestId"] = Value::Null;
        response.body.take()
    };
    assert!(wrong.headers.get("set-cookie").is_none() && unknown.headers.get("set-cookie").is_none());
    let wrong = body(wrong.fails(400, "Invalid credentials", None));
    assert_eq!(wrong, body(unknown.fails(400, "Invalid credentials", None)));
}

#[tokio::test(start_paused = true)]
async fn a11_signout_is_200_clears_the_cookie_and_ends_the_session() {
    let mut user = Client::new().await;
    let kept = user.clone();
    let response = user.post("/api/users/signout", json!({})).await.is(200);
    assert_eq!(response.body, json!({}));
    let cookie = response.header("set-cookie");
    assert!(cookie.starts_with("session=;") && cookie.contains("Expires=Thu, 01 Jan 1970"), "{cookie}");
    // The token itself is worth nothing any more.
    kept.clone().get("/api/orders").await.fails(401, "Not authorized", None);
    nobody().post("/api/users/signout", json!({})).await.is(200);
}

#[tokio::test(start_paused = true)]
async fn a12_currentuser_returns_the_account() {
    let email = new_email();
    let mut client = nobody();
    let id = client.post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201).id();
    let response = client.get("/api/users/currentuser").await.is(200);
    let iat = response.body["currentUser"]["iat"].as_u64().expect("when the token was issued");
    // The original's members, and ours.
    let current = &response.body["currentUser"];
    assert_eq!((&current["id"], &current["email"], &current["iat"]), (&json!(id), &json!(email), &json!(iat)));
    assert_eq!((&current["roles"], &current["verified"]), (&json!(["buyer", "seller"]), &json!(false)));
}

#[tokio::test(start_paused = true)]
async fn a13_currentuser_is_null_for_nobody_and_for_a_bad_token() {
    assert_eq!(nobody().get("/api/users/currentuser").await.is(200).body, json!({"currentUser": null}));
    for token in ["garbage", "a.b.c", "", "eyJhbGciOiJub25lIn0.e30."] {
        let mut client = nobody();
        client.cookie = Some(format!("session={token}"));
        assert_eq!(client.get("/api/users/currentuser").await.is(200).body, json!({"currentUser": null}));
        let mut client = nobody().with("authorization", format!("Bearer {token}x"));
        assert_eq!(client.get("/api/users/currentuser").await.is(200).body, json!({"currentUser": null}));
    }
}

#[tokio::test(start_paused = true)]
async fn x10_a_token_whose_signature_was_changed_is_nobodys() {
    let mut user = Client::new().await;
    let token = user.cookie.clone().unwrap();
    let (head, signature) = token.rsplit_once('.').unwrap();
    let other = if signature.starts_with('A') { 'B' } else { 'A' };
    user.cookie = Some(format!("{head}.{other}{}", &signature[1..]));
    user.get("/api/orders").await.is(401);
}

#[tokio::test(start_paused = true)]
async fn a_bearer_token_is_as_good_as_the_cookie() {
    let user = Client::new().await;
    let token = user.cookie.as_ref().unwrap().strip_prefix("session=").unwrap().to_string();
    nobody().with("authorization", format!("Bearer {token}")).get("/api/orders").await.is(200);
}

#[tokio::test(start_paused = true)]
async fn d13_cookies_are_httponly_samesite_and_secure_under_https() {
    let world = World::shared().await;
    let mut client = nobody();
    let body = json!({"email": new_email(), "password": PASSWORD});
    let plain = client.post("/api/users/signup", body).await.is(201);
    let cookie = plain.header("set-cookie");
    assert!(cookie.contains("HttpOnly") && cookie.contains("SameSite=Lax") && cookie.contains("Path=/"), "{cookie}");
    assert!(!cookie.contains("Secure"), "{cookie}");
    let https = world.with(with_flags([(ShopSetting::PublicUrl, "https://tickets.example")]));
    let body = json!({"email": new_email(), "password": PASSWORD});
    let secure = Client::anonymous(&https).post("/api/users/signup", body).await.is(201);
    let cookie = secure.header("set-cookie");
    assert!(cookie.starts_with("__Host-session=") && cookie.contains("; Secure"), "{cookie}");
    // Another host of the domain can set a cookie of the plain name, but not one with the prefix.
    let mut client = Client::anonymous(&https);
    client.cookie = Some(cookie.split(';').next().unwrap().to_string());
    client.get("/api/orders").await.is(200);
    client.cookie = client.cookie.map(|cookie| cookie.replace("__Host-session", "session"));
    client.get("/api/orders").await.is(401);
}

/// Starts a server whose wall clock is `ms` ahead. Tokens of the shared server are older there by that time.
async fn ahead_by(ms: u64) -> String {
    World::shared().await.with(Settings { wall_clock: std::sync::Arc::new(move || clock::now_ms() + ms), ..settings() })
}

#[tokio::test(start_paused = true)]
async fn buyers_pay_without_renewed_cookies() {
    let (ticket, buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    // Each request is sent with the cookie of the sign-up, an hour after it.
    let buyer = buyer.at(&ahead_by(3_600_000).await);
    let order = buyer.clone().order(&ticket).await;
    assert_eq!(buyer.clone().pay(&order, "tok_visa").await.is(201).body["orderStatus"], "complete");
    let token = buyer.cookie.as_ref().unwrap().strip_prefix("session=").unwrap();
    let bearer = Client::anonymous(&buyer.url).with("authorization", format!("Bearer {token}"));
    bearer.clone().get("/api/orders").await.is(200);
}

#[tokio::test(start_paused = true)]
async fn d13_an_old_token_ends_with_its_session() {
    let mut user = Client::new().await.at(&ahead_by(3_600_000).await);
    let refreshed = user.post("/api/users/refresh", json!({})).await.is(200);
    assert!(refreshed.header("set-cookie").starts_with("session=ey"));
    let kept = user.clone();
    user.post("/api/users/signout", json!({})).await.is(200);
    kept.clone().get("/api/orders").await.is(401);
    kept.clone().post("/api/users/refresh", json!({})).await.is(401);
}

#[tokio::test(start_paused = true)]
async fn d13_an_old_token_is_renewed_on_the_way() {
    let later = ahead_by(600_000).await;
    let mut user = Client::new().await;
    assert!(user.get("/api/orders").await.headers.get("set-cookie").is_none(), "a fresh token stays");
    let response = user.at(&later).get("/api/orders").await.is(200);
    assert!(response.header("set-cookie").starts_with("session=ey"), "{response:?}");
    // A shared cache keeps these, and would hand the session to others.
    for public in ["/.well-known/jwks.json", "/.well-known/ticket-keys.json"] {
        let response = user.at(&later).get(public).await.is(200);
        assert!(response.header("cache-control").contains("public"));
        assert!(response.headers.get("set-cookie").is_none(), "{response:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn d13_a_banned_user_is_out_at_once() {
    let world = World::shared().await;
    let email = new_email();
    let mut user = nobody();
    let body = json!({"email": email, "password": PASSWORD});
    let id = user.post("/api/users/signup", body.clone()).await.is(201).id();
    let (ticket, _) = holdfast_testkit::client::a_ticket_and_a_buyer(&world.url).await;
    user.order(&ticket).await;
    world.as_system(holdfast_ledger::command::Command::BanUser { user: id.parse().unwrap() }).await;
    user.get("/api/orders").await.fails(401, "Not authorized", None);
    user.post("/api/tickets", json!({"title": "x", "price": 1})).await.is(401);
    nobody().post("/api/users/signin", body).await.is(403);
    let released = nobody().get(&format!("/api/tickets/{ticket}")).await.is(200);
    assert_eq!(released.body["status"], "available");
}

#[tokio::test(start_paused = true)]
async fn d14_of_sign_ups_at_once_with_one_email_one_succeeds() {
    let email = new_email();
    let tries = (0..10).map(|_| {
        let body = json!({"email": email, "password": PASSWORD});
        async move { nobody().post("/api/users/signup", body).await.status }
    });
    let mut statuses = futures_util::future::join_all(tries).await;
    statuses.sort_unstable();
    assert_eq!(statuses, [vec![201], vec![400; 9]].concat());
}

#[tokio::test(start_paused = true)]
async fn the_public_keys_check_our_tokens() {
    use jsonwebtoken::{Algorithm, DecodingKey, Validation, decode, decode_header};
    let user = Client::new().await;
    let token = user.cookie.as_ref().unwrap().strip_prefix("session=").unwrap().to_string();
    let keys = nobody().get("/.well-known/jwks.json").await.is(200).body;
    let kid = decode_header(&token).unwrap().kid.unwrap();
    let key = keys["keys"].as_array().unwrap().iter().find(|key| key["kid"] == json!(kid)).expect("the key is listed");
    assert_eq!((key["kty"].as_str(), key["crv"].as_str()), (Some("OKP"), Some("Ed25519")));
    let mut validation = Validation::new(Algorithm::EdDSA);
    // The library would compare the expiry with the real clock, not with the test's.
    validation.validate_exp = false;
    validation.set_audience(&["holdfast"]);
    validation.set_issuer(&["holdfast"]);
    let key = DecodingKey::from_ed_components(key["x"].as_str().unwrap()).unwrap();
    let claims = decode::<Value>(&token, &key, &validation).expect("anybody can check it").claims;
    assert!(claims["exp"].as_u64().unwrap() > clock::now_s());
    assert!(claims["exp"].as_u64().unwrap() - claims["iat"].as_u64().unwrap() <= 15 * 60);
    assert!(!token.contains("@") && claims.get("email").is_none(), "no personal data in a token");
}

#[tokio::test(start_paused = true)]
async fn sign_up_and_sign_in_accept_the_further_members_of_a_form() {
    let form = json!({"email": new_email(), "password": PASSWORD, "confirmPassword": PASSWORD, "remember": true});
    let mut client = Client::anonymous(SHARED_URL);
    client.post("/api/users/signup", form.clone()).await.is(201);
    client.post("/api/users/signin", form).await.is(200);
}
