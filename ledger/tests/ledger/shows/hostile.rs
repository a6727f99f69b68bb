//! Hostile commands about a show that exists, which `totality.rs` rarely has.

use holdfast_ledger::command::Command;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use super::Shop;
use crate::arbitrary::about_shows;

#[test]
fn any_command_about_a_show_has_an_outcome() {
    let hostile = |commands: Vec<(bool, Command)>| {
        let mut shop = Shop::with_show(5, 5);
        let segments = vec![shop.segment(1, 4, None, None), shop.segment(2, 3, None, None)];
        shop.sell(Command::AddSeats { show: shop.show, segments });
        let buyers = ["bob", "carol", "dave"].map(|name| shop.sign_up(name));
        for (by_seller, command) in commands {
            let actor = if by_seller { shop.seller.clone() } else { buyers[0].clone() };
            let (rows_hash, events) = (shop.state.meta().rows_hash, shop.state.meta().event_seq);
            if shop.ask(&actor, command).is_err() && shop.state.meta().event_seq == events {
                assert_eq!(shop.state.meta().rows_hash, rows_hash, "a refusal changes nothing");
            }
        }
        shop.check();
        Ok(())
    };
    let config = Config { cases: 60, failure_persistence: None, max_shrink_iters: 100, ..Config::default() };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    runner.run(&vec((prop::bool::weighted(0.7), about_shows()), 30), hostile).unwrap();
}
