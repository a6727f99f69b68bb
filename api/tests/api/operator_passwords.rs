//! An account with an operator's role has a long password.

use holdfast_api::new_operator_token;
use holdfast_ledger::command::Command;
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::people::Person;
use holdfast_testkit::world::World;
use serde_json::json;

const SHORT: &str = "eleven char";
const CHANGE: &str = "/api/users/me/password";

#[tokio::test(start_paused = true)]
async fn a_short_password_gets_no_role_and_a_role_gets_no_short_password() {
    let world = World::fresh().await;
    let (token, token_hash) = new_operator_token();
    world.as_system(Command::SetBootstrapToken { token_hash: token_hash.into() }).await;
    let mut user = Client::anonymous(&world.url);
    let id = user.post("/api/users/signup", json!({"email": new_email(), "password": SHORT})).await.is(201).id();
    let claim = json!({ "token": token });
    assert_eq!(user.post("/api/users/claim-operator", claim.clone()).await.is(400).code(), "password_too_short");

    user.put(CHANGE, json!({"password": SHORT, "newPassword": PASSWORD})).await.is(200);
    user.post("/api/users/claim-operator", claim).await.is(200);
    let shortened = user.put(CHANGE, json!({"password": PASSWORD, "newPassword": SHORT})).await;
    assert_eq!(shortened.is(400).code(), "password_too_short");

    let mut operator = Person::operator(&world).await.client;
    operator.put(&format!("/api/operator/users/{id}/roles"), json!({"roles": ["operator-read"]})).await.is(200);
    let other = json!({"email": new_email(), "password": SHORT});
    let other = Client::anonymous(&world.url).post("/api/users/signup", other).await.is(201).id();
    let roles = format!("/api/operator/users/{other}/roles");
    for role in ["operator-read", "operator-admin"] {
        assert_eq!(operator.put(&roles, json!({ "roles": [role] })).await.is(400).code(), "password_too_short");
    }
    operator.put(&roles, json!({"roles": []})).await.is(200);
}
