//! A swarm of plain seeds: all promises hold, every tenth run repeats, and nothing that is required stays out of reach.

use crate::{directory, printed, sim_in};

/// From this many seeds on, the command fails if a check has had nothing to judge.
const SEEDS: &str = "600";

#[test]
fn seeds_keep_all_promises_repeat_and_reach_every_step() {
    let output = sim_in(&directory("swarm"), &["swarm", "--seeds", SEEDS, "--log", "swarms.txt"]);
    let summary = printed(&output);
    assert!(output.status.success(), "{summary}{}", String::from_utf8_lossy(&output.stderr));
    assert!(summary.contains("required steps that were reached fewer than 10 times: none"), "{summary}");
}
