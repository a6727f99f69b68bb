//! A show's questions, from the organiser's form to the checkout, a transfer and the guest list.

use holdfast_testkit::shows::Show;
use serde_json::json;

use super::shows::page;
use crate::browser::Browser;

#[tokio::test(start_paused = true)]
async fn a_free_order_of_an_account_goes_through_the_checkout() {
    let (_, mut organiser) = Browser::with_client().await;
    let profile = json!({"name": "Library", "termsUrl": "https://example.org/house-rules"});
    organiser.put("/api/organisers/me", profile).await.is(200);
    let mut show = Show::draft(&organiser, json!({"asksName": true})).await;
    show.category(json!({"name": "Standing", "price": 0, "capacity": 9})).await;
    show.publish().await;
    let (visitor, _) = Browser::signed_up().await;
    let order = visitor.hold(&page(&show), "best").await;
    visitor.get(&order).await.has("house-rules").has("no right of withdrawal");
    visitor.submit(&order, &format!("{order}/pay"), &[("name", " ")]).await.is(400).has("id=\"name-error\"");
    assert_eq!(show.stock().await, [7, 2, 0]);
    visitor.submit(&order, &format!("{order}/pay"), &[("name", "Ada")]).await.is(303);
    assert_eq!(show.organiser.get(&show.path("/guests")).await.body[0]["name"], "Ada");
}

#[tokio::test(start_paused = true)]
async fn answers_go_from_the_checkout_to_the_guest_list() {
    let (office, organiser) = Browser::with_client().await;
    let mut show = Show::draft(&organiser, json!({})).await;
    show.category(json!({"name": "Standing", "price": 20, "capacity": 9})).await;
    show.publish().await;
    let editor = format!("/sell{}/questions", page(&show));
    let rows = [
        [("label0", ""), ("kind0", "name"), ("per0", "ticket"), ("required0", "yes")],
        [("label1", "=Meal"), ("kind1", "choice"), ("per1", "order"), ("options1", "Fish\r\n\r\n Vegan <b>")],
        [
            ("label2", "I accept the [rules](https://example.org/r)"),
            ("kind2", "tick"),
            ("per2", "order"),
            ("required2", "yes"),
        ],
    ];
    office
        .submit(&editor, &editor, &[("label0", "Meal"), ("kind0", "choice"), ("per0", "order")])
        .await
        .is(400)
        .has("id=\"options0-error\"");
    office.submit(&editor, &editor, &rows.concat()).await.is(303);
    let questions = show.send("GET", "", json!(null)).await.body["questions"].clone();
    let [name, meal, rules] = [0, 1, 2].map(|at| questions[at]["id"].as_str().unwrap().to_string());

    let (buyer, mut client) = Browser::with_client().await;
    let order = buyer.hold(&page(&show), "best").await;
    buyer
        .get(&order)
        .await
        .has("target=\"_blank\" href=\"https://example.org/r\"")
        .has("Vegan &#60;b&#62;")
        .has_not("value=\"yes\" checked");
    let tickets = client.get(&format!("/api{order}")).await.body["tickets"].clone();
    let [first, second] = [0, 1].map(|at| format!("answer.{name}.{}", tickets[at]["id"].as_str().unwrap()));
    let (meal, rules, pay) = (format!("answer.{meal}"), format!("tick.{rules}"), format!("{order}/pay"));
    let typed = [("token", "tok_visa"), (&first, "Ada"), (&meal, "Fish"), (&second, "Bob"), (&rules, "yes")];
    let refused = buyer.submit(&order, &pay, &typed[..3]).await.is(409).has("value=\"Ada\"");
    refused.has(&format!("id=\"{second}-error\"")).has(&format!("id=\"{rules}-error\""));
    buyer.submit(&order, &pay, &typed).await.is(303);

    let answers = format!("{order}/answers");
    buyer.get(&order).await.has(&answers);
    buyer.submit(&answers, &answers, &[(&second, "Bobby"), (&rules, "yes")]).await.is(303);
    buyer.submit(&answers, &answers, &[]).await.is(409).has("Tick this to continue");
    Browser::signed_up().await.0.get(&answers).await.has_not("Bobby");
    office.submit(&answers, &answers, &[(&first, "Ada King"), (&rules, "yes")]).await.is(303);
    let counts = office.get(&format!("/sell{}/answers", page(&show))).await.is(200);
    counts.has("<td>Fish</td><td>1</td>").has("Vegan &#60;b&#62;</td><td>0</td>").has(">I accept the rules<");
    // A removed question keeps its column.
    office.submit(&editor, &editor, &[&rows.concat()[..], &[("remove1", "yes")]].concat()).await.is(303);
    let file = office.get(&format!("/sell{}/guests.csv", page(&show))).await.is(200);
    file.has(",name,ticket_name,I accept the [rules](https://example.org/r),'=Meal,discount_code\r\n")
        .has(",Ada King,Ada King,yes,Fish,\r\n");
    office.get(&format!("/sell{}/guests?q=bobby", page(&show))).await.has("<strong>Bobby").has_not("Ada King");
}

