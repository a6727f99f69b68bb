//! Prices, times and files as people type and save them.

use holdfast_testkit::client::nobody;

use crate::browser::Browser;

#[tokio::test(start_paused = true)]
async fn the_form_says_the_price_before_it_counts() {
    let (seller, _) = Browser::signed_up().await;
    let fields = [("title", "Front row"), ("price", "45,50"), ("currency", "EUR")];
    let asked = seller.submit_once("/tickets/new", "/tickets/new", &fields).await.is(200);
    let asked = asked.has("Is the price right?").has("€45.50: forty-five euros and fifty cents").has("value=\"45,50\"");
    seller.get("/sell").await.is(200).has("You sell nothing yet");
    let ticket = seller.answer(asked, "/tickets/new", &fields).await.is(303).location;
    seller.get(&ticket).await.is(200).has("€45.50");

    // If the price differs from the one in words, the page asks again.
    let edit = format!("{}/edit", ticket.split('?').next().unwrap());
    seller
        .submit_once(&edit, &edit, &[("price", "455,0"), ("title", "Front row")])
        .await
        .is(200)
        .has("four hundred fifty-five euros");
    seller.submit_once(&edit, &edit, &[("price", "45.5"), ("title", "First row")]).await.is(303);

    let ambiguous = [("title", "Front row"), ("price", "1.250"), ("currency", "EUR")];
    let rejected = seller.submit_once("/tickets/new", "/tickets/new", &ambiguous).await.is(400);
    rejected.has("id=\"price-error\">“1.250” can be 1,250.00 or 1.25.");
}

#[tokio::test(start_paused = true)]
async fn a_price_is_said_while_it_is_typed() {
    let said = Browser::new().get("/sell/price?price=1.250%2C00&currency=EUR").await.is(200);
    said.has("\"said\":\"EUR 1250.00\"").has("one thousand two hundred fifty euros");
    Browser::new()
        .get("/sell/price?price=1.250&currency=EUR")
        .await
        .is(200)
        .has("\"said\":\"\"")
        .has("can be 1,250.00 or 1.25");
}

#[tokio::test(start_paused = true)]
async fn the_times_of_a_form_are_those_of_the_venue() {
    let (seller, _) = Browser::signed_up().await;
    let at = |zone, venue| {
        let fields = [("title", "Game"), ("price", "5"), ("currency", "USD"), ("startsAt", "2031-07-25T19:10")];
        [&fields[..], &[("timeZone", zone), ("venue", venue)]].concat()
    };
    let asked = seller.submit("/tickets/new", "/tickets/new", &at("", "Old Hall")).await.is(400);
    asked.has("id=\"timeZone-error\">Name the time zone of the venue");
    for fields in [at("Los Angeles", "Dodger Stadium"), at("", "Dodger Stadium, Los Angeles")] {
        let made = seller.submit("/tickets/new", "/tickets/new", &fields).await.is(303).location;
        let id = made.split('?').next().unwrap().trim_start_matches("/tickets/").to_string();
        let ticket = nobody().get(&format!("/api/tickets/{id}")).await.is(200).body;
        assert_eq!(ticket["startsAt"], "2031-07-26T02:10:00.000Z");
    }
}

#[tokio::test(start_paused = true)]
async fn a_file_is_read_as_people_save_it() {
    let (seller, _) = Browser::signed_up().await;
    let csv = "Karten 2031;;;\r\n\r\nNummer;Titel;Preis in €;Platz\r\na1;Bj\u{f6}rk;46,19;7\r\na2;Bj\u{f6}rk;1.250,00;8\r\na2;Oper;5,00;9\r\n";
    let latin: Vec<u8> = csv.chars().map(|character| if character == '€' { 0x80 } else { character as u8 }).collect();
    let preview = seller.upload("/sell/import", &latin).await.is(200);
    let preview = preview.has("2 of 3 lines can go on sale").has("Bj\u{f6}rk").has("€1,250.00").has("€1,296.19");
    let preview = preview.has("<strong>line 6</strong>: external_id: “a2” is the id of another ticket, on line 5");
    let preview = preview.has("windows-1252");
    seller.answer(preview, "/sell/import/confirm", &[]).await.is(303);
    seller.get("/sell").await.is(200).has("€46.19").has("€1,250.00");

    let unknown = seller.upload("/sell/import", b"Was,Wieviel\nGala,5\n").await.is(400);
    let unknown = unknown.has("There is no column “title”").has("aria-label=\"Column Wieviel\"");
    let chosen = [("column0", "title"), ("column1", "price")];
    seller.answer(unknown, "/sell/import", &chosen).await.is(200).has("1 of 1 lines can go on sale");

    // Without a header, the first line is a ticket as well, and a comma can be read in two ways.
    let nameless = seller.upload("/sell/import", b"Gala,46,19\nOper,52,19\n").await.is(400);
    let nameless = nameless.has("No line names the columns").has("aria-label=\"Column 3\"").has("Is a ticket");
    let both = "“46,19” can be one price, or the price 46 and “column 3” 19";
    let asked = seller.answer(nameless, "/sell/import", &chosen).await.is(200).has("0 of 2 lines").has(both);
    let decided = [("column0", "title"), ("column1", "price"), ("column2", "seat"), ("decimalMark", "point")];
    seller.answer(asked, "/sell/import", &decided).await.is(200).has("2 of 2 lines can go on sale");
}
