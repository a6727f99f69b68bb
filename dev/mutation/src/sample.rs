//! Draws removals at random.

use std::collections::{BTreeMap, BTreeSet};

use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::site::Site;

/// The removals that were judged to change no behaviour, in the form of `safety.txt`.
pub const EQUIVALENT: &str = include_str!("../equivalent.txt");

/// Returns `size` of the sites, in their order. Half are the ledger's, which would otherwise outnumber all others.
///
/// A site's lot depends on its file and its code, and not on its line or on other sites. So a seed draws nearly the same
/// sample after a change of the code, and a larger sample contains a smaller one.
pub fn draw<'a>(sites: &[&'a Site], seed: u64, size: usize) -> Vec<&'a Site> {
    let mut twins = BTreeMap::new();
    let mut halves = [Vec::new(), Vec::new()];
    for (position, site) in sites.iter().enumerate() {
        let name = format!("{} {} {}", site.file, site.kind.name(), site.text);
        let nth = twins.entry(name.clone()).and_modify(|nth| *nth += 1).or_insert(1);
        let lot = xxh3_64_with_seed(format!("{name} {nth}").as_bytes(), seed);
        halves[usize::from(site.file.starts_with("ledger/"))].push((lot, position));
    }
    halves.iter_mut().for_each(|half| half.sort_unstable());
    let in_turns = (0..sites.len()).flat_map(|turn| halves.iter().filter_map(move |half| half.get(turn)));
    let drawn: BTreeSet<usize> = in_turns.take(size).map(|(_, position)| *position).collect();
    drawn.into_iter().map(|position| sites[position]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rewrite::rewrite;

    #[test]
    fn a_sample_depends_on_its_seed_and_not_on_the_lines() {
        let calls: String = (0..100).map(|call| format!("g({call});")).collect();
        let drawn = |above: &str, seed, size| -> Vec<String> {
            let sites = rewrite("a.rs", &format!("{above}fn f() {{ {calls} }}"), 0).expect("valid code").sites;
            draw(&sites.iter().collect::<Vec<_>>(), seed, size).iter().map(|site| site.text.clone()).collect()
        };
        let sample = drawn("", 1, 10);
        assert_eq!(sample.len(), 10);
        assert_eq!(sample, drawn("\n\n", 1, 10));
        assert_ne!(sample, drawn("", 2, 10));
        let larger = drawn("", 1, 20);
        assert!(sample.iter().all(|text| larger.contains(text)));
    }

    #[test]
    fn half_of_a_sample_is_from_the_ledger() {
        let sites =
            |file, calls| rewrite(file, &format!("fn f() {{ {} }}", "g();".repeat(calls)), 0).expect("valid code");
        let (ledger, raft) = (sites("ledger/a.rs", 100).sites, sites("raft/a.rs", 5).sites);
        let all: Vec<&Site> = ledger.iter().chain(&raft).collect();
        let of_ledger = |size| draw(&all, 1, size).iter().filter(|site| site.file == "ledger/a.rs").count();
        assert_eq!([of_ledger(8), of_ledger(20)], [4, 15]);
    }
}
