//! The labels of seats and events.

/// Returns the given parts in one line: `Sun 25 Jul 2027, 19:10 Los Angeles time · Dodger Stadium · $62.00`.
pub fn in_one_line(parts: &[String]) -> String {
    let given: Vec<&str> = parts.iter().map(String::as_str).filter(|part| !part.is_empty()).collect();
    given.join(" · ")
}

/// `Section 12, row 4, seat 7` or `Balcony, row A, seat 1`; empty if no part is given.
pub fn seat_label(section: Option<&str>, row: Option<&str>, seat: Option<&str>) -> String {
    listed(seat_parts(section, row, seat))
}

/// Names seats of one row: `Stalls, row C, seats 11–12`, or `seats 1, 3` if their numbers do not follow each other.
/// Empty parts are left out.
pub fn seats_label(section: &str, row: &str, labels: &[&str]) -> String {
    let [section, row] = [section, row].map(|text| Some(text).filter(|text| !text.is_empty()));
    let mut parts = seat_parts(section, row, None);
    let mut numbers: Vec<u64> = labels.iter().filter_map(|label| label.parse().ok()).collect();
    numbers.sort_unstable();
    let is_range = numbers.len() == labels.len() && numbers.windows(2).all(|pair| pair[1] - pair[0] == 1);
    match (labels, numbers.as_slice()) {
        ([], _) => {}
        ([only], _) => parts.push(format!("Seat {only}")),
        (_, [first, .., last]) if is_range => parts.push(format!("Seats {first}–{last}")),
        _ => parts.push(format!("Seats {}", labels.join(", "))),
    }
    listed(parts)
}

/// Returns the given parts of a place. A section with a name needs no label.
pub(super) fn seat_parts(section: Option<&str>, row: Option<&str>, seat: Option<&str>) -> Vec<String> {
    let is_name = |section: &str| section.chars().filter(|character| character.is_alphabetic()).count() > 2;
    let section = section.map(|name| if is_name(name) { name.to_string() } else { format!("Section {name}") });
    let (row, seat) = (row.map(|row| format!("Row {row}")), seat.map(|seat| format!("Seat {seat}")));
    [section, row, seat].into_iter().flatten().collect()
}

/// Joins the parts of a place with commas. Labels after the first part are in lower case.
fn listed(parts: Vec<String>) -> String {
    let mut parts = parts.into_iter();
    let first = parts.next().unwrap_or_default();
    parts.fold(first, |line, part| format!("{line}, {}{}", part[..1].to_lowercase(), &part[1..]))
}

/// Returns the parts of a place that `title` does not contain: `Row 4, seat 7` for the title `Cubs, section 12`.
pub(super) fn place_beside(title: &str, mut parts: Vec<String>) -> String {
    let known = words(title);
    parts.retain(|part| {
        let part = words(part);
        !part.is_empty() && !known.windows(part.len()).any(|run| run == part)
    });
    listed(parts)
}

/// Returns the words of a string, in lower case and without punctuation.
fn words(text: &str) -> Vec<String> {
    let text = text.to_lowercase();
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_string).collect()
}

/// Names the event and its venue next to a ticket's title. Parts that the title already contains are left out.
pub(super) fn event_label(title: &str, event: Option<&str>, venue: Option<&str>) -> String {
    let given = [event, venue].into_iter().flatten();
    let is_in_title =
        |words: &str| title.strip_prefix(words).is_some_and(|rest| rest.is_empty() || rest.starts_with(", "));
    given.filter(|words| !is_in_title(words)).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(section: &str) -> Vec<String> {
        seat_parts(Some(section), Some("4"), Some("7"))
    }

    #[test]
    fn a_place_is_named_once() {
        let place = "Section 12, row 4, seat 7";
        for (title, rest) in [
            ("Cubs", place),
            (place, ""),
            ("Cubs, SECTION 12", "Row 4, seat 7"),
            ("Section 1, row 40, seat 77", place),
            ("", place),
        ] {
            assert_eq!(place_beside(title, parts("12")), rest, "{title}");
        }
        assert_eq!(place_beside("Cubs", Vec::new()), "");
    }

    #[test]
    fn a_named_section_has_no_label() {
        assert_eq!(listed(parts("Balcony")), "Balcony, row 4, seat 7");
        assert_eq!(listed(parts("AA")), "Section AA, row 4, seat 7");
    }
}
