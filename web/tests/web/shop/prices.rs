//! Prices with a period, a limit and a code on the buyers' pages and in the category's form, without JavaScript.

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{Show, segment};
use serde_json::{Value, json};

use super::shows::page;
use crate::browser::{Browser, Page, filled};

const PAST: &str = "2020-01-01T00:00:00Z";

fn seats(page: &Page) -> Vec<String> {
    page.html.split("name=\"seat\" value=\"").skip(1).map(|rest| rest.split('"').next().unwrap().into()).collect()
}

/// Publishes a show with one row of four seats at 32 dollars, and these named prices. Returns it with its category.
async fn theatre(members: Value, prices: Value) -> (Show, String) {
    let mut show = Show::draft(&Client::new().await, members).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 32, "prices": prices})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Front", "A", 4)]})).await.is(200);
    show.publish().await;
    (show, stalls)
}

#[tokio::test(start_paused = true)]
async fn one_order_has_a_number_for_each_kind_of_each_category() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let early = show.category(json!({"name": "Early bird", "price": 8, "capacity": 9})).await;
    let prices = json!([
        {"name": "First", "price": 10, "limit": 1},
        {"name": "Gone", "price": 5, "until": PAST},
        {"name": "Door", "price": 15, "from": "2098-06-02T17:00:00Z"},
    ]);
    let advance = show.category(json!({"name": "Advance", "price": 12, "capacity": 9, "prices": prices})).await;
    show.publish().await;
    let (browser, here, best) = (Browser::new(), page(&show), format!("{}/best", page(&show)));
    let open = browser.get(&here).await.is(200).has("Only 1 left at this price").has("From Mon 2 Jun, 10:00");
    let open = open.has_not("Gone</bdi>").has_not("type=\"radio\"").has_not(&format!("named-{advance}-2"));
    let fields = [format!("standard-{early}"), format!("standard-{advance}")];
    let open = open.has("Later: $12.00").has_not(&format!("named-{advance}-0"));
    let chosen = [(fields[0].as_str(), "1"), (fields[1].as_str(), "2")];
    let slower = Browser::new();
    let stale = slower.get(&here).await;
    let order = browser.answer(open, &best, &chosen).await.is(303).location;
    browser.get(&order).await.is(200).has("Pay $30.00").has("the rest have the next one");
    slower.answer(stale, &best, &chosen).await.is(400).has("The price has changed").has_not("Only 1 left");
    assert_eq!(show.stock().await, [15, 3, 0]);
}

#[tokio::test(start_paused = true)]
async fn seats_and_standing_tickets_mix() {
    let (mut show, stalls) = theatre(json!({}), json!([{"name": "Reduced", "price": 24}])).await;
    let floor = show.category(json!({"name": "Standing", "price": 10, "capacity": 9})).await;
    let (browser, here) = (Browser::new(), page(&show));
    let mix = format!("{here}?mix=true");
    browser.get(&here).await.is(200).has("$24.00");
    let fields = [format!("standard-{stalls}"), format!("named-{stalls}-0"), format!("standard-{floor}")];
    let chosen: Vec<(&str, &str)> = fields.iter().map(|field| (field.as_str(), "1")).collect();
    let order = browser.submit(&mix, &format!("{here}/best"), &chosen).await.is(303).location;
    browser.get(&order).await.is(200).has("Pay $66.00");
}

