//! An organiser creates, fills, publishes and revises a show.

use std::io::Cursor;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Roles;
use holdfast_testkit::client::{Client, NO_SUCH_ID, PASSWORD, new_email};
use holdfast_testkit::network;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::people::Person;
use holdfast_testkit::world::World;
use image::{ImageFormat, Rgba, RgbaImage};
use serde_json::{Value, json};

use super::{Show, details, each, rejected, segment};

#[tokio::test(start_paused = true)]
async fn a_draft_exists_for_its_organiser_alone() {
    let mut show = Show::draft(&Client::new().await, json!({"startsAt": "2099-06-26T19:10"})).await;
    let category = show.category(json!({"name": "Floor", "price": "45,50", "capacity": 10})).await;
    let (mut other, own) = (Client::new().await, show.organiser.get("/api/shows?seller=me").await.is(200).body);
    assert_eq!((&own[0]["status"], &own[0]["startsAt"]), (&json!("draft"), &json!(super::START)));
    for rest in ["", "/seats", "/tickets"] {
        rejected(&other.get(&show.path(rest)).await, 404, "show_not_found", None);
    }
    assert!(show.order(&other, json!({"quantity": 1})).await.status >= 400);
    show.publish().await;
    let shown = other.get(&show.path("")).await.is(200).body;
    assert_eq!((&shown["lowestPrice"], &shown["categories"][0]["id"]), (&json!(45.5), &json!(category)));
    rejected(&other.send("PATCH", &show.path(""), Some(json!({"name": "Mine"}))).await, 403, "not_owner", None);
    rejected(&other.post(&show.path("/categories"), json!({"name": "A", "price": 1})).await, 403, "not_owner", None);
}