#[tokio::test(start_paused = true)]
async fn a_ticket_has_its_name_wherever_one_is_chosen_and_the_receipt_has_the_firm() {
    let (office, mut organiser) = Browser::with_client().await;
    organiser.put("/api/organisers/me", json!({"name": "SysConf"})).await.is(200);
    let questions = json!([
        {"id": "who", "kind": "name", "per": "ticket"}, {"id": "firm", "label": "Firm", "kind": "text", "onReceipt": true},
    ]);
    let mut show = Show::draft(&organiser, json!({ "questions": questions })).await;
    show.category(json!({"name": "Pass", "price": 20, "capacity": 9})).await;
    show.publish().await;
    let (buyer, mut client) = Browser::with_client().await;
    let order = buyer.hold(&page(&show), "best").await;
    let tickets = client.get(&format!("/api{order}")).await.body["tickets"].clone();
    let [first, second] = [0, 1].map(|at| tickets[at]["id"].as_str().unwrap());
    let [ada, ben] = [first, second].map(|ticket| format!("answer.who.{ticket}"));
    let typed = [("token", "tok_visa"), (&ada, "Ada"), (&ben, "Ben"), ("answer.firm", "Acme BV, Utrecht")];
    buyer.submit(&order, &format!("{order}/pay"), &typed).await.is(303);
    client.until(&format!("/api{order}/receipts"), |list| list.body[0].is_object()).await;

    let staff = format!("/sell{}{order}", page(&show));
    let send = format!("/my/tickets/{second}/send");
    for (browser, path) in
        [(&office, &staff), (&office, &format!("{staff}/exchange")), (&buyer, &order), (&buyer, &send)]
    {
        browser.get(path).await.is(200).has("Ada · ").has("Ben · ");
    }
    buyer.get(&format!("/my/tickets/{second}/resell")).await.is(200).has("<bdi>Ben</bdi> · ");
    client.post(&format!("/api{order}/refund-request"), json!({"ticketIds": [first]})).await.is(201);
    office.get("/refund-requests").await.is(200).has(">Ada<").has_not(">Ben<");
    let requests = organiser.key(&["read"]).await.get("/api/refund-requests").await.is(200).body;
    assert_eq!(json!([requests[0]["tickets"][0]["id"], requests[0]["tickets"][0]["holderName"]]), json!([first, null]));
    buyer.get(&format!("{order}/receipts")).await.has("Acme BV, Utrecht").has("Online").has_not("Card");
    let sign_in = Browser::new().get(&format!("/auth/signin?next={order}")).await;
    sign_in.has("Please do not pay again").has("The browser in which you ordered").has_not("Acme");

    // The name that a friend gives is for the staff, and not for the buyer.
    let offer = client.post("/api/transfers", json!({"ticketIds": [second]})).await.is(201).body;
    let (_, mut friend) = Browser::with_client().await;
    friend.post("/api/transfers/accept", json!({"token": offer["token"]})).await.is(200);
    let answer = json!([{"questionId": "who", "ticketId": second, "value": "Cleo"}]);
    friend.put(&format!("/api{order}/answers"), answer).await.is(200);
    office.get(&staff).await.has("Cleo · ").has_not("Ben · ");
    buyer.get(&order).await.has_not("Cleo");
}

#[tokio::test(start_paused = true)]
async fn a_buyers_open_form_does_not_replace_a_name_that_staff_have_corrected() {
    let ((_, mut organiser), (buyer, _)) = (Browser::with_client().await, Browser::signed_up().await);
    let mut show = Show::draft(&organiser, json!({"asksName": true})).await;
    show.category(json!({"name": "Standing", "price": 0, "capacity": 9})).await;
    show.publish().await;
    let order = buyer.hold(&page(&show), "best").await;
    buyer.submit(&order, &format!("{order}/pay"), &[("name", "Ada")]).await.is(303);
    let (name, answers) = (format!("{order}/name"), format!("{order}/answers"));
    for (page, action) in [(&order, &name), (&answers, &answers)] {
        organiser.put(&format!("/api{name}"), json!({"name": "Ada"})).await.is(204);
        let (unedited, edited) = (buyer.get(page).await, buyer.get(page).await);
        organiser.put(&format!("/api{name}"), json!({"name": "Ada King"})).await.is(204);
        buyer.answer(unedited, action, &[("name", "Ada")]).await.is(303);
        let back = buyer.answer(edited, action, &[("name", "Ada Byron")]).await.is(409);
        buyer.answer(back.has("Changed meanwhile to “Ada King”"), action, &[("name", "Ada Byron")]).await.is(303);
        assert_eq!(show.organiser.get(&show.path("/guests")).await.body[0]["name"], "Ada Byron");
    }
}

#[tokio::test(start_paused = true)]
async fn add_ons_are_numbered_apart_from_tickets() {
    let ((_, organiser), (buyer, client)) = (Browser::with_client().await, Browser::with_client().await);
    let note = json!({"label": "Note", "kind": "text", "per": "ticket", "categories": ["Pass", "Shirt"]});
    let mut show = Show::draft(&organiser, json!({ "questions": [note] })).await;
    let pass = show.category(json!({"name": "Pass", "price": 20, "capacity": 9})).await;
    let shirt = show.category(json!({"name": "Shirt", "price": 20, "capacity": 9, "days": []})).await;
    show.publish().await;
    let parties = [shirt, pass].map(|id| json!({"categoryId": id, "quantity": 1}));
    let order = show.order(&client, json!({ "parties": parties })).await.is(201).id();
    buyer.get(&format!("/orders/{order}")).await.is(200).has(">Ticket 1 · ").has(">Add-on 1 · ").has_not("Ticket 2");
}
