//! The pages of a buyer, from the ticket to its print.

use futures_util::future::join;
use holdfast_api::Settings;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Policy;
use holdfast_ledger::entities::ShopSetting;
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::world::{World, with_flags};
use holdfast_testkit::{clock, read_until};
use serde_json::json;

use crate::browser::{Browser, a_ticket, filled};

#[tokio::test(start_paused = true)]
async fn a_whole_purchase_needs_no_javascript() {
    let ticket = a_ticket("Cubs at Dodgers").await;
    let here = format!("/tickets/{ticket}");
    let browser = Browser::new();
    browser.get(&here).await.is(200).has("Cubs at Dodgers").has("$20.00").has("Buy this ticket");

    // Nobody is signed in: the button holds the ticket for a guest.
    let order = browser.hold(&here, "buy").await;
    assert!(order.starts_with("/orders/"), "{order}");
    let shown = browser.get(&order).await.is(200).has("Time left to pay").has("$20.00");
    assert!(shown.html.contains("<noscript><meta http-equiv=\"refresh\""), "the page comes again when time is over");

    let pay = format!("{order}/pay");
    let paid = browser.submit(&order, &pay, &[("token", "tok_visa"), ("email", &new_email())]).await.is(303);
    assert_eq!(paid.location, order);
    browser.get(&order).await.is(200).has("The ticket is yours").has_not("Test cards");
    browser.get("/orders").await.is(200).has("Cubs at Dodgers").has("Paid");
    browser.get(&here).await.is(200).has("This ticket is yours");
}

#[tokio::test(start_paused = true)]
async fn a_decline_is_told_with_its_reason() {
    let ticket = a_ticket("declined").await;
    let (browser, _) = Browser::signed_up().await;
    let here = format!("/tickets/{ticket}");
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    let card = [("token", "tok_chargeDeclinedInsufficientFunds")];
    browser.submit(&order, &format!("{order}/pay"), &card).await.is(402).has("declined").has("not enough money");
    browser.get(&order).await.is(200).has("declined").has("not enough money").has_not("Test cards");
    browser.get(&order).await.has("Nothing was charged").has(&format!("href=\"{here}\"")).has_not("id=\"pay\"");
}

#[tokio::test(start_paused = true)]
async fn a_form_without_a_response_takes_another_card() {
    let world = World::new(Policy { payment_attempts_max: 2, ..Policy::default() }).await;
    let ticket = Client::signed_up(&world.url).await.ticket("20").await;
    let here = format!("/tickets/{ticket}");
    let browser = Browser::at(&world.url);
    let fields = [("email", &*new_email()), ("password", PASSWORD)];
    browser.submit("/auth/signup", "/auth/signup", &fields).await.is(303);
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    let pay = format!("{order}/pay");
    let form = browser.get(&order).await.form(&pay);
    browser.post(&pay, &filled(&form, &[("token", "tok_chargeDeclined")])).await.is(402);
    browser.post(&pay, &filled(&form, &[("token", "tok_visa")])).await.is(303);
    browser.get(&order).await.is(200).has("The ticket is yours");
}

#[tokio::test(start_paused = true)]
async fn a_raw_card_number_comes_back_as_an_error_and_is_not_shown() {
    let ticket = a_ticket("card").await;
    let (browser, _) = Browser::signed_up().await;
    let here = format!("/tickets/{ticket}");
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    let card = [("token", "4242424242424242")];
    let rejected = browser.submit(&order, &format!("{order}/pay"), &card).await.is(400);
    rejected.has("never a card number").has_not("4242424242424242");
}

#[tokio::test(start_paused = true)]
async fn the_same_form_sent_twice_is_one_order() {
    let ticket = a_ticket("twice").await;
    let (browser, _) = Browser::signed_up().await;
    let here = format!("/tickets/{ticket}");
    let buy = format!("{here}/buy");
    let form = browser.get(&here).await.form(&buy);
    let fields: Vec<(&str, &str)> = form.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    let first = browser.post(&buy, &fields).await.is(303).location;
    let second = browser.post(&buy, &fields).await.is(303).location;
    assert_eq!(first, second);
}

