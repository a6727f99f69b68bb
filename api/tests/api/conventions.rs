//! Rows X1 to X13 of `api/tests/COMPATIBILITY.md`, which concern all routes: errors, idempotency, freshness, limits, health.

use holdfast_ledger::command::Service;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, NO_SUCH_ID, a_ticket_and_a_buyer, new_email, nobody};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::{World, limited, service_key};
use serde_json::json;

use crate::connections;

#[tokio::test(start_paused = true)]
async fn x2_every_error_has_the_one_body() {
    let path = format!("/api/tickets/{NO_SUCH_ID}");
    let response = nobody().with("x-request-id", "my-request.1").get(&path).await.is(404);
    let expected = json!({
        "type": "urn:holdfast:problem:ticket_not_found", "title": "Not Found", "status": 404, "detail": "Not Found",
        "instance": path, "errors": [{"message": "Not Found", "code": "ticket_not_found"}], "requestId": "my-request.1"
    });
    assert_eq!(response.body, expected);
    assert!(response.header("content-type").starts_with("application/json"));
    assert_eq!(response.header("x-request-id"), "my-request.1");
    let problem = nobody().with("accept", "application/problem+json").get(&path).await.is(404);
    assert_eq!(problem.header("content-type"), "application/problem+json");
}

#[tokio::test(start_paused = true)]
async fn x3_several_bad_fields_are_named_at_once() {
    let response = Client::new().await.post("/api/tickets", json!({})).await.is(400);
    let fields: Vec<_> = response.body["errors"].as_array().unwrap().iter().map(|error| &error["field"]).collect();
    assert_eq!(fields, ["title", "price"]);
}

#[tokio::test(start_paused = true)]
async fn x6_every_method_on_an_unknown_path_is_404() {
    for method in ["GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"] {
        for path in ["/api/nothing", "/api/tickets/x/y/z", "/api/users", "/api/payments/x/refund"] {
            nobody().send(method, path, None).await.fails(404, "Not Found", None);
        }
    }
    nobody().send("PATCH", "/api/tickets", None).await.fails(404, "Not Found", None);
    nobody().send("GET", "/api/users/signup", None).await.fails(404, "Not Found", None);
}

#[tokio::test(start_paused = true)]
async fn allow_lists_the_methods_of_a_known_path() {
    let order = format!("/api/orders/{NO_SUCH_ID}");
    for (method, path, allowed) in [
        ("PATCH", "/api/tickets", vec!["GET", "HEAD", "POST"]),
        ("OPTIONS", "/api/tickets/", vec!["GET", "HEAD", "POST"]),
        ("PUT", order.as_str(), vec!["DELETE", "GET", "HEAD"]),
        ("GET", "/api/users/signin", vec!["POST"]),
    ] {
        let response = nobody().send(method, path, None).await.fails(404, "Not Found", None);
        let mut methods: Vec<_> = response.header("allow").split(',').map(str::trim).collect();
        methods.sort_unstable();
        assert_eq!((response.code(), methods), ("method_not_allowed", allowed), "{method} {path}");
    }
    let unknown = nobody().send("PATCH", "/api/nothing", None).await.is(404);
    assert_eq!((unknown.code(), unknown.header("allow")), ("not_found", ""));
}

#[tokio::test(start_paused = true)]
async fn location_leads_to_the_new_entity() {
    let mut seller = Client::new().await;
    let ticket = seller.post("/api/tickets", json!({"title": "x", "price": 5})).await.is(201);
    assert_eq!(seller.get(ticket.header("location")).await.is(200).id(), ticket.id());
    let mut buyer = Client::new().await;
    let order = buyer.post("/api/orders", json!({ "ticketId": ticket.id() })).await.is(201);
    assert_eq!(buyer.get(order.header("location")).await.is(200).id(), order.id());
    let payment = buyer.pay(&order.id(), "tok_visa").await.is(201);
    assert_eq!(buyer.get(payment.header("location")).await.is(200).id(), payment.id());
}

