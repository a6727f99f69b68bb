//! The rules of all forms: they keep what was typed, and are accepted only with their CSRF token.

use holdfast_ledger::entities::ShopSetting;
use holdfast_testkit::client::{Client, PASSWORD};
use holdfast_testkit::network;
use holdfast_testkit::world::{World, with_flags};

use crate::browser::{Browser, a_ticket, filled};

#[tokio::test(start_paused = true)]
async fn forms_keep_the_input_and_mark_wrong_fields() {
    let browser = Browser::new();
    let fields = [("email", "nobody@nowhere"), ("password", "x")];
    let rejected = browser.submit("/auth/signup", "/auth/signup", &fields).await.is(400);
    let rejected = rejected.has("id=\"email-error\">Email must be valid").has("value=\"nobody@nowhere\"");
    rejected.has("id=\"password-error\"").has("aria-invalid=\"true\"").has_not("value=\"x\"");
    let unknown = [("email", "nobody@test.com"), ("password", "wrong-password")];
    let rejected = browser.submit("/auth/signin", "/auth/signin", &unknown).await.is(400);
    rejected.has("Invalid credentials").has("value=\"nobody@test.com\"").has_not("wrong-password");

    let (seller, _) = Browser::signed_up().await;
    let fields = [("title", "Front row"), ("price", "1.999"), ("currency", "USD"), ("venue", "Hall \"A\" <1>")];
    let rejected = seller.submit("/tickets/new", "/tickets/new", &fields).await.is(400);
    let rejected = rejected.has("id=\"price-error\"").has("value=\"Front row\"").has("value=\"1.999\"");
    rejected.has("Hall &#34;A&#34; &#60;1&#62;");
}

#[tokio::test(start_paused = true)]
async fn expired_forms_keep_the_input_and_can_be_resent() {
    const OLD: (&str, &str) = ("csrf", "of-another-time");
    let (seller, _) = Browser::signed_up().await;
    let ticket = [("title", "Late \"show\""), ("price", "12.50"), ("currency", "EUR"), ("venue", "Old Hall")];
    let form = seller.get("/tickets/new").await.form("/tickets/new");
    let rejected = seller.post("/tickets/new", &filled(&form, &[&ticket[..], &[OLD]].concat())).await.is(403);
    let rejected = rejected.has("open for too long").has("Late &#34;show&#34;").has("value=\"12.50\"");
    let rejected = rejected.has("value=\"Old Hall\"").has("<option selected>EUR");
    seller.get("/sell").await.is(200).has("You sell nothing yet");
    let again = rejected.form("/tickets/new");
    seller.post("/tickets/new", &filled(&again, &ticket)).await.is(303);
    seller.get("/sell").await.is(200).has("€12.50");

    let csv = "title,price\nKept line,5\n";
    for action in ["/sell/import", "/sell/import/confirm"] {
        seller.post(action, &[OLD, ("csv", csv)]).await.is(403).has("open for too long").has("Kept line,5");
    }
    seller.post("/account/email", &[OLD, ("email", "new@test.com")]).await.is(403).has("new@test.com");
    seller.post("/verify", &[OLD, ("token", "a.b.c")]).await.is(403).has("a.b.c").has_not("is not valid");
    let stranger = Browser::new();
    stranger.get("/auth/signin").await.is(200);
    let typed = [OLD, ("email", "late@test.com"), ("password", PASSWORD)];
    for action in ["/auth/signup", "/auth/signin"] {
        let rejected = stranger.post(action, &typed).await.is(403).has("open for too long");
        rejected.has("value=\"late@test.com\"").has_not(PASSWORD);
    }
    stranger.post("/auth/forgot", &typed).await.is(403).has("value=\"late@test.com\"");
}

#[tokio::test(start_paused = true)]
async fn a_browser_without_cookies_is_told_what_it_lacks() {
    let form = Browser::new().get("/auth/signin").await.form("/auth/signin");
    let fields = [("email", "private@test.com"), ("password", PASSWORD)];
    let rejected = Browser::new().post("/auth/signin", &filled(&form, &fields)).await.is(403);
    rejected.has("allow cookies for this site").has("value=\"private@test.com\"");
}

#[tokio::test(start_paused = true)]
async fn input_survives_a_new_sign_in() {
    let (seller, email) = Browser::signed_up().await;
    let form = seller.get("/tickets/new").await.form("/tickets/new");
    seller.submit("/auth/signout", "/auth/signout", &[]).await.is(303);
    let ticket = [("title", "Signed out & back"), ("price", "30"), ("currency", "GBP"), ("row", "7")];
    let to_sign_in = seller.post("/tickets/new", &filled(&form, &ticket)).await.is(303).location;
    assert!(to_sign_in.starts_with("/auth/signin?next=%2Ftickets%2Fnew%3F"), "{to_sign_in}");
    let credentials = [("email", email.as_str()), ("password", PASSWORD)];
    let back = seller.submit(&to_sign_in, "/auth/signin", &credentials).await.is(303).location;
    let kept = seller.get(&back).await.is(200).has("You were signed out in between");
    let kept = kept.has("value=\"Signed out &#38; back\"").has("value=\"30\"").has("<option selected>GBP");
    seller.post("/tickets/new", &filled(&kept.form("/tickets/new"), &ticket)).await.is(303);
    let csv = [("csv", "title,price\nKept line,5\n")];
    seller.submit("/auth/signout", "/auth/signout", &[]).await.is(303);
    seller.post("/sell/import", &csv).await.is(401).has("Kept line,5").has("sign in in another tab");
}

