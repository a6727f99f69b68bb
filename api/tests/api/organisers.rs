//! An organiser's profile and staff.

use holdfast_ledger::command::{Command, Service};
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, PASSWORD, nobody};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::people::{ACCEPT, Person, STAFF};
use holdfast_testkit::shows::{self, Show, each, rejected};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

const PROFILE: &str = "/api/organisers/me";

async fn person() -> Person {
    Person::at(SHARED_URL).await
}

async fn on_sale(organiser: &Client) -> Show {
    let mut show = Show::draft(organiser, json!({})).await;
    show.category(json!({"name": "Floor", "price": 20, "capacity": 9})).await;
    show.publish().await;
    show
}

/// Returns the order of a new buyer who has paid for one ticket, and their client.
async fn bought(show: &Show) -> (String, Client) {
    let mut buyer = Client::new().await;
    let order = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    buyer.pay(&order, "tok_visa").await.is(201);
    (order, buyer)
}

async fn notifications(world: &World) -> Client {
    let key = ServiceKey::from_seed(Service::Notifications, &[77; 32]);
    let (key_id, public_key) = (key.key_id().to_string(), key.public_key().to_vec());
    world.as_system(Command::RegisterServiceKey { service: Service::Notifications, key_id, public_key }).await;
    let now_s = clock::now_s();
    Client::anonymous(&world.url).with("authorization", format!("Bearer {}", key.token("holdfast", now_s)))
}

#[tokio::test(start_paused = true)]
async fn a_profile_names_the_seller_and_its_address_counts_once_it_is_confirmed() {
    let world = World::fresh().await;
    let mut ann = Person::at(&world.url).await;
    for (field, value) in [("name", " "), ("termsUrl", "javascript:alert(1)"), ("contactEmail", "box office")] {
        let mut profile = json!({"name": "Corn Exchange"});
        profile[field] = json!(value);
        rejected(&ann.client.put(PROFILE, profile).await, 400, "invalid", Some(field));
    }
    let profile = json!({
        "name": " Corn  Exchange ", "legalName": "Corn Exchange Ltd", "address": "Market Place\r\nNewbury",
        "taxNumber": "GB123", "contactEmail": "box@corn.example", "termsUrl": "corn.example/terms", "privacyUrl": null,
    });
    let saved = ann.client.put(PROFILE, profile).await.is(200).body;
    let public = json!({
        "name": "Corn Exchange", "legalName": "Corn Exchange Ltd", "address": "Market Place\nNewbury",
        "termsUrl": "https://corn.example/terms",
    });
    assert_eq!((&saved["id"], &saved["contactConfirmed"]), (&json!(ann.id), &json!(false)));
    assert_eq!(ann.client.put(PROFILE, saved.clone()).await.is(200).body, saved, "a response can be sent back");
    let (show, mut visitor) = (on_sale(&ann.client).await, Client::anonymous(&world.url));
    assert_eq!(visitor.get(&show.path("")).await.is(200).body["seller"], public);

    let mut service = notifications(&world).await;
    let page = service.get("/api/events?after=0").await.is(200).body;
    let asked =
        page["events"].as_array().unwrap().iter().find(|event| event["type"] == "user:contact_requested").unwrap();
    let path = format!("/api/services/organisers/{}/links/{}", ann.id, asked["data"]["requestId"].as_str().unwrap());
    let link = service.get(&path).await.is(200).body;
    assert_eq!(link["email"], "box@corn.example");
    let token = json!({"token": link["url"].as_str().unwrap().split_once("token=").unwrap().1});
    rejected(&ann.client.post(ACCEPT, token.clone()).await, 400, "link_invalid", Some("token"));
    visitor.post("/api/organisers/contact/confirm", token.clone()).await.is(204);
    rejected(&visitor.post("/api/organisers/contact/confirm", token).await, 410, "request_not_found", None);
    service.get(&path).await.is(404);
    assert_eq!(visitor.get(&show.path("")).await.is(200).body["seller"]["contactEmail"], "box@corn.example");
}

