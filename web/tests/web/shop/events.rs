//! The pages of an open show, on which buyers choose adjacent seats.

use futures_util::future::join_all;
use holdfast_testkit::client::{Client, PASSWORD};
use serde_json::{Value, json};

use crate::browser::Browser;

/// Puts seats of one row on sale, for an event of the test's own. Returns the event's page and the tickets.
pub async fn seats(seller: &mut Client, event: &str, seats: &[(&str, u32)]) -> (String, Vec<String>) {
    let mut tickets = Vec::new();
    for (seat, price) in seats {
        let body = json!({
            "title": "Cubs at Dodgers", "price": price, "eventName": event, "venue": "Dodger Stadium, Los Angeles",
            "section": "12", "row": "4", "seat": seat, "startsAt": "2031-07-26T02:10:00Z",
        });
        tickets.push(seller.post("/api/tickets", body).await.is(201).id());
    }
    (page_of(seller, &tickets[0]).await, tickets)
}

/// Returns the page of a ticket's show.
pub async fn page_of(client: &mut Client, ticket: &str) -> String {
    let ticket = client.get(&format!("/api/tickets/{ticket}")).await.is(200).body;
    format!("/shows/{}", ticket["showId"].as_str().expect("a show"))
}

/// Lists a ticket of `event` on 3 May 2031 with these further members. Returns its id.
async fn list(seller: &mut Client, event: &str, members: Value) -> String {
    let mut body = json!({"title": event, "price": 20, "eventName": event, "startsAt": "2031-05-03T18:00:00Z"});
    body.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
    seller.post("/api/tickets", body).await.is(201).id()
}

#[tokio::test(start_paused = true)]
async fn two_adjacent_seats_are_one_order_and_one_payment() {
    let row = [("5", 60), ("6", 60), ("8", 10)];
    let (here, _) = seats(&mut Client::new().await, "Adjacent Night", &row).await;
    let (browser, _) = Browser::signed_up().await;
    browser.get("/?q=adjacent+night").await.is(200).has(&format!("href=\"{here}\""));
    let asked = browser.get(&here).await.is(200).has("How many tickets?").has("3 tickets are left");
    asked.has("Fri 25 Jul 2031, 19:10 Los Angeles time").has("2 tickets · $120.00");

    let groups = browser.get(&format!("{here}?tickets=2")).await.is(200);
    let groups = groups.has("Section 12, row 4, seats 5–6").has("2 tickets · $120.00").has_not("seats 6–8");
    let order = browser.answer(groups, &format!("{here}/hold"), &[]).await.is(303).location;
    browser.get(&order).await.is(200).has("row 4, seats 5–6").has("Pay $120.00");
    browser.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    browser.get(&order).await.is(200).has("The tickets are yours");
    browser.get(&here).await.is(200).has("1 ticket is left");
}

#[tokio::test(start_paused = true)]
async fn lost_groups_and_changed_prices_are_shown_with_the_rest() {
    let mut seller = Client::new().await;
    let row = [("1", 20), ("2", 20), ("4", 30), ("5", 30)];
    let (here, tickets) = seats(&mut seller, "Raced Night", &row).await;
    let (browser, _) = Browser::signed_up().await;
    let (pairs, hold) = (format!("{here}?tickets=2"), format!("{here}/hold"));
    let open = browser.get(&pairs).await.is(200);
    Client::new().await.order(&tickets[0]).await;
    let lost = browser.answer(open, &hold, &[]).await.is(400);
    let lost = lost.has("Another buyer was a moment faster").has("seats 4–5").has_not("seats 1–2");
    let lost = lost.has(&format!("href=\"/tickets/{}\">Wait in line", tickets[0]));

    let raised = json!({"title": "Cubs at Dodgers", "price": 35});
    seller.put(&format!("/api/tickets/{}", tickets[2]), raised).await.is(200);
    let asked = browser.answer(lost, &hold, &[]).await.is(409).has("A price has changed").has("$65.00");
    browser.answer(asked, &hold, &[]).await.is(303);
}

