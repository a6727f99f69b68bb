//! The reference of a bank transfer: an order's number in a creditor reference (ISO 11649), such as `RF2900F3K9U4`.
//!
//! The standard allows no hyphen, so `U` takes its place. No order number has that letter. Numbers never repeat, not even
//! after a restore, so references do not either.

use holdfast_ledger::check_digits::check_digits;
use holdfast_ledger::id::OrderId;

use crate::order_number::{order_id, order_number};

/// The lengths of a reference without `RF` and the check digits.
const NUMBER_CHARS: std::ops::RangeInclusive<usize> = 6..=21;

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
pub fn orders_in(statement: &str) -> Vec<OrderId> {
    let text: String =
        statement.chars().filter(char::is_ascii_alphanumeric).map(|it| it.to_ascii_uppercase()).collect();
    // People who retype a reference take a zero for a letter.
    let text = text.replace('O', "0").replace(['I', 'L'], "1");
    let mut orders = Vec::new();
    for (start, _) in text.match_indices("RF") {
        for written in NUMBER_CHARS.rev().filter_map(|length| text.get(start..start + 4 + length)) {
            let order = order_id(&written[4..].replace('U', "-")).and_then(|id| id.parse().ok());
            orders.extend(order.filter(|order| reference(*order) == written && !orders.contains(order)));
        }
    }
    orders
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
