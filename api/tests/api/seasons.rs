//! A club's seasons: from drafts to the gates, and on to the renewal.

use holdfast_ledger::entities::ImportKey;
use holdfast_testkit::client::{Client, TestResponse, nobody};
use holdfast_testkit::gates::{Gate, tickets_of, tonight};
use holdfast_testkit::shows::{Show, all_pages, each, rejected, segment};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::shows::guests::mailer;

/// A season whose games each have four seats and two standing places.
struct Season {
    club: Client,
    games: Vec<Show>,
    id: String,
}

impl Season {
    async fn of_drafts(club: &Client, starts: &[&str], renews: Value) -> Season {
        let (mut club, mut games) = (club.clone(), Vec::new());
        for start in starts {
            let mut game = Show::draft(&club, json!({ "startsAt": start })).await;
            let main = game.category(json!({"name": "Main", "price": 40})).await;
            game.category(json!({"name": "Terrace", "price": 15, "capacity": 2})).await;
            game.send("POST", "/seats", json!({"segments": [segment(&main, "North", "A", 4)]})).await.is(200);
            games.push(game);
        }
        let prices = json!([
            {"category": "Main", "name": "Adult", "total": 100},
            {"category": "Main", "name": "Member", "total": 60, "code": "FANS", "limit": 1},
            {"category": "Terrace", "name": "Adult", "total": 30},
        ]);
        let shows = Vec::from_iter(games.iter().map(|game| &game.id));
        let season = json!({"name": "League", "showIds": shows, "prices": prices, "renews": renews});
        let id = club.post("/api/seasons", season).await.is(201).id();
        Season { club, games, id }
    }

    async fn published(mut self) -> Season {
        for game in &mut self.games {
            game.publish().await;
        }
        self
    }

    /// Its first game is tonight.
    async fn of_three(club: &Client) -> Season {
        let tonight = tonight();
        let starts = [tonight.as_str(), "2099-01-08T15:00:00Z", "2099-01-15T15:00:00Z"];
        Season::of_drafts(club, &starts, Value::Null).await.published().await
    }

    fn path(&self, rest: &str) -> String {
        format!("/api/seasons/{}{rest}", self.id)
    }

    async fn send(&mut self, method: &str, rest: &str, body: Value) -> TestResponse {
        let path = self.path(rest);
        self.club.send(method, &path, Some(body).filter(|body| !body.is_null())).await
    }

    async fn ticket(&mut self, game: usize, seat: usize) -> Value {
        self.games[game].send("GET", "/seats", Value::Null).await.body[0]["seats"][seat]["ticketId"].take()
    }

    /// Returns the body of an order of these seats.
    async fn seats(&mut self, seats: &[usize]) -> Value {
        let mut all = Vec::new();
        for seat in seats {
            all.push(json!({"ticketId": self.ticket(0, *seat).await, "priceName": "Adult"}));
        }
        json!({ "seats": all })
    }

    async fn sell(&mut self, buyer: &mut Client, seats: &[usize]) -> String {
        let order = buyer.post(&self.path("/orders"), self.seats(seats).await).await.is(201).id();
        let payment = buyer.pay(&order, "tok_visa").await.is(201).id();
        buyer.until(&format!("/api/payments/{payment}"), |seen| seen.body["status"] == "captured").await;
        order
    }

    async fn free(&mut self) -> Value {
        json!(each(&self.send("GET", "/seats", Value::Null).await.is(200).body[0]["seats"], "free"))
    }
}

