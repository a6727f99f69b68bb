//! The requests of the greedy address: the costliest ones that are known, and every operation of the node's own
//! description. They are dealt out to lanes, each with one connection, so that a request that waits stops no others.

use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;
use hyper::Method;
use hyper::header::HeaderValue;
use serde_json::{Value, json};

use super::visitor::Visitor;
use crate::Outcome;

/// A PNG of 3 kB and 25 megapixels.
const PICTURE: &[u8] = include_bytes!("blank.png");
const PASSWORD: &str = "bench-password";
/// The shows that a search has to read, and the orders of ten free tickets in the large PDF.
const OTHER_SHOWS: usize = 100;
const FREE_ORDERS: usize = 20;
/// The orders of 100 tickets in the accountant's file at the start.
const ISSUED_ORDERS: usize = 20;
/// The lanes of the described operations.
const DESCRIBED_LANES: usize = 6;
/// Operations that would end the session that the others need.
const SIGNING_OUT: [&str; 2] = ["/api/users/signout", "/api/users/me/sessions"];

#[derive(Clone)]
pub struct Call {
    pub method: Method,
    pub path: String,
    pub session: Option<HeaderValue>,
    pub body: Bytes,
}

/// The paths and ids that the requests name.
struct Things {
    on_sale: String,
    free_show: String,
    draft: String,
    order: String,
    ticket: String,
}

/// Fills the shop. Returns the path of the show that is on sale, and the lanes.
pub async fn prepare(node: SocketAddr) -> Outcome<(String, Vec<Arc<[Call]>>)> {
    let (mut organiser, mut greedy) = (account(node, "organiser").await?, account(node, "greedy").await?);
    let on_sale = published(&mut organiser, "Final", 40, 900_000).await?;
    let free_show = published(&mut organiser, "Fair", 0, 10_000).await?;
    for number in 0..OTHER_SHOWS {
        published(&mut organiser, &format!("Evening concert number {number}"), 40, 100).await?;
    }
    let mut order = Value::Null;
    for _ in 0..FREE_ORDERS {
        order = greedy.json(Method::POST, &format!("{free_show}/orders"), json!({"quantity": 10})).await?;
    }
    let draft = draft(&mut greedy, "Draft", json!({"name": "All", "price": 5})).await?;
    let things = Things { on_sale, free_show, draft, order: id(&order), ticket: id(&order["tickets"][0]) };
    let mut lanes: Vec<Arc<[Call]>> = costly(&greedy, &things).into_iter().map(|call| Arc::from([call])).collect();
    lanes.extend(organising(node).await?.into_iter().map(|call| Arc::from([call])));
    let document = greedy.json(Method::GET, "/api/openapi.json", Value::Null).await?;
    let described = described(&greedy, &things, &document)?;
    lanes.extend(described.chunks(described.len().div_ceil(DESCRIBED_LANES)).map(Arc::<[Call]>::from));
    Ok((things.on_sale, lanes))
}

fn id(entity: &Value) -> String {
    entity["id"].as_str().unwrap_or_default().to_string()
}

async fn account(node: SocketAddr, name: &str) -> Outcome<Visitor> {
    let mut visitor = Visitor::open(node).await?;
    let body = json!({"email": format!("{name}@bench.example"), "password": PASSWORD});
    visitor.json(Method::POST, "/api/users/signup", body).await?;
    Ok(visitor)
}

async fn draft(organiser: &mut Visitor, name: &str, category: Value) -> Outcome<String> {
    let details = json!({
        "name": name, "venue": "Hall", "timeZone": "UTC", "startsAt": "2099-06-01T19:00:00Z", "currency": "USD",
        "ticketsPerBuyerMax": 1_000,
    });
    let path = format!("/api/shows/{}", id(&organiser.json(Method::POST, "/api/shows", details).await?));
    organiser.json(Method::POST, &format!("{path}/categories"), category).await?;
    Ok(path)
}

async fn published(organiser: &mut Visitor, name: &str, price: u32, capacity: u32) -> Outcome<String> {
    let path = draft(organiser, name, json!({"name": "All", "price": price, "capacity": capacity})).await?;
    organiser.json(Method::POST, &format!("{path}/publish"), Value::Null).await?;
    Ok(path)
}