#[tokio::test(start_paused = true)]
async fn each_ticked_seat_gets_a_choice_of_price_before_it_is_held() {
    let (mut show, _) = theatre(json!({}), json!([{"name": "Reduced", "price": 24}])).await;
    let (browser, here) = (Browser::new(), page(&show));
    let open = browser.get(&here).await.is(200);
    let all = seats(&open);
    let ticked = [("seat", all[0].as_str()), ("seat", all[1].as_str())];
    let asked =
        browser.answer(open, &format!("{here}/best"), &ticked).await.is(200).has("Choose a price for each seat");
    let [first, second] = [0, 1].map(|at| format!("price-{}", all[at].split('=').next().unwrap()));
    let asked = asked.has(&format!("name=\"{first}\"")).has("Price of Front, row A, seat 2").has("Reduced, $24.00");
    assert_eq!(show.stock().await, [4, 0, 0]);
    let map = format!("{here}/seats");
    let priced = |reduced| [ticked[0], ticked[1], (first.as_str(), "32.00="), (second.as_str(), reduced)];
    let again = browser.answer(asked, &map, &priced("20.00=Reduced")).await.is(409).has("A price has changed");
    let order = browser.answer(again, &map, &priced("24.00=Reduced")).await.is(303).location;
    browser.get(&order).await.is(200).has("Pay $56.00").has("Reduced");
}

#[tokio::test(start_paused = true)]
async fn the_map_has_the_current_price_and_a_pair_passes_its_limit() {
    let (show, _) = theatre(json!({}), json!([{"name": "Early", "price": 20, "limit": 1}])).await;
    let (browser, map) = (Browser::signed_up().await.0, format!("{}/seats", page(&show)));
    let open =
        browser.get(&map).await.is(200).has("Seat 1, Stalls, $20.00").has("Only 1 left at this price. Later: $32.00");
    let (all, hidden) = (seats(&open), open.form(&map));
    let fields = filled(&hidden, &[("seat", &all[0]), ("seat", &all[1])]);
    let order = browser.post(&map, &fields).await.is(303).location;
    assert_eq!(browser.post(&map, &fields).await.is(303).location, order, "a second click leads to the same order");
    browser.get(&order).await.is(200).has("Pay $52.00").has("the rest have the next one");
}

#[tokio::test(start_paused = true)]
async fn a_link_with_a_code_opens_the_presale_on_all_pages_of_the_show() {
    let fans = json!([{"name": "Fans", "price": 25, "code": "<b>&Fans", "from": PAST}]);
    let (show, stalls) = theatre(json!({"saleStartsAt": "2098-06-02T17:00:00Z"}), fans).await;
    let (here, best) = (page(&show), format!("{}/best", page(&show)));
    let stranger = Browser::new();
    stranger.get(&here).await.is(200).has("Do you have a code?").has_not("$25.00").has_not("id=\"hold\"");
    stranger.get(&format!("{here}?code=guess")).await.is(200).has("This code is not valid").has_not("$25.00");

    let fan = Browser::new();
    let opened = fan.get(&format!("{here}?code=%3CB%3E%26fans")).await.is(200).has("is applied").has("$25.00");
    let opened = opened.has_not("<B>").has_not("On sale from");
    // The head describes the public page, for shared links.
    assert!(!opened.html.split("<main").nth(1).unwrap().contains("$32.00"), "{}", opened.html);
    fan.get(&format!("{here}/seats")).await.is(200).has("Fans, $25.00").has_not("Standard, ");
    let field = format!("named-{stalls}-0");
    let order = fan.submit(&here, &best, &[(&field, "2"), ("code", "<b>&fans")]).await.is(303).location;
    fan.get(&order).await.is(200).has("Pay $50.00");
    fan.get(&format!("{here}?code=")).await.is(200).has("On sale from");
    fan.get(&here).await.is(200).has_not("is applied");
}

#[tokio::test(start_paused = true)]
async fn a_seats_own_page_leads_to_the_event_if_its_price_has_rules() {
    let (mut show, stalls) = theatre(json!({}), json!([{"name": "Reduced", "price": 24}])).await;
    let plan = show.send("GET", "/seats", Value::Null).await.is(200).body;
    let (browser, seat) = (Browser::new(), format!("/tickets/{}", plan[0]["seats"][0]["ticketId"].as_str().unwrap()));
    browser.get(&seat).await.is(200).has("Buy this ticket for $32.00");
    for rules in [
        json!({"name": "Stalls", "price": 32, "prices": [{"name": "Early", "price": 20, "limit": 2}]}),
        json!({"name": "Stalls", "price": 32, "codeOnly": true}),
    ] {
        show.send("PUT", &format!("/categories/{stalls}"), rules).await.is(200);
        browser.get(&seat).await.is(200).has("Buy tickets for this event").has_not("id=\"buy\"");
    }
    let listed = show.organiser.get("/api/shows?seller=me").await.is(200).body;
    assert_eq!(listed[0]["free"], 4, "the organiser's list counts hidden seats");
}

