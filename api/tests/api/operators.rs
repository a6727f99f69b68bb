//! Operators' views and actions, and that nobody else has them.

use holdfast_ledger::entities::Roles;
use holdfast_testkit::client::{Client, NO_SUCH_ID, a_ticket_and_a_buyer};
use holdfast_testkit::network::SHARED_URL;
use serde_json::{Value, json};

const ROUTES: [(&str, &str); 11] = [
    ("GET", "/api/operator/cluster"),
    ("GET", "/api/operator/outbox"),
    ("GET", "/api/operator/events"),
    ("GET", "/api/operator/invariants"),
    ("GET", "/api/operator/webhooks"),
    ("GET", "/api/operator/service-keys"),
    ("GET", "/api/operator/refund-requests"),
    ("POST", "/api/operator/invariants"),
    ("POST", "/api/operator/users/fffe00000000000000000000/ban"),
    ("POST", "/api/operator/orders/fffe00000000000000000000/release"),
    ("POST", "/api/operator/orders/fffe00000000000000000000/refuse-refund"),
];

#[tokio::test(start_paused = true)]
async fn operator_routes_need_their_role() {
    let mut user = Client::new().await;
    let mut onlooker = Client::with_roles(Roles { seller: true, operator_read: true, operator_admin: false }).await;
    for (method, path) in ROUTES {
        let mut nobody = Client::anonymous(SHARED_URL);
        assert_eq!(nobody.send(method, path, None).await.is(401).code(), "not_signed_in", "{method} {path}");
        assert_eq!(user.send(method, path, None).await.is(403).code(), "forbidden", "{method} {path}");
        let looks = onlooker.send(method, path, None).await;
        assert_eq!(looks.status, if method == "GET" { 200 } else { 403 }, "{method} {path}: {looks:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_cluster_page_shows_leader_members_and_counts() {
    let mut operator = Client::operator().await;
    Client::new().await.ticket("20").await;
    let cluster = operator.get("/api/operator/cluster").await.is(200).body;
    assert_eq!((&cluster["hasQuorum"], &cluster["leader"]), (&json!(true), &cluster["nodeId"]));
    let member = &cluster["members"][0];
    assert_eq!((&member["live"], &member["leader"], &member["lagEntries"]), (&json!(true), &json!(true), &json!(0)));
    assert!(cluster["ledger"]["tickets"].as_u64().unwrap() > 0);
    let mut events = operator.follow("/api/operator/cluster/events", None).await;
    let first = events.next().await.unwrap();
    assert_eq!((first.name.as_str(), &first.data["nodeId"]), ("cluster", &cluster["nodeId"]));
    let users = |cluster: &Value| cluster["ledger"]["users"].as_u64().unwrap();
    let before = users(&first.data);
    Client::new().await;
    events.until(|event| users(&event.data) > before).await;
}

#[tokio::test(start_paused = true)]
async fn an_operator_releases_a_lock_once() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let mut operator = Client::operator().await;
    let path = format!("/api/operator/orders/{order}");
    assert_eq!(operator.get(&path).await.is(200).body["status"], "created");
    let released = operator.post(&format!("{path}/release"), json!({})).await.is(200).body;
    assert_eq!((&released["status"], &released["reason"]), (&json!("cancelled"), &json!("operator")));
    assert_eq!(operator.post(&format!("{path}/release"), json!({})).await.is(409).code(), "order_cancelled");
    assert_eq!(buyer.get(&format!("/api/tickets/{ticket}")).await.body["status"], "available");
    operator.post(&format!("/api/operator/orders/{NO_SUCH_ID}/release"), json!({})).await.is(404);
    operator.get("/api/operator/orders/x").await.is(400);
}

#[tokio::test(start_paused = true)]
async fn answers_that_the_client_has_are_304() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let (mut operator, user) = (Client::operator().await, buyer.user_id().await);
    let paths = [format!("/api/operator/orders/{order}"), format!("/api/operator/users/{user}")];
    let mut readers = Vec::new();
    for path in &paths {
        let tag = operator.get(path).await.is(200).header("etag").to_string();
        let mut reader = operator.with("if-none-match", tag);
        reader.get(path).await.is(304);
        readers.push(reader);
    }
    // The order gets another version, and the account holds a lock less.
    buyer.delete(&format!("/api/orders/{order}")).await.is(204);
    for (reader, path) in readers.iter_mut().zip(&paths) {
        reader.get(path).await.is(200);
    }
    let tag = buyer.get("/api/users/me").await.is(200).header("etag").to_string();
    buyer.with("if-none-match", tag).get("/api/users/me").await.is(304);
}

