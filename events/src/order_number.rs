//! The short number of an order, which people can say on the telephone: `00F3K9`.
//!
//! It is a re-encoding of the order's id, so nothing has to be stored or looked up. The alphabet is Crockford's Base32,
//! which has no letter that can be mistaken for a digit. The first part is the log index of the order's entry. A second
//! part, as in `00F3K9-4`, distinguishes orders of one entry, and a third those of a restored cluster.

use holdfast_ledger::id::Id;

const DIGITS: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
/// Length of the first part. Only very long logs need more.
const WIDTH: usize = 6;
/// The longest part that is read. A log index has 48 bits.
const PART_DIGITS_MAX: usize = 10;

/// Returns the number of the order with this id.
pub fn order_number(id: &str) -> String {
    let Ok(id) = id.parse::<Id>() else { return id.to_string() };
    let bytes = id.as_bytes();
    let part = |bytes: &[u8]| digits(bytes.iter().fold(0, |value, byte| (value << 8) | u64::from(*byte)));
    let (lineage, index, ordinal) = (part(&bytes[..2]), part(&bytes[2..8]), part(&bytes[8..]));
    match (ordinal.as_str(), lineage.as_str()) {
        ("", "") => format!("{index:0>WIDTH$}"),
        (_, "") => format!("{index:0>WIDTH$}-{ordinal}"),
        _ => format!("{index:0>WIDTH$}-{ordinal:0>1}-{lineage}"),
    }
}

/// Returns the id of the order with this number, as people type it. It may be the id of no order.
pub fn order_id(number: &str) -> Option<String> {
    let parts: Vec<u64> = number.trim().split('-').map(value).collect::<Option<_>>()?;
    let (index, ordinal, lineage) = match parts[..] {
        [index] => (index, 0, 0),
        [index, ordinal] => (index, ordinal, 0),
        [index, ordinal, lineage] => (index, ordinal, lineage),
        _ => return None,
    };
    let (ordinal, lineage) = (u32::try_from(ordinal).ok()?, u16::try_from(lineage).ok()?);
    (index < 1 << 48).then(|| Id::mint(lineage, index, ordinal).to_string())
}

/// Encodes a value in this alphabet; empty for 0.
fn digits(mut value: u64) -> String {
    let mut digits = Vec::new();
    while value > 0 {
        digits.push(char::from(DIGITS[(value % 32) as usize]));
        value /= 32;
    }
    digits.iter().rev().collect()
}

fn value(digits: &str) -> Option<u64> {
    if digits.is_empty() || digits.len() > PART_DIGITS_MAX {
        return None;
    }
    digits.chars().try_fold(0, |value, digit| {
        let digit = match digit.to_ascii_uppercase() {
            'O' => '0',
            'I' | 'L' => '1',
            digit => digit,
        };
        let at = DIGITS.iter().position(|known| char::from(*known) == digit)?;
        Some(value * 32 + at as u64)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_leads_back_to_its_order() {
        for (id, number) in [
            (Id::mint(0, 0x7_8E69, 0), "00F3K9"),
            (Id::mint(0, 0x7_8E69, 4), "00F3K9-4"),
            (Id::mint(1, 0x7_8E69, 0), "00F3K9-0-1"),
            (Id::mint(0, 32_u64.pow(6), 33), "1000000-11"),
        ] {
            assert_eq!(order_number(&id.to_string()), number);
            assert_eq!(order_id(number), Some(id.to_string()));
        }
        assert_eq!(order_id(" oof3k9 "), order_id("00F3K9"));
        for no_number in ["", "-", "anna@test.com", "1-2-3-4", "00000000000", "ZZZZZZZZZZ", "1-ZZZZZZZZ"] {
            assert_eq!(order_id(no_number), None, "{no_number}");
        }
    }
}
