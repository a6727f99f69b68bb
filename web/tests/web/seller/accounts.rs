//! Receipts as pages and PDFs, the accountant's file, Sales after a move and a resale, and organisers' webhooks.

use holdfast_testkit::client::Client;
use holdfast_testkit::refunds::capture;
use holdfast_testkit::shows::Show;
use serde_json::json;

use crate::browser::Browser;

/// Publishes a show with two tax rates, whose organiser has a profile. Returns it with its categories.
async fn taxed_show(organiser: &mut Client, name: &str) -> (Show, [String; 2]) {
    let profile = json!({"name": "<b>Riverside</b>", "legalName": "Riverside Ltd", "taxNumber": "CHE-116.281.710"});
    organiser.put("/api/organisers/me", profile).await.is(200);
    let details = json!({"name": name, "startsAt": "2099-02-05T19:00:00Z", "timeZone": "UTC"});
    let mut show = Show::draft(organiser, details).await;
    let prices = json!([{"name": "-Reduced", "price": 20}]);
    let floor =
        show.category(json!({"name": "+Floor", "price": 32, "capacity": 9, "taxRate": "7.7", "prices": prices})).await;
    let dinner = show.category(json!({"name": "Dinner", "price": 119, "capacity": 9, "taxRate": "19"})).await;
    show.publish().await;
    (show, [floor, dinner])
}

#[tokio::test(start_paused = true)]
async fn an_order_has_the_amounts_of_its_receipt_in_the_language_of_its_page() {
    let (browser, mut buyer) = Browser::with_client().await;
    let (show, [floor, _]) = taxed_show(&mut Client::new().await, "Two Languages").await;
    let order = show.order(&buyer, json!({"categoryId": floor, "quantity": 1})).await.is(201).id();
    capture(&mut buyer, &order).await;
    crate::site::languages::turn_on(json!(["en", "de"])).await;
    browser.get("/?lang=de").await.is(303);
    browser.get(&format!("/orders/{order}")).await.is(200).has("29,71").has_not("29.71");
}

#[tokio::test(start_paused = true)]
async fn a_receipt_with_two_rates_is_on_the_order_as_a_page_and_as_a_pdf() {
    let ((staff, mut organiser), (browser, mut buyer)) = (Browser::with_client().await, Browser::with_client().await);
    let (show, [floor, dinner]) = taxed_show(&mut organiser, "Two Rates").await;
    let parties = json!([{"categoryId": floor, "quantity": 1}, {"categoryId": dinner, "quantity": 1}]);
    let order = show.order(&buyer, json!({ "parties": parties })).await.is(201).id();
    capture(&mut buyer, &order).await;
    let page = format!("/orders/{order}");
    browser.get(&page).await.is(200).has("Receipt A-000001").has("Net $129.71, tax $21.29");
    for (visitor, path) in [(&browser, "receipt"), (&browser, "receipts"), (&staff, "receipts")] {
        let receipt =
            visitor.get(&format!("{page}/{path}")).await.is(200).has("CHE-116.281.710").has_not("<b>Riverside");
        let receipt = receipt.has("<td>7.7\u{a0}%</td><td>$29.71</td><td>$2.29</td><td>$32.00</td>");
        receipt.has("<td>19\u{a0}%</td><td>$100.00</td><td>$19.00</td><td>$119.00</td>");
    }
    let pdf = browser.get(&format!("{page}/receipts.pdf?number=A-000001")).await.is(200).has("%PDF-");
    assert_eq!(pdf.headers["content-disposition"], "attachment; filename=\"Receipt-A-000001.pdf\"");
    browser.get(&format!("{page}/receipts.pdf?number=A-000002")).await.is(404);
    Browser::signed_up().await.0.get(&format!("{page}/receipts.pdf")).await.is(403);
}

