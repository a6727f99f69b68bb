//! The one habit of every `PUT` and `PATCH` in the OpenAPI document: an omitted member keeps its value, `null` removes
//! it, and what was read can be sent back. A new route or member fails here until its example has it.

use std::panic::AssertUnwindSafe;

use futures_util::FutureExt;
use futures_util::future::join_all;
use holdfast_testkit::client::{Client, PASSWORD, new_email, nobody};
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

/// Members that say how to make the change, and are not stored.
const INSTRUCTIONS: &[&str] =
    &["isCorrection", "isOtherEvent", "newSecret", "password", "previousName", "saleFollowsStart", "setPrice"];
/// Members that always have a value, for which `null` is the same as an omission.
const PERMANENT: &[&str] = &[
    "currency",
    "id",
    "per",
    "productionId",
    "provider",
    "relaysEvents",
    "sellers",
    "delivery",
    "methods",
    "enabled",
    "feePercent",
    "delayDays",
    "ownSellers",
    "paused",
    "refundsNeedCover",
];
/// Members of responses that change by themselves.
const VOLATILE: &[&str] = &["serverTime", "updatedAt", "version"];

/// Returns a caller, the path of an entity of theirs, and a value other than the default for each of its members.
pub async fn example(world: &World, route: &str) -> (Client, String, Value) {
    let Person { mut client, id: own_id, .. } = Person::operator(world).await;
    let (mut other, mut guest) = (Person::at(&world.url).await, Client::anonymous(&world.url));
    client.put(&format!("/api/operator/users/{own_id}/organiser"), json!({"bankTransfers": true})).await.is(200);
    let diet = json!({"id": "diet", "label": "Diet", "kind": "text", "per": "ticket"});
    let questions = Vec::from_iter(route.ends_with("/answers").then_some(diet));
    let mut show = Show::draft(&client, json!({"currency": "USD", "questions": questions})).await;
    let floor = show.category(json!({"name": "Floor", "price": 20, "capacity": 9})).await;
    // Nobody buys this one, so its days can change.
    let category = show.category(json!({"name": "Terrace", "price": 21, "capacity": 9})).await;
    show.publish().await;
    guest.post("/api/users/guest", json!({})).await.is(201);
    let order = show.order(&guest, json!({"quantity": 1, "categoryId": floor})).await.is(201).id();
    guest.post("/api/payments", json!({"orderId": order, "token": "tok_visa", "email": new_email()})).await.is(201);
    let (hook, email) = (json!({"url": "https://example.org/hook"}), json!({"email": new_email()}));
    let price = json!({"category": "Floor", "name": "Child", "total": 30});
    let season = json!({"name": "2031", "showIds": [show.id], "prices": [price]});
    let id = match route.split_once("/{id}").map_or("", |(list, _)| list) {
        "/api/shows" => show.id.clone(),
        "/api/orders" => {
            client = guest;
            order.clone()
        }
        "/api/seasons" => client.post("/api/seasons", season.clone()).await.is(201).id(),
        "/api/users/me/keys" => {
            client.post("/api/users/me/keys", json!({"name": "Site", "scopes": ["read"]})).await.is(201).id()
        }
        "/api/tickets" if route.ends_with("/listing") => {
            let pair = json!([{"title": "Gala", "price": 9}, {"title": "Gala", "price": 9}]);
            client.post("/api/tickets/bulk?split=whole", pair).await.is(200).body[0]["id"].as_str().unwrap().into()
        }
        "/api/tickets" => {
            client.post("/api/tickets", json!({"title": "Gala", "price": 9, "externalId": "7"})).await.is(201).id()
        }
        list if list.ends_with("discounts") => {
            client.post(list, json!({"name": "Crew", "percent": 20, "generate": 1})).await.is(201).id()
        }
        list if list.ends_with("webhooks") => client.post(list, hook).await.is(201).id(),
        _ => other.id.clone(),
    };
    let time = |day: u32| format!("2031-05-{day:02}T18:00:00.000Z");
    let body = match route {
        "/api/operator/branding" => {
            json!({"name": "Corn Exchange", "colour": "#8a1c3c", "languages": ["de", "en"], "legalNoticeUrl": "https://example.org/n"})
        }
        "/api/operator/payment-methods" => json!({"methods": ["card", "ideal"], "daysAheadMax": 30}),
        "/api/orders/{id}/answers" => json!([{"questionId": "diet", "value": "Vegan"}]),
        "/api/operator/deployment" => json!({"provider": "sandbox", "relaysEvents": false}),
        "/api/operator/payout-policy" => {
            json!({"enabled": true, "feePercent": "7.5", "delayDays": 3, "ownSellers": [own_id], "paused": true, "refundsNeedCover": false})
        }
        "/api/operator/room-ceiling" => json!({"passesPerSecond": 25}),
        "/api/operator/settings" => json!({
            "publicUrl": "http://tickets.example", "stripePublishableKey": "pk_test_1", "helpAddress": "help@example.org",
            "termsUrl": "https://example.org/t", "privacyUrl": "https://example.org/p", "corsOrigins": ["https://a.example"],
        }),
        "/api/operator/show-policy" => {
            json!({"approvalRequired": true, "showsPerOrganiserMax": 7, "sellers": "approved"})
        }
        "/api/operator/users/{id}/email" | "/api/orders/{id}/email" | "/api/shows/{id}/orders/{orderId}/email" => email,
        "/api/operator/users/{id}/organiser" => json!({"approved": true, "showsMax": 7, "bankTransfers": true}),
        "/api/operator/users/{id}/roles" => json!({"roles": ["operator-read"]}),
        "/api/operator/webhooks/{id}" | "/api/organisers/me/webhooks/{id}" => {
            json!({"url": "https://ann:secret@example.org/", "eventTypes": ["order:completed"]})
        }
        "/api/organisers/me/discounts/{id}" => json!({
            "name": "Friends", "amount": 5, "currency": "USD", "limit": 2, "until": time(1), "categories": ["Floor"],
            "productionId": client.get(&show.path("")).await.body["productionId"],
        }),
        "/api/organisers/me/bank-account" => {
            json!({"holder": "Players", "iban": "DE89370400440532013000", "note": "BIC X"})
        }
        "/api/orders/{id}/name" => json!({"name": "Ada"}),
        "/api/organisers/me" => json!({
            "name": "Players", "legalName": "Players Ltd", "address": "1 Lane", "taxNumber": "GB1", "taxNote": "Exempt",
            "contactEmail": "box@example.org", "termsUrl": "https://example.org/t", "privacyUrl": "https://example.org/p",
            "language": "de",
        }),
        "/api/seasons/{id}" => {
            let mut later = Show::draft(&client, json!({"startsAt": "2099-07-01T18:00:00Z"})).await;
            later.category(json!({"name": "Floor", "price": 20, "capacity": 9})).await;
            json!({
                "name": "2032", "showIds": [show.id, later.id],
                "prices": [{
                    "category": "Floor", "name": "Crew", "total": 50, "from": time(1), "until": time(2), "limit": 2,
                    "code": "moth-lamp",
                }, price],
                "renews": {"seasonId": client.post("/api/seasons", season).await.is(201).id(), "until": time(1)},
            })
        }
        "/api/shows/{id}" => json!({
            "name": "Hamlet", "venue": "Barn", "city": "Leeds", "address": "1 Lane", "organiserName": "Players",
            "timeZone": "Europe/Berlin", "currency": "USD", "productionId": id, "description": "Long", "refundRule": "Ask",
            "saleStartsAt": time(1), "refundsEndAt": time(2), "transfersEndAt": time(3), "saleEndsAt": time(4),
            "doorsAt": time(5), "startsAt": time(5), "endsAt": time(6), "asksName": true, "resaleAllowed": false,
            "ticketsPerBuyerMax": 3, "requiresVerifiedAccount": true, "taxRate": "7", "capacity": 50,
            "bankTransfer": {"daysToPay": 10, "percentMax": 40},
            "questions": [{
                "id": "meal", "label": "Meal", "kind": "choice", "per": "ticket", "required": true, "options": ["Fish"],
                "categories": ["Floor"], "atDoor": true,
            }, {"id": "name", "kind": "name"}],
        }),
        "/api/shows/{id}/categories/{categoryId}" => json!({
            "name": "Pit", "price": 30, "capacity": 12, "byNameOnly": true, "codeOnly": true, "taxRate": "19", "days": [1],
            "prices": [{
                "name": "Crew", "price": 5, "from": time(1), "until": time(2), "followsStart": true, "limit": 2,
                "fromFollowsStart": true, "code": "moth-lamp", "byNameOnly": true, "setOf": 2,
            }],
        }),
        "/api/shows/{id}/room" => json!({"mode": "account", "accountsCreatedBefore": time(1)}),
        "/api/tickets/{id}" => json!({
            "title": "Gala", "price": 30, "currency": "USD", "externalId": "7", "eventName": "Gala", "venue": "Barn",
            "section": "Stalls", "row": "A", "seat": "1", "startsAt": time(2), "saleEndsAt": time(1),
            "timeZone": "Europe/Berlin", "sellsAfterStart": true, "delivery": "code", "note": "Pillar", "faceValue": 25,
        }),
        "/api/tickets/{id}/listing" => json!({
            "price": 30, "split": "no_single", "note": "Pillar", "faceValue": 25, "eventName": "Ball", "venue": "Barn",
            "startsAt": time(2), "timeZone": "Europe/Berlin", "section": "Stalls", "row": "A",
        }),
        "/api/operator/listing-policy" => json!({"faceValues": "required"}),
        "/api/tickets/{id}/next-price" => {
            other.client.order(&id).await;
            json!({"price": 30})
        }
        "/api/users/me/email" => json!({"email": new_email(), "password": PASSWORD}),
        "/api/users/me/emails" => json!({"dailySalesSummary": true}),
        "/api/users/me/keys/{id}" => json!({"apiVersion": "0.4"}),
        "/api/users/me/password" => json!({"password": PASSWORD, "newPassword": PASSWORD}),
        "/api/users/me/workplace" => json!({"organiserId": own_id}),
        _ => panic!("{route} needs an example"),
    };
    (client, route.replace("{id}", &id).replace("{categoryId}", &category).replace("{orderId}", &order), body)
}

