//! The pages of a seller.

use holdfast_testkit::client::Client;

use crate::browser::{Browser, filled};

#[tokio::test(start_paused = true)]
async fn a_seller_creates_edits_and_withdraws_by_forms() {
    let (seller, _) = Browser::signed_up().await;
    seller.get("/sell").await.is(200).has("You sell nothing yet");
    let fields = [
        ("title", "Front row"),
        ("price", "1,250.50"),
        ("currency", "EUR"),
        ("eventName", "Gala"),
        ("row", "1"),
        ("startsAt", "2031-05-01T20:00"),
        ("timeZone", "UTC"),
    ];
    let made = seller.submit("/tickets/new", "/tickets/new", &fields).await.is(303).location;
    let here = made.split('?').next().unwrap();
    let shown = seller.get(&made).await.is(200).has("is on sale").has("€1,250.50").has("1 May 2031, 20:00 UTC");
    shown.has("You sell this ticket").has_not("Buy this ticket");
    let edit = format!("{here}/edit");
    seller.get(&edit).await.is(200).has("value=\"1250.50\"").has("value=\"2031-05-01T20:00\"").has("value=\"Gala\"");
    let fields = [("title", "Front row, left"), ("price", "900"), ("eventName", "Gala")];
    seller.submit(&edit, &edit, &fields).await.is(303);
    seller.get("/sell").await.is(200).has("Front row, left").has("€900.00").has("Available");
    seller.submit(here, &format!("{here}/withdraw"), &[]).await.is(303);
    seller.get("/sell").await.is(200).has("Off sale");
    let (stranger, _) = Browser::signed_up().await;
    stranger.get(&edit).await.is(403).has("belongs to somebody else");
}

#[tokio::test(start_paused = true)]
async fn prices_are_read_as_people_write_them() {
    let (seller, _) = Browser::signed_up().await;
    for (typed, shown) in [("45,50", "€45.50"), ("1.250,00 €", "€1,250.00"), ("1'200.50", "€1,200.50")] {
        let fields = [("title", "Front row"), ("price", typed), ("currency", "EUR")];
        let made = seller.submit("/tickets/new", "/tickets/new", &fields).await.is(303).location;
        seller.get(&made).await.is(200).has(shown);
    }
    let fields = [("title", "Front row"), ("price", "1.250"), ("currency", "EUR")];
    let rejected = seller.submit("/tickets/new", "/tickets/new", &fields).await.is(400);
    rejected.has("id=\"price-error\"").has("1250").has("1.25").has("value=\"1.250\"");
}

#[tokio::test(start_paused = true)]
async fn the_last_detail_of_a_ticket_can_be_cleared() {
    let (seller, _) = Browser::signed_up().await;
    let fields = [("title", "Front row"), ("price", "5"), ("currency", "USD"), ("venue", "City Hall")];
    let made = seller.submit("/tickets/new", "/tickets/new", &fields).await.is(303).location;
    let here = made.split('?').next().unwrap();
    let edit = format!("{here}/edit");
    seller.get(here).await.is(200).has("City Hall");
    let fields = [("title", "Front row"), ("price", "5"), ("venue", ""), ("startsAt", "")];
    seller.submit(&edit, &edit, &fields).await.is(303);
    seller.get(here).await.is(200).has("Front row").has_not("City Hall");
}

#[tokio::test(start_paused = true)]
async fn a_next_price_that_is_none_is_said_beside_its_field() {
    let (seller, _) = Browser::signed_up().await;
    let fields = [("title", "Priced"), ("price", "5"), ("currency", "USD")];
    let made = seller.submit("/tickets/new", "/tickets/new", &fields).await.is(303).location;
    let here = made.split('?').next().unwrap();
    Client::new().await.order(here.trim_start_matches("/tickets/")).await;
    let rejected = seller.submit(here, &format!("{here}/price"), &[("price", "cheap")]).await.is(400);
    rejected.has("id=\"next-price-error\"").has("value=\"cheap\"").has("<details class=\"more\" open>");
}

#[tokio::test(start_paused = true)]
async fn an_import_shows_errors_by_line_before_anything_is_created() {
    let (seller, _) = Browser::signed_up().await;
    let csv = "title,price,currency\nGood,5,USD\nBad,-1,USD\n,3,USD\nAlso good,7.50,EUR\n";
    let preview = seller.submit("/sell/import", "/sell/import", &[("csv", csv)]).await.is(200);
    let preview = preview.has("2 of 4 lines can go on sale").has("price: Price must be greater than 0");
    let preview = preview.has("title: Title is required");
    seller.get("/sell").await.is(200).has("You sell nothing yet");
    let form = preview.form("/sell/import/confirm");
    let mut fields: Vec<(&str, &str)> = form.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    fields.push(("csv", csv));
    let done = seller.post("/sell/import/confirm", &fields).await.is(303).location;
    seller.get(&done).await.is(200).has("Tickets put on sale: 2").has("Also good").has("€7.50");
    let rejected = seller.submit("/sell/import", "/sell/import", &[("csv", "name,cost\na,1")]).await.is(400);
    rejected.has("no column “price”").has("name,cost");
}