#[tokio::test(start_paused = true)]
async fn sales_and_the_file_follow_a_move_and_count_a_resale_once() {
    let ((browser, mut organiser), mut reseller, mut buyer) =
        (Browser::with_client().await, Client::new().await, Client::new().await);
    let (mut show, [floor, _]) = taxed_show(&mut organiser, "=Moved Night").await;
    let order = show.order(&reseller, json!({"categoryId": floor, "quantity": 2})).await.is(201).body;
    capture(&mut reseller, order["id"].as_str().unwrap()).await;
    let cash = json!({
        "categoryId": floor, "quantity": 1, "priceName": "-Reduced", "method": "cash", "name": "Ada",
        "externalId": "=cart-7",
    });
    show.send("POST", "/issue", cash).await.is(201);
    let ticket = order["tickets"][0]["id"].as_str().unwrap();
    let listing = reseller.post(&format!("/api/tickets/{ticket}/resale"), json!({"price": 25})).await.is(201).id();
    let resold = buyer.order(&listing).await;
    capture(&mut buyer, &resold).await;
    organiser.until("/api/sales/bookings", |list| list.body.as_array().unwrap().len() == 4).await;
    assert!(show.send("POST", "/move", json!({"startsAt": "2099-02-12T19:00:00Z"})).await.status < 300);

    let sales = browser.get("/sell/sales").await.is(200).has("<dt>Tickets sold</dt><dd>3</dd>").has("3 sold</span>");
    let sales = sales.has("<dt>Earned</dt><dd>$84.00</dd>").has("<dt>Resales, not counted</dt><dd>$25.00</dd>");
    let sales = sales.has("Resold by its buyer").has(">Resale<").has_not("refunded").has_not(" 5 Feb 2099");
    sales.has(&format!("href=\"/sell/shows/{}/orders/{resold}\"", show.id));
    browser
        .get("/sell/sales.csv")
        .await
        .is(200)
        .has_not("2099-02-05")
        .has(",resold,")
        .has(&format!(",{},yes", show.id));

    let file = browser.get("/sell/accounts.csv").await.is(200).html;
    let rows: Vec<Vec<&str>> = file.lines().skip(1).map(|line| line.split(',').collect()).collect();
    let header: Vec<&str> = file.lines().next().unwrap().split(',').collect();
    let column = |name: &str| {
        let at = header.iter().position(|column| *column == name).unwrap();
        // A title has a comma, so the later columns are counted from the end.
        rows.iter().map(|row| row[if at < 10 { at } else { row.len() - header.len() + at }]).collect::<Vec<_>>()
    };
    assert_eq!(column("kind"), ["sale", "sale", "sale", "sale", "refund"], "{file}");
    assert_eq!(column("resale"), ["no", "no", "no", "yes", "yes"]);
    assert_eq!(column("method"), ["card", "card", "cash", "card", "card"]);
    assert_eq!(column("external_id"), ["", "", "'=cart-7", "", ""]);
    assert_eq!(column("gross"), ["32.00", "32.00", "20.00", "25.00", "-25.00"]);
    assert_eq!(column("tax"), ["2.29", "2.29", "1.43", "1.79", "-1.79"]);
    assert_eq!(column("receipt"), ["A-000001", "A-000001", "A-000002", "A-000003", "A-000004"]);
    let texts = ["show", "show_id", "starts", "category", "price_name"].map(|name| column(name)[2]);
    assert_eq!(texts, ["'=Moved Night", show.id.as_str(), "2099-02-12 19:00", "'+Floor", "'-Reduced"]);
    assert_eq!(
        column("provider_id").iter().map(|id| id.is_empty()).collect::<Vec<_>>(),
        [false, false, true, false, false]
    );

    let totals = browser.get("/sell/accounts?from=2020-01-01").await.is(200).has("/sell/accounts.csv?from=2020-01-01");
    totals
        .has("<td>Cash</td><td>$18.57</td><td>$1.43</td><td>$20.00</td>")
        .has("<td>$77.99</td><td>$6.01</td><td>$84.00</td>");
    browser.get("/sell/accounts").await.is(200).has("name=\"zone\" value=\"UTC\"");
    browser.get("/sell/accounts?to=2020-01-31").await.is(200).has("No sales or refunds in this period");
    assert_eq!(browser.get("/sell/accounts.csv?to=2020-01-31").await.is(200).html.lines().count(), 1);
    browser.get("/sell/accounts?from=2020-02-01&to=2020-01-31").await.is(400).has("ends before it begins");
    browser.get("/sell/accounts?from=soon").await.is(400).has("is no clear date");
}

#[tokio::test(start_paused = true)]
async fn an_organiser_adds_and_removes_a_webhook() {
    const PAGE: &str = "/sell/webhooks";
    let (browser, mut organiser) = Browser::with_client().await;
    let url = format!("https://{}.example/", organiser.user_id().await);
    let payments = [("url", url.as_str()), ("eventTypes", "payment:created")];
    browser.submit(PAGE, PAGE, &payments).await.is(400).has("and not payment:created");
    browser.submit(PAGE, PAGE, &[("url", &url), ("eventTypes", "order:completed")]).await.is(201).has("whsec_");
    let id = browser.get(PAGE).await.is(200).has(&url).has_not("whsec_").after("action=\"/sell/webhooks/");
    let path = format!("{PAGE}/{}", id.split('/').next().unwrap());
    browser.submit(PAGE, &format!("{path}/secret"), &[]).await.is(200).has("whsec_");
    browser.submit(PAGE, &format!("{path}/remove"), &[]).await.is(303);
    browser.get(PAGE).await.is(200).has_not(&url);
}