#[tokio::test(start_paused = true)]
async fn if_match_holds_for_operators() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let payment = buyer.pay(&order, "tok_visa").await.is(201).id();
    buyer.until(&format!("/api/payments/{payment}"), |response| response.body["status"] == "captured").await;
    let (mut operator, user) = (Client::operator().await, buyer.user_id().await);
    let (order, user) = (format!("/api/operator/orders/{order}"), format!("/api/operator/users/{user}"));
    let payment = format!("/api/operator/payments/{payment}");
    let roles = json!({"roles": ["seller"]});
    for (method, path, body) in [
        ("POST", format!("{payment}/capture"), json!({})),
        ("POST", format!("{order}/release"), json!({})),
        ("POST", format!("{order}/refund"), json!({})),
        ("POST", format!("{order}/refuse-refund"), json!({"reason": "No"})),
        ("POST", format!("{user}/ban"), json!({})),
        ("PUT", format!("{user}/roles"), roles.clone()),
    ] {
        let response = operator.with("if-match", "\"99\"").send(method, &path, Some(body)).await.is(412);
        assert_eq!(response.code(), "version_mismatch", "{method} {path}");
    }
    let tag = operator.get(&payment).await.is(200).header("etag").to_string();
    let capture = operator.with("if-match", tag).post(&format!("{payment}/capture"), json!({})).await.is(409);
    assert_eq!(capture.code(), "payment_conflict", "the tag is right, and the money is here already");
    let tag = operator.get(&user).await.is(200).header("etag").to_string();
    operator.with("if-match", tag).put(&format!("{user}/roles"), roles).await.is(200);
}

#[tokio::test(start_paused = true)]
async fn operators_refund_captured_payments() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let mut operator = Client::operator().await;
    let path = format!("/api/operator/orders/{order}/refund");
    assert_eq!(operator.post(&path, json!({})).await.is(409).code(), "not_refundable");
    let payment = buyer.pay(&order, "tok_visa").await.is(201).id();
    let payment = format!("/api/payments/{payment}");
    buyer.until(&payment, |response| response.body["status"] == "captured").await;
    operator.post(&path, json!({})).await.is(202);
    buyer.until(&payment, |response| response.body["status"] == "refunded").await;
}

#[tokio::test(start_paused = true)]
async fn an_operator_sees_the_tickets_that_they_mark_as_sent() {
    let (mut seller, mut buyer) = (Client::new().await, Client::new().await);
    let ticket = json!({"title": "concert", "price": 20, "delivery": "seller"});
    let ticket = seller.post("/api/tickets", ticket).await.is(201).id();
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let (mut operator, path) = (Client::operator().await, format!("/api/orders/{order}/sent"));
    // A delivery has no entity tag, so not even its order's version matches.
    let version = buyer.get(&format!("/api/orders/{order}")).await.is(200).body["version"].take();
    operator.with("if-match", format!("\"{version}\"")).post(&path, json!({})).await.is(412);
    let sent = operator.post(&path, json!({})).await.is(200).body;
    assert_eq!(sent["tickets"][0]["id"], ticket);
    assert!(sent["tickets"][0]["sentAt"].is_string(), "{sent}");
}

#[tokio::test(start_paused = true)]
async fn an_operator_bans_and_unbans() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    buyer.order(&ticket).await;
    let user = buyer.user_id().await;
    let mut operator = Client::operator().await;
    let path = format!("/api/operator/users/{user}");
    let shown = operator.get(&path).await.is(200).body;
    assert_eq!(
        (&shown["banned"], &shown["locksLive"], &shown["roles"]),
        (&json!(false), &json!(1), &json!(["seller"]))
    );
    let banned = operator.post(&format!("{path}/ban"), json!({})).await.is(200).body;
    assert_eq!((&banned["banned"], &banned["locksLive"], &banned["sessions"]), (&json!(true), &json!(0), &json!(0)));
    buyer.get("/api/orders").await.is(401);
    assert_eq!(operator.post(&format!("{path}/unban"), json!({})).await.is(200).body["banned"], json!(false));
    operator.post(&format!("/api/operator/users/{NO_SUCH_ID}/ban"), json!({})).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn roles_are_given_and_taken() {
    let mut user = Client::new().await;
    let path = format!("/api/operator/users/{}/roles", user.user_id().await);
    let mut operator = Client::operator().await;
    let changed = operator.put(&path, json!({"roles": ["operator-read"]})).await.is(200).body;
    assert_eq!(changed["roles"], json!(["operator-read"]));
    user.get("/api/orders").await.is(401);
    let response = operator.put(&path, json!({"roles": ["king"]})).await.is(400);
    assert_eq!(response.body["errors"][0]["field"], "roles");
    operator.put(&path, json!({"roles": "seller"})).await.is(400);
}

