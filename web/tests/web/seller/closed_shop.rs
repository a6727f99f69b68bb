//! A shop in which only approved accounts sell, and the operator's checklist.

use holdfast_ledger::entities::ShopSetting::{HelpAddress, PrivacyUrl, TermsUrl};
use holdfast_testkit::client::Client;
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::{self, Show, rejected};
use holdfast_testkit::world::{World, with_flags};
use serde_json::{Value, json};

use crate::browser::Browser;

const SELLERS: &str = "/operator/sellers";

/// Returns what anybody can buy: the shows with their free tickets, and the loose tickets.
async fn on_sale(url: &str) -> [Value; 2] {
    let mut visitor = Client::anonymous(url);
    [visitor.get("/api/shows").await.is(200).body, visitor.get("/api/tickets").await.is(200).body]
}

#[tokio::test(start_paused = true)]
async fn a_second_account_finds_no_way_to_sell_by_any_page_route_or_key() {
    let world = World::fresh().await;
    let url = world.url.as_str();
    let (mut theatre, mut stranger) = (Person::at(url).await, Person::at(url).await);
    // The stranger has prepared all that they could while the shop was open.
    let (mut draft, mut open) =
        (Show::draft(&stranger.client, json!({})).await, Show::draft(&stranger.client, json!({})).await);
    draft.category(json!({"name": "Floor", "price": 5, "capacity": 5})).await;
    let floor = open.category(json!({"name": "Floor", "price": 5, "capacity": 1})).await;
    let stalls = open.category(json!({"name": "Stalls", "price": 5})).await;
    open.publish().await;
    let (listed, withdrawn) = (stranger.client.ticket("5").await, stranger.client.ticket("5").await);
    assert!(stranger.client.delete(&format!("/api/tickets/{withdrawn}")).await.status < 300);
    let mut accomplice = Person::at(url).await;
    stranger.employ(&mut accomplice, "manager").await;
    let browser = Browser::signed_in_at(url, &stranger.email).await;
    let token = browser.get("/tickets/new").await.is(200).form("/tickets/new")["csrf"].clone();

    let operator = Browser::signed_in_at(url, &Person::operator(&world).await.email).await;
    let approve = format!("{SELLERS}/approve");
    operator.submit(SELLERS, &format!("{SELLERS}/policy"), &[("policy", "approved")]).await.is(303);
    operator.submit(SELLERS, &approve, &[("email", "nobody@test.example")]).await.is(400).has("No account has this");
    operator.submit(SELLERS, &approve, &[("email", &theatre.email)]).await.is(303);
    let mut play = Show::draft(&theatre.client, json!({})).await;
    play.category(json!({"name": "Floor", "price": 20, "capacity": 5})).await;
    play.publish().await;
    let before = on_sale(url).await;

    let ticket = json!({"title": "Seat", "price": 5});
    let elsewhere = json!({"title": "Seat", "price": 5, "eventName": "Gala", "startsAt": shows::START});
    let plan = json!({"text": "row,seats,category,price\nP,1-2,Plan,20", "createCategories": true});
    let ways = [
        ("POST", "/api/tickets".to_string(), ticket.clone()),
        ("POST", "/api/tickets/bulk".into(), json!([ticket])),
        ("POST", format!("/api/tickets/{withdrawn}/relist"), json!({})),
        ("PUT", format!("/api/tickets/{listed}"), elsewhere),
        ("POST", "/api/shows".into(), shows::details()),
        ("POST", draft.path("/publish"), Value::Null),
        ("POST", open.path("/categories"), json!({"name": "Box", "price": 5, "capacity": 5})),
        ("PUT", open.path(&format!("/categories/{floor}")), json!({"name": "Floor", "price": 5, "capacity": 9})),
        ("POST", open.path("/seats"), json!({"segments": [shows::segment(&stalls, "Stalls", "A", 2)]})),
        ("POST", open.path("/plan"), plan),
        ("POST", open.path("/move"), json!({"venue": "Corn Exchange"})),
        ("PATCH", open.path(""), json!({"name": "The theatre's play"})),
    ];
    // The stranger's own manager has no more rights than they have.
    for mut client in [stranger.program(url).await, stranger.client.clone(), accomplice.client] {
        for (method, path, body) in &ways {
            let response = client.send(method, path, Some(body.clone()).filter(|body| !body.is_null())).await;
            assert_eq!(
                (response.status, response.code()),
                (403, "seller_not_approved"),
                "{method} {path}: {response:?}"
            );
        }
    }
    let category = json!({"name": "Mine", "price": 5, "capacity": 5});
    assert_eq!(stranger.client.post(&play.path("/categories"), category).await.code(), "not_owner");
    assert_eq!(
        stranger.client.put("/api/users/me/workplace", json!({ "organiserId": theatre.id })).await.code(),
        "not_owner"
    );

    for page in ["/tickets/new", "/sell/shows/new", "/sell/import"] {
        browser.get(page).await.is(403).has("Only approved accounts sell here");
    }
    let typed = [("csrf", token.as_str()), ("title", "Seat"), ("price", "5"), ("currency", "USD")];
    browser.post("/tickets/new", &typed).await.is(403).has("Only approved accounts sell here");
    let publish = format!("/sell/shows/{}/publish", draft.id);
    browser.post(&publish, &[("csrf", token.as_str()), ("organiserName", "Theatre")]).await.is(403);
    let (buyer, _) = Browser::signed_up_at(url).await;
    for visitor in [&Browser::at(url), &buyer] {
        for page in ["/".to_string(), format!("/shows/{}", play.id), format!("/tickets/{listed}")] {
            visitor.get(&page).await.is(200).has_not("href=\"/sell").has_not("href=\"/tickets/new");
        }
    }
    browser.get("/sell").await.is(200).has_not("/sell/shows/new").has_not("/tickets/new").has_not("/sell/import");
    assert_eq!(on_sale(url).await, before);

    // What was on sale stays so, and an approval can end.
    Client::signed_up(url).await.order(&listed).await;
    operator.submit(SELLERS, &approve, &[("end", &theatre.id)]).await.is(303);
    rejected(&theatre.client.post("/api/shows", shows::details()).await, 403, "seller_not_approved", None);
    operator.get("/operator/audit").await.is(200).has("Changed who may sell").has(&format!(">{}</a>", theatre.email));
}