/// Returns the JSON pointers of a schema's optional members, with those of the first element of each list.
fn optional_members(document: &Value, schema: &Value, at: &str) -> Vec<String> {
    let schema = schema["$ref"].as_str().map_or(schema, |path| document.pointer(&path[1..]).unwrap());
    let mut pointers = Vec::new();
    for (name, member) in schema["properties"].as_object().into_iter().flatten() {
        let is_required = schema["required"].as_array().is_some_and(|names| names.contains(&json!(name)));
        if !is_required && member["readOnly"] != true && !INSTRUCTIONS.contains(&name.as_str()) {
            pointers.push(format!("{at}/{name}"));
        }
        pointers.extend(optional_members(document, &member["items"], &format!("{at}/{name}/0")));
    }
    pointers
}

fn stable(mut view: Value) -> Value {
    view.as_object_mut().into_iter().for_each(|members| members.retain(|name, _| !VOLATILE.contains(&name.as_str())));
    view
}

async fn check(method: &str, route: &str, optional: &[String]) {
    let world = World::fresh().await;
    let (mut client, path, full) = example(&world, route).await;
    let mut send = async |body: &Value| client.send(method, &path, Some(body.clone())).await;
    let first = send(&full).await;
    assert!(first.status < 300, "{route}: {}", first.body);
    // This route returns a ticket, whose own price is not the next one.
    if first.status == 200 && first.body != json!({}) && !route.ends_with("/next-price") {
        let mut read = first.body.clone();
        full.get("password").into_iter().for_each(|password| read["password"] = password.clone());
        assert_eq!(stable(send(&read).await.body), stable(first.body), "{route} is sent back as it was read");
    }
    for pointer in optional {
        let mut full = full.clone();
        if pointer == "/delivery" {
            // These two exclude each other.
            (full["delivery"], full["sellsAfterStart"]) = (json!("seller"), json!(false));
        }
        if pointer == "/percent" {
            // A discount has either this or an amount.
            (full["percent"], full["amount"], full["currency"]) = (json!(5), Value::Null, Value::Null);
        }
        if pointer == "/capacity" && route.contains("/categories/") {
            // Only a category with a capacity can name days.
            full["days"] = Value::Null;
        }
        if ["/saleEndsAt", "/ticketsPerBuyerMax"].contains(&pointer.as_str()) && route.contains("/categories/") {
            // Only an add-on has these.
            full["days"] = json!([]);
            (full["saleEndsAt"], full["ticketsPerBuyerMax"]) = (json!("2099-01-01T00:00:00Z"), json!(2));
        }
        if ["/entry", "/closed"].contains(&pointer.as_str()) && route.contains("/categories/") {
            // A slot names no days, and only a slot can be closed.
            full["days"] = Value::Null;
            (full["entry"], full["closed"]) = (json!({"after": 30, "minutes": 30}), json!(true));
        }
        if pointer.ends_with("/onReceipt") {
            full["questions"][0] = json!({"id": "firm", "label": "Firm", "kind": "text", "onReceipt": true});
        }
        if route.contains("/categories/") {
            send(&json!({"entry": null})).await.is(200);
        }
        let ((parent, name), mut change) = (pointer.rsplit_once('/').unwrap(), full.clone());
        let saved = stable(send(&full).await.is(200).body);
        let members = change.pointer_mut(parent).and_then(Value::as_object_mut);
        assert!(members.and_then(|it| it.remove(name)).is_some(), "the example of {route} needs {pointer}");
        assert_eq!(stable(send(&change).await.body), saved, "{route} without {pointer}");

        change.pointer_mut(parent).unwrap()[name] = Value::Null;
        if pointer == "/entry" {
            change["closed"] = Value::Null;
        }
        let removed = send(&change).await;
        if removed.status == 400 {
            let field = removed.body["errors"][0]["field"].as_str().unwrap();
            assert_eq!(field.rsplit('.').next(), Some(name), "{route} names a member that it needs");
        } else {
            let shown = if route.ends_with("/next-price") { "/nextPrice" } else { pointer };
            let is_kept = removed.is(200).body.pointer(shown) == saved.pointer(shown);
            let is_permanent = PERMANENT.contains(&name) && !route.contains("/discounts/");
            assert_eq!(is_kept, is_permanent, "{route} with null as {pointer}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn every_change_keeps_what_it_omits_and_takes_what_was_read() {
    let document = nobody().get("/api/openapi.json").await.is(200).body;
    let mut checks = Vec::new();
    for (route, item) in document["paths"].as_object().unwrap() {
        for method in ["put", "patch"] {
            if let Some(schema) = item[method].pointer("/requestBody/content/application~1json/schema") {
                let optional = optional_members(&document, schema, "");
                checks.push(
                    AssertUnwindSafe(check(&method.to_uppercase(), route, &optional)).catch_unwind().await.is_ok(),
                );
            }
        }
    }
    assert!(checks.len() > 20 && !checks.contains(&false), "the failed routes are named above");
}

#[tokio::test(start_paused = true)]
async fn simultaneous_changes_of_different_members_all_stay() {
    for (route, members) in [
        ("/api/shows/{id}/categories/{categoryId}", &["price", "capacity", "taxRate", "name"][..]),
        ("/api/tickets/{id}", &["price", "row", "section", "venue"]),
        ("/api/organisers/me", &["legalName", "taxNumber", "taxNote", "language"]),
        ("/api/operator/branding", &["name", "colour", "languages"]),
        ("/api/operator/webhooks/{id}", &["url", "eventTypes"]),
        ("/api/organisers/me/webhooks/{id}", &["url", "eventTypes"]),
        ("/api/operator/show-policy", &["approvalRequired", "showsPerOrganiserMax"]),
        ("/api/operator/users/{id}/organiser", &["approved", "showsMax"]),
    ] {
        let world = World::fresh().await;
        let (mut client, path, full) = example(&world, route).await;
        client.put("/api/organisers/me", json!({"name": "Players"})).await.is(200);
        let change = async |member: &&str| client.clone().put(&path, json!({*member: full[member]})).await.is(200);
        join_all(members.iter().map(change)).await;
        let merged = client.put(&path, json!({})).await.is(200).body;
        let in_one = client.put(&path, members.iter().map(|it| (*it, full[it].clone())).collect()).await.is(200).body;
        assert_eq!(stable(merged), stable(in_one), "{route}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_stands_for_the_change_as_it_was_sent() {
    for (route, first, other) in [
        ("/api/tickets/{id}", json!({"row": "A"}), json!({"seat": "7", "title": "Ball"})),
        ("/api/operator/branding", json!({"name": "Barn"}), json!({"colour": "#8a1c3c"})),
        ("/api/operator/users/{id}/organiser", json!({"approved": true}), json!({"showsMax": 3})),
    ] {
        let world = World::fresh().await;
        let (mut client, path, _) = example(&world, route).await;
        let mut retrying = client.with("idempotency-key", "first");
        retrying.put(&path, first.clone()).await.is(200);
        client.put(&path, other.clone()).await.is(200);
        assert_eq!(retrying.put(&path, first).await.is(200).header("idempotency-replayed"), "true", "{route}");
        retrying.put(&path, other).await.is(422);
    }
}

#[tokio::test(start_paused = true)]
async fn a_category_takes_if_match() {
    let world = World::fresh().await;
    let (mut client, path, _) = example(&world, "/api/shows/{id}/categories/{categoryId}").await;
    let read = client.put(&path, json!({})).await.is(200);
    let mut careful = client.with("if-match", read.header("etag"));
    assert_ne!(careful.put(&path, json!({"price": 25})).await.is(200).body["version"], read.body["version"]);
    careful.put(&path, json!({"price": 26})).await.is(412);
}