#[tokio::test(start_paused = true)]
async fn an_invitation_is_for_one_address_and_works_once() {
    let (mut ann, mut bob, mut carol) = (person().await, person().await, person().await);
    rejected(&ann.client.post(STAFF, json!({"email": bob.email, "role": "boss"})).await, 400, "invalid", Some("role"));
    let own = json!({"email": ann.email, "role": "manager"});
    rejected(&ann.client.post(STAFF, own).await, 409, "already_staff", Some("email"));
    let [replaced, invitation] = [ann.invite(&bob, "manager").await, ann.invite(&bob, "box_office").await];
    let token = |invitation: &Value| json!({"token": invitation["token"]});
    nobody().post(ACCEPT, token(&invitation)).await.is(401);
    rejected(&bob.client.post(ACCEPT, token(&replaced)).await, 404, "invitation_not_found", None);
    rejected(&carol.client.post(ACCEPT, token(&invitation)).await, 403, "invitation_for_other", None);
    let joined = bob.client.post(ACCEPT, token(&invitation)).await.is(200).body;
    assert_eq!(joined, json!({"organiserId": ann.id, "name": ann.email, "role": "box_office", "current": true}));
    rejected(&bob.client.post(ACCEPT, token(&invitation)).await, 410, "invitation_used", None);
    let staff = ann.client.get(STAFF).await.is(200).body;
    let member = json!({
        "id": invitation["id"], "email": bob.email, "role": "box_office", "status": "active", "userId": bob.id,
        "verified": false,
    });
    assert_eq!(staff, json!([member]));

    bob.client.delete(&format!("/api/organisers/{}/membership", ann.id)).await.is(204);
    assert_eq!(ann.client.get(STAFF).await.is(200).body, json!([]));
    ann.employ(&mut carol, "manager").await;
    carol.client.send("DELETE", "/api/users/me", Some(json!({ "password": PASSWORD }))).await.is(204);
    assert_eq!(ann.client.get(STAFF).await.is(200).body, json!([]), "an erasure ends the membership");
}

#[tokio::test(start_paused = true)]
async fn a_manager_works_through_the_ordinary_routes_until_they_are_removed() {
    let (mut ann, mut bob) = (person().await, person().await);
    let member = ann.employ(&mut bob, "manager").await;
    let mut program = bob.program(SHARED_URL).await;
    let (mut show, draft) = (on_sale(&bob.client).await, Show::draft(&ann.client, json!({})).await);
    assert_eq!(show.send("GET", "", Value::Null).await.is(200).body["organiserId"], ann.id);
    let (order, mut buyer) = bought(&show).await;
    buyer.post(&format!("/api/orders/{order}/refund-request"), json!({"reason": "Ill"})).await;
    let lists = ["/api/shows?seller=me", "/api/sales", "/api/sales/totals", "/api/refund-requests"].map(String::from);
    for path in lists.into_iter().chain([show.path("/guests")]) {
        let (own, seen) = (ann.client.get(&path).await.is(200).body, program.get(&path).await.is(200).body);
        assert!(own != json!([]) && seen == own, "{path}: {seen} is not {own}");
    }
    program.get(&draft.path("")).await.is(200);
    program.post(&show.path("/gates"), json!({"name": "North"})).await.is(201);
    program.post(&format!("/api/refund-requests/{order}/refuse"), json!({"reason": "Too late"})).await.is(204);
    assert_eq!(bob.client.put(PROFILE, json!({"name": "Corn Exchange"})).await.is(200).body["id"], ann.id);
    rejected(
        &bob.client.post(STAFF, json!({"email": "x@test.example", "role": "manager"})).await,
        403,
        "role_too_low",
        None,
    );
    let audit = Client::operator().await.get("/api/operator/audit").await.is(200).body;
    let of_bob = audit.as_array().unwrap().iter().filter(|row| row["actorEmail"] == bob.email);
    let actions: Vec<&str> = of_bob.map(|row| row["action"].as_str().unwrap()).collect();
    assert_eq!(actions, ["put_profile", "refuse_refund", "change_show", "change_show", "change_show", "join_staff"]);

    ann.client.delete(&member).await.is(204);
    for client in [&mut bob.client, &mut program] {
        client.send("PATCH", &show.path(""), Some(json!({"description": "x"}))).await.is(403);
        client.get(&show.path("/guests")).await.is(403);
        client.get(&draft.path("")).await.is(404);
    }
    assert_eq!(bob.client.get("/api/sales").await.is(200).body, json!([]));
    assert_eq!(program.get("/api/sales").await.is(403).code(), "not_on_staff");
}

#[tokio::test(start_paused = true)]
async fn the_box_office_finds_shows_and_admits_but_changes_nothing_and_sees_no_takings() {
    let (mut ann, mut bob) = (person().await, person().await);
    ann.employ(&mut bob, "box_office").await;
    let show = on_sale(&ann.client).await;
    let (order, mut buyer) = bought(&show).await;
    buyer.post(&format!("/api/orders/{order}/refund-request"), json!({"reason": "Ill"})).await;
    assert_eq!(each(&bob.client.get("/api/shows?seller=me").await.is(200).body, "id"), [&json!(show.id)]);
    let guests = bob.client.get(&show.path("/guests")).await.is(200).body;
    let ticket = guests[0]["ticketId"].as_str().unwrap_or_else(|| panic!("{guests}"));
    for (method, path, body) in [
        ("PATCH", show.path(""), Some(json!({"description": "x"}))),
        ("POST", show.path("/categories"), Some(json!({"name": "Box", "price": 1, "capacity": 1}))),
        ("POST", show.path("/gates"), Some(json!({"name": "North"}))),
        ("GET", show.path("/gates"), None),
        ("GET", show.path("/takings"), None),
        ("GET", "/api/sales".into(), None),
        ("POST", "/api/shows".into(), Some(shows::details())),
        ("POST", format!("/api/refund-requests/{order}/grant"), None),
        ("PUT", PROFILE.into(), Some(json!({"name": "Mine"}))),
    ] {
        rejected(&bob.client.send(method, &path, body).await, 403, "role_too_low", None);
    }
    let admitted = bob.client.post(&format!("/api/tickets/{ticket}/admit"), json!({ "orderId": order })).await;
    assert!(admitted.status < 300, "{admitted:?}");
}