#[tokio::test(start_paused = true)]
async fn a_sold_out_event_leads_to_the_lines_of_its_held_tickets() {
    let (here, tickets) = seats(&mut Client::new().await, "Full Night", &[("1", 20), ("2", 30)]).await;
    let mut holder = Client::new().await;
    let orders = [holder.order(&tickets[0]).await, holder.order(&tickets[1]).await];
    let (browser, _) = Browser::signed_up().await;
    let full = browser.get(&here).await.is(200).has("Fri 25 Jul 2031, 19:10 Los Angeles time");
    let full =
        full.has("Sold out for now").has("Buyers hold the last 2 tickets").has("held until").has("row 4, seat 2");
    full.has("content=\"Fri 25 Jul 2031, 19:10 Los Angeles time · Dodger Stadium, Los Angeles · Sold out for now\"");
    let join = format!("/tickets/{}/join", tickets[0]);
    let joined = browser.submit(&here, &join, &[]).await.is(303).location;
    browser.get(&joined).await.is(200).has("You are in line");
    let again = browser.get(&here).await.is(200).has("Your place in line").has_not(&join);
    again.has(&format!("/tickets/{}/join", tickets[1]));
    browser.get("/?q=full+night").await.is(200).has("Sold out for now").has(&here);

    for order in &orders {
        holder.pay(order, "tok_visa").await.is(201);
    }
    browser.get(&here).await.is(200).has("<h2>Sold out</h2>").has("Dodger Stadium").has_not("Join the line");
}

#[tokio::test(start_paused = true)]
async fn a_lost_ticket_leads_to_the_nearest_seats() {
    let row = [("5", 60), ("9", 10), ("6", 90)];
    let (_, tickets) = seats(&mut Client::new().await, "Near Night", &row).await;
    let browser = Browser::new();
    let here = format!("/tickets/{}", tickets[0]);
    browser.get(&here).await.is(200).has("Buy this ticket").has_not("Nearest seats on sale");
    Client::new().await.order(&tickets[0]).await;
    let held = browser.get(&here).await.is(200).has("Held by another buyer until").has("Nearest seats on sale");
    let places = [6, 9].map(|seat| held.html.find(&format!("row 4, seat {seat}<")).expect("a seat beside it"));
    assert!(places.is_sorted(), "{places:?}");
}

#[tokio::test(start_paused = true)]
async fn a_shared_link_says_when_where_and_how_much() {
    let (here, tickets) = seats(&mut Client::new().await, "Shared \"Night\"", &[("1", 20), ("2", 30)]).await;
    let browser = Browser::new();
    let when = "Fri 25 Jul 2031, 19:10 Los Angeles time";
    let event = browser.get(&here).await.is(200);
    let event = event.has("<meta property=\"og:title\" content=\"Shared &#34;Night&#34;\">");
    event.has(&format!("og:description\" content=\"{when} · Dodger Stadium, Los Angeles · from $20.00\""));
    let ticket = browser.get(&format!("/tickets/{}", tickets[1])).await.is(200);
    let ticket =
        ticket.has("<meta property=\"og:title\" content=\"Cubs at Dodgers\">").has(&format!("{when} · Shared"));
    ticket.has("Section 12, row 4, seat 2 · $30.00\">");
}

#[tokio::test(start_paused = true)]
async fn groups_are_filtered_by_section_and_price() {
    let mut seller = Client::new().await;
    let mut ticket = String::new();
    for (section, seat, price) in [("A", "1", 20), ("A", "2", 20), ("B", "1", 60), ("B", "2", 60)] {
        ticket =
            list(&mut seller, "Filtered Night", json!({"price": price, "section": section, "row": "4", "seat": seat}))
                .await;
    }
    let here = page_of(&mut seller, &ticket).await;
    let browser = Browser::new();
    let pairs = async |filter: &str| browser.get(&format!("{here}?tickets=2{filter}")).await.is(200);
    pairs("").await.has("Section A, row 4").has("Section B, row 4");
    pairs("&section=B").await.has_not("Section A, row 4").has("Section B, row 4").has("<option selected>B");
    pairs("&maxPrice=45,50").await.has("Section A, row 4").has_not("Section B, row 4");
    pairs("&section=B&maxPrice=45").await.has("No such seats are left").has("4 tickets are left");
    pairs("&maxPrice=cheap").await.has("id=\"maxPrice-error\"").has("value=\"cheap\"").has("Section B, row 4");
    let order = browser.hold(&format!("{here}?tickets=2&section=B"), "hold").await;
    browser.get(&order).await.is(200).has("Pay $120.00");
}

