//! The pages of an organiser, from a draft to a moved show.

use std::io::Cursor;

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::each;
use serde_json::json;

use crate::browser::{Browser, filled};

const NEW: &str = "/sell/shows/new";

/// Returns the fields of a show's form.
fn details<'a>(name: &'a str, starts: &'a str) -> Vec<(&'a str, &'a str)> {
    vec![
        ("name", name),
        ("venue", "Old Vic, London"),
        ("startsAt", starts),
        ("currency", "GBP"),
        ("doorsAt", "2031-04-10T19:00"),
    ]
}

/// Creates a draft. Returns its organiser and their page of it.
async fn draft(name: &str) -> (Browser, String) {
    let (organiser, _) = Browser::signed_up().await;
    let manage = organiser.submit(NEW, NEW, &details(name, "2031-04-10T19:30")).await.is(303).location;
    (organiser, manage.replace("?done=created", ""))
}

#[tokio::test(start_paused = true)]
async fn a_show_is_created_stocked_published_and_moved() {
    let (organiser, manage) = draft("Hamlet").await;
    let (public, add) = (manage.trim_start_matches("/sell"), format!("{manage}/categories/new"));
    organiser.get(&manage).await.is(200).has("Thu 10 Apr 2031, 19:30 London time").has_not("id=\"publish\"");
    organiser.get("/sell").await.is(200).has(&format!("href=\"{manage}\"")).has(">Draft<");
    let standing =
        [("name", "Standing"), ("price", "32,50"), ("capacity", "2000"), ("priceName0", "Reduced"), ("price0", "20")];
    organiser.submit(&add, &add, &standing).await.is(303);
    organiser.submit(&add, &add, &[("name", "Stalls"), ("price", "58"), ("kind", "seated")]).await.is(303);
    let stocked = organiser.get(&manage).await.is(200).has("0 of 2,000 sold").has("Seated, and has no seats yet");
    let edit = format!("{manage}/categories/0{}", stocked.after("/categories/0"));
    let buyer = Browser::new();
    buyer.get(public).await.is(404);
    organiser.submit(&manage, &format!("{manage}/publish"), &[("organiserName", "Old Vic")]).await.is(303);
    buyer
        .get(public)
        .await
        .is(200)
        .has("£32.50")
        .has(">Reduced</bdi> <span class=\"tabular\">£20.00")
        .has("Doors open at 19:00")
        .has_not("Stalls");
    buyer.hold_two(public).await;
    organiser.get(&manage).await.is(200).has("<dt>Held</dt><dd>2</dd>").has("<dt>Left</dt><dd>1,998</dd>");
    organiser.get(public).await.is(200).has("You organise this event").has_not("id=\"hold\"");

    organiser.get(&edit).await.is(200).has("value=\"32.50\"").has("value=\"Reduced\"");
    let smaller = [("name", "Standing"), ("price", "35"), ("capacity", "1")];
    organiser.submit(&edit, &edit, &smaller).await.is(409).has("id=\"capacity-error\"");
    let change = format!("{manage}/edit");
    organiser.submit_and_confirm(&change, &details("Hamlet", "2031-04-11T20:00")).await.is(303);
    buyer.get(public).await.is(200).has("Fri 11 Apr 2031, 20:00<").has("Doors open at 19:30");
    buyer.get("/events/Hamlet/2031-04-10T18:30Z").await.is(200).has(&format!("href=\"{public}\""));
    let another = organiser.get(&format!("{NEW}?like={}", &public["/shows/".len()..])).await.is(200);
    another.has("value=\"Old Vic, London\"").has("name=\"startsAt\" value=\"\"").has_not("value=\"2031-04-11");

    let (stranger, _) = Browser::signed_up().await;
    for page in [&manage, &change, &add, &edit] {
        stranger.get(page).await.is(403);
    }
}

