//! No page of a buyer or a gate has text from outside the catalogue.

use std::collections::BTreeSet;
use std::path::Path;

use holdfast_testkit::client::{Client, new_email};
use holdfast_testkit::gates::{Gate, tonight};
use holdfast_testkit::pseudo::{self, english_words, html_text, pdf_text};
use holdfast_testkit::read_until;
use holdfast_testkit::shows::{START, Show, segment};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::languages::turn_on;
use crate::browser::{Browser, Page};

fn read(path: impl AsRef<Path>) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    match std::fs::read_dir(&path) {
        Ok(entries) => entries.map(|entry| read(entry.unwrap().path())).collect(),
        Err(_) => std::fs::read_to_string(path).unwrap(),
    }
}

/// Returns the strings that follow `before` in a text.
fn named(text: &str, before: &str) -> BTreeSet<String> {
    text.split(before).skip(1).filter_map(|rest| rest.split('"').nth(1)).map(String::from).collect()
}

fn buyers_source() -> String {
    ["ui", "shop", "wallet", "door", "account"].map(|directory| read(format!("src/{directory}"))).concat()
}

/// This covers the branches that the tour below does not reach.
#[test]
fn their_templates_have_no_words() {
    let mut names = Vec::from_iter(named(&buyers_source(), "#[template(path"));
    names.retain(|name| !name.starts_with("sell_") && name != "claim.html");
    assert!(names.len() > 30);
    while let Some(name) = names.pop() {
        let mut source = read(format!("templates/{name}"));
        names.extend(["% include", "% extends", "% import"].iter().flat_map(|word| named(&source, word)));
        for (start, end) in [("{#", "#}"), ("{%", "%}"), ("{{", "}}")] {
            source = source.split(end).map(|part| part.split(start).next().unwrap()).collect();
        }
        assert_eq!(english_words(&html_text(&format!("<p>{source}"))), BTreeSet::new(), "{name}");
    }
}

#[derive(Default)]
struct Tour {
    seen: BTreeSet<String>,
    findings: BTreeSet<String>,
}

impl Tour {
    fn check(&mut self, place: &str, text: &str) {
        self.findings.extend(english_words(text).iter().map(|word| format!("{word} in {place}")));
    }

    fn form(&mut self, page: Page) {
        self.check(&format!("a response with status {}", page.status), &html_text(&page.has("<html lang=\"ru\"").html));
    }

    /// Reads the pages, and all that they link to.
    async fn walk(&mut self, browser: &Browser, starts: &[&str]) {
        let (mut open, mut known) = (Vec::from_iter(starts.iter().map(ToString::to_string)), BTreeSet::new());
        while let Some(url) = open.pop() {
            let path = url.split(['?', '#']).next().unwrap().to_string();
            if !path.starts_with('/')
                || ["/assets", "/api", "/sell", "/tickets/new"].iter().any(|it| path.starts_with(it))
                || !known.insert(path.clone())
            {
                continue;
            }
            let page = browser.get(&url).await;
            let text = match page.headers.get("content-type").map_or("", |it| it.to_str().unwrap()).split(';').next() {
                Some("application/pdf") => pdf_text(&browser.file(&url).await),
                Some("text/calendar") => page
                    .html
                    .replace("\r\n ", "")
                    .replace("\\n", " ")
                    .lines()
                    .filter(|it| it.starts_with("DESC"))
                    .collect(),
                Some("text/html") => html_text(&page.html),
                _ => String::new(),
            };
            self.check(&path, &text);
            let links =
                named(&page.html, " href=").into_iter().filter(|it| !it.contains("lang=") && !it.ends_with("/emails"));
            open.splice(..0, links.map(|link| link.replace("&#38;", "&")).chain([page.location]));
            self.seen.extend((page.status < 400).then_some(path));
        }
    }

    fn has_seen(&self, route: &str) -> bool {
        let fits = |path: &String| {
            route.split('/').zip(path.split('/')).all(|(part, own)| part.starts_with('{') || part == own)
        };
        self.seen.iter().any(|path| path.matches('/').count() == route.matches('/').count() && fits(path))
    }
}