#[tokio::test(start_paused = true)]
async fn a_webhooks_secret_is_shown_once() {
    let mut operator = Client::operator().await;
    let body = json!({"url": " https://example.com/hook\n", "eventTypes": ["order:completed"]});
    let made = operator.post("/api/operator/webhooks", body).await.is(201).body;
    assert_eq!(made["url"], "https://example.com/hook", "blanks around an address are dropped");
    let secret = made["secret"].as_str().unwrap();
    assert!(secret.starts_with("whsec_"));
    let path = format!("/api/operator/webhooks/{}", made["id"].as_str().unwrap());
    let listed = operator.get("/api/operator/webhooks").await.is(200);
    assert!(listed.text.contains("example.com/hook") && !listed.text.contains(secret));
    let changed = operator.put(&path, json!({"url": "https://example.com/other"})).await.is(200).body;
    assert_eq!((&changed["url"], changed.get("secret")), (&json!("https://example.com/other"), None));
    let renewed = operator.put(&path, json!({"url": "https://example.com/other", "newSecret": true})).await.is(200);
    assert_ne!(renewed.body["secret"].as_str().unwrap(), secret);
    operator.delete(&path).await.is(204);
    operator.delete(&path).await.is(404);
    for (bad, field) in [(json!({}), "url"), (json!({"url": "ftp://x"}), "url")] {
        let response = operator.post("/api/operator/webhooks", bad).await.is(400);
        assert_eq!(response.body["errors"][0]["field"], field);
    }
    let bare = operator.post("/api/operator/webhooks", json!({"url": "example.com/hook"})).await;
    bare.fails(400, "Must begin with https:// or http://", Some("url"));
    let unknown = json!({"url": "https://example.com", "eventTypes": ["order:eaten"]});
    assert_eq!(operator.post("/api/operator/webhooks", unknown).await.is(400).body["errors"][0]["field"], "eventTypes");
}

#[tokio::test(start_paused = true)]
async fn invariants_are_checked_on_a_serving_node() {
    let mut operator = Client::operator().await;
    operator.post("/api/operator/invariants", json!({})).await.is(202);
    let checked = operator.until("/api/operator/invariants", |response| !response.body["last"].is_null()).await.body;
    let last = &checked["last"];
    assert_eq!((&last["holds"], &last["findings"]), (&json!(true), &json!([])));
    assert!(last["rows"].as_u64().unwrap() > 0);
    assert!(last["logIndex"].as_u64().unwrap() > 0 && last["stateHash"].as_str().unwrap().len() == 32);
    let again = operator.post("/api/operator/invariants", json!({})).await.is(429);
    assert!(again.header("retry-after").parse::<u64>().unwrap() > 0);
}

#[tokio::test(start_paused = true)]
async fn the_outbox_is_shown() {
    let mut operator = Client::operator().await;
    let outbox = operator.get("/api/operator/outbox").await.is(200).body;
    let number = |name: &str| outbox[name].as_u64().unwrap();
    assert_eq!(number("waiting"), number("lastEvent") - number("acknowledged"));
}

#[tokio::test(start_paused = true)]
async fn a_ticket_is_watched_and_no_longer() {
    let (ticket, mut watcher) = a_ticket_and_a_buyer(SHARED_URL).await;
    let path = format!("/api/tickets/{ticket}/watch");
    assert_eq!(watcher.get(&path).await.is(200).body["watching"], json!(false));
    for _ in 0..2 {
        watcher.post(&path, json!({})).await.is(204);
    }
    assert_eq!(watcher.get(&path).await.is(200).body["watching"], json!(true));
    assert_eq!(watcher.get("/api/watches").await.is(200).body[0]["id"], json!(ticket));
    watcher.delete(&path).await.is(204);
    assert_eq!(watcher.get("/api/watches").await.is(200).body, json!([]));
    watcher.post(&format!("/api/tickets/{NO_SUCH_ID}/watch"), json!({})).await.is(404);
    Client::anonymous(SHARED_URL).post(&path, json!({})).await.is(401);
}