#[tokio::test(start_paused = true)]
async fn a_wrong_value_is_named_next_to_its_field() {
    let (organiser, manage) = draft("Macbeth").await;
    for (field, value, named) in [
        ("timeZone", "Atlantis", "timeZone"),
        ("startsAt", "", "startsAt"),
        ("name", " ", "name"),
        ("ticketsPerBuyerMax", "many", "ticketsPerBuyerMax"),
    ] {
        let typed = [vec![(field, value)], details("Othello", "2031-04-10T19:30")].concat();
        organiser.submit(NEW, NEW, &typed).await.is(400).has(&format!("id=\"{named}-error\"")).has("value=\"GBP\"");
    }
    let add = format!("{manage}/categories/new");
    for (field, value) in [("price", "cheap"), ("price", "$20"), ("capacity", "lots"), ("capacity", "")] {
        let typed = [(field, value), ("name", "Floor"), ("price", "20"), ("capacity", "5")];
        organiser.submit(&add, &add, &typed).await.is(400).has(&format!("id=\"{field}-error\""));
    }
}

#[tokio::test(start_paused = true)]
async fn a_picture_replaces_the_poster() {
    let (organiser, manage) = draft("Lear").await;
    let (public, upload) = (manage.trim_start_matches("/sell"), format!("{manage}/picture"));
    let mut png = Cursor::new(Vec::new());
    image::RgbImage::new(320, 180).write_to(&mut png, image::ImageFormat::Png).unwrap();
    organiser.upload_to(&manage, &upload, b"no picture").await.has("role=\"alert\"");
    organiser.upload_to(&manage, &upload, png.get_ref()).await.is(303);
    let shown = organiser.get(public).await.is(200).has("og:image").has_not(" poster\"");
    assert_eq!(
        organiser.get(&shown.after("class=\"show-picture\" src=\"")).await.is(200).headers["content-type"],
        "image/jpeg"
    );
    organiser.submit(&manage, &format!("{manage}/remove-picture"), &[]).await.is(303);
    organiser.get(public).await.is(200).has(" poster\"");
}

/// Returns the first form of a theatre on three nights.
fn theatre(name: &str) -> Vec<(&str, &str)> {
    let dates = [("date0", "2031-04-11T19:30"), ("date1", "2031-04-12T14:00"), ("refundsUntil", "10080")];
    [&details(name, "2031-04-10T19:30")[..], &dates].concat()
}

/// Returns its second form: 500 seats at three prices, and standing tickets.
fn hall() -> Vec<(&'static str, &'static str)> {
    let standing = [("quantity0", "2,000"), ("kindPrice0", "12,50")];
    let front = [("section0", "Stalls"), ("rows0", "A–F"), ("seats0", "1–25"), ("seatPrice0", "58")];
    let back = [("section1", "Stalls"), ("rows1", "G-M"), ("seats1", "1-12 | 13-25"), ("seatPrice1", "46")];
    let circle = [("section2", "Circle"), ("rows2", "A-G"), ("seats2", "1-25 from the centre"), ("seatPrice2", "0")];
    [&standing[..], &front, &back, &circle].concat()
}

/// Creates the drafts of [`theatre`] with the tickets of [`hall`]. Returns their organiser, and their page of the first.
async fn three_nights(name: &str) -> (Browser, String) {
    let (organiser, _) = Browser::signed_up().await;
    let manage = organiser.submit(NEW, NEW, &theatre(name)).await.is(303).location.replace("?done=created", "");
    let stock = format!("{manage}/stock");
    let preview = organiser.submit(&stock, &stock, &hall()).await.is(200).has("500 seats on each date");
    organiser.answer(preview, &stock, &hall()).await.is(303);
    (organiser, manage)
}

