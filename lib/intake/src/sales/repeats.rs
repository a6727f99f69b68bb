//! Notices that new lines are for tickets which an earlier import has read from other columns.

use std::collections::{HashMap, HashSet};

use holdfast_ledger::identity::words;

use super::matching::Stored;
use super::sale::Sale;

/// The number of new lines that are compared.
const LINES_MAX: usize = 5_000;
/// A shorter number of an order can be any other number of a line, in characters.
const ORDER_CHARS_MIN: usize = 4;

/// Returns the first new line that has, in any of its cells, the order and the buyer of a ticket that the list lacks,
/// and that buyer. Two tickets that both have a barcode are different ones.
pub fn repeated_line<'a>(new: impl Iterator<Item = &'a Sale>, lacking: &[Stored]) -> Option<(u64, String)> {
    let mut by_word: HashMap<String, HashMap<Vec<String>, &Stored>> = HashMap::new();
    for stored in lacking {
        let buyer = &stored.buyer;
        let person = if buyer.name.is_empty() { &buyer.email } else { &buyer.name };
        let all = words(&format!("{} {person}", buyer.order));
        if let Some(first) = all.first().filter(|_| !person.is_empty() || buyer.order.len() >= ORDER_CHARS_MIN) {
            let known = by_word.entry(first.clone()).or_default().entry(all.clone()).or_insert(stored);
            *known = if known.has_barcode { stored } else { *known };
        }
    }
    let mut lines = HashSet::new();
    new.filter(|sale| !by_word.is_empty() && lines.insert(sale.line)).take(LINES_MAX).find_map(|sale| {
        let own: HashSet<String> = words(&sale.cells).into_iter().collect();
        let fits = |(all, stored): &(&Vec<String>, &&Stored)| {
            (sale.barcode.is_none() || !stored.has_barcode) && all.iter().all(|word| own.contains(word))
        };
        let found = own.iter().filter_map(|word| by_word.get(word)).flatten().filter(fits);
        let buyer = &found.min_by_key(|(all, _)| *all)?.1.buyer;
        Some((sale.line, [&buyer.name, &buyer.order, &buyer.email].into_iter().find(|it| !it.is_empty())?.clone()))
    })
}
