//! Ways to pay other than cards, and the check of a Stripe account.

use holdfast_cli::client::ApiRequest;
use serde_json::{Value, json};

use super::{Shop, intent_of, until};
use crate::support::methods::{decide_at_bank, form_token, offer_methods};
use crate::support::people::Locked;
use crate::support::stand_in::StandIn;
use crate::support::{TestDir, holdfast_beside, text};

impl Shop {
    async fn with_methods() -> Shop {
        let shop = Shop::open().await;
        offer_methods(&shop.people).await;
        shop
    }

    /// Pays as the form does, and returns the intent once it waits for the buyer.
    async fn begin(&self, locked: &Locked, method: &str) -> String {
        let token = form_token(&self.stripe.url, &[("type", method)]).await;
        let reply = locked.pay(&token).await.unwrap();
        assert_eq!(reply.status, 202, "{reply:?}");
        let intent = intent_of(locked).await;
        let is_confirmation = |row: &Value| row["endpoint"] == "confirm" && row["target"] == *intent;
        until("it is confirmed", async || !self.requests(is_confirmation).await.is_empty()).await;
        intent
    }

    async fn count(&self, endpoint: &str) -> usize {
        self.requests(|row| row["endpoint"] == endpoint && row["replayed"] == false).await.len()
    }