#[tokio::test(start_paused = true)]
async fn buyers_see_neither_drafts_nor_codes() {
    let starts = ["2099-01-08T15:00:00Z", "2099-01-01T15:00:00Z"];
    let mut season = Season::of_drafts(&Client::new().await, &starts, Value::Null).await;
    let (path, list) = (season.path(""), format!("/api/seasons?organiserId={}", season.club.user_id().await));
    rejected(&nobody().get(&path).await, 404, "season_not_found", None);
    assert_eq!(nobody().get(&list).await.is(200).body, json!([]));
    rejected(&season.games[0].send("DELETE", "", Value::Null).await, 409, "date_in_season", None);

    season.games[0].publish().await;
    let partly = nobody().get(&path).await.is(200).body;
    assert_eq!(
        json!([partly["closed"], partly["showIds"], partly["firstShowId"]]),
        json!(["draft", [season.games[0].id], null])
    );
    nobody().get(&season.path("/seats")).await.is(404);

    season.games[1].publish().await;
    let open = nobody().get(&list).await.is(200).body[0].take();
    assert_eq!(json!([open["closed"], open["firstShowId"], open["seatsMax"]]), json!([null, season.games[1].id, 50]));
    assert_eq!(json!([each(&open["prices"], "price"), each(&open["prices"], "free")]), json!([[100, 30], [null, 2]]));
    let coded = nobody().get(&season.path("?code=fans")).await.is(200).body["prices"][1].take();
    assert_eq!(json!([coded["name"], coded["left"], coded["code"], coded["sold"]]), json!(["Member", 1, null, null]));
    assert_eq!(season.send("GET", "", Value::Null).await.body["prices"][1]["code"], "FANS");
    let game = nobody().get(&season.games[0].path("")).await.body;
    assert_eq!(game["seasons"], json!([{"id": season.id, "name": "League"}]));
}

#[tokio::test(start_paused = true)]
async fn a_rejection_names_its_field() {
    let mut season = Season::of_three(&Client::new().await).await;
    let price =
        |category: &str, total: Value| json!({"prices": [{"category": category, "name": "Adult", "total": total}]});
    for (body, field) in [
        (json!({"showIds": []}), "showIds"),
        (json!({"prices": []}), "prices"),
        (price("Box", json!(100)), "prices[0].category"),
        (price("Main", json!("1.20")), "prices[0].total"),
        (price("Main", json!("dear")), "prices[0].total"),
        (json!({"renews": {"seasonId": season.id, "until": "2099-01-01T00:00:00Z"}}), "renews"),
        (json!({"renews": {"until": "2099-01-01T00:00:00Z"}}), "renews.seasonId"),
    ] {
        rejected(&season.send("PUT", "", body).await, 400, "invalid", Some(field));
    }
    let (mut buyer, orders, seat) = (Client::new().await, season.path("/orders"), season.ticket(0, 0).await);
    let both = json!([{"ticketId": seat, "quantity": 2, "priceName": "Adult"}]);
    rejected(&buyer.post(&orders, json!({ "seats": both })).await, 400, "invalid", Some("seats[0].ticketId"));
    rejected(&buyer.post(&orders, season.seats(&[0, 0]).await).await, 400, "invalid", Some("seats"));
    let mut cheap = season.seats(&[0]).await;
    cheap["total"] = json!(99);
    let changed = buyer.post(&orders, cheap).await.is(409);
    assert_eq!((changed.code(), &changed.body["total"]), ("season_total_changed", &json!(100)));
}

#[tokio::test(start_paused = true)]
async fn the_map_has_the_seats_that_are_free_on_every_date() {
    let (mut season, mut buyer) = (Season::of_three(&Client::new().await).await, Client::new().await);
    assert_eq!(season.free().await, json!([true, true, true, true]));
    let single = season.ticket(2, 1).await;
    Client::new().await.order(single.as_str().unwrap()).await;
    let taken = buyer.post(&season.path("/orders"), season.seats(&[0, 1]).await).await;
    assert_eq!((taken.code(), &taken.body["ticketId"]), ("ticket_reserved", &season.ticket(0, 1).await));

    // A retry draws another seed for the cards, and is still the same request.
    let (mut retrying, body) = (buyer.with("idempotency-key", "once"), season.seats(&[0]).await);
    let order = retrying.post(&season.path("/orders"), body.clone()).await.is(201);
    assert_eq!(retrying.post(&season.path("/orders"), body).await.is(201).id(), order.id());
    assert_eq!(json!(each(&order.body["tickets"], "price")), json!([33.34, 33.33, 33.33]));
    assert_eq!(season.free().await, json!([false, false, true, true]));
    assert_eq!(season.send("GET", "/sections", Value::Null).await.is(200).body[0]["categories"][0]["free"], 2);
    let fewer = json!({"showIds": [season.games[0].id]});
    rejected(&season.send("PUT", "", fewer).await, 409, "season_in_use", None);

    season.games[2].send("POST", "/cancel", json!({})).await.is(202);
    assert!(season.free().await[1] == true, "a cancelled date no longer takes a seat");
    assert_eq!(season.send("GET", "", Value::Null).await.body["prices"][0]["price"], 66.67);
}