#[tokio::test(start_paused = true)]
async fn head_is_get_without_a_body() {
    let path = format!("/api/tickets/{}", Client::new().await.ticket("5").await);
    let (got, head) = (nobody().get(&path).await.is(200), nobody().send("HEAD", &path, None).await.is(200));
    assert!(head.text.is_empty() && !got.text.is_empty());
    for name in ["etag", "content-type", "content-length"] {
        assert_eq!(head.header(name), got.header(name), "{name}");
    }
    nobody().send("HEAD", &format!("/api/tickets/{NO_SUCH_ID}"), None).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn a_slash_at_the_end_changes_nothing() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    nobody().get(&format!("/api/tickets/{ticket}/")).await.is(200);
    let order = buyer.post("/api/orders/", json!({"ticketId": ticket})).await.is(201).id();
    buyer.get("/api/orders/?limit=1").await.is(200);
    buyer.delete(&format!("/api/orders/{order}/")).await.is(204);
    nobody().get("/api/nothing/").await.is(404);
}

#[tokio::test(start_paused = true)]
async fn x8_malformed_json_is_400_with_a_code() {
    for body in ["{", "{\"email\": }", "nul", "[]", "\"text\"", "{\"a\":1}}"] {
        let json = Some(("application/json", body.as_bytes().to_vec()));
        let response = nobody().send_raw("POST", "/api/users/signup", json).await;
        assert_eq!(response.fails(400, "Something went wrong", None).code(), "malformed_json", "{body}");
    }
}

#[tokio::test(start_paused = true)]
async fn x11_checks_come_in_the_order_401_400_404_domain() {
    let path = format!("/api/tickets/{NO_SUCH_ID}");
    nobody().put(&path, json!({})).await.is(401);
    let mut user = Client::new().await;
    user.put(&path, json!({"title": ""})).await.is(400);
    user.put(&path, json!({"title": "x", "price": 1})).await.is(404);
    let (ticket, _) = a_ticket_and_a_buyer(SHARED_URL).await;
    user.put(&format!("/api/tickets/{ticket}"), json!({"title": "x", "price": 1})).await.is(401);
}

#[tokio::test(start_paused = true)]
async fn x13_ids_and_versions_are_plain_members() {
    let response = Client::new().await.post("/api/tickets", json!({"title": "x", "price": 1})).await.is(201);
    assert!(response.body.get("_id").is_none() && response.body.get("__v").is_none());
    assert!(response.body["id"].is_string() && response.body["version"].is_u64());
}