fn costly(greedy: &Visitor, Things { on_sale, free_show, draft, order, .. }: &Things) -> Vec<Call> {
    let get = |path: String| greedy.call(Method::GET, &path, &Value::Null);
    let post = |path: String, body: Value| greedy.call(Method::POST, &path, &body);
    let words: Vec<String> = ('s'..='z').map(|letter| letter.to_string().repeat(36)).collect();
    let (search, wallet) = (words.join("+"), free_show.replace("/api/shows", "/my/tickets"));
    let tickets = vec![json!({"title": "One of a thousand tickets in bulk", "price": 5}); 1_000];
    vec![
        get(format!("/api/shows?q={search}")),
        get(format!("/?q={search}")),
        get("/?q=concert".into()),
        get("/api/tickets".into()),
        get("/api/openapi.json".into()),
        get(on_sale.replace("/api", "")),
        get(format!("{wallet}/tickets.pdf")),
        get(format!("/my/tickets/{order}/tickets.pdf")),
        get(wallet),
        Call {
            body: Bytes::from_static(PICTURE),
            ..greedy.call(Method::PUT, &format!("{draft}/picture"), &Value::Null)
        },
        post(format!("{draft}/plan?check=true"), json!({"text": "rows,seats,category\n1-100,1-100,All\n"})),
        post("/api/tickets/bulk".into(), tickets.into()),
        post(format!("{on_sale}/orders"), json!({"quantity": 1})),
        post("/api/users/me/keys".into(), json!({"name": "Key", "scopes": ["read"], "password": PASSWORD})),
        post("/api/users/guest".into(), Value::Null),
    ]
}

/// Returns the costly requests of a box office. They come from a second account, which has its own limit on writes.
async fn organising(node: SocketAddr) -> Outcome<Vec<Call>> {
    let mut seller = account(node, "seller").await?;
    let profile = json!({"name": "Seller", "legalName": "Seller Ltd", "address": "1 High Street"});
    seller.json(Method::PUT, "/api/organisers/me", profile).await?;
    let show = published(&mut seller, "Gala", 5, 500_000).await?;
    let (issue, hundred) = (format!("{show}/issue"), json!({"quantity": 100, "method": "cash", "name": "Ada"}));
    let mut order = Value::Null;
    for _ in 0..ISSUED_ORDERS {
        order = seller.json(Method::POST, &issue, hundred.clone()).await?;
    }
    let get = |path: String| seller.call(Method::GET, &path, &Value::Null);
    let venue_picture = seller.call(Method::PUT, &format!("{show}/map/picture"), &Value::Null);
    let invitation = json!({"email": "staff@bench.example", "role": "manager"});
    Ok(vec![
        seller.call(Method::POST, &issue, &hundred),
        seller.call(Method::POST, "/api/organisers/me/staff", &invitation),
        Call { body: Bytes::from_static(PICTURE), ..venue_picture },
        get(format!("{show}/orders")),
        get(format!("/orders/{}/receipts.pdf", id(&order))),
        get("/sell/accounts.csv".into()),
    ])
}

/// Returns a request without a body for each operation, apart from streams, which never end.
fn described(greedy: &Visitor, things: &Things, document: &Value) -> Outcome<Vec<Call>> {
    let mut calls = Vec::new();
    for (template, item) in document["paths"].as_object().ok_or("the document has no paths")? {
        for (method, operation) in item.as_object().into_iter().flatten() {
            let is_stream = operation["responses"]["200"]["content"].get("text/event-stream").is_some();
            if is_stream || SIGNING_OUT.contains(&template.as_str()) {
                continue;
            }
            let path = template
                .replace("/api/shows/{id}", &things.on_sale)
                .replace("tickets/{id}", &format!("tickets/{}", things.ticket));
            let parts = path.split('/').map(|part| if part.starts_with('{') { things.order.as_str() } else { part });
            let path = parts.collect::<Vec<_>>().join("/");
            calls.push(greedy.call(method.to_uppercase().parse()?, &path, &Value::Null));
        }
    }
    Ok(calls)
}