#[tokio::test(start_paused = true)]
async fn a_large_map_finds_each_seat_on_a_date_with_another_plan() {
    let mut season = Season::of_three(&Client::new().await).await;
    for (date, game) in season.games.iter_mut().enumerate() {
        let main = game.send("GET", "/seats", Value::Null).await.body[0]["categoryId"].take();
        let row = |row: u32| segment(main.as_str().unwrap(), "South", &row.to_string(), 1);
        let mut rows = Vec::from_iter((0..140).map(row));
        if date == 2 {
            // The first 64 segments are a copy, and the last row moves from the third block of them to the second.
            rows[70..].rotate_right(1);
        }
        game.send("POST", "/seats", json!({ "segments": rows })).await.is(200);
    }
    let south = async |club: &mut Client, of: String| {
        json!(all_pages(club, &format!("{of}/seats?section=South&limit=100")).await)
    };
    for (date, at) in [(1, 62), (1, 63), (2, 70), (2, 139)] {
        let seat = south(&mut season.club, season.games[date].path("")).await[at]["seats"][0]["ticketId"].take();
        season.games[date].send("POST", "/issue", json!({"ticketIds": [seat], "method": "cash"})).await.is(201);
    }
    let path = season.path("");
    let rows = south(&mut season.club, path).await;
    assert_eq!(Vec::from_iter((0..140).filter(|at| rows[*at]["seats"][0]["free"] == false)), [62, 63, 138, 139]);
    assert_eq!(season.send("GET", "/sections", Value::Null).await.is(200).body[1]["categories"][0]["free"], 136);
}

