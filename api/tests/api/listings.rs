//! Listings and the operator's catalogue through the API: statuses, fields and rights. The stories have the rules.

use holdfast_testkit::client::Client;
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::{each, rejected};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

const STARTS: &str = "2099-06-01T19:00:00Z";

fn seats(event: &str, numbers: &[u32]) -> Value {
    let seat = |number: &u32| {
        json!({
            "title": event, "price": 20, "eventName": event, "venue": "Olympic Stadium", "startsAt": STARTS, "row": "A",
            "seat": number.to_string(), "note": "Restricted view", "faceValue": "19.50",
        })
    };
    numbers.iter().map(seat).collect()
}

async fn listed(seller: &mut Client, split: &str, tickets: Value) -> Vec<String> {
    let lines = seller.post(&format!("/api/tickets/bulk?split={split}"), tickets).await.is(200).body;
    each(&lines, "id").into_iter().map(|id| id.as_str().expect("a ticket").to_string()).collect()
}

async fn show_of(client: &mut Client, ticket: &str) -> String {
    client.get(&format!("/api/tickets/{ticket}")).await.is(200).body["showId"].as_str().expect("a show").into()
}

fn order_of(tickets: &[String]) -> Value {
    json!({"tickets": tickets.iter().map(|id| json!({"ticketId": id})).collect::<Vec<_>>()})
}

#[tokio::test(start_paused = true)]
async fn the_original_clients_see_and_order_only_what_sells_alone() {
    let world = World::fresh().await;
    let (mut seller, mut buyer) = (Client::signed_up(&world.url).await, Client::signed_up(&world.url).await);
    let pair = listed(&mut seller, "whole", seats("Cup", &[1, 2])).await;
    let three = listed(&mut seller, "no_single", seats("Cup", &[3, 4, 5])).await;
    assert_eq!(each(&buyer.get("/api/tickets").await.body, "id"), three.iter().map(String::as_str).collect::<Vec<_>>());
    let all = buyer.get("/api/tickets?limit=9").await.body;
    assert_eq!((each(&all, "id").len(), &all[0]["listing"]), (5, &json!({"split": "whole", "ticketIds": pair})));

    let alone = buyer.post("/api/orders", json!({"ticketId": pair[0]})).await;
    let alone = alone.fails(400, "The seller sells these tickets only 2 at a time", None);
    assert_eq!((alone.code(), &alone.body["quantities"]), ("split_not_allowed", &json!([2])));
    assert_eq!(buyer.get(&format!("/api/tickets/{}/listing", three[0])).await.body["quantities"], json!([1, 3]));
    buyer.post("/api/orders", order_of(&pair)).await.is(201);
    let mut other = Client::signed_up(&world.url).await;
    rejected(&other.post(&format!("/api/tickets/{}/line", pair[0]), json!({})).await, 409, "no_line", None);
}

#[tokio::test(start_paused = true)]
async fn one_rejected_ticket_fails_its_listing() {
    let world = World::fresh().await;
    let mut seller = Client::signed_up(&world.url).await;
    let mut tickets = seats("Cup", &[1, 2]);
    (tickets[1]["faceValue"], tickets[0]["note"]) = (json!(0), json!("x".repeat(201)));
    let errors = seller.post("/api/tickets/bulk?split=whole", tickets).await.is(400).body;
    assert_eq!(each(&errors["errors"], "field"), ["[0].note", "[1].faceValue"]);
    let mut mixed = seats("Cup", &[1, 2]);
    mixed[1]["currency"] = json!("EUR");
    for (query, tickets) in [
        ("split=whole", seats("Cup", &[1, 2, 3, 4, 5, 6, 7, 8, 9])),
        ("split=whole", mixed),
        ("split=whole&update=true", seats("Cup", &[1, 2])),
    ] {
        rejected(&seller.post(&format!("/api/tickets/bulk?{query}"), tickets).await, 400, "invalid", Some("split"));
    }
    seller.post("/api/tickets/bulk?split=pairs", seats("Cup", &[1, 2])).await.is(400);
    rejected(
        &seller.post("/api/tickets/bulk?split=whole", seats("Cup", &[1, 1])).await,
        409,
        "seat_taken",
        Some("seat"),
    );
    assert_eq!(seller.get("/api/tickets?seller=me").await.body, json!([]));
}

