//! Shows for tests, and helpers for lists and rejections.

use std::sync::atomic::{AtomicU32, Ordering};

use serde_json::{Value, json};

use crate::client::{Client, TestResponse};

pub const START: &str = "2099-06-27T02:10:00.000Z";

/// Returns the details of a show whose name no other test uses.
pub fn details() -> Value {
    static COUNT: AtomicU32 = AtomicU32::new(0);
    let name = format!("Concert {}", COUNT.fetch_add(1, Ordering::Relaxed));
    json!({"name": name, "venue": "Town Hall", "timeZone": "America/Los_Angeles", "startsAt": START, "currency": "USD"})
}

/// A show and its organiser.
pub struct Show {
    pub organiser: Client,
    pub id: String,
}

impl Show {
    /// Creates a draft. `members` replace those of [`details`].
    pub async fn draft(organiser: &Client, members: Value) -> Show {
        let (mut organiser, mut body) = (organiser.clone(), details());
        body.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
        let id = organiser.post("/api/shows", body).await.is(201).id();
        Show { organiser, id }
    }

    /// Publishes a show of a new organiser with standing tickets.
    pub async fn standing(url: &str, price: u32, capacity: u32) -> Show {
        let mut show = Show::draft(&Client::signed_up(url).await, json!({})).await;
        show.category(json!({"name": "Standing", "price": price, "capacity": capacity})).await;
        show.publish().await;
        show
    }

    pub fn path(&self, rest: &str) -> String {
        format!("/api/shows/{}{rest}", self.id)
    }

    pub async fn send(&mut self, method: &str, rest: &str, body: Value) -> TestResponse {
        let path = self.path(rest);
        self.organiser.send(method, &path, Some(body).filter(|body| !body.is_null())).await
    }

    pub async fn category(&mut self, body: Value) -> String {
        self.send("POST", "/categories", body).await.is(201).id()
    }

    pub async fn publish(&mut self) {
        self.send("POST", "/publish", Value::Null).await.is(200);
    }

    /// Returns the numbers of free, locked and sold tickets.
    pub async fn stock(&mut self) -> [u64; 3] {
        let show = self.send("GET", "", Value::Null).await.is(200).body;
        ["free", "locked", "sold"].map(|class| show[class].as_u64().unwrap())
    }

    pub async fn order(&self, buyer: &Client, party: Value) -> TestResponse {
        buyer.clone().post(&self.path("/orders"), party).await
    }
}

/// Returns a segment whose seats are numbered from 1.
pub fn segment(category: &str, section: &str, row: &str, seats: u32) -> Value {
    let seats: Vec<String> = (1..=seats).map(|seat| seat.to_string()).collect();
    json!({"categoryId": category, "section": section, "row": row, "seats": seats})
}

/// Returns one member of each element of an array.
pub fn each<'a>(rows: &'a Value, member: &str) -> Vec<&'a Value> {
    rows.as_array().unwrap().iter().map(|row| &row[member]).collect()
}

/// Returns the rows of all pages of a list. `path` has a query.
pub async fn all_pages(client: &Client, path: &str) -> Value {
    let (mut client, mut rows, mut next) = (client.clone(), Vec::new(), path.to_string());
    loop {
        let page = client.get(&next).await.is(200);
        rows.extend(page.body.as_array().unwrap().iter().cloned());
        match page.header("x-next-cursor") {
            "" => return Value::Array(rows),
            cursor => next = format!("{path}&cursor={cursor}"),
        }
    }
}

/// Asserts the status, the code and the field of a rejection.
#[track_caller]
pub fn rejected(response: &TestResponse, status: u16, code: &str, field: Option<&str>) {
    let found = (response.status, response.code(), response.body["errors"][0]["field"].as_str());
    assert_eq!(found, (status, code, field), "{response:?}");
}