#[tokio::test(start_paused = true)]
async fn locks_and_orders_are_found() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let user = buyer.user_id().await;
    let email = buyer.get("/api/users/currentuser").await.body["currentUser"]["email"].as_str().unwrap().to_string();
    let mut operator = Client::operator().await;
    for q in [&order, &ticket, &user, &email] {
        let found = operator.get(&format!("/api/operator/orders?q={q}&status=created")).await.is(200).body;
        assert_eq!((found.as_array().unwrap().len(), &found[0]["id"]), (1, &json!(order)), "{q}");
        let locks = operator.get(&format!("/api/operator/locks?q={q}")).await.is(200).body;
        assert_eq!(locks[0]["id"], json!(order), "{q}");
    }
    let newest = operator.get("/api/operator/orders?limit=1").await.is(200);
    assert_eq!(newest.body.as_array().unwrap().len(), 1);
    buyer.delete(&format!("/api/orders/{order}")).await.is(204);
    let of_user = async |operator: &mut Client, status: &str| {
        let path = format!("/api/operator/orders?q={user}&status={status}");
        operator.get(&path).await.is(200).body.as_array().unwrap().len()
    };
    assert_eq!((of_user(&mut operator, "created").await, of_user(&mut operator, "cancelled").await), (0, 1));
    assert_eq!(operator.get(&format!("/api/operator/locks?q={order}")).await.is(200).body, json!([]));
    let created = operator.get(&format!("/api/operator/orders?q={order}&status=created")).await.is(200).body;
    assert_eq!(created, json!([]), "an order that is found by its id must have the status as well");
    assert_eq!(operator.get("/api/operator/orders?q=nobody@nowhere.com").await.is(200).body, json!([]));
    assert_eq!(operator.get("/api/operator/orders?status=eaten").await.is(400).body["errors"][0]["field"], "status");
}

#[tokio::test(start_paused = true)]
async fn accounts_are_found_by_address_and_id() {
    let mut user = Client::new().await;
    let (id, me) = (user.user_id().await, user.get("/api/users/currentuser").await.body);
    let email = me["currentUser"]["email"].as_str().unwrap();
    let mut operator = Client::operator().await;
    for q in [email, &email.to_uppercase(), &id] {
        let found = operator.get(&format!("/api/operator/users?q={q}")).await.is(200).body;
        assert!(found.as_array().unwrap().iter().any(|account| account["id"] == json!(id)), "{q}: {found}");
    }
    let part = format!("/api/operator/users?limit=100&part={}", email[1..].to_uppercase());
    let found = operator.get(&part).await.is(200).body;
    assert_eq!((found.as_array().unwrap().len(), &found[0]["id"]), (1, &json!(id)), "{found}");
    assert_eq!(operator.get(&format!("/api/operator/users?q={NO_SUCH_ID}")).await.is(200).body, json!([]));
    Client::new().await.user_id().await;
    let page = operator.get("/api/operator/users?limit=2").await.is(200);
    assert!(page.body.as_array().unwrap().len() == 2 && page.header("link").contains("limit=2"));
}

#[tokio::test(start_paused = true)]
async fn payments_that_hang_are_listed() {
    let mut operator = Client::operator().await;
    assert_eq!(operator.get("/api/operator/payments?openForSeconds=3600").await.is(200).body, json!([]));
    operator.get("/api/operator/payments").await.is(200);
    let response = operator.get("/api/operator/payments?openForSeconds=soon").await.is(400);
    assert_eq!(response.body["errors"][0]["field"], "openForSeconds");
}

#[tokio::test(start_paused = true)]
async fn actions_of_operators_are_in_the_audit() {
    let mut operator = Client::operator().await;
    let (me, user) = (operator.user_id().await, Client::new().await.user_id().await);
    operator.post(&format!("/api/operator/users/{user}/ban"), json!({})).await.is(200);
    operator.post(&format!("/api/operator/users/{user}/unban"), json!({})).await.is(200);
    let rows = operator.get("/api/operator/audit").await.is(200).body;
    let rows = rows.as_array().unwrap();
    let of_user: Vec<_> = rows.iter().filter(|row| row["subject"] == json!(user)).collect();
    assert_eq!(
        of_user.iter().map(|row| row["action"].as_str().unwrap()).collect::<Vec<_>>(),
        ["unban_user", "ban_user"]
    );
    assert!(of_user.iter().all(|row| row["actor"] == json!(me) && row["subjectKind"] == "user"));
    for pair in rows.windows(2) {
        assert_eq!(pair[0]["previousHash"], pair[1]["hash"], "newest first");
    }
}

#[tokio::test(start_paused = true)]
async fn operators_see_the_seats_of_orders() {
    let url = SHARED_URL;
    let ticket = json!({"title": "concert", "price": "20.00", "seat": "7"});
    let ticket = Client::signed_up(url).await.post("/api/tickets", ticket).await.is(201).id();
    let order = Client::signed_up(url).await.order(&ticket).await;
    let mut operator = Client::operator().await;
    let shown = operator.get(&format!("/api/operator/orders/{order}")).await.is(200).body;
    assert_eq!(shown["ticket"]["seat"], "7");
    let listed = operator.get(&format!("/api/operator/orders?q={order}")).await.is(200).body;
    assert_eq!(listed[0]["tickets"][0]["seat"], "7");
}
