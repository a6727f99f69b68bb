//! `holdfast bench sale` in a short form: every buyer is counted once, and nobody gets a ticket twice. Speed is never
//! tested.

use serde_json::Value;

use crate::support::{holdfast, text};

#[test]
fn every_buyer_of_an_opening_is_counted_once() {
    let said =
        holdfast(&["bench", "sale", "--nodes", "1", "--seconds", "2", "--capacity", "20", "--load", "1,3", "--json"]);
    assert!(said.status.success(), "{}", text(&said.stderr));
    let figures: Value = serde_json::from_slice(&said.stdout).expect("JSON");
    let parts = figures["parts"].as_array().expect("a list");
    assert_eq!(parts.len(), 2);
    for (part, buyers) in parts.iter().zip([40, 120]) {
        let count = |value: &Value| value.as_u64().unwrap_or_else(|| panic!("{part}"));
        let sum = |name: &str| part[name].as_object().expect("counts").values().map(count).sum::<u64>();
        let (bought, lost) = (count(&part["bought"]), count(&part["lost"]));
        assert_eq!(bought + lost + sum("gave_up") + sum("failed") + count(&part["not_sent"]), buyers, "{part}");
        // There are 20 tickets, and each has a buyer.
        assert!((1..=20).contains(&bought), "{part}");
        assert_eq!((&part["winners_paid"]["count"], &part["losers"]["count"]), (&part["bought"], &part["lost"]));
        assert_eq!(sum("failed"), 0, "{part}");
    }
}

#[test]
fn the_benchmark_of_shows_measures_every_request() {
    let said = holdfast(&["bench", "shows", "--seats", "1000", "--shows", "20"]);
    assert!(said.status.success(), "{}", text(&said.stderr));
    assert_eq!(text(&said.stdout).matches(" µs").count(), 5, "{}", text(&said.stdout));
}
