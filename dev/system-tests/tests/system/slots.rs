//! Families and single visitors want the last places of slots, on three nodes whose leader is killed.

use std::collections::BTreeMap;

use holdfast_cli::testbed::shows::id_of;
use serde_json::{Value, json};

use crate::support::race::{BUYERS, Race, rows};

const ROUNDS: usize = 6;
/// In each round, this many buyers want the same slot.
const GROUP: usize = 10;
const SLOTS: usize = BUYERS / GROUP * ROUNDS;
const FAMILY: usize = 4;
/// Five single visitors leave room for one family, and the four families never all fit.
const PLACES: usize = 10;

fn slot_of(buyer: usize, round: usize) -> usize {
    buyer / GROUP * ROUNDS + round
}

/// Returns the price name of each ticket that a buyer wants. One buyer of each group wants a part of a set.
fn wish(buyer: usize, round: usize) -> Vec<&'static str> {
    match (buyer + round) % GROUP {
        0 => vec!["Family"; FAMILY - 1],
        1..=4 => vec!["Family"; FAMILY],
        _ => vec!["Adult"],
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_slot_is_oversold_and_no_set_is_split_despite_a_killed_leader() {
    let mut race = Race::prepare().await;
    let show = format!("/api/shows/{}", race.draft(1).await);
    let prices = json!([{ "name": "Adult", "price": 12 }, { "name": "Family", "setOf": FAMILY, "setPrice": 30 }]);
    let mut slots = Vec::new();
    for after in (0..SLOTS).map(|slot| slot * 15) {
        let slot = json!({
            "name": format!("{}:{:02}", 10 + after / 60, after % 60), "entry": { "after": after, "minutes": 15 },
            "capacity": PLACES, "price": 12, "prices": prices,
        });
        slots.push(id_of(&race.post(&format!("{show}/categories"), slot).await));
    }
    race.post(&format!("{show}/publish"), json!({})).await;

    let order = |buyer, round| {
        let (slot, names) = (&slots[slot_of(buyer, round)], wish(buyer, round));
        (format!("{show}/orders"), json!({ "categoryId": slot, "quantity": names.len(), "priceNames": names }))
    };
    let attempts = race.run(ROUNDS, order).await;
    let (mut won, mut taken) = (BTreeMap::new(), [0; SLOTS]);
    let mut smallest_rejected = [usize::MAX; SLOTS];
    for attempt in &attempts {
        let (slot, names) = (slot_of(attempt.buyer, attempt.round), wish(attempt.buyer, attempt.round));
        if names.len() == FAMILY - 1 {
            assert_eq!(attempt.order(&["incomplete_set", "all_held"]), None);
        } else if let Some(order) = attempt.order(&["all_held"]) {
            taken[slot] += names.len();
            won.insert(id_of(order), Vec::from_iter(names.iter().map(|name| json!([slots[slot], name]))));
        } else {
            smallest_rejected[slot] = smallest_rejected[slot].min(names.len());
        }
    }

    let lines = |order: &Value| {
        let lines = rows(&order["tickets"]).iter().map(|line| json!([line["categoryId"], line["priceName"]]));
        (id_of(order), Vec::from_iter(lines))
    };
    assert_eq!(BTreeMap::from_iter(race.orders().await.iter().map(lines)), won);
    let day = race.get(&show).await;
    for (slot, id) in slots.iter().enumerate() {
        let free = PLACES.checked_sub(taken[slot]).expect("no slot is oversold");
        assert!(free < smallest_rejected[slot], "slot {slot} has {free} places, and has rejected a party");
        let category = rows(&day["categories"]).iter().find(|it| it["id"] == *id).expect("the slot");
        assert_eq!(json!([category["locked"], category["free"]]), json!([taken[slot], free]), "slot {slot}");
    }
    race.end().await;
}
