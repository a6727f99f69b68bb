//! Operators correct addresses, enable webhooks, and send missed events again.

use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::network::SHARED_URL;
use serde_json::json;

#[tokio::test(start_paused = true)]
async fn an_operator_corrects_a_mistyped_address() {
    let mut operator = Client::operator().await;
    let mut user = Client::new().await;
    let path = format!("/api/operator/users/{}/email", user.user_id().await);
    let right = new_email();
    let corrected = operator.put(&path, json!({ "email": format!("{right} ") })).await.is(200).body;
    assert_eq!((&corrected["email"], &corrected["verified"]), (&json!(right), &json!(false)));
    let mut again = Client::anonymous(SHARED_URL);
    again.post("/api/users/signin", json!({"email": right, "password": PASSWORD})).await.is(200);
    let audit = operator.get("/api/operator/audit").await.is(200).body;
    assert!(audit.as_array().expect("rows").iter().any(|row| row["action"] == "correct_email"), "{audit}");

    operator.put(&path, json!({"email": "no address"})).await.fails(400, "Email must be valid", Some("email"));
    let taken = Client::new().await.get("/api/users/me").await.body["email"].clone();
    operator.put(&path, json!({ "email": taken })).await.fails(400, "Email in use", Some("email"));
    user.put(&path, json!({ "email": new_email() })).await.is(403);
}