#[tokio::test(start_paused = true)]
async fn tickets_without_seats_are_grouped_by_kind_and_nobody_loses_the_race() {
    let mut seller = Client::new().await;
    let parking = list(&mut seller, "Fest", json!({"title": "Parking pass", "price": 15})).await;
    for _ in 0..24 {
        list(&mut seller, "Fest", json!({"title": "Day ticket", "price": 80})).await;
    }
    let here = page_of(&mut seller, &parking).await;
    let shown = Browser::new().get(&here).await.is(200).has("2 tickets · $160.00").has_not("Parking pass");
    assert_eq!(shown.html.matches("name=\"seats\"").count(), 1, "a kind is offered once");
    Browser::new().get(&format!("{here}?tickets=1")).await.is(200).has("Parking pass").has("Day ticket");

    // All of them send the same two tickets.
    let (hold, seats) = (format!("{here}/hold"), shown.form(&format!("{here}/hold"))["seats"].clone());
    let buyers = [(); 5].map(|()| Browser::new());
    let same = [("seats", seats.as_str())];
    for held in join_all(buyers.iter().map(|buyer| buyer.submit(&here, &hold, &same))).await {
        assert!(held.is(303).location.starts_with("/orders/"));
    }
    Browser::new().get(&here).await.is(200).has("15 tickets are left");
}

#[tokio::test(start_paused = true)]
async fn each_evening_chooses_among_all_of_its_tickets() {
    let mut seller = Client::new().await;
    let mut pages = Vec::new();
    for starts in ["2031-05-03T18:00:00Z", "2031-05-04T18:00:00Z"] {
        let seat = |number: u32| {
            let (row, seat) = ((number / 50).to_string(), (number % 50 + 1).to_string());
            let (section, price) = if number < 1_050 { ("Stalls", 50) } else { ("Gallery", 20) };
            json!({"title": "Seat", "eventName": "Tour", "startsAt": starts, "section": section, "row": row, "seat": seat, "price": price})
        };
        let mut first = String::new();
        for numbers in [0..550, 550..1_100] {
            let listed = seller.post("/api/tickets/bulk", numbers.map(seat).collect()).await.is(200).body;
            first = listed[0]["id"].as_str().expect("an id").to_string();
        }
        pages.push(page_of(&mut seller, &first).await);
    }
    for here in &pages {
        let browser = Browser::new();
        let cheapest = browser.get(&format!("{here}?maxPrice=30")).await.is(200).has("1,100 tickets are left");
        cheapest.has("Gallery, row 21, seats 1–2").has("Other dates");
        browser.get(&format!("{here}?section=Stalls")).await.is(200).has("Stalls, row 0, seats 1–2");
        browser.hold(here, "hold").await;
        Browser::new().get(here).await.is(200).has("1,098 tickets are left").has_not("row 21, seats 1–2");
    }
}

