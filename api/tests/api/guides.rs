//! The guides of the API's manual: each request is sent as it is written there, and gets the response that is shown.
//!
//! A shown response may leave out members. Its ids, its deadlines and its values with `…` are examples: each stands for
//! the real value in its place, there and in all later requests and responses.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use holdfast_ledger::entities::ShopSetting::{CorsOrigins, PublishableKey};
use holdfast_ledger::version::Versions;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_testkit::client::{Client, TestResponse};
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::{self, World, carry_payments, with_flags};
use holdfast_testkit::{clock, network, node, read_until};
use serde_json::{Value, json};

const SITE: &str = "https://theatre.example";
/// The request headers that the guides may use.
const HEADERS: [&str; 3] = ["authorization", "content-language", "idempotency-key"];

/// The real value of each example.
#[derive(Clone, Default)]
struct Examples(BTreeMap<String, String>);

impl Examples {
    fn set(&mut self, example: &str, real: &Value) {
        self.0.insert(example.into(), text(real));
    }

    fn fill(&self, written: &str) -> String {
        // Two steps keep a real id from being taken for another example.
        let numbered = || self.0.iter().enumerate().map(|(at, pair)| (format!("\0{at}\0"), pair));
        let marked = numbered().fold(written.to_string(), |all, (mark, (example, _))| all.replace(example, &mark));
        numbered().fold(marked, |all, (mark, (_, real))| all.replace(&mark, real))
    }

    /// Returns whether the member `name` is as it is shown, and notes the real values of new examples.
    fn fits(&mut self, name: &str, shown: &Value, real: &Value) -> bool {
        match (shown, real) {
            (Value::Object(shown), Value::Object(real)) => {
                shown.iter().all(|(name, shown)| real.get(name).is_some_and(|real| self.fits(name, shown, real)))
            }
            (Value::Array(shown), Value::Array(real)) => {
                shown.len() == real.len() && shown.iter().zip(real).all(|(shown, real)| self.fits(name, shown, real))
            }
            (Value::String(_), Value::String(_)) | (Value::Number(_), Value::Number(_)) => {
                let (shown, real) = (text(shown), text(real));
                let is_example = match shown.split_once('…') {
                    Some((start, _)) => real.starts_with(start),
                    None => {
                        ["id", "orderId", "showId", "expiresAt", "issuedAtMs"].contains(&name)
                            && shown.len() == real.len()
                    }
                };
                if is_example { *self.0.entry(shown).or_insert_with(|| real.clone()) == real } else { shown == real }
            }
            _ => shown == real,
        }
    }
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), String::from)
}

/// Splits a request or a response into its head and its body.
fn parts(message: &str) -> (&str, Option<Value>) {
    match message.trim().split_once("\n\n") {
        Some((head, body)) => (head, Some(body.parse().unwrap_or_else(|error| panic!("{error}: {body}")))),
        None => (message.trim(), None),
    }
}

struct Guide {
    client: Client,
    /// The blocks that have not run yet. Each has a request and its response.
    blocks: VecDeque<String>,
    examples: Examples,
}

impl Guide {
    fn open(name: &str, client: Client) -> Guide {
        let page = std::fs::read_to_string(format!("{}/../docs/api/{name}", env!("CARGO_MANIFEST_DIR")));
        let page = page.expect("the guide");
        let blocks = page.split("```").skip(1).step_by(2);
        let blocks = blocks.map(|block| block.strip_prefix("http\n").expect("each block is a request").to_string());
        Guide { client, blocks: blocks.collect(), examples: Examples::default() }
    }

    /// Runs the blocks before the first one that contains `words`.
    async fn run_up_to(&mut self, words: &str) {
        for _ in 0..self.blocks.iter().position(|block| block.contains(words)).expect(words) {
            self.run_next().await;
        }
    }

    async fn finish(mut self) {
        assert!(!self.blocks.is_empty(), "the guide has requests");
        while !self.blocks.is_empty() {
            self.run_next().await;
        }
    }

    /// Runs one block. A `GET` is repeated until its response fits, because the guides poll.
    async fn run_next(&mut self) {
        let block = self.blocks.pop_front().expect("a block");
        let (request, response) = block.split_once("\n\nHTTP/1.1 ").expect("a response");
        let (status, shown) = parts(response);
        let learn = |real: &TestResponse| {
            let mut examples = self.examples.clone();
            let fits = shown.as_ref().is_none_or(|shown| examples.fits("", shown, &real.body));
            (fits && status.starts_with(&real.status.to_string())).then_some(examples)
        };
        let is_final = |real: &TestResponse| !request.starts_with("GET") || learn(real).is_some();
        let real = read_until(&block, async || self.send(request).await, is_final).await;
        self.examples =
            learn(&real).unwrap_or_else(|| panic!("{block}\nThe response is {} {}", real.status, real.text));
    }

