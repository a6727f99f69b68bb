//! The people behind the site, as pages name them.

use holdfast_ledger::entities::ShopSetting;
use holdfast_testkit::world::{World, with_flags};

use crate::browser::{Browser, a_ticket};

#[tokio::test(start_paused = true)]
async fn every_page_leads_to_help_and_terms() {
    let (help, terms) = ("help@tickets.example", "https://tickets.example/terms");
    let named = with_flags([(ShopSetting::HelpAddress, help), (ShopSetting::TermsUrl, terms)]);
    let (buyer, _) = Browser::signed_up().await;
    let here = format!("/tickets/{}", a_ticket("Helped").await);
    let order = buyer.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    buyer.get(&order).await.is(200).has("Reply to the email that confirmed your order").has_not(">Help: ");

    let named = buyer.at_another(&World::shared().await.with(named));
    for page in ["/", "/orders", "/nowhere", &here] {
        let page = named.get(page).await.has("<a href=\"mailto:help@tickets.example\">Help: help@tickets.example</a>");
        page.has(&format!("<a href=\"{terms}\">Terms</a>"));
    }
    let paid = named.get(&order).await.is(200);
    let number = paid.html.split("name the order <strong>").nth(1).unwrap().split('<').next().unwrap().to_string();
    paid.has(&format!("<a href=\"mailto:{help}?subject=Order%20{number}\">{help}</a>"));
}