#[tokio::test(start_paused = true)]
async fn the_form_saves_the_rules_and_a_change_of_all_prices_keeps_them() {
    const NEW: &str = "/sell/shows/new";
    let (organiser, _) = Browser::signed_up().await;
    let details =
        [("name", "Night"), ("venue", "Fabric, London"), ("startsAt", "2091-04-10T22:00"), ("currency", "GBP")];
    let manage = organiser.submit(NEW, NEW, &details).await.is(303).location.replace("?done=created", "");
    let add = format!("{manage}/categories/new");
    let form = |tax, until| {
        let category = [("name", "Entry"), ("price", "15"), ("capacity", "100"), ("taxRate", tax), ("codeOnly", "yes")];
        let named = [("priceName1", "Fans"), ("price1", "8"), ("priceLimit1", "50"), ("priceCode1", " Owl ")];
        [&category[..], &named, &[("priceFrom1", "2091-01-02T10:00"), ("priceUntil1", until)]].concat()
    };
    let early = organiser.submit(&add, &add, &form("7,7 %", "2091-01-01T10:00")).await.is(400);
    early.has("id=\"priceUntil1-error\">The period must end after it begins");
    let high = organiser.submit(&add, &add, &form("120", "2091-02-01T10:00")).await.is(400);
    high.has("id=\"taxRate-error\">The tax rate cannot be above 100 %");
    organiser.submit(&add, &add, &form("7,7 %", "2091-02-01T10:00")).await.is(303);

    organiser.submit(&format!("{manage}/prices"), &format!("{manage}/prices/save"), &[]).await.is(303);
    let listed = organiser.get(&manage).await.is(200).has("only by code").has("50 of 50 left · code Owl");
    let edit = format!("{manage}/categories/0{}", listed.after("/categories/0"));
    let saved = organiser.get(&edit).await.is(200).has("name=\"taxRate\" value=\"7.7\"").has("?code=Owl");
    saved.has("name=\"priceUntil0\" value=\"2091-02-01T10:00\"").has("name=\"pricePrevious0\" value=\"Fans\"");
}

#[tokio::test(start_paused = true)]
async fn a_concession_is_never_suggested() {
    let prices = json!([{"name": "Carer", "price": 0, "limit": 9}, {"name": "Young", "price": 5, "limit": 9, "byNameOnly": true}]);
    let (show, _) = theatre(json!({}), prices).await;
    let open = Browser::new().get(&page(&show)).await;
    assert_eq!(open.html.matches(" selected>").count(), 1);
    open.has("data-minor=\"3200\" selected>");
}

#[tokio::test(start_paused = true)]
async fn the_links_to_other_dates_carry_a_code_that_opens_them() {
    let (sale, presale) =
        ("2098-01-01T10:00", json!([{"name": "Friends", "price": 32, "from": PAST, "code": "AM1C1"}]));
    let (first, _) = theatre(json!({"saleStartsAt": sale}), presale.clone()).await;
    let mut second = Show::draft(&first.organiser, json!({"saleStartsAt": sale, "productionId": first.id})).await;
    second.category(json!({"name": "Floor", "price": 32, "capacity": 9, "prices": presale})).await;
    second.publish().await;
    let open = Browser::new().get(&format!("{}?code=AM1C1", page(&first))).await.is(200);
    open.has(&format!("href=\"{}?code=AM1C1\"", page(&second))).has_not("On sale from");
}