#[tokio::test(start_paused = true)]
async fn r7_the_same_idempotency_key_gets_the_same_order() {
    let (ticket, buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let mut keyed = buyer.with("idempotency-key", "\"order-1\"");
    let first = keyed.post("/api/orders", json!({"ticketId": ticket})).await.is(201);
    assert_eq!(first.header("idempotency-replayed"), "");
    let again = keyed.post("/api/orders", json!({ "ticketId" : ticket })).await.is(201);
    assert_eq!((again.id(), again.header("idempotency-replayed")), (first.id(), "true"));
    // The retry shows the order as it is now.
    assert!(again.log_index() >= first.log_index(), "{again:?}");
    let bare = buyer.with("idempotency-key", "order-1").post("/api/orders", json!({"ticketId": ticket})).await;
    assert_eq!(bare.is(201).id(), first.id());
    // The same key with another body is rejected; another user's same key is another key.
    let other = Client::new().await.ticket("5").await;
    let reused = keyed.post("/api/orders", json!({"ticketId": other})).await.is(422);
    assert_eq!(reused.code(), "idempotency_key_reused");
    let somebody = Client::new().await.with("idempotency-key", "order-1");
    somebody.clone().post("/api/orders", json!({"ticketId": other})).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn r8_a_refusal_is_replayed_as_well() {
    let mut seller = Client::new().await;
    let ticket = seller.ticket("20").await;
    seller.delete(&format!("/api/tickets/{ticket}")).await.is(200);
    let mut keyed = Client::new().await.with("idempotency-key", "k");
    keyed.post("/api/orders", json!({"ticketId": ticket})).await.is(410);
    seller.post(&format!("/api/tickets/{ticket}/relist"), json!({})).await.is(200);
    let response = keyed.post("/api/orders", json!({"ticketId": ticket})).await.is(410);
    assert_eq!(response.code(), "ticket_withdrawn", "the first decision stands");
    assert_eq!(response.header("idempotency-replayed"), "true");
}

#[tokio::test(start_paused = true)]
async fn a_refusal_that_says_when_to_ask_again_is_not_replayed() {
    let (ticket, mut holder) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = holder.order(&ticket).await;
    let mut keyed = Client::new().await.with("idempotency-key", "k");
    let told = keyed.post("/api/orders", json!({"ticketId": ticket})).await.is(400);
    assert!(told.code() == "ticket_reserved" && !told.header("retry-after").is_empty(), "{told:?}");
    holder.delete(&format!("/api/orders/{order}")).await.is(204);
    let won = keyed.post("/api/orders", json!({"ticketId": ticket})).await.is(201);
    assert_eq!(won.header("idempotency-replayed"), "");
    let again = keyed.post("/api/orders", json!({"ticketId": ticket})).await.is(201);
    assert_eq!((again.id(), again.header("idempotency-replayed")), (won.id(), "true"));
}

#[tokio::test(start_paused = true)]
async fn a_malformed_idempotency_key_is_400() {
    let (ticket, buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    for key in ["\"", "\"\"", &"k".repeat(256), "clé"] {
        let response =
            buyer.with("idempotency-key", key).post("/api/orders", json!({"ticketId": ticket})).await.is(400);
        assert_eq!(response.code(), "invalid_idempotency_key");
    }
    buyer.with("idempotency-key", "k".repeat(255)).post("/api/orders", json!({"ticketId": ticket})).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn log_index_names_the_state_and_min_index_waits_for_it() {
    let mut seller = Client::new().await;
    let made = seller.post("/api/tickets", json!({"title": "x", "price": 1})).await.is(201);
    let index: u64 = made.header("log-index").parse().expect("every write has an index");
    let path = format!("/api/tickets/{}", made.id());
    for mut reader in [nobody(), nobody().with("min-index", index.to_string())] {
        let read = reader.get(&path).await.is(200);
        assert!(read.header("log-index").parse::<u64>().unwrap() >= index);
    }
    nobody().get(&format!("{path}?min-index={index}")).await.is(200);
    nobody().get(&format!("{path}?consistency=stale")).await.is(200);
    nobody().get(&format!("{path}?consistency=linearizable")).await.is(200);
    assert_eq!(
        nobody().get(&format!("{path}?consistency=maybe")).await.is(400).body["errors"][0]["field"],
        "consistency"
    );
    nobody().with("min-index", "soon").get(&path).await.is(400);
    let ahead = nobody().with("min-index", u64::MAX.to_string()).get(&path).await.is(400);
    assert_eq!(ahead.code(), "min_index_ahead");
}

#[tokio::test(start_paused = true)]
async fn d16_requests_beyond_the_limit_are_429() {
    let url = World::shared().await.with(limited(5));
    let mut client = Client::anonymous(&url);
    for left in (0..5).rev() {
        let response = client.get("/api/users/currentuser").await.is(200);
        assert_eq!(response.header("ratelimit-policy"), "\"address\";q=5;w=3600");
        assert!(response.header("ratelimit").starts_with(&format!("\"address\";r={left};t=")), "{response:?}");
    }
    let response = client.get("/api/users/currentuser").await.is(429);
    assert_eq!(response.code(), "rate_limited");
    assert!(response.header("retry-after").parse::<u64>().unwrap() > 0);
}

/// Returns a client that signs its requests with a service's key.
pub fn signed_by(key: &ServiceKey, url: &str) -> Client {
    let now_s = clock::now_s();
    Client::anonymous(url).with("authorization", format!("Bearer {}", key.token("holdfast", now_s)))
}

#[tokio::test(start_paused = true)]
async fn if_match_holds_for_services() {
    let url = SHARED_URL;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(url).await;
    let order = buyer.order(&ticket).await;
    let payment = buyer.pay(&order, "tok_visa").await.is(201).id();
    buyer.until(&format!("/api/payments/{payment}"), |response| response.body["status"] == "captured").await;
    let mut payments = signed_by(&service_key(), url);
    let path = format!("/api/services/payments/{payment}");
    let movements = format!("{path}/movements");
    let version = payments.get(&path).await.is(200).body["version"].take();
    let dispute = |status: &str| {
        let disputes = json!([{"id": "du_1", "amountMinor": 500, "status": status}]);
        json!({"version": version, "report": {"refunds": [], "disputes": disputes}})
    };
    let rejected = payments.with("if-match", "\"99\"").post(&movements, dispute("opened")).await.is(412);
    assert_eq!(rejected.code(), "version_mismatch");
    let tag = payments.get(&path).await.is(200).header("etag").to_string();
    let mut careful = payments.with("if-match", tag);
    assert_eq!(careful.post(&movements, dispute("opened")).await.is(200).body["dispute"], "opened");
    careful.post(&movements, dispute("won")).await.is(412);
    assert_eq!(payments.get(&path).await.is(200).body["dispute"], "opened");

    // A webhook has no tag, so none matches.
    let key = ServiceKey::from_seed(Service::Notifications, &[77; 32]);
    World::shared().await.as_system(key.register()).await;
    let webhook = format!("/api/services/webhooks/{NO_SUCH_ID}");
    let mut notifications = signed_by(&key, url);
    notifications.delete(&webhook).await.is(404);
    notifications.with("if-match", "\"1\"").delete(&webhook).await.is(412);
    let gone = json!({"reason": "It answered 410"});
    notifications.with("if-match", "\"1\"").post(&format!("{webhook}/disable"), gone).await.is(412);
}

#[tokio::test(start_paused = true)]
async fn a_service_has_a_budget_of_its_own() {
    let url = World::shared().await.with(limited(5));
    let (mut crowd, mut service) = (Client::anonymous(&url), signed_by(&service_key(), &url));
    for _ in 0..5 {
        crowd.get("/api/tickets").await.is(200);
    }
    crowd.get("/api/tickets").await.is(429);
    // The service continues after other callers have used up the limit of its address.
    for left in (0..10).rev() {
        let response = service.get("/api/services/payments").await.is(200);
        assert!(response.header("ratelimit").starts_with(&format!("\"service\";r={left};")), "{response:?}");
    }
    // Its own budget is limited too. Merely claiming to be a service does not grant one.
    assert_eq!(service.get("/api/services/payments").await.is(429).code(), "rate_limited");
    let mut forger = signed_by(&ServiceKey::from_seed(Service::Payments, &[99; 32]), &url);
    assert!(forger.get("/api/services/payments").await.is(429).header("ratelimit").starts_with("\"address\""));
}

#[tokio::test(start_paused = true)]
async fn d16_one_loopback_address_may_sign_up_hundreds_in_development() {
    for _ in 0..300 {
        let body = json!({"email": new_email(), "password": "passw0rd"});
        nobody().post("/api/users/signup", body).await.is(201);
    }
}

#[tokio::test(start_paused = true)]
async fn writes_from_other_sites_are_rejected() {
    let user = Client::new().await;
    let body = || json!({"title": "x", "price": 1});
    let cross = user.with("sec-fetch-site", "cross-site").post("/api/tickets", body()).await.is(403);
    assert_eq!(cross.code(), "cross_site");
    user.with("origin", "https://evil.example").post("/api/tickets", body()).await.is(403);
    user.with("origin", "null").post("/api/tickets", body()).await.is(403);
    user.with("origin", user.url.clone()).post("/api/tickets", body()).await.is(201);
    let form = Some(("application/x-www-form-urlencoded", b"title=x&price=1".to_vec()));
    user.clone().send_raw("POST", "/api/tickets", form).await.is(415);
}

#[tokio::test(start_paused = true)]
async fn health_version_and_cluster_are_public() {
    nobody().get("/livez").await.is(200);
    nobody().get("/readyz").await.is(200);
    assert_eq!(nobody().get("/version").await.is(200).body["name"], "holdfast");
    let cluster = nobody().get("/api/cluster").await.is(200).body;
    assert_eq!(cluster["leader"], cluster["nodeId"]);
    assert_eq!((cluster["members"].as_array().unwrap().len(), &cluster["ready"]), (1, &json!(true)));
}

/// HAProxy sends `OPTIONS` if its configuration names no method, and takes a node that returns 404 out of service.
#[tokio::test(start_paused = true)]
async fn load_balancers_may_check_by_options() {
    for path in ["/", "/livez", "/readyz"] {
        nobody().send("OPTIONS", path, None).await.is(200);
    }
    let (addr, _stop, _) = connections::start(Default::default()).await;
    let response = connections::send_bytes(&addr, b"OPTIONS * HTTP/1.0\r\n\r\n").await;
    assert!(response.starts_with("HTTP/1.0 200"), "{response}");
}

#[tokio::test(start_paused = true)]
async fn every_answer_has_a_request_id_and_a_date() {
    let (addr, _stop, _) = connections::start(Default::default()).await;
    let mut client = Client::anonymous(&format!("http://{addr}"));
    let one = client.get("/livez").await;
    let two = client.with("x-request-id", "bad id\u{7f}".trim_end_matches('\u{7f}')).get("/livez").await;
    assert!(!one.header("x-request-id").is_empty() && !one.header("date").is_empty());
    assert_ne!(two.header("x-request-id"), "bad id", "only a harmless id is taken over");
    assert_ne!(one.header("x-request-id"), two.header("x-request-id"));
}

#[tokio::test(start_paused = true)]
async fn an_events_number_has_the_lineage_under_which_it_was_stored() {
    let (world, key) = (World::shared().await, ServiceKey::from_seed(Service::Notifications, &[77; 32]));
    world.as_system(key.register()).await;
    Client::new().await;
    let last =
        world.node.read(holdfast_raft::node::Consistency::Stale, |state| Ok(state.meta().event_seq)).await.unwrap();
    world.as_system(holdfast_ledger::command::Command::RaiseLineage { lineage: 1 }).await;
    Client::new().await;
    let mut service = signed_by(&key, &world.url);
    for (seq, lineage) in [(last, Some(0)), (last + 1, Some(1)), (last + 100, None)] {
        let stored = service.get(&format!("/api/services/event-lineage?seq={seq}")).await.is(200);
        assert_eq!(stored.body["lineage"].as_u64(), lineage, "{seq}");
    }
}

/// Sends a body with a key, and then the same with its fields in the reverse order. Returns the second status.
async fn retried_in_reverse(client: &Client, (method, path): (&str, &str), mut fields: Vec<&str>) -> u16 {
    let mut client = client.with("idempotency-key", format!("{method} {path}"));
    let body = |fields: &[&str]| Some(("application/json", format!("{{{}}}", fields.join(", ")).into_bytes()));
    let first = client.send_raw(method, path, body(&fields)).await;
    assert!(first.status < 300, "{path}: {}", first.text);
    fields.reverse();
    client.send_raw(method, path, body(&fields)).await.status
}

#[tokio::test(start_paused = true)]
async fn a_retry_may_have_its_fields_in_another_order() {
    let mut show = holdfast_testkit::shows::Show::standing(&World::shared().await.url, 5, 9).await;
    let category = show.category(json!({"name": "Balcony", "price": 5})).await;
    for (method, path, fields, status) in [
        (
            "POST",
            "/api/organisers/me/discounts".into(),
            vec![r#""name": "A""#, r#""percent": 5"#, r#""generate": 1"#],
            201,
        ),
        ("PUT", "/api/organisers/me".into(), vec![r#""name": "Hall""#, r#""address": "1 Quay""#], 200),
        ("POST", show.path("/categories"), vec![r#""name": "Box""#, r#""price": 9"#], 201),
        ("PUT", show.path(&format!("/categories/{category}")), vec![r#""name": "Circle""#, r#""price": 9"#], 200),
        ("PATCH", show.path(""), vec![r#""description": "Loud""#, r#""refundRule": "None""#], 200),
        ("POST", show.path("/move"), vec![r#""venue": "Barn""#, r#""message": "Sorry""#], 202),
    ] {
        assert_eq!(retried_in_reverse(&show.organiser, (method, &path), fields).await, status, "{method} {path}");
    }
}
