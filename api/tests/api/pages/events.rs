//! The pages of an event, on which buyers choose adjacent seats.

use serde_json::json;

use super::browser::Browser;
use crate::client::Client;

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
    (format!("/events/{}/2031-07-26T02:10Z", event.replace(' ', "%20")), tickets)
}

#[tokio::test]
async fn two_adjacent_seats_are_one_order_and_one_payment() {
    let row = [("5", 60), ("6", 60), ("8", 10)];
    let (here, _) = seats(&mut Client::new().await, "Adjacent Night", &row).await;
    let (browser, _) = Browser::signed_up().await;
    browser.get("/?q=adjacent+night").await.is(200).has(&format!("href=\"{here}\""));
    let asked = browser.get(&here).await.is(200).has("How many tickets?").has("3 tickets are left");
    asked.has("Fri 25 Jul 2031, 19:10 Los Angeles time").has_not("/hold");

    let groups = browser.get(&format!("{here}?tickets=2")).await.is(200);
    let groups = groups.has("Section 12, row 4, seats 5–6").has("Hold 2 seats for $120.00").has_not("seats 6–8");
    let order = browser.answer(groups, &format!("{here}/hold"), &[]).await.is(303).location;
    browser.get(&order).await.is(200).has("row 4, seat 5").has("row 4, seat 6").has("Pay $120.00");
    browser.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    browser.get(&order).await.is(200).has("The tickets are yours");
    browser.get(&here).await.is(200).has("1 ticket is left");
}

#[tokio::test]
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

    let raised = json!({"title": "Cubs at Dodgers", "price": 35});
    seller.put(&format!("/api/tickets/{}", tickets[2]), raised).await.is(200);
    let asked = browser.answer(lost, &hold, &[]).await.is(409).has("A price has changed").has("$65.00");
    browser.answer(asked, &hold, &[]).await.is(303);
}

#[tokio::test]
async fn the_choice_outlives_the_sign_in() {
    let (here, _) = seats(&mut Client::new().await, "Stranger Night", &[("1", 20), ("2", 20)]).await;
    let stranger = Browser::new();
    let groups = stranger.get(&format!("{here}?tickets=2")).await.is(200);
    let asked = stranger.answer(groups, &format!("{here}/hold"), &[]).await.is(200);
    assert_eq!(asked.form("/auth/signin")["next"], format!("{here}?tickets=2"));
    let nothing = stranger.get("/events/No%20such%20%3Cnight%3E/2031-07-26T02:10Z").await.is(200);
    nothing.has("No tickets are left").has("“No such &#60;night&#62;”");
}

#[tokio::test]
async fn a_sold_out_event_leads_to_the_lines_of_its_held_tickets() {
    let (here, tickets) = seats(&mut Client::new().await, "Full Night", &[("1", 20), ("2", 30)]).await;
    let mut holder = Client::new().await;
    let orders = [holder.order(&tickets[0]).await, holder.order(&tickets[1]).await];
    let (browser, _) = Browser::signed_up().await;
    let full = browser.get(&here).await.is(200).has("Fri 25 Jul 2031, 19:10 Los Angeles time");
    let full =
        full.has("Sold out for now").has("Buyers hold the last 2 tickets").has("held until").has("row 4, seat 2");
    full.has("content=\"Fri 25 Jul 2031, 19:10 Los Angeles time · Dodger Stadium, Los Angeles · Sold out\"");
    let join = format!("/tickets/{}/join", tickets[0]);
    let joined = browser.submit(&here, &join, &[]).await.is(303).location;
    browser.get(&joined).await.is(200).has("You are in line");
    let again = browser.get(&here).await.is(200).has("Your place in line").has_not(&join);
    again.has(&format!("/tickets/{}/join", tickets[1]));
    browser.get("/?q=full+night").await.is(200).has("Buyers hold these tickets").has("Held by a buyer");

    for order in &orders {
        holder.pay(order, "tok_visa").await.is(201);
    }
    browser.get(&here).await.is(200).has("No tickets are left").has("“Full Night”").has_not("Join the line");
}

#[tokio::test]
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

#[tokio::test]
async fn a_shared_link_says_when_where_and_how_much() {
    let (here, tickets) = seats(&mut Client::new().await, "Shared \"Night\"", &[("1", 20), ("2", 30)]).await;
    let browser = Browser::new();
    let when = "Fri 25 Jul 2031, 19:10 Los Angeles time";
    let event = browser.get(&here.replace('"', "%22")).await.is(200);
    let event = event.has("<meta property=\"og:title\" content=\"Shared &#34;Night&#34;\">");
    event.has(&format!("og:description\" content=\"{when} · Dodger Stadium, Los Angeles · from $20.00\""));
    let ticket = browser.get(&format!("/tickets/{}", tickets[1])).await.is(200);
    let ticket =
        ticket.has("<meta property=\"og:title\" content=\"Cubs at Dodgers\">").has(&format!("{when} · Shared"));
    ticket.has("Section 12, row 4, seat 2 · $30.00\">");
}

#[tokio::test]
async fn groups_are_filtered_by_section_and_price() {
    let mut seller = Client::new().await;
    for (section, seat, price) in [("A", "1", 20), ("A", "2", 20), ("B", "1", 60), ("B", "2", 60)] {
        let body = json!({
            "title": "Seat", "price": price, "eventName": "Filtered Night", "section": section, "row": "4", "seat": seat,
            "startsAt": "2031-07-26T02:10:00Z",
        });
        seller.post("/api/tickets", body).await.is(201);
    }
    let here = "/events/Filtered%20Night/2031-07-26T02:10Z";
    let browser = Browser::new();
    let pairs = async |filter: &str| browser.get(&format!("{here}?tickets=2{filter}")).await.is(200);
    pairs("").await.has("Section A, row 4").has("Section B, row 4");
    pairs("&section=B").await.has_not("Section A, row 4").has("Section B, row 4").has("<option selected>B");
    pairs("&maxPrice=45,50").await.has("Section A, row 4").has_not("Section B, row 4");
    pairs("&section=B&maxPrice=45").await.has("No such seats are left").has("4 tickets are left");
    pairs("&maxPrice=cheap").await.has("id=\"maxPrice-error\"").has("value=\"cheap\"").has("Section B, row 4");
    let groups = pairs("&section=B").await;
    let asked = browser.answer(groups, &format!("{here}/hold"), &[]).await.is(200);
    assert_eq!(asked.form("/auth/signin")["next"], format!("{here}?tickets=2&section=B"));
}
