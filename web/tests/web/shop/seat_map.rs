//! The seat map: choosing seats, lost races, large plans, and the state that open pages poll.

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{Show, segment};
use holdfast_testkit::until;
use serde_json::json;

use super::events;
use super::shows::{page, seated};
use crate::browser::{Browser, PAGE_BYTES_MAX, Page, filled, sent_bytes};

/// Returns the values of a page's seats, in the order of the drawing.
pub fn seats(page: &Page) -> Vec<String> {
    page.html.split("name=\"seat\" value=\"").skip(1).map(|rest| rest.split('"').next().unwrap().into()).collect()
}

pub fn ticked(page: &Page) -> Vec<String> {
    let is_ticked =
        |seat: &String| page.html.split_once(seat.as_str()).unwrap().1.split('>').next().unwrap().ends_with(" checked");
    seats(page).into_iter().filter(is_ticked).collect()
}

pub fn fields(seats: &[String]) -> Vec<(&str, &str)> {
    seats.iter().map(|seat| ("seat", seat.as_str())).collect()
}

#[tokio::test(start_paused = true)]
async fn any_free_seat_is_chosen_on_the_map_and_a_lost_race_ticks_the_nearest() {
    let show = seated(&["Front"], 3, 6).await;
    let (here, map, [first, second]) =
        (page(&show), format!("{}/seats", page(&show)), [(); 2].map(|()| Browser::new()));
    let open = second.get(&map).await.is(200);
    let all = seats(&open);
    assert_eq!(all.len(), 18);
    first.submit(&map, &map, &[]).await.is(400).has("Choose at least one seat");
    // On the show's page, ticked seats replace the offer.
    let order = first.submit(&here, &format!("{here}/best"), &fields(&all[13..15])).await.is(303).location;
    first.get(&order).await.is(200).has("Front, row 3, seats 2–3");

    let lost = second.answer(open, &map, &fields(&all[14..16])).await.is(400).has("Another buyer was faster");
    let nearest = ticked(&lost);
    assert_eq!(nearest, all[15..17]);
    let order = second.answer(lost.has("Front, row 3, seats 4–5"), &map, &fields(&nearest)).await.is(303).location;
    second.get(&order).await.is(200).has("Front, row 3, seats 4–5");
}

#[tokio::test(start_paused = true)]
async fn a_lost_race_without_other_seats_keeps_those_that_are_free() {
    let show = seated(&["Front"], 1, 2).await;
    let (map, browser) = (format!("{}/seats", page(&show)), Browser::new());
    let open = browser.get(&map).await.is(200);
    let all = seats(&open);
    Browser::new().submit(&map, &map, &fields(&all[..1])).await.is(303);
    let lost = browser.answer(open, &map, &fields(&all)).await.is(400).has("Choose other seats");
    assert_eq!(ticked(&lost), all[1..]);
}

#[tokio::test(start_paused = true)]
async fn a_poll_has_one_character_for_each_seat_of_the_page() {
    let show = seated(&["North", "South"], 1, 4).await;
    let (south, browser) = (format!("{}/seats?section=South", page(&show)), Browser::new());
    let open = browser.get(&south).await.is(200);
    let (poll, plan, all) = (open.after("data-free=\""), open.after("data-plan=\""), seats(&open));
    let before = Browser::new().get(&poll).await.is(200);
    assert_eq!(before.html, format!("{plan} 1111"));
    assert_eq!(before.headers["cache-control"], "public, max-age=1");
    assert!(!before.headers.contains_key("set-cookie"));
    browser.answer(open, &south, &fields(&all[1..2])).await.is(303);
    until("the cache expires", async || browser.get(&poll).await.is(200).html == format!("{plan} 1011")).await;
}

