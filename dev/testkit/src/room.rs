//! A sale with a waiting room.

use serde_json::{Value, json};

use crate::client::{Client, TestResponse};
use crate::read_until;
use crate::shows::Show;
use crate::world::World;

/// A published show with a room, whose sale has not started.
pub struct Sale {
    pub world: World,
    pub show: Show,
    /// A client without a session.
    pub visitor: Client,
}

impl Sale {
    pub async fn scheduled(mode: &str, capacity: u32) -> Sale {
        let world = World::fresh().await;
        let organiser = Client::signed_up(&world.url).await;
        let mut show = Show::draft(&organiser, json!({"saleStartsAt": "2098-01-01T10:00:00Z"})).await;
        show.category(json!({"name": "Standing", "price": 20, "capacity": capacity})).await;
        show.publish().await;
        show.send("PUT", "/room", json!({ "mode": mode })).await.is(200);
        Sale { visitor: Client::anonymous(&world.url), world, show }
    }

    /// Starts the sale, and waits until the status says so.
    pub async fn open(&mut self) {
        self.show.send("PATCH", "", json!({"saleStartsAt": "2020-01-01T10:00:00Z"})).await.is(200);
        self.status_when(|room| room["status"] == "open").await;
    }

    pub async fn status_when(&self, wanted: impl Fn(&Value) -> bool) -> Value {
        self.visitor.clone().until(&self.show.path("/room"), |status| wanted(&status.body)).await.body
    }

    /// Requests a token. The client keeps its session's cookie.
    pub async fn join(&self, client: &Client) -> TestResponse {
        client.clone().send("POST", &self.show.path("/room/tokens"), None).await
    }

    pub async fn token(&self, client: &Client) -> Value {
        self.join(client).await.is(201).body["token"].clone()
    }

    pub async fn request_pass(&self, client: &mut Client, token: &Value) -> TestResponse {
        client.post(&self.show.path("/room/passes"), json!({ "token": token })).await
    }

    /// Requests a pass until the response is not to wait.
    pub async fn enter(&self, client: &mut Client, token: &Value) -> TestResponse {
        let is_decided = |response: &TestResponse| !["not_your_turn", "room_full"].contains(&response.code());
        read_until("the turn has come", async || self.request_pass(client, token).await, is_decided).await
    }
}