#[tokio::test(start_paused = true)]
async fn two_forms_put_a_theatre_on_sale_for_three_nights() {
    let (organiser, _) = Browser::signed_up().await;
    let mut png = Cursor::new(Vec::new());
    image::RgbImage::new(320, 180).write_to(&mut png, image::ImageFormat::Png).unwrap();
    let incomplete = organiser.upload(NEW, png.get_ref()).await.is(400).has("Your picture is kept");
    let typed = [theatre("Tempest"), vec![("noResale", "yes")]].concat();
    let longer = organiser.answer(incomplete, NEW, &[&typed[..], &[("more", "dates")]].concat()).await.is(200);
    let form = longer.has("name=\"date2\"").has("value=\"2031-04-12T14:00\"").form(NEW);
    organiser.get("/sell").await.is(200).has("You sell nothing yet");
    let manage = organiser.post(NEW, &filled(&form, &typed)).await.is(303).location;
    assert_eq!(organiser.post(NEW, &filled(&form, &typed)).await.is(303).location, manage, "a form counts once");

    let stock = manage.replace("?done=created", "/stock");
    let first = organiser.submit(&stock, &stock, &hall()).await.is(200);
    let first =
        first.has("Stalls A–F</bdi>: 150 at £58.00").has("Stalls, row G</bdi>: 1 2 3 4 5 6 7 8 9 10 11 12 | 13");
    let dearer = [vec![("seatPrice1", "47")], hall()].concat();
    let second = organiser.answer(first, &stock, &dearer).await.is(200).has("175 at £47.00");
    organiser.answer(second, &stock, &dearer).await.is(303);

    let draft = organiser.get(&manage).await.is(200).has("Publish all 3 dates");
    let (others, manage) = (draft.after("name=\"also\" value=\""), manage.replace("?done=created", ""));
    organiser
        .answer(draft, &format!("{manage}/publish"), &[("also", &others), ("organiserName", "Old Vic")])
        .await
        .is(303);
    let mut anybody = Client::new().await;
    let last = anybody.get(&format!("/api/shows/{}", others.split(' ').nth(1).unwrap())).await.is(200).body;
    assert_eq!(each(&last["categories"], "name"), ["Stalls A–F", "Stalls G-M", "Circle", "Standing"]);
    assert_eq!(each(&last["categories"], "free"), [150, 175, 175, 2_000]);
    let times = ["startsAt", "doorsAt", "refundsEndAt"].map(|name| last[name].as_str().unwrap());
    assert_eq!(times, ["2031-04-12T13:00:00.000Z", "2031-04-12T12:30:00.000Z", "2031-04-05T13:00:00.000Z"]);
    assert!(last["resaleAllowed"] == false && last["picture"].is_object(), "{last}");
    organiser.get(&format!("{manage}/edit")).await.is(200).has("value=\"10080\" selected").has("value=\"yes\" checked");

    let like = format!("{NEW}?like={}", &manage["/sell/shows/".len()..]);
    let mut later = details("Tempest", "2031-04-13T19:30");
    later.pop();
    let fourth = organiser.submit(&like, NEW, &later).await.is(303).location;
    organiser.get(&fourth).await.is(200).has("0 of 150 sold").has("0 of 2,000 sold").has("class=\"own-picture\"");
}

#[tokio::test(start_paused = true)]
async fn a_wrong_line_is_named_and_nothing_is_created() {
    let (organiser, _) = Browser::signed_up().await;
    for (field, value) in [("date1", "2031-04-11T19:30"), ("currency", "XY")] {
        let typed = [vec![(field, value)], theatre("Cymbeline")].concat();
        organiser.submit(NEW, NEW, &typed).await.is(400).has(&format!("id=\"{field}-error\""));
    }
    organiser.submit(NEW, NEW, &[theatre("Cymbeline"), hall()].concat()).await.is(400).has("in its second step");
    organiser.get("/sell").await.is(200).has("You sell nothing yet");

    let (organiser, manage) = draft("Cymbeline").await;
    let stock = format!("{manage}/stock");
    for (field, value, named) in [
        ("rows1", "F-M", "seats1"),
        ("seats2", "", "seats2"),
        ("seatPrice0", "€58", "seatPrice0"),
        ("quantity0", "2,5", "quantity0"),
        ("kind0", "circle", "kind0"),
    ] {
        let rejected = organiser.submit(&stock, &stock, &[vec![(field, value)], hall()].concat()).await.is(400);
        rejected.has(&format!("id=\"{named}-error\"")).has("value=\"A–F\"");
    }
    organiser.get(&stock).await.is(200).has_not("The draft has");
}

