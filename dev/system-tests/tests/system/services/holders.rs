//! A buyer keeps their seat through the shop's own changes, and gets their tickets after a mistyped address.

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::shows::{STANDING, id_of, post};
use serde_json::json;

use super::{Shop, agree, until};

#[tokio::test(flavor = "multi_thread")]
async fn a_move_during_the_last_cards_challenge_uses_no_attempt() {
    let shop = Shop::open().await;
    let client = &shop.people.client;
    let account = async |email| client.account(email, "correct horse", 0).await.expect("an account");
    let (organiser, buyer) = (account("depot@shop.example").await, account("fan@shop.example").await);
    let show = STANDING.publish(client, &organiser).await.expect("a show");
    let order = post(client, &buyer, &format!("/api/shows/{show}/orders"), Some(json!({ "quantity": 1 }))).await;
    let order = id_of(&order.expect("a lock"));
    let get = async |path: String| client.send(ApiRequest::get(path).by(&buyer)).await.expect("a response").body;
    let status = async || get(format!("/api/orders/{order}")).await["status"].clone();
    let pay = async |card: &str| {
        let request = ApiRequest::post("/api/payments", json!({ "orderId": order, "token": card }));
        client.send(request.by(&buyer)).await.expect("a response").body
    };
    for _ in 0..2 {
        pay("pm_card_chargeDeclined").await;
        until("the card is declined", async || status().await == "created").await;
    }
    let payment = format!("/api/payments/{}", id_of(&pay("pm_card_authenticationRequired").await));
    until("the bank asks the buyer", async || get(payment.clone()).await["nextAction"].is_object()).await;
    let moved =
        post(client, &organiser, &format!("/api/shows/{show}/move"), Some(json!({ "venue": "The Yard" }))).await;
    moved.expect("a move");
    agree(&shop, get(payment.clone()).await["intentId"].as_str().expect("an intent")).await;
    until("the payment is voided", async || get(payment.clone()).await["status"] == "voided").await;
    assert_eq!((status().await, &get(payment).await["attemptsLeft"]), (json!("created"), &json!(1)));

    assert_eq!(pay("pm_card_visa").await["errors"][0]["code"], "ticket_changed");
    pay("pm_card_visa").await;
    let charged = async || shop.charges(&order).await.iter().filter(|(status, _)| status == "succeeded").count();
    until("the fourth card is charged", async || charged().await == 1).await;
    assert_eq!(status().await, "complete");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_tickets_reach_a_corrected_address_with_a_link_that_opens_them() {
    let mut shop = Shop::open().await;
    let outbox = shop.dir.path().join("outbox");
    let (nats, flags) = (shop.deployment.broker.url(), ["--outbox".to_string(), outbox.display().to_string()]);
    shop.deployment.add_service("notifications", 1, &nats, &flags).await.expect("the service starts");
    let client = &shop.people.client;
    let organiser = client.account("depot@shop.example", "correct horse", 0).await.expect("an account");
    let show = STANDING.publish(client, &organiser).await.expect("a show");
    let guest = client.guest("fan@exmaple.example", 0).await.expect("a guest");
    let order = post(client, &guest, &format!("/api/shows/{show}/orders"), Some(json!({ "quantity": 2 }))).await;
    let order = order.expect("a lock");
    let payment = json!({ "orderId": order["id"], "token": "pm_card_visa", "email": "fan@exmaple.example" });
    post(client, &guest, "/api/payments", Some(payment)).await.expect("a payment");
    let email_to = async |address: &str| {
        let find = || {
            let files = std::fs::read_dir(&outbox).ok()?.flatten().map(|file| file.path());
            let files = files.filter(|path| path.extension().is_some_and(|extension| extension == "eml"));
            let mut emails = files.filter_map(|path| std::fs::read_to_string(path).ok());
            emails.find(|email| email.contains(&format!("To: {address}")) && email.contains("application/pdf"))
        };
        until("the tickets are sent", async || find().is_some()).await;
        find().expect("it is there").replace("=\r\n", "").replace("=3D", "=")
    };
    let open = async |email: &str| {
        let token = email.split("/auth/guest?token=").nth(1).and_then(|rest| rest.split('&').next()).expect("a link");
        client.send(ApiRequest::post("/api/users/guest/link", json!({ "token": token }))).await.expect("a response")
    };

    let first = email_to("fan@exmaple.example").await;
    let user = order["userId"].as_str().expect("a user");
    let correct = ApiRequest::put(format!("/api/operator/users/{user}/email"), json!({ "email": "fan@shop.example" }));
    shop.people.as_operator(correct).await.expect(200, "the correction").expect("corrected");
    let second = email_to("fan@shop.example").await;
    assert_eq!(second.matches("Content-Type: image/png").count(), 2, "{second}");
    assert_eq!((open(&first).await.status, open(&second).await.status), (400, 200));
}
