//! Accounts whose address and id a test knows, and an organiser's staff.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Roles;
use serde_json::{Value, json};

use crate::client::{Client, PASSWORD, new_email};
use crate::world::World;

pub const STAFF: &str = "/api/organisers/me/staff";
pub const ACCEPT: &str = "/api/organisers/staff/accept";

/// A signed-in account.
pub struct Person {
    pub client: Client,
    pub id: String,
    pub email: String,
}

impl Person {
    pub async fn at(url: &str) -> Person {
        let (mut client, email) = (Client::anonymous(url), new_email());
        let id = client.post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201).id();
        Person { client, id, email }
    }

    pub async fn operator(world: &World) -> Person {
        let mut person = Person::at(&world.url).await;
        let roles = Roles { seller: true, operator_read: true, operator_admin: true };
        world.as_system(Command::SetRoles { user: person.id.parse().unwrap(), roles }).await;
        person.client.post("/api/users/signin", json!({"email": person.email, "password": PASSWORD})).await.is(200);
        person
    }

    /// Returns a client that sends a new API key of this account, with all scopes.
    pub async fn program(&mut self, url: &str) -> Client {
        let key = json!({"name": "Sync", "scopes": ["read", "sell", "buy"], "password": PASSWORD});
        let key = self.client.post("/api/users/me/keys", key).await.is(201).body;
        Client::anonymous(url).with("authorization", format!("Bearer {}", key["token"].as_str().unwrap()))
    }

    /// Invites another account to this one's staff, and returns the invitation.
    pub async fn invite(&mut self, other: &Person, role: &str) -> Value {
        self.client.post(STAFF, json!({"email": other.email, "role": role})).await.is(201).body
    }

    /// Puts another account on this one's staff. Returns the path that removes it.
    pub async fn employ(&mut self, other: &mut Person, role: &str) -> String {
        let invitation = self.invite(other, role).await;
        other.client.post(ACCEPT, json!({"token": invitation["token"]})).await.is(200);
        format!("{STAFF}/{}", invitation["id"].as_str().unwrap())
    }
}
