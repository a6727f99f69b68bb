//! Season tickets and single games on three nodes whose leader is killed.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::join_all;
use holdfast_cli::testbed::shows::id_of;
use serde_json::{Value, json};

use crate::support::race::{BUYERS, Race, ids, order_of, post, rows};
use crate::support::until;

const DATES: usize = 17;
const ROUNDS: usize = 6;
/// In each round, this many buyers want the same two seats.
const GROUP: usize = 5;
const SEATS: usize = BUYERS / GROUP * ROUNDS * 2;
/// The price of a season's seat. It does not divide by the dates.
const TOTAL: usize = 299;

/// The seats that a buyer wants.
struct Wish {
    seats: Vec<usize>,
    /// `None` for a season.
    date: Option<usize>,
}

/// Only seasons are wanted in the first group and only single games in the second, so that both kinds win a seat.
fn wish(buyer: usize, round: usize) -> Wish {
    let (group, member) = (buyer / GROUP, (buyer + round) % GROUP);
    let first = (group * ROUNDS + round) * 2;
    let is_season = group == 0 || group > 1 && member < 2;
    let seats = if member == 0 { vec![first, first + 1] } else { vec![first + member % 2] };
    Wish { seats, date: (!is_season).then_some((buyer * 7 + round) % DATES) }
}

/// Returns the ticket of each seat in a map, and whether it is free.
async fn map(race: &Race, of: &str) -> Vec<(String, bool)> {
    let segments = race.get(&format!("{of}/seats")).await;
    let seat = |seat: &Value| (seat["ticketId"].as_str().expect("a ticket").to_string(), seat["free"] == true);
    rows(&segments).iter().flat_map(|segment| rows(&segment["seats"])).map(seat).collect()
}

/// Publishes a game, and returns its id and its tickets.
async fn game(race: &Race, date: usize) -> (String, Vec<String>) {
    let id = race.draft(date + 1).await;
    let show = format!("/api/shows/{id}");
    let category = race.post(&format!("{show}/categories"), json!({ "name": "Main", "price": 25 })).await;
    let labels = Vec::from_iter((1..=SEATS).map(|seat| seat.to_string()));
    let row = json!({ "categoryId": category["id"], "section": "North", "row": "A", "seats": labels });
    race.post(&format!("{show}/seats"), json!({ "segments": [row] })).await;
    race.post(&format!("{show}/publish"), json!({})).await;
    (id, map(race, &show).await.into_iter().map(|(ticket, _)| ticket).collect())
}

#[tokio::test(flavor = "multi_thread")]
async fn no_seat_is_sold_twice_and_no_season_is_partial_despite_a_killed_leader() {
    let mut race = Race::prepare().await;
    let (shows, tickets): (Vec<_>, Vec<_>) =
        join_all((0..DATES).map(|date| game(&race, date))).await.into_iter().unzip();
    let prices = json!([{ "category": "Main", "name": "Adult", "total": TOTAL }]);
    let season = race.post("/api/seasons", json!({ "name": "2099", "showIds": shows, "prices": prices })).await;
    let season = format!("/api/seasons/{}", id_of(&season));
    let tickets_of = |Wish { seats, date }: &Wish| -> Vec<String> {
        let dates = date.map_or(&tickets[..], |date| &tickets[date..=date]);
        dates.iter().flat_map(|of_date| seats.iter().map(move |seat| of_date[*seat].clone())).collect()
    };
    // One seat is taken on the last date only, so a season that wants it must lock nothing on the dates before.
    let blocked = Wish { seats: vec![1], date: Some(DATES - 1) };
    let early = post(&race.client, &race.buyers[0], "/api/orders", "early", order_of(&tickets_of(&blocked))).await;

    let order = |buyer, round| {
        let wish = wish(buyer, round);
        if wish.date.is_some() {
            return ("/api/orders".into(), order_of(&tickets_of(&wish)));
        }
        let seats = wish.seats.iter().map(|seat| json!({ "ticketId": tickets[0][*seat], "priceName": "Adult" }));
        (format!("{season}/orders"), json!({ "seats": Value::from_iter(seats), "total": TOTAL * wish.seats.len() }))
    };
    let mut won = BTreeMap::from([(id_of(&early), (0, tickets_of(&blocked)))]);
    let mut lost = Vec::new();
    for attempt in race.run(ROUNDS, order).await {
        let wanted = tickets_of(&wish(attempt.buyer, attempt.round));
        match attempt.order(&["ticket_reserved"]) {
            Some(order) => assert!(won.insert(id_of(order), (attempt.buyer, wanted)).is_none()),
            None => lost.push(wanted),
        }
    }
    let mut taken = BTreeSet::new();
    for (order, (buyer, wanted)) in &won {
        assert!(wanted.iter().all(|ticket| taken.insert(ticket)), "a seat of order {order} is locked twice");
        let payment = json!({ "orderId": order, "token": "tok_visa" });
        post(&race.client, &race.buyers[*buyer], "/api/payments", order, payment).await;
    }
    for wanted in &lost {
        assert!(wanted.iter().any(|ticket| taken.contains(ticket)), "{wanted:?} are free, and were rejected");
    }

    until("all orders are paid", async || race.orders().await.iter().all(|order| order["status"] == "complete")).await;
    let sold = |order: &Value| (id_of(order), BTreeSet::from_iter(ids(&order["tickets"])));
    let confirmed = won.iter().map(|(order, (_, wanted))| (order.clone(), wanted.iter().cloned().collect()));
    assert_eq!(BTreeMap::from_iter(race.orders().await.iter().map(sold)), BTreeMap::from_iter(confirmed));
    for show in &shows {
        for (ticket, is_free) in map(&race, &format!("/api/shows/{show}")).await {
            assert_eq!(is_free, !taken.contains(&ticket), "ticket {ticket} of show {show}");
        }
    }
    let is_always_free = |seat: usize| tickets.iter().all(|of_date| !taken.contains(&of_date[seat]));
    let offered = Vec::from_iter(map(&race, &season).await.into_iter().map(|(_, is_free)| is_free));
    assert_eq!(offered, Vec::from_iter((0..SEATS).map(is_always_free)));
    race.end().await;
}
