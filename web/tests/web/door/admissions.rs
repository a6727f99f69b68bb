//! A check on the page admits only if the seller makes it.

use holdfast_testkit::client::Client;
use holdfast_testkit::sold::Sold;

use crate::browser::Browser;

#[tokio::test(start_paused = true)]
async fn a_check_by_the_seller_counts_and_others_do_not() {
    let (seller, _) = Browser::signed_up().await;
    let typed = [("title", "Front row"), ("price", "20"), ("currency", "USD")];
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    let ticket = made.split('?').next().unwrap().trim_start_matches("/tickets/");
    let Sold { token, .. } = Sold::by(Client::new().await, ticket).await;
    let (guest, _) = Browser::signed_up().await;
    for browser in [&Browser::new(), &guest, &guest] {
        let checked = browser.submit("/verify", "/verify", &[("token", &token)]).await.is(200);
        checked.has("This ticket is valid").has("Checking does not use a ticket up");
    }
    // Opening a link admits nobody, because browsers prefetch links.
    let link = format!("/verify?token={token}");
    seller.get(&link).await.is(200).has("This ticket is valid").has("id=\"admit\"").has_not("\"verdict good\"");
    guest.get(&link).await.is(200).has("This ticket is valid").has_not("id=\"admit\"");

    // The screen does not turn green before the holder is admitted.
    let long = "x".repeat(41);
    let rejected = seller.submit("/verify", "/verify", &[("token", &token), ("gate", &long)]).await.is(400);
    rejected.has("Use at most 40 characters").has(&format!("value=\"{token}\"")).has_not("id=\"valid\"");

    let at_gate = [("token", token.as_str()), ("gate", "Gate B")];
    let admitted = seller.submit("/verify", "/verify", &at_gate).await.is(200);
    admitted
        .has("This ticket is valid")
        .has("The ticket is used now")
        .has("value=\"Gate B\"")
        .has("class=\"verdict good\"")
        .has("<p class=\"seat\">Front row</p>")
        .has_not(&format!("value=\"{token}\""));
    for browser in [&seller, &guest] {
        let again = browser.submit("/verify", "/verify", &at_gate).await.is(200);
        again
            .has("class=\"verdict bad\" role=\"alert\" id=\"invalid\"")
            .has("Already used, at <time")
            .has(", Gate B</h2>")
            .has("Front row");
    }
}
