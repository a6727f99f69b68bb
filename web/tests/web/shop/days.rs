//! The pages of a festival with day tickets and an add-on.

use holdfast_events::wire::time::rfc3339;
use holdfast_testkit::clock;
use holdfast_testkit::gates::{Gate, festival, one_of_each};
use holdfast_testkit::shows::Show;
use serde_json::json;

use crate::browser::Browser;

#[tokio::test(start_paused = true)]
async fn an_organiser_sets_days_and_a_buyer_sees_them() {
    let ((organiser, mut api), (buyer, _)) = (Browser::with_client().await, Browser::signed_up().await);
    let details = json!({
        "name": "Folk Days", "venue": "Park", "timeZone": "Europe/Berlin", "currency": "EUR", "organiserName": "Folk",
        "startsAt": "2031-07-04T14:00", "endsAt": "2031-07-06T23:00",
    });
    let public = format!("/shows/{}", api.post("/api/shows", details).await.is(201).id());
    let (manage, best) = (format!("/sell{public}"), format!("{public}/best"));
    let (stock, add) = (format!("{manage}/stock"), format!("{manage}/categories/new"));
    let line = [("kind0", "Weekend"), ("kindPrice0", "0"), ("quantity0", "50"), ("kind0Days", ""), ("capacity", "2")];
    organiser.submit(&stock, &stock, &line).await.is(303);
    let category = |name, admits| vec![("name", name), ("price", "0"), ("capacity", "50"), ("admits", admits)];
    organiser.submit(&add, &add, &category("Workshop", "add-on")).await.is(303);
    organiser.submit(&add, &add, &category("Day two", "some")).await.is(400).has("Tick the days");
    organiser.submit(&add, &add, &[category("Day two", "some"), vec![("days", "2")]].concat()).await.is(303);
    organiser.get(&manage).await.is(200).has("at most 2 on each day").has("Sat 5 Jul · 0 sold, 0 held, 2 left");
    let show = api.post(&format!("/api{public}/publish"), json!({})).await.is(200).body;
    let [_, workshop, day] = [0, 1, 2].map(|at| format!("standard-{}", show["categories"][at]["id"].as_str().unwrap()));

    let page = buyer.get(&public).await.is(200).has("All days").has("Sat 5 Jul");
    assert!(page.html.find(">Day two<") < page.html.find("id=\"add-ons\""), "add-ons come last");
    buyer.answer(page, &best, &[(&workshop, "1")]).await.is(409).has("An add-on is sold only with a ticket");
    let order = buyer.submit(&public, &best, &[(&day, "2"), (&workshop, "1")]).await.is(303).location;
    buyer.get(&order).await.is(200).has("Day two · Sat 5 Jul").has("2 tickets · 1 add-on").has_not("Fri 4 Jul");
    buyer.submit(&order, &format!("{order}/pay"), &[]).await.is(303);
    buyer.get(&order).await.is(200).has(">Sat 5 Jul<").has(&format!("{public}#add-ons"));
    buyer.get(&public).await.is(200).has("Sold out").has(&workshop).has_not(&day);
    let wallet = public.replace("/shows", "/my/tickets");
    buyer.get(&wallet).await.is(200).has(">Sat 5 Jul<").has("Workshop · Add-on, no admission");
    buyer.get("/my/tickets").await.is(200).has(">Sat 5 Jul<").has_not("Fri 4 Jul");
    let pass = buyer.get(&wallet).await.html;
    assert_eq!(pass.matches("Ends Sun 6 Jul").count(), 1, "only the add-on has the end of the whole show");
    organiser.get(&format!("{manage}/guests")).await.is(200).has("<b>Sat 5 Jul</b>");
    let edit = format!("{manage}/edit");
    let place = [("name", "Folk Days"), ("venue", "Park"), ("timeZone", "Europe/Berlin")];
    let from_thursday = [&place[..], &[("startsAt", "2031-07-03T14:00"), ("endsAt", "2031-07-06T23:00")]].concat();
    organiser.submit(&edit, &edit, &from_thursday).await.is(400).has("Day tickets count from the first day");
    let calendar = buyer.get(&format!("{wallet}/calendar.ics")).await.is(200);
    calendar.has("DTSTART:20310705T030000Z").has("DTEND:20310706T030000Z");
}

