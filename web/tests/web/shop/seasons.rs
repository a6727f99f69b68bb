//! Season tickets, from the organiser's form to next year's renewal.

use holdfast_testkit::client::Client;
use holdfast_testkit::pseudo::pdf_text;
use holdfast_testkit::shows::{Show, segment};
use serde_json::{Value, json};

use super::seat_map::{seats, ticked};
use crate::browser::{Browser, Page, WholeForm};

/// Publishes a game on each of these days of a year, with four seats in `Main` and nine places on the `Terrace`.
pub async fn games(organiser: &Client, year: u32, days: &[u32]) -> Vec<Show> {
    let mut games = Vec::new();
    for day in days {
        let details =
            json!({"name": format!("{year}-{day}"), "venue": "1900", "startsAt": format!("{year}-06-{day}T20:00:00Z")});
        let mut game = Show::draft(organiser, details).await;
        let main = game.category(json!({"name": "Main", "price": 30})).await;
        game.send("POST", "/seats", json!({"segments": [segment(&main, "North", "A", 4)]})).await.is(200);
        game.category(json!({"name": "Terrace", "price": 10, "capacity": 9})).await;
        game.publish().await;
        games.push(game);
    }
    games
}

/// Creates a season with the API, and returns the path of its page.
pub async fn season_of(games: &[Show], renews: Value) -> String {
    let prices = json!([
        {"category": "Main", "name": "Adult", "total": 60},
        {"category": "Main", "name": "Child", "total": 30},
        {"category": "Terrace", "name": "Adult", "total": 21},
    ]);
    let ids = Vec::from_iter(games.iter().map(|game| &game.id));
    let mut body = json!({"name": "Season", "showIds": ids, "prices": prices});
    if !renews.is_null() {
        body["renews"] = renews;
    }
    format!("/seasons/{}", games[0].organiser.clone().post("/api/seasons", body).await.is(201).id())
}

/// Sends a picker's form with these seats, each at the price that the page then suggests.
async fn choose(browser: &Browser, path: &str, numbers: &[usize], typed: &[(&str, &str)]) -> Page {
    let open = browser.get(path).await.is(200);
    let all = seats(&open);
    let mut fields = Vec::from_iter(numbers.iter().map(|at| ("seat", all[*at].as_str())));
    let asked = browser.answer(open, path, &fields).await.is(400).has("Choose a price for each seat");
    let prices = Vec::from_iter(fields.iter().map(|(_, seat)| format!("price-{}", seat.split('=').next().unwrap())));
    let form = WholeForm::of(&asked, "currency");
    fields.extend(prices.iter().map(|name| (name.as_str(), form.value(name))));
    fields.extend(typed);
    browser.answer(asked, path, &fields).await
}

/// Buys seats as a new guest, and returns them with the path of their order.
async fn buy(season: &str, numbers: &[usize]) -> (Browser, String) {
    let buyer = Browser::new();
    let order = choose(&buyer, season, numbers, &[]).await.is(303).location;
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa"), ("email", "fan@example.org")]).await.is(303);
    (buyer, order)
}

fn cards(page: &Page) -> Vec<String> {
    page.html.split("<p class=\"token\"><code>").skip(1).map(|rest| rest[..32].to_string()).collect()
}