#[tokio::test(start_paused = true)]
async fn bad_input_names_its_field_and_changes_nothing() {
    let mut organiser = Client::new().await;
    for (field, value) in
        [("name", json!(" ")), ("timeZone", json!("Mars")), ("currency", json!(5)), ("startsAt", json!(null))]
    {
        let mut body = details();
        body[field] = value;
        assert_eq!(organiser.post("/api/shows", body).await.is(400).body["errors"][0]["field"], field);
    }
    let mut show = Show::draft(&organiser, json!({})).await;
    let prices =
        json!({"name": "A", "price": 1, "prices": [{"name": "Child", "price": 1}, {"name": "B", "price": "x"}]});
    rejected(&show.send("POST", "/categories", prices).await, 400, "invalid", Some("prices[1].price"));
    let stalls = show.category(json!({"name": "Stalls", "price": 58})).await;
    for (second, code, field) in [
        (segment(&stalls, "stalls", "a", 2), "seat_taken", "segments[1].seats"),
        (segment(NO_SUCH_ID, "Stalls", "B", 2), "invalid", "segments[1].categoryId"),
        (segment(&stalls, "Stalls", "B", 129), "invalid", "segments[1].seats"),
        (json!({"categoryId": stalls, "seats": [1], "rnak": 1}), "unknown_field", "segments[1].rnak"),
    ] {
        let segments = json!({"segments": [segment(&stalls, "Stalls", "A", 4), second]});
        rejected(&show.send("POST", "/seats", segments).await, 400, code, Some(field));
    }
    assert_eq!(show.stock().await, [0, 0, 0]);
    let plan = json!({"segments": [segment(&stalls, "Stalls", "A", 4)]});
    assert_eq!(show.send("POST", "/seats", plan.clone()).await.is(200).body, json!({"added": 4, "existing": 0}));
    assert_eq!(show.send("POST", "/seats", plan).await.is(200).body, json!({"added": 0, "existing": 4}));
    let overlapping = json!({"segments": [segment(&stalls, "Stalls", "A", 6)]});
    assert_eq!(show.send("POST", "/seats", overlapping).await.is(409).code(), "seat_taken");
    for quantity in [0, 11] {
        rejected(&show.order(&organiser, json!({ "quantity": quantity })).await, 400, "invalid", Some("quantity"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_category_changes_its_price_and_keeps_what_is_locked() {
    let (mut show, mut buyer) = (Show::standing(SHARED_URL, 20, 10).await, Client::new().await);
    let order = show.order(&buyer, json!({"quantity": 3})).await.is(201).id();
    let category = format!(
        "/categories/{}",
        show.send("GET", "", Value::Null).await.body["categories"][0]["id"].as_str().unwrap()
    );
    let with = |capacity: u32| json!({"name": "Standing", "price": 25, "capacity": capacity});
    rejected(&show.send("PUT", &category, with(2)).await, 409, "capacity_too_low", Some("capacity"));
    assert_eq!(show.send("PUT", &category, with(4)).await.is(200).body["free"], 1);
    assert_eq!(buyer.pay(&order, "tok_visa").await.is(201).body["amount"], 60);
    rejected(&show.order(&buyer, json!({"quantity": 1, "maxPrice": 20})).await, 409, "above_max_price", None);
}

#[tokio::test(start_paused = true)]
async fn a_revision_changes_what_is_sent_and_moves_the_end_of_the_sale_with_the_start() {
    let times = json!({"saleEndsAt": "2099-06-26T17:10", "description": "One\r\n\r\nTwo", "refundRule": "None"});
    let mut show = Show::draft(&Client::new().await, times).await;
    let before = show.send("GET", "", Value::Null).await;
    let (mut once, change) =
        (show.organiser.with("idempotency-key", "k"), json!({"startsAt": "2099-06-01T19:10", "refundRule": null}));
    let after = once.send("PATCH", &show.path(""), Some(change.clone())).await.is(200).body;
    assert_eq!(
        (&after["saleEndsAt"], &after["description"]),
        (&json!("2099-06-02T00:10:00.000Z"), &json!("One\n\nTwo"))
    );
    assert_eq!((&after["name"], &after["refundRule"]), (&before.body["name"], &Value::Null));
    let again = once.send("PATCH", &show.path(""), Some(change)).await.is(200);
    assert_eq!((again.header("idempotency-replayed"), &again.body), ("true", &after));
    let mut stale = show.organiser.with("if-match", before.header("etag"));
    stale.send("PATCH", &show.path(""), Some(json!({"venue": "Elsewhere"}))).await.is(412);
    rejected(&show.send("PATCH", "", json!({"currency": "EUR"})).await, 400, "currency_differs", Some("currency"));
}

fn png(width: u32, height: u32) -> Vec<u8> {
    let mut file = Cursor::new(Vec::new());
    RgbaImage::from_pixel(width, height, Rgba([0, 0, 0, 0])).write_to(&mut file, ImageFormat::Png).unwrap();
    file.into_inner()
}

#[tokio::test(start_paused = true)]
async fn a_picture_is_encoded_again_in_two_sizes() {
    let mut show = Show::standing(SHARED_URL, 20, 10).await;
    let (path, url) = (show.path("/picture"), SHARED_URL);
    let upload = async |file: Vec<u8>| show.organiser.clone().send_raw("PUT", &path, Some(("image/png", file))).await;
    let paths = upload([png(800, 600), b"<script>".to_vec()].concat()).await.is(200).body["picture"].clone();
    for (size, dimensions) in [("small", (640, 360)), ("large", (1_067, 600))] {
        let response = network::get(format!("{url}{}", paths[size].as_str().unwrap())).await;
        assert_eq!(response.headers()["cache-control"], "public, max-age=31536000, immutable");
        let picture = image::load_from_memory_with_format(&response.bytes().await.unwrap(), ImageFormat::Jpeg).unwrap();
        assert_eq!((picture.width(), picture.height()), dimensions);
        assert_eq!(picture.to_rgb8().get_pixel(5, 5).0, [255; 3], "what was transparent is white");
    }

    // The header of a JPEG file claims 16,000 by 16,000 pixels.
    let mut bomb = network::get(format!("{url}{path}/small")).await.bytes().await.unwrap().to_vec();
    let frame = bomb.windows(2).position(|marker| marker == [0xff, 0xc0]).unwrap();
    bomb[frame + 5..frame + 9].copy_from_slice(&[0x3e, 0x80, 0x3e, 0x80]);
    rejected(&upload(bomb).await, 400, "too_large", Some("picture"));
    for unusable in [b"<svg onload=alert(1)>".to_vec(), png(800, 600)[..200].to_vec(), png(20, 20)] {
        rejected(&upload(unusable).await, 400, "invalid", Some("picture"));
    }
    upload(vec![0; (5 << 20) + 1]).await.is(413);
    assert_eq!(show.send("DELETE", "/picture", Value::Null).await.is(200).body["picture"], Value::Null);
    show.send("GET", "/picture/small", Value::Null).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn dates_with_slots_share_the_picture_of_the_first_also_if_that_is_a_draft() {
    let mut first = Show::draft(&Client::new().await, json!({})).await;
    let details = json!({"productionId": first.id, "startsAt": "2099-07-01T10:00"});
    let mut timed = Show::draft(&first.organiser, details).await;
    timed.category(json!({"name": "10:00", "price": 10, "capacity": 9, "entry": {"after": 0, "minutes": 30}})).await;
    timed.publish().await;
    let file = Some(("image/png", png(800, 600)));
    first.organiser.clone().send_raw("PUT", &first.path("/picture?allDates=true"), file).await.is(200);
    let picture = timed.send("GET", "", Value::Null).await.is(200).body["picture"].clone();
    assert_eq!(network::get(format!("{SHARED_URL}{}", picture["small"].as_str().expect("a path"))).await.status(), 200);
    assert_eq!(timed.send("GET", "/dates", Value::Null).await.is(200).body[1]["picture"], picture);
    first.send("DELETE", "/picture", Value::Null).await.is(200);
    assert_eq!(timed.send("GET", "", Value::Null).await.is(200).body["picture"], Value::Null, "it has no copy");
}

#[tokio::test(start_paused = true)]
async fn an_operator_gives_an_open_show_its_pictures() {
    let world = World::fresh().await;
    let (mut operator, mut seller) = (Person::operator(&world).await.client, Client::signed_up(&world.url).await);
    let ticket = json!({"title": "Cup", "price": 20, "eventName": "Cup", "startsAt": "2099-06-01T19:00:00Z"});
    let show = seller.post("/api/tickets", ticket).await.is(201).body["showId"].clone();
    let path = format!("/api/shows/{}", show.as_str().expect("a show"));
    assert_eq!(seller.get(&format!("{path}/map")).await.is(200).body["picture"], Value::Null);
    for part in ["picture", "map/picture"] {
        let (path, file) = (format!("{path}/{part}"), Some(("image/png", png(800, 600))));
        assert!(seller.send_raw("PUT", &path, file.clone()).await.status >= 400);
        assert!(operator.send_raw("PUT", &path, file).await.status < 300);
    }
    let small = seller.get(&path).await.body["picture"]["small"].clone();
    assert_eq!(network::get(format!("{}{}", world.url, small.as_str().expect("a path"))).await.status(), 200);
    assert_eq!(seller.get(&format!("{path}/map")).await.body["picture"]["width"], 800);
}

#[tokio::test(start_paused = true)]
async fn operators_decide_who_may_organise_and_how_many_shows() {
    let (world, credentials) = (World::fresh().await, json!({"email": new_email(), "password": PASSWORD}));
    let (mut operator, mut organiser) = (Client::anonymous(&world.url), Client::signed_up(&world.url).await);
    let user = operator.post("/api/users/signup", credentials.clone()).await.is(201).id().parse().unwrap();
    world.as_system(Command::SetRoles { user, roles: Roles { operator_admin: true, ..Roles::default() } }).await;
    operator.post("/api/users/signin", credentials).await.is(200);
    let policy = json!({"approvalRequired": true, "showsPerOrganiserMax": 5});
    operator.put("/api/operator/show-policy", policy.clone()).await.is(200);
    let mut saved = operator.get("/api/operator/show-policy").await.is(200).body;
    assert_eq!(saved.as_object_mut().unwrap().remove("sellers"), Some(json!("anybody")));
    assert_eq!(saved, policy);
    rejected(&organiser.post("/api/shows", details()).await, 403, "organiser_not_approved", None);
    let path = format!("/api/operator/users/{}/organiser", organiser.user_id().await);
    operator.put(&path, json!({"approved": true, "showsMax": 1})).await.is(200);
    organiser.post("/api/shows", details()).await.is(201);
    rejected(&organiser.post("/api/shows", details()).await, 409, "too_many_shows", None);
    assert_eq!(operator.get(&path).await.is(200).body, json!({"approved": true, "showsMax": 1, "shows": 1}));
    assert_eq!(each(&organiser.get("/api/shows?seller=me").await.body, "status"), ["draft"]);
}