#[tokio::test(start_paused = true)]
async fn an_organiser_limits_an_add_on_and_buyers_get_no_more() {
    let ((organiser, api), (buyer, _)) = (Browser::with_client().await, Browser::signed_up().await);
    let (mut show, ids) = festival(&api).await;
    let (public, add_on) = (format!("/shows/{}", show.id), &ids[3]);
    let (edit, best) = (format!("/sell{public}/categories/{add_on}/edit"), format!("{public}/best"));
    let [pass, first, _, workshop] = [0, 1, 2, 3].map(|at| format!("standard-{}", ids[at]));
    let saved = [("name", "Workshop"), ("price", "0"), ("capacity", "10"), ("admits", "add-on")];
    let limit = |max| [&saved[..], &[("ticketsPerBuyerMax", max), ("saleEndsAt", "2099-01-02T18:00")]].concat();
    organiser.submit(&edit, &edit, &limit("some")).await.is(400).has("Enter a number, such as 2");
    organiser.submit(&edit, &edit, &limit("7")).await.is(303);
    organiser.get(&edit).await.has("value=\"7\"").has("2099-01-02T18:00");

    buyer.get(&public).await.is(200).has("max=\"7\"").has("On sale until Fri 2 Jan");
    buyer.submit(&public, &best, &[(&pass, "1"), (&workshop, "8")]).await.is(409).has("“Workshop” is limited to 7");
    buyer.submit(&public, &best, &[(&pass, "2"), (&first, "2")]).await.is(409).has("for your choice in total: 3");

    let open = buyer.get(&public).await;
    show.send("PUT", &format!("/categories/{add_on}"), json!({"saleEndsAt": "2020-01-01T00:00:00Z"})).await.is(200);
    buyer.answer(open, &best, &[(&pass, "1"), (&workshop, "1")]).await.is(409).has("The sale of “Workshop” has ended");
}

#[tokio::test(start_paused = true)]
async fn an_exchange_takes_the_ticked_add_ons_along() {
    let ((organiser, api), (_, mut buyer)) = (Browser::with_client().await, Browser::with_client().await);
    let (show, [pass, _, _, workshop]) = festival(&api).await;
    let mut later = Show::draft(&api, json!({"productionId": show.id})).await;
    let floor = later.category(json!({"name": "Floor", "price": 0, "capacity": 5})).await;
    later.publish().await;
    let parties = [&pass, &workshop].map(|id| json!({"categoryId": id, "quantity": 1}));
    let order = show.order(&buyer, json!({ "parties": parties })).await.is(201);
    let [ticket, add_on] = [0, 1].map(|at| order.body["tickets"][at]["id"].as_str().unwrap());
    let action = format!("/sell/shows/{}/orders/{}/exchange", show.id, order.id());
    let form = format!("{action}?to={}", later.id);
    let both = [("category", &*floor), ("old", ticket), ("old", add_on)];
    organiser.get(&form).await.is(200).has("A ticked add-on goes along");
    organiser.submit(&form, &action, &both).await.is(409).has("no free add-on “Workshop”");

    later.category(json!({"name": "Workshop", "price": 0, "capacity": 5, "days": []})).await;
    organiser.submit(&form, &action, &both).await.is(303);
    let moved = buyer.get(&format!("/api/orders/{}", order.id())).await.is(200).body;
    assert_eq!([0, 1].map(|at| moved["tickets"][at]["showId"] == later.id), [true; 2]);
}

#[tokio::test(start_paused = true)]
async fn resale_offers_name_their_days_and_add_ons() {
    let ((_, api), (_, mut buyer)) = (Browser::with_client().await, Browser::with_client().await);
    let (mut show, [_, _, second, workshop]) = festival(&api).await;
    for id in [&second, &workshop] {
        show.send("PUT", &format!("/categories/{id}"), json!({"price": 20})).await.is(200);
    }
    let parties = [&second, &workshop].map(|id| json!({"categoryId": id, "quantity": 1}));
    let order = show.order(&buyer, json!({ "parties": parties })).await.is(201);
    let payment = buyer.pay(&order.id(), "tok_visa").await.is(201).id();
    buyer.until(&format!("/api/payments/{payment}"), |payment| payment.body["status"] == "captured").await;
    for ticket in order.body["tickets"].as_array().unwrap() {
        buyer
            .post(&format!("/api/tickets/{}/resale", ticket["id"].as_str().unwrap()), json!({"price": 20}))
            .await
            .is(201);
    }
    let offers = Browser::new().get(&format!("/shows/{}/resale", show.id)).await.is(200);
    offers.has(", Workshop · Add-on, no admission").has(", Second · ");
    let page = Browser::new().get(&format!("/shows/{}", show.id)).await.is(200).html;
    let before = page.split_once("<section class=\"resale\"").unwrap().0;
    assert_eq!(before.matches("<section").count(), before.matches("</section>").count(), "outside the side panel");
}