#[tokio::test(start_paused = true)]
async fn an_organiser_makes_a_season_from_their_dates() {
    let (organiser, client) = Browser::with_client().await;
    let (games, new) = (games(&client, 2099, &[11, 12]).await, "/sell/seasons/new");
    organiser.submit(new, new, &[("name", "Summer"), ("more", "prices")]).await.is(400).has("Tick at least one date");
    let dates = [("name", "Summer"), ("more", "prices"), ("date", &games[0].id), ("date", &games[1].id)];
    let form = WholeForm::of(&organiser.submit(new, new, &dates).await.is(200), "total0");
    assert_eq!([form.value("category0"), form.value("category1")], ["Main", "Terrace"]);
    form.send(&organiser, &[("total0", "much")]).await.is(400).has("id=\"total0-error\"");
    let saved = form.send(&organiser, &[("total0", "49.99")]).await.is(303).location;
    organiser.get(&saved).await.is(200).has("Main, Adult").has("$49.99").has_not("Terrace");

    let public = saved.trim_start_matches("/sell").trim_end_matches("?done=saved");
    Browser::new().get(&format!("/shows/{}", games[1].id)).await.is(200).has(&format!("href=\"{public}\""));
    organiser.get("/sell/seasons").await.is(200).has("Summer").has("2 dates");
    Browser::signed_up().await.0.get(&saved).await.is(403);
    organiser.submit(&saved, &format!("/sell{public}/delete"), &[]).await.is(303);
    Browser::new().get(public).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn a_buyer_chooses_once_and_gets_a_card_for_each_seat() {
    let games = games(&Client::new().await, 2099, &[11, 12, 13]).await;
    let (season, buyer) = (season_of(&games, Value::Null).await, Browser::new());
    let terrace = format!("named-{}", buyer.get(&season).await.is(200).has("3 dates").after("name=\"named-"));
    let order = choose(&buyer, &season, &[0], &[(&terrace, "1")]).await.is(303).location;
    let checkout = buyer.get(&order).await.is(200).has("Season · 2 season tickets").has("Pay $81.00");
    let checkout = checkout.has("you are not entitled to a refund").has_not("code-entry");
    assert_eq!(checkout.html.matches("North, row A, seat 1").count(), 1);
    let lost = choose(&Browser::new(), &season, &[0, 1], &[]).await;
    assert_eq!(ticked(&lost.has("not free on every date")).len(), 1);

    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa"), ("email", "fan@example.org")]).await.is(303);
    let before = cards(&buyer.get(&order).await.is(200).has(&format!("href=\"/my/tickets/{}\"", games[2].id)));
    let replaced = buyer.submit(&order, &format!("{order}/card"), &[]).await.is(303).location;
    let after = cards(&buyer.get(&replaced).await.is(200).has("The seat has a new card"));
    assert!(after.len() == 2 && after[0] != before[0] && after[1] == before[1], "{before:?} {after:?}");

    let pdf = async |id: &str| pdf_text(&buyer.file(&format!("/my/tickets/{id}/tickets.pdf")).await);
    let whole = pdf(order.trim_start_matches("/orders/")).await;
    assert!(after.iter().all(|card| whole.matches(card).count() == 1), "{whole}");
    assert!(!pdf(&games[0].id).await.contains(&after[0]), "the file of one date has no card");
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_date_leaves_the_cards_valid() {
    let mut games = games(&Client::new().await, 2099, &[11, 12]).await;
    let (buyer, order) = buy(&season_of(&games, Value::Null).await, &[0]).await;
    assert!(games[0].send("POST", "/cancel", json!({})).await.status < 300);
    let page = buyer.get(&order).await.is(200).has("\">Cancelled</span>").has_not("id=\"show-cancelled\"");
    assert_eq!(cards(&page).len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_date_names_the_seat_that_was_passed_on_and_the_cards_keep_their_order() {
    let games = games(&Client::new().await, 2099, &[11, 12]).await;
    let (buyer, order) = buy(&season_of(&games, Value::Null).await, &[0, 1]).await;
    let before = cards(&buyer.get(&order).await);
    let ticket = buyer.get(&format!("/api{order}/tickets")).await.after("\"ticketId\":\"");
    let send = format!("/my/tickets/{ticket}/send");
    let transfer = buyer.submit(&send, &send, &[("ticket", &ticket), ("way", "link")]).await.is(303).location;
    let token = buyer.get(&transfer).await.after("/transfers/accept?token=");
    let accepted = json!({"token": token.split('<').next()});
    assert!(Client::new().await.post("/api/transfers/accept", accepted).await.status < 300);
    let page = buyer.get(&order).await.is(200).has("North, row A, seat 1 · Main (Adult): Sent to a friend");
    assert_eq!(cards(&page), before);
}

#[tokio::test(start_paused = true)]
async fn staff_issue_a_season_and_refund_the_coming_dates_of_a_seat() {
    let (staff, client) = Browser::with_client().await;
    let mut games = games(&client, 2099, &[11, 12]).await;
    let season = format!("/sell{}", season_of(&games, Value::Null).await);
    let typed = [("method", "cash"), ("name", "=Ada")];
    let issued = choose(&staff, &format!("{season}/box-office"), &[0, 1], &typed).await.is(303).location;
    staff
        .get(&issued)
        .await
        .is(200)
        .has("for $120.00 in all")
        .has("Print the cards")
        .has("Refund the coming dates: $60.00");
    let pdf = pdf_text(&staff.file(&issued.replace("?done=season", "/tickets.pdf")).await);
    assert_eq!(pdf.matches("2 dates, from").count(), 2, "{pdf}");
    staff.get(&format!("{season}/holders.csv")).await.is(200).has("'=Ada,,North,A,2,Main,Adult,");

    let form = staff.open(&issued, "tickets").await;
    staff.get(&form.send(&staff, &[]).await.is(303).location).await.is(200).has("go on sale again");
    for game in &mut games {
        assert_eq!(game.stock().await, [12, 0, 1]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_holder_renews_before_anybody_else_gets_the_seat() {
    let (staff, client) = Browser::with_client().await;
    let first = season_of(&games(&client, 2098, &[11, 12]).await, Value::Null).await;
    let (holder, order) = buy(&first, &[0, 1]).await;
    let renews = json!({"seasonId": first.trim_start_matches("/seasons/"), "until": "2098-12-01T00:00:00Z"});
    let games = games(&client, 2099, &[11, 12]).await;
    let next = season_of(&games, renews).await;
    Browser::new().get(&next).await.is(200).has("Only renewals until").has_not("id=\"hold\"");
    let manage = format!("/sell{next}");
    staff.open(&manage, "message").await.send(&staff, &[("message", "Stay with us.")]).await.is(303);

    let renew = format!("{order}/renewals{}", next.trim_start_matches("/seasons"));
    holder.get(&order).await.is(200).has(&format!("href=\"{renew}\""));
    let form = holder.open(&renew, "renew-0").await;
    let renewed = form.send(&holder, &[("renew-1", "")]).await.is(303).location;
    holder.get(&renewed).await.is(200).has("North, row A, seat 1").has("Pay $60.00");
    let holders = staff.get(&format!("{manage}?of=renewals")).await.is(200);
    assert_eq!(holders.html.matches(">Renewed<").count(), 1);

    let counter = format!("{manage}/box-office");
    for path in [counter.clone(), format!("/sell/shows/{}/box-office?seats=yes", games[1].id)] {
        let map = staff.get(&path).await.is(200).has("A pale seat");
        let marked = Vec::from_iter(map.html.split("class=\"place-mark").filter(|seat| seat.starts_with(" pale")));
        assert!(marked.len() == 1 && marked[0].contains(">2</text>") && marked[0].contains("can still be renewed"));
    }
    holder.get(&format!("/api{next}/seats")).await.is(200).has_not("renewable");
    let asked = choose(&staff, &counter, &[1], &[("method", "cash")]).await.is(409);
    let (seat, confirmed) = (ticked(&asked).remove(0), asked.after("name=\"overrideRenewals\" value=\""));
    let typed = [("seat", seat.as_str()), ("overrideRenewals", &confirmed), ("method", "cash")];
    WholeForm::of(&asked, "currency").send(&staff, &typed).await.is(303);
    form.send(&holder, &[("renew-0", "")]).await.has("can no longer be renewed").has("Somebody else has this seat");
    staff.get(&format!("{manage}/holders.csv?of=renewals")).await.is(200).has("North,A,2,Main,Adult,,yes");
}
