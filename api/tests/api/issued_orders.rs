//! Staff reach an issued order by its id alone, on whichever dates its tickets are. The stories have the rules.

use holdfast_testkit::client::{Client, NO_SUCH_ID};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::{Show, each, rejected};
use serde_json::{Value, json};

/// Two dates of a production with standing tickets at $40, and the category of the second.
struct Dates {
    friday: Show,
    sunday: Show,
    category: String,
}

impl Dates {
    async fn of(organiser: &Client) -> Dates {
        let mut friday = Show::draft(organiser, json!({})).await;
        let production = friday.send("GET", "", Value::Null).await.body["productionId"].clone();
        let mut sunday = Show::draft(organiser, json!({"productionId": production})).await;
        let floor = json!({"name": "Floor", "price": 40, "capacity": 9});
        friday.category(floor.clone()).await;
        let category = sunday.category(floor).await;
        friday.publish().await;
        sunday.publish().await;
        Dates { friday, sunday, category }
    }

    /// Moves the first ticket of an order to the second date.
    async fn exchange(&mut self, order: &Value) {
        let to = json!({"showId": self.sunday.id, "categoryId": self.category});
        let path = format!("/orders/{}/exchange", order["id"].as_str().unwrap());
        self.friday.send("POST", &path, json!({"ticketIds": [order["tickets"][0]["id"]], "to": to})).await.is(200);
    }
}

#[tokio::test(start_paused = true)]
async fn an_exchanged_order_is_read_and_refunded_whole() {
    let mut organiser = Client::new().await;
    let mut dates = Dates::of(&organiser).await;
    let mut server = organiser.key(&["sell"]).await;
    let issue = json!({"quantity": 3, "method": "external", "name": "Ada"});
    let order = server.post(&dates.friday.path("/issue"), issue).await.is(201);
    dates.exchange(&order.body).await;

    let path = format!("/api/orders/{}", order.id());
    let whole = server.get(&path).await.is(200);
    assert_eq!(json!([whole.body["total"], whole.body["name"]]), json!([120, "Ada"]));
    assert_eq!(
        each(&whole.body["tickets"], "showId"),
        [&dates.sunday.id, &dates.friday.id, &dates.friday.id].map(String::as_str)
    );
    assert_eq!(server.get(&dates.friday.path(&format!("/orders/{}", order.id()))).await.is(200).body["total"], 80);
    let mut polling = server.with("if-none-match", whole.header("etag"));
    polling.get(&path).await.is(304);

    server.send("POST", &format!("/api/sales/orders/{}/refund", order.id()), None).await.is(202);
    let refunded = polling.get(&path).await.is(200).body;
    assert_eq!(json!([refunded["status"], refunded["refunded"]]), json!(["refunded", 120]));
}

#[tokio::test(start_paused = true)]
async fn a_retry_gets_its_first_status_after_all_tickets_have_moved() {
    let mut dates = Dates::of(&Client::new().await).await;
    let hold = dates.friday.send("POST", "/issue", json!({"quantity": 1, "hold": true})).await.is(201).id();
    let mut retrying = dates.friday.organiser.with("idempotency-key", "20270104-000018");
    let confirmation = json!({"orderId": hold, "method": "external"});
    let sold = retrying.post(&dates.friday.path("/issue"), confirmation.clone()).await.is(200);
    dates.exchange(&sold.body).await;
    let again = retrying.post(&dates.friday.path("/issue"), confirmation).await.is(200).body;
    assert_eq!(json!([again["total"], again["tickets"][0]["showId"]]), json!([40, dates.sunday.id]));
    dates.friday.send("GET", &format!("/orders/{hold}"), Value::Null).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn only_staff_with_the_scope_sell_read_an_order_of_their_box_office() {
    let (mut owner, mut clerk) = (Person::at(SHARED_URL).await, Person::at(SHARED_URL).await);
    let membership = owner.employ(&mut clerk, "box_office").await;
    let mut show = Dates::of(&owner.client).await.friday;
    let hold = show.send("POST", "/issue", json!({"quantity": 1, "hold": true})).await.is(201).id();
    let issued = show.send("POST", "/issue", json!({"quantity": 1, "method": "cash"})).await.is(201).id();
    let paths = [&hold, &issued].map(|id| format!("/api/orders/{id}"));
    let mut stranger = Client::new().await;
    for path in &paths {
        clerk.client.get(path).await.is(200);
        rejected(&owner.client.key(&["read", "buy"]).await.get(path).await, 401, "not_owner", None);
        rejected(&stranger.get(path).await, 401, "not_owner", None);
        rejected(&stranger.key(&["sell"]).await.get(path).await, 403, "scope_missing", None);
    }
    clerk.client.send("POST", &format!("/api/sales/orders/{issued}/refund"), None).await.is(403);
    owner.client.delete(&membership).await.is(204);
    clerk.client.get(&paths[1]).await.is(401);

    let mut server = owner.client.key(&["sell"]).await;
    let of_buyer = show.order(&stranger, json!({"quantity": 1})).await.is(201).id();
    rejected(&server.get(&format!("/api/orders/{of_buyer}")).await, 403, "scope_missing", None);
    rejected(&server.get(&format!("/api/orders/{NO_SUCH_ID}")).await, 404, "order_not_found", None);
}

#[tokio::test(start_paused = true)]
async fn the_events_of_refunds_say_when_no_money_has_moved() {
    let mut show = Show::standing(SHARED_URL, 40, 9).await;
    let now = show.organiser.get("/api/organisers/me/events?cursor=now").await.is(200).body;
    for (method, action, status) in [("cash", "refund", 202), ("invoice", "unpaid", 200)] {
        let order = show.send("POST", "/issue", json!({"quantity": 1, "method": method})).await.is(201).id();
        show.send("POST", &format!("/orders/{order}/{action}"), json!({})).await.is(status);
    }
    let text = "order,barcode,price\n17,0012345,40\n";
    show.send("POST", "/issue/file", json!({"text": text})).await.is(200);
    show.send("POST", "/issue/file", json!({"text": text, "undo": true})).await.is(200);

    let path =
        format!("/api/organisers/me/events?eventTypes=refund:updated&cursor={}", now["cursor"].as_str().unwrap());
    let page = show.organiser.get(&path).await.is(200).body;
    let facts = |data: &Value| json!([data["channel"], data["unpaid"], data["undoesImport"]]);
    let refunds: Value = each(&page["events"], "data").into_iter().map(facts).collect();
    assert_eq!(refunds, json!([["box_office", null, null], ["box_office", true, null], ["box_office", null, true]]));
}