#[tokio::test(start_paused = true)]
async fn the_checklist_shows_the_state_of_each_line() {
    let world = World::fresh().await;
    let email = Person::operator(&world).await.email;
    let operator = Browser::signed_in_at(&world.url, &email).await;
    Show::standing(&world.url, 5, 9).await;
    let mut first = operator.get("/operator").await.is(200).has_not(">Ready<").has("get no receipts: 1.");
    for state in
        ["Anybody with an account.", "The sandbox.", "No test email", "Missing: ", "None are scheduled", "One. "]
    {
        first = first.has(state);
    }
    operator.submit(SELLERS, &format!("{SELLERS}/policy"), &[("policy", "approved")]).await.is(303);
    operator.get("/operator").await.is(200).has_not(">Ready<").has("none is approved");
    operator.submit(SELLERS, &format!("{SELLERS}/approve"), &[("email", &email)]).await.is(303);
    operator.submit("/operator/go-live", "/operator/go-live/test-email", &[]).await.is(303);
    let linked =
        world.with(with_flags([HelpAddress, TermsUrl, PrivacyUrl].map(|link| (link, "https://tickets.example/page"))));
    let later = operator.at_another(&linked).get("/operator").await.is(200).has("waits for the notifications service");
    assert_eq!(later.has(">Privacy</a>").html.matches(">Ready<").count(), 2, "who may sell, and the links");
}