#[tokio::test(start_paused = true)]
async fn only_its_organiser_sees_the_map_of_a_draft() {
    let (organiser, client) = Browser::with_client().await;
    let mut show = Show::draft(&client, json!({})).await;
    for (name, row) in [("Stalls", "A"), ("Side, restricted view", "B"), ("Wheelchair space", "C")] {
        let category = show.category(json!({"name": name, "price": 20})).await;
        show.send("POST", "/seats", json!({"segments": [segment(&category, "Front", row, 2)]})).await.is(200);
    }
    let shown = organiser.get(&page(&show)).await.is(200).has("Seat 2, Wheelchair space, $20.00").has_not("data-free");
    let shown = shown.has(" restricted\"").has("♿");
    let shapes = [0, 1, 2].map(|class| shown.after(&format!("id=\"class-{class}\"><path d=\"")));
    assert_eq!(std::collections::BTreeSet::from(shapes).len(), 3);
    for path in ["/seats", "/seats/free"] {
        Browser::new().get(&format!("{}{path}", page(&show))).await.is(404);
    }
}

/// A page has at most 300 sections or 1,200 seats, so these are the largest pages of any stadium.
#[tokio::test(start_paused = true)]
async fn a_stadium_shows_its_sections_first_and_no_page_is_above_60_kb() {
    let mut stadium = Show::draft(&Client::new().await, json!({})).await;
    let category = stadium.category(json!({"name": "Stands", "price": 58})).await;
    let large = (1..=26).map(|row| segment(&category, "South & East", &row.to_string(), 50));
    let small = (1..=305).map(|section| segment(&category, &format!("Block {section}"), "A", 1));
    stadium.send("POST", "/seats", json!({"segments": large.chain(small).collect::<Vec<_>>()})).await.is(200);
    stadium.publish().await;
    let (browser, map) = (Browser::new(), format!("{}/seats", page(&stadium)));

    let sections = browser.get(&page(&stadium)).await.is(200).has("Choose a section").has_not("name=\"seat\"");
    let sections = sections.has("<span>$58.00</span> <span>1,300 free</span>").has("Block 299<").has_not("Block 300<");
    browser.get(&format!("{map}?part=1")).await.is(200).has("Block 300<").has("Block 305<");
    let south = format!("{map}?section=S{}", sections.has("seats?part=1\">More sections").after("?section=S"));
    let front = browser.get(&south).await.is(200).has("South &#38; East").has("part=1\">Further back");
    let further = format!("{south}&part=1");
    let back = browser.get(&further).await.is(200).has_not("Further back");
    assert_eq!([seats(&front).len(), seats(&back).len()], [1_200, 100]);
    let last = seats(&back).split_off(99);
    let order = browser
        .post(&further, &filled(&back.form(&further.replace('&', "&#38;")), &fields(&last)))
        .await
        .is(303)
        .location;
    browser.get(&order).await.is(200).has("row 26, seat 50");
    for missing in ["section=West", "part=2", "section=Block%201&part=1"] {
        browser.get(&format!("{map}?{missing}")).await.is(404);
    }

    let theatre = page(&seated(&["Stalls", "Circle"], 10, 50).await);
    assert_eq!(seats(&browser.get(&theatre).await).len(), 1_000);
    for path in [page(&stadium), map, south, theatre, order] {
        let bytes = sent_bytes(&browser, &path).await;
        assert!(bytes < PAGE_BYTES_MAX, "{path}: {bytes}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_dearest_seats_of_an_open_show_are_chosen_on_its_map() {
    let labels: Vec<String> = (1..=45).filter(|seat| *seat != 3).map(|seat| seat.to_string()).collect();
    let row: Vec<(&str, u32)> =
        labels.iter().enumerate().map(|(at, label)| (label.as_str(), if at < 42 { 46 } else { 58 })).collect();
    let (here, _) = events::seats(&mut Client::new().await, "Mapped Night", &row).await;
    let (browser, map) = (Browser::new(), format!("{here}/seats"));
    browser.get(&here).await.is(200).has_not("$58.00").has(&format!("href=\"{map}\""));
    let shown = browser.get(&map).await.is(200).has("Seat 45, $58.00");
    let all = seats(&shown);
    assert_eq!((all.len(), shown.html.matches(" disabled>").count()), (45, 1), "seat 3 is drawn as taken");
    let order = browser.answer(shown, &map, &fields(&all[43..])).await.is(303).location;
    browser.get(&order).await.is(200).has("row 4, seats 44–45").has("Pay $116.00");
}
