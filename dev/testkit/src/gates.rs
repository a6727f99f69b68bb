//! Gates for tests, and buyers with tickets for them.

use holdfast_events::wire::time::rfc3339;
use serde_json::{Value, json};

use crate::client::{Client, PASSWORD, new_email};
use crate::clock;
use crate::network::SHARED_URL;
use crate::shows::Show;

/// Returns a start an hour from now, which is today for the door at any time of day.
pub fn tonight() -> String {
    let now = std::time::Duration::from_millis(clock::now_ms());
    rfc3339(now.as_millis() as u64 + 3_600_000).as_str().into()
}

/// Publishes a show with standing tickets at this price.
pub async fn show_at(organiser: &Client, starts_at: &str, price: u32) -> Show {
    let mut show = Show::draft(organiser, json!({"startsAt": starts_at, "ticketsPerBuyerMax": 5_000})).await;
    show.category(json!({"name": "Standing", "price": price, "capacity": 5_000})).await;
    show.publish().await;
    show
}

/// Publishes a free festival that starts in an hour, and has room for three on each of its three days. Returns it with
/// its categories: a pass, the first day, the second day, and a workshop.
pub async fn festival(organiser: &Client) -> (Show, [String; 4]) {
    // A day begins at 05:00, so the venue is where it is about noon.
    let zone = format!("Etc/GMT{:+}", (clock::now_ms() / 3_600_000 % 24) as i64 - 12);
    let end = rfc3339(clock::now_ms() + 50 * 3_600_000);
    let members = json!({"startsAt": tonight(), "endsAt": end, "timeZone": zone, "capacity": 3});
    let (mut show, mut ids) = (Show::draft(organiser, members).await, Vec::new());
    for (name, days) in [("Pass", Value::Null), ("First", json!([1])), ("Second", json!([2])), ("Workshop", json!([]))]
    {
        ids.push(show.category(json!({"name": name, "price": 0, "capacity": 10, "days": days})).await);
    }
    show.publish().await;
    (show, ids.try_into().unwrap())
}

/// Publishes a free museum that opened an hour ago. Returns it with three slots: one that is over, one that begins in
/// five minutes, and one that begins in an hour.
pub async fn museum(organiser: &Client) -> (Show, [String; 3]) {
    let start = rfc3339(clock::now_ms() - 3_600_000);
    let (mut show, mut ids) = (Show::draft(organiser, json!({"startsAt": start, "timeZone": "UTC"})).await, Vec::new());
    for (name, after) in [("Over", 0), ("Soon", 65), ("Later", 120)] {
        let entry = json!({"after": after, "minutes": 30});
        ids.push(show.category(json!({"name": name, "price": 0, "capacity": 10, "entry": entry})).await);
    }
    show.publish().await;
    (show, ids.try_into().unwrap())
}

/// Gets one free ticket of each of these categories, and returns them with their codes.
pub async fn one_of_each(show: &Show, buyer: &Client, categories: &[&str]) -> Vec<Value> {
    let parties: Vec<Value> = categories.iter().map(|id| json!({"categoryId": id, "quantity": 1})).collect();
    tickets_of(buyer, &show.order(buyer, json!({ "parties": parties })).await.is(201).id()).await
}

/// Signs up a buyer whose address begins with `name`.
pub async fn person(name: &str) -> Client {
    let mut client = Client::anonymous(SHARED_URL);
    let email = format!("{name}.{}", new_email());
    client.post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201);
    client
}

/// Buys tickets, and returns them with their codes.
pub async fn buy(show: &Show, buyer: &Client, quantity: u32) -> Vec<Value> {
    let order = show.order(buyer, json!({ "quantity": quantity })).await.is(201);
    if order.body["status"] != "complete" {
        buyer.clone().pay(&order.id(), "tok_visa").await.is(201);
    }
    tickets_of(buyer, &order.id()).await
}

pub async fn tickets_of(buyer: &Client, order: &str) -> Vec<Value> {
    buyer.clone().get(&format!("/api/orders/{order}/tickets")).await.is(200).body.as_array().unwrap().clone()
}

/// Staff at a gate, who have no account.
pub struct Gate {
    pub id: String,
    pub token: String,
    /// The path of the show's routes.
    pub show: String,
    pub client: Client,
}

impl Gate {
    pub async fn of(seller: &Client, show: &str, name: &str) -> Gate {
        Gate::new(seller, show, json!({ "name": name })).await
    }

    pub async fn new(seller: &Client, show: &str, body: Value) -> Gate {
        let show = format!("/api/shows/{show}");
        let created = seller.clone().post(&format!("{show}/gates"), body).await.is(201);
        let token = created.body["token"].as_str().unwrap().to_string();
        let client = Client::anonymous(SHARED_URL).with("gate-token", &token);
        Gate { id: created.id(), token, show, client }
    }

    /// Returns the path of the gate's page.
    pub fn page(&self) -> String {
        format!("{}/{}", self.show.replace("/api/shows", "/gates"), self.token)
    }

    pub async fn get(&self, route: &str) -> super::client::TestResponse {
        self.client.clone().get(&format!("{}/{route}", self.show)).await
    }

    pub async fn post(&self, route: &str, body: Value) -> super::client::TestResponse {
        self.client.clone().post(&format!("{}/{route}", self.show), body).await
    }

    pub async fn scan(&self, ticket: &Value, id: &str) -> Value {
        self.post("scans", json!({"code": ticket["code"], "scanId": id})).await.is(200).body
    }

    /// Scans, and returns `in` or the reason.
    pub async fn verdict(&self, ticket: &Value, id: &str) -> String {
        let result = self.scan(ticket, id).await;
        assert_eq!(result["admitted"], result["reason"].is_null(), "{result}");
        result["reason"].as_str().unwrap_or("in").into()
    }

    /// Returns how many are in, and how many tickets are sold.
    pub async fn count(&self) -> [u64; 2] {
        let door = self.get("door").await.is(200).body;
        ["admitted", "expected"].map(|count| door[count].as_u64().unwrap())
    }
}
