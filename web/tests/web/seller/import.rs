//! The import pages, and the route for seating plans that one of them uses.

use holdfast_testkit::client::Client;
use serde_json::{Value, json};

use crate::browser::Browser;

const HALL: &str =
    "section,rows,seats,category,price\nStalls,A-B,1-3 | 4-6,Front,40\nCircle,1,1-4 from the centre,Back,25\n";

/// Creates a draft, and returns its id.
async fn draft(organiser: &mut Client, day: u32) -> String {
    let name = format!("Planned by {}", organiser.user_id().await);
    let starts = format!("2031-05-{day:02}T18:30:00Z");
    let body =
        json!({"name": name, "venue": "Town hall", "timeZone": "Europe/London", "startsAt": starts, "currency": "GBP"});
    organiser.post("/api/shows", body).await.is(201).id()
}

/// Returns the labels of a show's first segments, with `|` between them.
async fn seats(organiser: &mut Client, show: &str) -> String {
    let segments = organiser.get(&format!("/api/shows/{show}/seats")).await.is(200).body;
    let labels = |segment: &Value| {
        let seats = segment["seats"].as_array().unwrap().iter();
        seats.map(|seat| seat["label"].as_str().unwrap()).collect::<Vec<_>>().join(" ")
    };
    segments.as_array().unwrap().iter().map(labels).collect::<Vec<_>>().join(" | ")
}

async fn categories(organiser: &mut Client, show: &str) -> Vec<Value> {
    let show = organiser.get(&format!("/api/shows/{show}")).await.is(200).body;
    let all = show["categories"].as_array().cloned().unwrap_or_default();
    all.iter().map(|category| json!([category["name"], category["free"]])).collect()
}

