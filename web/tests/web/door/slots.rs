//! The time of a slot's ticket, from the checkout to the door.

use holdfast_testkit::gates::{Gate, museum, one_of_each};
use holdfast_testkit::shows::Show;
use serde_json::json;

use crate::browser::Browser;

#[tokio::test(start_paused = true)]
async fn a_buyer_sees_the_time_of_their_tickets_in_place_of_the_start() {
    let ((_, api), (buyer, mut client)) = (Browser::with_client().await, Browser::with_client().await);
    let mut show = Show::draft(&api, json!({"startsAt": "2031-07-05T10:00", "timeZone": "Europe/Berlin"})).await;
    let entry = json!({"after": 90, "minutes": 30});
    show.category(json!({"name": "11:30", "price": 20, "capacity": 9, "entry": entry})).await;
    show.publish().await;
    let order = show.order(&client, json!({"quantity": 2})).await.is(201).id();
    let (page, wallet) = (format!("/orders/{order}"), format!("/my/tickets/{}", show.id));
    let time = "Sat 5 Jul 2031, 11:30–12:00";
    buyer.get(&page).await.is(200).has(time).has_not("2031, 10:00");
    client.pay(&order, "tok_visa").await.is(201);
    for path in [&*page, &*wallet, "/my/tickets"] {
        buyer.get(path).await.is(200).has(time).has_not("2031, 10:00");
    }
    let calendar = buyer.get(&format!("{wallet}/calendar.ics")).await.is(200);
    calendar.has("DTSTART:20310705T093000Z").has("DTEND:20310705T100000Z");
}

#[tokio::test(start_paused = true)]
async fn staff_let_in_who_comes_at_another_time() {
    let ((organiser, api), (_, buyer)) = (Browser::with_client().await, Browser::with_client().await);
    let (show, [_, _, later]) = museum(&api).await;
    let mut tickets = one_of_each(&show, &buyer, &[&later]).await;
    tickets.extend(one_of_each(&show, &buyer, &[&later]).await);
    let [first, second] = [0, 1].map(|at| tickets[at]["code"].as_str().unwrap());
    let time = format!("Entry {}–", tickets[0]["entry"]["from"].as_str().unwrap());
    let (staff, gate) = (Browser::new(), Gate::of(&api, &show.id, "Main").await.page());
    let scan = format!("{gate}/scan");
    let early = staff.submit(&gate, &scan, &[("code", first)]).await.is(200);
    early.has(">For another time</h2>").has(&time).has(">Admit now anyway</button>");
    staff.submit(&gate, &scan, &[("code", first), ("anyDay", "yes")]).await.is(200).has(">Come in</h2>");

    let checked = organiser.submit("/verify", "/verify", &[("token", second)]).await.is(200).has("For another time");
    organiser.answer(checked, "/verify", &[]).await.is(200).has("The ticket is used now");
}