#[tokio::test(start_paused = true)]
async fn a_changed_price_is_asked_about_with_old_and_new() {
    let mut seller = Client::new().await;
    let ticket = seller.ticket("20.00").await;
    let here = format!("/tickets/{ticket}");
    let (browser, _) = Browser::signed_up().await;
    let form = browser.get(&here).await.form(&format!("{here}/buy"));
    seller.put(&format!("/api/tickets/{ticket}"), json!({"title": "concert", "price": "25.50"})).await.is(200);
    let fields: Vec<(&str, &str)> = form.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    let asked = browser.post(&format!("{here}/buy"), &fields).await.is(409);
    let asked = asked.has("The price has changed").has("<s>$20.00</s>").has("$25.50");
    let again = asked.form(&format!("{here}/buy"));
    let fields: Vec<(&str, &str)> = again.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    let order = browser.post(&format!("{here}/buy"), &fields).await.is(303).location;
    browser.get(&order).await.is(200).has("$25.50");
}

#[tokio::test(start_paused = true)]
async fn a_held_ticket_says_so_and_a_lost_race_is_told() {
    let ticket = a_ticket("raced").await;
    let here = format!("/tickets/{ticket}");
    let (browser, _) = Browser::signed_up().await;
    let form = browser.get(&here).await.form(&format!("{here}/buy"));
    Client::new().await.order(&ticket).await;
    let fields: Vec<(&str, &str)> = form.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    let lost = browser.post(&format!("{here}/buy"), &fields).await.is(400);
    lost.has("Another buyer was a moment faster").has("Held by another buyer until").has("Join the line");
}

#[tokio::test(start_paused = true)]
async fn a_released_ticket_is_offered_on_the_page() {
    let (mut holder, ticket) = (Client::new().await, a_ticket("lined").await);
    let order = holder.order(&ticket).await;
    let here = format!("/tickets/{ticket}");
    let (browser, _) = Browser::signed_up().await;
    let joined = browser.submit(&here, &format!("{here}/join"), &[]).await.is(303);
    browser.get(&joined.location).await.is(200).has("You are in line").has("<strong>number 1</strong> of 1");
    browser.get("/orders").await.is(200).has("Waiting lists").has("lined").has("Number 1");
    holder.delete(&format!("/api/orders/{order}")).await.is(204);
    browser.get(&here).await.is(200).has("It is your turn").has("data-left=");
    let (other, _) = Browser::signed_up().await;
    other.get(&here).await.is(200).has("Kept for the next in line").has_not("Buy this ticket");
    browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303);
    let held = browser.get(&here).await.is(200).has("You hold this ticket");
    held.has_not("Join the line");
}

#[tokio::test(start_paused = true)]
async fn a_price_is_watched_and_no_longer() {
    let ticket = a_ticket("watched").await;
    let here = format!("/tickets/{ticket}");
    let (browser, _) = Browser::signed_up().await;
    let watching = browser.submit(&here, &format!("{here}/watch"), &[]).await.is(303);
    browser.get(&watching.location).await.is(200).has("We will email you").has("Stop telling me");
    browser.submit(&here, &format!("{here}/unwatch"), &[]).await.is(303);
    browser.get(&here).await.is(200).has("Tell me when its price changes");
}