#[tokio::test(start_paused = true)]
async fn a_seller_who_joins_a_staff_keeps_their_own_listings_until_they_choose() {
    let (mut ann, mut bob) = (person().await, person().await);
    let own = on_sale(&bob.client).await;
    ann.employ(&mut bob, "manager").await;
    let theirs = on_sale(&ann.client).await;
    assert_eq!(each(&bob.client.get("/api/shows?seller=me").await.is(200).body, "id"), [&json!(own.id)]);
    bob.client.send("PATCH", &theirs.path(""), Some(json!({"description": "x"}))).await.is(200);
    let production = bob.client.get(&theirs.path("")).await.is(200).body["productionId"].clone();
    let mut date = Show::draft(&bob.client, json!({ "productionId": production })).await;
    assert_eq!(
        date.send("GET", "", Value::Null).await.is(200).body["organiserId"],
        ann.id,
        "a date is its production's"
    );
    date.send("DELETE", "", Value::Null).await.is(204);
    bob.client.put("/api/users/me/workplace", json!({ "organiserId": ann.id })).await.is(204);
    assert_eq!(each(&bob.client.get("/api/shows?seller=me").await.is(200).body, "id"), [&json!(theirs.id)]);
    assert_eq!(ann.client.put("/api/users/me/workplace", json!({ "organiserId": bob.id })).await.code(), "not_owner");
}

#[tokio::test(start_paused = true)]
async fn an_organiser_with_a_sold_ticket_is_erased_only_after_the_cancellation() {
    let mut ann = person().await;
    let mut show = on_sale(&ann.client).await;
    bought(&show).await;
    let password = || Some(json!({ "password": PASSWORD }));
    let erased = ann.client.send("DELETE", "/api/users/me", password()).await;
    rejected(&erased, 409, "organiser_has_sales", None);
    assert_eq!(erased.body["showId"], show.id);
    show.send("POST", "/cancel", json!({})).await.is(202);

    // A show that has begun still runs while it sells.
    let times = json!({"startsAt": "2020-06-26T19:30", "saleEndsAt": "2099-06-26T19:30"});
    let mut festival = Show::draft(&ann.client, times).await;
    festival.category(json!({"name": "Field", "price": 0, "capacity": 5})).await;
    festival.publish().await;
    festival.order(&Client::new().await, json!({"quantity": 1})).await.is(201);
    assert_eq!(ann.client.send("DELETE", "/api/users/me", password()).await.is(409).body["showId"], festival.id);
    festival.send("POST", "/cancel", json!({})).await.is(202);
    ann.client.send("DELETE", "/api/users/me", password()).await.is(204);
}

#[tokio::test(start_paused = true)]
async fn a_removed_member_reads_nothing_by_a_key_a_header_or_a_replay() {
    let (mut ann, mut bob) = (person().await, person().await);
    let place = ann.employ(&mut bob, "manager").await;
    let (show, mut key) = (on_sale(&ann.client).await, bob.program(SHARED_URL).await);
    let resend = show.path(&format!("/orders/{}/resend", bought(&show).await.0));
    let mut named = bob.client.with("organiser-id", &ann.id).with("idempotency-key", "once");
    named.post(&resend, json!({})).await.is(200);
    bob.client.put("/api/users/me/workplace", json!({ "organiserId": bob.id })).await.is(204);
    for client in [&mut key, &mut named] {
        assert_eq!(client.get(PROFILE).await.is(200).id(), ann.id);
    }
    ann.client.delete(&place).await.is(204);
    for client in [&mut key, &mut named] {
        rejected(&client.get("/api/sales").await, 403, "not_on_staff", None);
    }
    assert_eq!(named.post(&resend, json!({})).await.is(200).body["email"], Value::Null);
}

#[tokio::test(start_paused = true)]
async fn a_retry_gets_the_first_webhook_with_its_secret() {
    let mut ann = person().await.client.with("idempotency-key", "once");
    let hook = json!({"url": "https://example.org/hook"});
    let first = ann.post("/api/organisers/me/webhooks", hook.clone()).await.is(201).body;
    assert_eq!(ann.post("/api/organisers/me/webhooks", hook).await.is(201).body, first);
}
