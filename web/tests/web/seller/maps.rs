//! Maps as buyers see them after an import or a correction, and the routes behind them.

use std::io::Cursor;

use holdfast_testkit::client::Client;
use holdfast_testkit::network;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::shows::{Show, each, rejected, segment};
use image::{ImageFormat, Rgb, RgbImage};
use serde_json::{Value, json};

use crate::browser::{Browser, Page, filled};

const HEADER: &str = "section,rows,seats,category,price\n";
const BEST_FIRST: &str = "Stalls,C-D,3-4,Premium,50\nStalls,A-B,1-6,Standard,30\nStalls,C-D,1-2 | 5-6,Standard,30\n";
const IN_ORDER: &str = "A: 1 2 3 4 5 6; B: 1 2 3 4 5 6; C: 1 2 | 3 4 | 5 6; D: 1 2 | 3 4 | 5 6";

/// Returns the rows of a page's map from the stage backwards, with their seats from the left and `|` at each gap.
fn drawn(page: &Page) -> String {
    let number = |text: &str| text.split([' ', ')']).next().unwrap().parse::<i32>().unwrap();
    let mut rows = Vec::new();
    for row in page.html.split("data-row=\"").skip(1).filter(|row| row.contains("place-mark")) {
        let mut seats = Vec::new();
        for seat in row.split("class=\"place-mark").skip(1) {
            let label = seat.split_once("</text>").unwrap().0.rsplit_once('>').unwrap().1;
            seats.push((number(seat.split_once("translate(").unwrap().1), label));
        }
        seats.sort();
        let labels = |seats: &[(i32, &str)]| seats.iter().map(|seat| seat.1).collect::<Vec<_>>().join(" ");
        let parts: Vec<String> = seats.chunk_by(|left, right| right.0 - left.0 <= 40).map(labels).collect();
        let y = number(row.split_once("translate(0 ").unwrap().1);
        rows.push((y, format!("{}: {}", row.split('"').next().unwrap(), parts.join(" | "))));
    }
    rows.sort();
    rows.into_iter().map(|(_, row)| row).collect::<Vec<_>>().join("; ")
}

/// Returns a draft of a new account, and that account's browser.
async fn draft(url: &str) -> (Browser, Show) {
    let (browser, client) = Browser::with_client_at(url).await;
    (browser, Show::draft(&client, json!({})).await)
}

async fn import(show: &mut Show, text: &str) -> Value {
    show.send("POST", "/plan", json!({"text": text, "createCategories": true})).await.is(200).body
}

async fn map_of(browser: &Browser, show: &Show) -> String {
    drawn(&browser.get(&format!("/shows/{}/seats", show.id)).await.is(200))
}

/// Returns the row and the labels of the seats that a new party of two gets.
async fn best_pair(show: &Show) -> String {
    let order = show.order(&Client::new().await, json!({"quantity": 2})).await.is(201).body;
    let seats: Vec<&str> = each(&order["tickets"], "seat").into_iter().map(|seat| seat.as_str().unwrap()).collect();
    format!("{} {}", order["tickets"][0]["row"].as_str().unwrap(), seats.join(" "))
}

/// Returns a white PNG file with a red band along its top edge.
pub fn flyer(width: u32, height: u32) -> Vec<u8> {
    let mut file = Cursor::new(Vec::new());
    let pixel = |_, y: u32| if y < height / 10 { Rgb([255_u8, 0, 0]) } else { Rgb([255; 3]) };
    RgbImage::from_fn(width, height, pixel).write_to(&mut file, ImageFormat::Png).unwrap();
    file.into_inner()
}

#[tokio::test(start_paused = true)]
async fn the_order_of_lines_sets_only_the_rank_and_the_preview_draws_the_buyers_map() {
    let (browser, mut show) = draft(SHARED_URL).await;
    let plan = format!("/sell/shows/{}/plan", show.id);
    let preview = browser.upload(&plan, format!("{HEADER}{BEST_FIRST}").as_bytes()).await.is(200);
    assert_eq!(drawn(&preview), IN_ORDER);
    browser.answer(preview, &plan, &[]).await.is(303);
    assert_eq!(map_of(&browser, &show).await, IN_ORDER);

    let later = browser.upload(&plan, format!("{HEADER}Stalls,AA,1-2,Standard,30\n").as_bytes()).await.is(200);
    assert_eq!(drawn(&later), format!("AA: 1 2; {IN_ORDER}"));
    show.publish().await;
    assert_eq!(best_pair(&show).await, "C 3 4");
}