    async fn send(&self, request: &str) -> TestResponse {
        let request = self.examples.fill(request);
        let (head, body) = parts(&request);
        let mut lines = head.lines();
        let (method, path) = lines.next().and_then(|line| line.split_once(' ')).expect("a method and a path");
        let mut client = self.client.clone();
        for (name, value) in lines.map(|line| line.split_once(": ").expect("a header")) {
            client =
                client.with(HEADERS.into_iter().find(|known| known.eq_ignore_ascii_case(name)).expect(name), value);
        }
        client.send(method, path, body).await
    }
}

/// Starts the shop that the guides describe, and returns its URL.
async fn shop() -> String {
    let node = node::start(node::options(Versions::SHIPPED.max)).await;
    let app = world::app(&node, with_flags([(CorsOrigins, SITE), (PublishableKey, "pk_test_theatre")]));
    tokio::spawn(carry_payments(app.clone(), Arc::new(Sandbox::at("https://tickets.example"))));
    tokio::spawn(app.clone().run_rooms());
    network::serve(app)
}

#[tokio::test(start_paused = true)]
async fn the_guide_to_a_storefront_runs_as_written() {
    let url = shop().await;
    let details =
        json!({"name": "Hamlet", "timeZone": "Europe/London", "startsAt": "2031-04-10T19:30", "currency": "GBP"});
    let mut show = Show::draft(&Client::signed_up(&url).await, details).await;
    let early = json!({"name": "Early bird", "price": 10, "limit": 50});
    show.category(json!({"name": "Standing", "price": 18, "capacity": 200, "prices": [early]})).await;
    show.publish().await;
    show.send("PUT", "/room", json!({"mode": "anonymous"})).await.is(200);
    let discount = json!({"name": "Friends", "percent": 20, "codes": ["FRIENDS"]});
    show.organiser.post("/api/organisers/me/discounts", discount).await.is(201);
    Guide::open("STOREFRONT.md", Client::anonymous(&url).with("origin", SITE)).finish().await;
}

#[tokio::test(start_paused = true)]
async fn the_guide_to_an_inventory_runs_as_written() {
    const BROWSERS_ORDER: &str = "000000000000001b00000000";
    let world = World::fresh().await;
    let url = world.url.clone();
    let Person { client: mut organiser, id, .. } = Person::at(&url).await;
    let token = |client: &Client| json!(client.cookie.as_ref().and_then(|it| it.split_once('=')).expect("a session").1);
    let key = organiser.post("/api/users/me/keys", json!({"name": "Server", "scopes": ["sell"]})).await.is(201);
    let mut guide = Guide::open("INVENTORY.md", Client::anonymous(&url));
    guide.examples.set("…sell", &key.body["token"]);
    guide.examples.set("000000000000000200000000", &json!(id));
    guide.examples.set("…organiser", &token(&organiser));
    guide.examples.set("…operator", &token(&Person::operator(&world).await.client));
    guide.run_up_to("cart-1043-confirm").await;
    clock::advance(clock::LOCK).await;
    guide.run_up_to(BROWSERS_ORDER).await;

    let show = guide.examples.fill("/api/shows/000000000000000500000000");
    organiser.put(&format!("{show}/room"), json!({"mode": "anonymous"})).await.is(200);
    let session = Client::anonymous(&url).post("/api/users/guest", json!({"withToken": true})).await.is(201).body;
    let mut guest = Client::anonymous(&url).with("authorization", format!("Bearer {}", text(&session["token"])));
    let joined = guest.send("POST", &format!("{show}/room/tokens"), None).await.is(201).body;
    let enter = async || guest.post(&format!("{show}/room/passes"), json!({"token": joined["token"]})).await;
    read_until("the guest has a pass", enter, |response| response.status == 201).await;
    let order = guest.post(&format!("{show}/orders"), json!({"quantity": 2})).await.is(201).body;
    guide.examples.set("eyJ…Qx4", &session["token"]);
    guide.examples.set(BROWSERS_ORDER, &order["id"]);
    guide.finish().await;
}