async fn seated(organiser: &Client, details: Value) -> (Show, String) {
    let mut show = Show::draft(organiser, details).await;
    let category = show.category(json!({ "name": "Партер", "price": 20 })).await;
    show.send("POST", "/seats", json!({ "segments": [segment(&category, "1", "2", 9)] })).await;
    show.publish().await;
    let page = format!("/shows/{}", show.id);
    (show, page)
}

async fn tour_bank_transfer(tour: &mut Tour, show: &mut Show) {
    let permission = format!("/api/operator/users/{}/organiser", show.organiser.user_id().await);
    Client::operator().await.put(&permission, json!({ "bankTransfers": true })).await.is(200);
    let account = json!({ "holder": "Театр", "iban": "DE89370400440532013000" });
    show.organiser.put("/api/organisers/me/bank-account", account).await.is(200);
    show.send("PATCH", "", json!({ "bankTransfer": { "percentMax": 100 } })).await.is(200);
    let (buyer, mut client) = Browser::with_client().await;
    let order = buyer.hold(&format!("/shows/{}", show.id), "best").await;
    let chosen = format!("{order}?pay=transfer");
    tour.form(buyer.get(&chosen).await);
    crate::shop::bank_transfers::verify(World::shared().await, &mut client).await;
    tour.form(buyer.get(&chosen).await);
    buyer.submit(&chosen, &format!("{order}/bank-transfer"), &[("payer", "Школа")]).await.is(303);
    tour.walk(&buyer, &[&order]).await;
    tour.form(buyer.get(&buyer.submit(&order, &format!("{order}/cancel"), &[]).await.location).await);
}

/// Buys a season of one date, which a second one renews.
async fn tour_season(tour: &mut Tour, organiser: &Client) {
    let season = async |renews: Option<&str>| {
        let (show, _) =
            seated(organiser, json!({ "name": if renews.is_some() { "Финал" } else { "Матч" }, "venue": "Зал" })).await;
        let price = json!({ "category": "Партер", "name": "Полный", "total": 20 });
        let mut body = json!({ "name": "Сезон", "showIds": [show.id], "prices": [price] });
        if let Some(earlier) = renews {
            body["renews"] = json!({ "seasonId": earlier, "until": "2099-01-01T00:00:00Z" });
        }
        organiser.clone().post("/api/seasons", body).await.is(201).id()
    };
    let (first, buyer) = (season(None).await, Browser::new());
    let page = format!("/seasons/{first}");
    let ticket = buyer.get(&page).await.after("name=\"seat\" value=\"").split('=').next().unwrap().to_string();
    let chosen = [("seat", ticket.as_str()), (&format!("price-{ticket}"), "2000=Полный")];
    let order = buyer.submit(&page, &page, &chosen).await.is(303).location;
    tour.form(buyer.get(&order).await);
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa"), ("email", "b@example.org")]).await.is(303);
    season(Some(&first)).await;
    tour.walk(&buyer, &[&page, &order]).await;
}