#[tokio::test(start_paused = true)]
async fn a_buyer_is_shown_a_changed_note_before_they_pay() {
    let world = World::fresh().await;
    let (mut seller, mut buyer) = (Client::signed_up(&world.url).await, Client::signed_up(&world.url).await);
    let pair = listed(&mut seller, "whole", seats("Cup", &[1, 2])).await;
    let path = format!("/api/tickets/{}/listing", pair[0]);
    let order = buyer.post("/api/orders", order_of(&pair)).await.is(201);
    assert_eq!(
        (&order.body["ticket"]["note"], &order.body["ticket"]["faceValue"]),
        (&json!("Restricted view"), &json!(19.5))
    );
    let changed = seller.put(&path, json!({"note": "Behind a pillar", "price": 25})).await.is(200).body;
    assert_eq!((&changed["price"], each(&changed["tickets"], "nextPrice")), (&json!(25), vec![&json!(25); 2]));

    let line = buyer.get(&format!("/api/orders/{}", order.id())).await.body["ticket"].clone();
    assert_eq!(line["remarksWere"], json!({"note": "Restricted view", "faceValue": 19.5}));
    let refused = buyer.pay(&order.id(), "tok_visa").await.is(409);
    let change = &refused.body["changes"][1];
    assert_eq!((refused.code(), &change["before"]["note"]), ("ticket_changed", &json!("Restricted view")));
    assert_eq!((&change["after"]["note"], &change["after"]["faceValue"]), (&json!("Behind a pillar"), &json!(19.5)));
    buyer.pay(&order.id(), "tok_visa").await.is(201);
    rejected(&seller.put(&path, json!({"note": null})).await, 400, "ticket_not_editable", None);
}

#[tokio::test(start_paused = true)]
async fn the_policy_for_face_values_names_its_field_also_in_a_dry_run() {
    let world = World::fresh().await;
    let (mut operator, mut seller) = (Person::operator(&world).await.client, Client::signed_up(&world.url).await);
    operator.put("/api/operator/listing-policy", json!({"faceValues": "highest_price"})).await.is(200);
    assert_eq!(
        Client::anonymous(&world.url).get("/api/listing-policy").await.body,
        json!({"faceValues": "highest_price"})
    );
    let plain = json!({"title": "Cup", "price": 20});
    rejected(&seller.post("/api/tickets", plain.clone()).await, 400, "face_value_required", Some("faceValue"));
    let dear = seller.post("/api/tickets", seats("Cup", &[1])[0].clone()).await;
    rejected(&dear, 400, "above_face_value", Some("price"));
    assert_eq!(dear.body["priceMax"], 19.5);
    let lines = seller.post("/api/tickets/bulk?check=true", json!([plain])).await.is(200).body;
    assert_eq!(lines[0]["errors"][0]["code"], "face_value_required");
}

#[tokio::test(start_paused = true)]
async fn only_the_seller_and_operators_read_why_a_listing_was_withdrawn() {
    let world = World::fresh().await;
    let (mut operator, mut seller) = (Person::operator(&world).await.client, Client::signed_up(&world.url).await);
    let pair = listed(&mut seller, "whole", seats("Cup", &[1, 2])).await;
    let (listing, of_operator) =
        (format!("/api/tickets/{}/listing", pair[0]), format!("/api/operator/tickets/{}", pair[0]));
    rejected(&operator.post(&format!("{of_operator}/withdraw"), json!({})).await, 400, "invalid", Some("reason"));
    let withdrawal = json!({"reason": "No such row", "wholeListing": true});
    let withdrawn = operator.post(&format!("{of_operator}/withdraw"), withdrawal).await.is(200).body;
    assert_eq!(each(&withdrawn["tickets"], "withdrawalReason"), ["No such row"; 2]);
    assert_eq!(seller.get(&format!("/api/tickets/{}", pair[1])).await.body["withdrawalReason"], "No such row");
    let mut other = Client::signed_up(&world.url).await;
    for path in [&listing, &format!("/api/tickets/{}", pair[1])] {
        assert!(!other.get(path).await.is(200).body.to_string().contains("No such row"));
    }
    rejected(&seller.post(&format!("{listing}/relist"), json!({})).await, 409, "withdrawn_by_operator", None);

    operator.post(&format!("{of_operator}/allow"), json!({"wholeListing": true})).await.is(200);
    assert_eq!(
        seller.post(&format!("{listing}/relist"), json!({"price": 18})).await.is(200).body["quantities"],
        json!([2])
    );
    assert_eq!(each(&seller.delete(&listing).await.is(200).body["tickets"], "status"), ["withdrawn"; 2]);
}