#[tokio::test(start_paused = true)]
async fn the_page_of_a_show_has_its_money_and_changes_all_prices() {
    let (organiser, manage) = three_nights("Pericles").await;
    organiser.submit(&manage, &format!("{manage}/publish"), &[("organiserName", "Old Vic")]).await.is(303);
    organiser.get(&manage).await.is(200).has("The chart begins with the first sale").has(">Draft<");
    let (mut buyer, api) = (Client::new().await, manage.replace("/sell", "/api"));
    let stalls = buyer.get(&api).await.is(200).body["categories"][0]["id"].clone();
    let order = buyer.post(&format!("{api}/orders"), json!({"quantity": 2, "categoryId": stalls})).await.is(201).id();
    buyer.pay(&order, "tok_visa").await.is(201);
    let sold = organiser.get(&manage).await.is(200).has("<dt>Sold</dt><dd>2</dd>").has("<dt>Let in</dt><dd>0</dd>");
    let sold = sold.has("<dt>Earned</dt><dd>£116.00</dd>").has("<td>2</td><td>£116.00</td>").has("<rect ");
    for link in sold.html.split('"').filter(|text| text.starts_with(&manage) || *text == "/refund-requests") {
        assert!(organiser.get(link).await.status < 400, "{link}");
    }

    let (prices, save) = (format!("{manage}/prices"), format!("{manage}/prices/save"));
    organiser.get(&format!("{prices}?change=10%25")).await.is(400).has("+10 % or -5 %");
    let preview = organiser.get(&format!("{prices}?change=%2B10+%25")).await.is(200);
    let preview = preview.has("value=\"63.80\"").has("value=\"13.75\"").has("value=\"0.00\"").has("Now £58.00");
    let field = format!("price-{}-", stalls.as_str().unwrap());
    let wrong = organiser.answer(preview, &save, &[(&field, "cheap")]).await.is(400).has(&format!("{field}-error"));
    let done = organiser.answer(wrong, &save, &[(&field, "63,80")]).await.is(303).location;
    organiser.get(&done).await.is(200).has("£63.80").has("£12.50").has("<dt>Earned</dt><dd>£116.00</dd>");
}

#[tokio::test(start_paused = true)]
async fn seats_are_kept_back_and_put_on_sale_again() {
    let (organiser, manage) = three_nights("Coriolanus").await;
    let (kept, change) = (format!("{manage}/kept"), format!("{manage}/kept/change"));
    let send = async |action: &str, rows: &str, seats: &str| {
        organiser
            .submit(&kept, &change, &[("do", action), ("section", "Stalls"), ("rows", rows), ("seats", seats)])
            .await
    };
    send("keep", "a–b", "1-3").await.is(200).has("Seats kept back: 6.").has(">1, 2, 3<");
    send("keep", "Z", "").await.is(400).has("no such seats");
    organiser.submit(&manage, &format!("{manage}/publish"), &[("organiserName", "Old Vic")]).await.is(303);
    let (mut buyer, api) = (Client::new().await, manage.replace("/sell", "/api"));
    let row = buyer.get(&format!("{api}/seats?limit=1")).await.is(200).body[0]["seats"].clone();
    buyer.post("/api/orders", json!({"ticketId": row[0]["ticketId"]})).await.is(410);
    buyer.order(row[3]["ticketId"].as_str().unwrap()).await;
    send("keep", "A", "").await.is(200).has("Seats kept back: 25.");
    send("sell", "A", "").await.is(200).has("Seats put on sale: 25.");
    buyer.order(row[0]["ticketId"].as_str().unwrap()).await;
    organiser.get(&manage).await.is(200).has("Seats kept back: 3<");
}
