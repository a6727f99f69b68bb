//! Formats amounts and tickets, so that the pages and the emails write them alike.

/// Formats digits such as `1250.00` with their currency and the given separators: `$1,250.00`, `5,000 JPY`.
pub fn money(digits: &str, currency: &str, group: char, decimal: char) -> String {
    let number = match digits.split_once('.') {
        Some((whole, decimals)) => format!("{}{decimal}{decimals}", in_groups(whole, group)),
        None => in_groups(digits, group),
    };
    match currency {
        "USD" => format!("${number}"),
        "EUR" => format!("€{number}"),
        "GBP" => format!("£{number}"),
        _ => format!("{number}\u{a0}{currency}"),
    }
}

/// Formats digits in groups of three: `1,250`.
pub fn in_groups(digits: &str, separator: char) -> String {
    let mut grouped = String::with_capacity(digits.len() + 8);
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            grouped.push(separator);
        }
        grouped.push(digit);
    }
    grouped
}

/// Returns what a ticket's title adds to its event and its place: `Reduced` for `Hamlet, Stalls (Reduced)` in the
/// section `Stalls`.
pub fn ticket_kind<'a>(title: &'a str, event: &str, section: Option<&str>, place: &str) -> &'a str {
    let kind = title.strip_prefix(event).and_then(|rest| rest.strip_prefix(", ")).unwrap_or(title);
    if event.contains(kind) || place.to_lowercase().contains(&kind.to_lowercase()) {
        return "";
    }
    section.and_then(|section| kind.strip_prefix(section)?.strip_prefix(" (")?.strip_suffix(')')).unwrap_or(kind)
}