#[tokio::test(start_paused = true)]
async fn the_button_of_an_import_names_its_effect() {
    let (seller, _) = Browser::signed_up().await;
    let first = seller.upload("/sell/import", b"external_id,title,price\na1,Row 1,500\n").await.is(200);
    seller.answer(first.has("Put 1 on sale"), "/sell/import/confirm", &[]).await.is(303);
    let corrected = seller.upload("/sell/import", b"external_id,title,price\na1,Row 1,50\n").await.is(200);
    let corrected = corrected.has("Change 1 ticket to what the file has").has_not("Put 0 on sale");
    seller.answer(corrected, "/sell/import/confirm", &[]).await.is(303);
    seller.get("/sell").await.is(200).has("$50.00");
    let both = seller.upload("/sell/import", b"external_id,title,price\na1,Row 1,60\na2,Row 2,70\n").await.is(200);
    both.has("Put 1 on sale").has("Also change the 1 that you sell already");
}

#[tokio::test(start_paused = true)]
async fn the_empty_file_for_an_import_can_be_filled_in() {
    let (seller, _) = Browser::signed_up().await;
    seller.get("/sell/import").await.is(200).has("href=\"/sell/import/template.csv\"");
    let template = seller.get("/sell/import/template.csv").await.is(200);
    assert_eq!(template.headers["content-type"], "text/csv; charset=utf-8");
    let filled = format!("{}a1,Front row,62.00,USD,Gala,,,1,7,2031-05-01T20:00:00Z\r\n", template.html);
    let preview = seller.upload("/sell/import", filled.as_bytes()).await.is(200);
    preview.has("1 of 1 lines can go on sale").has("Front row").has("$62.00").has("Put 1 on sale");
}

#[tokio::test(start_paused = true)]
async fn a_ticket_for_a_known_event_names_it_alike() {
    let event = [
        ("title", "Front row"),
        ("price", "20"),
        ("currency", "EUR"),
        ("eventName", "Known Night"),
        ("venue", "Dodger Stadium, Los Angeles"),
        ("startsAt", "2031-05-01T20:00"),
    ];
    let (first, _) = Browser::signed_up().await;
    first.submit("/tickets/new", "/tickets/new", &event).await.is(303);
    let (second, _) = Browser::signed_up().await;
    let here = &second.get("/events/Known%20Night/2031-05-02T03:00Z").await.is(303).location;
    let page = second.get(here).await.is(200).has("Sell a ticket for this event").has("1 ticket is left");
    let form = page.html.split("href=\"/tickets/new?").nth(1).unwrap().split('"').next().unwrap().replace("&#38;", "&");
    let form = second.get(&format!("/tickets/new?{form}")).await.is(200).has("value=\"Known Night\"");
    let form =
        form.has("value=\"2031-05-01T20:00\"").has("value=\"America/Los_Angeles\"").has_not("signed out in between");
    let form = form.has("name=\"currency\" value=\"EUR\"").has_not("name=\"title\"").has("<dd>€20.00</dd>");
    let made = second.post("/tickets/new", &filled(&form.form("/tickets/new"), &[("price", "10")])).await.is(303);
    second.get("/tickets/new?q=known+night").await.is(200).has("<strong>Known Night</strong>");
    second.get(&made.location).await.is(200).has(">Known Night</h1>");
    Browser::new().get(here).await.is(200).has("2 tickets are left");
}

#[tokio::test(start_paused = true)]
async fn a_range_of_seats_is_one_ticket_for_each() {
    let (seller, _) = Browser::signed_up().await;
    let seats = |seats| {
        let event = [("eventName", "Ranged Night"), ("startsAt", "2031-05-01T20:00"), ("timeZone", "UTC")];
        [&event[..], &[("price", "20"), ("currency", "USD"), ("row", "C"), ("seat", seats)]].concat()
    };
    let done = seller.submit("/tickets/new", "/tickets/new", &seats("5-6")).await.is(303).location;
    let listings = seller.get(&done).await.is(200).has("Tickets put on sale: 2").has_not("seat 5");
    let show = format!("/sell/shows/0{}", listings.after("href=\"/sell/shows/0"));
    seller.get(&show).await.is(200).has("Row C, seat 5").has("Row C, seat 6");
    seller.submit("/tickets/new", "/tickets/new", &seats("6-7")).await.is(400).has("id=\"seat-error\">Seat 6: ");
}