#[tokio::test(start_paused = true)]
async fn pairs_sit_in_the_middle_of_the_row_and_not_in_wheelchair_spaces() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    import(&mut show, &format!("{HEADER}Stalls,W,1-4,Wheelchair,15\nStalls,A-B,1-10 | 11-20,Stalls,40\n")).await;
    let lawn = show.send("POST", "/categories", json!({"name": "Accessible lawn", "price": 5, "capacity": 2})).await;
    assert_eq!(lawn.is(201).body["byNameOnly"], true);
    show.publish().await;
    for expected in ["A 9 10", "A 11 12", "A 7 8", "A 13 14"] {
        assert_eq!(best_pair(&show).await, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn positions_are_downloaded_corrected_and_forgotten() {
    let (browser, mut show) = draft(SHARED_URL).await;
    import(&mut show, &format!("{HEADER}Stalls,A-B,1-3,Stalls,40\n")).await;
    let (map, plan) = (format!("/sell/shows/{}/map", show.id), format!("/sell/shows/{}/plan", show.id));
    let file = browser.get(&format!("{map}/positions.csv")).await.is(200).has("Stalls,B,3,Stalls,2,1.06\n").html;
    let moved = |x: &str| file.replace("B,3,Stalls,2,", &format!("B,3,Stalls,{x},"));

    let outside = browser.upload(&plan, moved("9000").as_bytes()).await.is(400).has_not("plan-confirm");
    outside.has("line 7: Seat 3 of Stalls, row B, at x 9000.0 and y 1.1, is outside the plan");
    rejected(&show.send("POST", "/plan", json!({"text": moved("9000")})).await, 400, "outside_plan", None);
    let preview = browser.upload(&plan, moved("4").as_bytes()).await.is(200).has("Seats with new positions: 6");
    assert_eq!(drawn(&preview), "A: 1 2 3; B: 1 2 | 3");
    assert_eq!(map_of(&browser, &show).await, "A: 1 2 3; B: 1 2 3", "a preview changes nothing");
    assert_eq!(browser.answer(preview, &plan, &[]).await.is(303).location, format!("{map}?done=saved"));
    assert_eq!(map_of(&browser, &show).await, "A: 1 2 3; B: 1 2 | 3");
    let segments = show.send("GET", "/seats", Value::Null).await.is(200).body;
    assert_eq!(segments[1]["seats"][2]["position"], json!({"x": 400, "y": 106}), "it stays in its segment");

    browser.submit(&map, &format!("{map}/remove-positions"), &[]).await.is(303);
    assert_eq!(map_of(&browser, &show).await, "A: 1 2 3; B: 1 2 3");
}

#[tokio::test(start_paused = true)]
async fn a_further_date_gets_the_positions_the_kept_seats_and_the_picture() {
    let (browser, mut first) = draft(SHARED_URL).await;
    let file = |x: u32| format!("row,seat,category,price,x,y,blocked\nA,1,I,9,0,0,\nA,2,I,9,1,0,yes\nA,3,I,9,{x},0,\n");
    import(&mut first, &file(2)).await;
    let map = format!("/sell/shows/{}/map", first.id);
    browser.upload_to(&map, &format!("{map}/picture"), &flyer(200, 160)).await.is(303);
    let production = first.send("GET", "", Value::Null).await.body["productionId"].clone();
    let mut second =
        Show::draft(&first.organiser, json!({"productionId": production, "startsAt": "2099-07-01T19:00"})).await;
    second.send("POST", "/plan", json!({"fromShowId": first.id})).await.is(200);
    let seats = async |show: &mut Show| show.send("GET", "/seats", Value::Null).await.is(200).body[0]["seats"].clone();
    let copied = seats(&mut second).await;
    assert_eq!(each(&copied, "free"), [true, false, true]);
    assert_eq!(copied[2]["position"]["x"], 200);
    assert_eq!(second.send("GET", "/map", Value::Null).await.is(200).body["picture"]["width"], 200);

    import(&mut first, &file(5)).await;
    browser.submit(&map, &format!("{map}/remove-picture"), &[]).await.is(303);
    browser.submit(&map, &format!("{map}/all-dates"), &[]).await.is(303);
    assert_eq!(seats(&mut second).await[2]["position"]["x"], 500);
    second.send("GET", "/map/picture", Value::Null).await.is(404);

    import(&mut first, &file(7)).await;
    import(&mut second, "row,seats,category\nB,1-2,I\n").await;
    browser.submit(&map, &format!("{map}/all-dates"), &[]).await.is(409).has("has other seats in row B");
    assert_eq!(seats(&mut second).await[2]["position"]["x"], 500);
}

#[tokio::test(start_paused = true)]
async fn a_large_venue_is_a_list_beside_its_picture_and_is_drawn_only_with_coordinates() {
    let (browser, mut show) = draft(SHARED_URL).await;
    let (here, manage) = (format!("/shows/{}", show.id), format!("/sell/shows/{}", show.id));
    let (plan, map) = (format!("{manage}/plan"), format!("{manage}/map"));
    let file = format!("{HEADER}North,1-21,1-25,Upper,30\nSouth,1-20,1-25,Lower,50\n");
    let preview = browser.upload(&plan, file.as_bytes()).await.is(200).has("Seats to add: 1,025");
    let preview = preview.has("North</b> <span>$30.00</span> <span>525 free").has("data-section=\"North\"");
    browser.answer(preview.has_not("data-section=\"South\""), &plan, &[]).await.is(303);
    browser.get(&here).await.is(200).has("South</b> <span>$50.00</span> <span>500 free").has_not("class=\"venue\"");

    browser.upload_to(&map, &format!("{map}/picture"), b"<svg/>").await.is(400).has("JPEG, PNG or WebP");
    browser.upload_to(&map, &format!("{map}/picture"), &flyer(160, 320)).await.is(303);
    let listed = browser.get(&here).await.is(200).has("width=\"160\" height=\"320\"").has_not("<polygon");
    let picture = listed.after("<a class=\"venue\" href=\"");
    Browser::new().get(&picture).await.is(404);
    let positions = browser.get(&format!("{map}/positions.csv")).await.is(200).html;
    import(&mut show, &positions).await;
    assert_eq!(browser.get(&here).await.is(200).html.matches("<polygon").count(), 2);
    show.publish().await;
    let served = network::get(format!("{}{picture}", browser.url)).await;
    assert_eq!(served.headers()["cache-control"], "public, max-age=31536000, immutable");
}

#[tokio::test(start_paused = true)]
async fn an_arena_lists_its_sections_by_name_and_turns_each_towards_the_field() {
    let (browser, mut show) = draft(SHARED_URL).await;
    let mut file = "section,row,seat,category,price,x,y\n".to_string();
    for (side, stand) in ["North", "East", "South", "West"].into_iter().enumerate() {
        for at in 0..270_i32 {
            let (block, row, seat) = (at / 90, at % 90 / 9 + 1, at % 9 + 1);
            let (along, away) = (block * 10 + seat - 15, 90 + row);
            let (x, y) = [(along, -away), (away, along), (-along, away), (-away, -along)][side];
            file += &format!("{stand} {},{row},{seat},Seats,9,{x},{y}\n", block + 9);
        }
    }
    show.send("POST", "/plan", json!({"text": file, "createCategories": true, "front": "middle"})).await.is(200);
    let page =
        browser.get(&format!("/shows/{}", show.id)).await.is(200).has_not("class=\"stage\"").has(">11</text></a>");
    let names = page.html.split("<b dir=\"auto\">").skip(1).map(|rest| rest.split('<').next().unwrap());
    assert_eq!(names.take(4).collect::<Vec<_>>(), ["East 9", "East 10", "East 11", "North 9"]);
    for stand in ["North", "East", "South", "West"] {
        let section = browser.get(&format!("/shows/{}/seats?section={stand}%209", show.id)).await.is(200);
        assert!(drawn(&section.has("class=\"stage\"")).starts_with("1: 9 8 7 6 5 4 3 2 1; 2: 9 8"), "{stand}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_section_is_listed_at_the_price_of_an_ordinary_seat() {
    let (browser, mut show) = draft(SHARED_URL).await;
    let lines = "Stalls,A,1-2,Stalls,40\nStalls,W,1-2,Wheelchair,15\nSide,W,1-2,Wheelchair,15\nGods,1-50,1-20,Gods,9\n";
    import(&mut show, &format!("{HEADER}{lines}")).await;
    let page = browser.get(&format!("/shows/{}", show.id)).await.is(200);
    page.has("Stalls</b> <span>$40.00</span> <span>4 free").has("Side</b> <span>$15.00</span>");
}

#[tokio::test(start_paused = true)]
async fn ticked_seats_survive_a_change_of_section() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    import(&mut show, &format!("{HEADER}Stalls,A,1-2,Stalls,40\nSide,W,1-2,Wheelchair,15\n")).await;
    show.publish().await;
    let (browser, map) = (Browser::new(), format!("/shows/{}/seats", show.id));
    let stalls = browser.get(&format!("{map}?section=Stalls")).await.is(200).has(&format!("formaction=\"{map}/go\""));
    let (first, form) = (stalls.after("name=\"seat\" value=\""), stalls.form(&format!("{map}?section=Stalls")));
    let all = browser.post(&format!("{map}/go"), &filled(&form, &[("seat", &first)])).await.is(303).location;
    assert_eq!(browser.get(&all).await.is(200).html.matches(" checked>").count(), 1);

    let side = browser.get(&all.replace('?', "?section=Side&")).await.is(200).has("Also chosen");
    let side = side.has("checked> <bdi>Stalls, row A, seat 1").has(&format!("value=\"{first}\""));
    let second = side.after("name=\"seat\" value=\"");
    let order = browser.answer(side, &format!("{map}?section=Side"), &[("seat", &second), ("seat", &first)]).await;
    browser.get(&order.is(303).location).await.is(200).has("Stalls, row A, seat 1").has("Side, row W, seat 1");
}

#[tokio::test(start_paused = true)]
async fn a_whole_section_is_kept_back() {
    let (browser, mut show) = draft(SHARED_URL).await;
    import(&mut show, &format!("{HEADER}Stalls,A-B,1-3,Stalls,40\nCircle,A,1-2,Circle,20\n")).await;
    let (kept, fields) = (format!("/sell/shows/{}/kept", show.id), [("do", "keep"), ("section", "Stalls")]);
    browser.submit(&kept, &format!("{kept}/change"), &fields).await.is(200).has("Seats kept back: 6.");
    assert_eq!(each(&show.send("GET", "", Value::Null).await.body["categories"], "free"), [0, 2]);
}

#[tokio::test(start_paused = true)]
async fn a_rejected_plan_names_its_unread_columns_and_too_many_sections_change_nothing() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let category = show.category(json!({"name": "Boxes", "price": 20})).await;
    let twice = show.send("POST", "/plan", json!({"text": "line,seat\nA,1\nB,1\n"})).await.is(400).body;
    assert!(twice["errors"][0]["message"].as_str().unwrap().ends_with("not read: “line”"), "{twice}");

    let boxes: Vec<Value> = (0..=1_000).map(|number| segment(&category, &format!("Box {number}"), "", 1)).collect();
    rejected(&show.send("POST", "/seats", json!({ "segments": boxes })).await, 409, "too_many_sections", None);
    let lines: Vec<String> = (0..=1_000).map(|number| format!("Box {number},1\n")).collect();
    let plan = json!({"text": format!("section,seat\n{}", lines.concat())});
    rejected(&show.send("POST", "/plan", plan).await, 400, "too_many_sections", None);
    assert_eq!(show.send("GET", "/seats", Value::Null).await.is(200).body, json!([]));
}

#[tokio::test(start_paused = true)]
async fn a_portrait_flyer_keeps_its_top() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let path = show.path("/picture");
    show.organiser.send_raw("PUT", &path, Some(("image/png", flyer(160, 225)))).await.is(200);
    show.publish().await;
    let file = network::get(format!("{}{path}/large", SHARED_URL)).await.bytes().await.unwrap();
    let picture = image::load_from_memory(&file).unwrap().to_rgb8();
    let [red, green, _] = picture.get_pixel(200, 8).0;
    assert!(picture.dimensions() == (400, 225) && red > 200 && green < 60, "{:?}: {red} {green}", picture.dimensions());
}