#[tokio::test(start_paused = true)]
async fn a_card_opens_its_gates_until_it_is_replaced() {
    let (mut season, mut holder) = (Season::of_three(&Client::new().await).await, Client::new().await);
    let order = season.sell(&mut holder, &[0, 1]).await;
    let cards = async |holder: &Client| {
        Vec::from_iter(tickets_of(holder, &order).await.iter().map(|it| json!({"code": it["card"]["number"]})))
    };
    let old = cards(&holder).await;
    assert!(old[0] != old[1] && old[..2] == old[2..4] && old[..2] == old[4..], "{old:?}");
    let gate = Gate::of(&season.club, &season.games[0].id, "North").await;
    let typed = json!({"code": old[0]["code"].as_str().unwrap().to_lowercase()});
    assert_eq!(gate.verdict(&typed, "1").await, "in");
    assert_ne!(gate.verdict(&old[0], "2").await, "in");

    let path = format!("/api/orders/{order}/cards");
    Client::new().await.post(&path, json!({"seat": 2})).await.is(403);
    rejected(&holder.post(&path, json!({"seat": 3})).await, 400, "invalid", Some("seat"));
    holder.post(&path, json!({"seat": 2})).await.is(204);
    let new = cards(&holder).await;
    assert_eq!([gate.verdict(&old[1], "3").await, gate.verdict(&new[1], "4").await], ["transferred", "in"]);

    let later = Gate::of(&season.club, &season.games[2].id, "North").await;
    let list = later.get("door-list").await.is(200).body;
    for card in &new[..2] {
        let digest = ImportKey::barcode_digest(season.games[2].id.parse().unwrap(), card["code"].as_str().unwrap());
        assert!(
            each(&list, "barcodeHash").contains(&&json!(format!("{:032x}", u128::from_be_bytes(digest)))),
            "{list}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn staff_refund_the_coming_dates_of_one_seat() {
    let (mut club, mut holder) = (Client::new().await, Client::new().await);
    club.put("/api/organisers/me", json!({"name": "Rovers"})).await.is(200);
    let mut season = Season::of_three(&club).await;
    let order = season.sell(&mut holder, &[0, 1]).await;
    let receipts = holder.get(&format!("/api/orders/{order}/receipts")).await.is(200).text;
    let printed = serde_json::from_str::<Vec<holdfast_model::bookings::ReceiptView>>(&receipts).unwrap()[0].printed();
    let lines = Vec::from_iter(printed.lines.iter().map(|line| format!("{}: {}", line.title, line.gross)));
    assert_eq!(lines, ["League, Main, Adult: $100.00"; 2]);

    let later = json!({"startsAt": "2099-01-09T15:00:00Z"});
    let preview = season.games[1].send("POST", "/move?dryRun=true", later.clone()).await.is(200).body;
    assert_eq!(json!([preview["tickets"], preview["amounts"]]), json!([2, []]));
    season.games[1].send("POST", "/move", later).await.is(202);
    let read = club.get(&format!("/api/orders/{order}")).await.is(200).body;
    assert!(each(&read["tickets"], "refundableUntil").iter().all(|until| until.is_null()), "{read}");
    let seat = &read["season"]["seats"][1];
    assert_eq!(json!([seat["place"], seat["refundable"]]), json!(["North, row A, seat 2", 100]));
    club.post(&format!("/api/sales/orders/{order}/refund"), json!({"ticketIds": seat["coming"]})).await.is(202);
    holder.until(&format!("/api/orders/{order}"), |it| it.body["season"]["seats"][1]["givenUp"] == true).await;
    assert_eq!(each(&season.send("GET", "/holders", Value::Null).await.is(200).body, "seat"), ["1"]);
}

#[tokio::test(start_paused = true)]
async fn holders_renew_before_others_buy() {
    let world = World::fresh().await;
    let (club, mut holder) = (Client::signed_up(&world.url).await, Client::signed_up(&world.url).await);
    let mut earlier = Season::of_three(&club).await;
    let order = earlier.sell(&mut holder, &[0, 1]).await;
    let (renewals, until) = (format!("/api/orders/{order}/renewals"), "2099-02-01T00:00:00.000Z");
    let starts = ["2099-08-01T15:00:00Z", "2099-08-08T15:00:00Z"];
    let next = Season::of_drafts(&club, &starts, json!({"seasonId": earlier.id, "until": until})).await;
    assert_eq!(holder.get(&renewals).await.is(200).body, json!([]));
    let mut next = next.published().await;

    let closed = holder.post(&next.path("/orders"), next.seats(&[2]).await).await.is(409);
    assert_eq!((closed.code(), &closed.body["until"]), ("renewals_only", &json!(until)));
    assert_eq!(holder.get(&next.games[0].path("")).await.body["renewalsUntil"], until);
    let job = next.send("POST", "/messages", json!({"message": "Stay with us", "to": "renewals"})).await.is(202).id();
    let notice = mailer(&world).await.get(&format!("/api/services/shows/{}/jobs/{job}", next.games[0].id)).await;
    assert_eq!(notice.is(200).body["season"], json!({"id": next.id, "name": "League", "renewUntil": until}));

    let offer = holder.get(&format!("/api/orders/{order}/whole")).await.is(200).body["renewals"][0].take();
    let seats = json!([{"ticketId": offer["seats"][0]["ticketId"], "priceName": "Adult"}]);
    let renewal = json!({"seasonId": offer["seasonId"], "seats": seats});
    let renewed = holder.post(&renewals, renewal).await.is(201).id();
    let listed = all_pages(&club, &next.path("/holders?of=renewals")).await;
    assert_eq!(json!(each(&listed, "renewedBy")), json!([renewed, null]));

    let mut sale = json!({"ticketIds": [next.ticket(1, 1).await], "method": "cash"});
    let kept = next.games[1].send("POST", "/issue", sale.clone()).await.is(409);
    assert_eq!((kept.code(), &kept.body["seats"]), ("seat_renewable", &json!(["North, row A, seat 2"])));
    sale["overrideRenewals"] = kept.body["ticketIds"].clone();
    next.games[1].send("POST", "/issue", sale).await.is(201);
    for seats in [
        holder.get(&renewals).await.body[0]["seats"].take(),
        all_pages(&club, &next.path("/holders?of=renewals")).await,
    ] {
        assert_eq!(each(&seats, "taken"), [false, true]);
    }

    let mut list = json!({"text": "order,barcode,name,section,row,seat\n17,0012345,Ada King,North,A,2\n"});
    list["overrideRenewals"] =
        next.games[0].send("POST", "/issue/file", list.clone()).await.is(409).body["ticketIds"].take();
    next.games[0].send("POST", "/issue/file", list).await.is(200);
}
