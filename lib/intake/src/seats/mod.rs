//! Seats and rows as people write them: `5-6`, `1, 2, 3`, `A–M`, `1–25 odd`, `1–10 | 11–20`.
//!
//! Ranges become labels here. Which of them are neighbours is a separate question, which [`Numbering`] decides.

mod label;
mod numbering;
mod order;
mod range;

pub use numbering::Numbering;
pub(crate) use numbering::{Reading, arrange, reading};
pub(crate) use order::{rows_in_order, segments_in_order};
pub(crate) use range::{Block, Style, blocks, span};
pub use range::{LINE_SEATS_MAX, rows};

use crate::ParseError;

/// Returns the seats that one cell or field of a ticket names. `quantity` is the number of tickets, if the seller has
/// given one; the caller compares it with the result.
///
/// A string that is not a list or range of seats is one label, such as `A-12` or `Table 3, left`.
pub fn labels(text: &str, quantity: Option<usize>) -> Result<Vec<String>, ParseError> {
    let whole = || Ok(vec![text.to_string()]);
    let found: Vec<String> = match blocks(text, None) {
        Ok(blocks) => blocks.into_iter().flat_map(|block| block.labels).collect(),
        Err(error) if error.code == "ambiguous" && quantity == Some(1) => return whole(),
        Err(error) => return Err(error),
    };
    let found = every_other(found, quantity);
    let numbers: Vec<u32> = found.iter().filter_map(|label| label.parse().ok()).collect();
    // `12-3` can be row 12, seat 3, and `5,0` a number with a decimal comma.
    let is_odd_range =
        found.len() > 1 && (numbers.contains(&0) || (!text.contains([',', ' ']) && !numbers.is_sorted()));
    let is_list = label::is_one_series(found.iter().map(String::as_str)) && !is_odd_range;
    match quantity {
        _ if found.is_empty() => whole(),
        _ if is_list || quantity == Some(found.len()) => Ok(found),
        None if numbers.len() > 1 => Err(ParseError::ambiguous(format!(
            "“{text}” can be one seat or {}. Add a column “quantity” that says which",
            found.len()
        ))),
        _ => whole(),
    }
}

/// Returns every other seat of a range if that gives the quantity: four seats from 1 to 7 are the odd ones.
pub(crate) fn every_other(labels: Vec<String>, quantity: Option<usize>) -> Vec<String> {
    let is_meant = quantity.is_some_and(|quantity| quantity > 1 && labels.len() == 2 * quantity - 1);
    if is_meant && label::is_consecutive(&labels) { labels.into_iter().step_by(2).collect() } else { labels }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_names_one_seat_or_several() {
        for (text, quantity, seats) in [
            ("5-6", None, "5|6"),
            ("5 – 7", None, "5|6|7"),
            ("1,2,3", None, "1|2|3"),
            ("1 2 3", None, "1|2|3"),
            ("5 & 6", None, "5|6"),
            ("5/6", None, "5|6"),
            ("1 to 3, 7", None, "1|2|3|7"),
            ("A1-A3", None, "A1|A2|A3"),
            ("A-1 - A-2", None, "A-1|A-2"),
            ("08-10", None, "08|09|10"),
            ("12A-12C", None, "12A|12B|12C"),
            ("1-7 odd", None, "1|3|5|7"),
            ("1-7", Some(4), "1|3|5|7"),
            ("6-5", Some(2), "6|5"),
            ("1, 2, 2a", Some(3), "1|2|2a"),
            ("12-3", Some(1), "12-3"),
            ("A1-12", Some(1), "A1-12"),
        ] {
            assert_eq!(labels(text, quantity).unwrap().join("|"), seats, "{text}");
        }
        for one in
            ["7", "A-12", "GA", "12/3", "Box 1", "Row 4, Seat 7", "GA, standing", "Walk-in", "Centre", "4-12-7", "+"]
        {
            assert_eq!(labels(one, None).unwrap(), [one]);
        }
        for ambiguous in ["12-3", "5,0", "A1-12", "1, 2, 2a", "1-2-3", "1-25 aisle"] {
            assert_eq!(labels(ambiguous, None).unwrap_err().code, "ambiguous", "{ambiguous}");
        }
        assert_eq!(labels("1-999999", None).unwrap_err().code, "too_large");
    }
}