    async fn abandon(&self, locked: &Locked) -> u16 {
        let path = format!("/api/payments/{}", locked.payment().await["id"].as_str().unwrap());
        self.people.client.send(ApiRequest::new(reqwest::Method::DELETE, path).by(&locked.buyer)).await.unwrap().status
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_method_that_holds_is_captured() {
    let shop = Shop::with_methods().await;
    for (method, has_page, captures) in [("ideal", true, 0), ("bizum", false, 0), ("paypal", true, 1)] {
        let locked = shop.lock("20", "EUR").await;
        let intent = shop.begin(&locked, method).await;
        locked.payment_until("it waits", |payment| payment["nextAction"]["url"].is_string() == has_page).await;
        decide_at_bank(&shop.stripe.url, &intent, "yes").await;
        locked.settled("captured").await;
        assert_eq!((&locked.shown().await["status"], shop.count("capture").await), (&json!("complete"), captures));
    }
    shop.assert_reconciled().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_capture_that_is_processing_has_not_failed() {
    let shop = Shop::with_methods().await;
    shop.stripe.control("slow-captures", &[]).await;
    let locked = shop.lock("20", "EUR").await;
    let intent = shop.begin(&locked, "paypal").await;
    decide_at_bank(&shop.stripe.url, &intent, "yes").await;
    let is_read_again = async || {
        let requests = shop.requests(|row| row["target"] == *intent).await;
        requests.iter().skip_while(|row| row["endpoint"] != "capture").count() > 2
    };
    until("the charge is read twice after its capture", is_read_again).await;
    assert_eq!(locked.payment().await["status"], "authorized");
    decide_at_bank(&shop.stripe.url, &intent, "yes").await;
    locked.settled("captured").await;
    assert_eq!(shop.count("capture").await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_leaves_their_bank_and_pays_another_way() {
    let shop = Shop::with_methods().await;
    let locked = shop.lock("20", "EUR").await;
    let expires_at = locked.shown().await["expiresAt"].clone();
    // A token that Stripe rejects is a decline.
    assert_eq!(locked.pay("ctoken_unknown").await.unwrap().status, 402);
    shop.begin(&locked, "ideal").await;
    assert_eq!(shop.abandon(&locked).await, 202);
    let voided = locked.payment_until("voided", |payment| payment["status"] == "voided").await;
    let order = locked.shown().await;
    assert_eq!(
        (&order["status"], &order["expiresAt"], &voided["attemptsLeft"]),
        (&json!("created"), &expires_at, &json!(2))
    );
    // An attempt that the bank is processing cannot be cancelled, and completes the order.
    let intent = shop.begin(&locked, "ideal").await;
    decide_at_bank(&shop.stripe.url, &intent, "slow").await;
    assert_eq!(shop.abandon(&locked).await, 202);
    decide_at_bank(&shop.stripe.url, &intent, "yes").await;
    locked.settled("captured").await;
    assert_eq!(shop.abandon(&locked).await, 409);
    let states: Vec<String> = shop.charges(&locked.order).await.into_iter().map(|(status, _)| status).collect();
    assert_eq!(states[1..], ["canceled", "succeeded"]);
    shop.assert_reconciled().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn late_money_gets_free_tickets_or_one_full_refund() {
    let mut shop = Shop::with_methods().await;
    let mail = TestDir::new();
    let (nats, flags) = (shop.deployment.broker.url(), ["--outbox".into(), mail.path().display().to_string()]);
    shop.deployment.add_service("notifications", 1, &nats, &flags).await.expect("the service starts");
    let mails_with = |words: &str| {
        let files =
            std::fs::read_dir(mail.path()).unwrap().filter_map(|file| std::fs::read_to_string(file.ok()?.path()).ok());
        files.filter(|file| file.replace("=\r\n", "").contains(words)).count()
    };
    shop.short_locks().await;
    let mut late = Vec::new();
    for _ in 0..2 {
        let locked = shop.lock("20", "EUR").await;
        let intent = shop.begin(&locked, "ideal").await;
        decide_at_bank(&shop.stripe.url, &intent, "slow").await;
        late.push((locked, intent));
    }
    for (locked, _) in &late {
        locked.until("cancelled").await;
    }
    let [(lucky, first), (unlucky, second)] = &late[..] else { panic!("two orders") };
    assert_eq!(unlucky.shown().await["mayBeCharged"], true);
    shop.people.rule(json!({ "lock_ttl_ms": 900_000 })).await;
    shop.people.lock(&unlucky.ticket).await;
    until("both buyers are told", async || mails_with("Your payment is still open") == 2).await;
    assert_eq!(shop.count("cancel").await, 0, "Stripe cancels no intent that is processing");
    decide_at_bank(&shop.stripe.url, first, "yes").await;
    decide_at_bank(&shop.stripe.url, second, "yes").await;
    lucky.until("complete").await;
    let refunded = unlucky.payment_until("refunded", |payment| payment["status"] == "refunded").await;
    assert_eq!((&refunded["refunded"], &unlucky.shown().await["status"]), (&json!(20), &json!("cancelled")));
    assert_eq!(shop.count("refund").await, 1);
    lucky.settled("captured").await;
    shop.assert_reconciled().await;
    until("the buyer is told", async || mails_with("This payment could no longer complete") == 1).await;
    assert_eq!(mails_with("You have paid nothing"), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refund_of_a_bank_payment_waits_for_the_balance() {
    let shop = Shop::with_methods().await;
    let sold = shop.lock("20", "EUR").await;
    decide_at_bank(&shop.stripe.url, &shop.begin(&sold, "ideal").await, "yes").await;
    sold.settled("captured").await;
    shop.stripe.control("balance", &[("amount", "0")]).await;
    shop.people.refund(&sold.order).await;
    let waiting = shop.payment_until(&sold, "it waits", |payment| payment["heldAmount"] == 20).await;
    assert_ne!(waiting["refund"], "failed");
    shop.stripe.control("balance", &[("amount", "5000")]).await;
    sold.until("refunded").await;
    assert_eq!(shop.requests(|row| row["endpoint"] == "refund" && row["status"] == 200).await.len(), 1);
    shop.assert_reconciled().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_check_makes_a_sale_and_prints_stripes_words() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let check = async |key: &str| {
        let file = dir.path().join("stripe.key");
        std::fs::write(&file, key).unwrap();
        let flags = ["--stripe-url", &stripe.url, "--stripe-key-file", file.to_str().unwrap()];
        let output = holdfast_beside(&[&["payments", "check", "--methods", "paypal,ideal"], &flags[..]].concat()).await;
        (output.status.success(), text(&output.stdout) + &text(&output.stderr))
    };
    let (passes, said) = check("sk_live_1").await;
    assert!(!passes && said.contains("only a test key"), "{said}");
    assert_eq!(stripe.control("requests", &[]).await, json!([]));
    let (passes, said) = check("sk_test_1").await;
    assert!(passes, "{said}");
    let books = stripe.control("books", &[]).await;
    let states: Vec<_> = books["intents"].as_array().unwrap().iter().map(|it| it["status"].as_str().unwrap()).collect();
    assert_eq!(states, ["succeeded", "canceled", "canceled", "canceled"]);
    assert_eq!(books["refunds"][0]["amount"], 5_000);
    stripe.control("deny", &[("endpoints", "list_disputes,events")]).await;
    stripe.control("hide-challenges", &[]).await;
    stripe.control("inactive", &[("methods", "paypal")]).await;
    stripe.control("fault", &[("endpoint", "capture"), ("status", "400")]).await;
    let (passes, said) = check("sk_test_1").await;
    assert!(!passes && said.contains("does not offer paypal"), "{said}");
    assert!(said.contains("FAILED  permissions: the key may not read Disputes, Events"), "{said}");
    assert!(said.contains("FAILED  3-D Secure"), "{said}");
    assert!(said.contains("FAILED  capture: An error that a test asked for. (req_"), "{said}");
}
