//! Payments by the checkout's form. `stripe` is the URL of the test double.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::people::People;
use super::stand_in::control;

const METHODS: [&str; 4] = ["card", "paypal", "ideal", "bizum"];

/// Lets buyers pay by other methods than cards, whose money can arrive after the lock has ended.
pub async fn offer_methods(people: &People) {
    let request = ApiRequest::put("/api/operator/payment-methods", json!({ "methods": METHODS }));
    people.as_operator(request).await.expect(200, "the methods").unwrap();
}

/// Returns the confirmation token that the form creates for the buyer's choice.
pub async fn form_token(stripe: &str, choice: &[(&str, &str)]) -> String {
    let allowed = METHODS.join(",");
    let token = control(stripe, "token", &[choice, &[("allowed", &allowed)]].concat()).await;
    token["id"].as_str().expect("a token").to_string()
}

/// Lets the buyer's bank give this result: `yes`, `no` or `slow`.
pub async fn decide_at_bank(stripe: &str, intent: &str, result: &str) {
    control(stripe, "agree", &[("payment_intent", intent), ("says", result)]).await;
}
