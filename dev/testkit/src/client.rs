//! A test client: sends JSON, keeps its cookie, and reads the response.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Roles;
use reqwest::header::{HeaderMap, HeaderName, HeaderValue};
use serde_json::{Value, json};

use crate::described;
use crate::network::SHARED_URL;
use crate::world::World;
use crate::{network, read_until};

/// Some id that nothing has.
pub const NO_SUCH_ID: &str = "fffe00000000000000000000";
pub const PASSWORD: &str = "long passw0rd";

/// Returns a client of the shared node without a session.
pub fn nobody() -> Client {
    Client::anonymous(SHARED_URL)
}

/// A fully read response.
#[derive(Debug)]
pub struct TestResponse {
    pub status: u16,
    pub headers: HeaderMap,
    /// `null` if there is no JSON.
    pub body: Value,
    pub text: String,
}

impl TestResponse {
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", |value| value.to_str().unwrap())
    }

    pub fn id(&self) -> String {
        self.body["id"].as_str().unwrap_or_else(|| panic!("no id: {self:?}")).to_string()
    }

    /// Returns the log index of the state that the response shows.
    pub fn log_index(&self) -> u64 {
        self.header("log-index").parse().unwrap_or_else(|_| panic!("no log index: {self:?}"))
    }

    /// Returns the first error's code.
    pub fn code(&self) -> &str {
        self.body["errors"][0]["code"].as_str().unwrap_or("")
    }

    /// Asserts the status, and shows the whole response if it differs.
    #[track_caller]
    pub fn is(self, status: u16) -> TestResponse {
        assert_eq!(self.status, status, "{self:?}");
        self
    }

    /// Asserts a failure: status, first message and field.
    #[track_caller]
    pub fn fails(self, status: u16, message: &str, field: Option<&str>) -> TestResponse {
        let error = &self.body["errors"][0];
        assert_eq!((self.status, error["message"].as_str()), (status, Some(message)), "{self:?}");
        assert_eq!(error["field"].as_str(), field, "{self:?}");
        self
    }
}

#[derive(Clone)]
pub struct Client {
    pub url: String,
    /// The value of the header `Cookie`.
    pub cookie: Option<String>,
    extra: Vec<(&'static str, String)>,
}

impl Client {
    pub fn anonymous(url: &str) -> Client {
        Client { url: url.into(), cookie: None, extra: Vec::new() }
    }

    /// Creates a user, and returns their signed-in client.
    pub async fn signed_up(url: &str) -> Client {
        let mut client = Client::anonymous(url);
        client.post("/api/users/signup", json!({"email": new_email(), "password": PASSWORD})).await.is(201);
        client
    }

    /// Creates a user at the shared server.
    pub async fn new() -> Client {
        Client::signed_up(SHARED_URL).await
    }

    /// Creates a user with these roles at the shared server.
    pub async fn with_roles(roles: Roles) -> Client {
        let (mut client, email) = (Client::anonymous(SHARED_URL), new_email());
        let credentials = json!({"email": email, "password": PASSWORD});
        let user = client.post("/api/users/signup", credentials.clone()).await.is(201).id().parse().unwrap();
        World::shared().await.as_system(Command::SetRoles { user, roles }).await;
        client.post("/api/users/signin", credentials).await.is(200);
        client
    }

    /// Creates an operator with all rights.
    pub async fn operator() -> Client {
        Client::with_roles(Roles { seller: true, operator_read: true, operator_admin: true }).await
    }

    /// Returns a client with a new API key of this one's user, in place of their session.
    pub async fn key(&mut self, scopes: &[&str]) -> Client {
        let key = self.post("/api/users/me/keys", json!({"name": "Program", "scopes": scopes})).await.is(201).body;
        Client {
            cookie: None,
            ..self.with("authorization", format!("Bearer {}", key["token"].as_str().expect("a token")))
        }
    }

    /// Returns the signed-in user's id.
    pub async fn user_id(&mut self) -> String {
        self.get("/api/users/currentuser").await.body["currentUser"]["id"].as_str().expect("signed in").to_string()
    }

    /// Returns a copy of the client that sends one more header.
    pub fn with(&self, name: &'static str, value: impl Into<String>) -> Client {
        let mut client = self.clone();
        client.extra.push((name, value.into()));
        client
    }

    /// Returns a client of the same user for another server.
    pub fn at(&self, url: &str) -> Client {
        Client { url: url.into(), ..self.clone() }
    }

    pub async fn get(&mut self, path: &str) -> TestResponse {
        self.send("GET", path, None).await
    }

    pub async fn post(&mut self, path: &str, body: Value) -> TestResponse {
        self.send("POST", path, Some(body)).await
    }

    pub async fn put(&mut self, path: &str, body: Value) -> TestResponse {
        self.send("PUT", path, Some(body)).await
    }

    pub async fn delete(&mut self, path: &str) -> TestResponse {
        self.send("DELETE", path, None).await
    }

    pub async fn send(&mut self, method: &str, path: &str, body: Option<Value>) -> TestResponse {
        let body = body.map(|body| ("application/json", body.to_string().into_bytes()));
        self.send_raw(method, path, body).await
    }

