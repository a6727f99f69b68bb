//! The pages of an organiser, from a draft to a moved show.

use std::io::Cursor;

use super::browser::Browser;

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
    (organiser, manage)
}

#[tokio::test]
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
    organiser.submit(&manage, &format!("{manage}/publish"), &[]).await.is(303);
    buyer.get(public).await.is(200).has("£32.50").has("Reduced: £20.00").has("Doors open at 19:00").has_not("Stalls");
    buyer.hold(public, "best").await;
    organiser.get(&manage).await.is(200).has("<dt>Held</dt><dd>2</dd>").has("<dt>Left</dt><dd>1,998</dd>");
    organiser.get(public).await.is(200).has("You organise this event").has_not("id=\"hold\"");

    organiser.get(&edit).await.is(200).has("value=\"32.50\"").has("value=\"Reduced\"");
    let smaller = [("name", "Standing"), ("price", "35"), ("capacity", "1")];
    organiser.submit(&edit, &edit, &smaller).await.is(409).has("id=\"capacity-error\"");
    let change = format!("{manage}/edit");
    organiser.submit(&change, &change, &details("Hamlet", "2031-04-11T20:00")).await.is(303);
    buyer.get(public).await.is(200).has("Fri 11 Apr 2031, 20:00 London time").has("Doors open at 19:30");
    buyer.get("/events/Hamlet/2031-04-10T18:30Z").await.is(200).has(&format!("href=\"{public}\""));
    let another = organiser.get(&format!("{NEW}?like={}", &public["/shows/".len()..])).await.is(200);
    another.has("value=\"Old Vic, London\"").has_not("2031-04-11");

    let (stranger, _) = Browser::signed_up().await;
    for page in [&manage, &change, &add, &edit] {
        stranger.get(page).await.is(403);
    }
}

#[tokio::test]
async fn a_wrong_value_is_named_next_to_its_field() {
    let (organiser, manage) = draft("Macbeth").await;
    for (field, value, named) in [
        ("venue", "The Barn", "timeZone"),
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

#[tokio::test]
async fn a_picture_replaces_the_poster() {
    let (organiser, manage) = draft("Lear").await;
    let (public, upload) = (manage.trim_start_matches("/sell"), format!("{manage}/picture"));
    let mut png = Cursor::new(Vec::new());
    image::RgbImage::new(320, 180).write_to(&mut png, image::ImageFormat::Png).unwrap();
    organiser.upload_to(&manage, &upload, b"no picture").await.has("role=\"alert\"");
    organiser.upload_to(&manage, &upload, png.get_ref()).await.is(303);
    let shown = organiser.get(public).await.is(200).has("og:image").has_not("class=\"poster");
    assert_eq!(
        organiser.get(&shown.after("class=\"show-picture\" src=\"")).await.is(200).headers["content-type"],
        "image/jpeg"
    );
    organiser.submit(&manage, &format!("{manage}/remove-picture"), &[]).await.is(303);
    organiser.get(public).await.is(200).has("class=\"poster");
}
