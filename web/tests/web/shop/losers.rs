//! What visitors who lose a race cost: no guest, no log entry, and one plan for all of them.

use flate2::read::GzDecoder;
use holdfast_ledger::storage::tables::Table;
use holdfast_testkit::client::Client;
use holdfast_testkit::network::HTTP;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::seat_map::{fields, seats, ticked};
use super::shows::{page, seated_by};
use crate::browser::{Browser, Page};

const ROWS: u32 = 20;

fn plan_of(map: &Page) -> String {
    map.html.split("data-plan=\"").nth(1).and_then(|rest| rest.split('"').next()).expect("a live map").to_string()
}

#[tokio::test(start_paused = true)]
async fn losers_at_a_seat_map_share_a_plan_while_its_suggestion_is_free() {
    let world = World::fresh().await;
    let show = seated_by(&Client::signed_up(&world.url).await, &["Front"], ROWS, 6).await;
    let map = format!("{}/seats", page(&show));
    let mut visitors = Vec::new();
    for _ in 0..12 {
        let browser = Browser::at(&world.url);
        let open = browser.get(&map).await.is(200);
        visitors.push((browser, open));
    }
    let all = seats(&visitors[0].1);
    let mut order = async |wanted: &[String]| {
        let (browser, open) = visitors.pop().expect("a visitor");
        browser.answer(open, &map, &fields(wanted)).await
    };
    order(&all[2..4]).await.is(303);

    let index = world.log_index();
    let before = world.rows_read_from(Table::Seats);
    let mut suggested = Vec::new();
    for _ in 0..9 {
        // The second seat is the taken one.
        suggested = ticked(&order(&all[1..3]).await.is(400).has("Another buyer was faster"));
    }
    assert_eq!(world.log_index(), index);
    assert_eq!(world.rows_read_from(Table::Seats) - before, u64::from(ROWS));

    order(&suggested).await.is(303);
    let next = ticked(&order(&all[1..3]).await.is(400));
    assert!(next.len() == 2 && next.iter().all(|seat| !suggested.contains(seat)), "{next:?}");
}

#[tokio::test(start_paused = true)]
async fn a_compressed_map_is_the_same_page_and_has_no_other_visitors_seats() {
    let world = World::fresh().await;
    let show = seated_by(&Client::signed_up(&world.url).await, &["Front"], ROWS, 6).await;
    let map = format!("{}/seats", page(&show));
    let (buyer, viewer) = (Browser::at(&world.url), Browser::at(&world.url));
    let open = buyer.get(&map).await;
    let all = seats(&open);
    buyer.answer(open, &map, &fields(&all[..2])).await.is(303);
    assert_eq!(ticked(&buyer.get(&map).await), all[..2]);

    let plain = viewer.get(&map).await.has("<svg class=\"plan\"");
    assert!(ticked(&plain).is_empty());
    let response = viewer.fetch(HTTP.get(format!("{}{map}", world.url)).header("accept-encoding", "br, gzip")).await;
    assert_eq!(response.headers()["content-encoding"], "gzip");
    let inflated = std::io::read_to_string(GzDecoder::new(&response.bytes().await.unwrap()[..])).unwrap();
    let without_key = |html: &str| html.lines().filter(|line| !line.contains("name=\"key\"")).collect::<String>();
    assert_eq!(without_key(&inflated), without_key(&plain.html));
}

#[tokio::test(start_paused = true)]
async fn the_script_gets_the_changed_seats_or_the_checkout_and_a_page_only_for_another_plan() {
    let world = World::fresh().await;
    let show = seated_by(&Client::signed_up(&world.url).await, &["Front"], 1, 6).await;
    let map = format!("{}/seats", page(&show));
    let first = Browser::at(&world.url).get(&map).await.is(200);
    let plan = &plan_of(&first);
    let all = seats(&first);
    let order = async |wanted: &[String], plan: &str| {
        let browser = Browser::at(&world.url);
        let mut typed = fields(wanted);
        typed.push(("plan", plan));
        browser.answer(browser.get(&map).await, &map, &typed).await
    };
    let won: Value = serde_json::from_str(&order(&all[..2], plan).await.is(200).html).unwrap();
    assert!(won["next"].as_str().unwrap().starts_with("/orders/"), "{won}");

    let lost = order(&all[1..3], plan).await.is(200).has("Another buyer was faster");
    let lost: Value = serde_json::from_str(&lost.html).unwrap();
    let offered: Vec<_> = all[2..4].iter().map(|seat| seat.split('=').next()).collect();
    assert_eq!((&lost["free"], &lost["ticked"]), (&json!("001111"), &json!(offered)));
    assert_eq!(ticked(&order(&all[1..3], "other").await.is(400)), all[2..4]);
}

#[tokio::test(start_paused = true)]
async fn after_the_sale_a_loser_is_offered_nothing_and_a_new_guest_can_send_the_form_again() {
    let world = World::fresh().await;
    let mut show = seated_by(&Client::signed_up(&world.url).await, &["Front"], 1, 6).await;
    let map = format!("{}/seats", page(&show));
    let [winner, loser, late] = [(); 3].map(|()| Browser::at(&world.url));
    let (first, second, third) = (winner.get(&map).await, loser.get(&map).await, late.get(&map).await);
    let (plan, all) = (plan_of(&first), seats(&first));
    winner.answer(first, &map, &fields(&all[..1])).await.is(303);
    show.send("PATCH", "", json!({"saleEndsAt": "2020-01-01T00:00:00Z"})).await.is(200);

    let scripted = |wanted| [fields(wanted), vec![("plan", plan.as_str())]].concat();
    loser.answer(second, &map, &scripted(&all[..1])).await.has("The sale has ended").has_not("We have chosen");
    let rejected = late.answer(third, &map, &scripted(&all[4..])).await.is(409);
    let mut again = fields(&all[4..]);
    again.push(("csrf", rejected.headers["form-token"].to_str().unwrap()));
    late.post(&map, &again).await.is(409).has("The sale has ended");
}

#[tokio::test(start_paused = true)]
async fn a_visitor_who_loses_a_ticket_or_the_last_stock_becomes_no_guest() {
    let world = World::fresh().await;
    let ticket = format!("/tickets/{}", Client::signed_up(&world.url).await.ticket("20").await);
    let show = page(&Show::standing(&world.url, 20, 2).await);
    for (path, action, status) in [(ticket, "buy", 400), (show, "best", 409)] {
        let loser = Browser::at(&world.url);
        let open = loser.get(&path).await.is(200);
        Browser::at(&world.url).hold(&path, action).await;
        let index = world.log_index();
        loser.answer(open, &format!("{path}/{action}"), &[]).await.is(status);
        assert_eq!(world.log_index(), index, "{path}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_loser_without_a_pass_is_led_to_the_waiting_room() {
    let world = World::fresh().await;
    let mut show = seated_by(&Client::signed_up(&world.url).await, &["Front"], 1, 6).await;
    let map = format!("{}/seats", page(&show));
    let (winner, loser) = (Browser::at(&world.url), Browser::at(&world.url));
    let (first, second) = (winner.get(&map).await.is(200), loser.get(&map).await.is(200));
    let wanted = seats(&first)[..1].to_vec();
    winner.answer(first, &map, &fields(&wanted)).await.is(303);
    show.send("PUT", "/room", json!({"mode": "anonymous"})).await.is(200);
    loser.answer(second, &map, &fields(&wanted)).await.is(303);
}
