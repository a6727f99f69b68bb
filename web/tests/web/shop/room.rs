//! The room's pages without JavaScript.

use holdfast_api::{Quota, RateLimits, Settings};
use holdfast_testkit::client::Client;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::room::Sale;
use holdfast_testkit::shows::{Show, segment};
use holdfast_testkit::world::{World, settings};
use serde_json::json;

use crate::browser::Browser;

#[tokio::test(start_paused = true)]
async fn a_buyer_waits_and_gets_tickets_without_javascript() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    let (buyer, here) = (Browser::at(&sale.world.url), format!("/shows/{}", sale.show.id));
    let (room, join, enter) = (format!("{here}/room"), format!("{here}/room/join"), format!("{here}/room/enter"));
    assert_eq!(buyer.submit(&here, &join, &[]).await.is(303).location, room);
    let lottery = buyer.get(&room).await.is(200).has("data-phase=\"lottery\"").has("http-equiv=\"refresh\"");
    let opening = "On sale from Wed 1 Jan, 02:00 Los Angeles time";
    buyer.get(&here).await.has(opening).has(" days</span>");
    let lottery = lottery.has(opening).has(" days</span>");
    let receipt = lottery.after("data-receipt=\"");
    buyer.submit(&here, &join, &[]).await.is(303);
    assert_eq!(buyer.get(&room).await.after("data-receipt=\""), receipt, "joining again keeps the place");
    buyer.submit(&room, &enter, &[]).await.is(409).has("It is not your turn yet").has("data-phase=\"lottery\"");

    sale.open().await;
    let closed = buyer.get(&here).await.is(200).has("$20.00").has_not("id=\"hold\"");
    let jumper = Browser::at(&sale.world.url);
    let category = closed.after("name=\"category\" value=\"");
    assert_eq!(jumper.submit(&here, &format!("{here}/best"), &[("category", &category)]).await.is(303).location, room);
    sale.status_when(|room| room["waiting"] == 0 && room["called"] == 1).await;
    let turn = buyer.get(&room).await.has("data-phase=\"turn\"").has_not("http-equiv=\"refresh\"");
    assert_eq!(buyer.answer(turn, &enter, &[]).await.is(303).location, here);
    buyer.get(&here).await.is(200).has_not("Join the waiting room").has("Your turn").has("role=\"timer\"");
    assert_eq!(buyer.get(&room).await.is(303).location, here, "a holder of a pass has left the room");
    assert!(buyer.hold(&here, "best").await.starts_with("/orders/"));
}

#[tokio::test(start_paused = true)]
async fn the_map_leads_to_the_room_before_seats_are_chosen_and_a_postponement_is_explained() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    let stalls = sale.show.category(json!({"name": "Stalls", "price": 30})).await;
    sale.show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 4)]})).await;
    sale.open().await;
    let (buyer, here) = (Browser::at(&sale.world.url), format!("/shows/{}", sale.show.id));
    let (seats, room) = (format!("{here}/seats"), format!("{here}/room"));
    buyer.get(&seats).await.is(200).has("Join the waiting room").has(" inert").has_not("id=\"hold\"");
    buyer.submit(&seats, &format!("{room}/join"), &[]).await.is(303);
    sale.status_when(|room| room["called"] == 1).await;
    // Joining goes straight through an empty room, unless its advance is late.
    let mut waiting = buyer.get(&room).await;
    while waiting.location != here {
        waiting = buyer.answer(waiting, &format!("{room}/enter"), &[]).await;
    }
    buyer.get(&seats).await.is(200).has("Your turn").has("id=\"hold\"").has_not(" inert");

    sale.show.send("PATCH", "", json!({"saleStartsAt": "2098-01-01T10:00:00Z"})).await.is(200);
    sale.status_when(|room| room["draw"] == 2).await;
    buyer.get(&room).await.is(200).has("data-phase=\"lottery\"").has("This is draw 2");
    buyer.get(&seats).await.is(200).has_not("Your turn");
}