#[tokio::test(start_paused = true)]
async fn every_page_and_pdf_is_in_the_pseudo_language() {
    if pseudo::rerun_in_own_process() {
        return;
    }
    pseudo::install();
    turn_on(json!([pseudo::TAG, "en"])).await;
    let (mut tour, mut organiser) = (Tour::default(), Client::new().await);
    organiser.put("/api/organisers/me", json!({ "name": "Театр" })).await.is(200);
    let (mut show, page) = seated(&organiser, json!({ "name": "Чайка", "venue": "Зал" })).await;
    let (mut busy, busy_page) =
        seated(&organiser, json!({ "name": "Чайка", "venue": "Зал", "startsAt": tonight() })).await;
    busy.send("PUT", "/room", json!({ "mode": "anonymous" })).await.is(200);
    let loose =
        json!({ "title": "Место", "price": 20, "eventName": "1984", "venue": "Клуб", "startsAt": START, "seat": "3" });
    let loose = format!("/tickets/{}", Client::new().await.post("/api/tickets", loose).await.is(201).id());
    let (guest, (member, _), gate) =
        (Browser::new(), Browser::signed_up().await, Gate::of(&organiser, &show.id, "Вход").await.page());
    let event = "/events/1984/2099-06-27T02:10Z";
    let [dates, seats, resale] = ["dates", "seats", "resale"].map(|rest| format!("{page}/{rest}"));
    let links =
        ["/auth/reset?token=1", "/auth/verify?token=1", "/auth/guest?token=1", "/unsubscribe?token=1", "/nothing"];
    let starts = ["/", &loose, event, &format!("{event}/calendar.ics"), &dates, &seats, &format!("{busy_page}/room")];
    tour.walk(&guest, &[&links[..], &starts].concat()).await;
    tour.form(guest.submit("/auth/signin", "/auth/signin", &[("email", &new_email()), ("password", "12345678")]).await);
    tour.form(guest.submit("/auth/signup", "/auth/signup", &[("email", "1"), ("password", "1")]).await);

    let mut order = String::new();
    for (token, status) in [("tok_chargeDeclined", 402), ("tok_visa", 303)] {
        order = guest.hold(&page, "best").await;
        tour.walk(&guest, &[&order]).await;
        let typed = [("token", token), ("email", "a@example.org")];
        let response = guest.submit(&order, &format!("{order}/pay"), &typed).await.is(status);
        tour.check("the response to a payment", &html_text(&response.html));
    }
    let held = async || guest.get("/api/users/me/tickets").await.html.parse::<Value>().unwrap();
    let held = read_until("the payment is captured", held, |held| held[0]["resalePriceMax"] == 20).await;
    let [first, second] = [0, 1].map(|at| held[at]["ticketId"].as_str().unwrap());
    let files =
        ["receipt", "answers", "calendar.ics", &format!("tickets/{first}")].map(|rest| format!("{order}/{rest}"));
    tour.walk(&guest, &files.each_ref().map(String::as_str)).await;
    let code = held[0]["code"].as_str().unwrap();
    tour.walk(&member, &[&format!("/verify?token={code}"), &format!("{gate}?q=a@example.org"), "/auth/signout"]).await;
    tour.form(member.submit(&gate, &format!("{gate}/scan"), &[("code", code)]).await);

    let (send, resell) = (format!("/my/tickets/{first}/send"), format!("/my/tickets/{second}/resell"));
    let transfer = guest.submit(&send, &send, &[("ticket", first), ("way", "link")]).await.is(303).location;
    let token = guest.get(&transfer).await.after("/transfers/accept?token=");
    tour.form(guest.submit(&resell, &resell, &[("price", "25")]).await);
    guest.submit(&resell, &resell, &[("price", "12")]).await.is(303);
    member.hold(&loose, "buy").await;
    tour.walk(&member, &[&format!("/transfers/accept?token={}", token.split('<').next().unwrap()), &resale]).await;
    tour.walk(&guest, &[&transfer, &resell, &loose]).await;
    tour_bank_transfer(&mut tour, &mut show).await;
    tour_season(&mut tour, &organiser).await;
    guest.get("/?lang=en").await.is(303);
    let pdf = pdf_text(&guest.file(&format!("/my/tickets/{first}/tickets.pdf")).await);
    assert!(english_words(&pdf).contains("door"), "the reader finds English: {pdf}");
    guest.get("/?lang=ru").await.is(303);
    assert!(show.send("POST", "/cancel", json!({})).await.status < 300);
    tour.walk(&guest, &[&order, &page, &gate]).await;

    let routes = named(&buyers_source(), ".page(")
        .into_iter()
        .filter(|route| route.starts_with('/') && !route.starts_with("/api"));
    let missed =
        routes.filter(|route| !route.starts_with("/sell") && !route.starts_with("/operator") && !tour.has_seen(route));
    assert_eq!((Vec::from_iter(missed), &tour.findings), (Vec::new(), &BTreeSet::new()));
}