#[tokio::test(start_paused = true)]
async fn an_operator_finds_previews_and_merges_a_duplicate() {
    let world = World::fresh().await;
    let (mut operator, mut seller) = (Person::operator(&world).await.client, Client::signed_up(&world.url).await);
    let wrong = listed(&mut seller, "any", seats("Metalica", &Vec::from_iter(1..=40))).await;
    let right = listed(&mut seller, "any", seats("The Metallica", &[40])).await;
    let (old, target) = (show_of(&mut seller, &wrong[0]).await, show_of(&mut seller, &right[0]).await);
    let similar = format!("/api/shows/similar?name=Metallica&venue=Olympic+Stadium&startsAt={STARTS}");
    assert_eq!(each(&seller.get(&similar).await.is(200).body, "id"), [target.as_str(), old.as_str()]);
    assert_eq!(seller.get(&format!("/api/shows/similar?name=The+Who&startsAt={STARTS}")).await.body, json!([]));

    let path = format!("/api/operator/shows/{old}/merge");
    rejected(&operator.get(&format!("{path}?into={old}")).await, 400, "invalid", Some("into"));
    let preview = operator.get(&format!("{path}?into={target}")).await.is(200).body;
    assert_eq!((&preview["show"]["free"], &preview["into"]["name"]), (&json!(40), &json!("The Metallica")));
    assert_eq!(each(&preview["staying"], "otherTicketId"), [right[0].as_str()]);
    assert_eq!(
        operator.post(&path, json!({"into": target})).await.is(200).body,
        json!({"done": true, "ticketsLeft": 1})
    );
    assert_eq!(seller.get(&format!("/api/shows/{old}")).await.body["mergedIntoId"], target);
    let lists = ["/api/tickets".into(), "/api/tickets?event=Metalica".into(), format!("/api/shows/{old}/tickets")];
    for list in &lists {
        assert!(!seller.get(list).await.is(200).body.to_string().contains(&wrong[39]), "{list}");
    }
    assert_eq!(each(&seller.get(&format!("{}?seller=me", lists[2])).await.body, "id"), [wrong[39].as_str()]);
    let late = seller.post("/api/tickets", seats("Metalica", &[50])[0].clone()).await.is(409);
    assert_eq!((late.code(), &late.body["showId"]), ("show_merged", &json!(target)));
    let row = operator.get("/api/operator/audit").await.is(200).body[0].clone();
    assert_eq!((&row["action"], &row["values"]), (&json!("merge_shows"), &json!({"intoShowId": target})));

    operator.delete(&path).await.is(204);
    for list in &lists {
        assert!(seller.get(list).await.is(200).body.to_string().contains(&wrong[39]), "{list}");
    }
    seller.post("/api/tickets", seats("Metalica", &[50])[0].clone()).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn a_preview_says_that_it_lacks_rows() {
    let world = World::fresh().await;
    let (mut operator, mut seller) = (Person::operator(&world).await.client, Client::signed_up(&world.url).await);
    let mut shows = Vec::new();
    for event in ["Metalica", "Metallica"] {
        let tickets = listed(&mut seller, "any", seats(event, &Vec::from_iter(1..=100))).await;
        shows.push(show_of(&mut seller, &tickets[0]).await);
    }
    let path = format!("/api/operator/shows/{}/merge?into={}", shows[0], shows[1]);
    for (event, partial) in [("Metalica", false), ("Metallica", true)] {
        listed(&mut seller, "any", seats(event, &[101])).await;
        let preview = operator.get(&path).await.is(200).body;
        assert_eq!((each(&preview["staying"], "ticket").len(), &preview["partial"]), (100, &json!(partial)));
    }
}