#[tokio::test(start_paused = true)]
async fn a_turn_that_has_ended_is_never_announced() {
    let world = World::fresh().await;
    let url = world.url.clone();
    let mut show = Show::draft(&Client::signed_up(&url).await, json!({"saleStartsAt": "2098-01-01T10:00:00Z"})).await;
    show.category(json!({"name": "Standing", "price": 20, "capacity": 10})).await;
    show.publish().await;
    show.send("PUT", "/room", json!({"mode": "anonymous"})).await.is(200);
    let ([entered, absent], here) = ([(); 2].map(|()| Browser::at(&url)), format!("/shows/{}", show.id));
    let (room, join) = (format!("{here}/room"), format!("{here}/room/join"));
    for visitor in [&entered, &absent] {
        visitor.submit(&here, &join, &[]).await.is(303);
    }
    show.send("PATCH", "", json!({"saleStartsAt": "2020-01-01T10:00:00Z"})).await.is(200);
    Client::anonymous(&url).until(&show.path("/room"), |room| room.body["called"] == 2).await;
    absent.get(&room).await.has("data-phase=\"turn\"").has("Go on within 10 minutes");
    assert_eq!(entered.submit(&room, &format!("{room}/enter"), &[]).await.is(303).location, here);

    // A jump of the clock would count as an outage, which costs no time.
    tokio::time::sleep(std::time::Duration::from_secs(11 * 60)).await;
    for visitor in [&entered, &absent] {
        let over = visitor.get(&room).await.is(200).has("Your turn is over").has_not("It is your turn");
        visitor.get(&here).await.is(200).has_not("Your turn");
        // A new token goes straight through, once the empty room has caught up with the time.
        if visitor.submit(&here, &join, &[]).await.is(303).location == here {
            visitor.get(&here).await.is(200).has("Your turn");
        } else {
            let again = visitor.get(&room).await.is(200).has("data-phase=\"line\"");
            assert_ne!(again.after("data-receipt=\""), over.after("data-receipt=\""));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_visitor_whose_network_has_joined_too_often_stays_on_the_rooms_page() {
    let sale = Sale::scheduled("anonymous", 10).await;
    let room_tokens = Quota { requests: 1, window_s: 3_600 };
    let rate_limits = RateLimits { room_tokens, limit_loopback: true, ..RateLimits::default() };
    let (url, here) = (sale.world.with(Settings { rate_limits, ..settings() }), format!("/shows/{}", sale.show.id));
    let join = format!("{here}/room/join");
    Browser::at(&url).submit(&here, &join, &[]).await.is(303);
    let rejected = Browser::at(&url).submit(&here, &join, &[]).await.is(429).has("data-phase=\"join\"");
    assert!(rejected.headers.contains_key("retry-after"));
}

#[tokio::test(start_paused = true)]
async fn a_new_show_has_links_and_the_price_of_an_ordinary_seat() {
    let url = SHARED_URL;
    let about = json!({"description": "<b>Cast</b>: https://cast.example/?a=1&b=2."});
    let mut show = Show::draft(&Client::signed_up(url).await, about).await;
    let csv = "section,row,seat,category,price\nStalls,A,1,Stalls,18\nStalls,A,2,Stalls,18\nBox,A,1,Wheelchair,12\n";
    show.send("POST", "/plan", json!({ "text": csv, "createCategories": true })).await.is(200);
    show.publish().await;
    assert_eq!(show.send("GET", "", serde_json::Value::Null).await.is(200).body["lowestPrice"], 18);
    let page = Browser::at(url).get(&format!("/shows/{}", show.id)).await.is(200).has_not("<b>Cast");
    page.has("<a href=\"https://cast.example/?a=1&#38;b=2\" rel=\"nofollow ugc noopener\">").has("b=2</a>.");
}

#[tokio::test(start_paused = true)]
async fn organisers_and_operators_set_up_and_watch_rooms() {
    let (organiser, mut client) = Browser::with_client().await;
    let mut show = Show::draft(&client, json!({})).await;
    show.publish().await;
    let here = format!("/sell/shows/{}/room", show.id);
    let save = format!("{here}/save");
    organiser.get(&format!("/sell/shows/{}", show.id)).await.has(&here);
    Browser::signed_up().await.0.get(&here).await.is(403);
    let wrong = [("mode", "account"), ("accountsCreatedBefore", "soon")];
    organiser.submit(&here, &save, &wrong).await.is(400).has("id=\"accountsCreatedBefore-error\"");
    organiser.submit(&here, &save, &[("mode", "account"), ("accountsCreatedBefore", "2098-01-01T10:00")]).await.is(303);
    organiser.get(&here).await.is(200).has("value=\"2098-01-01T10:00\"").has("Public record");
    let room = client.get(&show.path("/room")).await.is(200).body;
    assert_eq!(room["accountsCreatedBefore"], "2098-01-01T18:00:00.000Z");
    Browser::new().get(&format!("/shows/{}/room", show.id)).await.is(200).has("Sign in to join");

    let (operator, ceiling) = (Browser::operator().await, "/operator/rooms/ceiling");
    operator.get("/operator/rooms").await.is(200).has(&here);
    operator.submit("/operator/rooms", ceiling, &[("passesPerSecond", "many")]).await.is(400).has("Must be 1 to");
    operator.submit("/operator/rooms", ceiling, &[("passesPerSecond", "25")]).await.is(303);
    operator.submit(&here, &format!("{here}/close"), &[]).await.is(303);
    operator.get("/operator/rooms").await.is(200).has("value=\"25\"").has_not(&here);
    operator.submit("/operator/rooms", ceiling, &[("passesPerSecond", "")]).await.is(303);
    operator.get("/operator/rooms").await.is(200).has("at most 1000 per second").has_not("value=\"25\"");
}

#[tokio::test(start_paused = true)]
async fn a_code_after_the_end_of_a_turn_is_rejected_at_the_checkout() {
    let mut sale = Sale::scheduled("anonymous", 2).await;
    let discount = json!({"name": "Half", "percent": 50, "codes": ["HALF"]});
    sale.show.organiser.post("/api/organisers/me/discounts", discount).await.is(201);
    sale.open().await;
    let ([buyer, late], here) = ([(); 2].map(|()| Browser::at(&sale.world.url)), format!("/shows/{}", sale.show.id));
    let (room, join) = (format!("{here}/room"), format!("{here}/room/join"));
    buyer.submit(&here, &join, &[]).await.is(303);
    sale.status_when(|room| room["called"] == 1).await;
    let mut waiting = buyer.get(&room).await;
    while waiting.location != here {
        waiting = buyer.answer(waiting, &format!("{room}/enter"), &[]).await;
    }
    let order = buyer.hold(&here, "best").await;

    // Nobody can tell when the buyer's tickets come back.
    sale.status_when(|room| room["status"] == "paused").await;
    late.submit(&here, &join, &[]).await.is(303);
    late.get(&room).await.is(200).has("Not known yet").has_not("Under a minute");

    tokio::time::sleep(std::time::Duration::from_secs(11 * 60)).await;
    let rejected = buyer.submit(&order, &format!("{order}/code"), &[("code", "HALF")]).await.is(400);
    rejected.has("your turn in the waiting room has ended").has("Pay $40.00");
    buyer.get(&here).await.is(200).has_not("id=\"code-valid\"");
}

#[tokio::test(start_paused = true)]
async fn a_room_for_accounts_offers_the_link_that_confirms_an_address() {
    let sale = Sale::scheduled("account", 2).await;
    let ((buyer, _), room) = (Browser::signed_up_at(&sale.world.url).await, format!("/shows/{}/room", sale.show.id));
    let page = buyer.get(&room).await.is(200).has("This sale needs a confirmed address");
    let sent = buyer.answer(page, "/account/verification", &[]).await.is(303).location;
    buyer.get(&sent).await.is(200).has("A link is on its way").has(&format!("href=\"{room}\""));
}
