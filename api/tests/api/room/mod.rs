//! Waiting rooms. Each test has a node of its own, because all rooms of a cluster share one pace.

mod pace;
mod pages;
mod passes;
mod waiting;

use serde_json::{Value, json};

use crate::client::{Client, TestResponse};
use crate::server::World;
use crate::shows::Show;

/// A published show with a room, whose sale has not started.
struct Sale {
    world: World,
    show: Show,
    /// A client without a session.
    visitor: Client,
}

impl Sale {
    async fn scheduled(mode: &str, capacity: u32) -> Sale {
        let world = World::fresh();
        let organiser = Client::signed_up(&world.url).await;
        let mut show = Show::draft(&organiser, json!({"saleStartsAt": "2098-01-01T10:00:00Z"})).await;
        show.category(json!({"name": "Standing", "price": 20, "capacity": capacity})).await;
        show.publish().await;
        show.send("PUT", "/room", json!({ "mode": mode })).await.is(200);
        Sale { visitor: Client::anonymous(&world.url), world, show }
    }

    /// Starts the sale, and waits until the status says so.
    async fn open(&mut self) {
        self.show.send("PATCH", "", json!({"saleStartsAt": "2020-01-01T10:00:00Z"})).await.is(200);
        self.status_when(|room| room["status"] == "open").await;
    }

    async fn status_when(&self, wanted: impl Fn(&Value) -> bool) -> Value {
        self.visitor.clone().until(&self.show.path("/room"), |status| wanted(&status.body)).await.body
    }

    /// Requests a token. The client keeps its session's cookie.
    async fn join(&self, client: &Client) -> TestResponse {
        client.clone().send("POST", &self.show.path("/room/tokens"), None).await
    }

    async fn token(&self, client: &Client) -> Value {
        self.join(client).await.is(201).body["token"].clone()
    }

    async fn request_pass(&self, client: &mut Client, token: &Value) -> TestResponse {
        client.post(&self.show.path("/room/passes"), json!({ "token": token })).await
    }

    /// Requests a pass until the response is not to wait.
    async fn enter(&self, client: &mut Client, token: &Value) -> TestResponse {
        for _ in 0..600 {
            let response = self.request_pass(client, token).await;
            if !["not_your_turn", "room_full"].contains(&response.code()) {
                return response;
            }
            tokio::time::sleep(std::time::Duration::from_millis(200)).await;
        }
        panic!("the turn never comes");
    }
}