    fn request(&self, method: &str, path: &str) -> reqwest::RequestBuilder {
        let verb = reqwest::Method::from_bytes(method.as_bytes()).unwrap();
        let mut request = network::HTTP.request(verb, format!("{}{path}", self.url));
        if let Some(cookie) = &self.cookie {
            request = request.header("cookie", cookie.as_bytes());
        }
        for (name, value) in &self.extra {
            let value = HeaderValue::from_bytes(value.as_bytes()).unwrap();
            request = request.header(HeaderName::from_static(name), value);
        }
        request
    }

    pub async fn send_raw(&mut self, method: &str, path: &str, body: Option<(&str, Vec<u8>)>) -> TestResponse {
        let mut request = self.request(method, path);
        if let Some((content_type, body)) = body {
            request = request.header("content-type", content_type).body(body);
        }
        let response = network::send(request).await;
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        let text = response.text().await.expect("the answer is whole");
        if let Some(set) = headers.get("set-cookie") {
            self.cookie = Some(set.to_str().unwrap().split(';').next().unwrap().to_string());
        }
        let body = serde_json::from_str(&text).unwrap_or(Value::Null);
        let reply = TestResponse { status, headers, body, text };
        described::check(method, path, &reply);
        reply
    }

    /// Returns the status without reading the response, which may be an endless stream. The cookie does not change.
    pub async fn status_of(&self, method: &str, path: &str, body: Option<Value>) -> u16 {
        let mut request = self.request(method, path);
        if let Some(body) = body {
            request = request.json(&body);
        }
        network::send(request).await.status().as_u16()
    }

    /// Creates a ticket of this seller, and returns its id.
    pub async fn ticket(&mut self, price: &str) -> String {
        self.post("/api/tickets", json!({"title": "concert", "price": price})).await.is(201).id()
    }

    /// Places an order for one ticket, and returns its id.
    pub async fn order(&mut self, ticket: &str) -> String {
        self.post("/api/orders", json!({"ticketId": ticket})).await.is(201).id()
    }

    pub async fn pay(&mut self, order: &str, token: &str) -> TestResponse {
        self.post("/api/payments", json!({"token": token, "orderId": order})).await
    }

    /// Opens a stream of server-sent events, after `last_event_id` if there is one.
    pub async fn follow(&self, path: &str, last_event_id: Option<&str>) -> Events {
        let mut request = self.request("GET", path).header("accept", "text/event-stream");
        if let Some(id) = last_event_id {
            request = request.header("last-event-id", id);
        }
        let response = network::send(request).await;
        assert_eq!(response.status(), 200, "{path}");
        assert_eq!(response.headers()["content-type"], "text/event-stream");
        assert_eq!(response.headers()["cache-control"], "no-store, no-transform", "else proxies compress and delay it");
        Events { response, text: String::new() }
    }

    /// Polls `GET path` until the response is as wanted.
    pub async fn until(&mut self, path: &str, wanted: impl Fn(&TestResponse) -> bool) -> TestResponse {
        read_until(&format!("{path} is as wanted"), async || self.get(path).await, wanted).await
    }
}

/// One server-sent event.
#[derive(Debug)]
pub struct Event {
    pub id: Option<String>,
    pub name: String,
    pub data: Value,
}

/// A stream of server-sent events.
pub struct Events {
    response: reqwest::Response,
    text: String,
}

impl Events {
    /// Returns the next event, or `None` at the end of the stream. Comments are skipped.
    pub async fn next(&mut self) -> Option<Event> {
        loop {
            while let Some((block, rest)) = self.text.split_once("\n\n") {
                let (block, rest) = (block.to_string(), rest.to_string());
                self.text = rest;
                let field = |name: &str| block.lines().find_map(|line| line.strip_prefix(name)).map(str::to_string);
                if let Some(data) = field("data: ") {
                    let data = serde_json::from_str(&data).expect("data is JSON");
                    return Some(Event { id: field("id: "), name: field("event: ").expect("a name"), data });
                }
            }
            let chunk = tokio::time::timeout(Duration::from_secs(30), self.response.chunk()).await;
            let chunk = chunk.expect("something comes in time").expect("the stream is whole")?;
            self.text.push_str(std::str::from_utf8(&chunk).expect("events are text"));
        }
    }

    /// Returns the next event for which `wanted` returns true.
    pub async fn until(&mut self, wanted: impl Fn(&Event) -> bool) -> Event {
        loop {
            let event = self.next().await.expect("the stream goes on until then");
            if wanted(&event) {
                return event;
            }
        }
    }
}

/// Returns an address that no other test uses.
pub fn new_email() -> String {
    static COUNT: AtomicU64 = AtomicU64::new(0);
    format!("user{}@test.com", COUNT.fetch_add(1, Ordering::Relaxed))
}

/// Creates a ticket at 20 dollars and a buyer.
pub async fn a_ticket_and_a_buyer(url: &str) -> (String, Client) {
    let ticket = Client::signed_up(url).await.ticket("20.00").await;
    (ticket, Client::signed_up(url).await)
}
