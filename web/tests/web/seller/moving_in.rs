//! What an organiser who moves in needs: their sold tickets, their own page, their logo and their language.

use std::io::Cursor;

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{Show, segment};
use image::{ImageFormat, RgbImage};
use serde_json::{Value, json};

use crate::browser::Browser;

/// Returns an organiser with this profile, and their draft with four seats.
async fn theatre(profile: Value) -> (Browser, Show) {
    let (browser, mut client) = Browser::with_client().await;
    client.put("/api/organisers/me", profile).await.is(200);
    let mut show = Show::draft(&client, json!({"name": "Undine"})).await;
    let stalls = show.category(json!({"name": "Parkett", "price": 40})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Parkett", "A", 4)]})).await.is(200);
    (browser, show)
}

#[tokio::test(start_paused = true)]
async fn a_list_of_sales_is_corrected_previewed_and_imported() {
    let (browser, mut show) = theatre(json!({"name": "Forum"})).await;
    let page = format!("/sell/shows/{}/import", show.id);
    Browser::signed_up().await.0.get(&page).await.is(404);
    let wrong = browser.upload(&page, b"name,row,seat\n<b>Ada,A,9\n").await.is(400);
    wrong.has("Nothing was imported").has("line 2").has_not("import-confirm");

    let file = b"Zutritt;Name;Reihe;Platz\n0012345;<b>M\xfcller;A;1\n";
    let unnamed = browser
        .upload(&page, file)
        .await
        .is(200)
        .has("1 new")
        .has("Müller")
        .has_not("<b>M")
        .has_not("Barcode\">0012345");
    let unnamed = unnamed.has("aria-label=\"Column Zutritt\"");
    let mut fields = vec![("column1", "name"), ("column2", "row"), ("column3", "seat"), ("sampleBarcode", "0012345")];
    fields.push(("expectedTickets", "2"));
    let preview = browser.answer(unnamed.has_not("import-confirm"), &page, &fields).await.is(200);
    let preview = preview.has("Barcode\">0012345</td>").has("The numbers differ").has("Import anyway");
    // A form whose columns were changed confirms nothing, and the barcode does not overrule it.
    let changed = browser.answer(preview, &page, &fields).await.is(200).has("is not read as barcodes");
    let changed = changed.has("Nothing is imported yet");
    fields.push(("column0", "barcode"));
    let preview = browser.answer(changed, &page, &fields).await.is(200).has("1 new");
    browser.answer(preview, &page, &fields).await.is(200).has("The import is complete");
    show.publish().await;
    assert_eq!(show.stock().await, [3, 0, 1]);
    browser.get(&format!("/sell/shows/{}/orders", show.id)).await.is(200).has("Imported");
}

#[tokio::test(start_paused = true)]
async fn the_choice_of_emails_counts_when_the_import_is_confirmed() {
    let (browser, show) = theatre(json!({"name": "Forum"})).await;
    let page = format!("/sell/shows/{}/import", show.id);
    let preview = browser.upload(&page, b"row,seat\nA,1\n").await.is(200);
    let mut fields = vec![("column0", "row"), ("column1", "seat"), ("expectedTickets", "1"), ("noBarcodes", "no")];
    let preview = browser.answer(preview, &page, &fields).await.is(200);
    fields.push(("notify", "yes"));
    browser.answer(preview, &page, &fields).await.is(409).has("Buyers cannot open the tickets of a draft");
}

#[tokio::test(start_paused = true)]
async fn a_new_organiser_is_led_to_the_import_of_sales() {
    let (browser, show) = theatre(json!({"name": "Forum"})).await;
    let sales = browser.upload("/sell/import", b"Order,Customer,Event,Price\n17,Ada King,Undine,28\n").await.is(200);
    sales.has("“Order”, “Customer”").has("Import sold tickets");
    browser
        .upload("/sell/import", b"Ticket ID,Name,Price\n17,Undine,28\n")
        .await
        .is(200)
        .has_not("Import sold tickets");
    browser.get(&format!("/sell/shows/{}?step=review", show.id)).await.has(&format!("/sell/shows/{}/import", show.id));
}

#[tokio::test(start_paused = true)]
async fn an_organisers_page_events_and_tickets_have_their_logo() {
    let profile = json!({"name": "Forum <Süd>", "legalName": "Forum GmbH", "address": "Ring 1\nKöln"});
    let (browser, mut show) = theatre(profile).await;
    let (own, visitor) = (format!("/organisers/{}", show.organiser.user_id().await), Browser::new());
    let mut logo = Cursor::new(Vec::new());
    RgbImage::new(96, 48).write_to(&mut logo, ImageFormat::Png).unwrap();
    browser.upload_to("/sell/profile", "/sell/profile/logo", b"no picture").await.has("role=\"alert\"");
    browser.upload_to("/sell/profile", "/sell/profile/logo", logo.get_ref()).await.is(303);
    visitor.get(&own).await.is(404);
    browser.get("/organisers/me").await.is(404);

    show.publish().await;
    Show::draft(&show.organiser, json!({"name": "A secret"})).await;
    let mut theirs = Show::draft(&Client::new().await, json!({})).await;
    theirs.category(json!({"name": "Floor", "price": 5, "capacity": 5})).await;
    theirs.publish().await;
    let page = visitor.get(&own).await.is(200).has("Forum GmbH").has("Ring 1").has(&show.id).has_not("<Süd>");
    let url = page.has_not(&theirs.id).has_not("A secret").after("class=\"own-logo\" src=\"");
    let jpeg = visitor.file(&url).await;
    visitor.get(&format!("/shows/{}", show.id)).await.is(200).has(&url).has(&format!("href=\"{own}\""));
    let order = show.send("POST", "/issue", json!({"quantity": 1, "method": "cash"})).await.is(201).id();
    let pdf = browser.file(&format!("/sell/shows/{}/orders/{order}/tickets.pdf", show.id)).await;
    assert!(pdf.windows(jpeg.len()).any(|bytes| bytes == jpeg));

    browser.submit("/sell/profile", "/sell/profile/logo", &[("remove", "yes")]).await.is(303);
    visitor.get(&own).await.is(200).has_not("own-logo");
}

#[tokio::test(start_paused = true)]
async fn what_staff_make_has_the_organisers_language() {
    let (browser, mut show) = theatre(json!({"name": "Forum", "language": "de"})).await;
    let (stock, prices) = (format!("/sell/shows/{}/stock", show.id), format!("/sell/shows/{}/prices", show.id));
    browser.submit(&stock, &stock, &[("kindPrice0", "20"), ("quantity0", "9")]).await.is(303);
    let floor =
        show.send("GET", "", Value::Null).await.is(200).body["categories"][1]["id"].as_str().unwrap().to_string();
    browser.submit(&prices, &format!("{prices}/save"), &[(&format!("reduced-{floor}"), "12")]).await.is(303);
    let category = show.send("GET", "", Value::Null).await.is(200).body["categories"][1].clone();
    assert_eq!((&category["name"], &category["prices"][0]["name"]), (&json!("Stehplatz"), &json!("Ermäßigt")));

    show.publish().await;
    let order =
        show.send("POST", "/issue", json!({"categoryId": floor, "quantity": 1, "method": "cash"})).await.is(201);
    assert_eq!(order.body["language"], "de");
}