#[tokio::test(start_paused = true)]
async fn a_bought_ticket_is_shown_printed_and_checked() {
    let ticket = a_ticket("Signed seat").await;
    let (browser, _) = Browser::signed_up().await;
    let here = format!("/tickets/{ticket}");
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    browser.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    browser.get(&order).await.is(200).has(&format!("{ticket}.svg"));
    let pass = browser.get(&format!("{order}/tickets/{ticket}")).await.is(200).has("Signed seat");
    let pass = pass.has(&format!("{ticket}.jws"));
    let token = pass.html.split("<code id=\"token\">").nth(1).unwrap().split('<').next().unwrap();
    let anybody = Browser::new();
    anybody.get(&format!("/verify?token={token}")).await.is(200).has("This ticket is valid").has("Signed seat");
    anybody.submit("/verify", "/verify", &[("token", token)]).await.is(200).has("This ticket is valid");
    let forged = format!("{}AAAA", &token[..token.len() - 4]);
    anybody.submit("/verify", "/verify", &[("token", &forged)]).await.is(200).has("This ticket is not valid");
    anybody.submit("/verify", "/verify", &[("token", "nonsense")]).await.is(200).has("This ticket is not valid");
}

#[tokio::test(start_paused = true)]
async fn an_expired_order_says_so_before_any_card_is_shown() {
    let world = World::shared().await;
    let ticket = Client::signed_up(&world.url).await.ticket("20").await;
    let here = format!("/tickets/{ticket}");
    let browser = Browser::at(&world.url);
    let fields = [("email", &*new_email()), ("password", PASSWORD)];
    browser.submit("/auth/signup", "/auth/signup", &fields).await.is(303);
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    let form = browser.get(&order).await.form(&format!("{order}/pay"));
    clock::advance(clock::LOCK).await;
    browser.get(&order).await.is(200).has("Order expired").has_not("Test cards");
    // The form that was open all the time charges nobody.
    let mut fields: Vec<(&str, &str)> = form.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    fields.push(("token", "tok_visa"));
    browser.post(&format!("{order}/pay"), &fields).await.is(400).has("Order expired").has_not("Test cards");
}

#[tokio::test(start_paused = true)]
async fn a_price_that_no_card_can_pay_is_told_at_once() {
    let here = format!("/tickets/{}", a_ticket("Unpayable").await);
    let (browser, _) = Browser::signed_up().await;
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    let refuse = async {
        let mut operator = Client::operator().await;
        let desk = format!("/api/operator{order}");
        let begun = operator.until(&desk, |response| response.body["paymentId"].is_string()).await;
        let id = begun.body["paymentId"].as_str().unwrap();
        let mut payment = json!({});
        // The payment's next change clears the fault.
        while !payment["fault"].is_string() || !payment["intentId"].is_string() {
            let fault = Command::RecordFault { payment: id.parse().unwrap(), reason: "amount_too_small".into() };
            World::shared().await.as_system(fault).await;
            payment = operator.get(&format!("/api/operator/payments/{id}")).await.is(200).body;
        }
    };
    let (pay, card) = (format!("{order}/pay"), [("token", "tok_3ds")]);
    let (response, ()) = join(browser.submit(&order, &pay, &card), refuse).await;
    response.is(303);
    let told = browser.get(&order).await.is(200).has("This price cannot be paid by card");
    told.has("below the least that this shop can charge").has_not("Waiting for your bank");
    browser.submit(&order, &format!("{order}/another-way"), &[]).await.is(303);
    read_until("it can be released", async || browser.get(&order).await.html, |page| page.contains("id=\"cancel\""))
        .await;
}

#[tokio::test(start_paused = true)]
async fn only_the_back_office_has_an_opener_policy() {
    let with_key = with_flags([(ShopSetting::PublishableKey, "pk_test_1")]);
    let with_form = Settings { card_script: "https://provider.example/v3/".into(), ..with_key };
    let here = format!("/tickets/{}", a_ticket("Wallet").await);
    let browser = Browser::signed_up().await.0.at_another(&World::shared().await.with(with_form));
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    // Wallets in the card form report back through their pop-up's opener, and a sandboxed tab loads no such page.
    for (page, policy) in [(order.as_str(), None), (here.as_str(), None), ("/sell", Some("same-origin"))] {
        let headers = browser.get(page).await.is(200).headers;
        assert_eq!(headers.get("cross-origin-opener-policy").map(|it| it.to_str().unwrap()), policy, "{page}");
    }
}