#[tokio::test(start_paused = true)]
async fn a_form_without_its_token_or_with_anothers_does_nothing() {
    let ticket = a_ticket("forged").await;
    let here = format!("/tickets/{ticket}");
    let (browser, _) = Browser::signed_up().await;
    let (other, _) = Browser::signed_up().await;
    let buy = format!("{here}/buy");
    let foreign = other.get(&here).await.form(&buy);
    for token in ["", "nonsense", foreign["csrf"].as_str()] {
        let fields = [("price", "20.00"), ("csrf", token)];
        browser.post(&buy, &fields).await.is(403).has("open for too long").has("Buy this ticket");
    }
    let request = network::HTTP.post(format!("{}{buy}", browser.url)).header("origin", "https://evil.example");
    browser.send(request.form(&[("price", "20.00")])).await.is(403).has("another site");
    browser.get("/orders").await.is(200).has("No orders yet");
}

#[tokio::test(start_paused = true)]
async fn the_token_of_a_visitor_without_a_session_serves_no_other_browser_and_no_session() {
    let (browser, other) = (Browser::new(), Browser::new());
    let token = browser.get("/auth/signup").await.after("name=\"csrf\" value=\"");
    let email = holdfast_testkit::client::new_email();
    let fields = [("email", email.as_str()), ("password", holdfast_testkit::client::PASSWORD), ("csrf", &token)];
    other.get("/auth/signup").await.is(200);
    other.post("/auth/signup", &fields).await.is(403);
    browser.post("/auth/signup", &fields).await.is(303);
    let buy = format!("/tickets/{}/buy", a_ticket("planted").await);
    browser.post(&buy, &[("price", "20.00"), ("csrf", &token)]).await.is(403).has("open for too long");
}

#[tokio::test(start_paused = true)]
async fn a_form_at_another_address_than_the_public_one_names_it() {
    let settings = with_flags([(ShopSetting::PublicUrl, "https://tickets.example")]);
    let mut browser = Client::anonymous(&World::shared().await.with(settings)).with("accept", "text/html");
    let form = Some(("application/x-www-form-urlencoded", b"email=a%40b.de&password=passw0rd&csrf=x".to_vec()));
    let response = browser.send_raw("POST", "/auth/signin", form).await;
    assert!(response.text.contains("This service is to be reached at https://tickets.example"), "{response:?}");
}

#[tokio::test(start_paused = true)]
async fn a_form_that_was_carried_out_says_so_when_it_comes_changed() {
    let (seller, _) = Browser::signed_up().await;
    let form = seller.get("/tickets/new").await.form("/tickets/new");
    let first = [("title", "Sent before"), ("price", "10"), ("said", "USD 10.00"), ("currency", "USD")];
    seller.post("/tickets/new", &filled(&form, &first)).await.is(303);
    let changed = [("title", "Sent before"), ("price", "12"), ("said", "USD 12.00"), ("currency", "USD")];
    let rejected = seller.post("/tickets/new", &filled(&form, &changed)).await.is(422);
    rejected.has("We have carried this form out already").has("value=\"12\"");
}

#[tokio::test(start_paused = true)]
async fn answers_to_forms_are_marked_for_the_script() {
    const MARK: &str = " data-answer>";
    let (seller, _) = Browser::signed_up().await;
    seller.get("/sell/import").await.is(200).has_not(MARK);
    let lines = [("csv", "title,price\nMarked line,5\n")];
    seller.submit("/sell/import", "/sell/import", &lines).await.is(200).has("id=\"import-confirm\"").has(MARK);
}

#[tokio::test(start_paused = true)]
async fn every_address_of_a_form_can_be_opened() {
    let here = format!("/tickets/{}", a_ticket("Opened").await);
    let (browser, _) = Browser::signed_up().await;
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    let forms: [(&str, &[&str]); 4] = [
        (&here, &["buy", "join", "leave", "watch", "unwatch", "price", "withdraw", "relist"]),
        (&order, &["pay", "extend", "cancel", "refund-request"]),
        ("/sell/import", &["confirm"]),
        ("/account", &["email", "password", "verification", "sessions/revoke", "sessions/7/revoke", "keys", "erase"]),
    ];
    for (page, forms) in forms {
        for form in forms {
            assert_eq!(browser.get(&format!("{page}/{form}")).await.is(303).location, page, "{form}");
        }
        browser.get(page).await.is(200);
    }
}
