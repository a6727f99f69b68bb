//! The room's pages without JavaScript.

use serde_json::json;

use crate::browser::Browser;
use crate::client::{Client, PASSWORD};
use crate::harness::room::Sale;
use crate::harness::shows::Show;
use crate::server::World;

#[tokio::test]
async fn a_buyer_waits_and_gets_tickets_without_javascript() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    let (buyer, here) = (Browser::at(&sale.world.url), format!("/shows/{}", sale.show.id));
    let (room, join, enter) = (format!("{here}/room"), format!("{here}/room/join"), format!("{here}/room/enter"));
    assert_eq!(buyer.submit(&here, &join, &[]).await.is(303).location, room);
    let lottery = buyer.get(&room).await.is(200).has("data-phase=\"lottery\"").has("http-equiv=\"refresh\"");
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
    buyer.get(&here).await.is(200).has_not("Go to the waiting room");
    assert!(buyer.hold(&here, "best").await.starts_with("/orders/"));
}

#[tokio::test]
async fn organisers_and_operators_set_up_and_watch_rooms() {
    let (organiser, email) = Browser::signed_up().await;
    let mut client = Client::anonymous(&World::shared().url);
    client.post("/api/users/signin", json!({"email": email, "password": PASSWORD})).await.is(200);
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
