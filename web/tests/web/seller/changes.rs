//! Many tickets of one event, which their seller changes together.

use holdfast_testkit::client::Client;

use crate::browser::{Browser, Page};

/// Creates a seller with tickets of one event in the sections A, B and B, for 20, 30 and 40 dollars. Returns the page
/// on which they change together, too.
async fn a_seller(event: &str) -> (Browser, String) {
    let (seller, _) = Browser::signed_up().await;
    for (section, seat, price) in [("A", "1", "20"), ("B", "1", "30"), ("B", "2", "40")] {
        let ticket = [
            ("title", "Seat"),
            ("price", price),
            ("currency", "USD"),
            ("eventName", event),
            ("section", section),
            ("seat", seat),
            ("startsAt", "2031-05-01T20:00"),
            ("timeZone", "UTC"),
        ];
        seller.submit("/tickets/new", "/tickets/new", &ticket).await.is(303);
    }
    let show = seller.get(&format!("/events/{event}/2031-05-01T20:00Z")).await.is(303).location;
    (seller, format!("/sell{show}/tickets"))
}

/// Returns the ids of the ticked tickets.
fn ticked(page: &Page) -> Vec<String> {
    let boxes = page.html.split("name=\"ticket\" value=\"").skip(1);
    let ticked = boxes.filter(|rest| rest.split('>').next().is_some_and(|tag| tag.ends_with(" checked")));
    ticked.map(|rest| rest.split('"').next().unwrap().to_string()).collect()
}

/// Presses a button of the page that has these tickets ticked.
async fn press(seller: &Browser, page: Page, here: &str, button: (&str, &str), price: &str) -> Page {
    let tickets = ticked(&page);
    let mut typed = vec![button, ("price", price)];
    typed.extend(tickets.iter().map(|ticket| ("ticket", ticket.as_str())));
    seller.answer(page, &format!("{here}/change"), &typed).await
}

#[tokio::test(start_paused = true)]
async fn all_prices_of_an_event_change_after_one_look() {
    let (seller, here) = a_seller("Priced").await;
    seller.get("/sell").await.is(200).has("0 of 3 sold").has("from $20.00").has(&format!("href=\"{here}\""));
    let open = seller.get(&here).await.is(200).has("These 3 tickets cost $20.00 to $40.00 today");
    assert_eq!(ticked(&open).len(), 3);
    let open = press(&seller, open, &here, ("none", "yes"), "").await.is(200);
    seller.get("/sell/events/Priced/2031-05-01T20:00Z").await.is(200).has("These 3 tickets cost");
    let nothing = press(&seller, open, &here, ("do", "price"), "45.50").await.is(400);
    let all = press(&seller, nothing.has("Tick the tickets"), &here, ("all", "yes"), "45.50").await.is(200);
    assert_eq!(ticked(&all).len(), 3);
    let all = all.has("value=\"45.50\"");
    let rejected = press(&seller, all, &here, ("do", "price"), "cheap").await.is(400);
    let rejected = rejected.has("id=\"price-error\"").has("value=\"cheap\"");
    assert_eq!(ticked(&rejected).len(), 3);

    let preview = press(&seller, rejected, &here, ("do", "price"), "45.50").await.is(200);
    let preview = preview.has("3 tickets will cost $45.50: forty-five dollars and fifty cents");
    seller.get("/sell").await.is(200).has("$20.00").has_not("$45.50");
    let confirm = format!("{here}/confirm");
    let form = preview.form(&confirm);
    let done = seller.answer(preview, &confirm, &[]).await.is(200).has("All 3 tickets are changed");
    done.has("These 3 tickets cost $45.50 today");

    // The same form once more changes nothing further.
    let fields: Vec<(&str, &str)> = form.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    seller.post(&confirm, &fields).await.is(200).has("These 3 tickets cost $45.50 today");
    assert_eq!(seller.get(&confirm).await.is(303).location, here);
}

#[tokio::test(start_paused = true)]
async fn a_section_changes_by_a_percentage() {
    let (seller, here) = a_seller("Sectioned").await;
    let open = seller.get(&here).await.is(200);
    let section = press(&seller, open, &here, ("section", "B"), "").await.is(200);
    assert_eq!(ticked(&section).len(), 2);
    let preview = press(&seller, section, &here, ("do", "price"), "+10 %").await.is(200);
    let preview = preview.has("2 tickets will cost $33.00 to $44.00");
    let done = seller.answer(preview, &format!("{here}/confirm"), &[]).await.is(200);
    done.has("All 2 tickets are changed").has("These 3 tickets cost $20.00 to $44.00 today");
}

#[tokio::test(start_paused = true)]
async fn each_ticket_has_its_own_result() {
    let (seller, here) = a_seller("Resulting").await;
    let open = seller.get(&here).await.is(200);
    let all = press(&seller, open, &here, ("all", "yes"), "").await.is(200);
    let first = ticked(&all).remove(0);
    let preview = press(&seller, all, &here, ("do", "off"), "").await.is(200).has("3 tickets will go off sale");
    let mut buyer = Client::new().await;
    let order = buyer.order(&first).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let done = seller.answer(preview, &format!("{here}/confirm"), &[]).await.is(200);
    let done = done.has("2 of 3 tickets are changed").has("This ticket has just been sold").has("1 is sold");

    let all = press(&seller, done, &here, ("all", "yes"), "").await.is(200);
    let off = press(&seller, all, &here, ("do", "off"), "").await.is(200);
    let off = off.has("Nothing changes").has("It is off sale already").has_not("id=\"confirm\"");
    let preview = press(&seller, off, &here, ("do", "on"), "").await.is(200);
    let preview = preview.has("2 tickets will go on sale again for");
    seller.answer(preview, &format!("{here}/confirm"), &[]).await.is(200).has("All 2 tickets are changed");
    let (stranger, _) = Browser::signed_up().await;
    stranger.get(&here).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn ticks_survive_a_new_sign_in() {
    let (seller, here) = a_seller("Kept").await;
    let open = seller.get(&here).await.is(200);
    let all = press(&seller, open, &here, ("all", "yes"), "").await.is(200);
    seller.submit("/auth/signout", "/auth/signout", &[]).await.is(303);
    let to_sign_in = press(&seller, all, &here, ("do", "price"), "50").await.is(303).location;
    assert!(to_sign_in.contains("price%3D50") && to_sign_in.matches("ticket%3D").count() == 3, "{to_sign_in}");
}