#[tokio::test(start_paused = true)]
async fn staff_learn_that_a_ticket_is_for_another_day_or_gate() {
    let ((organiser, api), (_, buyer)) = (Browser::with_client().await, Browser::with_client().await);
    let (show, [_, _, second, workshop]) = festival(&api).await;
    let tickets = one_of_each(&show, &buyer, &[&second, &workshop]).await;
    let [day, add_on] = [0, 1].map(|at| tickets[at]["code"].as_str().unwrap());
    let (staff, gate) = (Browser::new(), Gate::of(&api, &show.id, "Main").await.page());
    let scan = format!("{gate}/scan");
    staff
        .submit(&gate, &scan, &[("code", day)])
        .await
        .is(200)
        .has("For another day: ")
        .has("stays valid on its own days");
    staff.submit(&gate, &scan, &[("code", add_on)]).await.is(200).has("For another gate");

    let checked = organiser.submit("/verify", "/verify", &[("token", day)]).await.is(200).has("For another day: ");
    organiser.answer(checked, "/verify", &[]).await.is(200).has("The ticket is used now");
    organiser.submit("/verify", "/verify", &[("token", add_on)]).await.is(409).has("This is an add-on");

    let gates = format!("/sell/shows/{}/gates", show.id);
    organiser.submit(&gates, &format!("{gates}/add"), &[("name", "Tent"), ("category", &workshop)]).await.is(303);
    organiser.get(&gates).await.is(200).has("Only <bdi>Workshop</bdi>");
}

#[tokio::test(start_paused = true)]
async fn the_organisers_files_have_each_day_and_each_add_on() {
    let ((organiser, mut api), (_, buyer)) = (Browser::with_client().await, Browser::with_client().await);
    let hours_ago = |hours: i64| rfc3339(clock::now_ms().saturating_add_signed(-hours * 3_600_000));
    let size = json!({"label": "Size", "kind": "choice", "options": ["S", "XXL"], "per": "ticket", "categories": ["Shirt"], "atDoor": true});
    let members = json!({
        "startsAt": hours_ago(73), "endsAt": hours_ago(-30), "saleEndsAt": hours_ago(-30), "timeZone": "UTC", "questions": [size],
    });
    let mut show = Show::draft(&api, members).await;
    let pass = show.category(json!({"name": "Pass", "price": 0, "capacity": 9})).await;
    let shirt = show.category(json!({"name": "Shirt", "price": 0, "capacity": 9, "days": []})).await;
    show.publish().await;
    let ticket =
        show.send("POST", "/issue", json!({"quantity": 1, "categoryId": pass, "method": "cash"})).await.is(201).body;
    let (first, second) = (hours_ago(72), hours_ago(48));
    let scan = |at: &str| json!({"scanId": at, "ticketId": ticket["tickets"][0]["id"], "orderId": ticket["id"], "scannedAt": at});
    show.send("POST", "/scans/offline", json!({"scans": [scan(second.as_str()), scan(first.as_str())]})).await.is(200);

    let parties = [&pass, &shirt].map(|id| json!({"categoryId": id, "quantity": 1}));
    let order = show.order(&buyer, json!({ "parties": parties })).await.is(201).body;
    let add_on = order["tickets"].as_array().unwrap().iter().find(|it| it["categoryId"] == shirt.as_str()).unwrap();
    let question = api.get(&show.path("")).await.is(200).body["questions"][0]["id"].clone();
    let answers = json!([{"questionId": question, "ticketId": add_on["id"], "value": "XXL"}]);
    buyer.clone().post("/api/payments", json!({"orderId": order["id"], "answers": answers})).await.is(200);

    let here = format!("/sell/shows/{}", show.id);
    let list = organiser.get(&format!("{here}/guests")).await.is(200).has("1 of 2 in, on any day").has("Came on ");
    assert_eq!(list.has("Add-ons: Shirt (Size: XXL)").has("/add-ons.csv").html.matches("Add-ons: ").count(), 1);
    let file = organiser.get(&format!("{here}/guests.csv")).await.is(200).has(",discount_code,admitted_20");
    let [first, second] = [first.as_str(), second.as_str()];
    file.has(&format!(",Came earlier,{second},")).has(&format!(",{first},{second},")).has_not("Shirt");
    let file = organiser.get(&format!("{here}/add-ons.csv")).await.is(200).has(",XXL,\r\n").has_not("Pass");
    assert_eq!(file.html.lines().count(), 2);
    organiser.get(&format!("{here}/answers")).await.is(200).has("<td>XXL</td><td>1</td>");
}

