//! Strings that a scanner types into "Check a ticket".

use holdfast_testkit::client::{Client, a_ticket_and_a_buyer};
use holdfast_testkit::network::SHARED_URL;
use serde_json::json;

use crate::browser::Browser;

/// Returns a signed ticket, and its short form, which its QR code holds.
async fn signed_ticket() -> [String; 2] {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let signed = buyer.get(&format!("/api/orders/{order}/tickets")).await.is(200).body;
    ["token", "code"].map(|form| signed[0][form].as_str().unwrap().to_string())
}

#[tokio::test(start_paused = true)]
async fn the_text_of_a_code_is_a_ticket() {
    let [token, code] = signed_ticket().await;
    let door = Browser::new();
    // QR codes held the whole token once, and stay valid.
    let address = "https://tickets.example/verify?token=";
    for text in [format!("{address}{token}"), format!("{address}{code}"), code.to_lowercase(), format!(" {token}\n")] {
        let checked = door.submit("/verify", "/verify", &[("token", &text)]).await.is(200);
        checked.has("This ticket is valid").has("Checking does not use a ticket up");
        let response = Client::anonymous(SHARED_URL).post("/api/tickets/verify", json!({ "token": text })).await;
        assert_eq!(response.is(200).body["valid"], true);
    }
    // A scanner ends with Enter, which sends a field of one line.
    door.get("/verify").await.is(200).has("<input id=\"ticket-token\" name=\"token\" value=\"\"");
}

#[tokio::test(start_paused = true)]
async fn a_changed_ticket_is_told_from_no_ticket() {
    let door = Browser::new();
    for signed in signed_ticket().await {
        let at = signed.len() - 40;
        let other = if &signed[at..=at] == "A" { "B" } else { "A" };
        let changed = format!("{}{other}{}", &signed[..at], &signed[at + 1..]);
        let checked = door.submit("/verify", "/verify", &[("token", &changed)]).await.is(200);
        checked.has("This ticket is not valid").has("It was changed, or made elsewhere");
    }
    door.submit("/verify", "/verify", &[("token", "Row 4, seat 7")]).await.is(200).has("This is no ticket of ours");
}
