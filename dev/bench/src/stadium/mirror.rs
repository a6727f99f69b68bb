//! The server's copies of its orders, which webhooks or the cursor keep.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use axum::Router;
use bytes::Bytes;
use hyper::server::conn::http1;
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use serde_json::{Value, json};
use tokio::net::TcpListener;

use super::server::Server;
use crate::Outcome;

pub const EVENT_TYPES: [&str; 4] = ["order:created", "order:updated", "order:cancelled", "order:completed"];
pub const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// What an order's events and the list of orders both have.
#[derive(PartialEq)]
struct Order {
    version: Option<u64>,
    status: Value,
    external_id: Value,
    /// The id, show and price of each line.
    lines: Vec<Value>,
}

#[derive(Clone, Default)]
pub struct Mirror(Arc<Mutex<BTreeMap<String, Order>>>);

impl Mirror {
    /// Reads the sold orders of a show from the ledger.
    pub async fn load(server: &mut Server, show: &str) -> Outcome<Mirror> {
        let mirror = Mirror::default();
        let mut path = format!("{show}/orders?limit=100");
        loop {
            let (page, next) = server.get(&path).await?;
            page.as_array().into_iter().flatten().for_each(|order| mirror.put(order));
            let Some(cursor) = next else { return Ok(mirror) };
            path = format!("{show}/orders?limit=100&cursor={cursor}");
        }
    }

    /// Receives webhooks. Returns only errors.
    pub async fn receive(self, listener: TcpListener) -> Outcome<()> {
        let receive = move |body: Bytes| async move {
            self.put(&serde_json::from_slice::<Value>(&body).unwrap_or_default()["data"]);
        };
        let router: Router = Router::new().fallback(receive);
        loop {
            let (stream, _) = listener.accept().await?;
            let service = TowerToHyperService::new(router.clone());
            tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service));
        }
    }

    /// Follows the cursor from the oldest event on. Returns only errors.
    pub async fn follow(self, mut server: Server) -> Outcome<()> {
        let feed = format!("/api/organisers/me/events?eventTypes={}", EVENT_TYPES.join(","));
        let mut path = feed.clone();
        loop {
            let (page, _) = server.get(&path).await?;
            page["events"].as_array().into_iter().flatten().for_each(|event| self.put(&event["data"]));
            path = format!("{feed}&cursor={}", page["cursor"].as_str().unwrap_or_default());
            if page["hasMore"] == false {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        }
    }

    /// Returns whether its orders that are not cancelled are exactly those of the ledger.
    pub fn equals(&self, ledger: &Mirror) -> bool {
        self.orders().iter().filter(|(_, order)| order.status != "cancelled").eq(ledger.orders().iter())
    }

    /// Returns the number of different seats in its orders.
    pub fn seats(&self) -> usize {
        let orders = self.orders();
        orders.values().flat_map(|order| &order.lines).map(|line| line[0].as_str()).collect::<BTreeSet<_>>().len()
    }

    /// Keeps an order, unless a later version is known.
    fn put(&self, order: &Value) {
        let id = order["id"].as_str().unwrap_or_default();
        let version = order["version"].as_u64();
        let mut orders = self.orders();
        if orders.get(id).is_none_or(|known| known.version < version) {
            let lines = order["tickets"].as_array().into_iter().flatten();
            let lines = lines.map(|line| json!([line["id"], line["showId"], line["price"]])).collect();
            let (status, external_id) = (order["status"].clone(), order["externalId"].clone());
            orders.insert(id.into(), Order { version, status, external_id, lines });
        }
    }

    fn orders(&self) -> MutexGuard<'_, BTreeMap<String, Order>> {
        self.0.lock().expect("nothing panics while it holds the orders")
    }
}
