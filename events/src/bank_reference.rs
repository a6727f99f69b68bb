//! The reference of a bank transfer: an order's number in a creditor reference (ISO 11649), such as `RF2900F3K9U4`.
//!
//! The standard allows no hyphen, so `U` takes its place. No order number has that letter. Numbers never repeat, not even
//! after a restore, so references do not either.

use holdfast_ledger::check_digits::check_digits;
use holdfast_ledger::id::OrderId;

use crate::order_number::{order_id, order_number};

/// The lengths of a reference without `RF` and the check digits.
const NUMBER_CHARS: std::ops::RangeInclusive<usize> = 1..=21;

/// Returns the reference of an order, without spaces.
pub fn reference(order: OrderId) -> String {
    let number = order_number(&order.to_string()).replace('-', "U");
    format!("RF{}{number}", check_digits("RF", &number).expect("an order's number has only capitals and digits"))
}

/// Returns a reference or an IBAN as it is printed, in groups of four.
pub fn in_groups(text: &str) -> String {
    let symbols: Vec<char> = text.chars().collect();
    symbols.chunks(4).map(String::from_iter).collect::<Vec<_>>().join(" ")
}

/// Returns the orders whose references are in a line of a bank statement. Banks change the case, break the line anywhere,
/// and add text without a space, so only the check digits show where a reference ends. The ids may be those of no order.
///
/// Payers miscount the leading zeros of the number, which the check digits do not notice. Such a reference must end with
/// a word, and yields to an exact one that does, because every further reading has the right digits once in 97 times.
pub fn orders_in(statement: &str) -> Vec<OrderId> {
    let mut text = String::new();
    let mut word_ends = Vec::new();
    for word in statement.split(|it: char| !it.is_ascii_alphanumeric()) {
        // People who retype a reference take a zero for a letter.
        text.push_str(&word.to_ascii_uppercase().replace('O', "0").replace(['I', 'L'], "1"));
        word_ends.push(text.len());
    }
    let mut orders = Vec::new();
    for (start, _) in text.match_indices("RF") {
        let readings: Vec<(OrderId, &str)> = NUMBER_CHARS
            .rev()
            .filter_map(|length| text.get(start..start + 4 + length))
            .filter_map(|written| Some((order_of(written)?, written)))
            .collect();
        let ends_word = |written: &str| word_ends.binary_search(&(start + written.len())).is_ok();
        let has_exact = readings.iter().any(|(order, written)| reference(*order) == *written && ends_word(written));
        for (order, written) in readings {
            if (reference(order) == written || !has_exact && ends_word(written)) && !orders.contains(&order) {
                orders.push(order);
            }
        }
    }
    orders
}

/// Returns the order that has this reference, with any number of leading zeros.
fn order_of(written: &str) -> Option<OrderId> {
    let number = written[4..].trim_start_matches('0');
    let order = order_id(&number.replace('U', "-"))?.parse().ok()?;
    let exact = reference(order);
    (exact[..4] == written[..4] && exact[4..].trim_start_matches('0') == number).then_some(order)
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::id::Id;

    use super::*;

    fn order(lineage: u16, ordinal: u32) -> OrderId {
        OrderId(Id::mint(lineage, 0x7_8E69, ordinal))
    }

    #[test]
    fn a_reference_wraps_the_number_and_differs_after_a_restore() {
        let references = [order(0, 0), order(0, 4), order(1, 0)].map(reference);
        assert_eq!(references, ["RF2300F3K9", "RF2900F3K9U4", "RF3800F3K9U0U1"]);
        assert_eq!(in_groups(&references[0]), "RF23 00F3 K9");
    }

    #[test]
    fn a_reference_is_found_as_banks_print_it() {
        let whole = reference(order(0, 4));
        let (head, tail) = whole.split_at(7);
        for line in [
            in_groups(&whole),
            whole.to_lowercase(),
            whole.replace('0', "O"),
            format!("SEPA-Gutschrift Müller GmbH SVWZ+{whole}EREF+NOTPROVIDED"),
            format!("/TRTP/SEPA OVERBOEKING/REMI/{head}\r\n{tail}/EREF/12"),
            format!("{whole} Dorfkapelle {whole}"),
        ] {
            assert_eq!(orders_in(&line), [order(0, 4)], "{line}");
        }
        assert_eq!(orders_in(&format!("{}, {whole}", reference(order(1, 0)))), [order(1, 0), order(0, 4)]);
    }

    #[test]
    fn a_reference_is_found_with_any_number_of_leading_zeros() {
        for line in ["RF29 F3K9 U4", "Credit RF290F3K9U4 A. Example", "RF29 0000 0000 0000 000F 3K9U 4"] {
            assert_eq!(orders_in(line), [order(0, 4)], "{line}");
        }
    }

    #[test]
    fn no_part_of_an_exact_reference_is_read_as_one_that_lacks_zeros() {
        for index in 32..2000 {
            let order = OrderId(Id::mint(0, index, 0));
            assert_eq!(orders_in(&in_groups(&reference(order))), [order], "{index}");
        }
    }

    #[test]
    fn text_that_continues_a_reference_to_another_valid_one_names_both_orders() {
        assert_eq!(orders_in("RF2900F3K9U4Rechnung"), [order(0, 152), order(0, 4)]);
    }

    #[test]
    fn a_mistyped_reference_names_no_order() {
        let whole = reference(order(0, 0));
        for typo in [whole.replace("F3", "3F"), whole.replace('K', "M"), whole[..9].into(), "RF".into()] {
            assert_eq!(orders_in(&typo), [], "{typo}");
        }
    }
}