#[tokio::test(start_paused = true)]
async fn a_plan_is_checked_added_and_repeated() {
    let mut organiser = Client::new().await;
    let show = draft(&mut organiser, 1).await;
    let (path, body) = (format!("/api/shows/{show}/plan"), json!({"text": HALL, "createCategories": true}));
    let checked = organiser.post(&format!("{path}?check=true"), body.clone()).await.is(200).body;
    assert_eq!(
        (&checked["left"], &checked["rows"][0]),
        (&json!(16), &json!({"place": "Stalls, row A", "seats": "1 2 3 | 4 5 6"}))
    );
    assert_eq!(checked["categories"][1], json!({"name": "Back", "price": "25.00", "seats": 4, "new": true}));
    assert!(categories(&mut organiser, &show).await.is_empty(), "a check changes nothing");

    let added = organiser.post(&path, json!({"text": checked["text"], "createCategories": true})).await.is(200).body;
    assert_eq!([&added["known"], &added["added"], &added["left"]], [0, 16, 0]);
    assert_eq!(seats(&mut organiser, &show).await, "1 2 3 | 4 5 6 | 1 2 3 | 4 5 6 | 3 1 2 4");
    let again = organiser.post(&path, body.clone()).await.is(200).body;
    assert_eq!([&again["known"], &again["added"], &again["left"]], [16, 0, 0]);
    Client::new().await.post(&path, body).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn a_plan_with_a_fault_names_the_line_and_changes_nothing() {
    let mut organiser = Client::new().await;
    let show = draft(&mut organiser, 1).await;
    let path = format!("/api/shows/{show}/plan");
    for (line, code) in [
        ("Stalls,B,6-9,Front,40", "seat_twice"),
        ("Stalls,C,1-4,Frnt,", "unknown_category"),
        ("Stalls,C,1-129,Front,40", "segment_too_long"),
        ("Stalls,C,1 3 5,Front,40", "ambiguous"),
        ("Stalls,C,1-4,Front,45", "invalid"),
    ] {
        let rejected =
            organiser.post(&path, json!({"text": format!("{HALL}{line}\n"), "createCategories": true})).await.is(400);
        let message = rejected.body["errors"][0]["message"].as_str().unwrap();
        assert!(rejected.code() == code && message.starts_with("line 4: "), "{}", rejected.body);
    }
    assert_eq!(organiser.post(&path, json!({"text": HALL})).await.is(400).code(), "unknown_category");
    for body in [
        json!({}),
        json!({"text": HALL, "base64": ""}),
        json!({"base64": "?"}),
        json!({"text": HALL, "numbering": "x"}),
    ] {
        organiser.post(&path, body).await.is(400);
    }
    organiser.post(&format!("{path}?chek=true"), json!({"text": HALL, "createCategories": true})).await.is(400);
    assert!(categories(&mut organiser, &show).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_plan_is_copied_to_a_further_date_with_its_categories() {
    let (browser, mut organiser) = Browser::with_client().await;
    let (first, second) = (draft(&mut organiser, 1).await, draft(&mut organiser, 2).await);
    organiser.post(&format!("/api/shows/{first}/plan"), json!({"text": HALL, "createCategories": true})).await.is(200);
    let standing = json!({"name": "Gallery", "price": 10, "capacity": 50});
    organiser.post(&format!("/api/shows/{first}/categories"), standing).await.is(201);

    let page = format!("/sell/shows/{second}/plan");
    let form =
        browser.get(&page).await.is(200).has(&format!("<option value=\"{first}\">")).has("Thu 1 May 2031, 19:30");
    let preview = browser.answer(form, &page, &[("from", &first)]).await.is(200).has("Seats to add: 16");
    assert_eq!(browser.answer(preview, &page, &[]).await.is(303).location, format!("/sell/shows/{second}"));
    assert_eq!(
        categories(&mut organiser, &second).await,
        [json!(["Front", 12]), json!(["Back", 4]), json!(["Gallery", 50])]
    );
    assert_eq!(seats(&mut organiser, &second).await, seats(&mut organiser, &first).await);

    let mut stranger = Client::new().await;
    let theirs = draft(&mut stranger, 1).await;
    stranger.post(&format!("/api/shows/{theirs}/plan"), json!({"fromShowId": first})).await.is(404);
    browser.get(&format!("/sell/shows/{theirs}/plan")).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn the_plan_page_asks_about_ambiguous_numbering() {
    let (browser, mut organiser) = Browser::with_client().await;
    let show = draft(&mut organiser, 1).await;
    let page = format!("/sell/shows/{show}/plan");
    let wrong = browser.upload(&page, b"row,seat,category\nA,1,<b>\n").await.is(400);
    wrong
        .has("line 2: price: The price is missing, and the show has no category “&#60;b&#62;”")
        .has_not("plan-confirm");
    let file = "row,seat,category,price\nA,1,Front,40\nA,3,Front,40\nA,5,Front,40\n";
    let asked = browser.upload(&page, file.as_bytes()).await.is(200).has("Is this what the file means?");
    asked.has("Read as odd-even: 1 3 5").has("Yes, add them like this").has("(a new category): 3 at £40.00");
    let decided = browser.submit(&page, &page, &[("csv", file), ("numbering", "consecutive")]).await.is(200);
    browser.answer(decided.has_not("Is this what"), &page, &[]).await.is(303);
    assert_eq!(seats(&mut organiser, &show).await, "1 | 3 | 5");
}

#[tokio::test(start_paused = true)]
async fn a_file_over_a_limit_is_rejected_with_that_limit() {
    let (seller, _) = Browser::signed_up().await;
    let wide = format!("title,price{}\nSeat,5\n", ",c".repeat(50_000));
    seller.upload("/sell/import", wide.as_bytes()).await.is(400).has("Line 1 has more than 256 columns");
    let many = format!("title,price,quantity\n{}", "Lawn,5,1000\n".repeat(11));
    seller.upload("/sell/import", many.as_bytes()).await.is(400).has("more than 10000 seats or tickets");
}

#[tokio::test(start_paused = true)]
async fn more_tickets_than_one_bulk_request_takes_are_imported_once() {
    let (seller, _) = Browser::signed_up().await;
    let file = b"title;price;row;seat;sale ends\nBulk;5;1;1-600;2020-01-01T00:00Z\nBulk;5;2;1-401;2020-01-01T00:00Z\n";
    let preview = seller.upload("/sell/import", file).await.is(200).has("1001 of 1001 tickets can go on sale");
    let preview = preview.has("Line 2 is 600 tickets, at 5.00 USD each");
    let done = seller.answer(preview, "/sell/import/confirm", &[]).await.is(303).location;
    assert!(done.contains("imported=1001&"), "{done}");
    seller.upload("/sell/import", file).await.is(200).has("New: 0. Known and unchanged: 1001.");
}

#[tokio::test(start_paused = true)]
async fn a_missing_time_zone_is_the_first_question() {
    let (seller, _) = Browser::signed_up().await;
    let asked = seller.upload("/sell/import", b"title,price,starts\nGala,5,2031-07-25 19:30\n").await.is(200);
    let asked = asked.has("Where does it take place?").has_not("What is wrong");
    let again = seller.answer(asked, "/sell/import", &[("timeZone", "Atlantis")]).await.is(400).has("is no time zone");
    let read = seller.answer(again.has("Where does it take place?"), "/sell/import", &[("timeZone", "London")]).await;
    read.is(200).has("1 of 1 lines can go on sale").has_not("Where does it take place?");
}

#[tokio::test(start_paused = true)]
async fn an_import_asks_who_has_issued_the_tickets() {
    let (seller, mut api) = Browser::with_client().await;
    seller.get("/sell/import").await.has("Who has issued the tickets?");
    // The picker on `/sell` sends a file without an answer.
    let unanswered = seller.upload("/sell/import", b"title,price\nCup,5\n").await.is(200);
    assert_eq!(unanswered.html.matches("Who has issued the tickets?").count(), 2, "also before the confirmation");
    let csv = "title,price,starts\nDerby,5,2031-07-25 19:30\n";
    let zone = seller.submit("/sell/import", "/sell/import", &[("csv", csv), ("delivery", "seller")]).await.is(200);
    let preview = seller.answer(zone, "/sell/import", &[("csv", csv), ("timeZone", "London")]).await.is(200);
    seller.answer(preview.has("You send each ticket"), "/sell/import/confirm", &[("csv", csv)]).await.is(303);
    assert_eq!(api.get("/api/tickets?seller=me").await.is(200).body[0]["delivery"], "seller");
}