#[tokio::test(start_paused = true)]
async fn a_calendar_lists_a_standing_ticket_next_to_an_add_on() {
    let ((_, api), (buyer, client)) = (Browser::with_client().await, Browser::with_client().await);
    let (show, [pass, _, _, workshop]) = festival(&api).await;
    one_of_each(&show, &client, &[&pass, &workshop]).await;
    let file = buyer.get(&format!("/my/tickets/{}/calendar.ics", show.id)).await.is(200).html.replace("\r\n ", "");
    let description = file.lines().find(|line| line.starts_with("DESCRIPTION:")).unwrap();
    assert!(description.contains("Pass") && description.contains("Workshop"), "{description}");
}

#[tokio::test(start_paused = true)]
async fn a_gate_says_that_a_day_is_over_and_that_a_pass_counts_once_a_day() {
    let (organiser, api) = Browser::with_client().await;
    let [start, end] = [clock::now_ms() - 49 * 3_600_000, clock::now_ms() + 30 * 3_600_000].map(rfc3339);
    let mut show =
        Show::draft(&api, json!({"startsAt": start, "endsAt": end, "saleEndsAt": end, "timeZone": "UTC"})).await;
    let pass = show.category(json!({"name": "Pass", "price": 0, "capacity": 9})).await;
    let first = show.category(json!({"name": "First", "price": 0, "capacity": 9, "days": [1]})).await;
    show.publish().await;
    let mut codes = Vec::new();
    for id in [pass, first] {
        let order =
            show.send("POST", "/issue", json!({"quantity": 1, "categoryId": id, "method": "cash"})).await.is(201).id();
        let tickets = show.send("GET", &format!("/orders/{order}/tickets"), json!(null)).await.is(200).body;
        codes.push(tickets[0]["code"].as_str().unwrap().to_string());
    }
    let (staff, gate) = (Browser::new(), Gate::of(&api, &show.id, "Main").await.page());
    let scan = format!("{gate}/scan");
    for (at, words) in [(0, ">Come in</h2>"), (0, "<p>This ticket counts once a day."), (1, "<p>Its last day is over.")]
    {
        staff.submit(&gate, &scan, &[("code", codes[at].as_str())]).await.is(200).has(words);
    }
    organiser.submit("/verify", "/verify", &[("token", codes[1].as_str())]).await.has("<p>Its last day is over.");
}

#[tokio::test(start_paused = true)]
async fn the_checkout_names_a_move_once_for_all_its_lines() {
    let ((_, api), (buyer, _)) = (Browser::with_client().await, Browser::signed_up().await);
    let (mut show, ids) = festival(&api).await;
    let public = format!("/shows/{}", show.id);
    let [pass, _, second, workshop] = ids.map(|id| format!("standard-{id}"));
    let chosen = [(&*pass, "2"), (&*second, "1"), (&*workshop, "1")];
    let order = buyer.submit(&public, &format!("{public}/best"), &chosen).await.is(303).location;
    let open = buyer.get(&order).await;
    show.send("PATCH", "", json!({"startsAt": "2099-08-01T14:00"})).await.is(200);
    let page = buyer.answer(open, &format!("{order}/pay"), &[]).await.is(409).has("The event has changed");
    assert_eq!(page.has("1 Aug 2099").html.matches("<dt>You chose").count(), 1);
}