#[tokio::test(start_paused = true)]
async fn receipts_name_an_invoices_customer_and_the_reason_for_no_tax() {
    let (browser, mut organiser) = Browser::with_client().await;
    let (mut show, _) = taxed_show(&mut organiser, "School Play").await;
    let page = format!("/sell/shows/{}", show.id);
    browser.get(&page).await.has("your receipts need your address.");
    let profile =
        [("name", "Riverside"), ("address", "1 Quay"), ("taxNumber", "CHE-1"), ("taxNote", "Exempt as a school.")];
    browser.submit("/sell/profile", "/sell/profile/save", &profile).await.is(303);
    browser.get(&page).await.has_not("your receipts need");
    // A program that does not know the note leaves it alone.
    organiser.put("/api/organisers/me", json!({"name": "Riverside", "address": null, "taxNumber": null})).await.is(200);
    browser.get(&page).await.has("your receipts need your address and tax number.");

    let exempt = show.category(json!({"name": "Class", "price": 5, "capacity": 9})).await;
    let invoice = json!({"categoryId": exempt, "quantity": 2, "method": "invoice", "name": "Hill School"});
    let order = show.send("POST", "/issue", invoice).await.is(201).id();
    let receipt = browser.get(&format!("/orders/{order}/receipts")).await.is(200).has("Hill School");
    receipt.has("No tax is charged. Exempt as a school.").has_not("include tax");
    // Staff can read the order, but its pages are the buyer's.
    browser.get(&format!("/orders/{order}/receipts")).await.has_not(&format!("href=\"/orders/{order}\""));
}

#[tokio::test(start_paused = true)]
async fn staff_correct_the_customer_of_a_receipt() {
    let ((office, mut organiser), (buyer, mut client)) = (Browser::with_client().await, Browser::with_client().await);
    let (mut show, [floor, _]) = taxed_show(&mut organiser, "Conference").await;
    let question = |id: &str, label: &str| json!({"id": id, "label": label, "kind": "text", "onReceipt": true});
    show.send("PATCH", "", json!({"questions": [question("firm", "Firm"), question("vat", "VAT number")]}))
        .await
        .is(200);
    let order = show.order(&client, json!({"categoryId": floor, "quantity": 1})).await.is(201).id();
    let [answers, receipts] = ["answers", "receipts"].map(|page| format!("/orders/{order}/{page}"));
    client.put(&format!("/api{answers}"), json!([{"questionId": "firm", "value": "Exmaple Ltd"}])).await.is(200);
    capture(&mut client, &order).await;
    let issued = client.get(&format!("/api{receipts}")).await.is(200).body;

    buyer.get(&answers).await.has("the organiser has to press “Correct the receipt”");
    buyer.submit(&answers, &answers, &[("answer.firm", "Example <Ltd>"), ("answer.vat", "GB1")]).await.is(303);
    buyer.get(&receipts).await.has("Firm: </bdi><bdi>Exmaple Ltd").has_not("GB1").has_not("Correct the receipt");
    office.submit(&receipts, &format!("{receipts}/correction"), &[]).await.is(303);
    let page = buyer.get(&receipts).await.has("Exmaple Ltd").has("Corrected on ").has("VAT number: </bdi><bdi>GB1");
    page.has_not("<Ltd>");
    let mut corrected = client.get(&format!("/api{receipts}")).await.is(200).body;
    assert!(corrected[0].as_object_mut().unwrap().remove("correction").is_some());
    assert_eq!(corrected, issued);

    let cash = json!({"categoryId": floor, "quantity": 1, "method": "cash", "name": "Ada Example"});
    let receipts = format!("/orders/{}/receipts", show.send("POST", "/issue", cash).await.is(201).id());
    office.get(&receipts).await.is(200).has("Receipt A-").has_not("Correct the receipt");
}

#[tokio::test(start_paused = true)]
async fn a_resold_ticket_keeps_the_name_of_its_price() {
    let ((_, mut organiser), mut reseller, mut buyer) =
        (Browser::with_client().await, Client::new().await, Client::new().await);
    let (show, [floor, _]) = taxed_show(&mut organiser, "Reduced Night").await;
    let order = show
        .order(&reseller, json!({"categoryId": floor, "quantity": 1, "priceNames": ["-Reduced"]}))
        .await
        .is(201)
        .body;
    capture(&mut reseller, order["id"].as_str().unwrap()).await;
    let resale = format!("/api/tickets/{}/resale", order["tickets"][0]["id"].as_str().unwrap());
    let resold = buyer.order(&reseller.post(&resale, json!({"price": 20})).await.is(201).id()).await;
    capture(&mut buyer, &resold).await;
    let line = &organiser.get("/api/sales/bookings").await.body[1]["lines"][0];
    assert_eq!((&line["resale"], &line["priceName"]), (&json!(true), &json!("-Reduced")));
}

#[tokio::test(start_paused = true)]
async fn one_show_abroad_does_not_change_the_zone_of_the_accounts() {
    let (browser, organiser) = Browser::with_client().await;
    for zone in ["Europe/Zurich", "Asia/Tokyo"] {
        let mut show = Show::draft(&organiser, json!({"name": zone, "timeZone": zone})).await;
        let floor = show.category(json!({"name": "Floor", "price": 5, "capacity": 9})).await;
        show.publish().await;
        show.send("POST", "/issue", json!({"categoryId": floor, "quantity": 1, "method": "cash"})).await.is(201);
    }
    browser.get("/sell/accounts").await.is(200).has("zone=Europe%2FZurich");
}