#[tokio::test(start_paused = true)]
async fn an_old_link_leads_to_its_show_through_moves() {
    let mut seller = Client::new().await;
    let ticket = list(&mut seller, "Trio", json!({})).await;
    let (browser, link) = (Browser::new(), "/events/trio/2031-05-03T18:00Z");
    let first = page_of(&mut seller, &ticket).await;
    assert_eq!(browser.get(&format!("{link}?tickets=1")).await.is(303).location, format!("{first}?tickets=1"));
    browser.get(&format!("{link}/calendar.ics")).await.is(200).has("DTSTART:20310503T180000Z");
    for starts in ["2031-05-03T18:30:00Z", "2031-05-03T19:00:00Z"] {
        let moved = json!({"title": "Trio", "eventName": "Trio", "price": 20, "startsAt": starts});
        seller.put(&format!("/api/tickets/{ticket}"), moved).await.is(200);
    }
    let now = page_of(&mut seller, &ticket).await;
    assert_eq!(browser.get(link).await.is(303).location, first);
    let moved = browser.get(&first).await.is(303).location;
    browser.get(&moved).await.is(200).has("This event has changed").has("19:00 UTC").has("1 ticket is left");
    let never = browser.get("/events/Trio/2031-06-06T18:00Z").await.is(200).has("Nothing is on sale for the date");
    never.has(&format!("href=\"{now}\"")).has_not(&format!("href=\"{first}\""));
    for invented in ["/events/No%20such%20night/2031-05-03T18:00Z", "/events/Trio/soon", "/shows/x"] {
        browser.get(invented).await.is(404);
    }
}

#[tokio::test(start_paused = true)]
async fn another_venue_is_another_show_and_any_name_has_a_page() {
    let (mut seller, browser) = (Client::new().await, Browser::new());
    let leeds = list(&mut seller, "Messiah", json!({"venue": "Town hall, Leeds", "price": 30})).await;
    list(&mut seller, "Messiah", json!({"venue": "Abbey, Bath", "price": 25})).await;
    let both = browser.get("/events/Messiah/2031-05-03T18:00Z").await.is(200).has("several venues");
    both.has("Town hall, Leeds").has("Abbey, Bath");
    browser.get(&page_of(&mut seller, &leeds).await).await.is(200).has("1 ticket · $30.00").has("1 ticket is left");

    let dots = list(&mut seller, "..", json!({})).await;
    let link = browser.get(&format!("/tickets/{dots}")).await.is(200).after("href=\"/shows/");
    browser.get(&format!("/shows/{link}")).await.is(200).has(">..</h1>");
}

#[tokio::test(start_paused = true)]
async fn a_ticket_that_changed_while_held_is_shown_in_both_versions() {
    let mut seller = Client::new().await;
    let ticket = list(&mut seller, "Final", json!({"row": "1", "seat": "1"})).await;
    let (buyer, _) = Browser::signed_up().await;
    let order = buyer.hold(&format!("/tickets/{ticket}"), "buy").await;
    let (open, pay, card) = (buyer.get(&order).await.is(200), format!("{order}/pay"), [("token", "tok_visa")]);
    let changed = json!({"title": "Final", "eventName": "Final", "price": 20, "row": "30", "seat": "1", "startsAt": "2031-06-09T18:00:00Z"});
    seller.put(&format!("/api/tickets/{ticket}"), changed).await.is(200);
    let both = |page: crate::browser::Page| {
        page.has("A ticket has changed").has("3 May 2031, 18:00 UTC · Row 1,").has("9 Jun 2031, 18:00 UTC · Row 30,")
    };
    both(buyer.get(&order).await.is(200));
    let asked = both(buyer.answer(open, &pay, &card).await.is(409)).has("Nothing was charged");
    buyer.answer(asked, &pay, &card).await.is(303);
    buyer.get(&order).await.is(200).has("The ticket is yours");
}

#[tokio::test(start_paused = true)]
async fn the_ticket_of_an_erased_seller_has_no_button() {
    let mut seller = Client::new().await;
    let here = format!("/tickets/{}", list(&mut seller, "Recital", json!({})).await);
    Browser::new().get(&here).await.is(200).has("id=\"buy\"");
    let erased = seller.send("DELETE", "/api/users/me", Some(json!({ "password": PASSWORD }))).await;
    assert!(erased.status < 300, "{erased:?}");
    Browser::new().get(&here).await.is(200).has("Not for sale").has_not("id=\"buy\"").has_not(">Available<");
}
